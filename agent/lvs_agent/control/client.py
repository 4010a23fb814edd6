# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One connection to the control socket: requests are answered one after the other.

The load by one client is limited: one request per loop iteration, none before it has read the last answer, and idle
connections are closed.
"""

from __future__ import annotations

import contextlib
import json
import select
import socket
import struct
from collections.abc import Mapping
from typing import TYPE_CHECKING, Callable, Union

from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

if TYPE_CHECKING:
    from ..loop import Loop

MAX_REQUEST_SIZE = 65536
"""The longest request in bytes."""
IDLE_TIMEOUT = 60.0
"""Seconds after which a connection is closed if the client sends no request or does not read its answer."""
MAX_INVALID_LINES = 16
"""The number of invalid lines after which a connection is closed."""
_CHUNK_SIZE = 1 << 20
_SEND_BUFFER = 8 << 20
_SO_SNDBUFFORCE = 32
_CREDENTIALS = struct.Struct("=iII")  # struct ucred: pid, uid, gid

MAX_SECONDS = 7 * 86400.0
"""The longest duration of an operator's request; permanent changes belong in the file."""
DEFAULT_SECONDS = 600.0
"""The default duration of a takeover or standby."""

Answer = Callable[[Union[Mapping[str, object], str]], None]
Handler = Callable[[dict[str, object], Answer], None]
"""Called with the request and a function that it passes the answer to, once, at once or later."""


class Client:
    """One client. waits: a request is being answered; root: whether the peer is root."""

    def __init__(
        self,
        loop: Loop,
        sock: socket.socket,
        handler: Handler,
        drop: Callable[[Client], None],
        on_unread: Callable[[], None],
    ) -> None:
        """drop: closes a connection. on_unread: called when an answer has to wait, because the client does not read."""
        sock.setblocking(False)
        self.sock, self.number = sock, sock.fileno()
        self._loop, self._handler, self._drop, self._on_unread = loop, handler, drop, on_unread
        self.inbox, self.outbox = bytearray(), bytearray()
        self.waits, self.mistakes = False, 0
        self.root = is_root(sock)
        if self.root:
            with contextlib.suppress(OSError):  # to send a status of megabytes at once
                sock.setsockopt(socket.SOL_SOCKET, _SO_SNDBUFFORCE, _SEND_BUFFER)
        self.since = loop.now()
        self._watch_socket()

    def _watch_socket(self) -> None:
        """Watch the socket for the next event, with a time limit."""
        self.since = self._loop.now()
        events = select.EPOLLOUT if self.outbox else 0 if self.waits else select.EPOLLIN
        self._loop.watch(self.number, events, self.ready)
        self._set_timeout(None if self.waits and not self.outbox else IDLE_TIMEOUT)

    def _set_timeout(self, seconds: float | None) -> None:
        when = None if seconds is None else self._loop.now() + seconds
        self._loop.wake(("control idle", self.number), when, lambda _now: self._drop(self))

    def closed(self) -> None:
        """Cancel the timers of a closed connection."""
        self._set_timeout(None)
        self._loop.cancel(("control next", self.number))

    def ready(self, events: int) -> None:
        """Handle an event of the socket: readable, writable, or closed."""
        if events & select.EPOLLOUT:
            self.flush()
        elif self.waits:  # the client has closed the connection before the answer
            self._drop(self)
        else:
            self.read()

    def read(self) -> None:
        """Read more of a request."""
        try:
            part = self.sock.recv(MAX_REQUEST_SIZE)
        except BlockingIOError:
            return
        except OSError:
            part = b""
        if not part:
            self._drop(self)
            return
        self.inbox += part
        self.next()

    def next(self, _now: float = 0.0) -> None:
        """Handle the next request, if it is complete."""
        end = self.inbox.find(b"\n")
        if end < 0 and len(self.inbox) <= MAX_REQUEST_SIZE:
            return
        if end < 0 or end > MAX_REQUEST_SIZE:
            self.refuse(f"not a request: more than {MAX_REQUEST_SIZE} bytes in a line")
            return
        line = bytes(self.inbox[:end])
        del self.inbox[: end + 1]
        self.request(line)

    def request(self, line: bytes) -> None:
        """Parse one line and pass the request to the server's handler."""
        try:
            request = json.loads(line)
        except (ValueError, RecursionError):
            request = None
        self.waits = True
        if isinstance(request, dict) and isinstance(request.get("command"), str):
            self._watch_socket()
            self._handler(request, self.answer)
            return
        self.mistakes += 1
        wrong = 'not a request: send one line of JSON such as {"command": "status"}'
        if self.mistakes < MAX_INVALID_LINES:
            self.answer({"ok": False, "error": wrong})
        else:
            self.refuse(wrong)

    def refuse(self, reason: str) -> None:
        """Send an error and close the connection."""
        with contextlib.suppress(OSError):
            self.sock.send(octets(json.dumps({"ok": False, "error": reason}) + "\n"))
        self._drop(self)

    def answer(self, document: Mapping[str, object] | str) -> None:
        """Send an answer. document: an object, or text that is already JSON."""
        if self.sock.fileno() < 0:
            return  # the client has closed the connection
        self.waits = False
        self.outbox += octets(document if isinstance(document, str) else json.dumps(document, separators=(",", ":")))
        self.outbox += b"\n"
        self.flush()

    def flush(self) -> None:
        """Send as much as possible; when all is sent, the next request is handled."""
        try:
            while self.outbox:
                del self.outbox[: self.sock.send(self.outbox[:_CHUNK_SIZE])]
        except BlockingIOError:
            self._on_unread()
        except OSError:
            self._drop(self)
        if self.sock.fileno() < 0:
            return
        self._watch_socket()
        if not self.outbox and self.inbox:  # in the next loop iteration, after other clients
            self._loop.wake(("control next", self.number), self._loop.now(), self.next)


def is_root(sock: socket.socket) -> bool:
    """Whether the peer process runs as root (SO_PEERCRED, unix(7))."""
    with contextlib.suppress(OSError):
        data = sock.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, _CREDENTIALS.size)
        return int(_CREDENTIALS.unpack(data)[1]) == 0
    return False
