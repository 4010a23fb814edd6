# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ends the TCP connections of a server that leaves the table (`reset_connections`), or that goes on giving errors.

IPVS sends no reset, and a client that waits for a response sends nothing that could provoke one. So each client is made
to send an ACK (link/connections.py), which has the sequence number that a reset needs. Only the director that has the
VIP gets that ACK, so a backup's false alarm ends nothing.

The kernel forgets the connections with their server, so they are recorded for a process that has to continue the work.
"""

from __future__ import annotations

import contextlib
import errno
import logging
import select
import socket
from collections.abc import Iterator, Sequence
from functools import partial
from ipaddress import ip_address
from typing import TYPE_CHECKING, Any, Callable, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding
from ansible_collections.lvs.cluster.plugins.module_utils.text import format_count

from .. import slices
from ..link import connections as wire
from ..link.connections_io import open_sender
from ..system.bpf_io import attach_filter
from ..system.namespaces_io import inside
from .stranded import Endpoint, Removals, find_open_server, list_endpoints

if TYPE_CHECKING:
    from ..ipvs.table import ServiceKey
    from ..plan.checks import Service
    from .checker import Checker

log = logging.getLogger("checker")

LISTING_TIME = 0.5
"""The most seconds for which reading the kernel's connections delays the removal, which may delete them."""
MIN_LISTED = 2000
"""So many connections are read in any case, because a busy host can lose that time to other processes."""
ROUND_INTERVAL, ROUNDS = 0.55, 10
"""Linux responds once in 0.5 s at most. The later rounds are for a director that is about to take over."""
RECHECK_ROUNDS = 6
"""If all servers were silent, or no client responds in the first round, this director may have been cut off from a
healthy server. So from the first response on, its checks get so many rounds to bring the server back."""
MAX_RECORD_AGE = 30.0
"""Seconds after which the next process ignores a record, because new connections may have the same ports by then."""
_BURST = 32
_HEADERS_SIZE = 80
_ETHER_TYPES = {socket.AF_INET: 0x0800, socket.AF_INET6: 0x86DD}
_LOAD_BYTE, _LOAD_HALF_AT_X, _SET_X, _SET_X_TO_IP_HEADER = 0x30, 0x48, 0x01, 0xB1
_JUMP_IF_EQUAL, _JUMP_IF_AT_LEAST, _RETURN = 0x15, 0x35, 0x06

_Clients = dict[wire.Connection, tuple[str, int]]
"""Connections with the keys of their destinations."""


class _Record(NamedTuple):
    """The clients that the previous process has not reset."""

    endpoint: str
    saved_at: float
    clients: _Clients


def _name_endpoint(endpoint: Endpoint) -> str:
    return f"{endpoint.key} {endpoint.address} {endpoint.ports.start}"


def _encode_record(record: _Record) -> object:
    rows = []
    for connection, server in record.clients.items():
        rows.append((connection.address.hex(), connection.port, connection.peer.hex(), connection.peer_port, *server))
    return record.endpoint, record.saved_at, rows


def _parse_record(value: Sequence[Any]) -> _Record:
    endpoint, saved_at, rows = value
    clients = {}
    for vip, port, client, client_port, server, server_port in rows:
        connection = wire.Connection(bytes.fromhex(vip), int(port), bytes.fromhex(client), int(client_port))
        clients[connection] = str(server), int(server_port)
    return _Record(str(endpoint), float(saved_at), clients)


class Resets:
    """The resets of all services."""

    def __init__(self, checker: Checker) -> None:
        self._checker = checker
        self._failures: dict[ServiceKey, str] = {}
        checker.table.removal_observers.append(self.begin)

    def begin(self, removals: Removals) -> None:
        """List the connections of these servers now, and reset them once the servers have left."""
        endpoints: list[Endpoint] = []
        doubted: set[ServiceKey] = set()
        for service in self._checker.plan.services.values():
            if service.block.reset_connections:
                endpoints += (one for one in list_endpoints(service) if one.protocol == "TCP" and one.key in removals)
                if self._checker.observed.may_be_cut_off(service.name, self._checker.loop.now()):
                    doubted.update(service.keys)
        if not endpoints:
            return
        self._checker.loop.wake(
            self, self._checker.loop.now(), self._checker.verdicts.end_backoff
        )  # a new primary comes next
        for endpoint, pending in self._find_clients(endpoints, removals).items():
            self._start_rounds(endpoint, pending, is_doubted=endpoint.key in doubted)

    def free_clients(self, service: Service, servers: Removals) -> None:
        """Reset the clients of these servers, which may stay in the table, unless they get a weight again."""
        endpoints = [one for one in list_endpoints(service) if one.protocol == "TCP" and one.key in servers]
        for endpoint, pending in self._find_clients(endpoints, servers).items():
            self._start_rounds(endpoint, pending, is_doubted=False, needs_weight=True)

    def _find_clients(self, endpoints: Sequence[Endpoint], removals: Removals) -> dict[Endpoint, _Clients]:
        for endpoint in endpoints:
            self._failures.pop(endpoint.key, None)
        try:
            return self._list_clients(endpoints, removals) if endpoints else {}
        except (OSError, ValueError) as error:
            for endpoint in endpoints:
                self._record_failure(endpoint.key, error)
            return {}

    def resume(self) -> None:
        """Continue the resets of the previous process. The checks first get time to bring a server back."""
        endpoints: dict[str, Endpoint] = {}
        for service in self._checker.plan.services.values():
            if service.block.reset_connections:
                endpoints.update((_name_endpoint(endpoint), endpoint) for endpoint in list_endpoints(service))
        for record in self._checker.host.resets.recall(_parse_record).values():
            if record.endpoint in endpoints and 0 <= self._checker.loop.now() - record.saved_at < MAX_RECORD_AGE:
                self._start_rounds(endpoints[record.endpoint], record.clients, is_doubted=True)

    def _start_rounds(
        self, endpoint: Endpoint, pending: _Clients, *, is_doubted: bool, needs_weight: bool = False
    ) -> None:
        on_failure = partial(self._record_failure, endpoint.key)
        rounds = _Rounds(self._checker, endpoint, pending, on_failure, is_doubted=is_doubted, needs_weight=needs_weight)
        rounds.save()
        rounds.start()

    def list_problems(self) -> Iterator[Finding]:
        """Report the services whose last reset failed."""
        for key, error in self._failures.items():
            yield make_finding("reset-failed", str(key), f"{key}: the clients of a failed server got no reset: {error}")

    def _record_failure(self, key: ServiceKey, error: Exception) -> None:
        log.error("%s: the connections of a failed server cannot be reset: %s", key, error)
        self._failures[key] = str(error)

    def _list_clients(self, endpoints: Sequence[Endpoint], removals: Removals) -> dict[Endpoint, _Clients]:
        clients: dict[Endpoint, _Clients] = {}
        loop = self._checker.loop
        deadline = loop.now() + LISTING_TIME
        for count, one in enumerate(self._checker.table.list_connections()):
            for endpoint in endpoints:
                if endpoint.includes(one) and (server := find_open_server(one, removals[endpoint.key])):
                    vip, client = ip_address(one.virtual).packed, ip_address(one.client).packed
                    connection = wire.Connection(vip, one.virtual_port, client, one.client_port)
                    clients.setdefault(endpoint, {})[connection] = server.key
            if count > MIN_LISTED and loop.now() > deadline:
                log.warning("too many connections to list: some clients of a failed server get no reset yet")
                break
        return clients


class _Rounds:
    """Prompts the clients of one endpoint until each has confirmed its reset, or the rounds are over."""

    def __init__(
        self,
        checker: Checker,
        endpoint: Endpoint,
        pending: _Clients,
        on_failure: Callable[[Exception], None],
        *,
        is_doubted: bool,
        needs_weight: bool,
    ) -> None:
        """needs_weight: a server that is in the table counts as returned only if it has a weight."""
        self._loop, self._table, self._namespace = checker.loop, checker.table, checker.document.net_namespace_ipvs
        self._endpoint, self._pending, self._on_failure = endpoint, pending, on_failure
        self._family = socket.AF_INET6 if ":" in endpoint.address else socket.AF_INET
        self._sockets = contextlib.ExitStack()
        self._sender: socket.socket | None = None
        self._round, self._is_doubted, self._needs_weight = 0, is_doubted, needs_weight
        self._first_reset_round: int | None = None
        """None until a client has responded."""
        self._confirming: set[wire.Connection] = set()
        """The clients that were prompted after a reset. A prompt after each one could run in a circle."""
        self._memory, self._saved_count = checker.host.resets, 0

    def save(self) -> None:
        """Record the clients that still wait, if they have changed."""
        if len(self._pending) == self._saved_count:
            return
        self._saved_count = len(self._pending)
        subject = str(id(self))
        if self._pending:
            record = _Record(_name_endpoint(self._endpoint), self._loop.now(), self._pending)
            self._memory.keep(subject, _encode_record(record))
        else:
            self._memory.forget(subject)
        self._memory.save()

    def _end(self) -> None:
        self._sockets.close()
        self._pending = {}
        self.save()

    def start(self, delay: float = 0.0) -> None:
        """Plan the next round."""
        self._loop.wake(self, self._loop.now() + delay, self._run_round)

    def _run_round(self, _now: float) -> None:
        self._round += 1
        for entry in (self._table.dump([self._endpoint.key]) or {}).values():
            returned = {server.key for server in entry.destinations if server.weight or not self._needs_weight}
            self._pending = {one: server for one, server in self._pending.items() if server not in returned}
        if not self._pending or self._round > ROUNDS + (self._first_reset_round or 0):
            self._end()
            return
        self.save()
        try:
            self._sender = self._sender or self._open_sockets()
        except OSError as error:
            self._sockets.close()
            if error.errno == errno.EADDRNOTAVAIL:  # another director has the VIP
                self.start(ROUND_INTERVAL)
            else:
                self._end()
                self._on_failure(error)
            return
        slices.work(self._loop, self, self._prompt_clients(self._sender), partial(self.start, ROUND_INTERVAL))

    def _open_sockets(self) -> socket.socket:
        """Return the sender. The ACKs are read at the interface, because IPVS takes them before any IP socket."""
        vip = ip_address(self._endpoint.address).packed
        with inside(self._namespace):
            sender = self._sockets.enter_context(open_sender(vip, is_foreign=False))
            tap = self._sockets.enter_context(_open_tap(self._family, self._endpoint.ports))
        self._loop.watch(tap.fileno(), select.EPOLLIN, lambda _events: self._reset_clients(tap, sender))
        self._sockets.callback(self._loop.forget, tap.fileno())
        log.info(
            "%s: resetting up to %s of a server that has failed or left",
            self._endpoint.key,
            format_count(len(self._pending), "connection"),
        )
        return sender

    def _prompt_clients(self, sender: socket.socket) -> Iterator[bool]:
        for number, connection in enumerate(list(self._pending), 1):
            self._send(sender, connection, wire.encode_tickle(connection))
            yield number % _BURST == 0

    def _reset_clients(self, tap: socket.socket, sender: socket.socket) -> None:
        for _packet in range(4 * _BURST):
            try:
                packet, (_interface, _protocol, kind, *_link) = tap.recvfrom(_HEADERS_SIZE)
            except OSError:
                return
            segment = wire.parse_segment(packet)
            if kind != socket.PACKET_OTHERHOST and segment is not None and segment.connection in self._pending:
                self._reset_client(sender, segment)

    def _reset_client(self, sender: socket.socket, segment: wire.Segment) -> None:
        """A client is done only when its own reset shows that, because ours can be lost, or be overtaken by a response
        of the server and so have an old sequence number.
        """
        connection = segment.connection
        if self._first_reset_round is None:
            self._first_reset_round = 1 if self._round == 1 and not self._is_doubted else self._round + RECHECK_ROUNDS
        if segment.flags & (wire.SYN | wire.RST):  # it has ended
            del self._pending[connection]
        elif self._round >= self._first_reset_round:
            is_sent = self._send(sender, connection, wire.encode_reset(segment))
            if is_sent and connection not in self._confirming:
                self._confirming.add(connection)
                # With sloppy_tcp, the ACK has made an entry for another server. The client's reset to this closes it.
                self._send(sender, connection, wire.encode_tickle(connection))

    def _send(self, sender: socket.socket, connection: wire.Connection, segment: bytes) -> bool:
        """Return False if the segment has to wait for the next round, as during the packet filter of a takeover."""
        try:
            sender.sendto(segment, (socket.inet_ntop(self._family, connection.peer), 0))
        except OSError:
            return False
        return True


def _open_tap(family: socket.AddressFamily, ports: range) -> socket.socket:
    """Open a socket that gets the headers of incoming TCP segments to these ports."""
    is_ipv4 = family == socket.AF_INET
    steps = (
        (_LOAD_BYTE, 0, 0, 9 if is_ipv4 else 6),  # the protocol
        (_JUMP_IF_EQUAL, 0, 5, socket.IPPROTO_TCP),
        (_SET_X_TO_IP_HEADER, 0, 0, 0) if is_ipv4 else (_SET_X, 0, 0, 40),
        (_LOAD_HALF_AT_X, 0, 0, 2),  # the destination port
        (_JUMP_IF_AT_LEAST, 0, 2, ports.start),
        (_JUMP_IF_AT_LEAST, 1, 0, ports.stop),
        (_RETURN, 0, 0, _HEADERS_SIZE),
        (_RETURN, 0, 0, 0),
    )
    tap = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK, socket.htons(_ETHER_TYPES[family]))
    attach_filter(tap, steps)
    return tap
