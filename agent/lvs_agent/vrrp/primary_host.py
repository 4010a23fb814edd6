# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`one_primary` for a floating IP: what one host knows of the elections, by the rules of succession.py. Pure.

A host asks only its own database, and VRRP elects. So each host keeps a record in which the primary is HERE or
ELSEWHERE, and learns the rest from the reports of linked hosts and from the master's adverts.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Mapping
from types import MappingProxyType
from typing import TYPE_CHECKING, NamedTuple

from ..server_role import Role, TrackedRole
from ..succession import (
    LAG_TIME,
    MISSING_TIME,
    PROMOTION_TIME,
    HostReport,
    Mark,
    Record,
    Standing,
    Witness,
    has_caught_up,
    has_written_since,
    is_lagging,
    judge,
    mark_stale,
    renew,
    settle,
    voids,
)
from .reasons import Reason

if TYPE_CHECKING:
    from ..position import Position

HERE, ELSEWHERE = "here", "elsewhere"
RIVALRY_TIME = 5.0
"""Seconds for which a backup must pass beside a working master. In a switchover it does so for a moment."""
NOTICE_TIME = 1.0
"""Seconds that a master needs to notice the end of its database. A later advert shows that the database has worked."""
PEER_MEMORY = 10.0
"""Seconds without a report after which the other hosts count as down, and so cannot be promoted."""


class Host(NamedTuple):
    """The state for one virtual router. Times are monotonic seconds."""

    record: Record = Record()
    has_peer: bool = False
    """Another host has reported lately. It is stored with the record."""
    reported_at: float = -math.inf
    may_be_outdated: bool = False
    """The record is from before the agent's start, and no other host has confirmed it."""
    witness: Witness | None = None
    is_replica: bool = False
    since: float = 0.0
    """When it began to claim the role as no master."""
    served_at: float = -math.inf
    """When it was last master, or this process has started."""
    is_rival: bool = False
    standing: Standing | None = None
    """None unless it passes."""
    kept_up_at: float = math.inf
    """When its database last was no replica that lags."""
    has_lagged: bool = False
    marks: tuple[Mark, ...] = ()
    elected_at: float = math.inf
    """When this process first confirmed the present term as master."""
    predecessor: str = ""
    """The linked host that last called itself the primary, until it has learnt of a later election."""
    missed_at: Mapping[str, float] = MappingProxyType({})
    """For each of the peers: when its report was last missing."""
    alone_since: Position | None = None
    """The primary's position when the reports of another host ceased."""

    @property
    def precedence(self) -> Reason | None:
        """Why this host, as master, should win against one that is cut off and may be master too."""
        if self.record.primary != HERE:
            return None
        has_deposed = bool(self.predecessor) and not self.record.is_of_pair
        has_written = has_written_since(self.record, self.alone_since)
        return choose_precedence(self.record, has_deposed=has_deposed, has_written=has_written)

    @property
    def report(self) -> HostReport:
        """What the other hosts and the disk get."""
        return HostReport(self.record, self.witness, self.has_peer, self.has_lagged)


class View(NamedTuple):
    """The input of a step. reports: the recent ones of linked hosts, by their names.

    master_heard_at: the last advert of another master whose database works; -inf if there is no such master now.
    peers: the linked hosts in the file, except those that have said that they lack this virtual router.
    """

    role: TrackedRole
    is_master: bool
    master_heard_at: float
    reports: Mapping[str, HostReport]
    is_linked: bool
    peers: Collection[str]


def choose_precedence(record: Record, *, has_deposed: bool, has_written: bool) -> Reason | None:
    """Return the reason that ranks a master when a partition heals. VRRP decides then, before any report arrives.

    has_deposed: the other master has not heard of this election. has_written: since a director was last heard.
    Both halves of a pair are elected in a partition, but only one gets writes.
    """
    table = (
        (has_deposed and not record.is_unused, Reason.LATER_ELECTION),
        (has_written and record.is_of_pair, Reason.LATER_ELECTION),
        (has_written, Reason.UNHEARD_WRITES),
        (has_deposed, Reason.UNUSED_ELECTION),
    )
    return next((reason for applies, reason in table if applies), None)


def begin(stored: HostReport | None, now: float, *, was_master: bool, is_first: bool) -> Host:
    """Return the state at the start of a process. was_master: its predecessor still holds the VIPs.

    is_first: it is the first of the directors, and so the operator's choice before any election.
    """
    record, has_peer = (stored.record, stored.has_peer) if stored else (Record(), False)
    if was_master and record.primary != HERE:  # an agent that stores no record has elected it
        record = Record(HERE, record.term + 1)
    has_doubt = has_peer if record.primary else not is_first
    return Host(record, has_peer, now, may_be_outdated=has_doubt and not was_master, served_at=now)


def follow(before: Host, view: View, now: float) -> Host:
    """Return the state after this view."""
    role = view.role
    claims = role.role is Role.CLAIMS
    is_replica = role.says_replica or bool(role.lineage and role.lineage.sources)
    had_claimed = before.witness is not None and before.witness.claims and before.is_replica is is_replica
    since = before.since if claims and had_claimed and not view.is_master else now
    was_promoted = before.is_replica or (before.witness is not None and before.witness.is_promoted)
    is_promoted = claims and was_promoted and not is_replica and view.master_heard_at < since + PROMOTION_TIME
    served_at = now if view.is_master else before.served_at
    was_away = since > served_at + role.timeout
    is_unasked = role.role is Role.NOT_ASKED
    witness = Witness(claims, role.lineage, role.is_equal, is_promoted, is_unasked, was_away, role.is_read_only)
    had_told = before.witness is not None and before.witness.lineage is not None
    witness = witness._replace(has_stayed=had_told and before.standing is Standing.PRIMARY)

    missed_at = dict.fromkeys(view.peers, now) | {name: before.missed_at.get(name, now) for name in view.reports}
    returned = [name for name in view.reports if now < missed_at[name] + RIVALRY_TIME]
    record = _learn_of_successor(_void_elections(before.record, view, returned), view)
    standing = _judge(record, witness, view) if claims else None
    has_lasted = view.master_heard_at >= since + RIVALRY_TIME
    kept_up_at = min(before.kept_up_at, now) if is_lagging(record, role.lineage) else now
    is_heard_by_all = missed_at.keys() == view.reports.keys()
    predecessor = before.predecessor if before.predecessor in view.peers else ""
    host = before._replace(
        record=record,
        witness=witness,
        is_replica=is_replica,
        since=since,
        served_at=served_at,
        is_rival=standing is not None and standing.is_rival and not role.is_read_only and has_lasted,
        standing=standing,
        kept_up_at=kept_up_at,
        has_lagged=record.primary != HERE and now > kept_up_at + LAG_TIME,
        predecessor=_find_predecessor(predecessor, record, view.reports),
        missed_at=missed_at,
        alone_since=None if is_heard_by_all else before.alone_since or record.position,
    )
    is_latest = bool(view.reports) and all(one.record.term < record.term for one in view.reports.values())
    if has_caught_up(role.lineage, says_replica=is_replica) or (record.primary == HERE and is_latest):
        record = record._replace(stale=frozenset())
    elif _has_missed_writes(host, witness, view.master_heard_at):
        record = mark_stale(record, HERE, role.lineage)

    may_be_outdated = before.may_be_outdated and view.is_linked and not view.reports and not view.is_master
    if may_be_outdated and standing is not None and _needs_confirmation(record, standing, role):
        standing = Standing.UNCONFIRMED
    reported_at = now if view.reports else before.reported_at
    has_peer = bool(view.reports) or (before.has_peer and (may_be_outdated or now < reported_at + PEER_MEMORY))
    return host._replace(
        record=record, has_peer=has_peer, reported_at=reported_at, may_be_outdated=may_be_outdated, standing=standing
    )


def confirm(host: Host, view: View, now: float, *, is_chosen: bool = False) -> Host:
    """Return the state of a master, which is the primary if it passes. is_chosen: by an operator's takeover.

    The nodes of a cluster and read-only servers need no record.
    """
    witness = host.witness
    if witness is None or not witness.claims or (witness.is_read_only and host.record.primary):
        return host
    if witness.is_equal and not host.is_replica:
        return host
    record = renew(host.record, HERE, _list_witnesses(host.record, witness, view.reports))
    record = record._replace(stale=frozenset(), is_unused=record.is_unused and not is_chosen)
    record, marks = settle(record, host.marks, now)
    elected_at = min(host.elected_at, now) if record.term == host.record.term else now
    if now > elected_at + MISSING_TIME:
        record = record._replace(missing=0)
    return host._replace(record=record, witness=witness._replace(is_promoted=False), marks=marks, elected_at=elected_at)


def _judge(record: Record, own: Witness, view: View) -> Standing:
    """Return this host's standing. Each host knows only of itself whether it is stale, and tells the others.

    So a host that has not heard of the last election is taken for stale until it has. Without the primary's report,
    its adverts show that it works.
    """
    witnesses = _list_witnesses(record, own, view.reports)
    if view.master_heard_at > -math.inf:
        witnesses.setdefault(ELSEWHERE, Witness(claims=True))
    for name, report in view.reports.items():
        lineage = None if report.witness is None else report.witness.lineage
        is_rejected = HERE in report.record.stale and lineage is not None and lineage.name in report.record.rejected
        if is_rejected or report.record.term < record.term:
            record = mark_stale(record, _name_host(name), lineage)
    return judge(record, HERE, witnesses)


def _has_missed_writes(host: Host, witness: Witness, worked_at: float) -> bool:
    """Return whether the primary has worked on while this host's database got none of its writes."""
    if host.standing is Standing.BEHIND:
        return worked_at > host.since + NOTICE_TIME
    is_cut_off = host.is_replica and worked_at > host.kept_up_at + RIVALRY_TIME
    return is_cut_off or (host.is_rival and not witness.is_promoted and host.standing is not Standing.UNTOLD)


def _find_predecessor(before: str, record: Record, reports: Mapping[str, HostReport]) -> str:
    if record.primary != HERE:
        return next((name for name, one in reports.items() if _is_primary(one, record)), before)
    before = next(
        (name for name, one in reports.items() if one.record.is_unused and one.record.primary == HERE), before
    )
    return "" if before in reports and reports[before].record.term >= record.term else before


def _void_elections(record: Record, view: View, returned: list[str]) -> Record:
    """Return the record of a master whose term has passed those that it voids, so that all hosts learn of that.

    returned: the hosts that were cut off until now. Any other that is the primary has got the VIPs from this one. But a
    third host may hear of an election first, and pass it on.
    """
    is_serving = record.primary == HERE and view.is_master and view.role.role is Role.CLAIMS
    others = [one.record for name, one in view.reports.items() if name in returned or one.record.primary != HERE]
    for other in others if is_serving and not view.role.is_read_only else ():
        if voids(record, other) and other.lineage is not None:
            record = record._replace(term=other.term + 1, rejected=record.rejected | {other.lineage.name})
    return record


def _learn_of_successor(record: Record, view: View) -> Record:
    """Return the record by the latest election that another host knows, or by the adverts of a master.

    A primary that still passes does not believe the adverts alone: after a partition, VRRP may prefer the stale one.
    """
    stale = frozenset([HERE]) if record.primary == HERE else record.stale
    latest = max((one.record for one in view.reports.values()), key=_rank_record, default=Record())
    is_update = latest.term == record.term and latest.primary == HERE and record.primary != HERE
    if latest.term > record.term or is_update:
        rejected = latest.rejected | record.rejected if stale and is_update else latest.rejected
        return latest._replace(primary=ELSEWHERE, stale=stale, rejected=rejected)
    if view.master_heard_at > -math.inf and (record.primary != HERE or view.role.role is not Role.CLAIMS):
        return record._replace(primary=ELSEWHERE, stale=stale)
    return record


def _rank_record(record: Record) -> tuple[int, bool]:
    return record.term, record.primary == HERE


def _list_witnesses(record: Record, own: Witness, reports: Mapping[str, HostReport]) -> dict[str, Witness]:
    witnesses = {HERE: own}
    for name, report in reports.items():
        if report.witness is not None:
            witnesses[ELSEWHERE if _is_primary(report, record) else _name_host(name)] = report.witness
    return witnesses


def _is_primary(report: HostReport, record: Record) -> bool:
    return report.record.primary == HERE and report.record.term == record.term


def _name_host(name: str) -> str:
    return f"host {name}"


def _needs_confirmation(record: Record, standing: Standing, role: TrackedRole) -> bool:
    """Return whether a database that has just started could be a former primary, or a replica, without knowing it.

    Half of a pair has all writes sooner or later. A check without a lineage, such as Patroni's, may ask a quorum.
    """
    if role.lineage is None or role.lineage.sources or role.is_equal:
        return False
    return standing is Standing.PRIMARY or (not record.primary and role.lineage.hides_sources)
