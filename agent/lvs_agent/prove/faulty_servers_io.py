# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated faulty servers on loopback ports: closed, silent, slowly dripping, or with a wrong answer."""

from __future__ import annotations

import contextlib
import select
import socket
from typing import TYPE_CHECKING, Callable

if TYPE_CHECKING:
    from ..loop import Loop

LOOPBACK = "127.0.0.1"
Answer = Callable[[bytes], bytes]
"""Returns the answer to received bytes (b"" for a new connection)."""


class Stubs:
    """The simulated servers for one run of `prove`. Each method returns a port."""

    def __init__(self, loop: Loop) -> None:
        self._loop = loop
        self._open: dict[int, socket.socket] = {}
        self._reserved: dict[int, socket.socket] = {}

    def closed(self, kind: int) -> int:
        """A port that refuses clients. It stays bound, so that the kernel gives it to no other server."""
        if kind not in self._reserved:
            self._reserved[kind] = sock = socket.socket(socket.AF_INET, kind)
            sock.bind((LOOPBACK, 0))
            if kind == socket.SOCK_DGRAM:
                sock.connect(sock.getsockname())  # every other sender then gets "port unreachable"
        port: int = self._reserved[kind].getsockname()[1]
        return port

    def silent(self, kind: int) -> int:
        """A server that accepts data and never answers."""
        return self._listen(kind, lambda _sock: None, lambda _data: b"")

    def wrong(self, kind: int, answer: Answer) -> int:
        """A server that answers and closes. A stream gets an answer at once and after each request."""

        def greet(sock: socket.socket) -> None:
            self._send(sock, answer(b""))

        return self._listen(kind, greet, answer)

    def dripping(self, interval: float) -> int:
        """A stream that sends one meaningless byte every so many seconds, without end."""

        def begin(sock: socket.socket) -> None:
            self._loop.wake(sock, self._loop.now() + interval, lambda now: drip(sock, now))

        def drip(sock: socket.socket, now: float) -> None:
            if self._send(sock, b"."):
                self._loop.wake(sock, now + interval, lambda later: drip(sock, later))

        return self._listen(socket.SOCK_STREAM, begin, lambda _data: b"")

    def close(self) -> None:
        """Close all servers."""
        for sock in list(self._open.values()):
            self._drop(sock)
        for sock in self._reserved.values():
            sock.close()

    def _listen(self, kind: int, greet: Callable[[socket.socket], None], answer: Answer) -> int:
        sock = socket.socket(socket.AF_INET, kind | socket.SOCK_NONBLOCK)
        sock.bind((LOOPBACK, 0))
        if kind == socket.SOCK_STREAM:
            sock.listen(64)
            self._watch(sock, lambda _bits: self._accept(sock, greet, answer))
        else:
            self._watch(sock, lambda _bits: self._datagram(sock, answer))
        port: int = sock.getsockname()[1]
        return port

    def _watch(self, sock: socket.socket, ready: Callable[[int], None]) -> None:
        self._open[sock.fileno()] = sock
        self._loop.watch(sock.fileno(), select.EPOLLIN, ready)

    def _accept(self, listener: socket.socket, greet: Callable[[socket.socket], None], answer: Answer) -> None:
        try:
            sock = listener.accept()[0]
        except OSError:
            return
        sock.setblocking(False)
        self._watch(sock, lambda _bits: self._read(sock, answer))
        greet(sock)

    def _read(self, sock: socket.socket, answer: Answer) -> None:
        try:
            data = sock.recv(65536)
        except BlockingIOError:
            return
        except OSError:
            data = b""
        reply = answer(data) if data else b""
        if not data:
            self._drop(sock)
        elif reply and self._send(sock, reply):
            with contextlib.suppress(OSError):
                sock.shutdown(socket.SHUT_WR)

    def _datagram(self, sock: socket.socket, answer: Answer) -> None:
        try:
            data, peer = sock.recvfrom(65536)
            reply = answer(data)
            if reply:
                sock.sendto(reply, peer)
        except OSError:
            return

    def _send(self, sock: socket.socket, data: bytes) -> bool:
        if sock.fileno() not in self._open:
            return False
        try:
            sock.send(data)
        except OSError:
            self._drop(sock)
            return False
        return True

    def _drop(self, sock: socket.socket) -> None:
        if self._open.pop(sock.fileno(), None) is not None:
            self._loop.forget(sock.fileno(), closing=True)
            self._loop.cancel(sock)
            sock.close()
