# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notices that another program keeps deleting services or servers from the kernel's table. No I/O."""

from __future__ import annotations

import math
from collections.abc import Iterator

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import (
    Finding,
    lower_to_warning,
    make_finding,
)

OUTAGE_TIME = 45.0
"""Seconds after a repair in which the next deletion is to be expected. kube-proxy deletes every 30 s."""
MEMORY = 300.0
"""Seconds within which two repairs belong together. A single one may follow an operator's slip."""


class Repairs:
    """The latest series of comparisons that had to put something back."""

    def __init__(self) -> None:
        self._count = 0
        self._last = -math.inf

    def note_repair(self, now: float) -> None:
        """Take a comparison that has put a service or a server back."""
        self._count = self._count + 1 if now < self._last + MEMORY else 1
        self._last = now

    def is_contested(self, now: float) -> bool:
        """Return whether the other program is probably still at work."""
        return self._count > 1 and now < self._last + OUTAGE_TIME

    def list_problems(self, now: float) -> Iterator[Finding]:
        """Report a series. It is only a warning once the deletions have stopped."""
        if self._count > 1 and now < self._last + MEMORY:
            text = (
                f"another program has deleted services or servers from the IPVS table {self._count} times, and clients"
                " fail until each repair; look for kube-proxy in IPVS mode, a second keepalived, or ipvsadm in a timer"
            )
            finding = make_finding("table-contested", "", text)
            yield finding if self.is_contested(now) else lower_to_warning(finding)
