# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Holds the elections of the services with `one_primary` (pool/primary.py), and shares them with linked directors."""

from __future__ import annotations

import logging
import math
from collections.abc import Callable, Collection, Container, Iterator, Mapping
from typing import TYPE_CHECKING, Any

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServerKey
from ansible_collections.lvs.cluster.plugins.module_utils.signature import UNSIGNED, Signature

from .. import primary_advice
from ..control import events
from ..plan.track_checks import read_replica_signs
from ..pool.primary import FIRST_RESULT_TIME, Election, Sighting, elect, list_awaited
from ..primary_conflicts import Opinion, choose_opinion
from ..primary_evidence import Role, classify_failure
from ..succession import LAG_TIME, Record, Standing

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils import status_types

    from ..checks.context_io import Context
    from ..checks.task import Task
    from ..loop import Loop
    from ..plan.checks import Service
    from ..pool.state import Server

log = logging.getLogger("checker")

INTERVAL = 0.25
"""Seconds between two elections. A changed verdict causes one at once."""
OPINION_LIFETIME = 3.0
"""Seconds. A linked director repeats its opinions every second."""
HASTY_INTERVAL, HASTY_PAUSE = 0.03, 0.2
"""Seconds between two elections, and between two checks of an awaited server, while a switchover is expected."""
OVERDUE_TIME, HANG_TIME, OVERDUE_FACTOR = 0.25, 1.0, 4
"""An attempt is overdue or hangs after so many seconds, and so many times the duration of the last one."""
_DATABASE_CHECKS = ("PGSQL_CHECK", "MYSQL_CHECK", "REDIS_CHECK")
_NOT_POLLED = ("FILE_CHECK", "BFD_CHECK")


class Primaries:
    """The elections by service. The owner sets `is_serving`, `find_drained` and the two callbacks."""

    def __init__(self, loop: Loop, context: Context) -> None:
        self._loop, self._tasks, self._outranked = loop, context.tasks, context.outranked
        self.is_serving: Callable[[], bool] = bool
        self.find_drained: Callable[[Service], Collection[str]] = lambda _service: ()
        self.on_changed: Callable[[list[str]], None] = lambda _names: None
        """Gets the services whose pools have to follow a new election."""
        self.on_elected: Callable[[], None] = lambda: None
        """Called when a primary or a record has changed."""
        self.elections: dict[str, Election] = {}
        self._services: Callable[[], Mapping[str, Service]] = dict
        self._opinions: dict[str, tuple[Mapping[str, Opinion], float]] = {}
        """By linked director: its opinions by service, and when they arrived."""
        self._review_at = math.inf
        self._chosen: dict[str, Signature] = {}
        """By service, for as long as it has the primary that an operator has elected."""

    def inherit_records(self, records: Mapping[str, Record]) -> None:
        """Continue from the `list_records` of an earlier process, also of one before a power cut."""
        self.elections = {name: Election(record=record) for name, record in records.items()}

    def inherit_primaries(self, primaries: Mapping[str, tuple[str, float]]) -> None:
        """Continue from the `list_primaries` of the previous process, which may be one that stores no records."""
        for name, (primary, since) in primaries.items():
            record = self.elections.get(name, Election()).record
            if record.primary != primary:
                record = Record(primary, record.term + 1, stale=record.stale - {primary})
            self.elections[name] = Election(primary, since, record)

    def find_election(self, service: Service, present: Container[str]) -> Election | None:
        """Return a service's election. present: the names of all services in the file.

        A new service continues an election among the same servers. If the other service is gone, their port may differ.
        """
        if service.name in self.elections:
            return self.elections[service.name]
        for name, election in self.elections.items():
            continued = Election(election.primary, election.since, election.record)
            if name not in present and election.record.primary not in service.pool.by_key:
                continued = _change_ports(continued, service)
            if continued.record.primary in service.pool.by_key:
                self.elections[service.name] = continued
                return continued
        return None

    def list_records(self) -> dict[str, Record]:
        """Return the record of each service that has had a primary."""
        return {name: election.record for name, election in self.elections.items() if election.record.primary}

    def list_primaries(self) -> dict[str, tuple[str, float]]:
        """Return the primary of each service that has one, and when it was elected."""
        elections = self.elections.items()
        return {name: (election.primary, election.since) for name, election in elections if election.primary}

    def configure(self, services: Callable[[], Mapping[str, Service]], primaries: Mapping[str, str]) -> None:
        """Follow a new plan. services: returns its services. primaries: the first of each pool with one_primary."""
        before = self.list_primaries(), self.list_records()
        self._services = services
        self.elections = {name: self.elections.get(name, Election()) for name in primaries}
        for name, primary in primaries.items():
            if primary != self.elections[name].primary:
                self.elections[name] = self.elections[name]._replace(primary=primary, since=self._loop.now())
        self._outranked.intersection_update(
            key for name in primaries for server in services()[name].pool.servers for key in server.checks
        )
        self._review_at = self._loop.now() + INTERVAL
        self._loop.wake(self, self._review_at if primaries else None, self._review)
        if (self.list_primaries(), self.list_records()) != before:
            self.on_elected()

    def stop(self) -> None:
        """End the elections. The records stay, because the next start continues from their last report."""
        had_primaries = bool(self.list_primaries())
        self.inherit_records(self.list_records())
        self._loop.wake(self, None, self._review)
        if had_primaries:
            self.on_elected()

    def on_opinions(self, peer: str, opinions: Mapping[str, Opinion]) -> None:
        """Take the opinions of a linked director, and hold the elections again."""
        self._opinions[peer] = (opinions, self._loop.now())
        if self.elections and opinions:
            self._review(self._loop.now())

    def refuse_choice(self, service: str, server: str) -> str:
        """Return why an operator cannot elect a server, or ""."""
        standing = self.elections[service].standings.get(server)
        if server in self.find_drained(self._services()[service]):
            return "is drained; undrain it first"
        if standing is Standing.REPLICA:
            return f"{standing.value}; {primary_advice.REPLICA_REMEDY}"
        return "does not pass its checks; promote it, or repair it" if standing is None else ""

    def choose(self, servers: Mapping[str, str], signature: Signature = UNSIGNED) -> None:
        """Take an operator's primary for each of these services."""
        for name, server in servers.items():
            log.warning(events.ELECTED.add_signature(signature), server, name)
            self.elect(self._services()[name], server)
            self._chosen[name] = signature
        self.on_changed(list(servers))

    def list_chosen(self) -> list[status_types.Election]:
        """Return the primaries that an operator has elected."""
        rows: list[status_types.Election] = []
        for name, election in self.elections.items():
            if name in self._chosen:
                row: status_types.Election = {"service": name, "server": election.primary}
                rows.append(self._chosen[name].add_to(row))
        return rows

    def elect(self, service: Service, chosen: str = "") -> str:
        """Hold the election of one service, and return its primary or "". chosen: by an operator."""
        name, now, drained = service.name, self._loop.now(), self.find_drained(service)
        before = self.elections[name]
        sightings = {str(server.key): self._sight(service, server, drained) for server in service.pool.servers}
        local = Opinion(before.record, now - before.since if before.primary else None, self.is_serving())
        linked = choose_opinion(local, self._list_opinions(name, now))
        after = elect(before, sightings, effective.primary_timeout(service.block), now, linked, chosen)
        self.elections[name] = after
        self._steer_checks(service, after, list_awaited(after, sightings, now))

        for server, standing in after.standings.items():
            is_new = standing is not before.standings.get(server)
            if is_new and not standing.may_serve and sightings[server].is_steady:
                log.info("%s: %s accepts writes, but %s", name, server, standing.value)
        if after.primary != before.primary:
            self._chosen.pop(name, None)
            source = ", as on a linked director" if linked and after.primary == linked.record.primary else ""
            log.info("%s: the primary is %s%s", name, after.primary or "not known", source)
        if after.record.missing and after.record.term != before.record.term:
            log.warning("%s", primary_advice.report_loss(name, after.record.primary, after.record).cause)
        if (after.primary, after.record) != (before.primary, before.record):
            self.on_elected()
        return after.primary

    def _list_opinions(self, service: str, now: float) -> list[Opinion]:
        """Return the recent opinions of the linked directors on a service, with each tenure counted up to now."""
        recent = []
        for opinions, heard_at in self._opinions.values():
            if service in opinions and now < heard_at + OPINION_LIFETIME:
                opinion = opinions[service]
                tenure = None if opinion.tenure is None else opinion.tenure + now - heard_at
                recent.append(opinion._replace(tenure=tenure))
        return recent

    def may_serve(self, service: str, server: str) -> bool:
        """Return whether a server that passes its checks could get the clients."""
        standing = self.elections.get(service, Election()).standings.get(server)
        return standing is None or standing.may_serve

    def list_problems(self) -> Iterator[Finding]:
        """Report servers that accept writes but do not get them, checks that cannot ask, and missing writes."""
        for name, election in self.elections.items():
            if not election.primary:
                yield from self._explain_vacancy(name, election)
            for server in sorted(election.rivals):
                if election.standings[server] is not Standing.UNTOLD:
                    rival, primary = _make_party(election, server), _make_party(election, election.primary)
                    yield primary_advice.report_rival(name, rival, primary)
            yield from self._list_unchecked_roles(name, election)
            for server, history in election.histories.items():
                if election.primary not in ("", server) and self._loop.now() > history.kept_up_at + LAG_TIME:
                    yield primary_advice.report_lag(name, _make_party(election, server), election.record)
            if election.record.missing:
                yield primary_advice.report_loss(name, election.record.primary, election.record)

    def _list_unchecked_roles(self, service: str, election: Election) -> Iterator[Finding]:
        """Report the servers that refuse their check, or else those on which its account lacks a grant."""
        histories = election.histories
        if unasked := [server for server, history in histories.items() if history.role is Role.NOT_ASKED]:
            text = f"{service}: the check cannot ask {', '.join(unasked)} for the role, so a failover may go unnoticed"
            yield make_finding("role-unchecked", service, text)
        elif len(histories) > 1 and not self._services()[service].block.same_data:
            for server, history in histories.items():
                if history.lineage is not None and history.lineage.hides_sources:
                    yield primary_advice.report_untold(service, _make_party(election, server))

    def _explain_vacancy(self, service: str, election: Election) -> Iterator[Finding]:
        """Report why each server that has passed for a while is not elected. Replicas count only if no other passes."""
        standings = election.standings
        non_replicas = [server for server, standing in standings.items() if standing is not Standing.REPLICA]
        for server in non_replicas or standings:
            if self._loop.now() >= election.histories[server].since + FIRST_RESULT_TIME + INTERVAL:
                claimant = _make_party(election, server)
                yield primary_advice.report_vacancy(service, claimant, standings[server], election.record)

    def _review(self, now: float) -> None:
        """Hold all elections, plan the next round, and pass on the services whose primary has changed."""
        services, changed = self._services(), []
        self._review_at = math.inf
        for name, before in list(self.elections.items()):
            if self.elect(services[name]) != before.primary:
                changed.append(name)
        self._review_by(now + INTERVAL)
        if changed:
            self.on_changed(changed)

    def _review_by(self, when: float) -> None:
        """Hold all elections at this time, unless they are due earlier."""
        if when < self._review_at:
            self._review_at = when
            self._loop.wake(self, when, self._review)

    def _steer_checks(self, service: Service, election: Election, awaited: Collection[str]) -> None:
        """Let read-only servers fail beside a writable primary, and hasten the checks of the awaited servers."""
        for server in service.pool.servers:
            is_primary = server.key == election.primary
            if election.has_writable_primary and not is_primary:
                self._outranked.update(server.checks)
            else:
                self._outranked.difference_update(server.checks)
            if server.key in awaited:
                for task in (self._tasks[key] for key in server.checks):
                    if task.check.name not in _NOT_POLLED and (is_primary or _may_hasten(task)):
                        task.hasten(HASTY_PAUSE)
        if awaited:
            self._review_by(self._loop.now() + HASTY_INTERVAL)

    def _sight(self, service: Service, server: Server, drained: Collection[str]) -> Sighting:
        """Return what a server's checks show now.

        A check counts by its verdict, so that its retries apply. Its last attempt says how it has failed.
        """
        now, tasks = self._loop.now(), [self._tasks[key] for key in server.checks]
        outcomes = [task.last.outcome for task in tasks if task.last is not None]
        failed = [task for task in tasks if not task.state.up or task.last is None]
        role = max(map(_read_role, failed), default=Role.CLAIMS)
        is_replica_error = any(not outcome.ok and outcome.kind is FailureKind.REPLICA for outcome in outcomes)
        may_stay_busy = service.block.primary_timeout is None and service.pool.sorry is None
        return Sighting(
            role,
            weight=0 if server.key in drained else server.full_weight,
            passed_at=min(map(_find_pass_time, tasks), default=now),
            is_equal=bool(service.block.same_data) or any(outcome.is_equal for outcome in outcomes),
            lineage=next((outcome.lineage for outcome in outcomes if outcome.lineage is not None), None),
            is_retrying=role is Role.CLAIMS and not all(outcome.ok for outcome in outcomes),
            is_read_only=any(outcome.is_read_only for outcome in outcomes),
            says_replica=is_replica_error or any(map(read_replica_signs(service.block).match, outcomes)),
            is_overdue=_is_overdue(tasks, now),
            is_hanging=any(_is_late(task, HANG_TIME, now) for task in tasks),
            is_busy=may_stay_busy and role is Role.SILENT and all(map(_is_slow_database, failed)),
        )


def _change_ports(election: Election, service: Service) -> Election:
    """Return an election in which each server is replaced by the server of this service that has its address."""
    by_address = {ServerKey.parse(key).address: key for key in map(str, service.pool.by_key)}

    def rename(server: str) -> str:
        return by_address.get(ServerKey.parse(server).address, server) if server else ""

    record = election.record
    record = record._replace(primary=rename(record.primary), stale=frozenset(map(rename, record.stale)))
    return election._replace(primary=rename(election.primary), record=record)


def _make_party(election: Election, server: str) -> primary_advice.Party:
    command = f"run `lvs-agent elect {ServerKey.parse(server).address}` on the master"
    return primary_advice.Party(server, election.histories[server].lineage, command)


def _read_role(task: Task[Any]) -> Role:
    """Return what a check that does not count as passed says of its server's role."""
    return Role.UNKNOWN if task.last is None or task.last.outcome.ok else classify_failure(task.last.outcome.kind)


def _find_pass_time(task: Task[Any]) -> float:
    """Return when a check's last attempt began; -inf unless it has passed."""
    return task.last.at - task.last.duration if task.last is not None and task.last.outcome.ok else -math.inf


def _may_hasten(task: Task[Any]) -> bool:
    """Return whether a replica's check has last failed, or has told a lineage.

    The second success that an HTTP check needs keeps its pause: Patroni says yes before it has promoted.
    """
    return task.last is not None and (not task.last.outcome.ok or task.last.outcome.lineage is not None)


def _is_overdue(tasks: list[Task[Any]], now: float) -> bool:
    """Return whether all checks are late. A TCP_CHECK decides alone, because even a busy server answers it at once."""
    deciding = [task for task in tasks if task.check.name == "TCP_CHECK"] or tasks
    return bool(deciding) and all(_is_late(task, OVERDUE_TIME, now) for task in deciding)


def _is_late(task: Task[Any], seconds: float, now: float) -> bool:
    """Return whether the running attempt has taken more than these seconds, and far longer than the last attempt."""
    if task.started is None or task.last is None:
        return False
    return now - task.started > max(seconds, OVERDUE_FACTOR * task.last.duration)


def _is_slow_database(task: Task[Any]) -> bool:
    """Return whether a database itself has accepted the check's connection, and has not responded in time.

    The silence of another check, such as Patroni's, means that a successor may be promoted at any moment.
    """
    is_silent = task.last is not None and task.last.outcome.kind is FailureKind.SILENT
    return is_silent and task.check.name in _DATABASE_CHECKS
