# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Switches the mastership on an operator's request, make before break, using only normal adverts. Pure.

Takeover: the backup sets and announces the addresses while the master still has them, and only then sends adverts with
priority 254, at which any master yields. Yield: the master sends priority 0, after which any backup takes over within
its skew time, even with nopreempt. It keeps the addresses until the new master's first advert; if there is none it
stays MASTER. Both last until PlannedEnd; then the file's priority applies again. Not possible for the address owner,
whose addresses are this host's own.

A master with the lowest priority can make a brief offer: one advert with priority 0, and a normal one before the skew
time of priority 1 is over. So a backup with nopreempt takes over, unless it has the lowest priority too.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Callable

from . import transitions
from .events import (
    AdvertReceived,
    Announce,
    Effects,
    Event,
    Notice,
    Notify,
    PlannedEnd,
    PlannedTakeOver,
    PlannedYield,
    SendAdvert,
    SetAddresses,
)
from .router import OWNER, Router, State, active_down_interval, replace, skew_time

Step = tuple[Router, Effects]

TAKEOVER, LOWEST_PRIORITY = 254, 1
"""The priorities after a takeover and after a yield: the highest and lowest possible ones."""
INSISTING = LOWEST_PRIORITY + 1
"""The priority of the advert before an insistent offer. A failing backup declines only after a lower one."""
ANNOUNCE_LEAD = 0.02
"""Seconds between our announcements and the advert at which the old master yields, so that packets on their way to it
still arrive."""
LINGER_TIME = 0.05
"""Seconds that a master keeps its addresses after the new one's first advert, which is sent before its addresses are
set."""
REANNOUNCE_DELAY = 0.1
"""Seconds after which a new master repeats its announcements, to correct ARP answers from the time with two holders."""
FAREWELLS, GRACE_INTERVALS = 3, 1.5
"""How often a yielding master sends priority 0 (one may be lost) before it stays MASTER, and the advert intervals
between them: more than the longest skew time, which each of them restarts."""
BRIEF = -1
"""The value of `farewells` during a brief offer."""
BRIEF_SHARE = 0.9
"""The length of a brief offer, as a share of the longest skew time. Backups with a priority from 30 are in time."""


def refusal(router: Router, kind: str) -> str:
    """Why a takeover, standby or end is refused, '' if it is accepted."""
    if kind == "end":
        return ""
    if router.settings.priority == OWNER:
        return "priority 255 says that the addresses are this host's own: they cannot move by request"
    if kind == "standby":
        return ""
    if router.state not in (State.BACKUP, State.MASTER):
        return f"it is in {router.state.value}" + (f": {router.reason}" if router.reason else "")
    if router.state is State.BACKUP and _last_advert(router) > (TAKEOVER, router.settings.source):
        description = (
            "is the address owner" if router.master_priority == OWNER else "has priority 254 and a higher address"
        )
        return f"the master {description} and would not step down; ask it to stand by"
    return ""


def _last_advert(router: Router) -> tuple[int, bytes]:
    """The priority and address of the master's last advert; the lowest possible if there was none."""
    return router.master_priority, router.master or b""


def _inactive_take_over(router: Router, _event: PlannedTakeOver, _now: float) -> Step:
    return replace(router, priority=TAKEOVER, planned=TAKEOVER), ()


# Takeover


def _backup_take_over(router: Router, event: PlannedTakeOver, now: float) -> Step:
    if event.is_claim:
        return become_master(router, now, "it serves more", None)
    last_advert = _last_advert(router) if router.master is not None else None
    return become_master(replace(router, planned=TAKEOVER, priority=TAKEOVER), now, "takeover", last_advert)


def become_master(router: Router, now: float, reason: str, taken_from: tuple[int, bytes] | None) -> Step:
    """Become MASTER while the old master still serves."""
    settings = router.settings
    step = transitions.master(router, now, reason)
    step = replace(
        step,
        deadline=now + ANNOUNCE_LEAD,
        settle_at=now + ANNOUNCE_LEAD + REANNOUNCE_DELAY,
        # do not answer the old master's adverts during the switch
        assert_at=now + ANNOUNCE_LEAD + settings.advert_int / 2,
        taken_from=taken_from,
        lost_master=False,
    )
    return step, (
        SetAddresses(settings.addresses),
        Announce(settings.addresses, settings.garp_master_repeat),
        Notify(Notice.MASTER, step.priority),
    )


def _master_take_over(router: Router, _event: PlannedTakeOver, now: float) -> Step:
    raised = replace(router, planned=TAKEOVER, priority=TAKEOVER, master_priority=TAKEOVER)
    raised = replace(raised, farewells=None, let_go_at=None, deadline=now + router.settings.advert_int)
    return raised, (SendAdvert(TAKEOVER),)


# Yield


def _master_yield(router: Router, event: PlannedYield, now: float) -> Step:
    router = replace(router, offer_reason=event.reason)
    if event.is_brief:
        return replace(router, farewells=BRIEF, deadline=now + BRIEF_SHARE * skew_time(router)), (SendAdvert(0),)
    router = replace(router, planned=LOWEST_PRIORITY, priority=LOWEST_PRIORITY)
    is_offered = router.farewells not in (None, BRIEF) and event.notice <= router.offer_notice
    if not event.offers or router.let_go_at is not None or is_offered:
        return router, ()
    return _yield(router, now, event.notice)


def _yield(router: Router, now: float, notice: int = 0) -> Step:
    return _send_farewell(replace(_stop_announcing(router), offer_notice=notice), 1, now)


def _send_farewell(router: Router, number: int, now: float) -> Step:
    router = replace(router, farewells=number, deadline=now + GRACE_INTERVALS * router.settings.advert_int)
    return router, (SendAdvert(router.offer_notice), SendAdvert(0)) if router.offer_notice else (SendAdvert(0),)


def resign(router: Router) -> Effects:
    """Return the last adverts of a master that leaves in any case. The last resort insists, or backups might wait."""
    is_last_resort = router.priority == LOWEST_PRIORITY and router.settings.priority != LOWEST_PRIORITY
    return (SendAdvert(INSISTING), SendAdvert(0)) if is_last_resort else (SendAdvert(0),)


def _stop_announcing(router: Router) -> Router:
    return replace(router, garp_master_at=None, garp_refresh_at=None, garp_lower_prio_at=None, settle_at=None)


def longest_standby(router: Router) -> float:
    """The longest time in seconds until a standby has succeeded or failed."""
    return FAREWELLS * GRACE_INTERVALS * router.settings.advert_int + LINGER_TIME


def yielding_advert(router: Router, event: AdvertReceived, now: float) -> Router:
    """Handle an advert at a yielding master: any but one with priority 0 comes from the new master."""
    if event.priority == 0 or router.let_go_at is not None:
        return router
    if router.farewells == BRIEF and event.priority == LOWEST_PRIORITY:
        return router
    return replace(_stop_announcing(router), let_go_at=now + LINGER_TIME, deadline=None)


def yielding_timer(router: Router, now: float) -> Step:
    """Remove the addresses once the new master had time to set them. If there is none, retry or stay MASTER."""
    settings = router.settings
    if router.let_go_at is not None:
        if now < router.let_go_at:
            return router, ()
        reason = "handed back" if router.planned is None and router.farewells != BRIEF else router.offer_reason
        return transitions.backup(router, now, reason), transitions.leave_master(router, Notice.BACKUP)
    if router.deadline is None or now < router.deadline or router.farewells is None:
        return router, ()
    if router.farewells == BRIEF:
        stays = replace(router, farewells=None, master=settings.source, master_priority=router.priority)
        return replace(stays, deadline=now + settings.advert_int), (SendAdvert(router.priority),)
    if router.farewells < FAREWELLS:
        return _send_farewell(router, router.farewells + 1, now)
    return _end_offer(router, now)


def _end_offer(router: Router, now: float) -> Step:
    settings = router.settings
    stays = replace(router, farewells=None, planned=None, priority=router.own, master_priority=router.own)
    refresh = now + settings.garp_master_refresh if settings.garp_master_refresh else None
    stays = replace(stays, deadline=now + settings.advert_int, garp_refresh_at=refresh, reason="nobody took over")
    return stays, (SendAdvert(stays.priority), Announce(settings.addresses, 1))


def _backup_yield(router: Router, _event: PlannedYield, _now: float) -> Step:
    return _with_priority(router, LOWEST_PRIORITY, LOWEST_PRIORITY), ()


def _with_priority(router: Router, priority: int, planned: int | None) -> Router:
    """Change the priority in BACKUP, and move the deadline accordingly."""
    after = replace(router, priority=priority, planned=planned)
    if router.deadline is None:
        return after
    return replace(after, deadline=router.deadline + active_down_interval(after) - active_down_interval(router))


def _inactive_yield(router: Router, _event: PlannedYield, _now: float) -> Step:
    return replace(router, priority=LOWEST_PRIORITY, planned=LOWEST_PRIORITY), ()


# The end of a request


def _inactive_end(router: Router, _event: PlannedEnd, _now: float) -> Step:
    return replace(router, priority=router.own, planned=None), ()


def _backup_end(router: Router, event: PlannedEnd, now: float) -> Step:
    if router.planned is None:
        return router, ()
    after = _with_priority(router, router.own, None)
    preempts = after.settings.preempt and after.priority > router.master_priority
    # take over again without waiting for a down interval, but only if the configuration would preempt
    if not event.waiting and router.master is not None and preempts:
        return become_master(after, now, event.reason, None)
    return after, ()


def _master_end(router: Router, event: PlannedEnd, now: float) -> Step:
    if event.withdraws and router.let_go_at is None:
        return (router, (SendAdvert(router.priority),)) if router.farewells is None else _end_offer(router, now)
    if router.planned is None:
        return router, ()
    after = replace(router, priority=router.own, planned=None, master_priority=router.own)
    replaced_master = router.taken_from
    # return it to the former master if that would preempt, without a time in which no router has the addresses
    if (
        replaced_master is not None
        and not event.waiting
        and after.settings.preempt
        and replaced_master > (after.priority, after.settings.source)
    ):
        return _yield(after, now)
    return replace(after, taken_from=None), ()


TABLE: Mapping[tuple[State, type[Event]], Callable[[Router, Any, float], Step]] = {
    (State.INIT, PlannedTakeOver): _inactive_take_over,
    (State.INIT, PlannedYield): _inactive_yield,
    (State.INIT, PlannedEnd): _inactive_end,
    (State.BACKUP, PlannedTakeOver): _backup_take_over,
    (State.BACKUP, PlannedYield): _backup_yield,
    (State.BACKUP, PlannedEnd): _backup_end,
    (State.MASTER, PlannedTakeOver): _master_take_over,
    (State.MASTER, PlannedYield): _master_yield,
    (State.MASTER, PlannedEnd): _master_end,
    (State.FAULT, PlannedTakeOver): _inactive_take_over,
    (State.FAULT, PlannedYield): _inactive_yield,
    (State.FAULT, PlannedEnd): _inactive_end,
}
