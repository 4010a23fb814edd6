# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns the decision for a sync group (reasons.py) into the events of planned.py. Nothing else makes them. Pure.

A step compares what the routers have with what they should have, so it can be repeated at any time.
"""

from __future__ import annotations

import enum
import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Callable

from .events import Event, PlannedEnd, PlannedTakeOver, PlannedYield
from .planned import BRIEF, INSISTING, LOWEST_PRIORITY, TAKEOVER
from .reasons import Decision, Decline, Offer, Reason
from .router import Router, State

FIRST_OFFER = 1.5
"""Advert intervals before the first offer. A backup has to hear priority 1 first, or it cannot decline."""
OFFER_INTERVAL = 10.0
"""Seconds from an offer that nobody took to the next one, and between two claims."""
POLL_INTERVAL = 0.1
"""Seconds between two steps during an offer, and while a claim waits."""


class Phase(enum.Enum):
    """What the group does."""

    INACTIVE = "a member is in INIT or FAULT"
    FOLLOWING = "it is backup"
    SERVING = "it is master"
    OFFERING = "it is master, and has sent priority 0"


class Aim(enum.Enum):
    """What its reasons want."""

    ELECT = "the priorities decide"
    CLAIM = "take the VIPs from the director that has granted a lease, or whose offer was declined"
    OFFER = "give them to any backup"


@dataclass(frozen=True)
class Timers:
    """The state of one group. Times are those of the caller's clock."""

    asked_at: float = math.inf
    """When a single full offer is due that a feature has asked for."""
    offer_at: float = math.inf
    """When the next repeated offer is due."""
    offer: Offer = Offer.NONE
    """The kind that `offer_at` was set for."""
    claim_at: float = -math.inf
    """Before this, no claim is repeated against a master with a higher priority, which would take the VIPs back."""
    wake_at: float = math.inf


@dataclass(frozen=True)
class View:
    """The input of a step."""

    routers: Sequence[Router]
    decision: Decision
    interval: float
    """The advert interval that the first offer counts with."""
    claims: bool = False
    """Whether the director that has granted the lease is master."""
    declined: Decline = Decline.NONE
    """If the master still has priority 1, and this group has declined its offer: the least that declines it."""
    at_once: str = ""
    """Why the VIPs move now if the new priority says so; '' leaves that to VRRP's timers."""


Step = tuple[Timers, tuple[Event, ...]]


def step(timers: Timers, view: View, now: float) -> Step:
    """Return the next state, and the events for the group. Its routers have `Decision.own` already."""
    phase = _find_phase(view.routers)
    if not _is_lowered(view.decision):
        timers = replace(timers, asked_at=math.inf)
    if now >= timers.asked_at and phase in (Phase.SERVING, Phase.OFFERING):
        offer = _make_full_offer(view.decision)
        return Timers(math.inf, now + OFFER_INTERVAL, view.decision.offer, wake_at=now + POLL_INTERVAL), (offer,)
    after, events = TABLE[phase, _find_aim(view)](timers, view, now)
    if now < timers.claim_at:
        after = replace(after, claim_at=max(after.claim_at, timers.claim_at))
    return after, (*_align_priority(phase, view), *events)


def _make_full_offer(decision: Decision) -> Event:
    """A master that would decline such an offer itself lets the backups decline it, also one that has just started."""
    if decision.offer is Offer.INSISTENT:
        return PlannedYield(notice=INSISTING)
    return PlannedYield(notice=0 if decision.declines is Decline.NONE else LOWEST_PRIORITY)


def _is_lowered(decision: Decision) -> bool:
    return (decision.planned or decision.own) == LOWEST_PRIORITY and bool(decision.reasons)


def _find_phase(routers: Sequence[Router]) -> Phase:
    states = {router.state for router in routers}
    if any(router.farewells is not None for router in routers):
        return Phase.OFFERING
    if State.MASTER in states:
        return Phase.SERVING
    return Phase.FOLLOWING if states == {State.BACKUP} else Phase.INACTIVE


def _find_aim(view: View) -> Aim:
    """A backup that has become fit since it declined an offer takes the VIPs now: the next offer may be 10 s away."""
    if view.decision.offer is not Offer.NONE:
        return Aim.OFFER
    if view.claims and Reason.SERVES_MORE in view.decision.reasons and not _is_lowered(view.decision):
        return Aim.CLAIM
    if view.declined > view.decision.declines and not view.decision.reasons and view.decision.own > LOWEST_PRIORITY:
        return Aim.CLAIM
    return Aim.ELECT


def _align_priority(phase: Phase, view: View) -> tuple[Event, ...]:
    """Give the routers the planned priority of the decision. A full offer changes it too."""
    wanted = view.decision.planned
    is_aligned = all(router.planned == wanted for router in view.routers)
    if wanted == TAKEOVER:
        return () if is_aligned and not view.at_once else (PlannedTakeOver(),)
    if is_aligned:
        return ()
    if wanted == LOWEST_PRIORITY:
        return (PlannedYield(offers=False),)
    if phase is Phase.OFFERING and _is_lowered(view.decision):
        return ()
    if view.at_once and not view.decision.reasons:
        return (PlannedEnd(reason=view.at_once),)
    return (PlannedEnd(waiting=True),)


def _rest(_timers: Timers, _view: View, _now: float) -> Step:
    return Timers(), ()


def _claim(timers: Timers, view: View, now: float) -> Step:
    due = max(router.not_before for router in view.routers)
    if now < due:
        return Timers(wake_at=due), ()
    if now < timers.claim_at and any(router.master_priority >= router.priority for router in view.routers):
        return Timers(wake_at=now + POLL_INTERVAL), ()
    return Timers(claim_at=now + OFFER_INTERVAL), (PlannedTakeOver(is_claim=True),)


def _serve(timers: Timers, view: View, _now: float) -> Step:
    return Timers(asked_at=timers.asked_at, wake_at=timers.asked_at), _withdraw_offer(timers, view)


def _withdraw_offer(timers: Timers, view: View) -> tuple[Event, ...]:
    """A master that has recovered says so at once. Otherwise a backup that recovers just after it would take over."""
    has_recovered = timers.offer >= Offer.FULL and view.decision.offer < timers.offer
    return (PlannedEnd(waiting=True, withdraws=True),) if has_recovered and view.decision.planned is None else ()


def _offer(timers: Timers, view: View, now: float) -> Step:
    kind, due = view.decision.offer, timers.offer_at
    if kind > timers.offer:
        due = min(due, now + FIRST_OFFER * view.interval)
    if now < due:
        return Timers(timers.asked_at, due, kind, wake_at=min(due, timers.asked_at)), ()
    after = Timers(timers.asked_at, now + OFFER_INTERVAL, kind, wake_at=now + POLL_INTERVAL)
    return after, (PlannedYield(is_brief=True) if kind is Offer.BRIEF else _make_full_offer(view.decision),)


def _await_end(timers: Timers, view: View, now: float) -> Step:
    if any(router.farewells not in (None, BRIEF) for router in view.routers):
        if withdrawal := _withdraw_offer(timers, view):
            return Timers(wake_at=now + POLL_INTERVAL), withdrawal
        timers = replace(timers, offer_at=now + OFFER_INTERVAL, offer=view.decision.offer)
    return replace(timers, wake_at=now + POLL_INTERVAL), ()


TABLE: Mapping[tuple[Phase, Aim], Callable[[Timers, View, float], Step]] = {
    (Phase.INACTIVE, Aim.ELECT): _rest,
    (Phase.INACTIVE, Aim.CLAIM): _rest,
    (Phase.INACTIVE, Aim.OFFER): _rest,
    (Phase.FOLLOWING, Aim.ELECT): _rest,
    (Phase.FOLLOWING, Aim.CLAIM): _claim,
    (Phase.FOLLOWING, Aim.OFFER): _rest,
    (Phase.SERVING, Aim.ELECT): _serve,
    (Phase.SERVING, Aim.CLAIM): _rest,
    (Phase.SERVING, Aim.OFFER): _offer,
    (Phase.OFFERING, Aim.ELECT): _await_end,
    (Phase.OFFERING, Aim.CLAIM): _await_end,
    (Phase.OFFERING, Aim.OFFER): _await_end,
}
