# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Repeats the announcements of masters whose file does not set garp_master_refresh.

A master cannot know that neighbours have another director's MAC address: that director was master while this one did
not hear it, and has stepped down or died since.

That is safe only while no other host has the VIPs: of two masters, this one may be the one that is cut off from the
servers. So a master first probes for its VIPs (RFC 5227 2.1.1, RFC 4861 4.3), which changes no neighbour's entry for
them. After a reply or an announcement of another host it only probes, until several probes in a row have had no reply.

A second master that receives nothing cannot hold back. So each announcement comes just before an advert, which the
rightful master answers with its own announcements.
"""

from __future__ import annotations

import functools
from collections.abc import Mapping
from typing import TYPE_CHECKING, Callable, NamedTuple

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
"""Intervals without an announcement after a takeover, and after another host has claimed a VIP."""
MIN_ADVERTS = 5
"""The fewest adverts in an interval, so that the wait for the next one is a small part of it."""
CHECK_INTERVAL = 1.0
REPLY_TIMEOUT = 0.1
"""Seconds from a probe to the announcement."""
LEAD = 0.01
"""Seconds from an announcement to the advert."""
MAX_LATENESS = 0.1
"""Seconds by which an announcement may be late. After a longer stall, the adverts of a new master may be waiting."""


class _Attempt(NamedTuple):
    """A probe and the announcement after it. The attempt is void once the master's time `due` has changed."""

    master: VirtualRouter
    due: float
    checked_at: float
    send_at: float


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
        self._contested: dict[VirtualRouter, bytes] = {}  # the VIP that another host has claimed last
        self._interval = INTERVAL
        loop.wake(self, loop.next_round(CHECK_INTERVAL), self._check)

    def _check(self, now: float) -> None:
        self._loop.wake(self, self._loop.next_round(CHECK_INTERVAL), self._check)
        addresses = sum(len(router.announcements.macs) for router in self._routers.values() if router.plan.refreshes)
        self._interval = max(INTERVAL, addresses / MAX_RATE)
        masters = filter(_refreshes, self._routers.values())
        self._due = {master: self._due.get(master, now + self._find_quiet_time(master)) for master in masters}
        self._contested = {master: vip for master, vip in self._contested.items() if master in self._due}
        for master, due in self._due.items():
            if not all(self._listener.listen(family, self._on_claim) for family in master.announcements.families):
                continue
            if master in self._contested:
                master.announcements.probe(self._contested[master])
            if now >= due - MAX_LATENESS:
                advert_at, _ahead = next_wake(master.machine, now, len(self._routers))
                delay = ((advert_at or now) - LEAD - REPLY_TIMEOUT - now) % master.machine.settings.advert_int
                attempt = _Attempt(master, due, checked_at=now, send_at=now + delay + REPLY_TIMEOUT)
                self._loop.wake(("probe", master), now + delay, functools.partial(self._probe, attempt))

    def _probe(self, attempt: _Attempt, now: float) -> None:
        has_time = attempt.send_at - now > REPLY_TIMEOUT / 2
        if has_time and self._is_valid(attempt) and attempt.master.announcements.probe():
            self._loop.wake(("refresh", attempt.master), attempt.send_at, functools.partial(self._send, attempt))

    def _send(self, attempt: _Attempt, now: float) -> None:
        if self._is_valid(attempt) and now - attempt.send_at < MAX_LATENESS:
            self._due[attempt.master] = attempt.checked_at + self._find_interval(attempt.master)
            self._contested.pop(attempt.master, None)
            self._announce(attempt.master)

    def _is_valid(self, attempt: _Attempt) -> bool:
        return self._due.get(attempt.master) == attempt.due and _refreshes(attempt.master)

    def _on_claim(self, address: bytes, mac: bytes) -> None:
        for master in self._due:
            if master.announcements.macs.get(address, mac) != mac:
                self._due[master] = self._loop.now() + self._find_quiet_time(master)
                self._contested[master] = address

    def _find_interval(self, master: VirtualRouter) -> float:
        return max(self._interval, MIN_ADVERTS * master.machine.settings.advert_int)

    def _find_quiet_time(self, master: VirtualRouter) -> float:
        return QUIET_INTERVALS * self._find_interval(master)


def _refreshes(router: VirtualRouter) -> bool:
    is_master = router.machine.state is State.MASTER and router.machine.farewells is None
    return is_master and router.plan.refreshes and bool(router.announcements.macs)
