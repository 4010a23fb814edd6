# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Mock load agents, correct and misbehaving ones, and open ports for health checks: threads in namespaces."""

from __future__ import annotations

import socket
import threading
import time
from typing import TYPE_CHECKING, Callable

if TYPE_CHECKING:
    from netns import Host

Behaviour = Callable[[socket.socket], None]


def says(line: bytes) -> Behaviour:
    """Send these bytes and close."""
    return lambda client: client.sendall(line)


def stalls(client: socket.socket) -> None:
    """Accept, and never send anything."""
    while client.recv(4096):
        pass


def drips(client: socket.socket) -> None:
    """Send a blank at intervals for ever, so that data keeps arriving but no line is completed."""
    while True:
        client.sendall(b" ")
        time.sleep(0.05)


def floods(client: socket.socket) -> None:
    """Send words without end and without an end of the line."""
    while True:
        client.sendall(b"drain down 1% " * 4096)


class Port:
    """One port of a host. `behaviour` may be changed at any time; `close` and `open` restart it."""

    def __init__(self, host: Host, address: str, port: int, behaviour: Behaviour | bytes = b"") -> None:
        self.host, self.place = host, (address, port)
        self.behaviour = behaviour
        self.answered = 0
        self.open()

    def open(self) -> None:
        """Listen."""
        with self.host:
            self.listener = socket.socket(socket.AF_INET6 if ":" in self.place[0] else socket.AF_INET)
        self.listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        self.listener.bind(self.place)
        self.listener.listen(64)
        threading.Thread(target=self._serve, args=(self.listener,), daemon=True).start()

    def close(self) -> None:
        """Refuse connections from now on."""
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()

    def _serve(self, listener: socket.socket) -> None:
        while True:
            try:
                client, _from = listener.accept()
            except OSError:
                return
            threading.Thread(target=self._meet, args=(client,), daemon=True).start()

    def _meet(self, client: socket.socket) -> None:
        behaviour = says(self.behaviour) if isinstance(self.behaviour, bytes) else self.behaviour
        with client:
            try:
                behaviour(client)
            except OSError:
                return
        self.answered += 1
