# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the checks over TCP (TCP_CHECK, HTTP_GET, SSL_GET and others) without blocking."""

from __future__ import annotations

import contextlib
import errno
import os
import select
import socket
import struct
from typing import TYPE_CHECKING, TypeVar

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind, classify_errno
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from .outcome import Conversation, Outcome
from .path_io import Paths
from .protocols import proxy
from .protocols.http import HttpCheck
from .protocols.tcp import CONNECTED, TcpCheck
from .route_io import explain_unreachable
from .task import Task
from .transports import StreamCheck

if TYPE_CHECKING:
    from .context_io import Context, Key
    from .endpoint import Endpoint
    from .scheduler import Schedule, State

MAX_TIMEOUTS = 12
"""Each wait for data may take connect_timeout, as in keepalived, but an attempt ends after so many times that."""

MAX_CHUNKS = 16
"""The number of reads by one check per loop iteration."""

_CHUNK_SIZE = 16384
_RESET_ON_CLOSE = struct.pack("ii", 1, 0)
_KIND = socket.SOCK_STREAM | socket.SOCK_NONBLOCK
_EPOLLRDHUP = 0x2000  # PyPy, which can run tools/simulate, lacks the name
_READ_EVENTS = select.EPOLLIN | _EPOLLRDHUP | select.EPOLLET
_EVENTS = _READ_EVENTS | select.EPOLLOUT
_ERROR_EVENTS = select.EPOLLERR | select.EPOLLHUP
_CLOSE_EVENTS = _EPOLLRDHUP | _ERROR_EVENTS
_READABLE = select.EPOLLIN | _CLOSE_EVENTS


StreamCheckT_co = TypeVar("StreamCheckT_co", bound=StreamCheck, covariant=True)


class StreamTask(Task[StreamCheckT_co]):
    """One check over TCP: connects, runs the conversation, closes."""

    __slots__ = (
        "accepted",
        "conversation",
        "deadline",
        "family",
        "half_open",
        "last_data_at",
        "outbox",
        "plain",
        "sends_first",
        "sock",
        "target",
        "timeout",
    )

    def __init__(self, context: Context, key: Key, schedule: Schedule, check: StreamCheckT_co, state: State) -> None:
        self.sock: socket.SocketType | None = None
        self.conversation: Conversation | None = None
        self.outbox = b""
        self.deadline = self.last_data_at = 0.0
        endpoint = check.endpoint
        # Computed once, because a run of a TCP check is little more than four system calls.
        self.family, self.target, self.timeout = endpoint.family, (endpoint.address, endpoint.port), endpoint.timeout
        self.sends_first = isinstance(check, HttpCheck)
        self.half_open = isinstance(check, TcpCheck) and check.half_open
        self.accepted = CONNECTED if isinstance(check, TcpCheck) else None  # then a connection is sufficient
        self.plain = not (
            endpoint.fwmark or endpoint.bind_if or endpoint.bindto or endpoint.bind_port or endpoint.toward
        )
        super().__init__(context, key, schedule, check, state)

    def start(self, now: float) -> None:
        """Start to connect; the event loop reports the result."""
        try:
            sock = socket.SocketType(self.family, _KIND)
        except OSError as error:
            self.postpone(error)
            return
        try:
            if not self.plain:
                bind(sock, self.check.endpoint, self.context.paths)
            if self.sends_first:
                # The request follows at once, so the handshake's last acknowledgement can be sent with it (tcp(7)).
                # That saves a packet, and wakes the server only once.
                sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_QUICKACK, 0)
            elif self.half_open:
                # The kernel delays that acknowledgement by up to 200 ms, and the close sends a reset before it.
                sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_QUICKACK, 0)
                sock.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, _RESET_ON_CLOSE)
            error_code = sock.connect_ex(self.target)
            if error_code and error_code != errno.EINPROGRESS:
                raise OSError(error_code, os.strerror(error_code))
        except OSError as error:
            sock.close()
            self.fail_to_start(error, explain_unreachable(self.check.endpoint, error))
            return
        self.started = now  # pylint: disable=assigning-non-slot  # a slot of the generic base class
        self.sock = sock
        self.deadline = now + self.timeout
        self.context.connecting.add(self)

    def watch(self) -> None:
        """Let the event loop report events of the socket and the time limit, unless the attempt is over."""
        if self.sock is not None:
            will_send = (
                self.conversation is None or self.outbox
            )  # else "writable" would be reported at once, for nothing
            self.loop.watch(self.sock.fileno(), _EVENTS if will_send else _READ_EVENTS, self.ready)
            self.loop.wake(self, self.deadline, self.on_timeout)

    def ready(self, bits: int) -> None:
        """Handle an event of the socket. Events are edge-triggered, so everything available is processed."""
        sock = self.sock
        if sock is None:
            return
        conversation = self.conversation
        if conversation is None:
            if self.accepted is not None and not bits & _ERROR_EVENTS:
                self.loop.forget(sock.fileno(), closing=True)
                sock.close()
                self.sock = None
                self.end(self.accepted)
            else:
                self.on_connected(sock, bits)
            return
        if self.outbox and not self.send(sock, b""):
            return
        for _chunk in range(MAX_CHUNKS if bits & _READABLE else 0):
            try:
                data = sock.recv(_CHUNK_SIZE)
            except BlockingIOError:
                return
            except OSError as error:
                self.close(conversation.on_read_error(error.strerror or str(error)))
                return
            if not data:
                self.close(conversation.ended())
                return
            has_total_timeout = conversation.has_total_timeout
            answer, outcome = conversation.received(data)
            if outcome is None and len(data) < _CHUNK_SIZE and bits & (_EPOLLRDHUP | _ERROR_EVENTS) == _EPOLLRDHUP:
                # The peer had closed before this read, so the data is complete.
                outcome = conversation.ended()
            if outcome is not None:
                if answer:
                    self.send_last(sock, answer)
                self.close(outcome)
                return
            self.extend_deadline(has_total_timeout=has_total_timeout)
            if answer and not self.send(sock, answer):
                return
            if len(data) < _CHUNK_SIZE and not bits & _CLOSE_EVENTS:
                return
        if bits & _READABLE:
            # Continue in the next loop iteration, after others: setting the watch again reports the remaining data.
            self.loop.watch(sock.fileno(), _EVENTS, self.ready)

    def on_connected(self, sock: socket.SocketType, bits: int) -> None:
        """Handle the first event: start the conversation, or fail."""
        if bits & _ERROR_EVENTS:
            error_code = sock.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
            if error_code:
                self.close(Outcome(False, os.strerror(error_code), kind=classify_errno(error_code)))
                return
        try:
            conversation = self.conversation = self.converse()
        except OSError as error:  # this host's certificate or key says nothing about the server
            self.abandon()
            self.postpone(error)
            self.wake_siblings()
            return
        except ValueError as error:
            # A configured value that cannot be sent, such as a TLS server name with an empty label.
            self.close(Outcome(False, f"the request cannot be sent: {error}", kind=FailureKind.NOT_ASKED))
            return
        data, outcome = conversation.opened()
        if outcome is not None:
            self.close(outcome)
            return
        proxy_protocol = getattr(self.check, "proxy_protocol", None)
        if proxy_protocol:
            data = proxy.encode_header(proxy_protocol, sock.getsockname()[:2], self.target) + data
        self.extend_deadline()
        if self.send(sock, data) and bits & _READABLE:
            self.ready(bits)

    def converse(self) -> Conversation:
        """Start the conversation for a new connection."""
        return self.context.converse(self.check, self.state.step)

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
    def send_last(sock: socket.SocketType, data: bytes) -> None:
        """Send the last message; errors do not matter any more."""
        with contextlib.suppress(OSError):
            sock.send(data)

    def extend_deadline(self, *, has_total_timeout: bool = False) -> None:
        """Extend the deadline after data, up to MAX_TIMEOUTS times the timeout. The loop's timer is updated only in
        `on_timeout`. has_total_timeout: keep the present deadline.
        """
        now, timeout = self.loop.now(), self.timeout
        self.last_data_at = now
        if not has_total_timeout:
            self.deadline = min(now, (self.started or now) + MAX_TIMEOUTS * timeout) + timeout

    def on_timeout(self, now: float) -> None:
        """End the attempt at its time limit, unless the limit was extended since the timer was set."""
        if now < self.deadline:
            self.loop.wake(self, self.deadline, self.on_timeout)
            return
        outcome = self.conversation.on_timeout() if self.conversation is not None else None
        duration = now - (self.started or now)
        if now - self.last_data_at < self.timeout / 2 or duration > MAX_TIMEOUTS * self.timeout:
            text = f"the response does not end within {duration:.3g} s"
        else:
            text = f"{'no connection' if self.conversation is None else 'silence'} within {self.timeout:g} s"
        kind = FailureKind.UNREACHABLE if self.conversation is None else FailureKind.SILENT
        self.close(outcome or Outcome(False, text, kind=kind))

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
            self.sock = self.conversation = None
            self.outbox = b""


def bind(sock: socket.SocketType, endpoint: Endpoint, paths: Paths) -> None:
    """Set the source address and port, interface and mark, if the endpoint has them. Raises OSError.

    With a source port SO_REUSEADDR is set, so that it can be used again while old connections are in TIME_WAIT (60 s),
    and by several checks. (keepalived 2.2.7 and 2.4 does not set it, so such a check runs only once a minute there.)
    """
    if endpoint.fwmark:
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_MARK, endpoint.fwmark)
    if endpoint.bind_if:
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, octets(endpoint.bind_if))
    source = endpoint.bindto
    if endpoint.toward:
        toward = paths.source(endpoint.toward, endpoint.address)
        source = source or toward
    if endpoint.bind_port:
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    if source or endpoint.bind_port:
        sock.bind((source or ("::" if ":" in endpoint.address else "0.0.0.0"), endpoint.bind_port))


def run_blocking(endpoint: Endpoint, conversation: Conversation) -> Outcome:
    """Run one attempt and wait for it, for genhash. Raises OSError if the connection fails."""
    with socket.socket(endpoint.family, socket.SOCK_STREAM) as sock:
        sock.settimeout(endpoint.timeout)
        bind(sock, endpoint, Paths())
        sock.connect((endpoint.address, endpoint.port))
        data, outcome = conversation.opened()
        while outcome is None:
            if data:
                sock.sendall(data)
            try:
                part = sock.recv(_CHUNK_SIZE)
            except ConnectionError as error:
                return conversation.on_read_error(error.strerror or str(error))
            if not part:
                return conversation.ended()
            data, outcome = conversation.received(part)
        return outcome
