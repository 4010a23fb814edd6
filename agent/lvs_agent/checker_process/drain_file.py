# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and writes the journals of drains and weights, and reads the maintenance directory and /etc/hosts."""

from __future__ import annotations

import json
import os
from collections.abc import Mapping, Sequence
from ipaddress import ip_address
from typing import Any

from ..atomic_io import replace_file, sync_folder

HOSTS = "/etc/hosts"


def read(path: str) -> Any:
    """The journal's content; an empty list if there is no file. Raises OSError, ValueError."""
    try:
        with open(path, encoding="utf-8") as file:
            return json.load(file)
    except FileNotFoundError:
        return []


def write(path: str, rows: Sequence[Mapping[str, object]]) -> None:
    """Replace the journal atomically and sync it to disk. Raises OSError."""
    folder = os.path.dirname(path)
    os.makedirs(folder, mode=0o700, exist_ok=True)
    replace_file(path, json.dumps(rows, indent=1).encode())
    sync_folder(folder)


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
