# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resolves host and port names on this machine, as the old tools did."""

from __future__ import annotations

import socket

from .names import Names


def _host(name: str, family: int) -> str | None:
    try:
        addresses = socket.getaddrinfo(
            name, None, socket.AF_INET6 if family == 6 else socket.AF_INET, socket.SOCK_STREAM
        )
    except (OSError, UnicodeError):
        return None
    return str(addresses[0][4][0]) if addresses else None


def _port(name: str, protocol: str) -> int | None:
    try:
        return socket.getservbyname(name, protocol)
    except OSError:
        return None


LOCAL_RESOLVER = Names(_host, _port)
