# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One director: a model of its kernel, and the agent's processes on it.

Long because it stands in for the kernel and the parent towards every process.
"""

from __future__ import annotations

import math
from collections import Counter
from dataclasses import replace
from types import SimpleNamespace

from lvs_agent.fault_cause import Cause, CauseKind
from lvs_agent.ipc import messages
from lvs_agent.link.state import Address
from lvs_agent.parent import watchdog
from lvs_agent.peers.ability import Health
from lvs_agent.peers.partition_guard import PartitionGuard
from lvs_agent.peers.takeover_filter import TakeoverFilter
from lvs_agent.peers_process import nodes_io, wire
from lvs_agent.peers_process.directors import Directors, Host
from lvs_agent.peers_process.exchange import Exchange
from lvs_agent.peers_process.streams import Streams
from lvs_agent.plan.peers import Plan
from lvs_agent.plan.process import PEER_WAIT
from lvs_agent.plan.shares import SharedRouter
from lvs_agent.plan.units import Units
from lvs_agent.shares.rules import LEASE, Rules
from lvs_agent.system import liveness
from lvs_agent.vrrp.events import ConfigChanged, PriorityChanged, Resume, Shutdown, Startup
from lvs_agent.vrrp.router import State, create
from lvs_agent.vrrp_process.last_resort import LastResort
from lvs_agent.vrrp_process.mastership import Mastership, Ports
from lvs_agent.vrrp_process.planned_standby import PlannedStandby
from lvs_agent.vrrp_process.refresh import Refresh
from lvs_agent.vrrp_process.returning import Returning
from lvs_agent.vrrp_process.shared_addresses import SharedAddresses

from .checker import TRACKED_SERVICE, Checker
from .network import Line, Process

VIP, SHARED_MAC, KEY = "192.0.2.80", "shared", b"key"
ROUTE, ROUTE_SOURCES = "a route", ("an address", "another address")
"""A virtual route, and the virtual addresses of which it needs one: the kernel removes it with the address."""
NFT_SECONDS = 0.02
START_SECONDS = 0.3
"""From the death of the VRRP process until the next one serves."""


class Kernel:
    """What outlasts the processes, with the methods of the peers process's Kernel and the VRRP process's PlainService."""

    def __init__(self, world, name):
        self.world, self.name = world, name
        self.has_address, self.cells, self.lease = False, None, -math.inf
        self.nft_seconds, self.has_own_mac, self.has_route, self.has_ipvs = NFT_SECONDS, False, False, True
        self.listener, self.nft_error, self.connections, self.filters = None, "", set(), set()

    @property
    def accepted(self):
        """The cells whose frames to the shared MAC address are answered."""
        listens = self.listener is not None and self.listener[0].alive
        return (
            self.cells if self.cells and listens and self.has_address and self.lease > self.world.now else frozenset()
        )

    @property
    def mac(self):
        """What its ARP replies name."""
        return self.name if self.cells is None or self.has_own_mac else SHARED_MAC

    def listen(self, _one, on_beacon):
        self.listener = self.world.machines[self.name].peers.loop, on_beacon
        return ""

    def stop_listening(self, _one):
        self.listener = None

    def send_beacon(self, _one, beacon):
        self.world.send_beacon(self.name, beacon)

    def announce(self, _one, *, own_mac):
        self.world.announce(self.name, self.name if own_mac else SHARED_MAC)

    def select_mac(self, _one, *, own):
        self.has_own_mac = own
        return "nftables: No such file or directory" if self.cells is None else ""

    def probe(self, _one, done):
        self.worker.run(lambda: self.nft_error, done)

    def install(self, _one, done):
        def work():
            if not self.nft_error:
                self.cells, self.lease, self.has_own_mac = frozenset(), -math.inf, False
            return self.nft_error

        self.worker.run(work, done)

    def close(self):
        self.worker.close()

    def accept(self, one, cells):
        if self.cells is None:
            return "nftables: No such file or directory"
        before, self.cells = self.cells, cells
        if cells is not before:
            self.world.check_answers()
        return ""

    def renew(self, _one):
        if self.cells is None:
            return "nftables: No such file or directory"
        before, self.lease, self.has_address = self.accepted, self.world.now + LEASE, True
        if self.accepted is not before:
            self.world.check_answers()
        return ""

    def leave(self, one, addresses):
        self.release(addresses, "", 0)
        self.delete_rules(one)

    def find_name(self, _peers):
        return self.name

    def delete_rules(self, _one):
        self.cells = None

    def serve(self, _one, _router):
        self.has_address = True
        self.world.check_answers()
        self.world.announce(self.name, self.name)
        return ""

    def release(self, addresses, _interface, _index):
        self.has_address = self.has_address and not addresses


class Worker:
    """Each piece of work is a run of nft."""

    def __init__(self, loop, kernel):
        self._loop, self._kernel, self._pending = loop, kernel, []

    def run(self, work, done):
        self._pending.append((work, done))
        if len(self._pending) == 1:
            self._begin()

    def _begin(self):
        self._loop.wake(self, self._loop.now() + self._kernel.nft_seconds, self._finish)

    def _finish(self, _now=0.0):
        work, done = self._pending.pop(0)
        if self._pending:
            self._begin()
        done(work())

    def close(self):
        while self._pending:
            self._finish()


class Filter:
    def __init__(self, kernel):
        self._kernel, self._kind = kernel, None

    def set(self, wanted):
        self._kind = type(wanted)
        if not self._kernel.nft_error:
            self._kernel.filters.add(self._kind)
        return not self._kernel.nft_error

    def remove(self):
        self._kernel.filters.discard(self._kind)
        return True

    def remove_leftovers(self, *_kinds):
        self._kernel.filters -= {PartitionGuard, TakeoverFilter}


class Transfer(Exchange):
    """The agent's requests and rounds, with a set of numbers as the kernel's table."""

    def __init__(self, loop, kernel):
        super().__init__(loop)
        self._kernel, self._daemon = kernel, SimpleNamespace(syncid=7)
        self.receiver = SimpleNamespace(
            take=self._take, compare=self._compare, when_in=loop.soon, close=tuple, resent_count=0
        )
        self.receiver.active_at = -math.inf

    def _take(self, datagram, _receipt):
        self._kernel.connections |= datagram

    def _compare(self, datagrams, done):
        self._kernel.connections.update(*datagrams)
        done(0)

    def find_daemon(self):
        return 7

    def give(self, stream, _syncid, *, whole):
        new = frozenset(self._kernel.connections - self.givers.get(stream, frozenset()))
        self.givers[stream] = frozenset(self._kernel.connections)
        stream.send(wire.Datagram(new))
        stream.send(wire.EndOfConnections(len(new)))

    def give_sample(self, _stream):
        pass


class Machine:
    """A host that has just booted. It is also the VirtualRouter that the VRRP process's parts look at."""

    def __init__(self, world, name):
        self.world, self.name, self.kernel = world, name, Kernel(world, name)
        self.vrrp = self.peers = self.on_announcement = None
        self.counters, self.place = Counter(), SimpleNamespace(index=1)
        self.plan = SimpleNamespace(name=name, addresses=(), settings=world.nodes[name].settings, refreshes=True)
        self.announcements = SimpleNamespace(macs={VIP: name}, families=(4,), probe=lambda *_vip: world.probe(name))
        self._requests, self._impairment = world.standbys[name], ""
        self.lines = Line(), Line()
        self.lines[0].other, self.lines[1].other = self.lines[1], self.lines[0]
        self.parent = self._make_process()
        self._health, self.decision = {}, messages.Yielding({}, frozenset(), {})
        self._is_yielding = False
        """By the last decision that was sent. A stuck parent has an older one."""
        self.checker = Checker(self, self.parent) if world.services else None
        """It shares the parent's process, and so its faults."""
        self.surprised_at = self._permitted_at = -math.inf
        """When it last became master without the permission of a return, and when it last got that permission."""
        self.settled_at = world.now + world.random.uniform(0, 3)

    @property
    def router(self):
        return self.world.routers[self.name]

    def _make_process(self):
        process = Process(self.world)
        process.host = self.name
        return process

    def _plan_shares(self):
        interval, rules = self.world.nodes[self.name].settings.advert_int, Rules(51, "eth0", (VIP,))
        address = Address(b"\xc0\x00\x02\x50", 32, "eth0")
        one = SharedRouter(self.name, self.world.weights[self.name], 4 * interval + 3, rules, (address,), interval)
        return (one,) if self.world.shared else ()

    def start_vrrp(self):
        """Start the process, or replace it."""
        world, routers = self.world, {self.name: self}
        resumes = self.name in world.routers and self.router.state is State.MASTER
        if self.vrrp:
            self.vrrp.alive = False
        self.vrrp, node = self._make_process(), world.nodes[self.name]
        node.alive, node.paused, node.waiting, self.on_announcement = True, False, [], None
        world.routers[self.name] = replace(
            create(node.settings), faults=frozenset(() if node.linked else {Cause(CauseKind.INTERFACE_DOWN, "eth0")})
        )
        self.returning = Returning(self.vrrp, routers, world.give, self.send)
        self.returning.wait = PEER_WAIT if world.linked else 0.0
        ports = Ports(routers, dict, lambda name: (name,), world.give, self.send, self.returning.on_operator_request)
        ports = replace(
            ports, return_from_standby=self.returning.return_from_standby, is_returning=self.returning.is_delayed
        )
        self.returning.is_requested = self.is_requested
        self.mastership = Mastership(self.vrrp, ports)
        self.mastership.resume(self._requests)
        self.standby = PlannedStandby(self.mastership, lambda: bool(self.returning.wait))
        self.last_resort = LastResort(
            self.vrrp, routers, ports.members, world.give, self.is_requested, self._on_ability_changed
        )
        self.last_resort.on_yielding = lambda _name: self._on_ability_changed()
        self.mastership.explain_unfit = lambda name: self.last_resort.decision.unfit.get(name, "")
        self.mastership.is_failing_open = lambda name: name in self.last_resort.failing_open
        self.last_resort.report("checker", self._impairment)
        self.last_resort.follow(self.decision)
        self._track_quorum()
        if not world.shared:
            Refresh(self.vrrp, routers, self, lambda _router: world.announce(self.name, self.name))
        self.shared = SharedAddresses(self.vrrp, routers, self.lines[0], self.kernel)
        self.shared.configure(self._plan_shares())
        self.mastership.begin(self.name)
        if not resumes:
            self.returning.hold(self.name)
        world.give(self.name, Resume() if resumes else Startup())

    def listen(self, _family, on_announcement):
        self.on_announcement = on_announcement
        return True

    def is_requested(self, name):
        return name in self.mastership.mastership_requests

    def _find_priority(self):
        return self.last_resort.limit(self, self.plan.settings.priority)

    def _on_ability_changed(self):
        if self._find_priority() != self.router.own:
            self.world.give(self.name, PriorityChanged(self._find_priority()))
        if not self.last_resort.yields(self.name) and self.router.state is State.BACKUP:
            self.returning.hold(self.name)

    def _track_quorum(self):
        fails_open = self.world.floor and self._health.get(TRACKED_SERVICE) is Health.DOWN
        self.last_resort.set_failing_open({self.name: "floor"} if fails_open else {})

    def set_ipvs(self, *, present):
        """The checker finds it out, and the parent tells the other processes."""
        self.kernel.has_ipvs = present
        self.send(messages.Impaired("" if present else "no ip_vs"))

    def reload_vrrp(self):
        """A reload replaces the address that the route needs. Guarantee 6: it moves nothing."""
        node = self.world.nodes[self.name]
        source = next(each for each in ROUTE_SOURCES if each not in node.settings.addresses)
        node.settings = replace(node.settings, addresses=(VIP, source, ROUTE))
        before = self.router.state
        self.world.give(self.name, ConfigChanged(node.settings, self._find_priority()))
        return self.router.state is before

    def watch_vrrp(self, process, silence=liveness.Silence()):  # noqa: B008 - immutable
        """The parent's watchdog, from the ping that this process leaves unanswered."""
        if process is not self.vrrp or not (process.alive and process.stopped):
            return
        child = SimpleNamespace(leaving=False, is_loading=False, kind=SimpleNamespace(advertises=True))
        silence = liveness.observe(silence, liveness.Sample("T", 0.0), watchdog.SAMPLE_INTERVAL)
        if liveness.diagnose(silence, watchdog.choose_limits(child, self.plan.settings.advert_int)):
            process.alive = False
            self.parent.wake("respawn", self.world.now + START_SECONDS, lambda _now: self.start_vrrp())
        else:
            due = self.world.now + watchdog.SAMPLE_INTERVAL
            self.parent.wake("watchdog", due, lambda _now: self.watch_vrrp(process, silence))

    def start_peers(self):
        """Start the process, or replace it."""
        self.kill_peers()
        world, loop = self.world, self._make_process()
        nodes = SimpleNamespace(since=world.now + nodes_io.LATELY, configure=len, close=tuple)
        nodes.reached = lambda: world.reached[self.name]
        kernel = self.kernel
        kernel.worker = Worker(loop, kernel)
        host = Host(Streams(loop), Transfer(loop, kernel), nodes, kernel, lambda: Filter(kernel), Worker(loop, kernel))
        self.peers = Directors(loop, self.send, self.lines[1], host, self._plan_link())
        self.peers.comparison.resume(self.decision)
        self.peers.comparison.on_health(self._health)
        self.reload()
        self.peers.sharing.on_impaired(self._impairment)
        self.peers.on_requests(self._requests)
        if self.name in world.routers:
            self.send(messages.VrrpStates({self.name: self.router.state.value}))
            self.send(messages.MastershipRequests(dict(self.mastership.mastership_requests)))

    def kill_peers(self):
        if self.peers:
            self.peers.loop.alive = False

    def stop_peers(self):
        if self.peers.loop.alive and not self.peers.loop.stopped:
            self.peers.close()
        self.kill_peers()

    def stop(self):
        """A graceful stop of the agent."""
        self.stop_peers()
        self.world.give(self.name, Shutdown())
        self.shared.close()

    def reload(self):
        peers = self.peers
        peers.loop.run(lambda: peers.configure(self._plan_link()))

    def _plan_link(self):
        world = self.world
        return Plan(
            tuple((other, 1) for other in world.nodes if other != self.name and world.linked),
            1,
            world.keys[self.name],
            "same",
            checked=True,
            quiet=TakeoverFilter((VIP,)),
            syncs=True,
            nodes=(("a",), ("b",)) if world.pings else (),
            shared=self._plan_shares(),
            routers=() if world.shared else ((self.name, "51"),),
            key_error="" if world.keys[self.name] else "no such file",
            compared=self.checker.units if self.checker else Units(),
        )

    def send(self, message):
        """Through the parent."""
        if isinstance(message, messages.Yielding) and bool(message.instances) is not self._is_yielding:
            self._is_yielding = not self._is_yielding
            if self._is_yielding:
                self.world.on_yield(self.name)
            else:
                self.world.back_end.released_at = self.world.now
        if isinstance(message, messages.Returned) and message.switch:
            self._permitted_at = self.world.now
        elif message == messages.VrrpStates({self.name: "MASTER"}) and self.world.now - self._permitted_at > 2:
            self.surprised_at = self.world.now
        self.parent.soon(lambda: self._relay(message))

    def _relay_comparison(self, message):
        """Return whether the message was one between the checker and the others."""
        peers, kind = self.peers, type(message)
        if kind is messages.AskSettled:
            self.checker.examiner.answer_settled(message)
        elif kind is messages.Examine:
            self.checker.examiner.examine(message)
        elif kind is messages.Settled:
            peers.loop.soon(lambda: peers.on_settled(settled=message.settled))
        elif kind is messages.Examined:
            peers.loop.soon(lambda: peers.comparison.on_examined(message))
        elif kind is messages.ServiceHealth:
            self._health = message.services
            if self.world.floor:
                self.vrrp.soon(self._track_quorum)
            peers.loop.soon(lambda: peers.comparison.on_health(message.services))
        elif kind is messages.Yielding:
            self.decision = message
            self.vrrp.soon(lambda: self.last_resort.follow(message))
        else:
            return False
        return True

    def _relay(self, message):
        peers, kind = self.peers, type(message)
        if self.checker and self._relay_comparison(message):
            return
        if kind is messages.MastershipRequests:
            self._requests = message.requests
            self.world.standbys[self.name] = {name: one for name, one in self._requests.items() if one[0] == "standby"}
        elif kind is messages.Impaired:
            self._impairment = message.reason
            peers.loop.soon(lambda: peers.sharing.on_impaired(message.reason))
        to_peers = {
            messages.VrrpStates: lambda: peers.on_states(message.states),
            messages.Returning: peers.on_returning,
            messages.TakingOver: peers.on_taking_over,
            messages.PrepareStandby: lambda: peers.prepare_standby(message),
            messages.AskSettled: lambda: peers.on_settled(settled=self.world.now >= self.settled_at),
            messages.MastershipRequests: lambda: peers.on_requests(message.requests),
        }
        to_vrrp = {
            messages.Returned: lambda: self.returning.returned(switch=message.switch, held_back=message.held_back),
            messages.ExtendReturn: lambda: self.returning.extend(message.routers),
            messages.GiveWay: lambda: self.returning.give_way(gives=message.gives),
            messages.Advertise: lambda: self.world.advertise(self.name),
            messages.Announce: lambda: self.router.state is State.MASTER and self.world.announce(self.name, self.name),
            messages.StandbyPrepared: lambda: self.standby.on_prepared(message),
            messages.Answer: tuple,
            messages.Impaired: lambda: self.last_resort.report("checker", message.reason),
        }
        if kind in to_peers:
            peers.loop.soon(to_peers[kind])
        else:
            self.vrrp.soon(to_vrrp[kind])
