# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The start time of a process, which tells it from a later one with the same pid."""

from __future__ import annotations


def start_time(pid: int) -> int:
    """The start time of a process in clock ticks since boot (proc(5), stat); 0 if there is none or it is a zombie."""
    try:
        with open(f"/proc/{pid}/stat", encoding="ascii", errors="replace") as file:
            words = file.read().rpartition(")")[2].split()
    except OSError:
        return 0
    return 0 if words[0] in "ZX" else int(words[19])
