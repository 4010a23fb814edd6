# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the connections that were accepted at once, with one system call for all of them."""

from __future__ import annotations

import select
from typing import TYPE_CHECKING, Protocol

if TYPE_CHECKING:
    import socket

    from ..loop import Loop


class Attempt(Protocol):
    """A check that has started to connect."""

    sock: socket.SocketType | None

    def ready(self, bits: int) -> None:
        """Handle an event of the socket."""

    def watch(self) -> None:
        """Let the event loop report further events, unless the attempt is over."""


class Connecting:
    """The attempts that started in this iteration of the loop.

    With many checks, most servers have accepted by its end. One poll(2) finds them, and a TCP_CHECK of such a server
    needs neither epoll nor a timer.
    """

    def __init__(self, loop: Loop) -> None:
        self._loop = loop
        self._tasks: list[Attempt] = []

    def add(self, task: Attempt) -> None:
        """Add a task that has started to connect."""
        if not self._tasks:
            self._loop.afterwards(self._continue)
        self._tasks.append(task)

    def _continue(self) -> None:
        tasks = {task.sock.fileno(): task for task in self._tasks if task.sock is not None}
        self._tasks.clear()
        poll = select.poll()
        for fd in tasks:
            poll.register(fd, select.POLLOUT)
        for fd, bits in poll.poll(0):  # poll's bits have the same values as epoll's
            tasks[fd].ready(bits)
        for task in tasks.values():
            task.watch()
