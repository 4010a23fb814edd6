# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Enters the states of a virtual router: sets and clears the timers. Pure."""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import format_causes

from .events import Effects, Notice, Notify, RemoveAddresses
from .router import Router, State, active_down_interval, replace


def inactive(router: Router, state: State, now: float, reason: str) -> Router:
    """Enter a state with all timers cleared: INIT, FAULT, or BACKUP before its deadline is set."""
    return replace(
        router,
        state=state,
        deadline=None,
        garp_master_at=None,
        garp_refresh_at=None,
        garp_lower_prio_at=None,
        garp_extra_at=None,
        preempt_at=None,
        assert_at=None,
        wants_master=False,
        taken_from=None,
        farewells=None,
        let_go_at=None,
        settle_at=None,
        silent_fault=False,
        lost_master=router.lost_master and state is State.MASTER,
        since=now,
        reason=reason,
    )


def backup(router: Router, now: float, reason: str) -> Router:
    """Enter BACKUP with a full Active_Down_Interval, which begins after the startup delay."""
    router = inactive(router, State.BACKUP, now, reason)
    return replace(router, deadline=max(now, router.not_before) + active_down_interval(router))


def master(router: Router, now: float, reason: str) -> Router:
    """Enter MASTER, with the first advert just sent."""
    settings = router.settings
    delay, refresh = settings.garp_master_delay, settings.garp_master_refresh
    return replace(
        inactive(router, State.MASTER, now, reason),
        active_adver_interval=settings.advert_int,
        deadline=now + settings.advert_int,
        garp_master_at=now + delay if delay else None,
        garp_refresh_at=now + delay + refresh if refresh else None,
        garp_extra_at=now + settings.garp_extra if settings.garp_extra else None,
        master=settings.source,
        master_priority=router.priority,
    )


def fault(router: Router, now: float) -> Router:
    """Enter FAULT, with all present causes as the reason."""
    return inactive(router, State.FAULT, now, format_causes(router.faults))


def leave_master(router: Router, notice: Notice) -> Effects:
    """The effects when a master leaves its state: remove the addresses, then notify."""
    return RemoveAddresses(router.settings.addresses), Notify(notice, router.priority)
