# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`one_primary`: whether a server that passes its check may get the writes, for services and floating IPs. Pure.

A replica without read_only passes, and so do a restored backup and a former primary that returns as it was. So the
`Record` of the election remembers how far the primary's data went, and `judge` compares each claimant with that. If a
database tells no position, only its descent counts, and for any other check only the record.

Long because the table and all comparisons of records are read together.
"""

from __future__ import annotations

import enum
from collections.abc import Collection, Mapping
from typing import NamedTuple

from .position import TRANSACTIONS, Position, has_more, has_more_writes

PROMOTION_TIME = 30.0
"""Seconds for which a promoted server awaits the end of a primary that goes on passing, unless its position shows
earlier that it lacks writes. It is Patroni's default `ttl`."""
MOMENT = 2.0
"""Seconds by which a server may trail the primary. Replication is asynchronous, and two servers are never asked at the
same time."""
LAG_TIME = 10.0
"""Seconds for which a replica must be behind before that is a problem."""
MISSING_TIME = 3600.0
"""Seconds for which the status says what a new primary lacked."""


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
        if self.parent == "" and self.inherited is None:
            return 0 if self.is_durable else max(0, position.total - self.position.total)
        has_forked = owner is not None and self.timeline > owner.timeline and self.inherited is not None
        return position.count_missing(self.inherited, None if has_forked else self.position)


class Record(NamedTuple):
    """The last election. It is stored, and linked directors share it."""

    primary: str = ""
    """It stays here while it fails, until another is elected."""
    term: int = 0
    """The number of elections, by which two records are compared."""
    lineage: Lineage | None = None
    """That of the primary, with its last position. It has sources only if the primary is half of a pair."""
    former: Lineage | None = None
    """The one that it had under another name. A restart renames Redis, and a replica's parent is the former name."""
    stale: frozenset[str] = frozenset()
    """The servers that have accepted writes before the primary or beside it, and have not been replicas since."""
    rejected: frozenset[str] = frozenset()
    """The names under which they did so. A stale server with another name has been promoted again."""
    settled: Position | None = None
    """The primary's position a MOMENT before its last one."""
    copies: int = 0
    """How many other servers have told a position."""
    missing: int = 0
    """How much of its predecessor's data the primary lacked at its election."""
    is_unused: bool = False
    """The primary has replaced another one, and has committed nothing since. No write is lost if that is undone."""
    misses_server: bool = False
    """In a service: one does not respond to this director, and so may be promoted unseen."""

    @property
    def position(self) -> Position | None:
        """The primary's last one."""
        return None if self.lineage is None else self.lineage.position

    @property
    def is_of_pair(self) -> bool:
        """Whether the primary is half of a pair."""
        return self.lineage is not None and bool(self.lineage.sources)

    def is_lacked_by(self, lineage: Lineage | None) -> bool:
        """Return whether a server is known to lack writes that the primary had a moment before it last passed."""
        return lineage is not None and lineage.count_missing(self.settled, self.lineage) > 0


class Mark(NamedTuple):
    """A recent position of the primary. Its time is monotonic, and so neither stored nor shared."""

    term: int
    time: float
    position: Position


class Witness(NamedTuple):
    """What a server has just told its check."""

    claims: bool
    """It passes."""
    lineage: Lineage | None = None
    is_equal: bool = False
    """All servers that pass have the same data, as in Galera or by `same_data`."""
    is_promoted: bool = False
    """It has turned from a standby into a claimant without a restart, at most PROMOTION_TIME ago."""
    is_unasked: bool = False
    """It runs, but refuses the check, so its promotion would not be seen."""
    was_away: bool = False
    """It has had no clients for primary_timeout, in which another server may have been promoted."""
    is_read_only: bool = False
    has_stayed: bool = False
    """It was the primary at its previous check too, so nobody has stopped it and replaced its files."""

    @property
    def has_kept_data(self) -> bool:
        """Whether a lower position only means that RESET MASTER has begun the count again. Redis restarts unseen."""
        position = None if self.lineage is None else self.lineage.position
        return self.has_stayed and position is not None and position.unit == TRANSACTIONS


class HostReport(NamedTuple):
    """What a host of a floating IP tells the others (vrrp/primary_host.py). witness: None on the disk."""

    record: Record
    witness: Witness | None = None
    has_peer: bool = False
    has_lagged: bool = False
    """Its database has not kept up for LAG_TIME."""


class Standing(enum.Enum):
    """What a claimant is. The value completes a sentence that begins with the server."""

    DESCENDANT = "was promoted from a copy of the primary"
    PRIMARY = "is the primary"
    EQUAL = "has the same data as the primary"
    SUCCESSOR = "may follow the primary"
    REPLICA = "replicates from another server"
    LAGGING = "is half of a pair, and has not kept up with the other"
    BEHIND = "lacks writes of the primary"
    REWOUND = "has lost writes that it had as the primary"
    UNTOLD = "does not let the check ask whether it is a replica"
    STALE = "may lack writes of the last primary"
    UNCONFIRMED = "has not heard since its start whether another host is the primary"
    RETURNED = "was away, and a server that refuses the check may have been promoted meanwhile"

    @property
    def may_serve(self) -> bool:
        """Whether it can have the clients without an operator's word."""
        return self in (Standing.DESCENDANT, Standing.PRIMARY, Standing.EQUAL, Standing.SUCCESSOR)

    @property
    def is_rival(self) -> bool:
        """Whether it is a second primary if it passes beside the first. The others get that one's writes."""
        return self not in (Standing.EQUAL, Standing.REPLICA, Standing.LAGGING)


def judge(record: Record, name: str, witnesses: Mapping[str, Witness]) -> Standing:
    """Return the standing of a claimant: the first row that applies. witnesses: the known servers, with itself."""
    own, others = witnesses[name], [one for key, one in witnesses.items() if key != name]
    lineage, known = own.lineage or Lineage(), record.lineage or Lineage()
    is_stale = name in record.stale
    is_primary = name == record.primary and not is_stale
    is_replica = bool(lineage.sources)
    is_behind = _is_behind(record, name, witnesses) and not (is_primary and own.has_kept_data)
    has_stalled = lineage.is_stopped or (is_stale and lineage.is_connecting)
    is_descendant = _descends(record, lineage) and not _is_rejected(record, name, lineage)
    is_unrelated = known.timeline > 0 and lineage.timeline > 0 and lineage.system != known.system
    was_never_promoted = lineage.parent == "" and bool(record.primary)
    is_promoted = own.is_promoted and not was_never_promoted and (lineage.hides_sources or not is_stale)
    is_untold = lineage.hides_sources and bool(record.primary) and not is_promoted and not is_stale
    is_in_doubt = own.was_away and own.lineage is not None and any(one.is_unasked for one in others)

    table = (
        # Nodes of a cluster, replicas, and the halves of a pair
        (own.is_equal and not (is_replica and is_behind), Standing.EQUAL),
        (is_replica and not own.is_equal and not _is_half_of_pair(record, name, lineage, witnesses), Standing.REPLICA),
        (is_primary and is_behind and _may_have_copy(record, lineage, others), Standing.REWOUND),
        (is_replica and is_primary, Standing.PRIMARY),
        (is_replica and (is_behind or has_stalled), Standing.LAGGING),
        (is_replica, Standing.EQUAL),
        # The primary, and a server that cannot be told from a replica
        (_is_superseded(record, name, witnesses), Standing.STALE),
        (is_primary and is_in_doubt, Standing.RETURNED),
        (is_primary, Standing.PRIMARY),
        (is_untold and not _is_followed(record, own.lineage, witnesses), Standing.UNTOLD),
        # Beside a primary that works, only a server with its data counts
        (is_behind and _has_working_primary(record, name, witnesses), Standing.BEHIND),
        (is_descendant and not is_behind, Standing.DESCENDANT),
        # A promotion is the word of an operator or a tool
        (is_descendant or is_promoted or _is_followed(record, own.lineage, witnesses), Standing.SUCCESSOR),
        # Nobody has promoted it
        (is_stale or was_never_promoted or is_unrelated, Standing.STALE),
        (lineage.timeline > 0 and known.descends_from(lineage), Standing.STALE),
        (is_behind, Standing.BEHIND),
    )
    return next((standing for applies, standing in table if applies), Standing.SUCCESSOR)


def _descends(record: Record, lineage: Lineage) -> bool:
    return lineage.descends_from(record.lineage) or lineage.descends_from(record.former)


def _is_rejected(record: Record, name: str, lineage: Lineage) -> bool:
    return name in record.stale and lineage.name in record.rejected


def _is_behind(record: Record, name: str, witnesses: Mapping[str, Witness]) -> bool:
    """Return whether a server lacks writes of the primary.

    While the record has no position, as at the first start, a descendant must have as much as its ancestors have now.
    """
    lineage = witnesses[name].lineage
    if record.settled is not None or lineage is None:
        return record.is_lacked_by(lineage)
    claimants = (one.lineage for one in witnesses.values() if one.claims and one.lineage is not None)
    return any(lineage.descends_from(one) and has_more(one.position, lineage.position) for one in claimants)


def _is_superseded(record: Record, name: str, witnesses: Mapping[str, Witness]) -> bool:
    """Return whether another claimant was promoted from this one, and has its data."""
    names = (witnesses[name].lineage, record.former if name == record.primary else None)
    return any(
        any(map(one.lineage.descends_from, names))
        and not _is_rejected(record, key, one.lineage)
        and not _is_behind(record, key, witnesses)
        for key, one in witnesses.items()
        if key != name and one.claims and one.lineage is not None
    )


def _has_working_primary(record: Record, name: str, witnesses: Mapping[str, Witness]) -> bool:
    """Return whether another server is the primary, and takes writes. One that only refuses the check still does."""
    if not record.primary:
        return any(one.claims for key, one in witnesses.items() if key != name)
    primary = witnesses.get(record.primary)
    if primary is None or name == record.primary or _is_followed(record, witnesses[name].lineage, witnesses):
        return False
    return primary.is_unasked or (primary.claims and not (primary.is_read_only or record.is_lacked_by(primary.lineage)))


def _may_have_copy(record: Record, lineage: Lineage, others: list[Witness]) -> bool:
    """Return whether another server has more of what the primary has lost, or had a copy and does not respond now."""
    told = _list_positioned(others)
    lost = lineage.count_missing(record.settled, record.lineage)
    return len(told) < record.copies or any(
        one.count_missing(record.settled, record.lineage) < lost or has_more(one.position, lineage.position)
        for one in told
    )


def _list_positioned(witnesses: list[Witness]) -> list[Lineage]:
    return [one.lineage for one in witnesses if one.lineage is not None and one.lineage.position is not None]


def _is_half_of_pair(record: Record, name: str, lineage: Lineage, witnesses: Mapping[str, Witness]) -> bool:
    """Return whether a server with sources is half of a pair, in which the other half replicates from it.

    The other half may be down, and a server that has restarted since then cannot even name it. The record tells then.
    """
    others = [one for key, one in witnesses.items() if key != name and one.lineage is not None]
    sources = [one for one in others if one.lineage and one.lineage.name in lineage.sources]
    is_mutual = any(one.lineage and lineage.name in one.lineage.sources for one in sources)
    if not record.primary:
        return is_mutual
    if name == record.primary and name not in record.stale:
        if record.lineage is None:  # an agent without this evidence has elected it
            return is_mutual or not sources
        heirs = (one for one in sources if not record.is_lacked_by(one.lineage))
        is_dissolved = any(one.is_promoted or witnesses[name].was_away for one in heirs)
        return is_mutual or (bool(record.lineage.sources) and not is_dissolved)
    present = witnesses[record.primary].lineage if record.primary in witnesses else None
    if present is not None:
        return is_mutual and lineage.name in present.sources
    return record.lineage is not None and lineage.name in record.lineage.sources


def _is_followed(record: Record, lineage: Lineage | None, witnesses: Mapping[str, Witness]) -> bool:
    """Return whether the last primary has become a replica of this server. Half of a pair has always been one."""
    if record.is_of_pair:
        return False
    present = witnesses[record.primary].lineage if record.primary in witnesses else None
    return lineage is not None and present is not None and lineage.name in present.sources


def renew(record: Record, primary: str, witnesses: Mapping[str, Witness]) -> Record:
    """Return the record after this server has passed as the primary. One that has lost writes is elected anew."""
    own, known = witnesses[primary], record.lineage
    others = [one for key, one in witnesses.items() if key != primary]
    lineage, copies = own.lineage, len(_list_positioned(others))
    is_redis = lineage is not None and lineage.parent is not None
    if not is_redis:  # whose position is lost by an ordinary restart, which must not wait for a replica that is gone
        copies = max(copies, record.copies)
    if primary != record.primary or primary in record.stale or record.is_lacked_by(lineage):
        is_deposed = record.primary not in ("", primary) and not own.is_equal
        return Record(
            primary,
            record.term + 1,
            lineage,
            stale=(record.stale | {record.primary} if is_deposed else record.stale) - {primary},
            rejected=frozenset([known.name] if known is not None and known.descends_from(lineage) else []),
            settled=None if lineage is None else lineage.position,
            copies=copies,
            missing=0 if lineage is None or own.has_kept_data else _count_loss(record, lineage),
            is_unused=is_deposed and _count_writes(lineage) is not None,
        )
    record = note_use(record, lineage)
    if lineage is None:
        return record
    if lineage.sources and not _has_partner(lineage, witnesses):  # the record keeps what it knows of the other half
        lineage = (known or Lineage(lineage.name, lineage.sources))._replace(position=lineage.position)
    is_renamed = known is not None and known.parent is not None and known.name != lineage.name
    return record._replace(lineage=lineage, former=known if is_renamed else record.former, copies=copies)


def note_use(record: Record, lineage: Lineage | None) -> Record:
    """Return the record, which stays unused only if this lineage of its primary shows that nothing was written."""
    return record._replace(is_unused=record.is_unused and _count_writes(lineage) == _count_writes(record.lineage))


def _count_writes(lineage: Lineage | None) -> tuple[str, int] | None:
    """Return what changes with each write of a server's own clients, if there is such a thing.

    Redis may stop counting when it forgets its name. Half of a pair also counts the writes that it gets from the other.
    """
    if lineage is None or lineage.position is None or lineage.is_unlogged:
        return None
    return lineage.name, lineage.position.writes


def _count_loss(record: Record, lineage: Lineage) -> int:
    """Half of a pair may still get what it lacks. And pg_upgrade gives the same data another system identifier."""
    is_comparable = record.lineage is not None and record.lineage.system == lineage.system and not lineage.sources
    return lineage.count_missing(record.position, record.lineage) if is_comparable else 0


def _has_partner(lineage: Lineage, witnesses: Mapping[str, Witness]) -> bool:
    others = (one.lineage for one in witnesses.values() if one.lineage is not None)
    return any(other.name in lineage.sources and lineage.name in other.sources for other in others)


def settle(record: Record, marks: tuple[Mark, ...], time: float) -> tuple[Record, tuple[Mark, ...]]:
    """Return a renewed record with its position of a moment ago, and the marks for the next call.

    time: when the primary told its last position.
    """
    if record.position is None:
        return record._replace(settled=None), ()
    earlier = [mark for mark in marks if mark.term == record.term and mark.time < time]
    old = [mark for mark in earlier if mark.time <= time - MOMENT][-1:]
    recent = [mark for mark in earlier if mark.time > time - MOMENT]
    settled = old[0].position if old else record.settled or record.position
    return record._replace(settled=settled), (*old, *recent, Mark(record.term, time, record.position))


def mark_stale(record: Record, name: str, lineage: Lineage | None) -> Record:
    """Return the record after a server has accepted writes beside the primary, or has missed some as half of a pair."""
    is_descendant = lineage is not None and _descends(record, lineage)
    rejected = record.rejected | {lineage.name} if lineage and is_descendant else record.rejected
    return record._replace(stale=record.stale | {name}, rejected=rejected)


def has_deposed(record: Record, other: Record) -> bool:
    """Return whether an election has replaced the primary of another one for good.

    In a pair, a director also elects the other half if it is only cut off itself. That half then gets no writes.
    """
    has_replaced = has_more(record.position, other.position) if record.is_of_pair else other.primary in record.stale
    return record.term > other.term > 0 and other.primary != record.primary and has_replaced


def has_outrun(record: Record, other: Record) -> bool:
    """Return whether the writes have gone to this record's primary while another record has another one."""
    has_kept_writes = record.is_lacked_by(other.lineage) if record.is_of_pair else voids(record, other)
    return other.primary != record.primary and has_kept_writes


def voids(record: Record, later: Record) -> bool:
    """Return whether a later election has got no writes, while this record's primary has some that the other lacks.

    That happens if a server is promoted where no client reaches it. It counts only for a director that is still master.
    """
    return later.is_unused and later.term > record.term and has_more_writes(record.position, later.position)


def has_written_since(record: Record, position: Position | None) -> bool:
    """Return whether the primary has taken writes since it had this position."""
    return not record.is_unused and has_more_writes(record.position, position)


def may_be_split(record: Record, are_heard: Collection[bool]) -> bool:
    """Return whether a director that is cut off may elect another server. are_heard: for each other director."""
    return not all(are_heard) and (record.misses_server or not any(are_heard))


def is_of_master(record: Record, before: Record | None, *, is_master: bool) -> bool:
    """Return whether a director is master with this record, or has been with the same election and may be again."""
    return is_master or (before is not None and before.term == record.term)


def is_lagging(record: Record, lineage: Lineage | None) -> bool:
    """Return whether a replica does not keep up. Without positions, only the state of its replication tells."""
    if lineage is None or not lineage.sources:
        return False
    if record.settled is None or lineage.position is None:
        return lineage.is_stopped or lineage.is_connecting
    return record.is_lacked_by(lineage)


def has_caught_up(lineage: Lineage | None, *, says_replica: bool) -> bool:
    """Return whether a stale server has become a replica. MySQL's read_only alone does not make it one."""
    if lineage is None:
        return says_replica
    return bool(lineage.sources) and not (lineage.is_connecting and lineage.position is None)
