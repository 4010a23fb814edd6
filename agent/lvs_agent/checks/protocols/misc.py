# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""MISC_CHECK: the exit status of a script gives the verdict. This file evaluates it; script_io.py runs the script."""

from __future__ import annotations

from dataclasses import dataclass

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from ..outcome import Outcome

AS_CONFIGURED = -1
"""The Outcome.weight by which a dynamic check keeps the server's configured weight."""

TERM_GRACE = 2.0
"""Seconds between SIGTERM at the time limit and SIGKILL, as in keepalived."""


@dataclass(frozen=True)
class MiscCheck:
    """One MISC_CHECK. timeout: seconds until the script is ended, which is a failure. dynamic: exit status n from 2 to
    255 means success with weight n - 2. user, group: to run it as, None for the daemon's own.
    """

    argv: tuple[str, ...]
    timeout: float
    dynamic: bool = False
    user: str | None = None
    group: str | None = None
    name = "MISC_CHECK"
    steps = 1

    def evaluate(self, status: int) -> Outcome:
        """The outcome for an exit status as in subprocess, where -n means signal n."""
        if status < 0:
            return Outcome(False, f"{self.argv[0]}: ended by signal {-status}")
        good = status == 0 or (self.dynamic and status >= 2)
        weight = None
        if self.dynamic and good:
            weight = status - 2 if status else AS_CONFIGURED
        return Outcome(good, f"{self.argv[0]}: exit status {status}", weight)

    def timed_out(self) -> Outcome:
        """The outcome for a script that exceeded its time limit."""
        return Outcome(False, f"{self.argv[0]}: no end within {self.timeout:g} s", kind=FailureKind.SILENT)
