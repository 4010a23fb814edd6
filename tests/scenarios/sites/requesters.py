# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries the requests of the agent's checks and of its client probe to the applications of a site.

Both write their own requests, and judge the bytes of the responses themselves.
"""

import errno
import functools
import os
import threading

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe import (
    position,
    records,
)
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from lvs_agent.checks.outcome import Outcome
from lvs_agent.checks.protocols.tcp import CONNECTED
from lvs_agent.checks.task import Task

from ..directors import kernel
from ..directors.files import VIP
from ..directors.kernel import FRONT
from ..directors.processes import running
from .applications import CLOSED, LOOPBACK, RESPONSE_TIME
from .networks import Connection, Fate
from .sites import PORT

POLL_INTERVAL = 0.1
"""Seconds between two looks at a response that is not ready."""


def _read_page(request):
    return request.split(b" ")[1].decode()


# checks


def _find_application(host, address):
    """Return the application that a director reaches at an address, or None, and the address that it comes from."""
    if address in (LOOPBACK, host.addresses[FRONT]) or (address == VIP and host.holds(VIP)):
        return host.application, address
    if address == VIP:
        return getattr(host.cluster.find_receiver(), "application", None), host.addresses[FRONT]
    is_reachable = address in host.cluster.applications and host.cluster.is_reachable(address)
    return host.cluster.applications[address] if is_reachable and host.is_reachable() else None, host.addresses[FRONT]


def is_port_open(check):
    application, _source = _find_application(running.process.director, check.endpoint.address)
    return application is not None and application.listens_on(check.endpoint.address)


class Attempts(Task):
    """The attempts of a TCP_CHECK or HTTP_GET."""

    def start(self, now):
        host, endpoint = self.loop.process.director, self.check.endpoint
        self.started = now
        application, source = _find_application(host, endpoint.address)
        is_open = application is not None and application.listens_on(endpoint.address) and endpoint.port == PORT
        if application is None:
            self._end_after(endpoint.timeout, Outcome(False, "no connection", kind=FailureKind.UNREACHABLE))
        elif not is_open:
            self._end_after(RESPONSE_TIME, Outcome(False, os.strerror(errno.ECONNREFUSED), kind=FailureKind.REFUSED))
        elif self.check.name == "TCP_CHECK":
            self._end_after(RESPONSE_TIME, CONNECTED)
        else:
            conversation = self.check.converse(self.state.step)
            reply = application.ask(source, _read_page(conversation.opened()[0]), host.random.random())
            self._await(conversation, reply, now)

    def abandon(self):
        """The next timer of the task replaces that of the attempt."""

    def _end_after(self, seconds, outcome):
        self.loop.wake(self, self.loop.now() + seconds, lambda _now: self.end(outcome))

    def _await(self, conversation, reply, now):
        deadline = self.started + self.check.endpoint.timeout
        if reply.ready_at <= now:
            outcome = None if reply.status == CLOSED else conversation.received(reply.encode())[1]
            self.end(outcome or conversation.ended())
        elif now >= deadline:
            self.end(Outcome(False, "silence", kind=FailureKind.SILENT))
        else:
            when = min(reply.ready_at, now + POLL_INTERVAL, deadline)
            self.loop.wake(self, when, functools.partial(self._await, conversation, reply))


# the client probe


class _Thread:
    """Stands for its process while it runs. Only one thread runs at any time, as in directors/processes.py."""

    def __init__(self, process, work, done):
        self._process, self._work, self._done = process, work, done
        self._turn, self._return = threading.Lock(), threading.Lock()
        self._turn.acquire()
        self._return.acquire()
        self._pause = self._result = self._error = None
        self._is_discarded = False
        process.cluster.threads.add(self)
        threading.Thread(target=self._run, daemon=True).start()

    def __getattr__(self, name):
        return getattr(self._process, name)

    def sleep(self, seconds):
        self._pause = seconds
        self._return.release()
        self._turn.acquire()
        if self._is_discarded:
            raise SystemExit

    def resume(self):
        running.process, self._pause = self, None
        self._turn.release()
        self._return.acquire()
        running.process = self._process
        if self._pause is not None:
            self.clock.call_later(self._pause, self._process.call, self.resume)
            return
        self.cluster.threads.remove(self)
        if self._error is not None:
            raise self._error
        self._done(self._result)

    def discard(self):
        self._is_discarded, self._done = True, lambda _result: None
        self.resume()

    def _run(self):
        self._turn.acquire()
        try:
            self._result = self._work()
        except SystemExit:
            pass
        except BaseException as error:
            self._error = error
        self._return.release()


class Worker(kernel.Worker):
    """Its work may let time pass."""

    def _finish(self, now=None):
        if now is None:  # it is being closed
            super()._finish()
        else:
            _Thread(self._loop.process, self._pending[0][0], self._hand_over).resume()

    def _hand_over(self, result):
        if self._pending:
            self._pending[0] = (lambda: result, self._pending[0][1])
            super()._finish()


class _Request:
    """One request of the client probe. server: the one that gets it without the master, or None."""

    def __init__(self, dialogue, server):
        self._host, self._network = running.process.director, running.process.cluster
        self._dialogue, self._server = dialogue, server
        self._connection = self._reply = None
        self.retransmit()

    def retransmit(self):
        if self._dialogue.is_connected:
            return
        source = self._host.addresses[FRONT]
        if self._server is None:
            fate, self._connection = self._network.connect(source, self._connection)
        else:
            self._connection = Connection(source, 0, self._network.applications[self._server], 0.0)
            fate = self._network.reach(self._connection)
        if fate is Fate.RESET:
            self._dialogue.on_closed()
        elif fate is Fate.ARRIVES:
            request = self._dialogue.on_connected()
            if self._dialogue.closes_at_once:
                self._dialogue.on_closed()
            elif request:
                self._reply = self._connection.application.ask(source, _read_page(request), self._host.random.random())

    def receive(self):
        """Return whether the response has come."""
        if self._reply is None or self._reply.ready_at > self._network.clock.now + RESPONSE_TIME:
            return self._dialogue.outcome is not None
        if self._reply.status != CLOSED:
            self._dialogue.on_data(self._reply.encode())
        self._dialogue.on_closed()
        return True

    def close(self):
        if self._connection is not None:
            self._network.close(self._connection)


class WireTransport:
    def __init__(self, links, vips, _targets, _timeout):
        self._links, self._vips, self._requests = links, vips, []

    def find_source(self, target):
        return position.find_position(target, self._links, self._vips).source

    def start(self, target, dialogue):
        if running.process.cluster.find_receiver() is None or not running.process.director.is_reachable():
            return dialogue.finish(records.NO_MASTER, f"no host on {FRONT} has the VIP")
        return self._begin(dialogue, None) if target["port"] else dialogue.finish(records.SERVED)

    def _begin(self, dialogue, server):
        self._requests.append(_Request(dialogue, server))
        return self._requests[-1]

    def wait(self, _seconds):
        before, self._requests = self._requests, [each for each in self._requests if not each.receive()]
        if len(before) == len(self._requests):
            running.process.sleep(POLL_INTERVAL)

    def close(self):
        pass


class DirectTransport(WireTransport):
    def start(self, target, dialogue):
        return self._begin(dialogue, target["servers"][0])


# the kernel of a floating IP
