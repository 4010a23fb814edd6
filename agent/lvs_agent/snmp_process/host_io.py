# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads this host's interfaces for the tables, and connects to its master agent."""

from __future__ import annotations

import fcntl
import os
import socket
import sys

from ..control import reconnecting
from ..snmp.address import place
from .snapshot import Link

_SIOCGIFHWADDR, _IFREQ = 0x8927, 40
_ETHERNET = (1).to_bytes(2, sys.byteorder)


def connect_to_master(text: str) -> socket.socket:
    """Start a connection to the master agent. Raises OSError, and ValueError for an invalid address."""
    where = place(text)
    if isinstance(where.address, str):
        return reconnecting.start_connection(where.address, socket.AF_UNIX)
    family = socket.AF_INET6 if where.kind == "tcp6" else socket.AF_INET
    addresses = socket.getaddrinfo(*where.address, family, socket.SOCK_STREAM)[0][-1]
    return reconnecting.start_connection((str(addresses[0]), int(addresses[1])), family)


def links() -> dict[str, Link]:
    """The interfaces of this network namespace, by name."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as sock:
        return {name: Link(index, _mac(sock, name)) for index, name in socket.if_nameindex()}


def _mac(sock: socket.socket, name: str) -> bytes:
    """An interface's MAC; empty if it has none. /sys may show another network namespace, so netdevice(7) is asked."""
    try:
        answer = fcntl.ioctl(sock, _SIOCGIFHWADDR, os.fsencode(name).ljust(_IFREQ, b"\0"))
    except OSError:
        return b""
    return answer[18:24] if answer[16:18] == _ETHERNET else b""
