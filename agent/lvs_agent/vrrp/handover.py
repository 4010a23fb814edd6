# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hands VIPs over with the units of `run`, so that two hosts never run them together. Pure.

VRRP elects as always, and its new master may overlap with the old one. But the addresses and units follow the election
in this order: the old master stops its units, removes the addresses, and says so; the new one sets them, and starts
its units. So an offer that nobody takes stops nothing.

The old master speaks by adverts with two reserved priorities, which take no part in the election. If it falls silent,
it counts as gone after as many intervals as a master would.

After a partition both have the addresses. The winner then responds to "not yet" with the same signal, and the loser
removes its addresses at once, so that they draw no clients to units that are stopping.
"""

from __future__ import annotations

import enum
import math
from collections.abc import Mapping
from typing import NamedTuple

RELEASED, STOPPING = 4, 5
"""The priorities for "I have neither the units nor the addresses", and for "not yet"."""
SIGNALS = (RELEASED, STOPPING)
TIE_TIME = 0.1
"""Seconds that a new master waits in any case. Of two that took over at the same moment, one has yielded by then."""


class Phase(enum.Enum):
    """The values are those of the status."""

    STOPPED = "stopped"
    WAITING = "waiting"  # master, while another host may still run the units
    HOLDING = "holding"  # master, with the addresses
    STOPPING = "stopping"  # still with the addresses, whatever the state
    STUCK = "stuck"  # without the addresses, but the units did not stop, so the new master has to go on waiting


class View(NamedTuple):
    """The input of a step. free_at: from when a master may have the addresses. is_busy: a start or stop runs."""

    is_master: bool
    free_at: float
    is_busy: bool
    is_stuck: bool
    """This former master has failed to stop the units."""


def step(phase: Phase, view: View, now: float) -> Phase:
    """Return the next phase, or the same one."""
    if phase is Phase.HOLDING:
        return phase if view.is_master else Phase.STOPPING
    if phase is Phase.STOPPING and view.is_busy:
        return phase
    if phase in (Phase.STOPPING, Phase.STUCK):
        return Phase.STUCK if view.is_stuck else Phase.STOPPED
    if not view.is_master:
        return Phase.STOPPED
    return Phase.HOLDING if phase is Phase.WAITING and now >= view.free_at else Phase.WAITING


def record_advert(
    rivals: Mapping[bytes, float], source: bytes, priority: int, silence: float, now: float
) -> dict[bytes, float]:
    """Return until when each other host may run the units. silence: the seconds after which a host counts as gone."""
    return {
        rival: until
        for rival, until in {**rivals, source: -math.inf if priority == RELEASED else now + silence}.items()
        if until > now
    }


def avoid_signals(priority: int) -> int:
    """Return the priority with which a host advertises that has this one by its file or its weights."""
    return STOPPING + 1 if priority in SIGNALS else priority
