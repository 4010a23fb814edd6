# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Repeats the announcements of masters whose file does not set garp_master_refresh.

A master cannot know that neighbours have another director's MAC address: that director was master while this one did
not hear it, and has stepped down or died since.

Of two masters that never hear each other's adverts, as behind a firewall, only the one that announced last goes on.
Otherwise the clients would move back and forth, and lose their connections.

A second master that receives nothing cannot hold back. So each announcement comes just before an advert, which the
rightful master answers with its own announcements.
"""

from __future__ import annotations

import functools
from collections.abc import Mapping
from typing import TYPE_CHECKING, Callable

from ..vrrp.batching import next_wake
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
MIN_ADVERTS = 5
"""The fewest adverts in an interval, so that the wait for the next one is a small part of it."""
CHECK_INTERVAL = 1.0
LEAD = 0.01
"""Seconds from an announcement to the advert."""
MAX_LATENESS = 0.1
"""Seconds by which an announcement may be late. After a longer stall, the adverts of a new master may be waiting."""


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
        self._interval = INTERVAL
        loop.wake(self, loop.now() + CHECK_INTERVAL, self._check)

    def _check(self, now: float) -> None:
        self._loop.wake(self, now + CHECK_INTERVAL, self._check)
        # also those of backups, so that all directors have the same interval
        addresses = sum(len(one.announcements.macs) for one in self._routers.values() if one.plan.refreshes)
        self._interval = max(INTERVAL, addresses / MAX_RATE)
        masters = filter(_refreshes, self._routers.values())
        self._due = {one: self._due.get(one, now + QUIET_INTERVALS * self._find_interval(one)) for one in masters}
        for one, due in self._due.items():
            listens = all(self._listener.listen(each, self._on_announcement) for each in one.announcements.families)
            if listens and now >= due - MAX_LATENESS:
                advert_at, _ahead = next_wake(one.router, now, len(self._routers))
                when = max(now, (advert_at or now) - LEAD)
                self._loop.wake((self, one), when, functools.partial(self._send, one, due, now, when))

    def _send(self, one: VirtualRouter, due: float, checked_at: float, when: float, now: float) -> None:
        if self._due.get(one) == due and _refreshes(one) and now - when < MAX_LATENESS:
            self._due[one] = checked_at + self._find_interval(one)
            self._announce(one)

    def _on_announcement(self, address: bytes, mac: bytes) -> None:
        for one in self._due:
            if one.announcements.macs.get(address, mac) != mac:
                self._due[one] = self._loop.now() + QUIET_INTERVALS * self._find_interval(one)

    def _find_interval(self, one: VirtualRouter) -> float:
        return max(self._interval, MIN_ADVERTS * one.router.settings.advert_int)


def _refreshes(one: VirtualRouter) -> bool:
    return one.plan.refreshes and one.router.state is State.MASTER and one.router.farewells is None
