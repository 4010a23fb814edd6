# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Models of what a director examines: real servers, ping nodes, scripts and DNS."""

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from lvs_agent.checks.task import Task
from lvs_agent.dns_pool.records import Record, Response
from lvs_agent.notify.scripts import TIMED_OUT, PendingScript
from lvs_agent.peers_process import nodes_io

from .processes import Descriptor, running

RESPONSE_TIME, SCRIPT_TIME = 0.002, 0.01


class Attempts(Task):
    """The attempts of a check. `Director.run_check` gives the results."""

    def start(self, now):
        self.started = now
        seconds, outcome = self.loop.process.director.run_check(self.check)
        self.loop.wake(self, now + seconds, lambda _now: self.end(outcome))

    def abandon(self):
        """The next timer of the task replaces that of the attempt."""


def is_port_open(check):
    """The kernel completes a handshake also for an application that hangs or gives errors."""
    outcome = running.process.director.run_check(check)[1]
    if outcome.ok or check.name == "TCP_CHECK":
        return outcome.ok
    return outcome.kind not in (FailureKind.REFUSED, FailureKind.UNREACHABLE)


class Responses:
    """What the connections of the VIPs show of the application. `Director.responds_to_clients` gives it."""

    def __init__(self, _addresses, _ports):
        self._has_looked = False

    def has_responded(self, _now):
        has_looked, self._has_looked = self._has_looked, True
        return has_looked and running.process.director.responds_to_clients()


class Nodes(nodes_io.Nodes):
    def _ask(self, now):
        director = self._loop.process.director
        for node in self._nodes:
            for address in node:
                if director.reaches(address) and address not in director.cluster.dead_servers:
                    self._answered[address] = now
        self._loop.wake(self, now + nodes_io.EVERY, self._ask)


class Scripts(Descriptor):
    """The helper that runs scripts. `Director.run_script` gives the results."""

    pid, pending = 0, False

    def __init__(self, *_arguments, **_options):
        super().__init__()
        self.awaited, self.outputs, self.running = {}, {}, {}

    def launch(self):
        pass

    flush = wait = launch

    def start(self, job):
        if job.cancels in self.running:
            self._end(self.running[job.cancels], TIMED_OUT, "")
        if job.cancels or not job.argv:
            return
        seconds, status, output = self.process.director.run_script(job)
        if not job.ident:
            return
        if job.timeout:
            self.awaited[job.ident] = PendingScript(job.argv[0], job.timeout)
        if status is None:
            return
        self.running[job.ident] = job
        if job.timeout and seconds > job.timeout:
            seconds, status = job.timeout, TIMED_OUT
        self.clock.call_later(seconds, self._end, job, status, output)

    def _end(self, job, status, output):
        if self.running.get(job.ident) is job:
            del self.running[job.ident]
            self.deliver((job.ident, status() if callable(status) else status, output))

    def results(self):
        ended = self.take_all()
        self.outputs = {ident: output for ident, _status, output in ended}
        for ident in self.outputs:
            self.awaited.pop(ident, None)
        return [(ident, status) for ident, status, _output in ended]


class Units:
    """systemd's answers. `Director.read_unit` gives them."""

    error = ""

    def __init__(self, loop, _seen):
        self._loop = loop

    def list_problems(self):
        return []

    def ask(self, unit, answer):
        self._loop.afterwards(lambda: answer(self._loop.process.director.read_unit(unit)))


class Lookups:
    def __init__(self, loop, on_response):
        self._loop, self._on_response = loop, on_response

    def start(self, query):
        listed = self._loop.process.cluster.dns.get(query.name.rstrip("."), Response(error="no such name"))
        response = listed if isinstance(listed, Response) else Response(tuple(map(Record, listed)))
        self._loop.wake(query, self._loop.now() + SCRIPT_TIME, lambda _now: self._on_response(query, response))

    def close(self):
        pass
