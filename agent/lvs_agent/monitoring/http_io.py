# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The HTTP listener for Prometheus: answers only GET /metrics, over HTTP/1.1 without keep-alive, in the parent's loop.

Off unless the file enables it (`@lvs_agent metrics ADDRESS PORT` in global_defs). It is read-only and never blocks.
"""

from __future__ import annotations

import contextlib
import logging
import select
import socket
from ipaddress import ip_address
from typing import TYPE_CHECKING, Callable

from ..text import octets

if TYPE_CHECKING:
    from ..loop import Loop

log = logging.getLogger("lvs-agent")

LONGEST, CLIENTS, CONNECTION_TIMEOUT = 8192, 16, 10.0
"""The longest request in bytes, the most connections at once, and the seconds that one may take. If there are too many,
the oldest one without a request is closed."""
CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8"
Fetch = Callable[[Callable[[str], None]], None]
"""Called with a function that it passes the metrics text to, at once or later."""


class _Client:
    """One connection: it gets one answer and is closed."""

    def __init__(self, listener: Listener, sock: socket.socket) -> None:
        sock.setblocking(False)
        self.listener, self.sock = listener, sock
        self.inbox, self.outbox, self.asked = bytearray(), memoryview(b""), False

    def ready(self, events: int) -> None:
        if events & select.EPOLLOUT:
            self.flush()
            return
        try:
            part = self.sock.recv(LONGEST)
        except BlockingIOError:
            return
        except OSError:
            part = b""
        self.inbox += part
        if not part or len(self.inbox) > LONGEST:
            self.listener.drop(self)
        elif b"\r\n\r\n" in self.inbox or b"\n\n" in self.inbox:
            self.request(bytes(self.inbox).split(b"\n", 1)[0].split())

    def request(self, words: list[bytes]) -> None:
        self.asked = True
        self.listener.loop.watch(self.sock.fileno(), select.EPOLLHUP, self.ready)
        if len(words) != 3 or not words[2].startswith(b"HTTP/1."):
            self.answer("400 Bad Request", "this is no request\n")
        elif words[1].split(b"?")[0] != b"/metrics":
            self.answer("404 Not Found", "there is /metrics\n")
        elif words[0] != b"GET":
            self.answer("405 Method Not Allowed", "GET only\n", "Allow: GET\r\n")
        else:
            self.listener.ask(self)

    def answer(self, status: str, text: str, more: str = "") -> None:
        if self.sock.fileno() < 0:
            return
        body = octets(text)
        kind = CONTENT_TYPE if status.startswith("200") else "text/plain"
        head = f"HTTP/1.1 {status}\r\nContent-Type: {kind}\r\nContent-Length: {len(body)}\r\n"
        head += f"{more}Connection: close\r\n\r\n"
        self.outbox = memoryview(octets(head) + body)
        self.flush()

    def flush(self) -> None:
        try:
            while self.outbox:
                self.outbox = self.outbox[self.sock.send(self.outbox[:262144]) :]
        except BlockingIOError:
            self.listener.loop.watch(self.sock.fileno(), select.EPOLLOUT, self.ready)
            return
        except OSError:
            pass
        self.listener.drop(self)


class Listener:
    """The listening socket and its clients. `configure` opens, moves and closes it; errors are only logged."""

    def __init__(self, loop: Loop, fetch: Fetch) -> None:
        self.loop, self.fetch = loop, fetch
        self.place: tuple[str, int] | None = None
        self.sock: socket.socket | None = None
        self.clients: dict[int, _Client] = {}
        self._waiting: list[_Client] = []

    def configure(self, place: tuple[str, int] | None) -> None:
        """Listen on this address and port; None: do not listen."""
        if place == self.place and (self.sock is not None or place is None):
            return
        self.close()
        self.place = place
        if place is None:
            return
        family = socket.AF_INET6 if ip_address(place[0]).version == 6 else socket.AF_INET
        sock = socket.socket(family, socket.SOCK_STREAM | socket.SOCK_NONBLOCK | socket.SOCK_CLOEXEC)
        try:
            sock.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            sock.bind(place)
            sock.listen(16)
        except OSError as error:
            log.error("no metrics on %s port %d: %s", *place, error.strerror)
            sock.close()
            return
        self.sock = sock
        self.loop.watch(sock.fileno(), select.EPOLLIN, self._accept)
        log.info("metrics on %s port %d", *place)

    def _accept(self, _events: int) -> None:
        if self.sock is None:
            return
        try:
            sock, _peer = self.sock.accept()
        except OSError:
            return
        client = _Client(self, sock)
        if len(self.clients) >= CLIENTS:
            silent = next((each for each in self.clients.values() if not each.asked), None)
            if silent is None:
                with contextlib.suppress(OSError):  # closing with unread data resets the connection
                    sock.recv(LONGEST)
                client.answer("503 Service Unavailable", f"{CLIENTS} others wait for their answers; try again\n")
                sock.close()
                return
            self.drop(silent)
        self.clients[sock.fileno()] = client
        self.loop.watch(sock.fileno(), select.EPOLLIN, client.ready)
        self.loop.wake(("metrics", sock.fileno()), self.loop.now() + CONNECTION_TIMEOUT, lambda _now: self.drop(client))

    def ask(self, client: _Client) -> None:
        """Queue a client for the metrics; one status request answers all waiting clients."""
        self._waiting.append(client)
        if len(self._waiting) == 1:
            self.fetch(self._answer)

    def _answer(self, text: str) -> None:
        waiting, self._waiting = self._waiting, []
        for client in waiting:
            client.answer("200 OK", text)

    def drop(self, client: _Client) -> None:
        """Close one client's connection."""
        number = client.sock.fileno()
        if self.clients.pop(number, None) is not None:
            self.loop.wake(("metrics", number), None, lambda _now: None)
            self.loop.forget(number)
            client.sock.close()

    def close(self) -> None:
        """Close the listener and all connections."""
        for client in list(self.clients.values()):
            self.drop(client)
        if self.sock is not None:
            self.loop.forget(self.sock.fileno())
            self.sock.close()
            self.sock = None

    def abandon(self) -> None:
        """Close the parent's sockets in a newly forked child, without changing the shared epoll set."""
        for client in self.clients.values():
            with contextlib.suppress(OSError):
                client.sock.close()
        if self.sock is not None:
            self.sock.close()
