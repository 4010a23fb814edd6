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
from typing import NamedTuple

from .. import primary_conflicts, succession
from ..primary_evidence import Position, Role, TrackedRole, has_caught_up
from ..succession import LAG_TIME, MISSING_TIME, PROMOTION_TIME, HostReport, Mark, Record, Standing, Witness
from .reasons import Reason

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
    """When its database began to pass while this host is not master."""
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
        has_written = primary_conflicts.has_written_since(self.record, self.alone_since)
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

    @property
    def hears_master(self) -> bool:
        """Whether another host is master, and its database works."""
        return self.master_heard_at > -math.inf


def choose_precedence(record: Record, *, has_deposed: bool, has_written: bool) -> Reason | None:
    """Return the reason that raises a master's priority when a partition heals, where VRRP decides before any report.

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
    if was_master and record.primary != HERE:  # the VIPs prove an election that the previous process did not store
        record = Record(HERE, record.term + 1)
    # While this host was off, another may have been elected. Before any election, only the first director is sure.
    has_doubt = has_peer if record.primary else not is_first
    return Host(record, has_peer, now, may_be_outdated=has_doubt and not was_master, served_at=now)


def follow(before: Host, view: View, now: float) -> Host:
    """Return the state after this view: what the database says, what the other hosts know, and the standing by both."""
    host, witness = _follow_database(before, view, now)
    host = _follow_peers(host, view, now)
    record, role = host.record, view.role
    standing = _judge(record, witness, view) if witness.claims else None
    has_passed_beside_master = view.master_heard_at >= host.since + RIVALRY_TIME
    kept_up_at = min(host.kept_up_at, now) if succession.is_lagging(record, role.lineage) else now
    host = host._replace(
        standing=standing,
        is_rival=standing is not None and standing.is_rival and not role.is_read_only and has_passed_beside_master,
        kept_up_at=kept_up_at,
        has_lagged=record.primary != HERE and now > kept_up_at + LAG_TIME,
    )

    # Note for later elections whether this database is stale.
    has_latest_term = bool(view.reports) and all(report.record.term < record.term for report in view.reports.values())
    if has_caught_up(role.lineage, says_replica=host.is_replica) or (record.primary == HERE and has_latest_term):
        record = record._replace(stale=frozenset())
    elif _has_missed_writes(host, witness, view.master_heard_at):
        record = succession.mark_stale(record, HERE, role.lineage)
    if host.may_be_outdated and standing is not None and _needs_confirmation(record, standing, role):
        standing = Standing.UNCONFIRMED
    return host._replace(record=record, standing=standing)


def _follow_database(before: Host, view: View, now: float) -> tuple[Host, Witness]:
    """Return the state with what this host's database has just told its check, and the same as a witness."""
    role, last_witness = view.role, before.witness or Witness(claims=False)
    claims = role.role is Role.CLAIMS
    is_replica = role.says_replica or bool(role.lineage and role.lineage.sources)
    is_same_claim = claims and last_witness.claims and before.is_replica == is_replica
    since = before.since if is_same_claim and not view.is_master else now
    served_at = now if view.is_master else before.served_at
    has_turned_primary = claims and not is_replica and (before.is_replica or last_witness.is_promoted)
    witness = Witness(
        claims,
        role.lineage,
        role.is_equal,
        is_promoted=has_turned_primary and view.master_heard_at < since + PROMOTION_TIME,
        is_unasked=role.role is Role.NOT_ASKED,
        was_away=since > served_at + role.timeout,
        is_read_only=role.is_read_only,
        has_stayed=last_witness.lineage is not None and before.standing is Standing.PRIMARY,
    )
    return before._replace(witness=witness, is_replica=is_replica, since=since, served_at=served_at), witness


def _follow_peers(before: Host, view: View, now: float) -> Host:
    """Return the state with the elections that the other hosts know, and with which of those hosts are heard."""
    missed_at = dict.fromkeys(view.peers, now)
    missed_at.update({name: before.missed_at.get(name, now) for name in view.reports})
    returned = [name for name in view.reports if now < missed_at[name] + RIVALRY_TIME]
    record = _void_unused_elections(before.record, view, returned)
    record = _learn_of_successor(record, view)
    hears_any, hears_all = bool(view.reports), all(name in view.reports for name in view.peers)
    may_be_outdated = before.may_be_outdated and view.is_linked and not hears_any and not view.is_master
    remembers_peer = before.has_peer and (may_be_outdated or now < before.reported_at + PEER_MEMORY)
    return before._replace(
        record=record,
        predecessor=_find_predecessor(before.predecessor, record, view),
        missed_at=missed_at,
        alone_since=None if hears_all else (before.alone_since or record.position),
        may_be_outdated=may_be_outdated,
        has_peer=hears_any or remembers_peer,
        reported_at=now if hears_any else before.reported_at,
    )


def confirm(host: Host, view: View, now: float, *, is_chosen: bool = False) -> Host:
    """Return the state of a master, with its database recorded as the primary. is_chosen: by an operator's takeover.

    A database that fails is not recorded. Nor is the node of a cluster, or a read-only stand-in for the last primary.
    """
    witness = host.witness or Witness(claims=False)
    is_stand_in = witness.is_read_only and bool(host.record.primary)
    is_cluster_node = witness.is_equal and not host.is_replica
    if not witness.claims or is_stand_in or is_cluster_node:
        return host
    record = succession.renew(host.record, HERE, _list_witnesses(host.record, witness, view.reports))
    record = record._replace(stale=frozenset(), is_unused=record.is_unused and not is_chosen)
    record, marks = succession.settle(record, host.marks, now)
    elected_at = min(host.elected_at, now) if record.term == host.record.term else now
    if now > elected_at + MISSING_TIME:
        record = record._replace(missing=0)
    return host._replace(record=record, witness=witness._replace(is_promoted=False), marks=marks, elected_at=elected_at)


def _judge(record: Record, local: Witness, view: View) -> Standing:
    """Return the standing of this host's database.

    Each host knows only of itself whether it is stale, and tells the others. So a host that has not heard of the last
    election is taken for stale until it has. Without the primary's report, its adverts show that it works.
    """
    witnesses = _list_witnesses(record, local, view.reports)
    if view.hears_master:
        witnesses.setdefault(ELSEWHERE, Witness(claims=True))
    for name, report in view.reports.items():
        lineage = None if report.witness is None else report.witness.lineage
        calls_itself_stale = lineage is not None and report.record.has_rejected(HERE, lineage)
        if calls_itself_stale or report.record.term < record.term:
            record = succession.mark_stale(record, _name_host(name), lineage)
    return succession.judge(record, HERE, witnesses)


def _has_missed_writes(host: Host, witness: Witness, worked_at: float) -> bool:
    """Return whether the primary has worked on, until `worked_at`, while this database got none of its writes."""
    if host.standing is Standing.BEHIND:
        return worked_at > host.since + NOTICE_TIME
    is_cut_off = host.is_replica and worked_at > host.kept_up_at + RIVALRY_TIME
    is_second_primary = host.is_rival and not witness.is_promoted and host.standing is not Standing.UNTOLD
    return is_cut_off or is_second_primary


def _find_predecessor(before: str, record: Record, view: View) -> str:
    """Return the linked host that last called itself the primary, or "" once it knows of this host's election."""
    reports = view.reports
    remembered = before if before in view.peers else ""
    if record.primary != HERE:
        return next((name for name, report in reports.items() if _is_from_primary(report, record)), remembered)
    unused = (name for name, report in reports.items() if report.record.primary == HERE and report.record.is_unused)
    predecessor = next(unused, remembered)
    knows_election = predecessor in reports and reports[predecessor].record.term >= record.term
    return "" if knows_election else predecessor


def _void_unused_elections(record: Record, view: View, returned: list[str]) -> Record:
    """Return a working master's record, with a term above each later election that has got no writes.

    All hosts then learn that those elections are void. returned: the hosts that were cut off until now.
    """
    takes_writes = view.is_master and view.role.role is Role.CLAIMS and not view.role.is_read_only
    if record.primary != HERE or not takes_writes:
        return record
    for name, report in view.reports.items():
        other = report.record
        # A primary that was not cut off has got the VIPs from this host. But a third host may pass an election on.
        is_handover = other.primary == HERE and name not in returned
        if not is_handover and primary_conflicts.voids(record, other) and other.lineage is not None:
            record = record._replace(term=other.term + 1, rejected=record.rejected | {other.lineage.name})
    return record


def _learn_of_successor(record: Record, view: View) -> Record:
    """Return the record by the latest election that another host knows, or by the adverts of a master.

    A primary that still passes does not believe the adverts alone: after a partition, VRRP may prefer the stale host.
    """
    was_primary = record.primary == HERE
    stale = frozenset([HERE]) if was_primary else record.stale
    reported = [report.record for report in view.reports.values()]
    # Within a term, the primary's own record is the most recent.
    latest = max(reported, key=lambda other: (other.term, other.primary == HERE), default=Record())
    if latest.term > record.term:
        return latest._replace(primary=ELSEWHERE, stale=stale)
    if latest.term == record.term and latest.primary == HERE and not was_primary:
        rejected = (latest.rejected | record.rejected) if stale else latest.rejected
        return latest._replace(primary=ELSEWHERE, stale=stale, rejected=rejected)
    is_passing_primary = was_primary and view.role.role is Role.CLAIMS
    if view.hears_master and not is_passing_primary:
        return record._replace(primary=ELSEWHERE, stale=stale)
    return record


def _list_witnesses(record: Record, local: Witness, reports: Mapping[str, HostReport]) -> dict[str, Witness]:
    """Return the databases of all hosts, under the names that this host's record has for them."""
    witnesses = {HERE: local}
    for name, report in reports.items():
        if report.witness is not None:
            witnesses[ELSEWHERE if _is_from_primary(report, record) else _name_host(name)] = report.witness
    return witnesses


def _is_from_primary(report: HostReport, record: Record) -> bool:
    """Return whether the sender of a report is the primary of this record's term. In a report, HERE is its sender."""
    return report.record.primary == HERE and report.record.term == record.term


def _name_host(name: str) -> str:
    """Return a linked host's name as a witness, which cannot collide with HERE or ELSEWHERE."""
    return f"host {name}"


def _needs_confirmation(record: Record, standing: Standing, role: TrackedRole) -> bool:
    """Return whether a database that has just started could be a former primary, or a replica, without knowing it.

    Half of a pair has all writes sooner or later. A check without a lineage, such as Patroni's, may ask a quorum.
    """
    if role.lineage is None or role.lineage.sources or role.is_equal:
        return False
    may_be_hidden_replica = not record.primary and role.lineage.hides_sources
    return standing is Standing.PRIMARY or may_be_hidden_replica
