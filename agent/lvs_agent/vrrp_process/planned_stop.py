# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Before a linked director stops, its masters hand over as `standby` does: they serve until another has taken over."""

from __future__ import annotations

from typing import TYPE_CHECKING, Callable

from ..peers.takeover import STOP_FETCH_TIMEOUT, STOP_TIMEOUT
from ..vrrp.planned import GRACE_INTERVALS
from ..vrrp.router import OWNER, State

if TYPE_CHECKING:
    from .routers import Routers


def hand_over(routers: Routers, may_yield: Callable[[], bool], is_handed_over: Callable[[], bool]) -> None:
    """Run the loop until the masters have yielded, or no backup can be expected any more. Routers with active_active
    have no addresses here: the peers process gives their clients away.

    may_yield, is_handed_over: whether the peers process has sent MayYield and HandedOver.
    """
    loop = routers.loop

    def find_masters() -> dict[str, float]:
        return {
            name: one.router.settings.advert_int
            for name, one in routers.routers.items()
            if one.router.state is State.MASTER and one.router.settings.priority != OWNER and one.plan.addresses
        }

    if not find_masters() or not routers.returning.wait:
        return
    loop.run_until(lambda: may_yield() or is_handed_over() or not find_masters(), STOP_FETCH_TIMEOUT)
    masters = find_masters()
    routers.returning.yield_for_stop(masters)
    timeout = min(GRACE_INTERVALS * max(masters.values(), default=0.0), STOP_TIMEOUT)
    if loop.run_until(lambda: masters.keys().isdisjoint(find_masters()), timeout):
        loop.run_until(is_handed_over, STOP_FETCH_TIMEOUT)  # the IPVS table goes when this process ends
