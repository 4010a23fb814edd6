# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps connections open and sends a request on each at intervals. Writes `open`, `held` and `gone` records.

Each connection has at most one request at a time. A connection that ends is replaced by a new one with a new number, so
that the rest of the drill is observed too. By these numbers, the report counts the connections that were kept and lost.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..client_probe.page import PageError, PageReader
from ..segment import socket_io
from ..segment.loop import READ, WRITE
from .new_connections import find_server_name, request, word

if TYPE_CHECKING:
    import socket

    from ..segment.listener import Log
    from ..segment.loop import Loop
    from .settings import Settings

RECONNECT_DELAY = 0.2
"""The time in seconds before a lost connection is replaced."""


class ConnectionSlot:
    """A slot for one connection, which is replaced whenever it ends."""

    def __init__(self, job: HeldConnections) -> None:
        self.job = job
        self.socket: socket.socket | None = None
        self.key = 0
        self.number = 0
        self.requested_at: float | None = None
        self.started_at = 0.0
        self.established = False
        self.response = PageReader()

    def open(self, _now: float) -> None:
        """Open a connection, unless the slot already has one."""
        settings = self.job.settings
        if self.socket is not None:
            return
        self.key, self.number, self.established, self.requested_at = self.job.next_key(), 0, False, None
        self.started_at = socket_io.now()
        try:
            self.socket, _source = socket_io.connecting(settings.address, settings.port, settings.source)
        except OSError as error:
            self._on_closed(word(error), lost=True)
            return
        self.job.loop.watch(self.socket.fileno(), WRITE, self.ready)

    def ready(self, _events: int) -> None:
        """Handle an event of the socket."""
        sock = self.socket
        if sock is None:
            return
        try:
            if not self.established:
                status = socket_io.pending_error(sock)
                if status:
                    raise OSError(status, "connect")
                self.established = True
                self.job.log("open", socket_io.now(), k=self.key)
                self.job.loop.watch(sock.fileno(), READ, self.ready)
                return
            self._read(sock)
        except OSError as error:
            self._on_closed(word(error), lost=True)
        except PageError as error:
            self._on_closed(str(error), lost=True)

    def _read(self, sock: socket.socket) -> None:
        data, when, _origin = socket_io.receive(sock, 65536)
        if data:
            self.response.feed(data)
        else:
            self.response.feed_eof()
        if self.response.has_ended:
            self._on_response(when)
        if not data and self.socket is not None:
            self._on_closed("closed", lost=True)

    def _on_response(self, now: float) -> None:
        response = self.response
        if self.requested_at is None:
            return
        name = find_server_name(response, self.job.settings.name_header)
        rest = {"by": name} if name else {}
        self.job.log("held", self.requested_at, k=self.key, n=self.number, a=now, **rest)
        self.requested_at = None
        if response.closes_connection:
            # RFC 9112, 9.6: a regular end of the connection. Servers close it after a certain number of requests.
            self._on_closed("closed by the server in order", lost=False)

    def due(self, now: float) -> None:
        """Send the next request, or give up if the last one has waited too long."""
        sock = self.socket
        if sock is None:
            return
        waiting = self.requested_at if self.established else self.started_at
        if waiting is not None and now - waiting > self.job.settings.held_timeout:
            self._on_closed("timeout", lost=True)
        elif self.established and self.requested_at is None:
            self.number += 1
            self.requested_at, self.response = socket_io.now(), PageReader()
            try:
                sock.send(self.job.request)
            except OSError as error:
                self._on_closed(word(error), lost=True)

    def _on_closed(self, reason: str, lost: bool) -> None:
        if self.socket is not None:
            self.job.loop.forget(self.socket.fileno())
            self.socket.close()
            self.socket = None
        # A connection that was never established counts as a failed attempt, not as a lost connection.
        if self.established:
            self.job.log("gone", socket_io.now(), k=self.key, x=reason, lost=lost)
        self.established = False
        self.job.loop.at(socket_io.now() + RECONNECT_DELAY, self.open)

    def close(self) -> None:
        """Record a request that has no answer when the probe ends. Its time of answer is null."""
        if self.socket is not None and self.requested_at is not None:
            self.job.log("held", self.requested_at, k=self.key, n=self.number, a=None)


class HeldConnections:
    """All slots. Their requests are distributed evenly over the interval."""

    def __init__(self, loop: Loop, settings: Settings, log: Log) -> None:
        self.loop, self.settings, self.log = loop, settings, log
        self.request = request(settings, close=False)
        self._key = 0
        self.places = [ConnectionSlot(self) for _place in range(settings.held)]
        now = socket_io.now()
        for index, place in enumerate(self.places):
            place.open(now)
            first = now + settings.held_interval * (1 + index / len(self.places))
            loop.every(first, settings.held_interval, place.due)

    def next_key(self) -> int:
        """The next number. Connections are numbered in the order in which they are opened."""
        self._key += 1
        return self._key

    def close(self) -> None:
        """Record the open requests at the end of the probe."""
        for place in self.places:
            place.close()
