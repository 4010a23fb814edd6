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

from .. import succession
from ..primary_evidence import Lineage, Role, has_caught_up, has_more, keeps_clients
from ..succession import MISSING_TIME, PROMOTION_TIME, Mark, Record, Standing, Witness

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
    says_replica: its last attempt got the response of a healthy replica.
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
    """A server's past. since: when it got this role or was promoted. is_promoted: as in `Witness`.

    is_read_only: at its last pass. kept_up_at: when it last was no replica that lags.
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
    """Return whether another director's election, or the writes of its clients, prove an opinion wrong."""
    keeps_writes = opinion.is_master and succession.voids(opinion.record, by.record)
    is_deposed = succession.has_deposed(by.record, opinion.record) and not keeps_writes
    # An operator may elect a half that lags. That is heard at once, unlike an election in a partition.
    is_old = opinion.tenure is not None and opinion.tenure > RIVALRY_TIME
    return is_deposed or (is_old and by.is_master and succession.has_outrun(by.record, opinion.record))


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
    election = before._replace(primary=present, record=record, histories=histories)
    witnesses = _list_witnesses(before, election, sightings, timeout)
    if told is not None and _has_lost_path(told, sightings):
        witnesses[told.record.primary] = Witness(claims=False, is_unasked=True)
    if chosen:
        record = _overrule(record, chosen, witnesses)

    claimants = [name for name, one in sightings.items() if one.role is Role.CLAIMS]
    standings = {name: succession.judge(record, name, witnesses) for name in claimants}
    election = election._replace(record=record, standings=standings)
    primary = _choose_primary(election, sightings, timeout, now)
    election = election._replace(primary=primary, since=before.since if primary == before.primary else now)
    if primary:
        election = _record_primary(election, sightings[primary], witnesses, now)
    election = election._replace(rivals=frozenset(name for name in standings if _is_rival(election, name, sightings)))
    return election._replace(record=_record_others(election, sightings))


def _follow(election: Election, name: str, sighting: Sighting, now: float) -> History:
    """Return a server's history after this sighting."""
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
        kept_up_at=min(before.kept_up_at, now) if succession.is_lagging(election.record, sighting.lineage) else now,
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
    is_unpromoted = advised.is_replica and told.lineage is not None and not told.is_of_pair
    takes_writes = advised.is_steady and not advised.is_read_only and not is_unpromoted
    is_usable = opinion.tenure is not None and (takes_writes or advised.role is Role.NOT_ASKED)
    if told.primary == own.record.primary:
        return told.primary if is_usable else own.primary, _merge_records(own.record, told)
    if is_usable:
        return told.primary, told
    is_later = told.term > own.record.term and not advised.is_replica
    return ("", told) if is_later else (own.primary, own.record)


def _merge_records(own: Record, told: Record) -> Record:
    """Return the told record of the same primary, with what this director has seen of it unless that is outdated."""
    if not told.term:
        return own
    is_outdated = own.position is None or told.term > own.term or has_more(told.position, own.position)
    if own.lineage is None or (told.position is not None and is_outdated):
        return told
    return succession.note_use(told, own.lineage)._replace(lineage=own.lineage, settled=own.settled)


def _list_witnesses(
    before: Election, election: Election, sightings: Mapping[str, Sighting], timeout: float
) -> dict[str, Witness]:
    """Return the servers as succession.py sees them. A drained one neither supersedes another nor holds it back."""
    return {
        name: Witness(
            claims=one.role is Role.CLAIMS and bool(one.weight),
            lineage=one.lineage,
            is_equal=one.is_equal,
            is_promoted=election.histories[name].is_promoted,
            is_unasked=one.role is Role.NOT_ASKED and bool(one.weight),
            was_away=name != election.primary and election.histories[name].since > before.passed_at + timeout,
            is_read_only=one.is_read_only,
            has_stayed=before.standings.get(name) is Standing.PRIMARY and before.histories[name].lineage is not None,
        )
        for name, one in sightings.items()
    }


def _has_lost_path(told: Opinion, sightings: Mapping[str, Sighting]) -> bool:
    """Return whether the master sends its clients to a server that is silent here, and so may well be working."""
    served = sightings.get(told.record.primary)
    return told.is_master and told.tenure is not None and served is not None and served.role is Role.SILENT


def _overrule(record: Record, chosen: str, witnesses: Mapping[str, Witness]) -> Record:
    """Return the record by an operator's choice, which no other present claimant may undo."""
    record = succession.renew(record, chosen, witnesses)._replace(is_unused=False)
    for name, one in witnesses.items():
        if name != chosen and one.claims and one.lineage is not None and one.lineage.descends_from(record.lineage):
            record = succession.mark_stale(record, name, one.lineage)
    return record


def _choose_primary(election: Election, sightings: Mapping[str, Sighting], timeout: float, now: float) -> str:
    """Return the server that gets the clients, or "". election: with the present histories and standings."""
    present, able = election.primary, _list_able(election, sightings)
    if present not in sightings:
        return _choose_first(election, able, sightings, now)
    own, silence = sightings[present], now - election.histories[present].passed_at
    claims_role = present in election.standings
    is_refused = claims_role and present not in able  # for example because its data is outdated
    if is_refused or not keeps_clients(own.role, silence, timeout):
        # Without a successor, a reset would only take a slow database from the clients that it still serves.
        return next(iter(able), present if own.is_busy else "")
    usable = [name for name in able if sightings[name].weight and name != present]
    return next((name for name in usable if _may_replace(election, own, name, sightings[name])), present)


def _list_able(election: Election, sightings: Mapping[str, Sighting]) -> list[str]:
    """Return the claimants that may get the clients, the best first. Among equals, the order of the file stays."""
    record, standings = election.record, election.standings

    def rank(name: str) -> tuple[int, ...]:
        standing, weight = standings[name], sightings[name].weight
        is_usable = bool(weight), not election.histories[name].is_read_only, standing.may_serve
        has_data = standing is Standing.DESCENDANT, name == record.primary, standing is Standing.EQUAL
        return (*is_usable, *has_data, weight)

    is_first = not record.primary  # also if the operator has removed the last one
    able = [name for name, one in standings.items() if one.may_serve or (is_first and one is Standing.STALE)]
    steady = [name for name in able if sightings[name].is_steady or name == election.primary]
    return sorted(steady, key=rank, reverse=True)


def _choose_first(election: Election, able: list[str], sightings: Mapping[str, Sighting], now: float) -> str:
    """Choose a primary while there is none, as after a start.

    Before the first election, only the order of the file tells a MySQL primary from a replica that hides its sources.
    """
    unknown = (one for one in election.histories.values() if one.role is Role.UNKNOWN)
    if not able or any(now < one.since + FIRST_RESULT_TIME for one in unknown):
        return ""
    best = sightings[able[0]]
    may_be_replica = best.lineage is not None and best.lineage.hides_sources and not best.is_equal
    preferred = (one for one in sightings.values() if one.weight > best.weight)
    may_have_source = any(one.role is not Role.CLAIMS and not one.says_replica for one in preferred)
    return "" if may_be_replica and may_have_source and not election.record.primary else able[0]


def _may_replace(election: Election, own: Sighting, name: str, other: Sighting) -> bool:
    """Return whether an able claimant takes the clients from a primary that could keep them. own: that primary."""
    present, history = election.histories[election.primary], election.histories[name]
    if not own.weight:  # drained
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


def _record_primary(election: Election, own: Sighting, witnesses: Mapping[str, Witness], now: float) -> Election:
    """Return the election with what its primary has just told. own: that primary."""
    record, marks, passed_at = election.record, election.marks, election.histories[election.primary].passed_at
    is_stand_in = own.is_read_only and bool(record.primary)  # it gets no writes, so the last one can still follow it
    if own.is_steady and not is_stand_in:
        record, marks = succession.settle(succession.renew(record, election.primary, witnesses), marks, passed_at)
    if now > election.since + MISSING_TIME:
        record = record._replace(missing=0)
    return election._replace(record=record, marks=marks, passed_at=passed_at)


def _is_rival(election: Election, name: str, sightings: Mapping[str, Sighting]) -> bool:
    """Return whether a claimant has accepted writes beside the primary for RIVALRY_TIME."""
    if election.primary in ("", name) or not election.standings[name].is_rival or sightings[name].is_retrying:
        return False
    own, primary = election.histories[name], election.histories[election.primary]
    has_lasted = min(own.passed_at, primary.passed_at) >= max(own.since, election.since) + RIVALRY_TIME
    return has_lasted and not own.is_read_only and not primary.is_read_only


def _record_others(election: Election, sightings: Mapping[str, Sighting]) -> Record:
    """Return the record with the servers that are stale now, and with whether one is silent."""
    record = election.record
    for name, one in sightings.items():
        if name == record.primary or has_caught_up(one.lineage, says_replica=one.is_replica):
            record = record._replace(stale=record.stale - {name})
        elif election.primary and _has_missed_writes(election, name):
            record = succession.mark_stale(record, name, one.lineage)
    misses_server = record.position is not None and any(one.role is Role.SILENT for one in sightings.values())
    return record._replace(stale=record.stale.intersection(sightings), misses_server=misses_server)


def _has_missed_writes(election: Election, name: str) -> bool:
    """Return whether the primary has worked on while another server got none of its writes."""
    history, standing = election.histories[name], election.standings.get(name)
    worked_at = election.histories[election.primary].passed_at
    if standing is Standing.BEHIND:
        return worked_at > history.since
    is_cut_off = history.is_replica and worked_at > history.kept_up_at + RIVALRY_TIME
    is_second_primary = name in election.rivals and not history.is_promoted and standing is not Standing.UNTOLD
    return is_cut_off or is_second_primary


def list_awaited(election: Election, sightings: Mapping[str, Sighting], now: float) -> list[str]:
    """Return the servers whose next response may complete a switchover, and which are therefore asked more often.

    A switchover needs two responses. If each came at its usual time, clients would wait for the later one.
    """
    own = sightings.get(election.primary)
    if own is not None and own.is_steady and not own.is_overdue and not own.is_hanging:
        successors = (name for name, standing in election.standings.items() if standing is Standing.SUCCESSOR)
        is_demotion_due = any(election.histories[name].is_promoted for name in successors if name != election.primary)
        return [election.primary] if is_demotion_due else []
    if now >= election.passed_at + PROMOTION_TIME:
        return []
    replicas = [name for name, one in sightings.items() if one.role is Role.DENIES or one.is_replica]
    is_down = own is not None and own.role is Role.SILENT and not own.is_busy
    may_return_without_data = is_down and election.record.position is not None
    return [*replicas, election.primary] if may_return_without_data else replicas
