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
        """Return whether pg_upgrade has made this from the other's data. After initdb, log and IDs would begin anew."""
        return self.version > other.version > 0 and self.total > other.total and self.writes >= other.writes

    def count_missing(self, *held: Position | None) -> int:
        """Return how many bytes or transactions of this position are in none of the `held` positions."""
        highest = _take_highest(counter for position in held if position is not None for counter in position.counters)
        return sum(max(0, count - highest.get(stream, 0)) for stream, count in self.counters)


def make_position(counters: Iterable[tuple[str, int]], unit: str, text: str) -> Position:
    """Return the position with the highest counter of each stream."""
    streams = sorted(_take_highest(counters).items())[:MAX_STREAMS]
    return Position(tuple(streams), unit, text[:MAX_TEXT] or "the beginning")


def _take_highest(counters: Iterable[tuple[str, int]]) -> dict[str, int]:
    return dict(sorted(counters))  # the last count of a stream wins


def has_more(position: Position | None, other: Position | None) -> bool:
    """Return whether both are known, and the first goes further."""
    return position is not None and other is not None and position.total > other.total


def has_more_writes(position: Position | None, other: Position | None) -> bool:
    """Return whether both are known and count alike, and the first has had more writes."""
    if position is None or other is None:
        return False
    count_alike = (position.commits is None) == (other.commits is None)
    return count_alike and position.writes > other.writes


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

    @property
    def is_redis(self) -> bool:
        """Whether it is that of a primary of Redis. No other has a parent."""
        return self.parent is not None

    @property
    def was_never_replica(self) -> bool:
        """Whether Redis says that its process has not been a replica, and so cannot have been promoted."""
        return self.parent == ""

    def replicates_from(self, other: Lineage | None) -> bool:
        """Return whether the other server is one of its sources."""
        return other is not None and other.name in self.sources

    def descends_from(self, other: Lineage | None) -> bool:
        """Return whether this server was promoted from a copy of the other one, however old."""
        if other is None:
            return False
        is_child = bool(self.parent) and self.parent == other.name
        has_later_timeline = self.system == other.system and self.timeline > other.timeline
        return is_child or has_later_timeline

    def count_missing(self, position: Position | None, owner: Lineage | None) -> int:
        """Return how much this server lacks of a position that the server `owner` had; 0 if a position is unknown.

        PostgreSQL counts on after a fork, so a later timeline shares only its inherited part with the owner.
        Redis forgets its name while it runs, after an hour without replicas, and then keeps only its offset.
        """
        if position is None or self.position is None or self.position.is_upgrade_of(position):
            return 0
        has_only_offset = self.was_never_replica and self.inherited is None
        if has_only_offset:
            return 0 if self.is_durable else max(0, position.total - self.position.total)
        has_forked = owner is not None and self.timeline > owner.timeline and self.inherited is not None
        if has_forked:
            return position.count_missing(self.inherited)
        return position.count_missing(self.inherited, self.position)


def get_position(lineage: Lineage | None) -> Position | None:
    """Return the position in a lineage, if there is a lineage."""
    return None if lineage is None else lineage.position


def stamp_writes(lineage: Lineage | None) -> tuple[str, int] | None:
    """Return a value that changes with each write to a server, or None if writes leave no trace.

    It has the name, because Redis may stop counting when it forgets that. In a pair, the writes of both halves count.
    """
    if lineage is None or lineage.position is None or lineage.is_unlogged:
        return None
    return lineage.name, lineage.position.writes


class Role(enum.IntEnum):
    """What a check says of whether its server is the primary. Of several checks, the highest value counts."""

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
    may_have_got_nothing = lineage.is_connecting and lineage.position is None
    return bool(lineage.sources) and not may_have_got_nothing
