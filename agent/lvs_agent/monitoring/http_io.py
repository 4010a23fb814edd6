# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The HTTP listener: HTTP/1.1 without keep-alive, in the parent's loop. routes_io.py has the responses.

Off unless the file enables it (`@lvs_agent metrics ADDRESS PORT` in global_defs). It is read-only and never blocks.
Clients that send or read nothing give way to others, and probes do not queue behind those that wait for the status.
"""

from __future__ import annotations

import contextlib
import logging
import re
import select
import socket
from collections.abc import Container, Sequence
from http import HTTPStatus
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network, ip_address
from typing import TYPE_CHECKING, Callable, NamedTuple
from urllib.parse import parse_qsl, unquote

from ansible_collections.lvs.cluster.plugins.module_utils.text import from_octets, octets

if TYPE_CHECKING:
    from ..loop import Loop

log = logging.getLogger("lvs-agent")

LONGEST, CLIENTS, CONNECTION_TIMEOUT = 8192, 64, 10.0
"""The longest request in bytes, the most connections at once, and the seconds that one may take. If there are too many,
the oldest one without a request is closed."""
MAX_READERS = 16
"""The most connections that wait for an answer or read it, probes apart. If there are too many, the one that has not
read for the longest time is closed."""
PROBE_PREFIX = "/master/"
RETRY_INTERVAL = 1.0
"""Seconds between two attempts to listen, while the address is missing or the port is in use."""
_METHODS = (b"GET", b"HEAD", b"OPTIONS")
"""OPTIONS gets the response to GET, because HAProxy probes with it by default."""
_END_OF_HEADER = re.compile(rb"\n\r?\n")
_ORIGIN = re.compile(r"\Ahttps?://[^/?]*/?", re.IGNORECASE)  # of a target in absolute form (RFC 9112, 3.2.2)


class Request(NamedTuple):
    """The decoded path and query of a request. is_open: whether its client still waits."""

    path: str
    query: dict[str, str]
    is_open: Callable[[], bool]


class Response(NamedTuple):
    """An answer. headers: further lines, without their line ends."""

    status: int
    body: bytes
    content_type: str = "text/plain; charset=utf-8"
    headers: tuple[str, ...] = ()


Reply = Callable[[Response], None]
Serve = Callable[[Request, Reply], None]
"""Called with a request and a function that it passes the answer to, at once or later."""


def make_text_response(status: int, line: str, *headers: str) -> Response:
    """An answer of one line of text."""
    return Response(status, octets(f"{line}\n"), headers=headers)


_BUSY = make_text_response(503, "too many requests are waiting; try again")


class _Client:
    """One connection: it gets one answer and is closed."""

    def __init__(self, listener: Listener, sock: socket.socket) -> None:
        sock.setblocking(False)
        self.listener, self.sock = listener, sock
        self.inbox, self.has_request, self.is_reader, self.wants_body = bytearray(), False, False, True
        self.outbox: list[memoryview] = []
        self.sent_at = 0.0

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
        elif _END_OF_HEADER.search(self.inbox.lstrip()):
            self.request(bytes(self.inbox).lstrip().split(b"\n", 1)[0].split())

    def request(self, words: list[bytes]) -> None:
        self.has_request = True
        self.listener.loop.watch(self.sock.fileno(), select.EPOLLHUP, self.ready)
        if len(words) != 3 or not words[2].startswith(b"HTTP/1."):
            self.answer(make_text_response(400, "this is not a valid HTTP request"))
        elif words[0] not in _METHODS:
            self.answer(make_text_response(405, "GET, HEAD and OPTIONS only", "Allow: GET, HEAD, OPTIONS"))
        else:
            self.wants_body = words[0] != b"HEAD"
            path, _mark, query = _ORIGIN.sub("/", from_octets(words[1])).partition("?")
            path = unquote(path, errors="surrogateescape")
            self.listener.ask(self, Request(path, dict(parse_qsl(query)), lambda: self.sock.fileno() >= 0))

    def answer(self, response: Response) -> None:
        if self.sock.fileno() < 0:
            return
        lines = (
            f"HTTP/1.1 {response.status} {HTTPStatus(response.status).phrase}",
            f"Content-Type: {response.content_type}",
            f"Content-Length: {len(response.body)}",
            *response.headers,
            "Cache-Control: no-store",
            "X-Content-Type-Options: nosniff",
            "Connection: close\r\n\r\n",
        )
        body = memoryview(response.body if self.wants_body else b"")  # not copied: all clients share a long one
        self.outbox = [memoryview(octets("\r\n".join(lines)) + body[:LONGEST]), body[LONGEST:]]
        self.flush()

    def flush(self) -> None:
        self.sent_at = self.listener.loop.now()
        try:
            for number, part in enumerate(self.outbox):
                rest = part
                while rest:
                    self.outbox[number] = rest = rest[self.sock.send(rest[:262144]) :]
        except BlockingIOError:
            self.listener.loop.watch(self.sock.fileno(), select.EPOLLOUT, self.ready)
            return
        except OSError:
            pass
        self.listener.drop(self)

    def refuse(self, response: Response) -> None:
        """Answer a connection that is not kept, and close it."""
        with contextlib.suppress(OSError):  # closing with unread data resets the connection
            self.sock.recv(LONGEST)
        self.answer(response)
        self.listener.loop.forget(self.sock.fileno())
        self.sock.close()


class Listener:
    """The listening socket and its clients. `configure` opens, moves and closes it."""

    def __init__(self, loop: Loop, serve: Serve) -> None:
        self.loop, self._serve = loop, serve
        self.place: tuple[str, int] | None = None
        self.sock: socket.socket | None = None
        self.trouble = ""
        """Why the socket cannot be opened; it is tried again meanwhile."""
        self.clients: dict[int, _Client] = {}
        self._allowed: Sequence[IPv4Network | IPv6Network] = ()
        self._closed_vips: Container[str] = ()

    def configure(
        self,
        place: tuple[str, int] | None,
        allowed: Sequence[IPv4Network | IPv6Network] = (),
        closed_vips: Container[str] = (),
    ) -> None:
        """Listen on this address and port; None: do not listen. allowed: who may ask; everybody if it is empty."""
        self._allowed, self._closed_vips = allowed, closed_vips
        if place == self.place and (self.sock is not None or place is None):
            return
        self.close()
        self.place = place
        if place is not None:
            self._listen(place)

    def _listen(self, place: tuple[str, int]) -> None:
        try:
            sock = _open_socket(place)
        except OSError as error:
            trouble = f"{error.strerror}; it is tried again every {RETRY_INTERVAL:g} s"
            if trouble != self.trouble:
                log.error("no metrics on %s port %d: %s", *place, trouble)
            self.trouble = trouble
            self.loop.wake(self, self.loop.now() + RETRY_INTERVAL, lambda _now: self._listen(place))
            return
        self.trouble = ""
        self.sock = sock
        self.loop.watch(sock.fileno(), select.EPOLLIN, self._accept)
        log.info("metrics on %s port %d", *place)

    def _accept(self, _events: int) -> None:
        if self.sock is None:
            return
        try:
            sock, peer = self.sock.accept()
        except OSError:
            return
        client = _Client(self, sock)
        if not self._is_allowed(peer[0]):
            client.refuse(make_text_response(403, f"{_parse_address(peer[0])} is not in metrics_allow"))
            return
        if str(_parse_address(sock.getsockname()[0])) in self._closed_vips:
            client.refuse(make_text_response(403, "a VIP answers only the hosts in metrics_allow"))
            return
        if len(self.clients) >= CLIENTS:
            silent = next((each for each in self.clients.values() if not each.has_request), None)
            if silent is None:
                client.refuse(_BUSY)
                return
            self.drop(silent)
        self.clients[sock.fileno()] = client
        self.loop.watch(sock.fileno(), select.EPOLLIN, client.ready)
        self.loop.wake(("metrics", sock.fileno()), self.loop.now() + CONNECTION_TIMEOUT, lambda _now: self.drop(client))

    def _is_allowed(self, peer: str) -> bool:
        return not self._allowed or any(_parse_address(peer) in network for network in self._allowed)

    def ask(self, client: _Client, request: Request) -> None:
        """Have a request answered, if there is room for it."""
        if not request.path.startswith(PROBE_PREFIX):
            readers = [each for each in self.clients.values() if each.is_reader]
            if len(readers) >= MAX_READERS:
                stalled = [each for each in readers if each.outbox]
                if not stalled:
                    client.answer(_BUSY)
                    return
                self.drop(min(stalled, key=lambda each: each.sent_at))
            client.is_reader = True
        self._serve(request, client.answer)

    def drop(self, client: _Client) -> None:
        """Close one client's connection."""
        number = client.sock.fileno()
        if self.clients.pop(number, None) is not None:
            self.loop.cancel(("metrics", number))
            self.loop.forget(number)
            client.sock.close()
            client.outbox = []

    def close(self) -> None:
        """Close the listener and all connections."""
        self.loop.cancel(self)
        self.trouble = ""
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


def _open_socket(place: tuple[str, int]) -> socket.socket:
    """Return a socket that listens on an address and port. Raises OSError."""
    family = socket.AF_INET6 if ip_address(place[0]).version == 6 else socket.AF_INET
    sock = socket.socket(family, socket.SOCK_STREAM | socket.SOCK_NONBLOCK | socket.SOCK_CLOEXEC)
    try:
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        sock.bind(place)
        sock.listen(CLIENTS)
    except OSError:
        sock.close()
        raise
    return sock


def _parse_address(text: str) -> IPv4Address | IPv6Address:
    """Return the address of one end of a connection. A listener on :: sees IPv4 as ::ffff:ADDRESS."""
    address = ip_address(text.partition("%")[0])
    return (address.ipv4_mapped or address) if isinstance(address, IPv6Address) else address
