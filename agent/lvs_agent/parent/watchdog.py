# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pings the children and kills one that is stuck, so that the supervisor replaces it. Notifies the service manager's
watchdog, which does the same for the parent.
"""

from __future__ import annotations

import logging
import math
import os
import signal
from collections.abc import Collection
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Callable

from ..ipc.messages import Ping
from ..system import liveness, processes_io, systemd_io
from ..system.liveness import Limits, Silence

if TYPE_CHECKING:
    from ..loop import Loop
    from .child import Child

log = logging.getLogger("lvs-agent")

SAMPLE_INTERVAL = 0.25
"""Seconds between two samples of a silent child, and between two pings of the child that advertises."""
PING_INTERVAL = 1.0
"""Seconds between two pings of the other children."""
SERVING = Limits(stopped=3.0, blocked=10.0, busy=30.0)
LOADING = Limits(stopped=3.0, blocked=60.0, busy=120.0)
"""During a start or reload, which resolves names and plans a file of any size."""
LEAVING = Limits(stopped=10.0, blocked=math.inf, busy=120.0)
"""After Stop a child may wait for its scripts and for the routers, without answering."""
MIN_LIMIT = 1.5
ADVERT_INTERVALS = 1.5
"""The limit of the child that advertises, in advert intervals: a successor is then in time for the backups."""
ADVERTISING_BUSY_LIMIT = 5.0


def choose_limits(child: Child, advert_int: float) -> Limits:
    """The limits for a child in its present phase. advert_int: the shortest one of the file, in seconds."""
    limits = LEAVING if child.leaving else LOADING if child.is_loading else SERVING
    if child.leaving or not child.kind.advertises:
        return limits
    short = min(SERVING.blocked, max(MIN_LIMIT, ADVERT_INTERVALS * advert_int))
    return Limits(short, short, ADVERTISING_BUSY_LIMIT) if limits is SERVING else limits._replace(stopped=short)


@dataclass
class _Watch:
    """One process under observation."""

    pid: int
    next_ping: float = 0.0
    silence: Silence = field(default_factory=Silence)
    killed_at: float | None = None


class Watchdog:
    """Watches the children of one parent."""

    def __init__(
        self, loop: Loop, children: Collection[Child], advert_int: Callable[[], float], on_tick: Callable[[], None]
    ) -> None:
        """advert_int: gives the shortest one of the file. on_tick: called after each round."""
        self._loop, self._children, self._advert_int, self._on_tick = loop, children, advert_int, on_tick
        self._watches: dict[str, _Watch] = {}

    def start(self) -> None:
        """Begin to watch, and to notify the service manager if it has a watchdog."""
        self._tick(self._loop.now())
        period = systemd_io.watchdog_period()
        if period is not None:
            systemd_io.end_progress()
            self._notify(period)

    def _tick(self, now: float) -> None:
        self._loop.wake("children's watchdog", now + SAMPLE_INTERVAL, self._tick)
        for child in self._children:
            if not child.pid:
                self._watches.pop(child.name, None)
                continue
            if child.name not in self._watches or self._watches[child.name].pid != child.pid:
                self._watches[child.name] = _Watch(child.pid)
            self._check(child, self._watches[child.name], now)
        self._on_tick()

    def _check(self, child: Child, watch: _Watch, now: float) -> None:
        channel = child.channel
        if channel is None or watch.killed_at is not None:
            return
        if channel.alive:
            watch.silence = Silence()
            if child.kind.advertises or now >= watch.next_ping:
                channel.alive, watch.next_ping = False, now + PING_INTERVAL
                channel.send(Ping())
            return
        watch.silence = liveness.observe(watch.silence, processes_io.sample(child.pid), SAMPLE_INTERVAL)
        reason = liveness.diagnose(watch.silence, choose_limits(child, self._advert_int()))
        if reason:
            log.error("%s child does not respond (%s): killed", child.name, reason)
            watch.killed_at = now
            os.kill(child.pid, signal.SIGKILL)

    def _notify(self, period: float) -> None:
        """A child that survives SIGKILL cannot be replaced here, so that is left to the service manager."""
        now = self._loop.now()
        self._loop.wake("watchdog", now + period, lambda _now: self._notify(period))
        serving = {child.name for child in self._children if not child.kind.observes}
        killed = {name: watch.killed_at for name, watch in self._watches.items() if name in serving}
        stuck = [name for name, moment in killed.items() if moment is not None and now - moment > period]
        if stuck:
            log.error("no sign of life from: %s", ", ".join(stuck))
        else:
            systemd_io.notify("WATCHDOG=1")
