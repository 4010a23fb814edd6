# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells the peers process of the faults that only lower a priority, so that no director yields to one that has them."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import TYPE_CHECKING

from ..ipc import messages
from ..vrrp import track

if TYPE_CHECKING:
    from .instance import VirtualRouter


def find_degraded(
    routers: Mapping[str, VirtualRouter], verdicts: track.Verdicts, demoted: Collection[VirtualRouter]
) -> messages.Degraded:
    """Return the instances with a failed tracked object that has a weight, and those that `acquire` has demoted."""
    tracking = set()
    for name, router in routers.items():
        for each in router.plan.tracked:
            if each.weight and track.is_failing(each, verdicts.get((each.kind, each.name))):
                tracking.add(name)
    return messages.Degraded(frozenset(tracking), frozenset(name for name in routers if routers[name] in demoted))
