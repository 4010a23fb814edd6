# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Virtual routers on simulated segments in virtual time: the pure machine and the real bytes, no clock, no socket."""

from __future__ import annotations

import bisect
import functools
import ipaddress
import itertools
import random
from dataclasses import dataclass, field, replace
from typing import Callable

from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import Cause, CauseKind

from lvs_agent.vrrp import group, packet
from lvs_agent.vrrp.events import (
    AdvertReceived,
    Announce,
    Effect,
    Event,
    Notify,
    RemoveAddresses,
    SendAdvert,
    SetAddresses,
    Startup,
    TimerExpired,
)
from lvs_agent.vrrp.router import Router, Settings, State, create, wake_at


def packed(text: str) -> bytes:
    return ipaddress.ip_address(text).packed


@dataclass
class Node:
    """One virtual router of one host on one segment, and what the world saw of it."""

    host: str
    segment: str
    settings: Settings
    alive: bool = False
    linked: bool = True
    paused: bool = False  # the process is stalled: nothing is read, no timer is served
    waiting: list[packet.Datagram] = field(default_factory=list)  # in the socket meanwhile
    holding: set[object] = field(default_factory=set)
    sent: list[tuple[float, int]] = field(default_factory=list)
    announced: list[tuple[float, int]] = field(default_factory=list)
    notices: list[tuple[float, str]] = field(default_factory=list)
    states: list[tuple[float, State]] = field(default_factory=list)


class World:
    """Hosts, segments and the one queue of what happens next."""

    def __init__(self, seed: int = 1) -> None:
        self.now = 0.0
        self.delay = 0.001
        self.loss = 0.0
        self.random = random.Random(seed)
        self.nodes: dict[str, Node] = {}
        self.groups: dict[str, tuple[str, ...]] = {}  # node -> members of its sync group, itself at least
        self.routers: dict[str, Router] = {}
        self.islands: list[frozenset[str]] | None = None  # hosts that can hear one another
        self.two_masters: dict[str, float] = {}
        self.no_master: dict[str, float] = {}
        self.no_holder: dict[str, float] = {}  # nobody has the addresses
        # the next action is the last one, and its time is negated; with so few, that is faster than a heap of tuples
        self._times: list[float] = []
        self._actions: list[Callable[[], None]] = []

    # building

    def add(self, name: str, settings: Settings) -> None:
        host, _, segment = name.partition(".")
        self.nodes[name] = Node(host, segment, settings)
        self.groups[name] = (name,)

    def sync(self, names: tuple[str, ...]) -> None:
        for name in names:
            self.groups[name] = names
            self.nodes[name].settings = replace(self.nodes[name].settings, sync=True)

    def at(self, when: float, action: Callable[[], None]) -> None:
        times, negated = self._times, -float(when)
        index = bisect.bisect_left(times, negated) if times and negated <= times[-1] else len(times)
        times.insert(index, negated)
        self._actions.insert(index, action)

    # what can be done to it

    def start(self, name: str) -> None:
        node = self.nodes[name]
        node.alive = True
        router = create(node.settings)
        self.routers[name] = (
            router if node.linked else replace(router, faults=frozenset({Cause(CauseKind.INTERFACE_DOWN, "eth0")}))
        )
        self.give(name, Startup())

    def kill(self, name: str) -> None:
        """The host is gone: power cut."""
        node = self.nodes[name]
        node.alive, node.paused = False, False
        node.waiting.clear()
        node.holding.clear()
        node.states.append((self.now, State.INIT))
        self.routers.pop(name, None)

    def pause(self, name: str) -> None:
        self.nodes[name].paused = True

    def resume(self, name: str) -> None:
        """As the child does: what waits in the socket is heard before a late timer is believed."""
        node = self.nodes[name]
        node.paused, waiting, node.waiting = False, node.waiting, []
        for datagram in waiting:
            self._receive(name, datagram)
        if name in self.routers:
            self._wake(name, self.routers[name])

    def give(self, name: str, event: Event) -> None:
        members = {each: self.routers[each] for each in self.groups[name] if each in self.routers}
        if name not in members:
            return
        changed, done = group.step(members, name, event, self.now)
        for each, router in changed.items():
            if router.state is not self.routers[each].state:
                self.nodes[each].states.append((self.now, router.state))
            self.routers[each] = router
            self._wake(each, router)
        for each, effect in done:
            self._execute(each, effect)

    def run(self, until: float) -> None:
        while self._times and -self._times[-1] <= until:
            when, action = -self._times.pop(), self._actions.pop()
            self._measure(when)
            self.now = when
            action()
        self._measure(until)
        self.now = until

    # how it goes on

    def _wake(self, name: str, router: Router) -> None:
        when = wake_at(router)
        if when is not None:
            self.at(max(when, self.now), lambda: self._due(name, when))

    def _due(self, name: str, when: float) -> None:
        router = self.routers.get(name)
        if router is not None and wake_at(router) == when and not self.nodes[name].paused:
            self.give(name, TimerExpired())

    def _execute(self, name: str, effect: Effect) -> None:
        node = self.nodes[name]
        if isinstance(effect, SendAdvert):
            node.sent.append((self.now, effect.priority))
            self._send(name, node, effect.priority)
        elif isinstance(effect, SetAddresses):
            node.holding.update(effect.addresses)
        elif isinstance(effect, RemoveAddresses):
            node.holding.difference_update(effect.addresses)
        elif isinstance(effect, Announce):
            node.announced += [(self.now, len(effect.addresses))] * effect.repeat
        elif isinstance(effect, Notify):
            node.notices.append((self.now, effect.notice.value))

    def _send(self, name: str, node: Node, priority: int) -> None:
        if not node.linked:
            return
        datagram = self._sealed(name, self._encode(name, priority))
        for other, listener in self.nodes.items():
            if other == name or listener.segment != node.segment or self.random.random() < self.loss:
                continue
            if self._hears(node.host, listener.host):
                self.at(self.now + self.delay, lambda other=other: self._receive(other, datagram))

    def _hears(self, one: str, other: str) -> bool:
        return self.islands is None or any({one, other} <= island for island in self.islands)

    def _receive(self, name: str, datagram: packet.Datagram) -> None:
        node, router = self.nodes[name], self.routers.get(name)
        if router is None or not node.linked:
            return
        if node.paused:
            node.waiting.append(datagram)
            return
        opened = self._opened(name, datagram)
        advert = opened and self._parse(name, opened)
        if advert:
            self.give(name, advert)

    def _parse(self, name: str, datagram: packet.Datagram) -> AdvertReceived | None:
        heard = packet.parse(datagram, _expect(self.routers[name].settings))
        if not isinstance(heard, packet.ValidAdvert):
            return None
        return AdvertReceived(heard.advert.priority, heard.advert.interval / 100, heard.source)

    def _encode(self, name: str, priority: int) -> packet.Datagram:
        return _datagram(self.routers[name].settings, priority)

    def _sealed(self, name: str, datagram: packet.Datagram) -> packet.Datagram:
        """What leaves for `datagram`; here, nothing is signed."""
        return datagram

    def _opened(self, name: str, datagram: packet.Datagram) -> packet.Datagram | None:
        """What arrives, None when it is refused."""
        return datagram

    # what must never be

    def _measure(self, until: float) -> None:
        """How long, at a stretch, hosts that hear one another had two masters, and a segment had none."""
        for segment in {node.segment for node in self.nodes.values()}:
            names = [name for name, node in self.nodes.items() if node.segment == segment]
            masters = [n for n in names if n in self.routers and self.routers[n].state is State.MASTER]
            pairs = itertools.combinations(masters, 2)
            reach = (self._hears(self.nodes[a].host, self.nodes[b].host) for a, b in pairs)
            rival = any(reach) and all(self.nodes[n].linked for n in masters)
            self._stretch(self.two_masters, segment, rival, until)
            self._stretch(self.no_master, segment, not masters, until)
            self._stretch(self.no_holder, segment, not any(self.nodes[n].holding for n in names), until)

    def _stretch(self, worst: dict[str, float], segment: str, bad: bool, until: float) -> None:
        running = f"{segment} running"
        worst[running] = worst.get(running, 0.0) + (until - self.now) if bad else 0.0
        worst[segment] = max(worst.get(segment, 0.0), worst[running])


def _group(settings: Settings) -> bytes:
    return packet.GROUP4 if len(settings.source) == 4 else packet.GROUP6


@functools.lru_cache(maxsize=1000)
def _datagram(settings: Settings, priority: int) -> packet.Datagram:
    addresses = tuple(packed(str(address)) for address in settings.addresses)
    interval = round(settings.advert_int * 100)
    advert = packet.Advert(settings.version, settings.vrid, priority, interval, addresses)
    payload = packet.encode(advert, settings.source, _group(settings))
    return packet.Datagram(settings.source, _group(settings), packet.TTL, payload)


@functools.lru_cache(maxsize=1000)
def _expect(settings: Settings) -> packet.Expect:
    return packet.Expect(
        settings.version,
        settings.vrid,
        settings.source,
        round(settings.advert_int * 100),
        frozenset(packed(str(address)) for address in settings.addresses),
        _group(settings),
        owner=settings.priority == packet.OWNER,
    )
