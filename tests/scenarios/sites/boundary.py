# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Connects the agent to the applications and clients of a site, in place of the models of directors/boundary.py."""

import contextlib
import errno
import math
import socket
import struct
from collections import Counter

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe import (
    paths_io,
    rounds_io,
    wire_io,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health import host_io

from lvs_agent.checker_process import resets_io
from lvs_agent.checks import runner_io
from lvs_agent.ipvs import connections as ipvs_connections
from lvs_agent.ipvs.netlink_io import CONNECTIONS
from lvs_agent.ipvs.stats import Counters, DestinationStats, ServiceStats
from lvs_agent.link import connections, connections_io, listeners_io
from lvs_agent.peers_process import moves_io
from lvs_agent.system import addresses_io

from ..directors import boundary, kernel, requests, servers, sockets
from ..directors.files import VIP
from ..directors.kernel import FRONT
from ..directors.processes import Descriptor, running
from .applications import LOOPBACK
from .networks import ACTIVE_STATES
from .requesters import Attempts, DirectTransport, WireTransport, Worker, is_port_open
from .sites import PORT

_PACKED_VIP = socket.inet_aton(VIP)
_HEADERS = struct.Struct("!B11x4s4sHHIIBB6x")
"""Of IPv4 and TCP: the version, both addresses and ports, both numbers, the offset and the flags."""
_measure = rounds_io.measure


def _list_addresses():
    host = running.process.director
    addresses = {LOOPBACK: {"lo"}, **{address: {name} for name, address in host.addresses.items()}}
    return {**addresses, **{address: {FRONT} for address in host.kernel.addresses}}


def _list_listeners(port, *, is_udp):
    application = running.process.director.application
    if is_udp or port != PORT or application is None or not application.is_running:
        return []
    return [listeners_io.Listener("0.0.0.0" if application.listens_on(LOOPBACK) else VIP, application.waiting)]


def _read_listeners(protocol):
    return [(each.address, PORT) for each in _list_listeners(PORT, is_udp=protocol == "udp")]


class _MovesKernel(kernel.MovesKernel):
    def __init__(self):
        self._host, self._network = running.process.director, running.process.cluster
        self._listed = {}

    def survey(self, vips, _networks):
        now, rows = self._network.clock.now, []
        for each in sorted(self._host.application.connections, key=lambda each: each.port):
            listed = connections.Connection(_PACKED_VIP, PORT, socket.inet_aton(each.source), each.port)
            request_age, response_age = now - each.asked_at, now - each.responded_at
            idleness = response_age if each.has_unread_data else min(request_age, response_age)
            is_unread = each.has_unread_data and each.responded_at > each.opened_at
            activity = True, now - each.heard_at, idleness, request_age, response_age, is_unread
            rows.append((listed, connections.Activity(*activity[: len(connections.Activity._fields)])))
            self._listed[listed] = each
        addresses = {socket.inet_aton(address): names for address, names in _list_addresses().items()}
        return moves_io.Survey(addresses, dict.fromkeys(vips, rows))

    def retain(self, _vips):
        self._host.retains_vip = True
        return {}

    def release(self, _addresses, _kept):
        self._host.retains_vip = False

    def destroy(self, listed):
        for each in listed:
            self._network.abort(self._listed[each])

    def tickle(self, listed):
        for each in listed:
            self._network.tickle(self._listed[each])
        return ""

    def run_nft(self, commands):
        self._host.run_nft(commands)
        return ""


# the kernel of a load balancer


class HostFiles(dict):
    """The files of a director, of which the list of connections is written when it is read."""

    def __init__(self, host):
        super().__init__()
        self._host = host

    def get(self, path):
        return "".join(_list_connection_lines(self._host)) if path == CONNECTIONS else super().get(path)


def _list_connection_lines(host):
    def encode(address, port):
        return f"{socket.inet_aton(address).hex()} {port:04X}"

    for each, state in host.cluster.list_entries(host):
        port = each.port if each.source not in {one.addresses[FRONT] for one in host.cluster.directors} else 65000
        yield f"TCP {encode(each.source, port)} {encode(VIP, PORT)} {encode(each.application.name, PORT)} {state} 60\n"


class _Ipvs(kernel.Ipvs):
    def timeouts(self):
        return self._director.timeouts

    def set_timeouts(self, timeouts):
        self._director.timeouts = timeouts

    def stats(self, keys=None):
        host, rows = self._director, []
        states = Counter(
            (each.application.name, state in ACTIVE_STATES) for each, state in host.cluster.list_entries(host)
        )

        def count(server):
            name = server.address
            return DestinationStats(server, states[name, True], states[name, False], 0, Counters(host.scheduled[name]))

        for entry in self.dump(keys).values():
            total = Counters(sum(host.scheduled.values()))
            rows.append(ServiceStats(entry.service, total, tuple(map(count, entry.destinations))))
        return tuple(rows)

    def connections(self):
        return ipvs_connections.read(_list_connection_lines(self._director))


class _RawSocket(Descriptor):
    """Sends segments from the VIP to clients, or gets those that they send."""

    def __enter__(self):
        return self

    def __exit__(self, *_error):
        self.close()

    def sendto(self, segment, _destination):
        _port, client_port, *_numbers, flags = struct.unpack_from("!HHIIBB", segment)
        connection = self.cluster.connections.get(client_port)
        if connection is None:
            return
        is_open = connection.closed_at == math.inf and not connection.reset_by
        if flags & connections.RST:
            connection.reset_by = "agent" if is_open else connection.reset_by
        elif receiver := self.cluster.find_receiver():
            addresses = socket.inet_aton(connection.source), _PACKED_VIP
            flags = connections.ACK if is_open else connections.RST
            for tap in receiver.taps:
                tap.deliver(_HEADERS.pack(0x45, *addresses, client_port, PORT, 1, 1, 0x50, flags))

    def recvfrom(self, _size):
        if not self.inbox:
            raise BlockingIOError
        return self.inbox.pop(0), (FRONT, 0, socket.PACKET_HOST)


def _open_sender(_address, _interface=0, *, is_foreign=True):
    if not is_foreign and not running.process.director.holds(VIP):
        raise sockets.make_error(errno.EADDRNOTAVAIL)
    return _RawSocket()


def _open_tap(_family, _ports):
    running.process.director.taps.append(_RawSocket())
    return running.process.director.taps[-1]


@contextlib.contextmanager
def replace_host():
    with boundary.replace_host():
        if wire_io.WireTransport is WireTransport:  # for another run
            yield
            return
        tasks = {check: Attempts if task is servers.Attempts else task for check, task in runner_io.TASKS.items()}
        models = [
            (runner_io.TASKS, tasks),
            (servers.is_port_open, is_port_open),
            (kernel.Worker, Worker),
            (requests.measure, _measure),
            (wire_io.WireTransport, WireTransport),
            (paths_io.DirectTransport, DirectTransport),
            (addresses_io.list_addresses, _list_addresses),
            (listeners_io.list_listeners, _list_listeners),
            (host_io.read_listeners, _read_listeners),
            (kernel.MovesKernel, _MovesKernel),
            (kernel.Ipvs, _Ipvs),
            (connections_io.open_sender, _open_sender),
            (resets_io._open_tap, _open_tap),
        ]
        with boundary.replace_everywhere(models):
            yield
