# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""FILE_CHECK: reads the file, but not while a program is writing it."""

from __future__ import annotations

from .protocols.track_file import FileCheck
from .task import Task


class FileTask(Task[FileCheck]):
    """One FILE_CHECK. A run is finished at once, so none is ever in progress."""

    __slots__ = ()

    def start(self, now: float) -> None:
        """Read and evaluate the file."""
        self.started = now
        self.end(self.check.evaluate(self.context.texts.text(self.check.path, now)))

    def _on_due(self, now: float) -> None:
        """Run it even if the virtual server's checks are suspended, as in keepalived."""
        self.start(now)

    def on_timeout(self, _now: float) -> None:
        """Not used: there is no time limit."""
        raise AssertionError(self.keys)

    def abandon(self) -> None:
        """Nothing is in progress."""
