# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The one observer of how the clients of each server fare, in the TCP services with redispatch.

The kernel's counters are cheap, and say which servers are worth a closer look. Only then is its list of connections
read, once for all who judge: path_watch.py, pile_watch.py and pause_watch.py. A backup schedules no connections, so it
sees no new ones.
"""

from __future__ import annotations

import contextlib
import itertools
from collections.abc import Iterator
from socket import IPPROTO_TCP
from typing import TYPE_CHECKING

from .. import slices
from ..ipvs.connections import MAX_QUICK_LINES
from ..measure import clients
from .counted import Counted, count_clients
from .path_watch import PathWatch
from .pause_watch import end_odd_pauses
from .pile_watch import PileWatch

if TYPE_CHECKING:
    from ..ipvs.table import ServiceKey
    from .checker import Checker

INTERVAL = 1.0
"""The fewest seconds between two looks."""
REST_FACTOR = 50
"""After the counters or the list were read, the next reading of them waits so many times as long as that took."""
MAX_URGENT_REST = 2.0
"""Seconds. With a long list of connections, that wait would delay a verdict or the return of a server by minutes."""


class ClientWatch:
    """Reads the kernel, and passes what it finds to those who judge."""

    def __init__(self, checker: Checker) -> None:
        self._checker, self._loop = checker, checker.loop
        self._paths, self.piles = PathWatch(checker), PileWatch()
        self._counted: dict[ServiceKey, Counted] = {}
        self._examined: dict[ServiceKey, Counted] = {}
        """The counters of the last look that judged the paths. Clients that came during a rest must count later."""
        self._has_pauses = False
        self._counting_times = (0.0, 0.0)
        """Of the last two looks. They are the same work, so one long time shows only that this process had to wait."""
        self._sampled_at = self._sampling_time = 0.0
        self._plan_look()

    def _plan_look(self) -> None:
        is_urgent = self._has_pauses or self._paths.needs_next_look()
        rest = _find_rest(min(self._counting_times), is_urgent=is_urgent)
        self._loop.wake(self, self._loop.now() + max(INTERVAL, rest), self._begin_look)

    def _begin_look(self, _now: float) -> None:
        slices.work(self._loop, self, self._look(), self._plan_look)

    def _look(self) -> Iterator[bool]:
        began, services = self._loop.now(), self._count_clients()
        self._has_pauses = end_odd_pauses(self._checker, services)
        now = self._loop.now()
        self._counting_times = (self._counting_times[1], now - began)
        if now < self._sampled_at + _find_rest(self._sampling_time, is_urgent=self._paths.needs_next_look()):
            return
        piles = self.piles.list_suspects(services, now)
        starts = {each.key: each.complete(self._examined.get(each.key)) for each in services}
        services, table = [each.count_since(starts[each.key]) for each in services], []
        self._examined = {each.key: starts[each.key] if each.awaits_totals() else each for each in services}
        if self._paths.needs_sample(services) or piles:
            with contextlib.suppress(OSError, ValueError):  # a part of the list is a sample too
                for connection in itertools.islice(self._checker.table.list_connections(), MAX_QUICK_LINES):
                    table.append(connection)
                    yield False
        sample = clients.take_sample(table)
        self._paths.examine(services, sample)
        if piles is not None:
            self.piles.examine(piles, sample)
        self._sampled_at, self._sampling_time = self._loop.now(), self._loop.now() - now

    def _count_clients(self) -> list[Counted]:
        watched = {}
        for service in self._checker.plan.services.values():
            if service.block.redispatch and len(service.real_servers) > 1:
                watched.update({place.key: service for place in service.services if place.key.protocol == IPPROTO_TCP})
        before, self._counted = self._counted, {}
        for stats in (self._checker.table.read_stats(watched) if watched else None) or ():
            key = stats.service.key
            self._counted[key] = count_clients(watched[key], stats, before.get(key))
        return list(self._counted.values())


def _find_rest(duration: float, *, is_urgent: bool) -> float:
    return min(REST_FACTOR * duration, MAX_URGENT_REST) if is_urgent else REST_FACTOR * duration
