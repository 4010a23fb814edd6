# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Before a linked director stops, its masters hand over as `standby` does: they serve until another has taken over."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..peers.takeover import STOP_LINGER, STOP_TIMEOUT
from ..vrrp.planned import GRACE_INTERVALS
from ..vrrp.router import OWNER, State

if TYPE_CHECKING:
    from .routers import Routers


def hand_over(routers: Routers) -> None:
    """Run the loop until the masters have yielded, or no backup can be expected any more. Routers with active_active
    have no addresses here: the peers process gives their clients away.
    """
    loop = routers.loop
    masters = [
        one
        for one in routers.routers.values()
        if one.router.state is State.MASTER and one.router.settings.priority != OWNER and one.plan.addresses
    ]
    if not masters or not routers.returning.wait:
        return
    longest = GRACE_INTERVALS * max(one.router.settings.advert_int for one in masters)
    deadline = loop.now() + min(longest, STOP_TIMEOUT)
    routers.returning.yield_for_stop(one.plan.name for one in masters)
    while any(one.router.state is State.MASTER for one in masters):
        if loop.now() >= deadline:
            return
        loop.turn(0.01)
    deadline = loop.now() + STOP_LINGER  # the IPVS table goes when this process ends
    while loop.now() < deadline:
        loop.turn(0.01)
