# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts iproute2's names of tables, protocols, scopes, realms and interface groups to numbers.

The standard names are built in; others are read from /etc/iproute2 and /usr/share/iproute2, as ip(8) does.
"""

from __future__ import annotations

import glob
import os
from collections.abc import Iterator, Mapping

_FOLDERS = ("/usr/share/iproute2", "/etc/iproute2")  # the latter has precedence
_BUILTIN_NAMES: Mapping[str, dict[str, int]] = {
    "rt_tables": {"default": 253, "main": 254, "local": 255},
    "rt_scopes": {"global": 0, "universe": 0, "site": 200, "link": 253, "host": 254, "nowhere": 255},
    "rt_protos": {"kernel": 2, "boot": 3, "static": 4, "ra": 9, "zebra": 11, "bird": 12, "keepalived": 18},
    "rt_realms": {"cosmos": 0, "unknown": 0},
    "rt_dsfield": {},
    "group": {"default": 0},
}


def number(text: str, file_name: str) -> int:
    """The number for a name or number. file_name: the file, such as rt_tables. Raises ValueError for an
    unknown name.
    """
    if text in _BUILTIN_NAMES[file_name]:
        return _BUILTIN_NAMES[file_name][text]
    try:
        return int(text, 0)
    except ValueError:
        numbers = dict(_read(file_name))
    if text not in numbers:
        raise ValueError(f"{text} is not in /etc/iproute2/{file_name}: write its number")
    return numbers[text]


def _read(file_name: str) -> Iterator["tuple[str, int]"]:  # noqa: UP037 - Python 3.9
    for folder in _FOLDERS:
        for path in (
            os.path.join(folder, file_name),
            *sorted(glob.glob(os.path.join(folder, f"{file_name}.d", "*.conf"))),
        ):
            try:
                with open(path, encoding="ascii", errors="replace") as file:
                    lines = file.read().splitlines()
            except OSError:
                continue
            for words in (line.partition("#")[0].split() for line in lines):
                if len(words) > 1:
                    yield words[1], int(words[0], 0)
