# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps one packet filter as it is wanted, without waiting for the program that sets it."""

from __future__ import annotations

import functools
from typing import TYPE_CHECKING, Callable

from ..peers.partition_filter import TABLE, PartitionFilter
from ..peers.takeover_filter_io import lacks_iptables_rules
from ..shares.lease_io import lacks_rules

if TYPE_CHECKING:
    from ..loop import Loop
    from ..peers.takeover_filter import TakeoverFilter
    from ..peers.takeover_filter_io import Rules
    from ..worker_io import Worker

RETRY_INTERVAL = 5.0
"""Seconds after a failed change at which it is tried again."""
_INET = 1


class BackgroundFilter:
    """Of the changes that are asked for while one is under way, only the last is made."""

    def __init__(self, loop: Loop, worker: Worker, rules: Rules) -> None:
        self._loop, self._worker, self._rules = loop, worker, rules
        self._wanted: TakeoverFilter | PartitionFilter | None = None
        self._is_busy = self._is_outdated = False
        self._waiting: list[Callable[[], None]] = []
        self.has_failed = False
        """Whether the last change did."""

    def set(self, wanted: TakeoverFilter | PartitionFilter | None) -> None:
        """Set these rules, or renew them. None removes them."""
        self._wanted, self._is_outdated = wanted, True
        if not self._is_busy:
            self._is_busy, self._is_outdated = True, False
            self._loop.cancel(self)
            work = self._rules.remove if wanted is None else functools.partial(self._rules.set, wanted)
            self._worker.run(work, self._on_done)

    def renew(self) -> None:
        """Set the present rules again before they expire, unless a change is under way."""
        if self._wanted is not None and not self._is_busy:
            self.set(self._wanted)

    def restore(self) -> None:
        """Set a partition filter again if it is gone, as it is after a reload of a firewall."""
        wanted = self._wanted
        if not isinstance(wanted, PartitionFilter) or self._is_busy or self.has_failed:
            return
        if self._rules.uses_nft():
            if lacks_rules(_INET, TABLE, 1):
                self.set(wanted)
        elif lacks_iptables_rules(wanted):
            self.set(None)  # the other family may still have its rules
            self.set(wanted)

    def remove_leftovers(self, *kinds: TakeoverFilter | PartitionFilter) -> None:
        """Remove rules of these kinds that a killed process may have left, before any later change."""
        self._worker.run(lambda: self._rules.remove_leftovers(*kinds), lambda _result: None)

    def when_applied(self, call: Callable[[], None]) -> None:
        """Call once when the last change has been made or has failed."""
        if self._is_busy:
            self._waiting.append(call)
        else:
            call()

    def close(self) -> None:
        """Remove the rules, and call nobody any more."""
        self._waiting.clear()
        self.set(None)

    def _on_done(self, worked: bool) -> None:
        self._is_busy, self.has_failed = False, not worked
        if self._is_outdated:
            self.set(self._wanted)
            return
        if not worked:
            self._loop.wake(self, self._loop.now() + RETRY_INTERVAL, self._retry)
        waiting, self._waiting = self._waiting, []
        for call in waiting:
            call()

    def _retry(self, _now: float) -> None:
        self.set(self._wanted)
