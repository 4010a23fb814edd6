# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated directors on two segments, with their real servers and clients."""

import contextlib
import itertools
import logging
import random
import tempfile
from typing import NamedTuple

from lvs_agent.ipvs.stats import STATE_BACKUP, STATE_MASTER
from lvs_agent.ipvs.table import Forward

from . import boundary
from .director import Director, read_config
from .files import VIP
from .kernel import find_interface
from .processes import START, Clock, running

SYNC_DELAY = 1.0
"""Seconds after which the kernel's sync daemon tells of a new connection."""
_LOGGERS = ("lvs-agent", "checker", "checks", "peers")


class Arrival(NamedTuple):
    """A director has set a virtual address."""

    time: float
    director: Director
    address: str
    has_filter: bool
    """Whether its takeover filter was set at that moment."""


class Advert(NamedTuple):
    time: float
    director: Director
    vrid: int
    priority: int


class _Log(logging.Handler):
    def __init__(self, cluster):
        super().__init__()
        self._cluster = cluster

    def emit(self, record):
        self._cluster.note(f"{running.process.director} {running.process.name}: {record.getMessage()}")


class Cluster:
    """A director for each text of a keepalived.conf. Use it in `with`, which starts them; an exception prints the log."""

    director_type = Director

    def __init__(self, *texts, seed=0, started=True, quiet=False):
        self._stack, self._is_started, self._is_quiet = contextlib.ExitStack(), started, quiet
        self.seed, self.random, self.clock = seed, random.Random(seed), Clock()
        self.folder = self._stack.enter_context(tempfile.TemporaryDirectory(prefix="lvs-directors-"))
        self.directors = [self.director_type(self, number, text) for number, text in enumerate(texts, 1)]
        self.descriptors, self._connection_numbers = [], itertools.count()
        self.log, self.arrivals, self.adverts = [], [], []
        self.delay, self.loss = 0.0005, 0.0
        self.neighbours = {}
        """By virtual address: the MAC address that clients and servers have for it."""
        self.gateways = {}
        """By NAT server: the virtual address by which it responds. Without one it responds to any director."""
        self.dns = {}
        """By name: a list of addresses, or a Response."""
        self.dead_servers = set()
        self.broken_paths = set()
        """Servers that pass their checks and fail their clients."""
        self.fails_with_vip = {}
        """By server: its checks fail on whoever holds this address."""
        self.blocked_calls = set()
        """(caller, called): a firewall drops the connections of the peer link that the first opens to the second."""

    def __enter__(self):
        self._stack.enter_context(boundary.replace_host())
        for logger in map(logging.getLogger, _LOGGERS):
            self._stack.callback(logger.setLevel, logger.level)
            self._stack.callback(vars(logger).update, dict(vars(logger)))
            logger.handlers, logger.filters, logger.propagate = [_Log(self)], [], False
            logger.setLevel(logging.INFO)
        if self._is_started:
            for director in self.directors:
                director.start()
        return self

    def __exit__(self, kind, *_error):
        with self._stack:
            if kind is not None and not self._is_quiet:
                print("\n".join(self.log))
            for director in self.directors:
                for process in director.processes.values():
                    process.discard()

    # time

    @property
    def now(self):
        """Seconds since the simulation began."""
        return self.clock.now - START

    def run(self, seconds):
        self.clock.advance(seconds)

    def run_until(self, condition, timeout=120.0, step=0.02):
        """Return the seconds until the condition held. Fail after the timeout."""
        began = self.now
        while not condition():
            assert self.now - began < timeout, f"not within {timeout:g} s"
            self.run(step)
        return self.now - began

    def note(self, text):
        self.log.append(f"{self.now:8.3f} {text}")

    # the network

    def cut_link(self, one, other):
        self.blocked_calls |= {(one, other), (other, one)}

    def restore_links(self):
        self.blocked_calls.clear()

    def loses_packet(self):
        return self.loss and self.random.random() < self.loss

    def can_send(self, sender, receiver, interface):
        if sender.is_cut_off is not receiver.is_cut_off or interface in receiver.deaf:
            return False
        return sender.is_attached(interface) and receiver.is_attached(interface)

    def can_connect(self, caller, called, interface):
        has_path = self.can_send(caller, called, interface) and self.can_send(called, caller, interface)
        return has_path and (caller, called) not in self.blocked_calls

    def list_receivers(self, sender, interface):
        others = (each for each in self.directors if each is not sender)
        return [each for each in others if self.can_send(sender, each, interface) and not self.loses_packet()]

    def announce(self, sender, interface, address, mac):
        if sender.is_reachable(interface) and not self.loses_packet():
            self.neighbours[address] = mac

    def check_answers(self):
        """Called when a director accepts other clients of a shared address."""

    def record_advert(self, director, datagram):
        self.adverts.append(Advert(self.now, director, datagram.payload[1], datagram.payload[2]))

    def record_arrival(self, director, address):
        self.arrivals.append(Arrival(self.now, director, address, director.kernel.has_takeover_filter(address)))

    # the clients

    def list_holders(self, address=VIP):
        return [director for director in self.directors if director.holds(address)]

    def list_arrivals(self, address=VIP, since=0.0):
        return [arrival for arrival in self.arrivals if arrival.address == address and arrival.time >= since]

    def find_receiver(self, address=VIP):
        """Return the holder that gets the packets to an address, or None. A wrong neighbour entry counts as expired."""
        interface = find_interface(address)
        holders = [each for each in self.list_holders(address) if each.is_reachable(interface)]
        return max(holders, key=lambda each: each.macs[interface] == self.neighbours.get(address), default=None)

    def list_served(self):
        """Return ADDRESS:PORT of each service in which every new request succeeds."""
        services = {f"{key.address}:{key.port}" for director in self.directors for key in director.kernel.services}
        return sorted(filter(self.is_served, services))

    def is_served(self, service):
        director = self.find_receiver(service.partition(":")[0])
        key = director and director.find_service(service)
        if not key:
            return False
        servers = [server for server in director.kernel.destinations[key].values() if server.weight]
        return bool(servers) and all(self.responds(director, key, server) for server in servers)

    def responds(self, director, key, server):
        if server.address in self.dead_servers | self.broken_paths or not director.reaches(server.address):
            return False
        if server.forward is not Forward.MASQ:
            return True
        if not director.forwards:
            return False
        for block in read_config(director.text).document.virtual_servers:
            if block.snat and (block.address, block.port) == (key.address, key.port):
                return "lvs_snat" not in director.lost_tables
        return server.address not in self.gateways or self.find_receiver(self.gateways[server.address]) is director

    def open_connections(self, count, address=VIP):
        """Return their numbers. A director can continue those in its `kernel.connections`."""
        numbers = set(itertools.islice(self._connection_numbers, count))
        kernel = self.find_receiver(address).kernel
        kernel.connections |= numbers
        self.clock.call_later(SYNC_DELAY, self._sync, kernel, numbers)
        return numbers

    def _sync(self, kernel, numbers):
        if kernel is kernel.director.kernel and STATE_MASTER in kernel.daemons:
            for director in self.list_receivers(kernel.director, kernel.daemons[STATE_MASTER].interface):
                if STATE_BACKUP in director.kernel.daemons:
                    director.kernel.connections |= numbers
