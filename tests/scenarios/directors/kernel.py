# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A director's kernel, and models of the agent's classes that read and change it. It has two interfaces, and IPv4 only."""

import errno
import json
import math
import socket
from types import SimpleNamespace

from lvs_agent.ipvs.diff import Verb
from lvs_agent.ipvs.failure import failure
from lvs_agent.ipvs.stats import STATE_BACKUP, Counters, DestinationStats, ServiceStats
from lvs_agent.ipvs.table import Entry
from lvs_agent.link import state as link
from lvs_agent.link.netlink_io import ALREADY_ABSENT, RefusedObject
from lvs_agent.peers import takeover_filter
from lvs_agent.peers.partition_filter import PartitionFilter
from lvs_agent.peers_process import exchange, moves_io, wire

from .processes import Descriptor, running

FRONT, BACK = "eth0", "eth1"
NETWORKS = {FRONT: "192.0.2.", BACK: "10.1.0."}
INDEXES = {FRONT: 2, BACK: 3}


def find_interface(address):
    return BACK if address.startswith("10.") else FRONT


class Kernel:
    """What outlasts the processes, until the power is cut."""

    def __init__(self, director):
        self.director = director
        self.addresses = {}
        """The virtual ones: link.Address by text."""
        self.routes = set()
        """Also rules."""
        self.services, self.destinations, self.daemons = {}, {}, {}
        self.last_weights = {}
        """As in ip_vs_ctl.c: a destination's first weight, or its latest other than 0."""
        self.busy_servers = set()
        """The addresses of those with an active connection."""
        self.connections = set()
        self.filters = {}
        """By class: the rules, and when they were set."""
        self._delayed = {}
        """By connection and by when the guard was set: when that saw its first reset."""
        self.listeners, self.advert_sockets, self.arp_listeners, self.monitors = {}, [], [], []
        self.share_table = self.beacon_socket = None

    def has_takeover_filter(self, address):
        rules, since = self.filters.get(takeover_filter.TakeoverFilter, (None, -math.inf))
        return self.director.cluster.clock.now - since < takeover_filter.LASTS and address in rules.addresses

    def resets(self, connection, address):
        """Take a packet of a connection, and return whether its client gets a reset."""
        if connection in self.connections:
            return False
        now, (guard, since) = self.director.cluster.now, self.filters.get(PartitionFilter, (None, None))
        is_guarded = guard is not None and address in guard.addresses
        if is_guarded and now - self._delayed.setdefault((connection, since), now) <= guard.delay:
            return False
        return not self.has_takeover_filter(address)

    def receive_arp(self, address, mac, *, is_reply=False):
        for listener in self.arp_listeners:
            if is_reply or not listener.only_replies:
                listener.deliver((address, mac))

    def describe_link(self, name):
        flags = link.IFF_UP | (0 if name in self.director.unplugged else link.IFF_RUNNING)
        return link.LinkSeen(INDEXES[name], name, flags, self.director.macs[name], 1500)

    def notify(self, message):
        for monitor in self.monitors:
            monitor.deliver(message)

    def add(self, thing):
        """Set an address, route or rule; return the errno, or 0."""
        if not isinstance(thing, link.Address):
            number = errno.EEXIST if thing in self.routes else 0
            self.routes.add(thing)
            return number
        text = socket.inet_ntoa(thing.address)
        if text in self.addresses:
            return errno.EEXIST
        self.addresses[text] = thing
        self.notify(_describe_address(thing, link.IFA_F_SECONDARY))
        self.director.cluster.record_arrival(self.director, text)
        return 0

    def remove(self, thing):
        """A route goes with its source address, and with the address by which it reaches its gateway."""
        if not isinstance(thing, link.Address):
            self.routes.discard(thing)
        elif self.addresses.pop(socket.inet_ntoa(thing.address), None):
            self.routes = {route for route in self.routes if not _needs(route, thing.address)}
            self.notify(link.AddressGone(INDEXES[thing.interface], thing.address, thing.prefixlen))


def _needs(route, address):
    networks = [hop.gateway[:3] for hop in getattr(route, "hops", ()) if hop.gateway]
    is_foreign = not socket.inet_ntoa(address).startswith(tuple(NETWORKS.values()))
    return getattr(route, "source", None) == address or (is_foreign and address[:3] in networks)


def _describe_address(address, flags):
    return link.AddressSeen(
        INDEXES[address.interface], link.KernelAddress(address.address, address.prefixlen, 0, flags)
    )


class Netlink(Descriptor):
    def apply(self, batch):
        failures = []
        for thing in batch.kernel_objects:
            if batch.tolerated == ALREADY_ABSENT:
                self.kernel.remove(thing)
            elif (number := self.kernel.add(thing)) and number not in batch.tolerated:
                failures.append(RefusedObject(thing, number))
        self.process.director.on_kernel_changed()
        return tuple(failures)


class Monitor(Descriptor):
    def __init__(self):
        super().__init__()
        self.kernel.monitors.append(self)

    def routes(self, *, enabled):
        pass

    def dump(self):
        messages = [self.kernel.describe_link(name) for name in INDEXES]
        for name, address in self.process.director.addresses.items():
            messages.append(_describe_address(link.Address(socket.inet_aton(address), 24, name), 0))
        return messages + [_describe_address(each, link.IFA_F_SECONDARY) for each in self.kernel.addresses.values()]

    def messages(self):
        return self.take_all()


class Ipvs:
    def __init__(self, **_options):
        self._kernel, self._director = running.process.kernel, running.process.director
        self._check_module()

    def __enter__(self):
        return self

    def __exit__(self, *_error):
        pass

    def close(self):
        pass

    def _check_module(self):
        if not self._director.has_ipvs:
            raise OSError(errno.ENOENT, "the kernel has no ip_vs")

    def dump(self, keys=None):
        self._check_module()
        services, destinations = self._kernel.services, self._kernel.destinations
        present = [key for key in services if keys is None or key in keys]
        return {key: Entry(services[key], tuple(destinations[key].values())) for key in present}

    def stats(self, keys=None):
        rows = []
        for entry in self.dump(keys).values():
            servers = tuple(
                DestinationStats(each, int(each.address in self._kernel.busy_servers), 0, 0, Counters())
                for each in entry.destinations
            )
            rows.append(ServiceStats(entry.service, Counters(), servers))
        return tuple(rows)

    def connections(self):
        return iter(())

    def apply(self, changes):
        self._check_module()
        failures = tuple(failure(change, number) for change in changes if (number := self._change(change)))
        self._director.on_kernel_changed()
        return failures

    def _change(self, change):
        """Return the errno, or 0."""
        services, destinations = self._kernel.services, self._kernel.destinations
        key, server = change.service.key, change.destination
        if change.verb is Verb.NEW_SERVICE:
            if f"{key.address}:{key.port}" in self._director.refused_services:
                return errno.ENOENT
            services[key], destinations[key] = change.service, {}
        elif key not in services:
            return errno.ESRCH
        elif change.verb is Verb.DEL_SERVICE:
            del services[key], destinations[key]
        elif server is None:
            services[key] = change.service
        elif change.verb is Verb.DEL_DEST:
            del destinations[key][server.key]
        else:
            assert (server.key in destinations[key]) is (change.verb is Verb.SET_DEST)
            destinations[key][server.key] = server
            if server.weight or change.verb is Verb.NEW_DEST:
                self._kernel.last_weights[key, server.key] = server.weight
        return 0

    def daemons(self):
        return tuple(self._kernel.daemons.values())

    def start_daemon(self, daemon):
        self._kernel.daemons[daemon.state] = daemon

    def stop_daemon(self, state):
        self._kernel.daemons.pop(state, None)


class Worker:
    """Each piece of work is a run of nft."""

    def __init__(self, loop):
        self._loop, self._pending = loop, []

    def run(self, work, done):
        self._pending.append((work, done))
        if len(self._pending) == 1:
            self._begin()

    def _begin(self):
        self._loop.wake(self, self._loop.now() + self._loop.process.director.nft_seconds, self._finish)

    def _finish(self, _now=0.0):
        work, done = self._pending.pop(0)
        if self._pending:
            self._begin()
        done(work())

    def close(self):
        while self._pending:
            self._finish()
        self._loop.cancel(self)


class MovesKernel:
    """No program of a simulated director has connections to a VIP, so there are none to finish."""

    def survey(self, vips, _networks):
        return moves_io.Survey({}, dict.fromkeys(vips, ()))

    def release(self, _addresses, _kept):
        pass

    def run_nft(self, _commands):
        return running.process.director.nft_error or ""

    def find_obstacle(self):
        return self.run_nft("")

    def has_lost_table(self):
        return False


def lacks_rules(_family, table, _count):
    return table in running.process.director.lost_tables


def change_table(_loop, _present, _wanted, done):
    """The models of clients do not see the tables that are set in this way."""
    done(running.process.director.nft_error or "")


class Rules:
    """The takeover filter or the partition guard."""

    def __init__(self):
        self._process, self._kind = running.process, None

    def set(self, wanted):
        if self._process.director.nft_error:
            return False
        self._kind = type(wanted)
        began = self._process.clock.now - self._process.director.nft_seconds  # its timeout may run from then
        self._process.kernel.filters[self._kind] = wanted, began
        return True

    def remove(self):
        self._process.kernel.filters.pop(self._kind, None)
        return True

    def is_lost(self, present):
        return isinstance(present, PartitionFilter) and PartitionFilter not in self._process.kernel.filters

    def remove_leftovers(self):
        self._process.kernel.filters.clear()


class Exchange(exchange.Exchange):
    """The agent's requests and rounds, with a set of numbers as the kernel's table of connections."""

    def __init__(self, loop):
        super().__init__(loop)
        self._kernel = loop.process.kernel
        self.receiver = SimpleNamespace(
            take=self._take,
            compare=self._compare,
            retire_leftovers=lambda *_answer: None,  # these connections have no states
            when_in=loop.afterwards,
            close=tuple,
            resent_count=0,
            active_at=-math.inf,
        )

    def _take(self, datagram, _receipt=None):
        self._kernel.connections.update(json.loads(datagram))

    def _compare(self, datagrams, done, _asked_at):
        for datagram in datagrams:
            self._take(datagram)
        done(0)

    def find_daemon(self):
        self._daemon = self._kernel.daemons.get(STATE_BACKUP)
        return -1 if self._daemon is None else self._daemon.syncid

    def give(self, stream, _syncid, **_options):
        if not self._kernel.director.has_ipvs:
            stream.send(wire.encode(wire.Refused("its table is out of reach")))
            return
        new = sorted(self._kernel.connections - self.givers.get(stream, set()))
        self.givers[stream] = set(self._kernel.connections)
        director = self._kernel.director
        director.table_reads.append(director.cluster.now)
        self._loop.wake(object(), self._loop.now() + director.table_seconds, lambda _now: self._send_table(stream, new))

    def give_copies(self, stream, _syncid):
        if self._kernel.director.has_ipvs:
            stream.send(wire.encode(wire.Copies(json.dumps(sorted(self._kernel.connections)).encode())))

    def _send_table(self, stream, new):
        if new:
            stream.send(wire.encode(wire.Datagram(json.dumps(new).encode())))
        stream.send(wire.encode(wire.EndOfConnections(len(new))))
