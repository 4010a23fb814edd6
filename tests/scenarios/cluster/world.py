# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The directors on their segment, with a gateway and its clients."""

from __future__ import annotations

import functools
import math
import shutil
import signal
from dataclasses import replace
from unittest import mock

from lvs_agent.peers.ability import Health
from lvs_agent.peers_process import wire

from ..directors.cluster import SYNC_DELAY, Cluster
from ..directors.director import Director
from ..directors.files import VIP
from ..directors.kernel import FRONT
from ..directors.processes import START, running
from . import shortcuts
from .site import POOLS, SERVERS, Site, write_file

SHARED_MAC = "shared"
NFT_SECONDS, CALL_TIME, WIRE_DELAY = 0.02, 0.2, 0.001
CLIENTS = range(0, 8192, 331)
"""The cells of the clients that are watched."""
STEP = 0.5
"""Seconds between two looks of the clients."""


@functools.lru_cache(maxsize=4096)
def _cover_clients(*parts):
    return all(any(cell in part for part in parts) for cell in CLIENTS)


class BrokenGuaranteeError(AssertionError):
    """The first word names the guarantee."""


class Machine(Director):
    """A director with the one instance of its site. Its wall clock is wrong by up to a day."""

    def __init__(self, world, number, text):
        super().__init__(world, number, text)
        self.number, self.site = number, world.site
        self.epoch += self.random.uniform(-86400, 86400)
        self.is_refused = False
        """By the provider's API."""
        self.troubled_at = -math.inf
        """When a fault of its own last made a check fail, or kept it from forwarding."""
        self.flapped_at = -math.inf
        """When it last reported a service as flapping."""
        self.surprised_at = -math.inf
        """When it last set the VIP that no other director had."""

    def edit_file(self, **changes):
        self.site = replace(self.site, **changes)
        self.text = write_file(self.site, self.number)
        if self.is_running:
            self.kill("parent", signal.SIGHUP)

    def reaches(self, server):
        cuts = self.cluster.cut_paths
        return (
            self.is_reachable() and super().reaches(server) and not any(cut[1:] == (self.name, server) for cut in cuts)
        )

    def can_check(self, server):
        if server in SERVERS and not self.reaches(server):
            self.troubled_at = self.cluster.now
        return self.reaches(server)

    def run_script(self, job):
        """A call of the provider's API takes effect even if it is cancelled."""
        if job.keyword not in ("acquire", "verify"):
            return super().run_script(job)
        assert self.holds(VIP), "only a master runs a command"
        if self.is_refused:
            return CALL_TIME, 2, ""
        if job.keyword == "verify":
            return CALL_TIME, int(self.cluster.target != self.name), ""
        self.cluster.clock.call_later(CALL_TIME, setattr, self.cluster, "target", self.name)
        return CALL_TIME, 0, ""

    def is_stuck(self, *names):
        return any(process is None or process.is_stopped for process in map(self.find_process, names))

    @property
    def accepted(self):
        """The cells whose frames to the shared MAC address are answered."""
        table, listener = self.kernel.share_table, self.kernel.beacon_socket
        if table and listener and listener.is_open and self.holds(VIP) and table.expires_at > self.cluster.clock.now:
            return table.cells
        return frozenset()

    @property
    def mac(self):
        """What its ARP replies name."""
        table = self.kernel.share_table
        return self.name if table is None or table.has_own_mac else SHARED_MAC

    def list_servable(self):
        """Return the ports whose clients it could serve."""
        if not (self.forwards or self.site.shared):
            return set()
        usable = {server for server in SERVERS if server not in self.cluster.dead_servers and self.reaches(server)}
        usable -= {server for kind, server in self.read_settings() if kind == "drain"}
        return {port for port, servers in POOLS.items() if usable.intersection(servers)}

    # the status

    @property
    def instance(self):
        absent = {"state": "INIT", "effective_priority": 0, "priority_reasons": []}
        return (self.peek("vrrp") or {}).get("instances", {}).get("V", absent)

    @property
    def state(self):
        return self.instance["state"]

    @property
    def asked(self):
        """The operator's request: standby, takeover or None."""
        return (self.peek("vrrp") or {}).get("mastership", {}).get("V", {}).get("asked")

    def list_codes(self, child):
        return [problem.code for problem in self.peek(child, "problems") or ()]

    def read_settings(self):
        """Return what is in force: by ("drain", server) the seconds until its cut, by ("weight", server) the weight."""
        status = self.peek("checker") or {}
        settings = {("weight", row["server"]): row["weight"] for row in status.get("weights", ())}
        for row in status.get("drains", ()):
            settings["drain", row["server"]] = round(row["deadline"] - row["since"]) if row["deadline"] else "uncut"
        return settings


class DeadServers:
    """Those that fail for every director."""

    def __init__(self, clock):
        self._clock = clock
        self.causes = set()
        """(the fault's identity, server)."""
        self.flapping = {}
        """By server: the seconds for which it is up and down in turn."""

    def __contains__(self, server):
        period = self.flapping.get(server)
        return any(each == server for _fault, each in self.causes) or bool(period and self._clock.now // period % 2)


class World(Cluster):
    """Directors d1, d2, ... with falling priorities. The options are the fields of a Site."""

    director_type = Machine

    def __init__(self, seed, count, *, fast=True, started=True, quiet=False, **options):
        self.site, self._is_fast = Site(count, **options), fast
        texts = [write_file(self.site, number) for number in range(1, count + 1)]
        super().__init__(*texts, seed=seed, started=started, quiet=quiet)
        self.nodes = {director.name: director for director in self.directors}
        self.delay, self.dead_servers = WIRE_DELAY, DeadServers(self.clock)
        self._names = {director.macs[FRONT]: director.name for director in self.directors}
        self.cut_paths = set()
        """(the fault's identity, director, server)."""
        self.target = ""
        """The director to which the provider sends the VIP."""
        self.commands = []
        """The operator's drains and weights: the key, the setting, and whether that director knew all earlier ones."""
        self.split_until = -math.inf
        """Until then VRRP itself may have two masters."""
        self.connections, self.lost, self._count_opened = {}, [], 0
        self.missed = set()
        """Directors and the connections that they lack after a partition that was too short to be noticed."""

    def __enter__(self):
        super().__enter__()
        self._stack.enter_context(shortcuts.shorten_demotions())
        if self._is_fast:
            self._stack.enter_context(shortcuts.take_shortcuts())
        self._stack.enter_context(mock.patch.object(wire, "encode", functools.partial(self._tap_link, wire.encode)))
        return self

    def _tap_link(self, encode, message):
        if (
            isinstance(message, wire.Report)
            and message.ability
            and Health.FLAPPING in message.ability.services.values()
        ):
            running.process.director.flapped_at = self.now
        return encode(message)

    def at(self, when, call):
        self.clock.call_at(START + when, call)

    @property
    def machines(self):
        """Those with power."""
        return {name: each for name, each in self.nodes.items() if each.is_powered}

    def list_reachable(self):
        """From the gateway."""
        return [each for each in self.directors if each.is_reachable()]

    def list_masters(self):
        return [each.name for each in self.directors if each.state == "MASTER"]

    def reinstall(self, name):
        self.nodes[name].cut_power()
        shutil.rmtree(self.nodes[name].disk)
        self.nodes[name].start()

    def read_settings(self):
        return {name: machine.read_settings() for name, machine in self.machines.items()}

    # the network

    @property
    def neighbour(self):
        """The gateway's entry for the address: a director's name, SHARED_MAC or None."""
        mac = self.neighbours.get(VIP)
        return mac and self._names.get(mac, SHARED_MAC)

    @property
    def is_lossy(self):
        return self.loss or any(each.deaf for each in self.directors)

    def is_link_open(self, one, other):
        return self.can_connect(one, other, FRONT) and one.site.key == other.site.key

    def record_arrival(self, director, address):
        super().record_arrival(director, address)
        if address == VIP and [each for each in self.list_reachable() if each.holds(VIP)] == [director]:
            director.surprised_at = self.now

    # the clients

    def _list_flooded(self):
        return [each for each in self.directors if each.is_flooded and each.is_reachable()]

    def find_answering(self, cell, mac):
        """The directors that answer a client's frame to this MAC address."""
        if mac != SHARED_MAC:
            return [mac] if mac and self.nodes[mac].is_reachable() and self.nodes[mac].holds(VIP) else []
        return [each.name for each in self._list_flooded() if cell in each.accepted]

    def find_serving(self):
        return {name for cell in CLIENTS for name in self.find_answering(cell, self.neighbour)}

    def are_all_answered(self, mac):
        if mac != SHARED_MAC:
            return bool(self.find_answering(0, mac))
        return _cover_clients(*(each.accepted for each in self._list_flooded()))

    def check_answers(self):
        """No client is answered twice, unless plain VRRP could have two masters too."""
        if not self.site.shared or self.is_lossy or self.now < self.split_until:
            return
        taken = {}
        for machine in self._list_flooded():
            accepted = machine.accepted
            for other, cells in taken.items():
                if cells & accepted:
                    raise BrokenGuaranteeError(f"twice: {machine} and {other} answer a client at {self.now:.3f}")
            taken[machine] = accepted

    def use_connections(self):
        """Open one more connection, and send a packet on each. `lost` gets those that are reset although another
        director has them.
        """
        self._count_opened += 1
        opened, cell = self._count_opened, CLIENTS[self._count_opened % len(CLIENTS)]
        for name in self.find_answering(cell, self.neighbour)[:1]:
            self.connections[opened], kernel = cell, self.machines[name].kernel
            kernel.connections.add(opened)
            self.clock.call_later(SYNC_DELAY, self._sync_or_forget, kernel, opened)
        self.connections.pop(opened - 60, None)
        self._forget_unavailable()
        for number, cell in list(self.connections.items()):
            for name in self._find_receivers(number, cell):
                reset = (
                    self.machines[name].kernel.resets(number, VIP) and self.connections.pop(number, None) is not None
                )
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
        """A limit in docs/failover.md: nobody knows that these were missed, so a director with them must stay."""
        for name, number in self.missed:
            having = (each for each in self.machines.values() if number in each.kernel.connections)
            if not any(self.is_link_open(self.nodes[name], each) and not each.is_stuck("peers") for each in having):
                self.connections.pop(number, None)

    def _is_unprotected(self, name, number):
        """A limit in docs/failover.md: the sync daemon has not sent it yet, and nft is still setting the filter."""
        is_young = (self._count_opened - number) * STEP <= SYNC_DELAY
        return is_young and self.now - self.machines[name].surprised_at < NFT_SECONDS + 0.002

    def _sync_or_forget(self, kernel, number):
        if kernel.director.is_reachable() and kernel.director.kernel is kernel:
            self._sync(kernel, {number})
        else:
            self.connections.pop(number, None)  # too young to be kept
