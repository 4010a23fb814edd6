# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`one_primary`: elects the one server of a service that gets clients. Pure; times are monotonic seconds.

succession.py has the terms, and says which servers may get the writes. This file says when they move.
The present primary keeps its clients until it denies its role, until a descendant appears, until a successor passes
while it does not, or until its silence has lasted.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from types import MappingProxyType
from typing import TYPE_CHECKING, NamedTuple

from .. import succession
from ..primary_evidence import Lineage, Role, has_caught_up, has_more, keeps_clients
from ..succession import MISSING_TIME, PROMOTION_TIME, Mark, Record, Standing, Witness

if TYPE_CHECKING:
    from ..primary_conflicts import Opinion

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
    def is_drained(self) -> bool:
        """Whether it is to get no clients."""
        return self.weight == 0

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
    """primary: the server that gets clients, or "". since: when it was elected. passed_at: when a primary last passed.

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
        """Whether there is a primary that accepts writes. A read-only server then has to fail its check."""
        return self.primary in self.histories and not self.histories[self.primary].is_read_only


def elect(
    before: Election,
    sightings: Mapping[str, Sighting],
    timeout: float,
    now: float,
    linked: Opinion | None = None,
    chosen: str = "",
) -> Election:
    """Return the election after these sightings, which are in the order of the file.

    timeout: the longest silence of the primary. linked: the result of `choose_opinion`. chosen: by an operator.
    """
    if not before.histories:  # only an absence that this process has seen counts
        before = before._replace(passed_at=now)
    histories = {name: _follow_history(before, name, sighting, now) for name, sighting in sightings.items()}

    # Begin with what an operator or a linked director has decided.
    present, record = (chosen, before.record) if chosen else _adopt_opinion(before, linked, sightings)
    if record.primary not in sightings:  # the operator has removed it
        record = Record(term=record.term, stale=record.stale)
    election = before._replace(primary=present, record=record, histories=histories)
    witnesses = _list_witnesses(before, election, sightings, timeout)
    if linked is not None and _is_silent_only_here(linked, sightings):
        witnesses[linked.record.primary] = Witness(claims=False, is_unasked=True)
    if chosen:
        record = _overrule(record, chosen, witnesses)

    # Judge the claimants, and choose among them.
    claimants = [name for name, sighting in sightings.items() if sighting.role is Role.CLAIMS]
    standings = {name: succession.judge(record, name, witnesses) for name in claimants}
    election = election._replace(record=record, standings=standings)
    primary = _choose_primary(election, sightings, timeout, now)
    election = election._replace(primary=primary, since=before.since if primary == before.primary else now)

    # Record the result for later elections.
    if primary:
        election = _record_primary(election, sightings[primary], witnesses, now)
    election = election._replace(rivals=frozenset(name for name in claimants if _is_rival(election, name, sightings)))
    return election._replace(record=_record_others(election, sightings))


def _follow_history(election: Election, name: str, sighting: Sighting, now: float) -> History:
    """Return a server's history after this sighting."""
    # The silence of a primary that this process has inherited counts from now.
    first = History(sighting.role, since=now, passed_at=sighting.passed_at if sighting.role is Role.CLAIMS else now)
    before = election.histories.get(name, first)
    # An HTTP check needs two successes, and the role is unknown between them.
    may_claim = sighting.role in (Role.CLAIMS, Role.UNKNOWN)
    acts_as_primary = may_claim and not sighting.is_replica and not sighting.is_retrying
    has_new_role = sighting.role is not before.role or (before.is_replica and acts_as_primary)
    since = now if has_new_role else before.since
    awaits_clients = name != election.primary and election.passed_at < since + PROMOTION_TIME
    is_lagging = succession.is_lagging(election.record, sighting.lineage)
    return History(
        sighting.role,
        since,
        passed_at=max(before.passed_at, sighting.passed_at),
        is_replica=sighting.is_replica,
        is_promoted=acts_as_primary and awaits_clients and (before.is_replica or before.is_promoted),
        is_read_only=sighting.is_read_only if sighting.is_steady else before.is_read_only,
        kept_up_at=min(before.kept_up_at, now) if is_lagging else now,
        lineage=sighting.lineage,
    )


def _adopt_opinion(local: Election, linked: Opinion | None, sightings: Mapping[str, Sighting]) -> tuple[str, Record]:
    """Return the primary and the record to go on with: those of a linked director if they count, else the local ones.

    A primary that fails here counts only if the other director has seen a later election. Otherwise that director may
    just not know of the failure yet. If it is a replica here, the next check shows which director is behind.
    """
    if linked is None or linked.record.primary not in sightings:
        return local.primary, local.record
    record, server = linked.record, sightings[linked.record.primary]
    is_mere_replica = server.is_replica and record.lineage is not None and not record.is_of_pair
    takes_writes = server.is_steady and not server.is_read_only and not is_mere_replica
    is_in_service = linked.tenure is not None and (takes_writes or server.role is Role.NOT_ASKED)
    if record.primary == local.record.primary:
        primary = record.primary if is_in_service else local.primary
        return primary, _merge_records(local.record, record)
    if is_in_service:
        return record.primary, record
    if record.term > local.record.term and not server.is_replica:
        return "", record
    return local.primary, local.record


def _merge_records(local: Record, linked: Record) -> Record:
    """Return a linked director's record of the same primary, with the local lineage unless that is outdated."""
    if linked.term == 0:  # that director has sent only the primary's name
        return local
    is_outdated = local.position is None or linked.term > local.term or has_more(linked.position, local.position)
    if local.lineage is None or (linked.position is not None and is_outdated):
        return linked
    return succession.note_use(linked, local.lineage)._replace(lineage=local.lineage, settled=local.settled)


def _list_witnesses(
    before: Election, election: Election, sightings: Mapping[str, Sighting], timeout: float
) -> dict[str, Witness]:
    """Return the servers as succession.py sees them. A drained server neither supersedes another nor holds it back."""
    return {
        name: Witness(
            claims=sighting.role is Role.CLAIMS and not sighting.is_drained,
            lineage=sighting.lineage,
            is_equal=sighting.is_equal,
            is_promoted=election.histories[name].is_promoted,
            is_unasked=sighting.role is Role.NOT_ASKED and not sighting.is_drained,
            was_away=name != election.primary and election.histories[name].since > before.passed_at + timeout,
            is_read_only=sighting.is_read_only,
            has_stayed=before.standings.get(name) is Standing.PRIMARY and before.histories[name].lineage is not None,
        )
        for name, sighting in sightings.items()
    }


def _is_silent_only_here(linked: Opinion, sightings: Mapping[str, Sighting]) -> bool:
    """Return whether the master sends its clients to a server that is silent here, and so may well be working."""
    server = sightings.get(linked.record.primary)
    has_clients = linked.is_master and linked.tenure is not None
    return has_clients and server is not None and server.role is Role.SILENT


def _overrule(record: Record, chosen: str, witnesses: Mapping[str, Witness]) -> Record:
    """Return the record with an operator's choice. Its descendants become stale, or they would replace it at once."""
    record = succession.renew(record, chosen, witnesses)._replace(is_unused=False)
    for name, witness in witnesses.items():
        is_descendant = witness.lineage is not None and witness.lineage.descends_from(record.lineage)
        if name != chosen and witness.claims and is_descendant:
            record = succession.mark_stale(record, name, witness.lineage)
    return record


def _choose_primary(election: Election, sightings: Mapping[str, Sighting], timeout: float, now: float) -> str:
    """Return the server that gets the clients, or "". election: with the present histories and standings."""
    present, candidates = election.primary, _list_candidates(election, sightings)
    if present not in sightings:
        return _fill_vacancy(election, candidates, sightings, now)
    silence = now - election.histories[present].passed_at
    passes_without_right = present in election.standings and present not in candidates  # as with outdated data
    if keeps_clients(sightings[present].role, silence, timeout) and not passes_without_right:
        return next((name for name in candidates if _may_replace(election, name, sightings)), present)
    if candidates:
        return candidates[0]
    # Without a successor, a reset would only take a slow database from the clients that it still serves.
    return present if sightings[present].is_busy else ""


def _list_candidates(election: Election, sightings: Mapping[str, Sighting]) -> list[str]:
    """Return the claimants that may get the clients, the best first. Among equals, the order of the file stays."""

    def is_candidate(name: str) -> bool:
        standing = election.standings[name]
        is_first_election = not election.record.primary  # also if the operator has removed the last primary
        has_right = standing.may_serve or (is_first_election and standing is Standing.STALE)
        return has_right and (sightings[name].is_steady or name == election.primary)

    def rank(name: str) -> tuple[int, ...]:
        standing, sighting = election.standings[name], sightings[name]
        by_use = not sighting.is_drained, not election.histories[name].is_read_only, standing.may_serve
        by_data = standing is Standing.DESCENDANT, name == election.record.primary, standing is Standing.EQUAL
        return (*by_use, *by_data, sighting.weight)

    return sorted(filter(is_candidate, election.standings), key=rank, reverse=True)


def _fill_vacancy(election: Election, candidates: list[str], sightings: Mapping[str, Sighting], now: float) -> str:
    """Return the primary for a service that has none, as after a start, or "" if the choice has to wait.

    Before the first election, only the order of the file tells a MySQL primary from a replica that hides its sources.
    """
    unchecked = [history for history in election.histories.values() if history.role is Role.UNKNOWN]
    if not candidates or any(now < history.since + FIRST_RESULT_TIME for history in unchecked):
        return ""
    best = sightings[candidates[0]]
    may_be_replica = best.lineage is not None and best.lineage.hides_sources and not best.is_equal
    preferred = [server for server in sightings.values() if server.weight > best.weight]
    may_have_source = any(server.role is not Role.CLAIMS and not server.says_replica for server in preferred)
    if not election.record.primary and may_be_replica and may_have_source:
        return ""
    return candidates[0]


def _may_replace(election: Election, name: str, sightings: Mapping[str, Sighting]) -> bool:
    """Return whether the candidate `name` takes the clients from a primary that could keep them."""
    primary, primary_history = sightings[election.primary], election.histories[election.primary]
    candidate, history, standing = sightings[name], election.histories[name], election.standings[name]
    if name == election.primary or candidate.is_drained:
        return False
    if primary.is_drained:
        return True
    if primary_history.is_read_only != history.is_read_only:  # the one that accepts writes wins
        return primary_history.is_read_only
    if standing is Standing.DESCENDANT:
        return True
    if primary.role is Role.CLAIMS:
        # In a switchover, a retry would only send more writes to a replica. Lateness alone is a weak sign, so it
        # counts only for a server that the file prefers anyway.
        is_preferred = candidate.weight > primary.weight
        is_failing = primary.is_retrying or primary.is_hanging or (primary.is_overdue and is_preferred)
        is_just_promoted = history.is_promoted and primary_history.passed_at < history.since + RIVALRY_TIME
        return primary.says_replica or (is_failing and is_just_promoted)
    return primary.role is Role.SILENT or (primary.role is Role.NOT_ASKED and standing is not Standing.EQUAL)


def _record_primary(election: Election, primary: Sighting, witnesses: Mapping[str, Witness], now: float) -> Election:
    """Return the election with what its primary has just told its check."""
    record, marks, passed_at = election.record, election.marks, election.histories[election.primary].passed_at
    # A read-only server gets no writes, so the record keeps the last primary, which may still return.
    is_stand_in = primary.is_read_only and bool(record.primary)
    if primary.is_steady and not is_stand_in:
        record = succession.renew(record, election.primary, witnesses)
        record, marks = succession.settle(record, marks, passed_at)
    if now > election.since + MISSING_TIME:
        record = record._replace(missing=0)
    return election._replace(record=record, marks=marks, passed_at=passed_at)


def _is_rival(election: Election, name: str, sightings: Mapping[str, Sighting]) -> bool:
    """Return whether a claimant has accepted writes beside the primary for RIVALRY_TIME."""
    if election.primary in ("", name) or not election.standings[name].is_rival or sightings[name].is_retrying:
        return False
    claimant, primary = election.histories[name], election.histories[election.primary]
    together_since, together_until = max(claimant.since, election.since), min(claimant.passed_at, primary.passed_at)
    return together_until >= together_since + RIVALRY_TIME and not claimant.is_read_only and not primary.is_read_only


def _record_others(election: Election, sightings: Mapping[str, Sighting]) -> Record:
    """Return the record with the servers that are stale now, and with whether any server is silent."""
    record = election.record
    for name, sighting in sightings.items():
        if name == record.primary or has_caught_up(sighting.lineage, says_replica=sighting.is_replica):
            record = record._replace(stale=record.stale - {name})
        elif election.primary and _has_missed_writes(election, name):
            record = succession.mark_stale(record, name, sighting.lineage)
    misses_server = record.position is not None and any(server.role is Role.SILENT for server in sightings.values())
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
    primary = sightings.get(election.primary)
    if primary is not None and primary.is_steady and not primary.is_overdue and not primary.is_hanging:
        successors = [name for name, standing in election.standings.items() if standing is Standing.SUCCESSOR]
        is_demotion_due = any(election.histories[name].is_promoted for name in successors if name != election.primary)
        return [election.primary] if is_demotion_due else []
    if now >= election.passed_at + PROMOTION_TIME:
        return []
    replicas = [name for name, server in sightings.items() if server.role is Role.DENIES or server.is_replica]
    is_down = primary is not None and primary.role is Role.SILENT and not primary.is_busy
    may_return_without_data = is_down and election.record.position is not None
    return [*replicas, election.primary] if may_return_without_data else replicas
