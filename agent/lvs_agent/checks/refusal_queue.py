# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets the UDP checks of one host take turns while that host refuses datagrams.

A plain UDP_CHECK takes silence for health. But Linux sends one peer only six ICMP errors at once, and then one a second
(inet_peer_xrlim_allow in net/ipv4/inetpeer.c). Beyond that a closed port is silent too. So this file keeps the host's
account of errors, and holds a datagram back until the host could refuse it.
"""

from __future__ import annotations

import math
from typing import TYPE_CHECKING, Callable

if TYPE_CHECKING:
    from ..loop import Loop

REFILL_TIME = 1.1
"""Seconds after which the host has one more error to send: net.ipv4.icmp_ratelimit, with a margin."""
BURST = 6
RESERVE = 2
"""Errors that the checks leave unused, for those that are still on their way."""
ROUND_TRIP = 0.1
"""Seconds between two turns, so that the refusal of one datagram is known before the next is sent."""


class RefusalQueue:
    """The checks that wait to send to one address, in the order in which they became due."""

    def __init__(self, loop: Loop) -> None:
        self._loop = loop
        self._waiting: dict[object, Callable[[float], None]] = {}
        self._full_at = self._last_turn = self.last_refusal = -math.inf

    @property
    def is_needed(self) -> bool:
        """Whether the host has refused so recently that it may lack errors, or others are waiting."""
        return bool(self._waiting) or self._loop.now() < self._full_at

    def count_refusal(self) -> None:
        """Note that the host has sent an error."""
        now = self.last_refusal = self._loop.now()
        self._full_at = min(max(self._full_at, now) + REFILL_TIME, now + BURST * REFILL_TIME)

    def join(self, task: object, send: Callable[[float], None]) -> None:
        """Call `send` with the time when it is this task's turn."""
        self._waiting[task] = send
        self._advance(self._loop.now())

    def leave(self, task: object) -> None:
        """Give up a task's place, if it has one."""
        self._waiting.pop(task, None)

    def dissolve(self) -> None:
        """Let all tasks send at once, because no check depends on the host's errors any more."""
        waiting, self._waiting = self._waiting, {}
        for send in waiting.values():
            send(self._loop.now())

    def _advance(self, now: float) -> None:
        if self._waiting and now >= self._next_turn:
            self._last_turn = now
            self._waiting.pop(next(iter(self._waiting)))(now)
        if self._waiting:
            self._loop.wake(self, self._next_turn, self._advance)

    @property
    def _next_turn(self) -> float:
        return max(self._last_turn + ROUND_TRIP, self._full_at - (BURST - RESERVE - 1) * REFILL_TIME)
