# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a process that leaves a ping unanswered is stuck. Pure.

Elapsed time alone would raise false alarms on a busy or paused host. So the observer samples the process, and counts
only what the process is responsible for: time in which it was stopped or blocked, and the processor time that it used.
Time in which it waited for a processor, or in which the observer did not run either, does not count.
"""

from __future__ import annotations

from typing import NamedTuple


class Sample(NamedTuple):
    """A process at one moment: its state letter and its processor time in seconds, as in /proc/PID/stat (proc(5))."""

    state: str
    cpu: float


class Limits(NamedTuple):
    """The seconds for which a process may be stopped, sleep without progress, and compute before it has to answer."""

    stopped: float
    blocked: float
    busy: float


class Silence(NamedTuple):
    """What a process has done since the ping, in seconds. cpu: that of its last sample."""

    stopped: float = 0.0
    blocked: float = 0.0
    busy: float = 0.0
    cpu: float | None = None


DISK_WEIGHT = 0.1
"""How much an uninterruptible sleep counts: swapping and the kernel's network lock cause long ones that end."""


def observe(silence: Silence, sample: Sample, interval: float) -> Silence:
    """Add a sample. interval: the planned seconds between two samples."""
    if silence.cpu is None:
        return Silence(cpu=sample.cpu)
    if sample.cpu > silence.cpu:
        return Silence(busy=silence.busy + sample.cpu - silence.cpu, cpu=sample.cpu)
    if sample.state == "T":
        return silence._replace(stopped=silence.stopped + interval)
    weight = {"R": 0.0, "D": DISK_WEIGHT}.get(sample.state, 1.0)
    return silence._replace(blocked=silence.blocked + weight * interval)


def diagnose(silence: Silence, limits: Limits) -> str:
    """Why the process counts as stuck; empty if it does not."""
    if silence.stopped >= limits.stopped:
        return f"stopped for {silence.stopped:g} s"
    if silence.blocked >= limits.blocked:
        return f"blocked for {silence.blocked:g} s"
    return f"computing for {silence.busy:.0f} s" if silence.busy >= limits.busy else ""
