# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the checks over TCP (TCP_CHECK, HTTP_GET, SSL_GET and others) without blocking."""

from __future__ import annotations

import contextlib
import errno
import os
import select
import socket
from typing import TYPE_CHECKING, Any

from ..text import octets
from .outcome import Conversation, Outcome
from .path_io import Paths
from .protocols.http import HttpCheck
from .protocols.tcp import CONNECTED, TcpCheck
from .task import Task

if TYPE_CHECKING:
    from .context_io import Context, Key
    from .endpoint import Endpoint
    from .scheduler import Schedule, State

MOST_TIMEOUTS = 12
"""Each wait for data may take connect_timeout, as in keepalived, but an attempt ends after so many times that."""

MOST_CHUNKS = 16
"""The number of reads by one check per loop iteration."""

_CHUNK = 16384
_KIND = socket.SOCK_STREAM | socket.SOCK_NONBLOCK
_ANSWER = select.EPOLLIN | select.EPOLLRDHUP | select.EPOLLET
_EVENTS = _ANSWER | select.EPOLLOUT
_BROKEN = select.EPOLLERR | select.EPOLLHUP
_CLOSED = select.EPOLLRDHUP | _BROKEN
_READABLE = select.EPOLLIN | _CLOSED
_UNREACHED = {
    errno.ENETUNREACH, errno.EHOSTUNREACH, errno.ECONNREFUSED, errno.EHOSTDOWN, errno.ENETDOWN, errno.ECONNRESET,
    errno.ECONNABORTED, errno.ETIMEDOUT,
}  # fmt: skip
"""Errors of connect that are failures of the server. Others are this host's (no free port, missing source address) and
give no verdict."""


class StreamTask(Task):
    """One check over TCP: connects, runs the conversation, closes."""

    __slots__ = ("accepted", "asks", "family", "heard", "limit", "outbox", "plain", "sock", "talk", "target", "timeout")

    def __init__(self, context: Context, key: Key, schedule: Schedule, check: Any, state: State) -> None:
        self.sock: socket.SocketType | None = None
        self.talk: Conversation | None = None
        self.outbox = b""
        self.limit = self.heard = 0.0
        end = check.endpoint
        # Computed once, because a run of a TCP check is little more than four system calls.
        self.family, self.target, self.timeout = end.family, (end.address, end.port), end.timeout
        self.asks = isinstance(check, HttpCheck)
        self.accepted = CONNECTED if isinstance(check, TcpCheck) else None  # then a connection is sufficient
        self.plain = not (end.fwmark or end.bind_if or end.bindto or end.bind_port or end.toward)
        super().__init__(context, key, schedule, check, state)

    def start(self, now: float) -> None:
        """Start to connect; the event loop reports the result."""
        try:
            sock = socket.SocketType(self.family, _KIND)
        except OSError as error:
            self.put_off(error)
            return
        try:
            if not self.plain:
                bind(sock, self.check.endpoint, self.context.paths)
            if self.asks:
                # The request follows at once, so the handshake's last acknowledgement can be sent with it (tcp(7)).
                # That saves a packet, and wakes the server only once.
                sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_QUICKACK, 0)
            failed = sock.connect_ex(self.target)
        except OSError as error:
            sock.close()
            self.put_off(error)
            return
        if failed and failed != errno.EINPROGRESS:
            sock.close()
            self.started = now
            if failed in _UNREACHED:
                self.end(Outcome(False, os.strerror(failed)))
            else:
                self.put_off(OSError(failed, os.strerror(failed)))
            return
        self.started = now
        self.sock = sock
        self.limit = now + self.timeout
        self.context.connecting.add(self)

    def watch(self) -> None:
        """Let the event loop report events of the socket and the time limit, unless the attempt is over."""
        if self.sock is not None:
            sends = self.talk is None or self.outbox  # else "writable" would be reported at once, for nothing
            self.loop.watch(self.sock.fileno(), _EVENTS if sends else _ANSWER, self.ready)
            self.loop.wake(self, self.limit, self.late)

    def ready(self, bits: int) -> None:
        """Handle an event of the socket. Events are edge-triggered, so everything available is processed."""
        sock = self.sock
        if sock is None:
            return
        talk = self.talk
        if talk is None:
            if self.accepted is not None and not bits & _BROKEN:
                self.loop.forget(sock.fileno(), closing=True)
                sock.close()
                self.sock = None
                self.end(self.accepted)
            else:
                self.connected(sock, bits)
            return
        if self.outbox and not self.send(sock, b""):
            return
        for _chunk in range(MOST_CHUNKS if bits & _READABLE else 0):
            try:
                data = sock.recv(_CHUNK)
            except BlockingIOError:
                return
            except OSError as error:
                self.close(talk.broken(error.strerror or str(error)))
                return
            if not data:
                self.close(talk.ended())
                return
            hurried = talk.hurried
            answer, outcome = talk.received(data)
            if outcome is None and len(data) < _CHUNK and bits & (select.EPOLLRDHUP | _BROKEN) == select.EPOLLRDHUP:
                # The peer had closed before this read, so the data is complete.
                outcome = talk.ended()
            if outcome is not None:
                if answer:
                    self.part(sock, answer)
                self.close(outcome)
                return
            self.patience(hurried=hurried)
            if answer and not self.send(sock, answer):
                return
            if len(data) < _CHUNK and not bits & _CLOSED:
                return
        if bits & _READABLE:
            # Continue in the next loop iteration, after others: setting the watch again reports the remaining data.
            self.loop.watch(sock.fileno(), _EVENTS, self.ready)

    def connected(self, sock: socket.SocketType, bits: int) -> None:
        """Handle the first event: start the conversation, or fail."""
        if bits & _BROKEN:
            failed = sock.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
            if failed:
                self.close(Outcome(False, os.strerror(failed)))
                return
        try:
            talk = self.talk = self.context.converse(self.check, self.state.step)
        except OSError as error:  # also ssl.SSLError
            self.close(Outcome(False, f"TLS: {error}"))
            return
        except ValueError as error:
            # A configured value that cannot be sent, such as a TLS server name with an empty label.
            self.close(Outcome(False, f"cannot be asked: {error}"))
            return
        data, outcome = talk.opened()
        if outcome is not None:
            self.close(outcome)
            return
        self.patience()
        if self.send(sock, data) and bits & _READABLE:
            self.ready(bits)

    def send(self, sock: socket.SocketType, data: bytes) -> bool:
        """Send as much as possible; the rest waits for the next event. Returns False if the attempt is over."""
        if self.outbox:
            data = self.outbox + data
        try:
            self.outbox = data[sock.send(data) :]
        except BlockingIOError:
            self.outbox = data
        except OSError as error:
            self.close(Outcome(False, f"sending: {error.strerror}"))
            return False
        if self.outbox:
            self.loop.watch(sock.fileno(), _EVENTS, self.ready)
        return True

    @staticmethod
    def part(sock: socket.SocketType, data: bytes) -> None:
        """Send the last message; errors do not matter any more."""
        with contextlib.suppress(OSError):
            sock.send(data)

    def patience(self, *, hurried: bool = False) -> None:
        """Extend the time limit after data, up to the total of MOST_TIMEOUTS. The loop's timer is updated only in
        `late`. hurried: keep the present limit.
        """
        now, timeout = self.loop.now(), self.timeout
        self.heard = now
        if not hurried:
            self.limit = min(now, (self.started or now) + MOST_TIMEOUTS * timeout) + timeout

    def late(self, now: float) -> None:
        """End the attempt at its time limit, unless the limit was extended since the timer was set."""
        if now < self.limit:
            self.loop.wake(self, self.limit, self.late)
            return
        known = self.talk.late() if self.talk is not None else None
        took = now - (self.started or now)
        if now - self.heard < self.timeout / 2 or took > MOST_TIMEOUTS * self.timeout:
            text = f"the answer does not end within {took:.3g} s"
        else:
            text = f"{'no connection' if self.talk is None else 'silence'} within {self.timeout:g} s"
        self.close(known or Outcome(False, text))

    def close(self, outcome: Outcome) -> None:
        """Close the socket and report the outcome."""
        self.abandon()
        self.end(outcome)

    def abandon(self) -> None:
        """Close the socket without an outcome."""
        sock = self.sock
        if sock is not None:
            self.loop.forget(sock.fileno(), closing=True)
            sock.close()
            self.sock = self.talk = None
            self.outbox = b""


def bind(sock: socket.SocketType, end: Endpoint, paths: Paths) -> None:
    """Set the source address and port, interface and mark, if the endpoint has them. Raises OSError.

    With a source port SO_REUSEADDR is set, so that it can be used again while old connections are in TIME_WAIT (60 s),
    and by several checks. (keepalived 2.2.7 and 2.4 does not set it, so such a check runs only once a minute there.)
    """
    if end.fwmark:
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_MARK, end.fwmark)
    if end.bind_if:
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, octets(end.bind_if))
    source = end.bindto
    if end.toward:
        toward = paths.source(end.toward, end.address)
        source = source or toward
    if end.bind_port:
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    if source or end.bind_port:
        sock.bind((source or ("::" if ":" in end.address else "0.0.0.0"), end.bind_port))


def once(end: Endpoint, talk: Conversation) -> Outcome:
    """Run one attempt and wait for it, for genhash. Raises OSError if the connection fails."""
    with socket.socket(end.family, socket.SOCK_STREAM) as sock:
        sock.settimeout(end.timeout)
        bind(sock, end, Paths())
        sock.connect((end.address, end.port))
        data, outcome = talk.opened()
        while outcome is None:
            if data:
                sock.sendall(data)
            try:
                part = sock.recv(_CHUNK)
            except ConnectionError as error:
                return talk.broken(error.strerror or str(error))
            if not part:
                return talk.ended()
            data, outcome = talk.received(part)
        return outcome
