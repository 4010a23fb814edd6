# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Models of what the agent's processes run on: time, the kernel's IPVS table, checked servers, scripts, the interface."""

from __future__ import annotations

import heapq
import itertools
from types import SimpleNamespace

from lvs_agent.checks.outcome import Outcome
from lvs_agent.checks.task import Task
from lvs_agent.ipvs.diff import Verb
from lvs_agent.ipvs.table import Entry
from lvs_agent.notify.scripts import TIMED_OUT
from lvs_agent.vrrp_process.host_io import Host
from lvs_agent.vrrp_process.instance import VirtualRouter
from lvs_agent.vrrp_process.interface import Place

from .cases import SCRIPT, VIP, WEIGHT

LATENCY = 0.01
_PLACE = Place(2, bytes(6), bytes((192, 0, 2, 1)), there=True)
_SUCCESS, _FAILURE = Outcome(True, "good"), Outcome(False, "bad")


def ignore(*_arguments, **_options):
    return ()


class Unused:
    """Stands for a part that has no bearing on pools and tracking. Every method does nothing."""

    def __init__(self, *_arguments, **_options):
        self.report, self.debounced, self.reported = {}, {}, {}

    def __getattr__(self, _name):
        return ignore

    def read(self, *_arguments):
        return SimpleNamespace(names=set(), routes=False, raised=False, settings=(), overflow=False)


def make_vrrp_host(scripts, memory, loop):
    return Host(Unused(), Unused(), Unused, Unused(), Unused(), scripts, memory, loop.now)


class Clock:
    """The timers of all processes."""

    def __init__(self):
        self.now, self.heap, self.numbers = 0.0, [], itertools.count()

    def advance(self, seconds):
        end, heap = self.now + seconds, self.heap
        for _turn in range(100_000):
            if not heap or heap[0][0] > end:
                self.now = end
                return
            when, number, timers, key, callback = heapq.heappop(heap)
            if timers.get(key) == number:
                del timers[key]
                self.now = when
                callback(when)
        raise AssertionError("a timer keeps the loop busy")


class Loop:
    """The event loop of one process. It has no periodic repairs, so that they cannot hide a missing update."""

    watch = forget = staticmethod(ignore)
    lateness = 0.0

    def __init__(self, director):
        self.director, self._clock, self._timers = director, director.clock, {}

    def now(self):
        return self._clock.now

    def next_round(self, interval):
        return self.now() + interval

    def wake(self, key, when, callback):
        if when is None or key in ("audit", "reconcile"):
            self.cancel(key)
            return
        clock = self._clock
        number = self._timers[key] = next(clock.numbers)
        heapq.heappush(clock.heap, (max(when, clock.now), number, self._timers, key, callback))

    def cancel(self, key):
        self._timers.pop(key, None)

    def call_later(self, seconds, callback):
        self.wake(callback, self._clock.now + seconds, lambda _now: callback())

    def kill(self):
        self._timers.clear()


class Ipvs:
    """The kernel's table. As in ip_vs_ctl.c, a destination's last weight is its first, or its latest other than 0."""

    def __init__(self, on_change):
        self.services, self.destinations, self.last_weights, self._on_change = {}, {}, {}, on_change

    def dump(self, keys=None):
        present = self.services if keys is None else [key for key in keys if key in self.services]
        return {key: Entry(self.services[key], tuple(self.destinations[key].values())) for key in present}

    def apply(self, changes):
        for change in changes:
            key, destination = change.service.key, change.destination
            if change.verb is Verb.DEL_SERVICE:
                del self.services[key], self.destinations[key]
            elif destination is None:
                self.services[key] = change.service
                self.destinations.setdefault(key, {})
            elif change.verb is Verb.DEL_DEST:
                del self.destinations[key][destination.key]
            else:
                assert (destination.key in self.destinations[key]) is (change.verb is Verb.SET_DEST)
                self.destinations[key][destination.key] = destination
                if destination.weight or change.verb is Verb.NEW_DEST:
                    self.last_weights[key, destination.key] = destination.weight
        self._on_change()
        return ()

    def read_weights(self, mark=0):
        """Return the weights by address: of the clients' service, or of the service with this mark."""
        return {
            destination.address: destination.weight
            for key, destinations in self.destinations.items()
            if key.fwmark == mark
            for destination in destinations.values()
        }

    def read_hashing(self):
        """Return what mh builds its lookup table from: the destinations in their order, with their last weights."""
        key = next(key for key in self.services if not key.fwmark)
        return [(server, self.last_weights[key, server]) for server in self.destinations[key]]


class Attempts(Task):
    """The attempts of any check. One with data_path goes through the kernel's table."""

    abandon = staticmethod(ignore)

    def start(self, now):
        self.started, director = now, self.loop.director
        if self.check.name == "MISC_CHECK":
            self.end(Outcome(True, "good", weight=2 * WEIGHT if self.check.argv[-1] in director.boosted else -1))
            return
        endpoint = self.check.endpoint
        fault = director.probe(endpoint.toward or endpoint.address)
        if fault == "hang":
            self.loop.wake(self, now + endpoint.timeout, lambda _now: self.end(_FAILURE))
        elif fault or (endpoint.toward and not any(director.ipvs.read_weights(endpoint.fwmark).values())):
            self.end(_FAILURE)
        else:
            self.end(_SUCCESS)


class Scripts(Unused):
    """Runs the tracked script, and records the notify scripts."""

    pending = False

    def __init__(self, loop):
        self._loop, self.on_results = loop, ignore

    def start(self, job):
        director = self._loop.director
        if not job.argv:  # it only orders other jobs
            return
        if not job.ident:
            director.record(*job.argv[1:3])
            return
        fault = director.probe(SCRIPT)
        seconds, status = (job.timeout, TIMED_OUT) if fault == "hang" else (0.0, int(bool(fault)))
        self._loop.call_later(seconds + LATENCY, lambda: self.on_results([(job.ident, status)]))


class Presence:
    """ha_suspend's view of the host's addresses."""

    def __init__(self, loop, resume):
        self._director, self._resume, self._names, self.suspended = loop.director, resume, frozenset(), frozenset()

    def configure(self, addresses):
        self._names = frozenset(addresses)
        self.update()

    def update(self):
        before = self.suspended
        self.suspended = frozenset() if VIP in self._director.addresses else self._names
        if before - self.suspended:
            self._resume(before - self.suspended)


class Router(VirtualRouter):
    """A virtual router on an interface that works. Its `netlink` is the director."""

    prepare = listen = advertise = staticmethod(ignore)

    def __init__(self, plan, director, *others):
        super().__init__(plan, director, *others)
        self._director, self.announcements.send = director, ignore
        self._vip = ".".join(map(str, plan.addresses[0].address))

    def read_place(self, *_arguments):
        return _PLACE

    def missing(self, _links):
        return () if self._vip in self._director.addresses else self.plan.addresses

    def _set(self, _addresses):
        self._director.set_address(self._vip, present=True)

    def _remove(self, _addresses):
        self._director.set_address(self._vip, present=False)
