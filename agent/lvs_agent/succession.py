# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`one_primary`: whether a server that passes its check may get the writes, for services and floating IPs. Pure.

A replica without read_only passes, and so do a restored backup and a former primary that returns as it was. So the
`Record` of the election remembers how far the primary's data went, and `judge` compares each claimant with that. If a
database tells no position, only its descent counts, and for any other check only the record.
"""

from __future__ import annotations

import enum
from collections.abc import Collection, Iterable, Mapping
from typing import NamedTuple

from .primary_evidence import TRANSACTIONS, Lineage, Position, has_more, has_more_writes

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

    def is_primary(self, name: str) -> bool:
        """Return whether this server is the elected one, and has not become stale since."""
        return name == self.primary and name not in self.stale

    def is_ancestor_of(self, lineage: Lineage) -> bool:
        """Return whether a server was promoted from a copy of the primary, under its present or its former name."""
        return lineage.descends_from(self.lineage) or lineage.descends_from(self.former)

    def has_rejected(self, name: str, lineage: Lineage) -> bool:
        """Return whether a server is stale, and has not been promoted again since."""
        return name in self.stale and lineage.name in self.rejected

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
    """It has turned from a replica into a claimant without a restart, at most PROMOTION_TIME ago."""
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
    own, others = witnesses[name], _list_others(witnesses, name)
    lineage, known = own.lineage or Lineage(), record.lineage or Lineage()
    is_primary, is_stale, is_replica = record.is_primary(name), name in record.stale, bool(lineage.sources)
    is_behind = _is_behind(record, name, witnesses) and not (is_primary and own.has_kept_data)
    has_stalled = lineage.is_stopped or (is_stale and lineage.is_connecting)
    is_descendant = record.is_ancestor_of(lineage) and not record.has_rejected(name, lineage)
    is_ancestor = lineage.timeline > 0 and known.descends_from(lineage)
    is_unrelated = known.timeline > 0 and lineage.timeline > 0 and lineage.system != known.system
    was_never_promoted = lineage.parent == "" and bool(record.primary)
    is_promoted = own.is_promoted and not was_never_promoted and (lineage.hides_sources or not is_stale)
    is_followed = _is_followed(record, name, witnesses)
    is_untold = lineage.hides_sources and bool(record.primary) and not (is_promoted or is_followed or is_stale)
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
        (is_untold, Standing.UNTOLD),
        # Beside a primary that works, only a server with its data counts
        (is_behind and _has_working_primary(record, name, witnesses), Standing.BEHIND),
        (is_descendant and not is_behind, Standing.DESCENDANT),
        # A promotion is the word of an operator or a tool
        (is_descendant or is_promoted or is_followed, Standing.SUCCESSOR),
        # Nobody has promoted it
        (is_stale or was_never_promoted or is_unrelated or is_ancestor, Standing.STALE),
        (is_behind, Standing.BEHIND),
    )
    return next((standing for applies, standing in table if applies), Standing.SUCCESSOR)


def _list_others(witnesses: Mapping[str, Witness], name: str) -> list[Witness]:
    return [one for key, one in witnesses.items() if key != name]


def _list_lineages(witnesses: Iterable[Witness]) -> list[Lineage]:
    return [one.lineage for one in witnesses if one.lineage is not None]


def _is_behind(record: Record, name: str, witnesses: Mapping[str, Witness]) -> bool:
    """Return whether a server lacks writes of the primary.

    While the record has no position, as at the first start, a descendant must have as much as its ancestors have now.
    """
    lineage = witnesses[name].lineage
    if record.settled is not None or lineage is None:
        return record.is_lacked_by(lineage)
    claimants = _list_lineages(one for one in witnesses.values() if one.claims)
    return any(lineage.descends_from(one) and has_more(one.position, lineage.position) for one in claimants)


def _is_superseded(record: Record, name: str, witnesses: Mapping[str, Witness]) -> bool:
    """Return whether another claimant was promoted from this one, and has its data."""
    own, former = witnesses[name].lineage, record.former if name == record.primary else None
    claimants = {key: one.lineage for key, one in witnesses.items() if key != name and one.claims and one.lineage}
    heirs = {key: one for key, one in claimants.items() if one.descends_from(own) or one.descends_from(former)}
    return any(
        not record.has_rejected(key, one) and not _is_behind(record, key, witnesses) for key, one in heirs.items()
    )


def _is_followed(record: Record, name: str, witnesses: Mapping[str, Witness]) -> bool:
    """Return whether the last primary has become a replica of this server. Half of a pair has always been one."""
    primary = witnesses[record.primary].lineage if record.primary in witnesses else None
    return primary is not None and primary.replicates_from(witnesses[name].lineage) and not record.is_of_pair


def _has_working_primary(record: Record, name: str, witnesses: Mapping[str, Witness]) -> bool:
    """Return whether another server is the primary, and takes writes. One that only refuses the check still does."""
    if not record.primary:
        return any(one.claims for one in _list_others(witnesses, name))
    primary = witnesses.get(record.primary)
    if primary is None or name == record.primary or _is_followed(record, name, witnesses):
        return False
    takes_writes = primary.claims and not primary.is_read_only and not record.is_lacked_by(primary.lineage)
    return takes_writes or primary.is_unasked


def _may_have_copy(record: Record, lineage: Lineage, others: list[Witness]) -> bool:
    """Return whether another server has more of what the primary has lost, or had a copy and does not respond now."""
    copies = [one for one in _list_lineages(others) if one.position is not None]
    lost = lineage.count_missing(record.settled, record.lineage)
    has_lost_less = any(one.count_missing(record.settled, record.lineage) < lost for one in copies)
    goes_further = any(has_more(one.position, lineage.position) for one in copies)
    return has_lost_less or goes_further or len(copies) < record.copies


def _is_half_of_pair(record: Record, name: str, lineage: Lineage, witnesses: Mapping[str, Witness]) -> bool:
    """Return whether a server with sources is half of a pair, in which the other half replicates from it.

    The other half may be down, and a server that has restarted since then cannot even name it. The record tells then.
    """
    sources = [one for one in _list_others(witnesses, name) if lineage.replicates_from(one.lineage)]
    is_mutual = _has_partner(lineage, sources)
    if not record.primary:
        return is_mutual
    if not record.is_primary(name):  # so the primary has to be the other half
        primary = witnesses[record.primary].lineage if record.primary in witnesses else None
        if primary is None:
            return record.lineage is not None and record.lineage.replicates_from(lineage)
        return is_mutual and primary.replicates_from(lineage)
    if record.lineage is None:  # an agent without this evidence has elected it
        return is_mutual or not sources
    heirs = (one for one in sources if not record.is_lacked_by(one.lineage))
    is_dissolved = any(one.is_promoted or witnesses[name].was_away for one in heirs)
    return is_mutual or (record.is_of_pair and not is_dissolved)


def _has_partner(lineage: Lineage, witnesses: Iterable[Witness]) -> bool:
    """Return whether this server and one of these replicate from each other."""
    return any(lineage.replicates_from(one) and one.replicates_from(lineage) for one in _list_lineages(witnesses))


def renew(record: Record, primary: str, witnesses: Mapping[str, Witness]) -> Record:
    """Return the record after this server has passed as the primary. One that has lost writes is elected anew."""
    lineage, known = witnesses[primary].lineage, record.lineage
    copies = sum(one.position is not None for one in _list_lineages(_list_others(witnesses, primary)))
    is_redis = lineage is not None and lineage.parent is not None
    if not is_redis:  # whose position is lost by an ordinary restart, which must not wait for a replica that is gone
        copies = max(copies, record.copies)
    if not record.is_primary(primary) or record.is_lacked_by(lineage):
        return _begin_term(record, primary, witnesses[primary])._replace(copies=copies)
    record = note_use(record, lineage)
    if lineage is None:
        return record
    if lineage.sources and not _has_partner(lineage, witnesses.values()):  # keep what is known of the other half
        lineage = (known or Lineage(lineage.name, lineage.sources))._replace(position=lineage.position)
    is_renamed = known is not None and known.parent is not None and known.name != lineage.name
    return record._replace(lineage=lineage, former=known if is_renamed else record.former, copies=copies)


def _begin_term(last: Record, primary: str, witness: Witness) -> Record:
    """Return the record of a new election. The primary that it deposes is stale from now on."""
    lineage, known = witness.lineage, last.lineage
    deposes = last.primary not in ("", primary) and not witness.is_equal
    stale = last.stale | {last.primary} if deposes else last.stale
    return Record(
        primary,
        last.term + 1,
        lineage,
        stale=stale - {primary},
        rejected=frozenset([known.name] if known is not None and known.descends_from(lineage) else []),
        settled=None if lineage is None else lineage.position,
        missing=0 if lineage is None or witness.has_kept_data else _count_loss(last, lineage),
        is_unused=deposes and _count_writes(lineage) is not None,
    )


def _count_loss(last: Record, lineage: Lineage) -> int:
    """Return how much of the last primary's data a new one lacks, or 0 if the two cannot be compared.

    Half of a pair may still get what it lacks. And pg_upgrade gives the same data another system identifier.
    """
    is_comparable = last.lineage is not None and last.lineage.system == lineage.system and not lineage.sources
    return lineage.count_missing(last.position, last.lineage) if is_comparable else 0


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


def settle(record: Record, marks: tuple[Mark, ...], time: float) -> tuple[Record, tuple[Mark, ...]]:
    """Return a renewed record with its position of a moment ago, and the marks for the next call.

    time: when the primary told its last position.
    """
    if record.position is None:
        return record._replace(settled=None), ()
    earlier = [mark for mark in marks if mark.term == record.term and mark.time < time]
    last_old = [mark for mark in earlier if mark.time <= time - MOMENT][-1:]
    recent = [mark for mark in earlier if mark.time > time - MOMENT]
    settled = last_old[0].position if last_old else record.settled or record.position
    return record._replace(settled=settled), (*last_old, *recent, Mark(record.term, time, record.position))


def mark_stale(record: Record, name: str, lineage: Lineage | None) -> Record:
    """Return the record after a server has accepted writes beside the primary, or has missed some as half of a pair."""
    rejected = record.rejected | {lineage.name} if lineage and record.is_ancestor_of(lineage) else record.rejected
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
