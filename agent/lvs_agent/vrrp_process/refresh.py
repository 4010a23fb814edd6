# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Repeats the announcements of masters whose file does not set garp_master_refresh.

A master cannot know that neighbours have another director's MAC address: that director was master while this one did
not hear it, and has stepped down or died since.

Of two masters that never hear each other's adverts, as behind a firewall, only the one that announced last goes on.
Otherwise the clients would move back and forth, and lose their connections.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Callable

from ..vrrp.router import State

if TYPE_CHECKING:
    from ..loop import Loop
    from ..vrrp.listener_io import Listener
    from .instance import VirtualRouter

INTERVAL = 5.0
"""Seconds between two announcements."""
MAX_RATE = 100.0
"""The most announcements a second, on average. With more addresses in the file, the interval is longer."""
QUIET_INTERVALS = 1.4
"""Intervals without one after a takeover or an announcement of another host, whose next one thus comes first."""
CHECK_INTERVAL = 1.0
MAX_LATENESS = 0.1
"""Seconds by which a check may be late. After a longer stall, the adverts of a new master may be waiting."""


class Refresh:
    """The masters of one VRRP process. `announce` announces the addresses of one, once."""

    def __init__(
        self,
        loop: Loop,
        routers: Mapping[str, VirtualRouter],
        listener: Listener,
        announce: Callable[[VirtualRouter], None],
    ) -> None:
        self._loop, self._routers, self._listener, self._announce = loop, routers, listener, announce
        self._due: dict[VirtualRouter, float] = {}
        self._interval, self._check_at = INTERVAL, loop.now() + CHECK_INTERVAL
        loop.wake(self, self._check_at, self._check)

    def _check(self, now: float) -> None:
        is_late, self._check_at = now - self._check_at > MAX_LATENESS, now + CHECK_INTERVAL
        self._loop.wake(self, self._check_at, self._check)
        # also those of backups, so that all directors have the same interval
        addresses = sum(len(one.announcements.macs) for one in self._routers.values() if one.plan.refreshes)
        self._interval = max(INTERVAL, addresses / MAX_RATE)
        first = now + QUIET_INTERVALS * self._interval
        self._due = {one: self._due.get(one, first) for one in self._routers.values() if _refreshes(one)}
        for one, due in self._due.items():
            listens = all(self._listener.listen(each, self._on_announcement) for each in one.announcements.families)
            if listens and not is_late and now >= due - MAX_LATENESS:
                self._due[one] = now + self._interval
                self._announce(one)

    def _on_announcement(self, address: bytes, mac: bytes) -> None:
        for one in self._due:
            if one.announcements.macs.get(address, mac) != mac:
                self._due[one] = self._loop.now() + QUIET_INTERVALS * self._interval


def _refreshes(one: VirtualRouter) -> bool:
    return one.plan.refreshes and one.router.state is State.MASTER and one.router.farewells is None
