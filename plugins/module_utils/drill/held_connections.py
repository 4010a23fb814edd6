# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps connections open and sends a request on each at intervals. Writes `open`, `held` and `gone` records.

Each connection has at most one request at a time. A connection that ends is replaced by a new one with a new number, so
that the rest of the drill is observed too. By these numbers, the report counts the connections that were kept and lost.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..segment import socket_io
from ..segment.loop import READ, WRITE
from .http_response import Response, ResponseError
from .new_connections import request, word

if TYPE_CHECKING:
    import socket

    from ..segment.listener import Log
    from ..segment.loop import Loop
    from .settings import Settings

AGAIN = 0.2
"""The time in seconds before a lost connection is replaced."""


class Held:
    """A slot for one connection, which is replaced whenever it ends."""

    def __init__(self, job: HeldConnections) -> None:
        self.job = job
        self.socket: socket.socket | None = None
        self.key = 0
        self.number = 0
        self.asked: float | None = None
        self.began = 0.0
        self.established = False
        self.response = Response()

    def open(self, _now: float) -> None:
        """Open a connection, unless the slot already has one."""
        settings = self.job.settings
        if self.socket is not None:
            return
        self.key, self.number, self.established, self.asked = self.job.next_key(), 0, False, None
        self.began = socket_io.now()
        try:
            self.socket, _source = socket_io.connecting(settings.address, settings.port, settings.source)
        except OSError as error:
            self._gone(word(error), lost=True)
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
            data, when, _origin = socket_io.receive(sock, 65536)
            if not data:
                self._gone("closed", lost=True)
                return
            self.response.feed(data)
            if self.response.complete:
                self._answered(when)
        except OSError as error:
            self._gone(word(error), lost=True)
        except ResponseError as error:
            self._gone(str(error), lost=True)

    def _answered(self, now: float) -> None:
        response = self.response
        if self.asked is None:
            return
        name = response.name(self.job.settings.name_header)
        rest = {"by": name} if name else {}
        self.job.log("held", self.asked, k=self.key, n=self.number, a=now, **rest)
        self.asked = None
        if response.closes:
            # RFC 9112, 9.6: a regular end of the connection. Servers close it after a certain number of requests.
            self._gone("closed by the server in order", lost=False)

    def due(self, now: float) -> None:
        """Send the next request, or give up if the last one has waited too long."""
        sock = self.socket
        if sock is None:
            return
        waiting = self.asked if self.established else self.began
        if waiting is not None and now - waiting > self.job.settings.held_timeout:
            self._gone("timeout", lost=True)
        elif self.established and self.asked is None:
            self.number += 1
            self.asked, self.response = socket_io.now(), Response()
            try:
                sock.send(self.job.request)
            except OSError as error:
                self._gone(word(error), lost=True)

    def _gone(self, why: str, lost: bool) -> None:
        if self.socket is not None:
            self.job.loop.forget(self.socket.fileno())
            self.socket.close()
            self.socket = None
        # A connection that was never established counts as a failed attempt, not as a lost connection.
        if self.established:
            self.job.log("gone", socket_io.now(), k=self.key, x=why, lost=lost)
        self.established = False
        self.job.loop.at(socket_io.now() + AGAIN, self.open)

    def close(self) -> None:
        """Record a request that has no answer when the probe ends. Its time of answer is null."""
        if self.socket is not None and self.asked is not None:
            self.job.log("held", self.asked, k=self.key, n=self.number, a=None)


class HeldConnections:
    """All slots. Their requests are distributed evenly over the interval."""

    def __init__(self, loop: Loop, settings: Settings, log: Log) -> None:
        self.loop, self.settings, self.log = loop, settings, log
        self.request = request(settings, close=False)
        self._key = 0
        self.places = [Held(self) for _place in range(settings.held)]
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
