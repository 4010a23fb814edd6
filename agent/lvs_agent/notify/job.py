# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The messages between the helper that runs scripts and its owner."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Callable, NamedTuple

if TYPE_CHECKING:
    from .mail import Mail

TIMED_OUT = -1000
NOT_STARTED = -1001


@dataclass(frozen=True)
class Job:
    """One run of one script. A job without `argv` runs nothing, but has its effect on its queue."""

    argv: tuple[str, ...]
    user: str | None = None
    group: str | None = None
    timeout: float = 0.0
    """Seconds; 0 for no limit."""
    ident: str = ""
    """Identifies the exit status that the owner awaits; empty if it awaits none."""
    secure: bool = False
    """As root, run only a program that nobody but root can have changed."""
    keep: bool = False
    """The script runs until its owner exits, or until another job enters its queue."""
    mail: Mail | None = None
    """Send this mail instead of running a script."""
    queue: str = ""
    """Wait for the previous script of this queue; empty to start at once."""
    error: str = ""
    """Why the script cannot run. It is reported like any other reason."""
    capture: bool = False
    """Return the end of the script's output with the exit status."""
    keyword: str = "script"
    """The keyword that configures the script, for the log."""
    number: int = 0
    """Identifies the `Report`s about this run; 0 for no reports."""
    same_event: bool = False
    """The previous job of the queue notifies of the same event, so it is never terminated for this one."""
    retires: bool = False
    """A reload has removed the subject of the queue."""
    after_retired: bool = False
    """A reload has added the subject of the queue: wait also for the scripts of removed subjects."""
    cancels: str = ""
    """Terminate the script with this `ident` instead of running one. Its status is TIMED_OUT."""
    call: Callable[[], str] | None = None
    """Call this in a fork of the helper (forked.py) instead of running `argv`, which then only names it."""


class Report(NamedTuple):
    """News about a job with a `number`. A notify script that succeeds in time causes none."""

    number: int
    failure: str = ""
    """What is wrong, as the end of a sentence about the script; empty if nothing is."""
    pid: int = 0
    """The script's process ID while it runs."""


def describe_failure(status: int) -> str:
    """Describe a return code or TIMED_OUT for a `Report`."""
    if status == TIMED_OUT:
        return "took too long and was terminated"
    if status < 0:
        return f"was killed by signal {-status}"
    return f"exited with status {status}" if status else ""
