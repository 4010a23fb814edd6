# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds virtual routers that are MASTER here and on another director, and when that has ended. Pure.

The link alone never makes a master give up, because it may use another network than the clients do. The masters send an
advert instead, which decides if it arrives, or if its copy counts (relay.py). The one that stays may never have heard
the other one, whose MAC address the clients have learnt meanwhile, so it announces its addresses again.
"""

from __future__ import annotations

from collections.abc import Mapping
from collections.abc import Set as AbstractSet
from typing import NamedTuple

SWITCH = 2.0
"""Seconds for which two masters can be part of a planned switch."""


class Comparison(NamedTuple):
    """`both`: since when each router is MASTER on both directors. The others: the routers that have to send that."""

    both: Mapping[str, float]
    advertise: list[str]
    announce: list[str]


def compare(
    before: Mapping[str, float], ours: AbstractSet[str], theirs: AbstractSet[str], now: float, *, was_silent: bool
) -> Comparison:
    """Compare the routers that are MASTER. was_silent: the other director did not answer, so it may have had any."""
    both = {name: before.get(name, now) for name in ours & theirs}
    return Comparison(
        both,
        sorted(name for name in both if was_silent or name not in before),
        sorted(name for name in ours - theirs if was_silent or name in before),
    )


def lasting(both: Mapping[str, float], now: float) -> list[str]:
    """The routers that have had two masters for longer than a switch takes."""
    return sorted(name for name, since in both.items() if now - since > SWITCH)
