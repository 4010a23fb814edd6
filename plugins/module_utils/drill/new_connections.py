# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Opens a new connection at each interval, from a new source port, and writes `new` and `skip` records.

The number of open connections is limited. The time of an answer is that of the first octets of the response (protocol
http) or that of the end of the handshake (tcp).
"""

from __future__ import annotations

import errno
from typing import TYPE_CHECKING

from ..client_probe.page import PageError, PageReader
from ..network import format_host
from ..segment import socket_io
from ..segment.loop import READ, WRITE

if TYPE_CHECKING:
    import socket

    from ..segment.listener import Log
    from ..segment.loop import Loop
    from .settings import Settings

MAX_NAME_LENGTH = 40
ERRORS = {
    errno.ECONNREFUSED: "refused",
    errno.ECONNRESET: "reset",
    errno.ETIMEDOUT: "timeout",
    errno.EHOSTUNREACH: "unreachable",
    errno.ENETUNREACH: "unreachable",
    errno.EADDRNOTAVAIL: "no source port",
}


def word(error: OSError) -> str:
    """The error in one or two words."""
    return ERRORS.get(error.errno or 0, errno.errorcode.get(error.errno or 0, "error"))


def request(settings: Settings, close: bool) -> bytes:
    """The bytes of a GET request (RFC 9112, 3)."""
    host = settings.virtualhost or format_host(settings.address)
    last = "Connection: close\r\n" if close else ""
    return f"GET {settings.path} HTTP/1.1\r\nHost: {host}\r\nUser-Agent: lvs-drill\r\n{last}\r\n".encode()


def find_server_name(response: PageReader, header: str) -> str:
    """The value of `header`, or without one the first line of the body, if that is plain text."""
    if header:
        return response.fields.get(header.lower().encode(), b"").decode("latin-1")[:MAX_NAME_LENGTH]
    name = response.body_start.partition(b"\n")[0].decode("latin-1").strip()[:MAX_NAME_LENGTH]
    return name if name.isprintable() and "<" not in name else ""


class Attempt:
    """One connection, from its SYN to its answer, an error or a timeout."""

    def __init__(self, job: NewConnections, number: int, now: float) -> None:
        self.job, self.number, self.started_at = job, number, now
        self.connected: float | None = None
        self.answered: float | None = None
        self.response = PageReader()
        self.socket: socket.socket | None = None
        self.source = 0

    def open(self) -> None:
        """Send the SYN."""
        settings = self.job.settings
        try:
            self.socket, self.source = socket_io.connecting(settings.address, settings.port, settings.source)
        except OSError as error:
            self.end(word(error))
            return
        self.job.loop.watch(self.socket.fileno(), WRITE, self.ready)

    def ready(self, _events: int) -> None:
        """Handle an event of the socket."""
        try:
            if self.connected is None:
                self._handshake()
            else:
                self._read()
        except OSError as error:
            self.end(word(error))
        except PageError as error:
            self.end(str(error))

    def _handshake(self) -> None:
        sock = self.socket
        if sock is None:
            return
        status = socket_io.pending_error(sock)
        if status:
            raise OSError(status, "connect")
        self.connected = socket_io.now()
        if self.job.settings.protocol == "tcp":
            self.answered = self.connected
            self.end("")
            return
        sock.send(self.job.request)
        self.job.loop.watch(sock.fileno(), READ, self.ready)

    def _read(self) -> None:
        sock = self.socket
        if sock is None:
            return
        data, when, _origin = socket_io.receive(sock, 65536)
        if data:
            self.response.feed(data)
        else:
            self.response.feed_eof()
        status = self.response.status
        if status and self.answered is None:
            self.answered = when
        if data and not self.response.is_complete:
            return
        if status and status not in self.job.settings.status_codes:
            self.end(f"status {status}")
        elif self.response.is_complete:
            self.end("")
        else:
            self.end("closed")

    def end(self, error: str) -> None:
        """Write the record and close the socket."""
        if self.number not in self.job.open:
            return
        del self.job.open[self.number]
        if self.socket is not None:
            self.job.loop.forget(self.socket.fileno())
            self.socket.close()
        rest: dict[str, object] = {
            "n": self.number,
            "p": self.source,
            "c": self.connected,
            "a": None if error else self.answered,
        }
        if error:
            rest["x"] = error
        name = find_server_name(self.response, self.job.settings.name_header)
        if name:
            rest["by"] = name
        self.job.log("new", self.started_at, **rest)


class NewConnections:
    """Opens the connections on time. `open` has those that still wait for an answer, by number."""

    def __init__(self, loop: Loop, settings: Settings, log: Log) -> None:
        self.loop, self.settings, self.log = loop, settings, log
        self.open: dict[int, Attempt] = {}
        self.request = request(settings, close=True)
        self._number = 0
        loop.every(socket_io.now() + settings.interval, settings.interval, self._due)

    def _due(self, _late: float) -> None:
        now = socket_io.now()
        # The connections are in the order of their start, so the loop can end at the first one that is not too old.
        for attempt in list(self.open.values()):
            if now - attempt.started_at < self.settings.timeout:
                break
            attempt.end("timeout")
        self._number += 1
        if len(self.open) >= self.settings.in_flight:
            self.log("skip", now, n=self._number)
            return
        attempt = self.open[self._number] = Attempt(self, self._number, now)
        attempt.open()

    def close(self) -> None:
        """Record the connections that still wait for an answer as open."""
        for attempt in list(self.open.values()):
            attempt.end("open")
