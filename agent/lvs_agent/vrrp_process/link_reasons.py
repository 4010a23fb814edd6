# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds the reasons that the peers process detects. They expire, so that the file decides when that process fails."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Callable

from ..ipc.messages import Compared
from ..vrrp.reasons import Reason

if TYPE_CHECKING:
    from ..loop import Loop
    from .arbiter import Arbiter
    from .instance import VirtualRouter
    from .returning import Returning

TTL = 10.0
"""Seconds for which a message of the peers process holds. It is repeated well before."""


class LinkReasons:
    """`advertise` sends an advert of an instance at once, if it is master."""

    def __init__(
        self,
        loop: Loop,
        routers: Mapping[str, VirtualRouter],
        arbiter: Arbiter,
        returning: Returning,
        advertise: Callable[[str], None],
    ) -> None:
        self._loop, self._routers, self._arbiter = loop, routers, arbiter
        self._returning, self._advertise = returning, advertise
        self.compared = Compared()
        self._gives_way = False

    def follow(self, compared: Compared) -> None:
        """Take the result of the comparison of services."""
        before, self.compared = self.compared, compared
        expires_at = None if compared == Compared() else self._loop.now() + TTL
        self._loop.wake("compared", expires_at, lambda _now: self.follow(Compared()))
        if compared == before:
            return
        with self._arbiter.gather():
            self.apply()
            for name in sorted((compared.yields.keys() - before.yields.keys()) & self._routers.keys()):
                self._arbiter.offer(name)
        for name in sorted(before.leases.keys() - compared.leases.keys()):
            self._advertise(name)  # the preferred director preempts only a priority that it has heard
        self._returning.on_masters(compared.masters)

    def give_way(self, *, gives: bool) -> None:
        """Yield to a director that reaches more ping nodes, or stop doing so."""
        gave, self._gives_way = self._gives_way, gives
        self._loop.wake("give way", self._loop.now() + TTL if gives else None, self._stop_giving_way)
        if gives is gave:
            return
        with self._arbiter.gather():
            self.apply()
            if gives:
                for name in self._routers:
                    self._arbiter.offer(name)

    def apply(self) -> None:
        """Give the present reasons to the present instances."""
        compared, arbiter = self.compared, self._arbiter
        with arbiter.gather():
            arbiter.assign(Reason.FEWER_PING_NODES, dict.fromkeys(self._routers, "") if self._gives_way else {})
            arbiter.assign(Reason.SERVES_LESS, compared.serves_less)
            arbiter.assign(Reason.YIELDS, compared.yields, fails_back=compared.masters is not None)
            arbiter.assign_leases(compared.leases)

    def _stop_giving_way(self, _now: float) -> None:
        self._gives_way = False
        self._arbiter.assign(Reason.FEWER_PING_NODES, {}, fails_back=False)
