# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Linked directors measure whether clients are served: a master asks, its backups send requests, and all report.

The master judges, because only it has the table, the firewall and the clients that can explain a failure. Nothing here
has a way to the VRRP process, so no result can move a VIP. All that blocks runs in threads, for which no exit waits.
"""

from __future__ import annotations

import logging
from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Any, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.facts import Checks
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.judge import CLIENTS_CONNECT, PORT_UNKNOWN
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.health.agent_view import State
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding

from ..control import events
from ..measure.messages import MAX_ROWS, Probing, Row, mark_pages, unmark_pages
from ..measure.passes import Passes
from ..peers.ability import Health
from ..worker_io import Worker
from . import wire
from .probe_rounds import ROUND_TIMEOUT, Ports, Rounds

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils import status_types
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..loop import Loop
    from ..measure.host_io import Prober
    from ..measure.messages import Result
    from ..memory import Memory
    from ..peers.stream_io import Stream
    from .handover import Cluster
    from .streams import Streams

log = logging.getLogger("peers")

PLAN_DELAY = 5.0
"""Seconds from a start or reload to the planning, which would take CPU time from them."""
REPEAT_INTERVAL = 600.0
"""Seconds after which a lasting outage is logged again, so that the report of an incident finds it in any such time."""
Verdict = dict[str, Row]
_CHECKS = {Health.SERVES: Checks.PASS, Health.DOWN: Checks.FAIL}
_RANKS = {state: rank for rank, state in enumerate(State)}


def open_prober(document: model.Document) -> Prober:
    """Plan the probes of a file. The time for which a failure must last already waits for the health checks."""
    from ..measure.host_io import Prober  # noqa: PLC0415 - the link must not wait for these imports

    return Prober(document, awaits_checks=False)


class Probes:
    """Takes its messages from `streams`, and passes all others on."""

    def __init__(self, loop: Loop, cluster: Cluster, streams: Streams, memory: Memory) -> None:
        self._loop, self._cluster, self._streams = loop, cluster, streams
        self._pass_on, streams.on_message = streams.on_message, self._on_message
        self._passes = Passes(memory)
        self._reader, self._sender = Worker(loop), Worker(loop)
        self._document: model.Document | None = None
        self._prober: Prober | None = None
        self._pages: set[str] = set()
        self._states: Mapping[str, str] = {}
        self._health: Mapping[str, Health] = {}
        self._rounds: dict[str, Rounds] = {}
        self._verdicts: dict[str, tuple[float, Verdict]] = {}
        self._sending_for: set[str] = set()
        self._published: Verdict = {}
        self._next_logs: dict[str, float] = {}
        """When to repeat each outage that this master has logged."""
        self._error = ""
        self._total = self._failed = 0

    def configure(self, document: model.Document) -> None:
        """Use this file."""
        self.close()
        if effective.global_defs(document).peer_probe is False:
            self._rounds, self._verdicts, self._error = {}, {}, ""
            self._publish()
            return
        self._document = document
        self._loop.wake(self, self._loop.now() + PLAN_DELAY, lambda _now: self._plan(document))

    def close(self) -> None:
        """Ask for no more requests, and send none."""
        self._document = self._prober = None
        self._loop.cancel(self)
        for rounds in self._rounds.values():
            rounds.pause()

    def on_states(self, states: Mapping[str, str]) -> None:
        """Take the states of the virtual routers."""
        if states != self._states:
            self._states = dict(states)
            self._loop.wake((self, "states"), self._loop.now(), lambda _now: self._restart())

    def on_health(self, health: Mapping[str, Health]) -> None:
        """Take what the checks say about each service."""
        self._health = health

    def report(self) -> status_types.Probes:
        """Return the part of the status."""
        verdict = self._merge_verdicts()
        return {
            "total": self._total,
            "failed": self._failed,
            "targets": {name: _describe_row(row) for name, row in verdict.items()},
            "pages": sorted(self._pages),
        }

    def list_problems(self) -> Iterator[Finding]:
        """List the lasting failures that this director or another master has found."""
        for name, row in self._merge_verdicts().items():
            if row.state is State.FAILED:
                yield make_finding("not-served", name, f"not served: {row.text}", row.remedy)
        records = (item for rounds in self._rounds.values() for item in rounds.records.items())
        for name, record in {name: one for name, one in records if one.state is State.EXCUSED}.items():
            if record.excuse is PORT_UNKNOWN:
                cause = f"{name} is closed, and no other port is known to serve clients"
                yield make_finding("client-port-unknown", name, cause)
            elif record.excuse and record.is_inconclusive:
                cause = f"{name}: requests fail, but {record.text}"
                yield make_finding("probe-inconclusive", name, cause, record.excuse.remedy)
        if self._error:
            yield make_finding("probe-broken", "", f"the VIPs cannot be probed: {self._error}")

    def _plan(self, document: model.Document) -> None:
        def on_planned(prober: Prober) -> None:
            if document is self._document:
                self._prober = prober
                self._pages = {name for name, probe in prober.plan.probes.items() if probe.request.guesses_page}
                self._loop.cancel(self)
                self._restart()

        self._loop.wake(self, self._loop.now() + ROUND_TIMEOUT, lambda _now: self._plan(document))
        self._read(lambda: open_prober(document), on_planned)

    def _restart(self) -> None:
        if self._prober is None:
            return
        self._prober.forget_addresses()
        ports = Ports(self._read, self._send, self._is_ready, self._publish, self._read_checks, self._passes)
        held = [name for name in self._prober.plan.probes if self._find_state(name) == "MASTER"]
        self._next_logs = {name: due for name, due in self._next_logs.items() if name in held}
        before, self._rounds = self._rounds, {}
        for director in self._cluster.peers:
            self._rounds[director] = before.get(director) or Rounds(self._loop, ports, director, self._prober)
            self._rounds[director].restart(self._prober, held)
        self._publish()

    def _find_state(self, name: str) -> str:
        """Return the state of a probe's virtual router. With active_active no director is outside the VIP."""
        probe = self._prober.plan.probes.get(name) if self._prober else None
        if probe is None or probe.router is None or probe.router["shared"]:
            return ""
        return self._states.get(probe.router["name"], "")

    def _read_checks(self, service: str) -> Checks:
        return _CHECKS.get(self._health.get(service, Health.UNKNOWN), Checks.UNKNOWN)

    def _is_ready(self, director: str) -> bool:
        """A returning director needs its CPU time for the connections."""
        is_answering = director in self._cluster.find_answering(self._loop.now())
        return is_answering and not self._cluster.peers[director].state.returning

    def _on_message(self, director: str, stream: Stream, message: wire.Message) -> None:
        if not isinstance(message, Probing):
            self._pass_on(director, stream, message)
            return
        message = unmark_pages(message, self._pages)
        if message.counts is not None:
            self._send_requests(director, message.number, message.counts)
        elif message.results is not None and director in self._rounds:
            self._count(message.results)
            self._rounds[director].on_results(message.number, message.results)
        elif message.verdict is not None and self._document is not None:
            self._verdicts[director] = (self._loop.now(), message.verdict)
            for rounds in self._rounds.values():
                for name, row in message.verdict.items():
                    rounds.adopt_history(name, row.state)

    def _send_requests(self, master: str, number: int, asked: Mapping[str, int], patience: int = 30) -> None:
        """Only a BACKUP hears adverts, and so is known to be connected. patience: seconds to wait for other work."""

        def respond(results: dict[str, Result] | None) -> None:
            self._sending_for.discard(master)
            valid = results if results and self._states is states else {}
            self._count(valid)
            self._send(master, Probing(number, results=valid))

        prober, states = self._prober, self._states
        self._loop.cancel((self, master))
        counts = {name: count for name, count in asked.items() if self._find_state(name) == "BACKUP"}
        is_busy = master in self._sending_for or (self._document is not None and prober is None)
        if is_busy and patience:
            later = self._loop.now() + 1
            self._loop.wake(
                (self, master), later, lambda _now: self._send_requests(master, number, asked, patience - 1)
            )
        elif is_busy or prober is None or not counts:
            self._send(master, Probing(number, results={}))
        else:
            self._sending_for.add(master)
            self._run(self._sender, lambda: prober.send(counts), respond)

    def _count(self, results: Mapping[str, Result]) -> None:
        self._total += sum(bool(result.sent) for result in results.values())
        self._failed += sum(result.served < result.sent for result in results.values())

    def _publish(self) -> None:
        """Log what has changed, and tell the other directors; the failures first, if not all fits."""
        before, self._published = self._published, {}
        for rounds in self._rounds.values():
            for name, record in rounds.records.items():
                if record.text or record.state is not State.UNKNOWN:
                    remedy = record.remedy if record.state is State.FAILED else ""
                    row = Row(record.state, record.text, record.excuse is CLIENTS_CONNECT, remedy)
                    _keep_worse(self._published, name, row)
        for name, (state, text, *_rest) in self._published.items():
            if state is State.FAILED and self._loop.now() >= self._next_logs.get(name, 0.0):
                self._next_logs[name] = self._loop.now() + REPEAT_INTERVAL
                log.error(events.NOT_SERVED, name, text)
            elif state is State.SERVED and name in self._next_logs:
                del self._next_logs[name]
                log.info(events.SERVED_AGAIN, name)
        if before or self._published:
            rows = sorted(self._published.items(), key=lambda row: -_RANKS[row[1][0]])
            for director in self._cluster.peers:
                self._send(director, Probing(verdict=dict(rows[:MAX_ROWS])))

    def _merge_verdicts(self) -> Verdict:
        now, merged = self._loop.now(), dict(self._published)
        serving = self._cluster.find_serving(now)
        for director, (heard_at, verdict) in self._verdicts.items():
            if director in serving and now - heard_at < ROUND_TIMEOUT:
                for name, row in verdict.items():
                    _keep_worse(merged, name, row)
        return merged

    def _send(self, director: str, message: Probing) -> None:
        stream = self._streams.find_stream(director)
        if stream is not None:
            stream.send(wire.encode(mark_pages(message, self._pages)))

    def _read(self, work: Callable[[], Any], done: Callable[[Any], None]) -> None:
        self._run(self._reader, work, lambda result: None if result is None else done(result))

    def _run(self, worker: Worker, work: Callable[[], Any], done: Callable[[Any], None]) -> None:
        """`done` gets None after an exception. The end of this process would end its leases, and so move VIPs."""

        def attempt() -> tuple[Any, str]:
            try:
                return work(), ""
            except Exception as error:  # noqa: BLE001 - it becomes a problem
                return None, f"{type(error).__name__}: {error}"

        def finish(outcome: tuple[Any, str]) -> None:
            result, self._error = outcome
            done(result)

        try:
            worker.run(attempt, finish)
        except RuntimeError as error:  # no thread can be started
            finish((None, str(error)))


def _describe_row(row: Row) -> status_types.ProbeTarget:
    target: status_types.ProbeTarget = {"state": row.state.value, "text": row.text}
    if row.state is State.EXCUSED:
        target["clients_connect"] = row.clients_connect
    return target


def _keep_worse(verdict: Verdict, name: str, row: Row) -> None:
    if name not in verdict or _RANKS[row[0]] > _RANKS[verdict[name][0]]:
        verdict[name] = row
