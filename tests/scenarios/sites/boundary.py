# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Connects the agent to the applications and clients of a site, in place of the models of directors/boundary.py.

The checks and the client probe write their own requests, and judge the bytes of the responses themselves.
"""

import contextlib
import errno
import functools
import math
import os
import socket
import struct
import threading
from collections import Counter

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe import (
    paths_io,
    position,
    records,
    rounds_io,
    wire_io,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health import host_io

from lvs_agent.checker_process import resets_io
from lvs_agent.checks import runner_io
from lvs_agent.checks.outcome import Outcome
from lvs_agent.checks.protocols.tcp import CONNECTED
from lvs_agent.checks.task import Task
from lvs_agent.failure_kind import FailureKind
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
from .applications import CLOSED, LOOPBACK, RESPONSE_TIME
from .networks import ACTIVE_STATES, Connection, Fate
from .sites import PORT

POLL_INTERVAL = 0.1
"""Seconds between two looks at a response that is not ready."""
_PACKED_VIP = socket.inet_aton(VIP)
_HEADERS = struct.Struct("!B11x4s4sHHIIBB6x")
"""Of IPv4 and TCP: the version, both addresses and ports, both numbers, the offset and the flags."""
_measure = rounds_io.measure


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


def _is_port_open(check):
    application, _source = _find_application(running.process.director, check.endpoint.address)
    return application is not None and application.listens_on(check.endpoint.address)


class _Attempts(Task):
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


class _Worker(kernel.Worker):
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


class _WireTransport:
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


class _DirectTransport(_WireTransport):
    def start(self, target, dialogue):
        return self._begin(dialogue, target["servers"][0])


# the kernel of a floating IP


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
        if wire_io.WireTransport is _WireTransport:  # for another run
            yield
            return
        tasks = {check: _Attempts if task is servers.Attempts else task for check, task in runner_io.TASKS.items()}
        models = [
            (runner_io.TASKS, tasks),
            (servers.is_port_open, _is_port_open),
            (kernel.Worker, _Worker),
            (requests.measure, _measure),
            (wire_io.WireTransport, _WireTransport),
            (paths_io.DirectTransport, _DirectTransport),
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
