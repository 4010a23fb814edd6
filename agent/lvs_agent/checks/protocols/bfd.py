# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""BFD_CHECK: a server is up while the configured BFD session is up.

The check sends nothing; the process with the BFD sessions reports their states. As in keepalived a session counts as
down until it is up, and one that the peer has shut down administratively changes nothing.
"""

from __future__ import annotations

from dataclasses import dataclass

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from ..outcome import Outcome
from ..task import Task


@dataclass(frozen=True)
class BfdCheck:
    """One BFD_CHECK; `instance` is the name of the bfd_instance."""

    instance: str
    name = "BFD_CHECK"
    steps = 1


class BfdTask(Task[BfdCheck]):
    """Evaluates a session's state at the start and whenever it is reported."""

    __slots__ = ()

    def start(self, now: float) -> None:
        """Evaluate the session's last reported state."""
        up = self.context.bfd_sessions.get(self.check.instance)
        if up is not None and (bool(up) is not self.state.up or not self.state.has_run):
            self.started = now
            self.end(Outcome(bool(up), self.check.instance, kind=FailureKind.UNREACHABLE))

    def on_timeout(self, _now: float) -> None:
        """Not used: there is no time limit."""
        raise AssertionError(self.keys)

    def abandon(self) -> None:
        """Nothing is in progress."""

    def wait(self) -> None:
        """Wait for the next report; a new check first evaluates the last one."""
        self.started = None
        if not self.state.has_run:
            self.loop.wake(self, self.loop.now(), self.start)
