# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`one_primary`: whether a server that passes its check may get the writes, for services and floating IPs. Pure.

A replica without read_only passes, and so do a restored backup and a former primary that returns as it was. So the
`Record` of the election remembers how far the primary's data went, and `judge` compares each claimant with that. If a
database tells no position, only its descent counts, and for any other check only the record.

A *claimant* is a server that passes its check. A *descendant* was promoted from a copy of another server. The two
*halves of a pair* replicate from each other, and both accept writes.
"""

from __future__ import annotations

import enum
from collections.abc import Iterable, Mapping
from typing import NamedTuple

from .primary_evidence import TRANSACTIONS, Lineage, Position, get_position, has_more, stamp_writes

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
    """The elected server, or "". It stays here while it fails, until another is elected."""
    term: int = 0
    """The number of elections, by which two records are compared."""
    lineage: Lineage | None = None
    """That of the primary, with its last position. It has sources only if the primary is half of a pair."""
    former: Lineage | None = None
    """Its lineage under its previous name. A restart renames Redis, and a replica's parent is the former name."""
    stale: frozenset[str] = frozenset()
    """The servers that have accepted writes before the primary or beside it, and have not been replicas since."""
    rejected: frozenset[str] = frozenset()
    """The lineages that were refused in this term, by name. A stale server with another one was promoted again."""
    settled: Position | None = None
    """The primary's position a MOMENT before its last one."""
    copies: int = 0
    """How many other servers have told a position."""
    missing: int = 0
    """How much of its predecessor's data the primary lacked at its election."""
    is_unused: bool = False
    """The primary has replaced another one, and has committed nothing since. No write is lost if that is undone."""
    misses_server: bool = False
    """In a service: a server does not respond to this director, and so may be promoted unseen."""

    @property
    def position(self) -> Position | None:
        """The primary's last position."""
        return get_position(self.lineage)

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
        """Whether it is a MySQL primary that has run on, so that a lower position only means RESET MASTER."""
        position = get_position(self.lineage)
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
        """Whether such a claimant is a second primary, because it does not get the writes of the first."""
        return self not in (Standing.EQUAL, Standing.REPLICA, Standing.LAGGING)


def judge(record: Record, name: str, witnesses: Mapping[str, Witness]) -> Standing:
    """Return the standing of the claimant `name`: the first row that applies. witnesses: all known servers."""
    claimant, others = witnesses[name], _list_others(witnesses, name)
    lineage = claimant.lineage or Lineage()
    is_primary, is_stale, is_replica = record.is_primary(name), name in record.stale, bool(lineage.sources)
    is_behind = _is_behind(record, name, witnesses) and not (is_primary and claimant.has_kept_data)
    is_half_of_pair = is_replica and _is_half_of_pair(record, name, lineage, witnesses)
    has_stalled = lineage.is_stopped or (is_stale and lineage.is_connecting)
    is_descendant = record.is_ancestor_of(lineage) and not record.has_rejected(name, lineage)
    is_promoted = _was_seen_promoted(record, name, claimant) or _is_followed(record, name, witnesses)
    may_be_hidden_replica = lineage.hides_sources and bool(record.primary) and not is_promoted
    may_miss_promotion = claimant.lineage is not None and any(other.is_unasked for other in others)

    table = (
        # Nodes of a cluster, replicas, and the halves of a pair
        (claimant.is_equal and not (is_replica and is_behind), Standing.EQUAL),
        (is_replica and not claimant.is_equal and not is_half_of_pair, Standing.REPLICA),
        (is_primary and is_behind and _may_have_better_copy(record, lineage, others), Standing.REWOUND),
        (is_replica and is_primary, Standing.PRIMARY),
        (is_replica and (is_behind or has_stalled), Standing.LAGGING),
        (is_replica, Standing.EQUAL),
        # The primary, and a server that cannot be told from a replica
        (_is_superseded(record, name, witnesses), Standing.STALE),
        (is_primary and claimant.was_away and may_miss_promotion, Standing.RETURNED),
        (is_primary, Standing.PRIMARY),
        (may_be_hidden_replica and not is_stale, Standing.UNTOLD),
        # Beside a primary that works, only a server with its data counts
        (is_behind and _has_working_primary(record, name, witnesses), Standing.BEHIND),
        (is_descendant and not is_behind, Standing.DESCENDANT),
        # A promotion is the word of an operator or a tool
        (is_descendant or is_promoted, Standing.SUCCESSOR),
        # Nobody has promoted it
        (is_stale or _cannot_descend(record, lineage), Standing.STALE),
        (is_behind, Standing.BEHIND),
    )
    return next((standing for applies, standing in table if applies), Standing.SUCCESSOR)


def _list_others(witnesses: Mapping[str, Witness], name: str) -> list[Witness]:
    return [witness for other_name, witness in witnesses.items() if other_name != name]


def _list_lineages(witnesses: Iterable[Witness]) -> list[Lineage]:
    return [witness.lineage for witness in witnesses if witness.lineage is not None]


def _list_copies(witnesses: Iterable[Witness]) -> list[Lineage]:
    """Return the lineages of the servers that tell a position."""
    return [lineage for lineage in _list_lineages(witnesses) if lineage.position is not None]


def _find_primary_lineage(record: Record, witnesses: Mapping[str, Witness]) -> Lineage | None:
    """Return what the elected server says of its data now, if it responds."""
    return witnesses[record.primary].lineage if record.primary in witnesses else None


def _was_seen_promoted(record: Record, name: str, claimant: Witness) -> bool:
    """Return whether a claimant's change from replica to primary counts as a promotion.

    A stale server may only have been read-only. That is accepted only if its check cannot ask for its sources.
    """
    lineage = claimant.lineage or Lineage()
    if record.primary and lineage.was_never_replica:
        return False
    return claimant.is_promoted and (name not in record.stale or lineage.hides_sources)


def _cannot_descend(record: Record, lineage: Lineage) -> bool:
    """Return whether a lineage proves that its server was not promoted from a copy of the primary."""
    if record.primary and lineage.was_never_replica:
        return True
    primary = record.lineage or Lineage()
    have_timelines = primary.timeline > 0 and lineage.timeline > 0
    is_other_database = have_timelines and lineage.system != primary.system
    is_older_timeline = lineage.timeline > 0 and primary.descends_from(lineage)
    return is_other_database or is_older_timeline


def _is_behind(record: Record, name: str, witnesses: Mapping[str, Witness]) -> bool:
    """Return whether a server lacks writes of the primary.

    While the record has no position, as at the first start, a descendant must have as much as its ancestors have now.
    """
    lineage = witnesses[name].lineage
    if record.settled is not None or lineage is None:
        return record.is_lacked_by(lineage)
    claimants = _list_lineages(witness for witness in witnesses.values() if witness.claims)
    ancestors = [claimant for claimant in claimants if lineage.descends_from(claimant)]
    return any(has_more(ancestor.position, lineage.position) for ancestor in ancestors)


def _is_superseded(record: Record, name: str, witnesses: Mapping[str, Witness]) -> bool:
    """Return whether another claimant was promoted from a copy of this server, and has its data."""
    lineage = witnesses[name].lineage
    former = record.former if name == record.primary else None
    for other_name, other in witnesses.items():
        if other_name == name or not other.claims or other.lineage is None:
            continue
        is_descendant = other.lineage.descends_from(lineage) or other.lineage.descends_from(former)
        is_rejected = record.has_rejected(other_name, other.lineage)
        if is_descendant and not is_rejected and not _is_behind(record, other_name, witnesses):
            return True
    return False


def _is_followed(record: Record, name: str, witnesses: Mapping[str, Witness]) -> bool:
    """Return whether the last primary has become a replica of this server. In a pair, it has always been a replica."""
    primary = _find_primary_lineage(record, witnesses)
    return primary is not None and primary.replicates_from(witnesses[name].lineage) and not record.is_of_pair


def _has_working_primary(record: Record, name: str, witnesses: Mapping[str, Witness]) -> bool:
    """Return whether another server is the primary and takes writes, as it may while it only refuses the check."""
    if not record.primary:
        return any(other.claims for other in _list_others(witnesses, name))
    primary = witnesses.get(record.primary)
    if primary is None or name == record.primary or _is_followed(record, name, witnesses):
        return False
    takes_writes = primary.claims and not primary.is_read_only and not record.is_lacked_by(primary.lineage)
    return takes_writes or primary.is_unasked


def _may_have_better_copy(record: Record, primary: Lineage, others: list[Witness]) -> bool:
    """Return whether another server has more than a primary that has lost writes, or had a copy and is silent now."""
    copies = _list_copies(others)
    lost = primary.count_missing(record.settled, record.lineage)
    has_lost_less = any(copy.count_missing(record.settled, record.lineage) < lost for copy in copies)
    goes_further = any(has_more(copy.position, primary.position) for copy in copies)
    is_copy_silent = len(copies) < record.copies
    return has_lost_less or goes_further or is_copy_silent


def _is_half_of_pair(record: Record, name: str, lineage: Lineage, witnesses: Mapping[str, Witness]) -> bool:
    """Return whether a server that has sources is half of a pair, and no mere replica.

    The other half may be down, and a server that has restarted since then cannot even name it. The record tells then.
    """
    sources = [other for other in _list_others(witnesses, name) if lineage.replicates_from(other.lineage)]
    is_mutual = _has_partner(lineage, sources)
    if not record.primary:
        return is_mutual
    if not record.is_primary(name):  # so the primary has to be the other half
        primary = _find_primary_lineage(record, witnesses)
        if primary is None:
            return record.lineage is not None and record.lineage.replicates_from(lineage)
        return is_mutual and primary.replicates_from(lineage)
    if record.lineage is None:  # an agent without this evidence has elected it
        return is_mutual or not sources
    # The pair has ended if a source with all writes was promoted, or may have been while the primary was away.
    complete_sources = [source for source in sources if not record.is_lacked_by(source.lineage)]
    has_pair_ended = any(source.is_promoted or witnesses[name].was_away for source in complete_sources)
    return is_mutual or (record.is_of_pair and not has_pair_ended)


def _has_partner(lineage: Lineage, witnesses: Iterable[Witness]) -> bool:
    """Return whether this server and any of the witnesses replicate from each other."""
    return any(lineage.replicates_from(other) and other.replicates_from(lineage) for other in _list_lineages(witnesses))


def renew(record: Record, primary: str, witnesses: Mapping[str, Witness]) -> Record:
    """Return the record after a server has passed as the primary. A new primary or lost writes begin a new term."""
    lineage, recorded = witnesses[primary].lineage, record.lineage
    copies = len(_list_copies(_list_others(witnesses, primary)))
    # Redis loses its position by an ordinary restart, after which it must not wait for a replica that is gone.
    if lineage is None or not lineage.is_redis:
        copies = max(copies, record.copies)
    if not record.is_primary(primary) or record.is_lacked_by(lineage):
        return _begin_term(record, primary, witnesses[primary])._replace(copies=copies)
    record = note_use(record, lineage)
    if lineage is None:
        return record
    if lineage.sources and not _has_partner(lineage, witnesses.values()):  # keep what is known of the other half
        lineage = (recorded or Lineage(lineage.name, lineage.sources))._replace(position=lineage.position)
    is_renamed = recorded is not None and recorded.is_redis and recorded.name != lineage.name
    return record._replace(lineage=lineage, former=recorded if is_renamed else record.former, copies=copies)


def _begin_term(last: Record, primary: str, witness: Witness) -> Record:
    """Return the record of a new election. The primary that it deposes is stale from now on."""
    lineage = witness.lineage
    deposes = last.primary not in ("", primary) and not witness.is_equal
    stale = last.stale | {last.primary} if deposes else last.stale
    # If a promotion is being undone, the deposed server descends from the new primary, and would at once follow it.
    rejected = {last.lineage.name} if last.lineage is not None and last.lineage.descends_from(lineage) else set()
    shows_writes = stamp_writes(lineage) is not None
    return Record(
        primary,
        last.term + 1,
        lineage,
        stale=stale - {primary},
        rejected=frozenset(rejected),
        settled=get_position(lineage),
        missing=0 if lineage is None or witness.has_kept_data else _count_loss(last, lineage),
        is_unused=deposes and shows_writes,
    )


def _count_loss(last: Record, lineage: Lineage) -> int:
    """Return how much of the last primary's data a new primary lacks, or 0 if the two cannot be compared.

    Half of a pair may still get what it lacks. And pg_upgrade gives the same data another system identifier.
    """
    is_comparable = last.lineage is not None and last.lineage.system == lineage.system and not lineage.sources
    return lineage.count_missing(last.position, last.lineage) if is_comparable else 0


def note_use(record: Record, lineage: Lineage | None) -> Record:
    """Return the record, with `is_unused` cleared unless this lineage of its primary shows that nothing was written."""
    is_unchanged = stamp_writes(lineage) == stamp_writes(record.lineage)
    return record._replace(is_unused=record.is_unused and is_unchanged)


def settle(record: Record, marks: tuple[Mark, ...], time: float) -> tuple[Record, tuple[Mark, ...]]:
    """Return a renewed record in which `settled` is the position of a MOMENT ago, and the marks for the next call.

    time: when the primary told its last position.
    """
    if record.position is None:
        return record._replace(settled=None), ()
    earlier = [mark for mark in marks if mark.term == record.term and mark.time < time]
    old = [mark for mark in earlier if mark.time <= time - MOMENT]
    recent = [mark for mark in earlier if mark.time > time - MOMENT]
    recent.append(Mark(record.term, time, record.position))
    if not old:
        return record._replace(settled=record.settled or record.position), tuple(recent)
    return record._replace(settled=old[-1].position), (old[-1], *recent)


def mark_stale(record: Record, name: str, lineage: Lineage | None) -> Record:
    """Return the record after a server has accepted writes beside the primary, or has missed some as half of a pair."""
    if lineage is not None and record.is_ancestor_of(lineage):
        record = record._replace(rejected=record.rejected | {lineage.name})
    return record._replace(stale=record.stale | {name})


def is_lagging(record: Record, lineage: Lineage | None) -> bool:
    """Return whether a replica does not keep up. Without positions, only the state of its replication tells."""
    if lineage is None or not lineage.sources:
        return False
    if record.settled is None or lineage.position is None:
        return lineage.is_stopped or lineage.is_connecting
    return record.is_lacked_by(lineage)
