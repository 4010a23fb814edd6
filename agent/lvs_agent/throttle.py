# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Limits how often a process goes through all its subjects, such as its virtual routers.

When an application dies, each subject has an event. A pass for each event would cost the square of their number.
"""

from __future__ import annotations

import math
from typing import TYPE_CHECKING, Callable

if TYPE_CHECKING:
    from .loop import Loop

FEW = 10
"""With no more subjects than this, each event has its own pass."""
PAUSE_PER_SUBJECT, MAX_PAUSE = 0.00025, 1.0
"""Seconds from the end of one pass to the next."""


class Throttle:
    """Runs a pass at once, or when the pause after the last one is over."""

    def __init__(self, loop: Loop, run: Callable[[], None], count_subjects: Callable[[], int]) -> None:
        self._loop, self._run, self._count_subjects = loop, run, count_subjects
        self._paused_until = -math.inf

    def request(self) -> None:
        """Ask for a pass. All requests during a pause share one."""
        if self._loop.now() >= self._paused_until:
            self._run_pass()
        else:
            self._loop.wake(self, self._paused_until, lambda _now: self._run_pass())

    def _run_pass(self) -> None:
        self._loop.cancel(self)
        self._run()
        if (count := self._count_subjects()) > FEW:
            self._paused_until = self._loop.now() + min(MAX_PAUSE, count * PAUSE_PER_SUBJECT)
