# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells the peers process which services this director can serve, and runs their checks early when it asks.

health.py judges. An early run is an ordinary one: it counts for the verdict, and never shortens retries or `rise`.
"""

from __future__ import annotations

import math
from collections.abc import Container, Iterable, Iterator
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Callable

from ..checks.file_io import FileTask
from ..checks.protocols.bfd import BfdTask
from ..checks.runner_io import REPEATS_PER_SECOND
from ..checks.scheduler import may_run_early
from ..checks.script_io import ScriptTask
from ..ipc import messages
from ..ipvs.table import Forward
from ..peers.ability import WORKING, Health, Reach
from ..plan import units
from ..plan.checks import destination_in
from . import dns_doubt, health
from .dns_doubt import Doubt
from .health import Recoveries, Sign

if TYPE_CHECKING:
    from ..checks.task import Task
    from ..plan.checks import Service
    from ..pool.state import Server
    from .checker import Checker

UPDATE_INTERVAL = 1.0
"""Seconds between two assessments of all services. A changed verdict is reported at once."""
IDLE_FACTOR = 50
"""An assessment that took t seconds is followed by a pause of at least this factor times t."""
RULES_INTERVAL = 5.0
"""Seconds between two searches for lost rules. Each examination also searches."""
REACH_MARGIN = 6.0
"""Seconds beyond the checks' interval after which every director has seen a server fail or recover."""
POLL_INTERVAL = 0.02
EXAMINATION_TIMEOUT = 30.0


@dataclass
class _Examination:
    """One request. The dictionaries are by check, and count only the attempts that began after the request."""

    request: messages.Examine
    since: float
    passes: dict[object, int] = field(default_factory=dict)
    seen_at: dict[object, float] = field(default_factory=dict)
    failed: set[object] = field(default_factory=set)


class Examiner:
    """The health of all services of a checker. It does nothing unless the file has the peer link."""

    def __init__(
        self, checker: Checker, send: messages.Send, find_blocked: Callable[[frozenset[str]], frozenset[str]]
    ) -> None:
        """find_blocked: returns those of some NAT servers whose responses this host does not forward."""
        self._checker, self._loop, self._send, self._find_blocked = checker, checker.loop, send, find_blocked
        self._is_on = False
        self._health: dict[str, Health] = {}
        self._recoveries: dict[str, Recoveries] = {}
        self._reach: dict[str, Reach] = {}
        self._measured: dict[str, tuple[Reach, float]] = {}
        """By service: its present reach, and from when that counts."""
        self._nat_servers: frozenset[str] = frozenset()
        self._blocked: frozenset[str] = frozenset()
        self._without_rules: frozenset[str] = frozenset()
        self._rules_read_at = -math.inf
        self._doubts: dict[str, Doubt] = {}
        """By service with a dns_pool."""
        self._examinations: list[_Examination] = []

    def configure(self) -> None:
        """Follow the checker's present plan."""
        document, services = self._checker.document, self._checker.plan.services
        self._is_on = units.is_compared(document, services)
        self._recoveries = {name: value for name, value in self._recoveries.items() if name in services}
        self._doubts = {name: self._doubts.get(name, Doubt()) for name in services if services[name].block.dns_pool}
        self._rules_read_at = -math.inf
        self._nat_servers = frozenset()
        if self._is_on and not document.net_namespace_ipvs:
            servers = (server for service in services.values() for server in service.destinations.values())
            self._nat_servers = frozenset(server.address for server in servers if server.forward is Forward.MASQ)
        self.update_all()

    def update_all(self, _now: float = 0.0) -> None:
        """Assess every service, and report if anything has changed."""
        if not self._is_on:
            self._publish({}, {})
            return
        started = self._loop.now()
        self._blocked = self._find_blocked(self._nat_servers)
        if started - self._rules_read_at >= RULES_INTERVAL:
            self._read_rules()
        assessed = {name: self._assess(name) for name in self._checker.plan.services}
        self._publish(assessed, self._follow_reach(assessed, started))
        now = self._loop.now()
        self._loop.wake("health", now + max(UPDATE_INTERVAL, IDLE_FACTOR * (now - started)), self.update_all)

    def update(self, names: Iterable[str]) -> None:
        """Assess these services, and report if any has changed."""
        assessed = {name: self._assess(name) for name in names if self._is_assessed(name)}
        if not assessed.items() <= self._health.items():
            self._publish({**self._health, **assessed}, self._reach)

    def answer_settled(self, question: messages.AskSettled) -> None:
        """Say whether every check has a result. The health goes first, because a return compares it next."""
        runner = self._checker.runner
        if question.repeat:
            runner.repeat_failed()
        is_settled = self._checker.settled() and not runner.context.repeating
        if is_settled:
            self.update_all()
        self._send(messages.Settled(is_settled))

    def examine(self, request: messages.Examine) -> None:
        """Run the checks of some services now. The answer comes when one of them has passed, or none can."""
        if self._read_rules() or self._find_blocked(self._nat_servers) != self._blocked:
            self.update_all()
        for name in request.services:
            if name in self._doubts and self._health.get(name) is Health.DOWN:
                self._doubts[name] = dns_doubt.begin_lookup(self._doubts[name], self._loop.now())
                self._checker.dns.repeat_lookup(name)
        if request.restart:
            for _key, task in self._list_checks(request.services):
                if not (task.state.up or task.started is None or isinstance(task, ScriptTask)):
                    task.abandon()
                    task.wait()
                    task.wake_siblings()
        self._examinations.append(_Examination(request, self._loop.now()))
        self._loop.wake("examinations", self._loop.now(), self._poll)

    def _read_rules(self) -> bool:
        """Search for lost rules, and return whether the result is new. Without ip_vs no packet needs them."""
        checker, before = self._checker, self._without_rules
        services = () if checker.table.access_error else checker.plan.services.values()
        self._without_rules = checker.host.find_lost_rules(checker.document, services)
        self._rules_read_at = self._loop.now()
        return self._without_rules != before

    def _is_assessed(self, name: str) -> bool:
        return name in self._health and name in self._checker.plan.services

    def _publish(self, assessed: dict[str, Health], reach: dict[str, Reach]) -> None:
        if assessed != self._health or reach != self._reach:
            self._health, self._reach = assessed, reach
            self._send(messages.ServiceHealth(assessed, reach))

    def _follow_reach(self, assessed: dict[str, Health], now: float) -> dict[str, Reach]:
        """Return the reach of each service for which it has lasted.

        Directors check at different moments, so their reach differs for a while whenever servers fail or recover.
        Only a difference that outlasts a round of checks is a fault of one director.
        """
        before, self._measured = self._measured, {}
        for name, service in self._checker.plan.services.items():
            reach = self._measure_reach(service) if assessed[name] in WORKING else None
            if name in before and before[name][0] is reach:
                self._measured[name] = before[name]
            elif reach is not None:
                schedules = (task.schedule for _key, task in self._list_checks([name]))
                interval = max((each.delay_loop * max(1, each.urls) for each in schedules), default=0.0)
                self._measured[name] = reach, now + interval + REACH_MARGIN
        return {name: reach for name, (reach, counts_at) in self._measured.items() if now >= counts_at}

    def _measure_reach(self, service: Service) -> Reach | None:
        """A service with one primary needs no second server, and each director has its own list from DNS."""
        block = service.block
        has_primary = block.one_primary or block.lvs_sched == "fo" or block.no_row_is_standby or block.standby_status
        if has_primary or block.dns_pool or service.suspend_addresses or len(service.pool.servers) < 2:
            return None
        drained = self._checker.drains.find_drained(service)
        return health.measure_reach(
            service.pool,
            self._checker.states[service.name],
            lambda server: min(map(self._read_check, server.checks), default=Sign.UNCHECKED),
            lambda server: server.key in drained,
        )

    def _assess(self, name: str) -> Health:
        service = self._checker.plan.services[name]
        result = self._assess_service(service, self._read_check)
        if name in self._doubts and name in self._checker.dns.pools:
            result, self._doubts[name] = dns_doubt.judge(
                self._doubts[name],
                result,
                self._loop.now(),
                responded_at=self._checker.dns.pools[name].responded_at,
                has_newcomer=any(server.joining for server in service.pool.servers),
            )
        recoveries = self._recoveries.get(name, Recoveries())
        result, self._recoveries[name] = health.mark_flapping(result, recoveries, self._loop.now())
        return result

    def _assess_service(self, service: Service, read_check: Callable[[object], Sign]) -> Health:
        """Return the health by the kernel and the checks. REFUSED comes first: not even a sorry server serves then."""
        if service.name in self._without_rules:
            return Health.REFUSED
        table = self._checker.table
        refused: set[str] = set()
        if table.failures and not table.access_error:
            for key in (place.key for place in service.services):
                if table.lacks_service(key):
                    return Health.REFUSED
                if unusable := table.find_unusable(key):
                    refused.update(
                        one for one in service.real_servers if destination_in(service, key, one).key in unusable
                    )
        result = self._assess_checks(service, read_check, refused)
        return Health.REFUSED if refused and result is Health.DOWN else result

    def _assess_checks(
        self, service: Service, read_check: Callable[[object], Sign], refused: Container[object] = ()
    ) -> Health:
        def read_server(server: Server) -> Sign:
            destination = service.destinations[str(server.key)]
            if destination.forward is Forward.MASQ and destination.address in self._blocked:
                return Sign.BLOCKED
            if server.key in refused or (server.joining and self._is_presumed_down(service, server)):
                return Sign.DOWN
            return Sign.UNCHECKED if is_suspendable else min(map(read_check, server.checks), default=Sign.UNCHECKED)

        is_suspendable = bool(service.suspend_addresses)  # a backup has no results to compare with
        drained = self._checker.drains.find_drained(service)
        state = self._checker.states[service.name]
        return health.assess(service.pool, state, read_server, lambda server: server.key in drained)

    def _is_presumed_down(self, service: Service, newcomer: Server) -> bool:
        if service.suspend_addresses or not self._doubts.get(service.name, Doubt()).has_lost_newcomer:
            return False
        attempts = (self._checker.runner.context.tasks[key].last for key in newcomer.checks)
        return any(last is None or not last.outcome.ok for last in attempts)

    def _read_check(self, key: object) -> Sign:
        context = self._checker.runner.context
        if context.failing and key in context.failing:
            return Sign.UNKNOWN
        task = context.tasks[key]
        return health.read_check(task.state, passed=task.last is None or task.last.outcome.ok)

    def _list_checks(self, names: Iterable[str]) -> Iterator[tuple[object, Task[Any]]]:
        """List the checks that can run early. The results of files and BFD sessions are always up to date."""
        tasks = self._checker.runner.context.tasks
        for name in names:
            service = self._checker.plan.services.get(name)
            if service is not None and not service.suspend_addresses:
                for key in (key for server in service.pool.servers for key in server.checks):
                    if not isinstance(tasks[key], (FileTask, BfdTask)):
                        yield key, tasks[key]

    def _poll(self, now: float) -> None:
        self._examinations = [examination for examination in self._examinations if not self._advance(examination, now)]
        if self._examinations:
            self._loop.wake("examinations", self._loop.now() + POLL_INTERVAL, self._poll)

    def _advance(self, examination: _Examination, now: float) -> bool:
        """Count the new results and start the missing attempts. Return whether the request is answered."""
        names = [name for name in examination.request.services if self._is_assessed(name)]
        waiting = {key: task for key, task in self._list_checks(names) if not self._count(examination, key, task)}

        def read_fresh(key: object) -> Sign:
            if key in waiting:
                return Sign.UNKNOWN
            return Sign.DOWN if key in examination.failed else self._read_check(key)

        services = self._checker.plan.services
        passed = tuple(name for name in names if self._assess_service(services[name], read_fresh) in WORKING)
        self.update(names)
        awaits_lookup = any(dns_doubt.is_waiting(self._doubts[name], now) for name in names if name in self._doubts)
        if passed or not (waiting or awaits_lookup) or now - examination.since > EXAMINATION_TIMEOUT:
            self._send(messages.Examined(examination.request.number, passed))
            return True
        for position, task in enumerate(dict.fromkeys(waiting.values())):
            _hasten(task, now + position / REPEATS_PER_SECOND)
        return False

    def _count(self, examination: _Examination, key: object, task: Task[Any]) -> bool:
        """Count a check's last attempt if it is new. Return whether the check has a result for this request."""
        last, runs = task.last, max(1, task.schedule.urls) + task.schedule.connects
        is_new = last is not None and last.at > examination.seen_at.get(key, -math.inf)
        if last is not None and is_new and last.at - last.duration >= examination.since:
            examination.seen_at[key] = last.at
            if last.outcome.ok:
                examination.passes[key] = examination.passes.get(key, 0) + 1
            else:
                examination.failed.add(key)
        if key in self._checker.runner.context.failing:
            examination.failed.add(key)
        return key in examination.failed or examination.passes.get(key, 0) >= runs


def _hasten(task: Task[Any], due: float) -> None:
    if task.started is None and task.state.due > due and may_run_early(task.schedule, task.state):
        task.state = task.state._replace(due=due)
        task.wait()
