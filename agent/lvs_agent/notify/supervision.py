# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Watches the helper that runs scripts: kills it when it is stuck, so that its owner replaces it, and reports scripts
whose result is overdue, such as one that hangs in the kernel and survives SIGKILL.
"""

from __future__ import annotations

import contextlib
import logging
import os
import signal
from typing import TYPE_CHECKING, Callable

from ..system import liveness, processes_io
from ..system.liveness import Limits, Silence

if TYPE_CHECKING:
    from ..loop import Loop
    from .notifier import Notifier
    from .scripts import Scripts

log = logging.getLogger("lvs-agent")

SAMPLE_INTERVAL = 1.0
LIMITS = Limits(stopped=2.0, blocked=10.0, busy=30.0)
GRACE = 15.0
"""Seconds after its timeout at which a script's result is overdue; longer than the replacement of a helper takes."""


class Supervision:
    """Watches one owner's helper, and connects the owner's notifier to it.

    on_overdue: called every second with the programs whose results are overdue.
    """

    def __init__(
        self,
        loop: Loop,
        scripts: Scripts,
        notifier: Notifier,
        on_overdue: Callable[[list[str]], None] = lambda _programs: None,
    ) -> None:
        self._loop, self._scripts, self._on_overdue = loop, scripts, on_overdue
        self._silence, self._pongs = Silence(), -1
        self._notifier = notifier
        scripts.on_report = notifier.on_report
        scripts.supervised = True
        loop.wake(self, loop.next_round(SAMPLE_INTERVAL), self._tick)

    def _tick(self, _now: float) -> None:
        scripts = self._scripts
        self._loop.wake(self, self._loop.next_round(SAMPLE_INTERVAL), self._tick)
        self._notifier.supervise()
        for awaited in scripts.awaited.values():
            awaited.seconds_left -= SAMPLE_INTERVAL  # not by the clock: a pause of the host is no fault of a script
        self._on_overdue(sorted({each.program for each in scripts.awaited.values() if each.seconds_left <= -GRACE}))
        if not scripts.pid:
            return
        scripts.ping()
        if self._pongs != scripts.pongs:
            self._silence, self._pongs = Silence(), scripts.pongs
            return
        self._silence = liveness.observe(self._silence, processes_io.sample(scripts.pid), SAMPLE_INTERVAL)
        reason = liveness.diagnose(self._silence, LIMITS)
        if reason:
            log.error("the helper that runs scripts does not respond (%s): killed", reason)
            self._silence = Silence()
            with contextlib.suppress(ProcessLookupError):
                os.kill(scripts.pid, signal.SIGKILL)
