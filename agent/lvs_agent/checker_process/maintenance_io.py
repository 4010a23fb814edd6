# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the maintenance directory, whose files are drains without a deadline as in ldirectord, and /etc/hosts."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Mapping, Sequence
from ipaddress import ip_address

from ansible_collections.lvs.cluster.plugins.module_utils.optional_io import read_text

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
    for line in read_text(path).splitlines():
        with contextlib.suppress(ValueError):  # an empty line, or no address
            address, *own = line.partition("#")[0].split()
            names.setdefault(str(ip_address(address)), []).extend(own)
    return names
