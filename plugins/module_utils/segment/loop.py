# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The event loop of the probe, with epoll and timers on CLOCK_MONOTONIC. It reports its own delays."""

from __future__ import annotations

import heapq
import select
from typing import Callable

from . import socket_io

READ, WRITE = 0x001, 0x004
"""EPOLLIN and EPOLLOUT of linux/eventpoll.h. The controller imports this file too, and its Python may lack these
names."""
LATENESS_THRESHOLD = 0.005
"""The delay in seconds from which the loop reports it."""


class Loop:
    """Calls functions when a file descriptor is ready, and at set times.

    It calls `lateness(seconds)` whenever a timer runs more than LATENESS_THRESHOLD too late.
    """

    def __init__(self, lateness: Callable[[float], None]) -> None:
        self._poll = select.epoll()
        self._ready: dict[int, Callable[[int], None]] = {}
        self._due: list[tuple[float, int, Callable[[float], None]]] = []
        self._count = 0
        self._lateness = lateness
        self.stopped = ""

    def watch(self, fd: int, events: int, ready: Callable[[int], None]) -> None:
        """Call ready(events) whenever the descriptor has one of `events`, until `forget`."""
        if fd in self._ready:
            self._poll.modify(fd, events)
        else:
            self._poll.register(fd, events)
        self._ready[fd] = ready

    def forget(self, fd: int) -> None:
        """Stop watching the descriptor. Call this before the descriptor is closed."""
        if self._ready.pop(fd, None):
            self._poll.unregister(fd)

    def at(self, when: float, call: Callable[[float], None]) -> None:
        """Call call(now) once at `when` or shortly after."""
        self._count += 1
        heapq.heappush(self._due, (when, self._count, call))

    def every(self, first: float, interval: float, call: Callable[[float], None]) -> None:
        """Call call(now) at `first` and then every `interval` seconds. A call that is late by more than that is
        skipped."""

        def repeat(now: float) -> None:
            nonlocal first
            first += interval
            if first < now:
                first += interval * int((now - first) / interval + 1)
            self.at(first, repeat)
            call(now)

        self.at(first, repeat)

    def stop(self, reason: str) -> None:
        """End `run` after the current turn. `reason` is the reason."""
        self.stopped = self.stopped or reason

    def run(self) -> None:
        """Run until `stop` is called."""
        while not self.stopped:
            wait = max(0.0, self._due[0][0] - socket_io.now()) if self._due else 1.0
            try:
                events = self._poll.poll(min(wait, 1.0))
            except InterruptedError:
                continue
            for fd, bits in events:
                ready = self._ready.get(fd)
                if ready:
                    ready(bits)
            now = socket_io.now()
            if self._due and now - self._due[0][0] > LATENESS_THRESHOLD:
                self._lateness(now - self._due[0][0])
            # The number of calls is limited: timers that are added meanwhile wait for the next turn.
            for _turn in range(len(self._due)):
                if self._due[0][0] > now:
                    break
                heapq.heappop(self._due)[2](now)
