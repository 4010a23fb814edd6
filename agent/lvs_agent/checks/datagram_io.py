# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the checks over datagrams (UDP_CHECK, DNS_CHECK, PING_CHECK and others) without blocking."""

from __future__ import annotations

import fcntl
import os
import random
import select
import socket
import termios
from functools import partial
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind, classify_errno

from .outcome import Outcome
from .protocols.udp import trusts_silence
from .route_io import explain_unreachable, find_route
from .stream_io import bind
from .task import Task
from .transports import DatagramCheck

if TYPE_CHECKING:
    from .context_io import Context, Key
    from .outcome import Exchange
    from .refusal_queue import RefusalQueue
    from .scheduler import Schedule, State

_MAX_DATAGRAM_SIZE = 65535
_IP_RECVERR, _IPV6_RECVERR = 11, 25
NEIGHBOUR_TIMEOUT = 4.0
"""Seconds within which a host that is off is reported: ARP and neighbour discovery give up after three."""


class DatagramTask(Task[DatagramCheck]):
    """One check over datagrams."""

    __slots__ = ("exchange", "had_turn", "sock", "stray_size")

    def __init__(self, context: Context, key: Key, schedule: Schedule, check: DatagramCheck, state: State) -> None:
        self.sock: socket.socket | None = None
        self.exchange: Exchange | None = None
        self.had_turn = False
        self.stray_size: int | None = None
        """The size of the last reply that did not answer this attempt's request."""
        super().__init__(context, key, schedule, check, state)

    @property
    def _queue(self) -> RefusalQueue | None:
        """None for a ping, which causes no error, and for a host on which no check takes silence for health."""
        return None if self.check.protocol else self.context.refusal_queues.get(self.check.endpoint.address)

    def start(self, now: float) -> None:
        """Send the datagram, or wait until the host could refuse it.

        A check that expects a reply needs no error to fail. Once it is down it waits too, or it would use them all up.
        """
        queue = self._queue
        is_down = self.state.has_run and not self.state.up
        if queue is not None and queue.is_needed and (is_down or trusts_silence(self.check)):
            self._wait_for_turn(queue, now)
        else:
            self._send(now, had_turn=False)

    def _wait_for_turn(self, queue: RefusalQueue, now: float) -> None:
        self.started = now  # the attempt has begun, so that nothing starts another one
        queue.join(self, partial(self._send, had_turn=True))

    def _send(self, now: float, *, had_turn: bool) -> None:
        self.had_turn, self.stray_size = had_turn, None
        endpoint = self.check.endpoint
        exchange = self.begin_exchange(random.getrandbits(32))
        try:
            sock = _open(endpoint.family, self.check.protocol)
        except OSError as error:
            self.postpone(error)
            self.wake_siblings()
            return
        try:
            # To receive ICMP errors such as "host unreachable".
            if endpoint.family == socket.AF_INET6:
                sock.setsockopt(socket.IPPROTO_IPV6, _IPV6_RECVERR, 1)
            else:
                sock.setsockopt(socket.IPPROTO_IP, _IP_RECVERR, 1)
            bind(sock, endpoint, self.context.paths)
            sock.connect((endpoint.address, 0 if self.check.protocol else endpoint.port))
            sock.send(exchange.request())
        except OSError as error:
            sock.close()
            self.fail_to_start(error, explain_unreachable(endpoint, error))
            return
        self.started = now
        self.sock, self.exchange = sock, exchange
        self.loop.watch(sock.fileno(), select.EPOLLIN, self.on_readable)
        self.loop.wake(self, now + endpoint.timeout, self.on_timeout)

    def begin_exchange(self, token: int) -> Exchange:
        """Make the request of an attempt."""
        return self.check.exchange(token)

    def on_readable(self, _bits: int) -> None:
        """Handle a datagram or an ICMP error."""
        sock, exchange = self.sock, self.exchange
        if sock is None or exchange is None:
            return
        try:
            data = sock.recv(_MAX_DATAGRAM_SIZE)
        except BlockingIOError:
            return
        except OSError as error:
            kind = classify_errno(error.errno)
            if kind is FailureKind.REFUSED and self._queue is not None:
                self._queue.count_refusal()
            self.close(Outcome(False, os.strerror(error.errno or 0), kind=kind))
            return
        outcome = exchange.received(data)
        if outcome is not None:
            self.close(outcome)
        else:
            self.stray_size = len(data)

    def on_timeout(self, now: float) -> None:
        """Handle the time limit. Silence is no success while an error for a host that is off can still arrive."""
        if self.sock is None or self.exchange is None or self.started is None:
            return
        outcome = self.exchange.silence()
        queue = self._queue
        if outcome.ok and queue is not None and not self.had_turn and queue.last_refusal >= self.started:
            # Other ports were asked at the same time, and may have got all the errors that the host had.
            self.abandon()
            self._wait_for_turn(queue, now)
            return
        if outcome.kind is FailureKind.SILENT and self.stray_size is not None and not self.check.protocol:
            outcome = Outcome(False, f"a reply of {self.stray_size} bytes does not answer the request")
        if outcome.ok:
            is_queued = _has_queued_data(self.sock)
            deadline = self.started + NEIGHBOUR_TIMEOUT
            if now < deadline and (is_queued or find_route(self.check.endpoint).has_gateway):
                self.loop.wake(self, deadline, self.on_timeout)
                return
            if is_queued:
                text = "the datagram was not sent: no reply to ARP or neighbour discovery"
                outcome = Outcome(False, text, kind=FailureKind.UNREACHABLE)
        self.close(outcome)

    def close(self, outcome: Outcome) -> None:
        """Close the socket and report the outcome."""
        self.abandon()
        self.end(outcome)

    def abandon(self) -> None:
        """Close the socket without an outcome."""
        if self._queue is not None:
            self._queue.leave(self)
        if self.sock is not None:
            self.loop.forget(self.sock.fileno(), closing=True)
            self.sock.close()
            self.sock = self.exchange = None


def _has_queued_data(sock: socket.socket) -> bool:
    """Whether a sent datagram has not left this host, as while it waits for a MAC address (SIOCOUTQ in udp(7))."""
    return any(fcntl.ioctl(sock, termios.TIOCOUTQ, bytes(4)))


def _open(family: int, protocol: int) -> socket.socket:
    """Open a socket for the check. For pings it is the kernel's ping socket, or a raw one if net.ipv4.ping_group_range
    forbids that (keepalived changes that sysctl instead).
    """
    kind = socket.SOCK_DGRAM | socket.SOCK_NONBLOCK
    try:
        return socket.socket(family, kind, protocol)
    except PermissionError:
        if not protocol:
            raise
        return socket.socket(family, socket.SOCK_RAW | socket.SOCK_NONBLOCK, protocol)
