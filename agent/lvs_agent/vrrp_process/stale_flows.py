# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets the helper delete the UDP flows of VIPs that have moved.

conntrack decides about NAT at a flow's first packet, and a sender with a fixed port keeps its flow alive for ever. An
entry from an earlier term as master would thus send it to a container that is gone, or past one that has come.
"""

from __future__ import annotations

import functools
import logging
from collections.abc import Mapping
from typing import TYPE_CHECKING, Callable

from ..link.connections_io import forget_stale_flows, tracks_flows
from ..notify.job import Job, describe_failure

if TYPE_CHECKING:
    from ..loop import Loop

log = logging.getLogger("lvs-agent")

DELAY = 0.1
"""Seconds after a move, so that the failover comes first, and one reading of the table serves all VIPs."""
_IDENT, _TIMEOUT = "\0stale flows", 60.0


class StaleFlows:
    """Collects the VIPs that have moved, and has the helper process delete their flows. `start` gives it a job."""

    def __init__(self, loop: Loop, start: Callable[[Job], None]) -> None:
        self._loop, self._start = loop, start
        self._left: frozenset[bytes] = frozenset()
        self._arrived: frozenset[bytes] = frozenset()
        self._running: Job | None = None

    def on_moved(self, vips: frozenset[bytes], *, is_master: bool) -> None:
        """Note that these packed VIPs have just been set on this host, or removed from it."""
        if is_master:
            self._arrived |= vips
        else:
            self._left |= vips
        self._run_soon()

    def on_helper_replaced(self) -> None:
        """Repeat the job whose result is lost."""
        if self._running is not None:
            self._start(self._running)

    def take_results(self, results: list[tuple[str, int]], outputs: Mapping[str, str]) -> list[tuple[str, int]]:
        """Handle the end of this class's job, and return the other results. outputs: the failures, by ident."""
        for ident, status in results:
            if ident == _IDENT:
                self._running = None
                self._run_soon()
                if status:
                    failure = outputs.get(ident) or f"its process {describe_failure(status)}"
                    log.warning("the old UDP flows of the VIPs were not deleted: %s", failure)
        return [(ident, status) for ident, status in results if ident != _IDENT]

    def _run_soon(self) -> None:
        if self._running is None and (self._left or self._arrived):
            self._loop.wake(self, self._loop.now() + DELAY, self._run)

    def _run(self, _now: float) -> None:
        """Start one job for all VIPs that have moved since the last, unless the kernel tracks no connections."""
        call = functools.partial(forget_stale_flows, self._left, self._arrived)
        self._left = self._arrived = frozenset()
        if tracks_flows():
            self._running = Job(
                ("flows",), timeout=_TIMEOUT, ident=_IDENT, capture=True, keyword="conntrack", call=call
            )
            self._start(self._running)
