# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A direct line between two children, for periodic reports that must arrive while the parent is busy.

The parent opens it before it forks, so it outlasts each of the two. A report is dropped if the other child does not
read, and may be old when it is read: reports carry their time.
"""

from __future__ import annotations

import contextlib
import pickle
import select
import socket
from typing import TYPE_CHECKING, Callable

if TYPE_CHECKING:
    from ..loop import Loop

_MAX_SIZE = 1 << 17


class DirectLine:
    """One end of the line."""

    def __init__(self, sock: socket.socket) -> None:
        self._socket = sock

    def send(self, report: object) -> None:
        """Send a report, or drop it."""
        with contextlib.suppress(OSError):
            self._socket.send(pickle.dumps(report))

    def receive(self) -> object:
        """The latest report that has arrived since the last call; None if there is none."""
        latest = b""
        with contextlib.suppress(OSError):
            while True:
                latest = self._socket.recv(_MAX_SIZE)
        return pickle.loads(latest) if latest else None  # noqa: S301 - our own process

    def close(self) -> None:
        """Close this end."""
        self._socket.close()

    def watch(self, loop: Loop, on_readable: Callable[[], None]) -> None:
        """Call `on_readable`, which has to call `receive`, when a report arrives."""
        loop.watch(self._socket.fileno(), select.EPOLLIN, lambda _events: on_readable())


def open_line() -> tuple[DirectLine, DirectLine]:
    """Both ends of a new line."""
    one, other = socket.socketpair(socket.AF_UNIX, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK)
    return DirectLine(one), DirectLine(other)
