# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`one_primary`: elects the one server of a service that gets clients. Pure; times are monotonic seconds.

succession.py says which servers may get the writes, and this file when they move. The present primary keeps its
clients until it denies its role, until a descendant appears, until a successor passes while it does not, or until its
silence has lasted.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from types import MappingProxyType
from typing import NamedTuple

from ..position import has_more
from ..server_role import Role, keeps_clients
from ..succession import (
    MISSING_TIME,
    PROMOTION_TIME,
    Lineage,
    Mark,
    Record,
    Standing,
    Witness,
    has_caught_up,
    has_deposed,
    has_outrun,
    is_lagging,
    judge,
    mark_stale,
    note_use,
    renew,
    settle,
    voids,
)

RIVALRY_TIME = 3.0
"""Seconds for which two servers must claim together before that counts. In a switchover, the checks of the two are not
made at the same moment."""
FIRST_RESULT_TIME = 3.0
"""Seconds for which an election waits for the first result of a server, so that the order of the checks does not
decide."""


class Sighting(NamedTuple):
    """What the checks of a server show now.

    passed_at: when the oldest of their last attempts began, if all have passed.
    weight: 0 if it is drained. Of several successors, the heaviest is elected.
    is_equal, is_read_only, lineage: as in `Outcome`.
    is_retrying: its last attempt has failed, and it claims the role only because a retry remains.
    says_replica: its last attempt got the response of a healthy standby.
    is_overdue: its host is much slower than usual. is_hanging: any check has waited far longer still.
    is_busy: it accepts connections, but responds too late.
    """

    role: Role
    weight: int = 1
    passed_at: float = -math.inf
    is_equal: bool = False
    is_read_only: bool = False
    lineage: Lineage | None = None
    is_retrying: bool = False
    says_replica: bool = False
    is_overdue: bool = False
    is_hanging: bool = False
    is_busy: bool = False

    @property
    def is_steady(self) -> bool:
        """Whether it claims the role, and its last attempts have passed."""
        return self.role is Role.CLAIMS and not self.is_retrying

    @property
    def is_replica(self) -> bool:
        """Whether it follows another server, also if it accepts writes."""
        return (self.says_replica and self.role is Role.DENIES) or bool(self.lineage and self.lineage.sources)


class History(NamedTuple):
    """since: when it got this role or was promoted. is_promoted: as in `Witness`. is_read_only: at its last pass.

    kept_up_at: when it last was no replica that lags.
    """

    role: Role
    since: float
    passed_at: float = -math.inf
    is_replica: bool = False
    is_promoted: bool = False
    is_read_only: bool = False
    kept_up_at: float = math.inf
    lineage: Lineage | None = None


class Election(NamedTuple):
    """primary: the server that gets clients, or "". since: when it was elected. passed_at: when one has last passed.

    standings: those of all claimants. rivals: the claimants without a right to it that have lasted beside the primary.
    """

    primary: str = ""
    since: float = 0.0
    record: Record = Record()
    histories: Mapping[str, History] = MappingProxyType({})
    standings: Mapping[str, Standing] = MappingProxyType({})
    rivals: frozenset[str] = frozenset()
    passed_at: float = -math.inf
    marks: tuple[Mark, ...] = ()

    @property
    def has_writable_primary(self) -> bool:
        """Whether a read-only server has to fail its check."""
        return self.primary in self.histories and not self.histories[self.primary].is_read_only


class Opinion(NamedTuple):
    """A director's election. tenure: the seconds since then; None while that primary is out of service.

    is_master: that director has the clients.
    """

    record: Record
    tenure: float | None
    is_master: bool


def choose_opinion(own: Opinion, others: list[Opinion]) -> Opinion | None:
    """Return the opinion that this director should take from a linked one.

    The director that has the clients is right, because they have written to its choice. Otherwise the one that has seen
    more elections is, and then the older choice. But a master that was cut off may have missed a promotion.
    """
    opinions = [one for one in (own, *others) if one.record.primary]
    current = [one for one in opinions if not any(_is_refuted(one, other) for other in opinions)]
    best = max(current, key=_rank_opinion, default=own)
    return None if best is own else best


def _is_refuted(opinion: Opinion, by: Opinion) -> bool:
    """An operator may elect a half that lags. That is heard at once, unlike an election in a partition."""
    is_old = opinion.tenure is not None and opinion.tenure > RIVALRY_TIME
    is_deposed = has_deposed(by.record, opinion.record) and not (opinion.is_master and voids(opinion.record, by.record))
    return is_deposed or (is_old and by.is_master and has_outrun(by.record, opinion.record))


def _rank_opinion(opinion: Opinion) -> tuple[bool, int, float]:
    if opinion.tenure is None:
        return False, opinion.record.term, -math.inf
    return opinion.is_master, opinion.record.term, opinion.tenure


def elect(
    before: Election,
    sightings: Mapping[str, Sighting],
    timeout: float,
    now: float,
    told: Opinion | None = None,
    chosen: str = "",
) -> Election:
    """Return the election after these sightings, which are in the order of the file.

    timeout: the longest silence of the primary. told: the result of `choose_opinion`. chosen: by an operator.
    """
    if not before.histories:  # only an absence that this process has seen counts
        before = before._replace(passed_at=now)
    histories = {name: _follow(before, name, sighting, now) for name, sighting in sightings.items()}
    present, record = (chosen, before.record) if chosen else _take_opinion(before, told, sightings)
    if record.primary not in sightings:  # the operator has removed it
        record = Record(term=record.term, stale=record.stale)
    witnesses = {
        name: _make_witness(
            one,
            histories[name],
            was_away=name != present and histories[name].since > before.passed_at + timeout,
            has_stayed=before.standings.get(name) is Standing.PRIMARY and before.histories[name].lineage is not None,
        )
        for name, one in sightings.items()
    }
    served = told.record.primary if told is not None and told.is_master and told.tenure is not None else ""
    if served in sightings and sightings[served].role is Role.SILENT:  # this director may only have lost its path there
        witnesses[served] = Witness(claims=False, is_unasked=True)
    if chosen:
        record = _overrule(record, chosen, witnesses)
    standings = {name: judge(record, name, witnesses) for name, one in sightings.items() if one.role is Role.CLAIMS}
    election = before._replace(primary=present, record=record, histories=histories, standings=standings)
    primary = _choose_primary(election, sightings, timeout, now)

    marks = before.marks
    # A read-only server gets no writes, so the last primary can still follow it.
    if primary and sightings[primary].is_steady and not (sightings[primary].is_read_only and record.primary):
        record, marks = settle(renew(record, primary, witnesses), marks, histories[primary].passed_at)
    since = before.since if primary == before.primary else now
    if primary and now > since + MISSING_TIME:
        record = record._replace(missing=0)
    is_any_silent = any(one.role is Role.SILENT for one in sightings.values())
    record = record._replace(misses_server=is_any_silent and record.position is not None)
    election = election._replace(primary=primary, since=since, record=record, marks=marks)
    rivals = _list_rivals(election, sightings)
    return election._replace(
        record=_update_stale(election, rivals, sightings),
        rivals=rivals,
        passed_at=histories[primary].passed_at if primary else before.passed_at,
    )


def _overrule(record: Record, chosen: str, witnesses: Mapping[str, Witness]) -> Record:
    """Return the record by an operator's choice, which no other present claimant may undo."""
    record = renew(record, chosen, witnesses)._replace(is_unused=False)
    for name, one in witnesses.items():
        if name != chosen and one.claims and one.lineage is not None and one.lineage.descends_from(record.lineage):
            record = mark_stale(record, name, one.lineage)
    return record


def list_awaited(election: Election, sightings: Mapping[str, Sighting], now: float) -> list[str]:
    """Return the servers whose next response may complete a switchover, and which are therefore asked more often.

    A switchover needs two responses. If each came at its usual time, clients would wait for the later one.
    """
    own = sightings.get(election.primary)
    if own is None or not own.is_steady or own.is_overdue or own.is_hanging:
        is_recent = now < election.passed_at + PROMOTION_TIME
        awaited = [name for name, one in sightings.items() if one.role is Role.DENIES or one.is_replica]
        if own is not None and own.role is Role.SILENT and not own.is_busy and election.record.position is not None:
            awaited.append(election.primary)  # it has the clients, and may return without its data
        return awaited if is_recent else []
    successors = (name for name, standing in election.standings.items() if standing is Standing.SUCCESSOR)
    is_expected = any(election.histories[name].is_promoted for name in successors if name != election.primary)
    return [election.primary] if is_expected else []


def _make_witness(sighting: Sighting, history: History, *, was_away: bool, has_stayed: bool) -> Witness:
    """A drained server neither supersedes another one nor holds it back."""
    role = sighting.role if sighting.weight else Role.SILENT
    return Witness(
        role is Role.CLAIMS,
        sighting.lineage,
        sighting.is_equal,
        history.is_promoted,
        is_unasked=role is Role.NOT_ASKED,
        was_away=was_away,
        is_read_only=sighting.is_read_only,
        has_stayed=has_stayed,
    )


def _follow(election: Election, name: str, sighting: Sighting, now: float) -> History:
    # The silence of a primary that this process has inherited counts from now.
    first = History(sighting.role, now, sighting.passed_at if sighting.role is Role.CLAIMS else now)
    before = election.histories.get(name, first)
    # An HTTP check needs two successes, and the role is unknown between them.
    is_rising = sighting.role in (Role.CLAIMS, Role.UNKNOWN) and not sighting.is_replica and not sighting.is_retrying
    is_new = sighting.role is not before.role or (before.is_replica and is_rising)
    since = now if is_new else before.since
    is_expected = name != election.primary and election.passed_at < since + PROMOTION_TIME
    return History(
        sighting.role,
        since,
        max(before.passed_at, sighting.passed_at),
        is_replica=sighting.is_replica,
        is_promoted=is_rising and is_expected and (before.is_replica or before.is_promoted),
        is_read_only=sighting.is_read_only if sighting.is_steady else before.is_read_only,
        kept_up_at=min(before.kept_up_at, now) if is_lagging(election.record, sighting.lineage) else now,
        lineage=sighting.lineage,
    )


def _take_opinion(own: Election, opinion: Opinion | None, sightings: Mapping[str, Sighting]) -> tuple[str, Record]:
    """Return the present primary and the record, by a linked director's if that counts.

    A primary that fails here counts only if the other director has seen a later election. Otherwise that director may
    just not know yet what this one does. If it is a replica here, the next check shows which of the two is behind.
    """
    if opinion is None or opinion.record.primary not in sightings:
        return own.primary, own.record
    told, advised = opinion.record, sightings[opinion.record.primary]
    record = _merge_records(own.record, told) if told.primary == own.record.primary else told
    is_unpromoted = advised.is_replica and told.lineage is not None and not told.is_of_pair
    may_serve = advised.role is Role.NOT_ASKED or (advised.is_steady and not (advised.is_read_only or is_unpromoted))
    if may_serve and opinion.tenure is not None:
        return told.primary, record
    if told.primary == own.record.primary:
        return own.primary, record
    return ("", record) if told.term > own.record.term and not advised.is_replica else (own.primary, own.record)


def _merge_records(own: Record, told: Record) -> Record:
    """Return the told record of the same primary, with what this director has seen of it unless that is outdated."""
    if not told.term:
        return own
    is_outdated = own.position is None or told.term > own.term or has_more(told.position, own.position)
    if own.lineage is None or (told.position is not None and is_outdated):
        return told
    return note_use(told, own.lineage)._replace(lineage=own.lineage, settled=own.settled)


def _list_rivals(election: Election, sightings: Mapping[str, Sighting]) -> frozenset[str]:
    histories, primary = election.histories, election.primary
    return frozenset(
        name
        for name, standing in election.standings.items()
        if primary not in ("", name)
        and standing.is_rival
        and not (histories[name].is_read_only or histories[primary].is_read_only or sightings[name].is_retrying)
        and min(histories[name].passed_at, histories[primary].passed_at)
        >= max(histories[name].since, election.since) + RIVALRY_TIME
    )


def _update_stale(election: Election, rivals: frozenset[str], sightings: Mapping[str, Sighting]) -> Record:
    """Return the record with the servers that are stale now."""
    record = election.record
    for name, one in sightings.items():
        if name == record.primary or has_caught_up(one.lineage, says_replica=one.is_replica):
            record = record._replace(stale=record.stale - {name})
        elif election.primary and _has_missed_writes(election, name, is_rival=name in rivals):
            record = mark_stale(record, name, one.lineage)
    return record._replace(stale=record.stale.intersection(sightings))


def _has_missed_writes(election: Election, name: str, *, is_rival: bool) -> bool:
    """Return whether the primary has worked on while another server got none of its writes."""
    history, standing = election.histories[name], election.standings.get(name)
    worked_at = election.histories[election.primary].passed_at
    if standing is Standing.BEHIND:
        return worked_at > history.since
    is_cut_off = history.is_replica and worked_at > history.kept_up_at + RIVALRY_TIME
    return is_cut_off or (is_rival and not history.is_promoted and standing is not Standing.UNTOLD)


def _choose_primary(election: Election, sightings: Mapping[str, Sighting], timeout: float, now: float) -> str:
    """election: with the present histories and standings."""
    present, histories, standings = election.primary, election.histories, election.standings
    able = _list_able(election, sightings)
    own = sightings.get(present)
    if own is None:
        return _choose_first(election, able, sightings, now)
    is_refused = present in standings and present not in able
    if is_refused or not keeps_clients(own.role, now - histories[present].passed_at, timeout):
        # Without a successor, a reset would only take a slow database from the clients that it still serves.
        return next(iter(able), present if own.is_busy else "")
    usable = [name for name in able if sightings[name].weight and name != present]
    return next((name for name in usable if _may_replace(election, own, name, sightings[name])), present)


def _list_able(election: Election, sightings: Mapping[str, Sighting]) -> list[str]:
    """Return the claimants that may get the clients, the best first."""
    record, standings = election.record, election.standings
    is_first = not record.primary  # also if the operator has removed the last one
    able = [name for name, one in standings.items() if one.may_serve or (is_first and one is Standing.STALE)]
    return sorted(
        (name for name in able if sightings[name].is_steady or name == election.primary),
        key=lambda name: (
            not sightings[name].weight,
            election.histories[name].is_read_only,
            not standings[name].may_serve,
            standings[name] is not Standing.DESCENDANT,
            name != record.primary,
            standings[name] is not Standing.EQUAL,
            -sightings[name].weight,
        ),
    )


def _choose_first(election: Election, able: list[str], sightings: Mapping[str, Sighting], now: float) -> str:
    """Choose a primary while there is none, as after a start.

    Before the first election, only the order of the file tells a MySQL primary from a replica that hides its sources.
    """
    histories = election.histories.values()
    if not able or any(one.role is Role.UNKNOWN and now < one.since + FIRST_RESULT_TIME for one in histories):
        return ""
    best = sightings[able[0]]
    if not election.record.primary and best.lineage is not None and best.lineage.hides_sources and not best.is_equal:
        earlier = (one for one in sightings.values() if one.weight > best.weight)
        return "" if any(one.role is not Role.CLAIMS and not one.says_replica for one in earlier) else able[0]
    return able[0]


def _may_replace(election: Election, own: Sighting, name: str, other: Sighting) -> bool:
    """Return whether an able claimant takes the clients from a primary that could keep them. own: that primary."""
    present, history = election.histories[election.primary], election.histories[name]
    if not own.weight:
        return True
    if present.is_read_only is not history.is_read_only:
        return present.is_read_only
    if election.standings[name] is Standing.DESCENDANT:
        return True
    if own.role is Role.CLAIMS:
        # In a switchover, a retry would only send more writes to a replica. Lateness alone is a weak sign, so it
        # counts only for a server that the file prefers anyway.
        is_failing = own.is_retrying or own.is_hanging or (own.is_overdue and other.weight > own.weight)
        is_fresh = history.is_promoted and present.passed_at < history.since + RIVALRY_TIME
        return own.says_replica or (is_failing and is_fresh)
    return own.role is Role.SILENT or (own.role is Role.NOT_ASKED and election.standings[name] is not Standing.EQUAL)
