# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`one_primary`: what a check finds out about a server: its role, where its data comes from, and how far it goes. Pure.

succession.py draws the conclusions, for services and for floating IPs.
"""

from __future__ import annotations

import enum
from collections.abc import Iterable
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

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
        """The sum of its counters. It ranks two servers even if each has writes that the other lacks."""
        return sum(count for _stream, count in self.counters)

    @property
    def writes(self) -> int:
        """A number that each write raises."""
        return self.total if self.commits is None else self.commits

    def is_upgrade_of(self, other: Position) -> bool:
        """Return whether pg_upgrade has carried on the log and the transaction IDs. After initdb, both begin again."""
        return self.version > other.version > 0 and self.total > other.total and self.writes >= other.writes

    def count_missing(self, *held: Position | None) -> int:
        """Return how much of this position is in none of the held ones."""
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


class Lineage(NamedTuple):
    """What a database says of its data: where it comes from, and how far it goes."""

    name: str = ""
    """What its replicas call it: MySQL's server_id, the replication ID of Redis, PostgreSQL's system and timeline."""
    sources: tuple[str, ...] = ()
    """The names of the servers that it replicates from."""
    is_stopped: bool = False
    """That replication does not run."""
    hides_sources: bool = False
    """The check's account may not ask for them."""
    parent: str | None = None
    """Redis: the name of the server that this process replicated from before its promotion, or ''."""
    system: str = ""
    timeline: int = 0
    """PostgreSQL: all copies of a database have one system identifier. A promotion or a restore raises the timeline."""
    position: Position | None = None
    inherited: Position | None = None
    """The position at which it got its name, if it still knows that."""
    is_connecting: bool = False
    """MySQL: its replication runs, but does not reach the source."""
    grant: str = ""
    """With hides_sources: the privilege that the account lacks."""
    is_durable: bool = False
    """Redis: it has keys and an append-only file, so a restart has cost it its position, but not its data."""
    is_unlogged: bool = False
    """Its own writes may not advance its position: MySQL has no binary log, or Redis no replication backlog."""

    def replicates_from(self, other: Lineage | None) -> bool:
        """Return whether the other server is one of its sources."""
        return other is not None and other.name in self.sources

    def descends_from(self, other: Lineage | None) -> bool:
        """Return whether this server was promoted from a copy of the other one, however old."""
        if other is None:
            return False
        is_child = bool(self.parent) and self.parent == other.name
        return is_child or (self.system == other.system and self.timeline > other.timeline)

    def count_missing(self, position: Position | None, owner: Lineage | None) -> int:
        """Return how much this server lacks of a position that another one had; 0 if either tells none.

        PostgreSQL counts on after a fork, so on another timeline only what it has inherited is the owner's. Redis
        also forgets its name while it runs, after an hour without replicas, and then keeps only its offset.
        """
        if position is None or self.position is None or self.position.is_upgrade_of(position):
            return 0
        has_only_offset = self.parent == "" and self.inherited is None
        if has_only_offset:
            return 0 if self.is_durable else max(0, position.total - self.position.total)
        has_forked = owner is not None and self.timeline > owner.timeline and self.inherited is not None
        return position.count_missing(self.inherited, None if has_forked else self.position)


class Role(enum.IntEnum):
    """A server has the highest value among its checks."""

    CLAIMS = 0
    """It passes, and so says that it is the primary."""
    UNKNOWN = 1
    """A check has no result yet."""
    NOT_ASKED = 2
    """A check could not ask, as after a refused login."""
    SILENT = 3
    DENIES = 4
    """It responds, and not as the primary."""


_BY_KIND = {
    FailureKind.UNREACHABLE: Role.SILENT,
    FailureKind.REFUSED: Role.SILENT,
    FailureKind.SILENT: Role.SILENT,
    FailureKind.BAD_RESPONSE: Role.DENIES,
    FailureKind.REPLICA: Role.DENIES,
    FailureKind.NOT_ASKED: Role.NOT_ASKED,
}


class TrackedRole(NamedTuple):
    """The role of a tracked application. passed_at: when it last passed, on the monotonic clock; 0 while it passes.

    timeout: its primary_timeout. is_equal: as in `Outcome`, or by same_data. is_read_only, lineage: as in `Outcome`.
    says_replica: it fails with the response of a healthy replica.
    """

    role: Role
    timeout: float
    passed_at: float = 0.0
    is_equal: bool = False
    is_read_only: bool = False
    says_replica: bool = False
    lineage: Lineage | None = None


def classify_failure(kind: FailureKind) -> Role:
    """Return what a failed check says of the role."""
    return _BY_KIND[kind]


def keeps_clients(role: Role, silence: float, timeout: float) -> bool:
    """Return whether the present primary stays in service while no other passes. silence: seconds since it passed."""
    return role < Role.SILENT or (role is Role.SILENT and silence < timeout)


def has_caught_up(lineage: Lineage | None, *, says_replica: bool) -> bool:
    """Return whether a stale server has become a replica. MySQL's read_only alone does not make it one."""
    if lineage is None:
        return says_replica
    return bool(lineage.sources) and not (lineage.is_connecting and lineage.position is None)
