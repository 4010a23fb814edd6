# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A master's rounds of probes with one other director: read the table, ask for requests, and judge their results."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from typing import TYPE_CHECKING, Any, Callable, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.facts import Checks, History
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import (
    BAD_RESPONSE,
    HTTP,
    HTTP_STATUS,
    NO_MASTER,
    PAGE,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health.agent_view import State

from ..measure.messages import MAX_PROBES, Probing
from ..measure.record import (
    INTERVAL,
    RECOVERY_TIME,
    SUSPECT_INTERVAL,
    Answers,
    Questions,
    Record,
    note_clients,
    note_failure,
    note_report,
    note_served,
    note_skipped,
    note_stuck_server,
)

if TYPE_CHECKING:
    from ..ipvs.table import Destination
    from ..loop import Loop
    from ..measure.host_io import Prober
    from ..measure.messages import Result
    from ..measure.passes import Passes
    from ..measure.plan import Pool

MAX_REQUESTS, MAX_SERVERS = 4, 16
"""For a probe in one round: the requests through the master, and the servers that get one request from the master."""
ROUND_TIMEOUT = 90.0
_FAILING = (State.SUSPECT, State.FAILED, State.EXCUSED)


class Ports(NamedTuple):
    """What the rounds use."""

    run: Callable[[Callable[[], Any], Callable[[Any], None]], None]
    """Does blocking work, and passes on its result unless it raises."""
    send: Callable[[str, Probing], None]
    is_ready: Callable[[str], bool]
    """Whether a director can be asked now."""
    on_judged: Callable[[], None]
    read_checks: Callable[[str], Checks]
    """Takes the checker's name of a service."""
    passes: Passes


class Rounds:
    """One round runs at a time. Whatever arrives for an earlier one is dropped."""

    def __init__(self, loop: Loop, ports: Ports, director: str, prober: Prober) -> None:
        self._loop, self._ports, self._director, self._prober = loop, ports, director, prober
        self.records: dict[str, Record] = {}
        self._names: Sequence[str] = ()
        self._methods: dict[str, set[int]] = {}
        self._asked: dict[str, int] = {}
        self._pools: dict[str, Pool] = {}
        """Those of the running round."""
        self._offsets: dict[str, int] = {}
        """The first server to ask, where a pool is too large for one round."""
        self._waiting_until: dict[str, float] = {}
        """After a rate limit, the servers get no direct requests, which would use up the allowance of our checks."""
        self._number = 0
        self._began = self._origin = loop.now()

    def restart(self, prober: Prober, names: Sequence[str]) -> None:
        """Go on with these probes. A reported failure stays until its next result, so that a reload hides no outage."""
        self.pause()
        self._prober, self._names = prober, names
        self._origin = self._loop.now() + SUSPECT_INTERVAL
        before, held = self.records, set(names)
        self.records = {}
        for name in prober.plan.probes:
            record = before.get(name, Record())
            self.records[name] = record._replace(due=0.0) if name in held else note_skipped(record, "", 0.0)
        self._methods = {name: methods for name, methods in self._methods.items() if name in held}
        self._offsets = {name: offset for name, offset in self._offsets.items() if name in held}
        if names:
            self._loop.wake(self, self._origin, self._begin)

    def pause(self) -> None:
        """Drop the running round, and begin no other."""
        self._number += 1
        self._asked = {}
        self._loop.cancel(self)

    def adopt_history(self, name: str, state: State) -> None:
        """Take another master's result, so that a move of the VIP forgets neither a pass nor a failure."""
        if name in self._names or name not in self.records:
            return
        self.records[name] = note_report(self.records[name], state, self._loop.now())
        if state is State.EXCUSED:
            self._ports.passes.discard(self._director, self._prober.plan.probes[name])

    def on_results(self, number: int, results: dict[str, Result]) -> None:
        """Take the director's response."""
        if number != self._number or not self._asked:
            return
        failed = {}
        for name in self._asked:
            result = results.get(name)
            if result is None:
                self._skip(name, f"{self._director} does not probe it")
                del self._pools[name]
                continue
            if not result.sent:
                self._pools[name] = self._pools[name]._replace(obstacle=f"{self._director} {result.detail}")
            elif result.served < result.sent:
                failed[name] = result
            elif result.symptom.status >= 500:  # a retry must not hide that most requests fail
                detail = f"{HTTP_STATUS} {result.symptom.status}"
                failed[name] = result._replace(outcome=BAD_RESPONSE, detail=detail, sent=result.sent + 1)
        self._asked = {}
        self._examine(failed)

    def _begin(self, now: float) -> None:
        self._began = now
        if not self._ports.is_ready(self._director):
            self._give_up(now)
            return
        self._loop.wake(self, now + ROUND_TIMEOUT, self._give_up)
        due = [name for name in self._names if self.records[name].due <= now + 1]
        due.sort(key=lambda name: self.records[name].due)
        prober = self._prober
        self._run(lambda: prober.read_pools(due[:MAX_PROBES]), self._ask)

    def _give_up(self, _now: float) -> None:
        for name in self._names:
            self._skip(name, f"no result from {self._director}")
        self._finish()

    def _ask(self, pools: dict[str, Pool]) -> None:
        self._pools = pools
        for name, pool in pools.items():
            if pool.obstacle:
                continue
            methods = {int(server.forward) for server in pool.servers}
            if methods != self._methods.get(name, methods):  # served requests with DR prove nothing for NAT
                self.records[name] = Record()
            if self._ports.passes.has_passed(self._director, self._prober.plan.probes[name], methods):
                self.records[name] = self.records[name]._replace(history=History.PASSED)
            self._methods[name] = methods
            self._asked[name] = min(MAX_REQUESTS, len(pool.servers) or 1)
        if self._asked:
            self._ports.send(self._director, Probing(self._number, counts=self._asked))
        else:
            self._examine({})

    def _examine(self, failed: dict[str, Result]) -> None:
        now, servers = self._loop.now(), {}
        self._waiting_until = {name: until for name, until in self._waiting_until.items() if until > now}
        for name, pool in self._pools.items():
            if name in failed and self._may_be_rate_limit(name, failed[name]):
                self._waiting_until[name] = now + RECOVERY_TIME
            if len(pool.servers) < 2 or name in self._waiting_until:
                continue
            if name not in failed or self._may_be_one_server(name, failed[name]):
                servers[name] = self._choose_servers(name, pool.servers)
        failing = [name for name in self._names if self.records[name].state in _FAILING]
        watched = [name for name in failing if self.records[name].state is State.EXCUSED and name not in self._pools]
        if failed or servers or watched:
            questions = Questions(failed, servers, watched[:MAX_PROBES], failing, now - self._began)
            self._run(partial(self._prober.examine, self._director, questions), self._record)
        else:
            self._record(Answers({}, {}, {}))

    def _may_be_rate_limit(self, name: str, result: Result) -> bool:
        """Return whether a page asks to wait that the user has not named in `probe`."""
        request = self._prober.plan.probes[name].request
        return result.symptom.asks_to_wait and (request.repeats_check or request.guesses_page)

    def _may_be_one_server(self, name: str, result: Result) -> bool:
        """Return whether it matters which servers fail. Only direct requests show that.

        The report of a bad response names its server. Of failed handshakes, it matters for an excuse:
        if some requests fail, only that server's clients can excuse it. If all fail and none has ever passed, the
        servers seem to admit only clients, but the scheduler may have sent every request to one that is broken.
        """
        if result.symptom.has_connected or result.outcome == NO_MASTER:
            return result.outcome == BAD_RESPONSE
        return bool(result.served) or self.records[name].history is History.NEVER_PASSED

    def _choose_servers(self, name: str, servers: Sequence[Destination]) -> Sequence[Destination]:
        """The servers of a large pool take turns. After a failure, the same ones are asked again."""
        if len(servers) <= MAX_SERVERS:
            return servers
        offset = self._offsets.get(name, 0)
        if self.records[name].state not in (State.SUSPECT, State.FAILED):
            offset += MAX_SERVERS
        self._offsets[name] = offset
        return [servers[(offset + index) % len(servers)] for index in range(MAX_SERVERS)]

    def _record(self, answers: Answers) -> None:
        now = self._loop.now()
        for name, pool in self._pools.items():
            if failure := answers.failures.get(name):
                failure = failure._replace(facts=failure.facts._replace(checks=self._read_checks(name)))
                self.records[name] = note_failure(self.records[name], failure, self._began, now)
            elif server := answers.stuck_servers.get(name):
                self.records[name] = note_stuck_server(self.records[name], server, now)
            elif pool.obstacle:
                self._skip(name, pool.obstacle)
            else:
                self.records[name] = note_served(self.records[name], self._find_due(name), now)
        for name, clients in answers.clients.items():
            self.records[name] = note_clients(self.records[name], clients, now)
        self._save_passes()
        self._finish()

    def _find_due(self, name: str) -> float:
        """Return when a served probe runs again. A page that no check requests needs more samples than a path."""
        probe = self._prober.plan.probes[name]
        if probe.target["request"]["kind"] not in (HTTP, PAGE) or probe.request.repeats_check:
            return self._find_next_turn()
        return self._find_next_turn(INTERVAL / 2) if probe.key else self._loop.now() + SUSPECT_INTERVAL

    def _read_checks(self, name: str) -> Checks:
        return self._ports.read_checks(self._prober.plan.probes[name].pool_name)

    def _save_passes(self) -> None:
        passes = self._ports.passes
        for name in self._pools:
            probe, state = self._prober.plan.probes[name], self.records[name].state
            if state is State.SERVED:
                passes.add(self._director, probe, self._methods[name])
            elif state is State.EXCUSED:
                passes.discard(self._director, probe)
        passes.save()

    def _finish(self) -> None:
        self.pause()
        due = min(self._find_next_turn(), *(self.records[name].due for name in self._names))
        self._loop.wake(self, max(due, self._loop.now() + SUSPECT_INTERVAL), self._begin)
        self._ports.on_judged()

    def _skip(self, name: str, reason: str) -> None:
        self.records[name] = note_skipped(self.records[name], reason, self._find_next_turn())

    def _find_next_turn(self, interval: float = INTERVAL) -> float:
        """Healthy probes share their times, because a round costs more than its requests."""
        return self._origin + ((self._began + 1 - self._origin) // interval + 1) * interval

    def _run(self, work: Callable[[], Any], done: Callable[[Any], None]) -> None:
        number = self._number
        self._ports.run(work, lambda result: done(result) if number == self._number else None)
