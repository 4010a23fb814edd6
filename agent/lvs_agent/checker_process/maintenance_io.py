# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the maintenance directory, whose files are drains without a deadline as in ldirectord, and /etc/hosts."""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from ipaddress import ip_address

HOSTS = "/etc/hosts"


def is_in_maintenance(files: frozenset[str], hosts: Mapping[str, Sequence[str]], address: str, port: int) -> bool:
    """Whether a file of the maintenance directory names this server: address or host name, with or without port."""
    if not files:
        return False
    names = [address, f"[{address}]", *hosts.get(address, ())]
    names += [name.partition(".")[0] for name in hosts.get(address, ())]
    return any(name in files or f"{name}:{port}" in files for name in names)


def files(folder: str) -> frozenset[str]:
    """The names in a directory; none if it does not exist. Raises OSError if it cannot be read."""
    try:
        return frozenset(os.listdir(folder))
    except FileNotFoundError:
        return frozenset()


def hosts(path: str = HOSTS) -> dict[str, list[str]]:
    """The host names by address in the file; no name server is queried."""
    names: dict[str, list[str]] = {}
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            lines = file.read().splitlines()
    except OSError:
        return names
    for line in lines:
        words = line.partition("#")[0].split()
        try:
            address = str(ip_address(words[0])) if words else ""
        except ValueError:
            continue
        if address:
            names.setdefault(address, []).extend(words[1:])
    return names
