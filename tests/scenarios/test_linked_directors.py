# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Directors with their link and ping nodes under random faults, in virtual time.

The VRRP machine, its delay of a takeover and the peers process are the agent's own; sockets and kernel are simulated.
No segment is without a master for longer than VRRP alone allows the lowest priority, and after a quiet time the master
is a director that reaches the most ping nodes. `LVS_HOURS=2` makes the twelve seeds a whole day; `LVS_SEED=N` replays one.
"""

from __future__ import annotations

import os
import random
from types import SimpleNamespace
from unittest import mock

import pytest

from lvs_agent.ipc import messages
from lvs_agent.peers.takeover_filter import TakeoverFilter
from lvs_agent.peers_process import directors, nodes_io, wire
from lvs_agent.peers_process.exchange import Exchange
from lvs_agent.plan.peers import Plan
from lvs_agent.vrrp.events import Startup
from lvs_agent.vrrp.router import Settings, State
from lvs_agent.vrrp_process.returning import Returning

from .segment import packed
from .test_random_faults import SEEDS, Faulty

HOURS = float(os.environ.get("LVS_HOURS", "0.1"))
PEER_WAIT = 20.0
QUIET = PEER_WAIT + 25
"""Seconds after the last fault in which the right director has to become master."""


class Process:
    """The event loop of one process."""

    def __init__(self, world):
        self.world, self.due, self.alive = world, {}, True

    def now(self):
        return self.world.now

    def cancel(self, key):
        self.wake(key, None, None)

    def wake(self, key, when, call):
        self.due[key] = mine = object()
        if when is not None:
            self.world.at(max(when, self.now()), lambda: self.alive and self.due[key] is mine and call(self.now()))

    def soon(self, call):
        self.world.at(self.now() + self.world.delay, lambda: self.alive and call())


class Director:
    """The VRRP process and the peers process of a host that has just booted."""

    def __init__(self, world, name):
        self.world, self.name, self.vrrp = world, name, Process(world)
        self.settled_at = world.now + world.random.uniform(0, 10)
        self.returning = Returning(self.vrrp, {name: self}, world.give, self.tell)
        self.returning.wait = PEER_WAIT
        self.start_peers()

    @property
    def router(self):
        return self.world.routers[self.name]

    def start_peers(self):
        world, loop = self.world, Process(self.world)
        nodes = SimpleNamespace(
            since=world.now + nodes_io.LATELY, reached=lambda: world.reached[self.name], configure=len
        )
        others = tuple((other, 1) for other in world.nodes if other != self.name)
        self.callers = {other: self.stream(other) for other, _port in others}
        streams = SimpleNamespace(find_stream=self.callers.get, keeps_link=bool, configure=bool, reconnect=bool)
        plan = Plan(others, 1, b"key", "same", checked=True, quiet=TakeoverFilter(), nodes=(("a",), ("b",)))
        host = directors.Host(
            streams, Exchange(loop), nodes, mock.Mock(), mock.Mock, SimpleNamespace(run=lambda work, done: done(work()))
        )
        self.peers = directors.Directors(loop, self.tell, mock.Mock(), host, plan)
        self.peers.configure(plan)
        self.peers.on_states({self.name: self.router.state.value})

    def restart_peers(self):
        self.peers.loop.alive = False
        self.start_peers()

    def stream(self, name, *, answers=False):
        def send(message):
            other, world = self.world.hosts.get(name), self.world
            if other and world._hears(self.name, name) and all(world.nodes[n].linked for n in (name, self.name)):
                back = other.callers[self.name] if answers else other.stream(self.name, answers=True)
                other.peers.loop.soon(lambda: other.peers.host.streams.on_message(self.name, back, message))

        return SimpleNamespace(send=send)

    def tell(self, message):
        handlers = {
            messages.Returning: lambda: self.peers.on_returning(),  # noqa: PLW0108 - the process may be another one by then
            messages.AskSettled: lambda: self.peers.on_settled(settled=self.world.now >= self.settled_at),
            messages.Returned: lambda: self.returning.returned(switch=message.switch),
            messages.GiveWay: lambda: self.returning.give_way(gives=message.gives),
        }
        self.vrrp.soon(handlers[type(message)])


class Linked(Faulty):
    def __init__(self, seed):
        super().__init__(seed)
        self.hosts, self.reached = {}, {}

    def give(self, name, event):
        if isinstance(event, Startup):
            self.hosts[name] = Director(self, name)
            self.hosts[name].returning.hold(name)
        host, before = self.hosts[name], self.routers[name].state
        super().give(name, event)
        after = self.routers[name].state
        if after is not before:
            host.returning.moved({name: before})
            host.peers.loop.soon(lambda: host.peers.on_states({name: after.value}))

    def kill(self, name):
        host = self.hosts.pop(name)
        host.vrrp.alive = host.peers.loop.alive = False
        super().kill(name)

    def bound(self, what, island):
        interval = self.routers[island[0]].settings.advert_int
        return (4 if what == "no master" else 2) * interval + 0.1

    def fault(self, rng):
        name = rng.choice(list(self.nodes))
        faults = [self._heal, self._heal, lambda: self.reached.update({name: rng.randrange(3)})] * 2
        faults.append(lambda: self.reached.update(dict.fromkeys(self.reached, rng.randrange(3))))
        faults.append(lambda: setattr(self, "islands", [frozenset({name}), frozenset(self.nodes) - {name}]))
        if name not in self.routers:
            faults += [lambda: self.start(name)] * 12
        elif not self.nodes[name].linked:
            faults += [lambda: self._link(name, True)] * 12
        else:
            faults += [lambda: self.kill(name), lambda: self._stop(name), lambda: self._link(name, False)]
            faults.append(self.hosts[name].restart_peers)
        rng.choice(faults)()
        self.disturbed = self.now

    def check_masters(self):
        for island in map(sorted, self.components()):
            (master,) = [name for name in island if self.routers[name].state is State.MASTER]
            best = [name for name in island if self.reached[name] == max(self.reached[each] for each in island)]
            assert master in (best[:1] if self.routers[master].settings.preempt else best), (self.now, self.reached)


@pytest.fixture(autouse=True)
def no_kernel(monkeypatch):
    monkeypatch.setattr(wire, "encode", lambda message: message)
    monkeypatch.setattr(Exchange, "find_daemon", lambda _self: -1)


def cluster(seed, count, *, preempt=True):
    """Directors d1, d2, ... with falling priorities, which reach both ping nodes."""
    world = Linked(seed)
    for number in range(1, count + 1):
        name = f"d{number}"
        own = {"name": name, "priority": 200 - 40 * number, "source": packed(f"192.0.2.{number}"), "linked": True}
        world.add(name, Settings(version=3, vrid=51, advert_int=1.0, addresses=("192.0.2.80",), preempt=preempt, **own))
        world.reached[name] = 2
    for name in world.nodes:
        world.start(name)
    return world


@pytest.mark.parametrize("seed", SEEDS)
def test_random_faults(seed):
    rng = random.Random(seed)
    world = cluster(seed, 2 + seed % 2, preempt=seed % 3 > 0)
    while world.now < HOURS * 3600:
        pause = rng.choice((0.05, 0.5, 2.0, 5.0, 15.0, QUIET))
        world.run(world.now + pause)
        if pause == QUIET:
            world.check_masters()
        world.fault(rng)
    print(f"seed {seed}: worst shares of the bounds {world.worst}")


def test_a_director_that_returns_without_its_gateway_never_takes_over():
    world = cluster(1, 2)
    world.kill("d1")
    world.run(30)
    world.reached["d1"] = 1
    world.start("d1")
    world.run(120)
    assert State.MASTER not in [state for _when, state in world.nodes["d1"].states]


def test_nobody_moves_when_all_lose_the_gateway():
    world = cluster(1, 2)
    world.run(60)
    world.reached["d1"] = 0
    world.run(61)
    world.reached["d2"] = 0
    world.run(120)
    assert [when for entry in world.nodes.values() for when, _state in entry.states if when > 60] == []
