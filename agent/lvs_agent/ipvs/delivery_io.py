# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out whether this host's sync daemon has read the datagrams that were multicast to it. It acknowledges none.

A second socket on the daemon's port gets a copy of each datagram that has passed the backlog and the packet filter. The
daemon's socket has then queued or dropped its own copy, and /proc/net/udp shows both.
"""

from __future__ import annotations

import contextlib
import os
import socket
from collections.abc import Iterable
from typing import NamedTuple

_MAX_COPIES = 256
"""The most datagrams to read at once: the second socket also gets those of other directors."""
_MAX_DATAGRAM = 65535


class _Queue(NamedTuple):
    """size: the bytes that wait. drops: the datagrams that were dropped since the socket was opened."""

    size: int
    drops: int


class Delivery:
    """Observes a few datagrams. Create it in the daemon's network namespace, before they are sent."""

    def __init__(self, group: str, port: int, index: int, datagrams: Iterable[bytes]) -> None:
        """index: of the daemon's interface. Raises OSError."""
        is_ipv6 = ":" in group
        self._port, self._unseen = port, set(datagrams)
        with contextlib.ExitStack() as stack:
            family = socket.AF_INET6 if is_ipv6 else socket.AF_INET
            self._copies = stack.enter_context(socket.socket(family, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK))
            self._copies.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            self._copies.bind((group, port, 0, index) if is_ipv6 else (group, port))  # the daemon has joined the group
            path = "/proc/thread-self/net/udp6" if is_ipv6 else "/proc/thread-self/net/udp"
            self._sockets = stack.enter_context(open(path, "rb", buffering=0))
            self._drops = {inode: queue.drops for inode, queue in self._read_queues().items()}
            self.close = stack.pop_all().close

    def has_passed_filter(self) -> bool:
        """Whether all datagrams have come through the packet filter so far. Raises OSError."""
        with contextlib.suppress(BlockingIOError):
            for _copy in range(_MAX_COPIES):
                self._unseen.discard(self._copies.recv(_MAX_DATAGRAM))
        return not self._unseen

    def check(self) -> bool | None:
        """Whether the daemon has read all datagrams; None while it may still do so. Raises OSError."""
        has_passed = self.has_passed_filter()
        queues = self._read_queues()
        if not queues or {inode: queue.drops for inode, queue in queues.items()} != self._drops:
            return False
        if not has_passed or any(queue.size for queue in queues.values()):
            return None
        return True

    def _read_queues(self) -> dict[int, _Queue]:
        """By inode, the queues of the other sockets on the port."""
        self._sockets.seek(0)
        queues = {}
        for line in self._sockets.read().splitlines()[1:]:
            words = line.split()
            if int(words[1].partition(b":")[2], 16) == self._port:
                queues[int(words[9])] = _Queue(int(words[4].partition(b":")[2], 16), int(words[12]))
        queues.pop(os.fstat(self._copies.fileno()).st_ino, None)
        return queues
