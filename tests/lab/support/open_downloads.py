# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Connections to `held_connections.py serve`, and whether each still passes its director."""

from __future__ import annotations

import fcntl
import os
import socket
import sys
import termios
from collections import Counter
from collections.abc import Iterable

from netns import Host, wait

STALL_LIMIT = 20.0
"""Seconds on a quiet machine after which a connection that makes no progress counts as broken."""


class Downloads:
    """One slow download from each of these source addresses."""

    def __init__(self, client: Host, address: str, sources: Iterable[str]) -> None:
        with client:
            self._open = [socket.create_connection((address, 80), 60, (source, 0)) for source in sources]

    def find_broken(self) -> dict[str, int]:
        """Send a byte on each, and wait until the server has acknowledged it: why that failed, and how often.

        With DR the server's own bytes prove nothing, because they do not pass the director.
        """
        failures, waiting = Counter(), set()
        for one in self._open:
            try:
                one.send(b"x")
                waiting.add(one)
            except OSError as error:
                failures[error.strerror] += 1

        def all_ended() -> bool:
            for one in list(waiting):
                unacknowledged = int.from_bytes(fcntl.ioctl(one, termios.TIOCOUTQ, bytes(4)), sys.byteorder)
                error = one.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
                if error or not unacknowledged:
                    waiting.remove(one)
                    failures.update([os.strerror(error)] if error else [])
            return not waiting

        wait(all_ended, STALL_LIMIT, 0.1)
        return dict(failures + Counter(stalled=len(waiting)))

    def close(self) -> None:
        for one in self._open:
            one.close()
