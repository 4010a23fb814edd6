# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""systemd's notification protocol (sd_notify(3)): one datagram of KEY=value lines to $NOTIFY_SOCKET."""

from __future__ import annotations

import atexit
import os
import signal
import socket
import time

MAX_START_TIME = 90
"""Seconds, as a play allows a new agent."""
_CPU_STEP = 0.02
"""Seconds of CPU time between two signs of life during a start."""


def notify(*lines: str) -> None:
    """Notify the service manager; errors are ignored, and without one nothing happens."""
    path = os.environ.get("NOTIFY_SOCKET")
    if not path:
        return
    address = "\0" + path[1:] if path.startswith("@") else path
    try:
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM | socket.SOCK_CLOEXEC) as sock:
            sock.sendto("\n".join(lines).encode(), address)
    except OSError:
        pass  # a missing service manager must not stop a director


def watchdog_period() -> float | None:
    """Half of WatchdogSec in seconds, or None when the unit has no watchdog."""
    try:
        limit = int(os.environ.get("WATCHDOG_USEC", ""))
    except ValueError:
        return None
    return limit / 2e6 if limit > 0 else None


def report_progress() -> None:
    """Keep the watchdog quiet for as long as this process uses CPU time, until `end_progress`.

    A restart replaces the program, and no loop runs until the new one has read its file. On a starved host that takes
    longer than WatchdogSec. A start that hangs uses no CPU time, so the watchdog still ends it.
    """
    if watchdog_period() is None:
        return
    deadline = time.monotonic() + MAX_START_TIME

    def report(_number: int, _frame: object) -> None:
        if time.monotonic() < deadline:
            notify("WATCHDOG=1")

    atexit.register(end_progress)  # Python drops the handler at its end, and the signal would hide the exit status
    signal.signal(signal.SIGPROF, report)
    signal.siginterrupt(signal.SIGPROF, False)
    signal.setitimer(signal.ITIMER_PROF, _CPU_STEP, _CPU_STEP)


def end_progress() -> None:
    """Stop what `report_progress` has begun. A child does not inherit the timer."""
    signal.setitimer(signal.ITIMER_PROF, 0)
