# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a director can serve, and how that compares with another director. Pure; yielding.py decides with it.

Services and virtual routers are known by ids that are the same on every director.
"""

from __future__ import annotations

import enum
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property

ID_LENGTH = 10
MAX_IDS = 4000
"""The most services and virtual routers in a report, which has to fit into one message."""


class Health(enum.Enum):
    """One director's view of a virtual service, before floor and sorry server apply. The values go over the link."""

    SERVES = "s"
    """Enough servers are up, and passed their last checks."""
    FLAPPING = "l"
    """As SERVES, but it has recovered twice within a short time."""
    UNCHECKED = "a"
    """Enough servers count as up without a check: they have none, or ha_suspend is set."""
    DRAINED = "d"
    """Only drains or weights of 0 keep the service from serving."""
    UNKNOWN = "u"
    """Checks have no result yet."""
    CHANGING = "c"
    """Checks have begun to fail or to succeed, and their verdicts have not followed yet."""
    DOWN = "f"
    """Too many servers are down."""
    BLOCKED = "b"
    """IP forwarding is off for too many of its NAT servers."""
    REFUSED = "r"
    """The kernel has refused the service or too many of its servers, or has lost rules that its clients need."""


WORKING = frozenset((Health.SERVES, Health.FLAPPING, Health.UNCHECKED))
FAILED = frozenset((Health.DOWN, Health.BLOCKED, Health.REFUSED))


class Role(enum.IntFlag):
    """The part of a director in a virtual router. The values go over the link."""

    SERVING = 1
    """It is MASTER, or has clients of an active_active VIP."""
    READY = 2
    """It may take over: it is not impaired, standing by or returning, and has not lost ping nodes."""
    YIELDING = 4
    IMPAIRED = 8
    """It cannot forward or judge. Together with READY: its `acquire` has failed, and may succeed at another try."""
    DEGRADED = 16
    """A tracked object with a weight has failed."""
    STANDBY = 32
    """An operator has asked it to stand by."""


_UNFIT = Role.IMPAIRED | Role.YIELDING | Role.STANDBY


@dataclass(frozen=True)
class Ability:
    """A director's report. `roles` lacks the virtual routers that are in FAULT or not running."""

    services: Mapping[str, Health] = field(default_factory=dict)
    roles: Mapping[str, Role] = field(default_factory=dict)

    @cached_property
    def failed(self) -> frozenset[str]:
        """The services that this director cannot serve."""
        return frozenset(service for service, health in self.services.items() if health in FAILED)


@dataclass(frozen=True)
class Unit:
    """Virtual routers that move together, and the services that depend on them."""

    routers: tuple[str, ...]
    services: frozenset[str]
    shape: str = ""
    """A digest of the routers, their VIPs and their sync groups. It is equal on directors whose files agree in that."""
    preempts: bool = True
    """Whether none of the routers has nopreempt."""
    is_shared: bool = False
    """Whether the routers have active_active."""
    unproven: frozenset[str] = frozenset()
    """The services for which no check of a backup shows that it reaches their servers."""


def is_serving(unit: Unit, director: Ability) -> bool:
    """Return whether a director gets clients of any of the unit's virtual routers."""
    return any(director.roles.get(router, 0) & Role.SERVING for router in unit.routers)


def has_role(unit: Unit, director: Ability, role: Role) -> bool:
    """Return whether a director has this role in all of the unit's virtual routers."""
    return all(director.roles.get(router, 0) & role for router in unit.routers)


def find_lacking(unit: Unit, director: Ability, other: Ability) -> frozenset[str]:
    """Return the services that `director` cannot serve, and that work on `other`."""
    return frozenset(service for service in director.failed & unit.services if other.services.get(service) in WORKING)


def find_gains(unit: Unit, director: Ability, other: Ability) -> frozenset[str]:
    """Return the lacking services that are worth a move: `other` serves them steadily, by like evidence."""
    gains = set()
    for service in find_lacking(unit, director, other):
        theirs = other.services[service]
        if theirs is Health.SERVES or (theirs is Health.UNCHECKED and director.services[service] is Health.BLOCKED):
            gains.add(service)
    return frozenset(gains)


def is_no_worse(unit: Unit, director: Ability, other: Ability) -> bool:
    """Return whether a move from `other` to `director` loses no service. In doubt it does."""
    for service in unit.services - other.failed:
        health = director.services.get(service)
        if health not in WORKING and health is not other.services.get(service):
            return False
    return True


def has_other_fault(unit: Unit, director: Ability, other: Ability) -> bool:
    """Return whether `director` has a fault that `other` lacks, and that may cost more than any service in the reports.

    Only the priorities say how much a tracked object counts. A failed `acquire` costs all that `other` still serves.
    """
    demoted = Role.READY | Role.IMPAIRED
    for router in unit.routers:
        theirs, ours = director.roles.get(router, Role(0)), other.roles.get(router, Role(0))
        if Role.DEGRADED in theirs and Role.DEGRADED not in ours:
            return True
        if demoted in theirs and Role.IMPAIRED not in ours and not unit.services <= other.failed:
            return True
    return False


def is_successor(unit: Unit, director: Ability, other: Ability) -> bool:
    """Return whether `director` could take the unit from `other` now, with a gain and without a loss."""
    is_ready = has_role(unit, director, Role.READY) and not has_other_fault(unit, director, other)
    master, successor = other, director
    return is_ready and bool(find_gains(unit, master, successor)) and is_no_worse(unit, successor, master)


def is_sound_master(unit: Unit, director: Ability, other: Ability) -> bool:
    """Return whether `director` serves the unit, and only its services can be a reason for `other` to preempt it."""
    is_sound = not has_role(unit, director, Role.IMPAIRED) and not has_other_fault(unit, director, other)
    return is_sound and is_serving(unit, director)


def find_doubts(unit: Unit, here: Ability, others: Mapping[str, Ability]) -> frozenset[str]:
    """Return the services that work on a serving director, and fail or have begun to fail here."""
    doubts = set()
    for other in others.values():
        if is_sound_master(unit, other, here):
            for service in unit.services:
                ours = here.services.get(service)
                if (ours in FAILED or ours is Health.CHANGING) and other.services.get(service) in WORKING:
                    doubts.add(service)
    return frozenset(doubts)


def find_unfit(unit: Unit, here: Ability, others: Mapping[str, Ability]) -> dict[str, frozenset[str]]:
    """Return the directors that would take the unit at a standby, unless one of them is as able as this one.

    Each has the services that clients would lose there; none if it is impaired, yields or stands by.
    """
    if not is_serving(unit, here) or has_role(unit, here, Role.IMPAIRED):
        return {}
    unfit = {}
    for name, other in others.items():
        if all(router in other.roles for router in unit.routers):
            lacking = find_lacking(unit, other, here)
            if not lacking and not any(other.roles[router] & _UNFIT for router in unit.routers):
                return {}
            unfit[name] = lacking
    return unfit
