# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The holder's side of a lease (yielding.py): when it takes the VIPs, and to whom it owes them. Pure.

With nopreempt or equal priorities the VIPs stay here when the lease ends. So the holder remembers the lender, which
would still be master without the comparison, and gives them back if it fails a service itself.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from . import ability
from .ability import Reports, Role
from .yielding import GRACE

HAND_BACK_TIME = 5.0
"""Seconds for which the VIPs are offered to a lender that the link no longer reaches."""


class Terms(NamedTuple):
    """What a grantor says of one virtual router. is_return: as in yielding.Grant."""

    priority: int
    is_return: bool = False


@dataclass(frozen=True)
class Lease:
    """The lease of one unit."""

    grantor: str
    priorities: Mapping[str, int]
    bases: Mapping[str, int]
    """By virtual router, this director's priority without the lease when it was last confirmed."""
    claims: bool = False
    """Whether the grantor is still master."""
    expires_at: float = math.inf


@dataclass(frozen=True)
class Debt:
    """To whom this director owes the VIPs."""

    lender: str = ""
    lost_at: float = math.inf
    """When the lender counts as out of reach, if it is silent."""
    hands_back_until: float = -math.inf


@dataclass(frozen=True)
class State:
    """The state of one unit."""

    lease: Lease | None = None
    debt: Debt = field(default_factory=Debt)


def step(state: State, reports: Reports, granted: Mapping[str, Mapping[str, Terms]], now: float) -> State:
    """Take the present reports. granted: by director and virtual router, what it grants to this one."""
    unit, here, debt = reports.unit, reports.here, state.debt
    offers = {name: terms for name, terms in granted.items() if _may_accept(reports, name, terms)}
    if not offers:
        lease = _outlast_silence(state.lease, reports, now)
        return State(lease, _follow_lender(debt, reports, now, has_lease=lease is not None))
    grantor = max(offers, key=lambda name: (name in reports.masters, offers[name][unit.routers[0]], name))
    bases = {router: here.ranks[router].priority for router in unit.routers}
    priorities = dict(bases)
    for terms in offers.values():
        for router in unit.routers:
            priorities[router] = max(priorities[router], terms[router].priority)
    claims = grantor in reports.masters and not ability.has_role(unit, here, Role.SERVING)
    if claims:
        debt = Debt() if offers[grantor][unit.routers[0]].is_return else Debt(grantor)
    return State(Lease(grantor, priorities, bases, claims), _follow_lender(debt, reports, now, has_lease=True))


def _may_accept(reports: Reports, name: str, terms: Mapping[str, Terms]) -> bool:
    """The grantor may not know of this director's latest fault yet."""
    unit, here, grantor = reports.unit, reports.here, reports.others[name]
    if not (terms.keys() >= set(unit.routers) and ability.takes_part(unit, here)):
        return False
    if not (ability.has_unit(unit, grantor) or ability.has_role(unit, here, Role.SERVING)):
        return False
    if terms[unit.routers[0]].is_return and ability.is_fit(unit, here):
        return True
    return not ability.find_veto(unit, here, grantor, reports.list_others_but(name))


def _outlast_silence(lease: Lease | None, reports: Reports, now: float) -> Lease | None:
    if lease is None or lease.claims:
        return None
    unit, grantor = reports.unit, reports.others.get(lease.grantor)
    if grantor is not None and ability.takes_part(unit, grantor) and ability.takes_part(unit, reports.here):
        return None
    expires_at = min(lease.expires_at, now + GRACE)
    return replace(lease, expires_at=expires_at) if now < expires_at else None


def _follow_lender(debt: Debt, reports: Reports, now: float, *, has_lease: bool) -> Debt:
    unit, here = reports.unit, reports.here
    if debt == Debt() or not ability.takes_part(unit, here):
        return debt
    if ability.has_any_role(unit, here, Role.TAKEOVER) or not (has_lease or ability.has_role(unit, here, Role.SERVING)):
        return Debt()
    if not debt.lender:
        return debt if now < debt.hands_back_until else Debt()
    lender = reports.others.get(debt.lender)
    if lender is not None:
        would_have_left = not ability.takes_part(unit, lender) or ability.has_any_role(unit, lender, ability.UNFIT)
        return Debt() if would_have_left else Debt(debt.lender)
    lost_at = min(debt.lost_at, now + GRACE)
    may_offer = reports.peers == 1 or not unit.preempts  # else the lender preempts, and no third director gets them
    if now >= lost_at and may_offer and not here.failed.isdisjoint(unit.services):
        return Debt(hands_back_until=now + HAND_BACK_TIME)
    return replace(debt, lost_at=lost_at)
