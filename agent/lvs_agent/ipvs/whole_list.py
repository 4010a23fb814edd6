# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads /proc/net/ip_vs_conn without missing a connection that exists all the time.

The kernel continues each read at a line number, so lines are skipped if earlier ones expire between two reads. Here two
open files take turns, and each read repeats half of the one before. A read without a known line shows a gap.
"""

from __future__ import annotations

from typing import BinaryIO, Iterator, List, Sequence, Set

HALF = 1792
"""Half of a read in bytes. A whole one and the longest line fit in the kernel's page: only the last read is shorter."""
BACK = 8
"""The reads to go back after a gap; twice as many each time that this was not enough."""
MOST_GAPS = 1000
"""After so many gaps the rest is taken as it comes, so that the reading ends."""


def pieces(files: Sequence[BinaryIO]) -> Iterator[List[str]]:
    """For each read, the lines that are new. files: the list, opened twice without a buffer."""
    seen: Set[str] = set()
    turn, back, gaps = 0, BACK, 0
    while True:
        file = files[turn % 2]
        file.seek(turn * HALF)
        data = file.read(2 * HALF)
        # the first line is the heading or may be cut, like the last
        lines = {_key(line): line for line in data.decode("ascii", "replace").split("\n")[1:-1]}
        if turn and gaps < MOST_GAPS and seen.isdisjoint(lines):
            turn, back, gaps = max(0, turn - back), min(2 * back, turn), gaps + 1
            yield []
            continue
        yield [line for key, line in lines.items() if key not in seen]
        if len(data) < 2 * HALF:
            return
        seen.update(lines)
        turn, back = turn + 1, BACK


def _key(line: str) -> str:
    """A line without the state and the remaining time, which change."""
    words = line.split()
    return " ".join(words[:7] + words[9:])
