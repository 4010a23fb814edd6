# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the faults that only lower a priority, so that no director yields to one that has them."""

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


def find_failing_open(
    routers: Mapping[str, VirtualRouter], members: Mapping[str, tuple[str, ...]], checks: Collection[str]
) -> dict[str, str]:
    """Return the instances that track one of these checks, and their sync groups, each with the reason."""
    reasons = {}
    for name, router in routers.items():
        for each in router.plan.tracked:
            if each.kind == "check" and each.name in checks and not each.reverse:
                reason = f"check {each.name} has its quorum only because floor keeps failed servers"
                reasons.update(dict.fromkeys(members.get(name, (name,)), reason))
    return reasons
