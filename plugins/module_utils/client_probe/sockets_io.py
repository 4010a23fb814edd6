# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests through the host's own TCP/IP stack, as any client sends them. For probe hosts; needs no privileges."""

from __future__ import annotations

import contextlib
import errno
import fcntl
import os
import selectors
import socket
import struct
import termios
import time
from typing import TYPE_CHECKING

from ..segment.socket_io import family
from .position import PositionError, check_host
from .records import HALF_OPEN, NOT_MEASURED, REFUSED

if TYPE_CHECKING:
    from ..health.records import Link
    from .dialogue import Dialogue
    from .records import Target

FIN_DELAY, MAX_FIN_DELAY = 0.02, 0.3
"""Seconds between a handshake and the FIN: the first plus the time of the handshake, and at most the second.

A socket does not show who has sent a reset. A firewall's comes before the FIN, and that of a server which aborts an
empty connection after it.
"""
_RESET_AT_CLOSE = struct.pack("ii", 1, 0)
_CLOSED_BY_SERVER = (errno.ECONNRESET, errno.EPIPE, errno.ENOTCONN)
_LOCAL_ERRORS = (errno.EPERM, errno.EADDRNOTAVAIL, errno.ENOBUFS, errno.EMSGSIZE)


class SocketTransport:
    """An implementation of rounds_io.Transport. sources: preferred source addresses, at most one of each family."""

    def __init__(self, links: dict[str, Link], sources: list[str]) -> None:
        self._links = links
        self._sources = {family(address): address for address in sources}
        self._selector = selectors.DefaultSelector()

    def find_source(self, target: Target) -> str:
        """Return the address that the routing table chooses, with its prefix length."""
        check_host(target, self._links)
        try:
            with self._open(target, socket.SOCK_DGRAM) as lookup:
                lookup.connect((target["address"], target["port"]))
                source: str = lookup.getsockname()[0]
        except OSError as error:
            raise PositionError(f"has no route to the VIP ({error.strerror})") from error
        for link in self._links.values():
            for address in link["addresses"]:
                if address.partition("/")[0] == source:
                    return address
        return source

    def start(self, target: Target, dialogue: Dialogue) -> _Attempt:
        """Begin a request."""
        sock = self._open(target, socket.SOCK_STREAM if target["protocol"] == "TCP" else socket.SOCK_DGRAM)
        attempt = _Attempt(self._selector, sock, dialogue)
        attempt.connect(target["address"], target["port"])
        return attempt

    def wait(self, seconds: float) -> None:
        """Pass what arrives to the dialogues."""
        for key, _events in self._selector.select(seconds):
            key.data.on_ready()
        for key in self._selector.get_map().values():
            key.data.follow_fin()

    def close(self) -> None:
        """Free the selector."""
        self._selector.close()

    def _open(self, target: Target, kind: int) -> socket.socket:
        with contextlib.ExitStack() as stack:
            sock = stack.enter_context(socket.socket(family(target["address"]), kind))
            sock.setblocking(False)
            if sock.family in self._sources:
                sock.bind((self._sources[sock.family], 0))
            stack.pop_all()
        return sock


class _Attempt:
    def __init__(self, selector: selectors.BaseSelector, sock: socket.socket, dialogue: Dialogue) -> None:
        self._selector = selector
        self._socket = sock
        self._dialogue = dialogue
        self._is_stream = sock.type == socket.SOCK_STREAM
        self._started = time.monotonic()
        self._fin_due: float | None = None
        selector.register(sock, selectors.EVENT_WRITE, self)

    def connect(self, address: str, port: int) -> None:
        self._socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, _RESET_AT_CLOSE)
        if self._dialogue.request["kind"] == HALF_OPEN:
            self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_QUICKACK, 0)  # delays the handshake's last ACK
        status = self._socket.connect_ex((address, port))
        if status not in (0, errno.EINPROGRESS):
            self._fail(status)

    def on_ready(self) -> None:
        try:
            if self._dialogue.is_connected:
                self._receive()
            else:
                self._begin()
        except BlockingIOError:
            pass
        except OSError as error:
            self._fail(error.errno or 0)

    def follow_fin(self) -> None:
        """Send the FIN when it is due. No event reports its ACK, but the send queue counts the FIN until then."""
        if self._fin_due is not None:
            if time.monotonic() >= self._fin_due:
                self._send_fin()
        elif self._dialogue.is_connected and self._dialogue.closes_at_once:
            queued = fcntl.ioctl(self._socket, termios.TIOCOUTQ, bytes(4))
            if queued == bytes(4):
                self._dialogue.on_closed()

    def retransmit(self) -> None:
        """The kernel does that for TCP, and a datagram is sent once (see UdpConnection)."""

    def close(self) -> None:
        self._selector.unregister(self._socket)
        self._socket.close()

    def _begin(self) -> None:
        status = self._socket.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
        if status and status not in _CLOSED_BY_SERVER:
            self._fail(status)
            return
        self._selector.modify(self._socket, selectors.EVENT_READ, self)
        request = self._dialogue.on_connected()
        if self._dialogue.closes_at_once:
            now = time.monotonic()
            self._fin_due = now + min(MAX_FIN_DELAY, FIN_DELAY + now - self._started)
            if status:
                self._fail(status)
        elif request:
            self._socket.sendall(request)

    def _send_fin(self) -> None:
        try:
            self._socket.shutdown(socket.SHUT_WR)
        except OSError as error:
            self._fail(error.errno or 0)
        self._fin_due = None

    def _receive(self) -> None:
        data = self._socket.recv(65536)
        if self._is_stream and not data:
            self._dialogue.on_closed()
        elif reply := self._dialogue.on_data(data):
            self._socket.sendall(reply)

    def _fail(self, number: int) -> None:
        reason = os.strerror(number).lower()
        if number in _CLOSED_BY_SERVER and self._fin_due is not None:
            self._dialogue.on_rejected()
        elif number in _CLOSED_BY_SERVER:
            self._dialogue.on_closed(is_reset=True)
        elif number in _LOCAL_ERRORS:
            self._dialogue.finish(NOT_MEASURED, f"cannot send requests: {reason}")
        else:
            self._dialogue.finish(REFUSED, reason)
