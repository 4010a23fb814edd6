# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pings the configured nodes: sends an echo request per second to each address, and counts the nodes that answer."""

from __future__ import annotations

import contextlib
import select
import socket
from typing import TYPE_CHECKING

from ..checks.endpoint import Endpoint
from ..checks.protocols.ping import PingCheck

if TYPE_CHECKING:
    from ..checks.outcome import Exchange
    from ..loop import Loop


EVERY = 1.0
LATELY = 2.5
"""Seconds after the last answer for which an address counts as reached."""


class Nodes:
    """The ping nodes of the file."""

    def __init__(self, loop: Loop) -> None:
        self._loop = loop
        self._nodes: tuple[tuple[str, ...], ...] = ()
        self._sockets: dict[int, socket.socket] = {}
        self._exchanges: dict[str, Exchange] = {}
        self._answered: dict[str, float] = {}
        self._token = 0
        self.since = 0.0
        """The time from which `reached` is valid, after the first answers could arrive."""

    def configure(self, nodes: tuple[tuple[str, ...], ...]) -> None:
        """Ping these from now on."""
        if nodes == self._nodes:
            return
        self._nodes, self.since = nodes, self._loop.now() + LATELY
        self._ask(self._loop.now())

    def reached(self) -> int:
        """The number of nodes with an address that answers."""
        now = self._loop.now()
        return sum(any(now - self._answered.get(each, -LATELY) < LATELY for each in node) for node in self._nodes)

    def _ask(self, now: float) -> None:
        if not self._nodes:
            self.close()
            return
        for address in {each for node in self._nodes for each in node}:
            check = PingCheck(Endpoint(address, 0))
            self._token += 1
            self._exchanges[address] = exchange = check.exchange(self._token)
            with contextlib.suppress(OSError):  # without a route it counts as not answering
                self._socket(check.endpoint.family, check.protocol).sendto(exchange.request(), (address, 0))
        self._loop.wake(self, now + EVERY, self._ask)

    def _socket(self, family: int, protocol: int) -> socket.socket:
        if family not in self._sockets:
            sock = socket.socket(family, socket.SOCK_RAW | socket.SOCK_NONBLOCK, protocol)
            self._sockets[family] = sock
            self._loop.watch(sock.fileno(), select.EPOLLIN, lambda _events: self._receive(sock))
        return self._sockets[family]

    def _receive(self, sock: socket.socket) -> None:
        try:
            data, where = sock.recvfrom(2048)
        except OSError:
            return
        exchange = self._exchanges.get(where[0].partition("%")[0])
        if exchange is None:
            return
        outcome = exchange.received(data)
        if outcome is not None and outcome.ok:
            self._answered[where[0].partition("%")[0]] = self._loop.now()

    def close(self) -> None:
        """Stop pinging."""
        self._loop.cancel(self)
        for sock in self._sockets.values():
            self._loop.forget(sock.fileno())
            sock.close()
        self._sockets = {}
