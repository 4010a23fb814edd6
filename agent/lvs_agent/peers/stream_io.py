# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The link between directors over TCP: each connects to every other one, and both connections carry messages.

Connections are accepted only from addresses in the file, and closed if the peer does not authenticate in time.
"""

from __future__ import annotations

import contextlib
import errno
import logging
import os
import select
import socket
from collections.abc import Iterable
from ipaddress import ip_address
from typing import TYPE_CHECKING, Callable

from .session import NUMBER, RefusedError, Session, opening

if TYPE_CHECKING:
    from ..loop import Loop

log = logging.getLogger("peers")

PROVE = 3.0
"""Seconds in which a connecting peer must authenticate."""
ANSWER = 1.5
"""Seconds in which a called peer must authenticate; short, as packets are lost while a network link comes up."""
AGAIN = 0.5
"""Seconds between two attempts to connect to a director."""
MOST = 4
"""The most simultaneous connections from one director."""
FULL = 256 * 1024
"""The number of unsent bytes above which a stream is `full`, so that senders pause."""
STALLED = "it sent nothing in time, although its port is open"
REFUSED = os.strerror(errno.ECONNREFUSED)
_CHUNK = 64 * 1024
"""Python allocates this for each read. Larger blocks seldom fit a gap of the heap, which then grows for hours."""


class Stream:
    """One connection. `on_message` gets each message; `on_gone` gets the reason when it ends, but not after `close`."""

    def __init__(self, loop: Loop, sock: socket.socket, key: bytes, name: bytes, *, caller: bool) -> None:
        self.on_message: Callable[[Stream, bytes], None] = lambda _stream, _body: None
        self.on_gone: Callable[[Stream, str], None] = lambda _stream, _why: None
        self._loop, self._sock = loop, sock
        self._source = sock.getsockname()[0] if caller and sock.family != socket.AF_UNIX else ""
        ours = opening(name, os.urandom(NUMBER))
        self._session = Session(key, ours, caller=caller)
        self._outbox = bytearray(ours)
        self._early: list[bytes] = []
        sock.setblocking(False)
        with contextlib.suppress(OSError):
            sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, int(1000 * PROVE))  # detects a dead peer
        loop.wake(self, loop.now() + (ANSWER if caller else PROVE), lambda _now: self._check_authenticated())
        self._watch()

    @property
    def proved(self) -> bool:
        """Whether the peer is authenticated."""
        return self._session.proved

    @property
    def backlog(self) -> int:
        """The number of bytes that wait to be sent."""
        return len(self._outbox)

    @property
    def full(self) -> bool:
        """Whether more than FULL bytes wait to be sent."""
        return self.backlog > FULL

    def send(self, *bodies: bytes) -> None:
        """Queue these messages."""
        if not self._session.open:
            self._early += bodies
            return
        for body in bodies:
            self._outbox += self._session.seal(body)
        self._flush()

    def close(self) -> None:
        """Close the connection without calling `on_gone`."""
        if self._sock.fileno() >= 0:
            self._loop.forget(self._sock.fileno())
            self._loop.cancel(self)
            self._sock.close()

    def _watch(self) -> None:
        if self._sock.fileno() >= 0:
            events = select.EPOLLIN | (select.EPOLLOUT if self._outbox else 0)
            self._loop.watch(self._sock.fileno(), events, self._ready)

    def _check_authenticated(self) -> None:
        if self.proved:
            return
        if self._session.open:
            self.end("it did not prove in time that it has the key")
        elif self._source and not self._outbox:  # our opening was sent, so the connection is established
            self.end(STALLED)
        else:
            self.end("it sent nothing in time")

    def _explain(self, error: OSError | None) -> str:
        """Why the connection has ended. A peer closes before its opening if it does not list this address, and often
        before its first message is read here if it has another key.
        """
        why = "it ended the connection" if error is None else error.strerror or str(error)
        if self._session.open:
            return why if self.proved else f"{why}: it may have another key"
        if self._source and (error is None or error.errno in (errno.ECONNRESET, errno.EPIPE)):
            return f"{why}: its file may lack `peer {self._source}`"
        return why

    def end(self, why: str) -> None:
        """Close the connection, and call `on_gone`."""
        if self._sock.fileno() >= 0:
            self.close()
            self.on_gone(self, why)

    def _ready(self, events: int) -> None:
        if events & ~select.EPOLLOUT:
            self._read()
        if events & select.EPOLLOUT and self._sock.fileno() >= 0:
            self._flush()

    def _read(self) -> None:
        try:
            data = self._sock.recv(_CHUNK)
        except BlockingIOError:
            return
        except OSError as error:
            self.end(self._explain(error))
            return
        if not data:
            self.end(self._explain(None))
            return
        try:
            messages = self._session.receive(data)
        except RefusedError as error:
            with contextlib.suppress(OSError):  # by our opening, a caller finds that it has called itself
                self._sock.send(self._outbox)
            self.end(str(error))
            return
        if self._session.open and self._early:
            early, self._early = self._early, []
            self.send(*early)
        for body in messages:
            if self._sock.fileno() < 0:
                return
            self.on_message(self, body)

    def _flush(self) -> None:
        try:
            while self._outbox:
                del self._outbox[: self._sock.send(self._outbox[:_CHUNK])]
        except BlockingIOError:
            pass
        except OSError as error:
            if error.errno != errno.ENOTCONN:
                self.end(self._explain(error))
                return
        self._watch()


class Caller:
    """Connects to one other director, and reconnects when the connection ends. `begun` gets every new stream."""

    def __init__(
        self, loop: Loop, place: tuple[str, int], key: bytes, name: bytes, begun: Callable[[Stream], None]
    ) -> None:
        self.stream: Stream | None = None
        self.trouble = ""
        """Why the last connection failed, '' if none has."""
        self._loop, self._place, self._key, self._name, self._begun = loop, place, key, name, begun
        self._call()

    def _call(self) -> None:
        family = socket.AF_INET6 if ":" in self._place[0] else socket.AF_INET
        try:
            sock = socket.socket(family, socket.SOCK_STREAM)
            sock.setblocking(False)
            failed = sock.connect_ex(self._place)
        except OSError as error:
            self._on_closed(None, error.strerror or str(error))
            return
        if failed not in (0, errno.EINPROGRESS):
            sock.close()
            self._on_closed(None, os.strerror(failed))
            return
        self.stream = stream = Stream(self._loop, sock, self._key, self._name, caller=True)
        stream.on_gone = self._on_closed
        self._begun(stream)

    def _on_closed(self, _stream: Stream | None, why: str) -> None:
        self.stream, self.trouble = None, why
        self._loop.wake(self, self._loop.now() + AGAIN, lambda _now: self._call())

    def reconnect(self) -> None:
        """Reconnect at once."""
        self.close()
        self.stream = None
        self._call()

    def close(self) -> None:
        """Close the connection and do not reconnect."""
        self._loop.cancel(self)
        if self.stream is not None:
            self.stream.close()


class Listener:
    """Accepts connections from known addresses. `begun` gets every new stream with the peer's address."""

    def __init__(self, loop: Loop, port: int, key: bytes, name: bytes, begun: Callable[[Stream, str], None]) -> None:
        """Raises OSError."""
        self.known: dict[str, list[Stream]] = {}
        """The accepted streams by the peer's address."""
        self.refused = 0
        """The number of connections that were refused or did not authenticate."""
        self._loop, self._key, self._name, self._begun = loop, key, name, begun
        self._sock = _listen(port)
        loop.watch(self._sock.fileno(), select.EPOLLIN, lambda _events: self._accept())

    def _accept(self) -> None:
        try:
            sock, where = self._sock.accept()
        except OSError:
            return
        address = ip_address(where[0].partition("%")[0])
        caller = str(getattr(address, "ipv4_mapped", None) or address)
        streams = self.known.get(caller)
        if streams is None:
            self.refused += 1
            sock.close()
            return
        if len(streams) >= MOST:  # close the oldest unauthenticated one, else the oldest, whose peer may be dead
            oldest = next((one for one in streams if not one.proved), streams[0])
            oldest.close()
            streams.remove(oldest)
            if oldest.proved:
                oldest.on_gone(oldest, "it has too many connections")
        stream = Stream(self._loop, sock, self._key, self._name, caller=False)
        streams.append(stream)
        stream.on_gone = lambda gone, why: self._on_closed(caller, gone, why)
        self._begun(stream, caller)

    def _on_closed(self, caller: str, stream: Stream, why: str) -> None:
        if stream in self.known.get(caller, ()):
            self.known[caller].remove(stream)
        if not stream.proved:
            self.refused += 1
            log.debug("the connection from %s is closed: %s", caller, why)

    def allow(self, addresses: Iterable[str]) -> list[Stream]:
        """Accept connections from exactly these addresses; close and return those from others."""
        before, self.known = self.known, {address: self.known.get(address, []) for address in addresses}
        closed = [stream for address, streams in before.items() if address not in self.known for stream in streams]
        for stream in closed:
            stream.close()
        return closed

    def close(self) -> list[Stream]:
        """Close the listener; close and return all accepted connections."""
        self._loop.forget(self._sock.fileno())
        self._sock.close()
        return self.allow(())


def _listen(port: int) -> socket.socket:
    """Listen on every address, because our own ones change; `_accept` checks the peer's address."""
    try:
        sock = socket.socket(socket.AF_INET6, socket.SOCK_STREAM)
        sock.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
        where = "::"
    except OSError:  # a host without IPv6
        sock, where = socket.socket(socket.AF_INET, socket.SOCK_STREAM), ""
    try:
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        sock.bind((where, port))
        sock.listen(1024)
        sock.setblocking(False)
    except OSError:
        sock.close()
        raise
    return sock
