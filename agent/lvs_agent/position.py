# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""How far the data of a database goes, and how two such positions compare. Pure."""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

BYTES, TRANSACTIONS = "bytes of log", "transactions"
MAX_STREAMS, MAX_TEXT = 64, 200
"""A position goes into each report on the peer link, so what a server says is cut to these sizes."""


class Position(NamedTuple):
    """A counter for each stream of writes that a server has.

    A stream is a system of PostgreSQL, a replication ID of Redis, a server's UUID in MySQL, or a domain in MariaDB.
    """

    counters: tuple[tuple[str, int], ...]
    unit: str
    text: str
    """As the database prints it."""
    commits: int | None = None
    """PostgreSQL: its next transaction ID. Its log also grows without a write, as by each checkpoint."""
    version: int = 0
    """PostgreSQL: that of its catalog, which each major release raises."""

    @property
    def total(self) -> int:
        """By this, one of two servers has more, also if each has writes that the other lacks."""
        return sum(count for _stream, count in self.counters)

    @property
    def writes(self) -> int:
        """A number that each write raises."""
        return self.total if self.commits is None else self.commits

    def is_upgrade_of(self, other: Position) -> bool:
        """Return whether pg_upgrade has carried on the log and the transaction IDs. After initdb, both begin again."""
        return self.version > other.version > 0 and self.total > other.total and self.writes >= other.writes

    def count_missing(self, *held: Position | None) -> int:
        """Return how much of this position none of these has."""
        have = _take_highest(pair for one in held if one is not None for pair in one.counters)
        return sum(max(0, count - have.get(stream, 0)) for stream, count in self.counters)


def make_position(counters: Iterable[tuple[str, int]], unit: str, text: str) -> Position:
    """Return the position with the highest counter of each stream."""
    streams = sorted(_take_highest(counters).items())[:MAX_STREAMS]
    return Position(tuple(streams), unit, text[:MAX_TEXT] or "the beginning")


def _take_highest(counters: Iterable[tuple[str, int]]) -> dict[str, int]:
    return dict(sorted(counters))


def has_more(position: Position | None, other: Position | None) -> bool:
    """Return whether both are known, and the first goes further."""
    return position is not None and other is not None and position.total > other.total


def has_more_writes(position: Position | None, other: Position | None) -> bool:
    """Return whether both are known and count alike, and the first has had more writes."""
    if position is None or other is None or (position.commits is None) is not (other.commits is None):
        return False
    return position.writes > other.writes
