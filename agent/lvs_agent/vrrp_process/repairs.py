# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restores addresses, routes and rules of a master that another program removed.

It waits a moment first, because the kernel's messages may be late. What the kernel refuses is retried at growing
intervals.
"""

from __future__ import annotations

import functools
import logging
import math
from collections.abc import Iterable, Iterator, Mapping
from typing import TYPE_CHECKING, Callable

from ..control import events

if TYPE_CHECKING:
    from ..link import state as link
    from ..loop import Loop
    from .instance import VirtualRouter

log = logging.getLogger("lvs-agent")

FIRST_DELAY, RETRY_INTERVAL, MAX_RETRY_INTERVAL = 0.5, 1.0, 8.0
"""Seconds until lost addresses are set again, between two such repairs, and the longest interval between two attempts
that the kernel refuses; that interval doubles."""


class Repairs:
    """`links` gives the interfaces after debouncing."""

    def __init__(self, loop: Loop, routers: Mapping[str, VirtualRouter], links: Callable[[], link.Links]) -> None:
        self._loop, self._routers, self._links = loop, routers, links
        self._waits: dict[str, float] = {}  # by instance: seconds until its next repair
        self._routes_in_doubt: set[str] = set()  # instances that may lack routes or rules

    def schedule(self, routers: Iterable[VirtualRouter]) -> None:
        """Schedule repairs after a change of these routers' interfaces or addresses."""
        for router in routers:
            name = router.plan.name
            missing = router.missing(self._links()) if router.is_holder else ()
            if any(each not in router.kernel.refused for each in missing):
                self._later(name, FIRST_DELAY)
            elif missing and name not in self._waits:
                self._later(name, RETRY_INTERVAL)

    def routes_gone(self) -> None:
        """Schedule a repair after routes or rules were removed: ours may be among them."""
        for name, router in self._masters():
            if router.plan.routes:
                self._routes_in_doubt.add(name)
                self._later(name, FIRST_DELAY)

    def repair_all(self) -> None:
        """Repair at once, after a reload: what it removed for one instance, another may need.

        As in keepalived, a reload also sets what has no_track. Neutron relies on that after it sets a link up.
        """
        for _name, router in self._masters():
            if missing := router.missing(self._links(), untracked=True):
                router.restore(missing)
        for _name, router in self._masters():
            router.restore_routes(untracked=True)

    def _masters(self) -> Iterator[tuple[str, VirtualRouter]]:
        return ((name, router) for name, router in self._routers.items() if router.is_holder)

    def _later(self, name: str, seconds: float) -> None:
        if self._waits.get(name, math.inf) > seconds:
            self._waits[name] = seconds
            self._loop.wake(("restore", name), self._loop.now() + seconds, functools.partial(self._repair, name))

    def _repair(self, name: str, _now: float) -> None:
        """Set what is still missing: another program removed it, or the kernel refused it."""
        waited = self._waits.pop(name)
        router = self._routers.get(name)
        if router is None or not router.is_holder:
            return
        missing = router.missing(self._links())
        taken = [each for each in missing if each not in router.kernel.refused]
        if taken:
            log.warning(events.VRRP_TAKEN, name, len(taken))
        if missing:
            router.restore(missing)
            refused = all(each in router.kernel.refused for each in missing)
            self._later(name, min(MAX_RETRY_INTERVAL, max(RETRY_INTERVAL, 2 * waited)) if refused else RETRY_INTERVAL)
        if name in self._routes_in_doubt:
            self._routes_in_doubt.discard(name)
            router.restore_routes()
