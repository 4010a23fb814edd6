# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Samples other processes and waits for their end, also where Python or the kernel has no pidfd_open (before 5.3)."""

from __future__ import annotations

import os
import select
import time

from .liveness import Sample

POLL_INTERVAL = 0.002
"""Seconds between two checks for the end of a process without a pidfd."""


def sample(pid: int) -> Sample:
    """The state of a process; X if there is none."""
    try:
        with open(f"/proc/{pid}/stat", "rb") as file:
            words = file.read().rpartition(b")")[2].split()
        return Sample(words[0].decode(), (int(words[11]) + int(words[12])) / os.sysconf("SC_CLK_TCK"))
    except (FileNotFoundError, ProcessLookupError, IndexError):
        return Sample("X", 0.0)
    except OSError:  # no descriptor or memory here, which says nothing against that process
        return Sample("R", 0.0)


def open_pidfd(pid: int) -> int | None:
    """A descriptor that becomes readable when the process ends; None if there is none to be had."""
    try:
        return os.pidfd_open(pid)
    except (AttributeError, OSError):
        return None


def wait_for_end(pid: int, timeout: float) -> None:
    """Wait until a process has ended, at most `timeout` seconds. It is not reaped."""
    descriptor = open_pidfd(pid)
    if descriptor is not None:
        poll = select.poll()
        poll.register(descriptor, select.POLLIN)
        poll.poll(timeout * 1000)
        os.close(descriptor)
        return
    deadline = time.monotonic() + timeout
    while sample(pid).state not in "ZX" and time.monotonic() < deadline:
        time.sleep(POLL_INTERVAL)
