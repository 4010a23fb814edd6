# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""keepalived's signals by the names that `--signum` accepts. All go to the parent, and only STOP ends it."""

from __future__ import annotations

import signal

_SIGRTMIN, _SIGRTMAX = getattr(signal, "SIGRTMIN", 34), getattr(signal, "SIGRTMAX", 64)
"""Other systems lack real-time signals, and only print the help of `run`."""
SIGNALS = {
    "STOP": signal.SIGTERM,
    "RELOAD": signal.SIGHUP,
    "DATA": signal.SIGUSR1,
    "STATS": signal.SIGUSR2,
    "STATS_CLEAR": _SIGRTMAX - 1,
    "JSON": _SIGRTMIN + 2,
}
DUMPS = ("DATA", "STATS", "STATS_CLEAR", "JSON")
"""The signals that request a status file."""
REPORTS = tuple(SIGNALS[name] for name in DUMPS)
"""Their numbers. Service managers may send them to every process of the agent."""
