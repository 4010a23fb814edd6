# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The directors on their segment, with a gateway and its clients."""

from __future__ import annotations

import contextlib
import functools
import logging
import math
from dataclasses import replace
from unittest import mock

from lvs_agent.checks import runner_io
from lvs_agent.checks.protocols.tcp import TcpCheck
from lvs_agent.ipc import messages
from lvs_agent.peers.partition_guard import DELAY, PartitionGuard
from lvs_agent.peers.takeover_filter import TakeoverFilter
from lvs_agent.peers_process import streams, wire
from lvs_agent.vrrp.events import AdvertReceived, Announce, RemoveAddresses, SetAddresses, TimerExpired
from lvs_agent.vrrp.router import Settings, State

from ..segment import World, packed
from . import checker, network, shortcuts
from .machine import KEY, NFT_SECONDS, ROUTE, ROUTE_SOURCES, SHARED_MAC, VIP, Machine

CLIENTS = range(0, 8192, 331)
"""The cells of the clients that are watched."""
STEP = 0.5
"""Seconds between two looks of the clients."""
SYNC_DELAY = 1.0


@functools.lru_cache(maxsize=4096)
def _cover_clients(*parts):
    return all(any(cell in part for part in parts) for cell in CLIENTS)


class BrokenGuaranteeError(AssertionError):
    """The first word names the guarantee."""


@contextlib.contextmanager
def simulated_sockets(*, fast=True):
    """Messages travel as values: tests/unit/peers/test_wire.py has their encoding."""
    with contextlib.ExitStack() as stack:
        stack.enter_context(mock.patch.multiple(streams, Caller=network.Caller, Listener=network.Listener))
        stack.enter_context(mock.patch.multiple(wire, encode=lambda one: one, decode=lambda one: one, GREETING=()))
        stack.enter_context(mock.patch.dict(runner_io.TASKS, {TcpCheck: checker.Attempts}))
        for patch in shortcuts.list_patches() if fast else ():
            stack.enter_context(patch)
        stack.callback(logging.disable, logging.root.manager.disable)
        logging.disable(logging.CRITICAL)
        yield


class Cluster(World):
    """Directors d1, d2, ... with falling priorities, all off."""

    machine_type = Machine
    floor = False
    """Whether the instance tracks the quorum of the service on port 80, which has a floor."""

    def __init__(
        self, seed, count, *, shared=False, preempt=True, pings=False, advert_int=1.0, linked=True, services=False
    ):
        super().__init__(seed)
        self.shared, self.preempt, self.pings, self.linked = shared, preempt, pings, linked
        for number in range(1, count + 1):
            own = {"name": f"d{number}", "priority": 220 - 40 * number, "source": packed(f"192.0.2.{number}")}
            addresses = (VIP, ROUTE_SOURCES[0], ROUTE)
            common = {"version": 3, "vrid": 51, "addresses": addresses, "linked": linked, "preempt": preempt}
            self.add(own["name"], Settings(advert_int=advert_int, **own, **common))
        self.keys, self.weights, self.reached = (dict.fromkeys(self.nodes, value) for value in (KEY, 1, 2))
        self.machines, self.listeners = {}, {}
        self.standbys = {name: {} for name in self.nodes}
        """The requests that each director has on its disk."""
        self.services, self.back_end = services, checker.BackEnd(self)
        self.watched = set()
        """The stopped VRRP processes that their parent can replace."""
        self.cut_off, self.deaf, self.unflooded, self.cut_links = set(), set(), set(), set()
        """Directors in another partition than the gateway; that receive nothing; that get no frames to the shared MAC
        address; pairs without a link."""
        self.neighbour = None
        """The gateway's entry for the address: a director's name, or SHARED_MAC."""
        self.split_until = -math.inf
        """Until then VRRP itself may have two masters."""
        self.connections, self.lost, self._count_opened, self._delayed = {}, [], 0, {}
        self.missed = set()
        """Directors and the connections that they lack after a partition that was too short to be noticed."""

    def boot(self, name):
        self.machines[name] = machine = self.machine_type(self, name)
        machine.start_peers()
        machine.start_vrrp()

    def kill(self, name):
        machine = self.machines.pop(name)
        machine.parent.alive = machine.vrrp.alive = machine.peers.loop.alive = False
        super().kill(name)

    # the VRRP process, as vrrp_process/routers.py joins its parts

    def give(self, name, event):
        machine = self.machines[name]
        if isinstance(event, AdvertReceived) and not event.priority:
            machine.mastership.on_resignation(name)
            event = replace(event, priority=machine.last_resort.interpret(machine.router, event.priority))
        if isinstance(event, (AdvertReceived, TimerExpired)):
            machine.returning.check_pause(name, self.now)
        before = self.routers[name].state
        super().give(name, event)
        if isinstance(event, AdvertReceived):
            machine.counters["advert_received"] += 1
            if event.priority < machine.router.priority:
                machine.returning.heard_lower(name)
        if machine.router.state is not before:
            machine.returning.moved({name: before})
            machine.shared.request_update()
            machine.send(messages.VrrpStates({name: machine.router.state.value}))

    def advertise(self, name):
        router = self.routers[name]
        if router.state is State.MASTER and not (router.farewells or router.settle_at):
            self._send(name, self.nodes[name], router.priority)

    def _execute(self, name, effect):
        if not isinstance(effect, (SetAddresses, RemoveAddresses, Announce)):
            super()._execute(name, effect)
        elif isinstance(effect, Announce):
            if not self.shared and VIP in effect.addresses:
                self.announce(name, name, effect.repeat)
        else:
            kernel, sets = self.machines[name].kernel, isinstance(effect, SetAddresses)
            kernel.has_route = sets and (kernel.has_route or ROUTE in effect.addresses)
            if not self.shared and VIP in effect.addresses:
                kernel.has_address = sets

    def _encode(self, name, priority):
        """Adverts travel as values: test_scenarios.py has their bytes."""
        settings = self.routers[name].settings
        return AdvertReceived(priority, settings.advert_int, settings.source)

    def _parse(self, _name, datagram):
        return datagram

    def _measure(self, until):
        """guarantees.py judges instead."""

    def on_yield(self, name):
        """A failure of the servers, whenever each director notices it, is no reason to yield."""
        self.back_end.yielded_at[name].append(self.now)
        is_outdated = self.machines[name].parent.stopped or self.now < self.machines[name].parent.resumed_at + 1.0
        if self.now - self.back_end.troubled_at[name] > checker.TIMEOUT + 1.0 and not is_outdated:
            raise BrokenGuaranteeError(f"needless: {name} yields at {self.now:.1f} without a fault of its own")

    # the network

    def _hears(self, one, other):
        cabled = self.nodes[one].linked and self.nodes[other].linked
        return cabled and other not in self.deaf and (one in self.cut_off) is (other in self.cut_off)

    def is_link_open(self, one, other):
        powered = one in self.machines and other in self.machines
        return (
            powered
            and self._hears(one, other)
            and self._hears(other, one)
            and not (self.cut_links and frozenset((one, other)) in self.cut_links)
        )

    def is_reachable(self, name):
        """From the gateway."""
        return name in self.machines and self.nodes[name].linked and name not in self.cut_off

    def announce(self, name, mac, repeat=1):
        if self.is_reachable(name) and self.random.random() >= self.loss**repeat:
            self.neighbour = mac
        for other, machine in self.machines.items():
            hears = other != name and machine.on_announcement and self._hears(name, other)
            if hears and self.random.random() >= self.loss**repeat:
                machine.vrrp.soon(functools.partial(machine.on_announcement, VIP, mac))

    def probe(self, name):
        """The kernel of each other host with the VIP replies."""
        asking = self.machines[name]
        for other, machine in self.machines.items():
            replies = other != name and machine.kernel.has_address
            if replies and self._hears(name, other) and self._hears(other, name) and self.random.random() >= self.loss:
                asking.vrrp.soon(functools.partial(asking.on_announcement, VIP, other))
        return True

    def send_beacon(self, sender, beacon):
        for name, machine in self.machines.items():
            arrives = name != sender and name not in self.unflooded and self._hears(sender, name)
            if arrives and machine.kernel.listener and self.random.random() >= self.loss:
                loop, on_beacon = machine.kernel.listener
                self.at(self.now + self.delay, lambda a=loop, b=on_beacon: a.run(lambda: b(sender.encode(), beacon)))

    # the clients

    def find_answering(self, cell, mac):
        """The directors that answer a client's frame to this MAC address."""
        if mac != SHARED_MAC:
            return [mac] if self.is_reachable(mac) and self.machines[mac].kernel.has_address else []
        flooded = (name for name in self.machines if self.is_reachable(name) and name not in self.unflooded)
        return [name for name in flooded if cell in self.machines[name].kernel.accepted]

    def are_all_answered(self, mac):
        if mac != SHARED_MAC:
            return bool(self.find_answering(0, mac))
        flooded = (name for name in self.machines if self.is_reachable(name) and name not in self.unflooded)
        return _cover_clients(*(self.machines[name].kernel.accepted for name in flooded))

    def check_answers(self):
        """No client is answered twice, unless plain VRRP could have two masters too."""
        if not self.shared or self.loss or self.deaf or self.now < self.split_until:
            return
        taken = {}
        for name, machine in self.machines.items():
            if self.is_reachable(name) and name not in self.unflooded:
                for other, cells in taken.items():
                    if cells & machine.kernel.accepted:
                        raise BrokenGuaranteeError(f"twice: {name} and {other} answer a client at {self.now:.3f}")
                taken[name] = machine.kernel.accepted

    def use_connections(self):
        """Open one more connection, and send a packet on each. `lost` gets those that are reset although another
        director has them.
        """
        self._count_opened += 1
        opened, cell = self._count_opened, CLIENTS[self._count_opened % len(CLIENTS)]
        for name in self.find_answering(cell, self.neighbour)[:1]:
            self.connections[opened], kernel = cell, self.machines[name].kernel
            kernel.connections.add(opened)
            self.at(self.now + SYNC_DELAY, lambda kernel=kernel: self._sync(kernel, opened))
        self.connections.pop(opened - 60, None)
        self._forget_unavailable()
        for number, cell in list(self.connections.items()):
            for name in self._find_receivers(number, cell):
                reset = self._is_reset(name, number) and self.connections.pop(number, None) is not None
                known = reset and any(number in each.kernel.connections for each in self.machines.values())
                if known and not self._is_unprotected(name, number):
                    self.lost.append((self.now, name))

    def _find_receivers(self, number, cell):
        """The directors that get a connection's packet; none if all know it."""
        for machine in self.machines.values():
            if number not in machine.kernel.connections:
                return self.find_answering(cell, self.neighbour)
        return ()

    def _forget_unavailable(self):
        """A limit in docs/guarantees.md: nobody knows that these were missed, so a director with them must stay."""
        for name, number in self.missed:
            having = (each for each in self.machines.values() if number in each.kernel.connections)
            if not any(self.is_link_open(name, each.name) and not each.peers.loop.stopped for each in having):
                self.connections.pop(number, None)

    def _is_unprotected(self, name, number):
        """A limit in docs/guarantees.md: the sync daemon has not sent it yet, and nft is still setting the filter."""
        is_young = (self._count_opened - number) * STEP <= SYNC_DELAY
        return is_young and self.now - self.machines[name].surprised_at < NFT_SECONDS + 0.002

    def _sync(self, kernel, number):
        if not self.is_reachable(kernel.name) or self.machines[kernel.name].kernel is not kernel:
            self.connections.pop(number, None)  # too young to be kept
        else:
            for name, machine in self.machines.items():
                if self._hears(kernel.name, name):
                    machine.kernel.connections.add(number)

    def _is_reset(self, name, number):
        kernel = self.machines[name].kernel
        if number in kernel.connections or TakeoverFilter in kernel.filters:
            return False
        return (
            PartitionGuard not in kernel.filters
            or self.now - self._delayed.setdefault((name, number), self.now) > DELAY
        )
