# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sentences about a comparison, for the status, the log and a refused standby. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import TYPE_CHECKING

from ..peers import ability
from ..peers.ability import Health, Reports, Role

if TYPE_CHECKING:
    from ..peers.yielding import Grant
    from ..plan.units import Units

_NAMED_SERVICES = 3
_UNFIT = {
    Role.STANDBY: "is in standby",
    Role.CUT_OFF: "reaches fewer ping nodes",
    Role.IMPAIRED: "is impaired",
    Role.FAILING: "has a failing tracked object",
    Role.YIELDING: "still yields after a failure",
}


def name_services(plan: Units, services: Iterable[str]) -> tuple[str, ...]:
    """Return the names that these ids have in the file."""
    return tuple(sorted(plan.services[service] for service in services if service in plan.services))


def describe_grant(plan: Units, grant: Grant) -> str:
    """Say why another director has the lease."""
    if not grant.causes:
        return f"{grant.holder} gets back the VIPs that it has lent"
    return f"{grant.holder} could serve {_format_services(plan, grant.causes)}, and this director could not"


def describe_failure(grant: Grant, here: ability.Ability) -> str:
    """Say what is wrong with the causes of a lease."""
    if not grant.causes:
        return "a tracked object fails here"
    healths = {here.services.get(service) for service in grant.causes}
    if Health.BLOCKED in healths:
        return "IP forwarding is off here"
    if Health.REFUSED in healths:
        return "the kernel here lacks a part of it"
    return "too many servers fail their checks from here"


def describe_unfit(plan: Units, reports: Reports) -> str:
    """Say why the others would serve a unit worse after a standby; '' if one would not."""
    texts = []
    for name, services in sorted(ability.find_unfit(reports).items()):
        if services:
            texts.append(f"{name} cannot serve {_format_services(plan, services)}")
        else:
            role = next(role for role in _UNFIT if ability.has_any_role(reports.unit, reports.others[name], role))
            texts.append(f"{name} {_UNFIT[role]}")
    return "; ".join(texts)


def describe_weakness(plan: Units, roles: Collection[Role | None], lacking: Collection[str], trouble: str) -> str:
    """Say what speaks against a director as master; '' if nothing does.

    roles: in each virtual router, None for FAULT. lacking: the services that only others serve. trouble: its own words.
    """
    words = {**_UNFIT, Role.DEGRADED: _UNFIT[Role.FAILING]}
    by_roles = (text for flag, text in words.items() if any(role and role & flag for role in roles))
    state = "is in FAULT" if None in roles else "" if lacking else next(by_roles, "")
    services = _format_services(plan, lacking)
    return "; ".join(filter(None, (trouble or (state and f"it {state}"), services and f"it cannot serve {services}")))


def describe_obstacles(plan: Units, reports: Reports, paused: frozenset[str]) -> str:
    """Say why a master keeps a unit although another director serves what fails here; '' if none does."""
    texts = []
    for name, other in sorted(reports.others.items()):
        lacking = ability.find_shortfall(reports.unit, reports.here, other)
        if not lacking:
            continue
        obstacle = ability.find_obstacle(reports, name)
        if not obstacle:
            obstacle = "the last move did not help" if lacking <= paused else "it has not proved that yet"
        texts.append(f"{name} could serve {_format_services(plan, lacking)}, but {obstacle}")
    return "; ".join(texts)


def _format_services(plan: Units, services: Iterable[str]) -> str:
    names = name_services(plan, services)
    more = f" and {len(names) - _NAMED_SERVICES} more" if len(names) > _NAMED_SERVICES else ""
    return ", ".join(names[:_NAMED_SERVICES]) + more
