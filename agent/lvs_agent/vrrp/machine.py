# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The VRRP state machine: one complete table for RFC 9568 section 6.4 and RFC 3768 section 6.4.

`step(router, event, now)` gives the next router and the effects, to be executed in order. Pure: no clock, no socket;
`router.wake_at` gives the time for TimerExpired. The versions differ only in Skew_Time, in whose interval counts, and
in the answer to adverts of lower priority. planned.py handles the operator's requests. Long because the table and its
functions are read together.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from typing import Any, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import format_causes

from . import planned
from .events import (
    AdvertReceived,
    Announce,
    ConfigChanged,
    Effect,
    Effects,
    Event,
    FaultCleared,
    FaultRaised,
    Notice,
    Notify,
    Paused,
    PriorityChanged,
    RemoveAddresses,
    Resume,
    SendAdvert,
    SetAddresses,
    Shutdown,
    Startup,
    StepDown,
    TakeOver,
    TimerExpired,
    WantMaster,
)
from .router import OWNER, Router, State, active_down_interval, replace, skew_time
from .transitions import backup as _backup
from .transitions import fault as _fault
from .transitions import inactive as _resting
from .transitions import leave_master as _left
from .transitions import master as _master

Step = tuple[Router, Effects]
FAREWELL_TIME = 0.1
"""Seconds after a preemption in which an advert of the old master is its last one, and no sign of a split brain."""


def step(router: Router, event: Event, now: float) -> Step:
    """Apply one event. A router changes only by this function."""
    if isinstance(event, (PriorityChanged, ConfigChanged)):
        router = replace(router, own=event.priority)
        if router.planned is not None:  # used when the operator's request is over
            if isinstance(event, PriorityChanged):
                return router, ()
            event = ConfigChanged(event.settings, router.planned)
    return TABLE[router.state, type(event)](router, event, now)


def _ignore(router: Router, _event: Event, _now: float) -> Step:
    return router, ()


def _take_over(router: Router, now: float, reason: str) -> Step:
    settings, preempts = router.settings, now < router.lower_until
    if preempts and settings.linked:
        return planned.become_master(router, now, reason, None)
    router = _master(router, now, reason)
    if preempts:
        router = replace(router, assert_at=now + min(FAREWELL_TIME, settings.advert_int / 2))
    # RFC 9568 6.4.1 and 6.4.2: ADVERTISEMENT, then gratuitous ARP or NA per address, Adver_Timer, {Active}
    return router, (
        SendAdvert(router.priority),
        SetAddresses(settings.addresses),
        Announce(settings.addresses, settings.garp_master_repeat),
        Notify(Notice.MASTER, router.priority),
    )


# {Initialize}, RFC 9568 6.4.1


def _init_startup(router: Router, event: Startup, now: float) -> Step:
    settings = router.settings
    router = replace(router, not_before=now + event.delay)
    # a killed process may have left addresses that another master has now
    clean = RemoveAddresses(settings.addresses)
    if router.faults:
        router = _fault(router, now)
        return router, (clean,) if router.undecided else (clean, Notify(Notice.FAULT, router.priority))
    owner = router.priority == OWNER
    if owner and not settings.sync and not event.delay:
        return _take_over(router, now, "owner")
    router = _backup(router, now, "startup")
    wait = active_down_interval(router)
    if owner:
        wait = 0.0
    elif settings.start_master:  # as in keepalived: one interval and the smallest skew, to detect a present master
        wait = settings.advert_int + (1 if settings.version == 2 else settings.advert_int) / 256
    router = replace(router, deadline=router.not_before + wait)
    return router, (clean, Notify(Notice.BACKUP, router.priority))


def _init_resume(router: Router, _event: Resume, now: float) -> Step:
    if router.faults:
        return _init_startup(router, Startup(), now)
    settings = router.settings
    return _master(router, now, "resumed"), (  # no Notify: the state has not changed for others
        SendAdvert(router.priority),
        SetAddresses(settings.addresses),
        Announce(settings.addresses, settings.garp_master_repeat),
    )


def _inactive_fault_raised(router: Router, event: FaultRaised, _now: float) -> Step:
    return replace(router, faults=router.faults | {event.cause}), ()


def _init_fault_cleared(router: Router, event: FaultCleared, _now: float) -> Step:
    return replace(router, faults=router.faults - {event.cause}), ()


def _inactive_priority(router: Router, event: PriorityChanged, _now: float) -> Step:
    return replace(router, priority=event.priority), ()


def _inactive_config(router: Router, event: ConfigChanged, _now: float) -> Step:
    interval = event.settings.advert_int
    return replace(router, settings=event.settings, priority=event.priority, active_adver_interval=interval), ()


# {Backup}, RFC 9568 6.4.2


def _backup_timer(router: Router, _event: TimerExpired, now: float) -> Step:
    if router.deadline is None or now < router.deadline:
        return router, ()
    if router.settings.sync:  # as in keepalived: the other members' timers need time to expire too
        candidate = replace(router, wants_master=True, deadline=now + active_down_interval(router))
        return candidate, (WantMaster(),)
    return _take_over(router, now, "down timer expired")


def _backup_advert(router: Router, event: AdvertReceived, now: float) -> Step:
    settings = router.settings
    if now < router.not_before:
        return router, ()
    if event.priority == 0:
        deadline = now + event.skew_scale * skew_time(router)
        return replace(router, deadline=deadline, lower_until=-math.inf, lost_master=False), ()
    lower = event.priority < router.priority
    delayed = settings.preempt_delay > 0 and (router.preempt_at is None or now < router.preempt_at)
    # RFC 9568 6.1 Preempt_Mode: the owner always preempts
    if lower and not delayed and (settings.preempt or router.priority == OWNER):
        return replace(router, lower_until=now + 2 * event.interval, lost_master=False), ()
    if not lower or settings.preempt_delay <= 0:
        preempt_at = None
    else:
        preempt_at = now + settings.preempt_delay if router.preempt_at is None else router.preempt_at
    router = _record_master(router, event)
    deadline = now + active_down_interval(router) + (event.skew_scale - 1) * skew_time(router)
    router = replace(
        router, wants_master=False, preempt_at=preempt_at, deadline=deadline, lost_master=True, has_listened_again=False
    )
    return router, ()


def _backup_paused(router: Router, _event: Paused, now: float) -> Step:
    """A host that wakes from a snapshot has heard no advert, although the master may have sent all of them.

    So it listens for the next one. It does that only once, because a host that stalls again and again must still
    replace a dead master.
    """
    heard_by = now + router.active_adver_interval + skew_time(router)
    if router.has_listened_again or not router.lost_master or router.deadline is None or router.deadline >= heard_by:
        return router, ()
    return replace(router, deadline=heard_by, has_listened_again=True), ()


def _record_master(router: Router, event: AdvertReceived) -> Router:
    # RFC 9568 6.4.2: adopt the master's interval; RFC 3768: packet.parse accepts only our own interval
    interval = event.interval if router.settings.version == 3 else router.settings.advert_int
    if (interval, event.source, event.priority) == (
        router.active_adver_interval,
        router.master,
        router.master_priority,
    ):
        return router
    return replace(router, active_adver_interval=interval, master=event.source, master_priority=event.priority)


def _backup_fault_raised(router: Router, event: FaultRaised, now: float) -> Step:
    router = _fault(replace(router, faults=router.faults | {event.cause}), now)
    return router, (Notify(Notice.FAULT, router.priority),)


def _backup_priority(router: Router, event: PriorityChanged, now: float) -> Step:
    changed = replace(router, priority=event.priority)
    if router.deadline is None or now < router.deadline:  # a timer that has run out does not begin again
        changed = _with_moved_deadline(router, changed)
    return changed, (Notify(Notice.PRIORITY, event.priority),)


def _backup_config(router: Router, event: ConfigChanged, _now: float) -> Step:
    settings = event.settings
    keeps = settings.version == 3 and router.master is not None  # the interval is the master's, not ours
    interval = router.active_adver_interval if keeps else settings.advert_int
    changed = replace(router, settings=settings, priority=event.priority, active_adver_interval=interval)
    return _with_moved_deadline(router, replace(changed, wants_master=False)), ()


def _with_moved_deadline(before: Router, after: Router) -> Router:
    """Move the deadline by the change of Active_Down_Interval; the time already waited still counts."""
    if before.deadline is None:
        return after
    return replace(after, deadline=before.deadline + active_down_interval(after) - active_down_interval(before))


def _backup_take_over(router: Router, _event: TakeOver, now: float) -> Step:
    return _take_over(router, now, "sync group" if router.settings.sync else "asked to take over")


def _backup_step_down(router: Router, _event: StepDown, _now: float) -> Step:
    return replace(router, wants_master=False), ()


# {Active}, RFC 9568 6.4.3


def _master_timer(router: Router, _event: TimerExpired, now: float) -> Step:
    if router.farewells is not None:
        router, announced = _announce(router, now)  # an offer leaves some of their timers running
        has_successor = router.let_go_at is not None
        router, yielded = planned.yielding_timer(router, now)
        return router, yielded if has_successor else (*announced, *yielded)
    settings = router.settings
    effects: list[Effect] = []
    if router.deadline is not None and now >= router.deadline:
        if _blocked_too_long(router, now):
            return _backup(router, now, "held up too long"), _left(router, Notice.BACKUP)
        effects.append(SendAdvert(router.priority))
        # from the deadline, not from now, so that delays do not add up
        following = router.deadline + settings.advert_int
        if _was_silent(router, now):
            # as at a takeover; and again when a master that outranks this one would have been heard
            effects.append(Announce(settings.addresses, settings.garp_master_repeat))
            router = replace(router, garp_master_at=now + 1.5 * settings.advert_int)
        router = replace(router, deadline=following if following > now else now + settings.advert_int)
    router, announcements = _announce(router, now)
    return router, (*effects, *announcements)


def _blocked_too_long(router: Router, now: float) -> bool:
    """timer_expired_backup: whether this MASTER has to step down after a silence."""
    return router.settings.steps_down_if_late and _was_silent(router, now - router.settings.other_skew)


def _was_silent(router: Router, now: float) -> bool:
    """Whether this MASTER sent no advert for so long that another router may have taken over."""
    settings = router.settings
    silence = max(settings.down_timer_adverts - 1, 0.5) * settings.advert_int
    return router.deadline is not None and now - router.deadline >= silence


def _announce(router: Router, now: float) -> tuple[Router, Effects]:
    settings = router.settings
    effects: tuple[Effect, ...] = ()
    if router.garp_master_at is not None and now >= router.garp_master_at:
        effects += (Announce(settings.addresses, settings.garp_master_repeat),)
        router = replace(router, garp_master_at=None)
    if router.garp_lower_prio_at is not None and now >= router.garp_lower_prio_at:
        effects += (Announce(settings.addresses, settings.garp_lower_prio_repeat),)
        router = replace(router, garp_lower_prio_at=None)
    if router.settle_at is not None and now >= router.settle_at:
        effects += (Announce(settings.addresses, 1),)
        router = replace(router, settle_at=None)
    if router.garp_refresh_at is not None and now >= router.garp_refresh_at:
        effects += (Announce(settings.addresses, settings.garp_master_refresh_repeat),)
        router = replace(router, garp_refresh_at=now + settings.garp_master_refresh)
    if router.garp_extra_at is not None and now >= router.garp_extra_at:
        effects += (Announce(settings.garp_extra_addresses, 1),)
        router = replace(router, garp_extra_at=now + settings.garp_extra)
    return router, effects


def _master_advert(router: Router, event: AdvertReceived, now: float) -> Step:
    if router.farewells is not None:
        return planned.yielding_advert(_record_master(router, event) if event.priority else router, event, now), ()
    settings = router.settings
    # at most two answers per interval, so that a flood of forged adverts is not amplified
    may_answer = router.assert_at is None or now >= router.assert_at
    if event.priority == 0:
        if not may_answer:
            return router, ()
        answered = replace(router, deadline=now + settings.advert_int, assert_at=now + settings.advert_int / 2)
        return answered, (SendAdvert(router.priority),)
    if _blocked_too_long(router, now):
        left = _backup(_record_master(router, event), now, "held up too long")
        return left, _left(router, Notice.BACKUP)
    own_rank, sender_rank = (router.priority, settings.source), (event.priority, event.source)
    if sender_rank > own_rank:  # packed addresses compare as unsigned numbers in network order
        router = _record_master(router, event)
        left = _backup(router, now, f"advert with {_rank(event, router)}")
        # after a partition the winner announces its addresses only if it hears that there was another master
        answers = settings.higher_prio_send_advert or router.lost_master
        farewell: Effects = (SendAdvert(router.priority),) if answers else ()
        return left, (*farewell, *_left(router, Notice.BACKUP))
    if sender_rank == own_rank or not may_answer:
        return router, ()
    # RFC 9568 6.4.3: discard, and send an advert at once; RFC 3768 6.4.3: discard. Both: announce the addresses, as
    # ARP caches may have the other router's MAC after a split brain
    answer: Effects = (SendAdvert(router.priority),)
    if settings.version == 2 or settings.lower_prio_no_advert:
        answer = ()
    repeat, delay = settings.garp_lower_prio_repeat, settings.garp_lower_prio_delay
    garps: Effects = (Announce(settings.addresses, repeat),) if repeat else ()
    router = replace(
        router,
        assert_at=now + settings.advert_int / 2,
        garp_lower_prio_at=now + delay if repeat and delay else None,
    )
    return router, (*answer, *garps, Notify(Notice.MASTER_RX_LOWER_PRI, router.priority))


def _rank(event: AdvertReceived, router: Router) -> str:
    return "higher priority" if event.priority > router.priority else "equal priority and higher address"


def _master_fault_raised(router: Router, event: FaultRaised, now: float) -> Step:
    # as in keepalived: priority 0, so that the next master need not wait for its down timer; lost if the link is down
    router = _fault(replace(router, faults=router.faults | {event.cause}), now)
    return router, (*planned.resign(router), *_left(router, Notice.FAULT))


def _master_priority(router: Router, event: PriorityChanged, _now: float) -> Step:
    changed = replace(router, priority=event.priority, master_priority=event.priority)
    return changed, (Notify(Notice.PRIORITY, event.priority),)


def _master_config(router: Router, event: ConfigChanged, now: float) -> Step:
    old, new = router.settings, event.settings
    removed = tuple(address for address in old.addresses if address not in new.addresses)
    added = tuple(address for address in new.addresses if address not in old.addresses)
    router = replace(
        router,
        settings=new,
        priority=event.priority,
        farewells=None,
        let_go_at=None,
        active_adver_interval=new.advert_int,
        deadline=now + new.advert_int,
        master=new.source,
        master_priority=event.priority,
        garp_refresh_at=_periodic(router.garp_refresh_at, old.garp_master_refresh, new.garp_master_refresh, now),
        garp_extra_at=_periodic(router.garp_extra_at, old.garp_extra, new.garp_extra, now),
    )
    effects: Effects = (SendAdvert(event.priority),)
    if removed:
        effects += (RemoveAddresses(removed),)
    if removed or added:  # with an address the kernel also removes the routes that need it, and its secondary addresses
        effects += (SetAddresses(new.addresses if removed else added),)
    if added:
        effects += (Announce(added, new.garp_master_repeat),)
    return router, effects


def _periodic(due: float | None, old: float, new: float, now: float) -> float | None:
    """When a periodic announcement is due after a reload that may have changed its period."""
    if old == new:
        return due
    return now + new if new else None


def _master_step_down(router: Router, _event: StepDown, now: float) -> Step:
    return _backup(router, now, "sync group"), _left(router, Notice.BACKUP)


# FAULT, keepalived's


def _fault_cleared(router: Router, event: FaultCleared, now: float) -> Step:
    settings = router.settings
    router = replace(router, faults=router.faults - {event.cause}, active_adver_interval=settings.advert_int)
    if router.faults:
        return replace(router, reason=format_causes(router.faults)), ()
    reason = event.cause.describe_end()
    if router.priority == OWNER and not settings.sync and now >= router.not_before:
        return _take_over(router, now, reason)
    return _backup(router, now, reason), (Notify(Notice.BACKUP, router.priority),)


def _fault_raised(router: Router, event: FaultRaised, _now: float) -> Step:
    faults = router.faults | {event.cause}
    after = replace(router, faults=faults, reason=format_causes(faults))
    # as in keepalived: a failed first run is notified, the unknown state before it is not
    if (router.undecided or router.silent_fault) and not event.cause.is_pending:
        return replace(after, silent_fault=False), (Notify(Notice.FAULT, router.priority),)
    return after, ()


# Shutdown in any state


def _shutdown(router: Router, _event: Shutdown, now: float) -> Step:
    # RFC 9568 6.4.2: nothing is sent
    return _resting(router, State.INIT, now, "shutdown"), (Notify(Notice.STOP, router.priority),)


def _master_shutdown(router: Router, _event: Shutdown, now: float) -> Step:
    # RFC 9568 6.4.3: an ADVERTISEMENT with priority 0
    return _resting(router, State.INIT, now, "shutdown"), (*planned.resign(router), *_left(router, Notice.STOP))


TABLE: Mapping[tuple[State, type[Event]], Callable[[Router, Any, float], Step]] = {
    (State.INIT, Startup): _init_startup,
    (State.INIT, Resume): _init_resume,
    (State.INIT, Shutdown): _ignore,
    (State.INIT, TimerExpired): _ignore,
    (State.INIT, AdvertReceived): _ignore,
    (State.INIT, FaultRaised): _inactive_fault_raised,
    (State.INIT, FaultCleared): _init_fault_cleared,
    (State.INIT, PriorityChanged): _inactive_priority,
    (State.INIT, ConfigChanged): _inactive_config,
    (State.INIT, Paused): _ignore,
    (State.INIT, TakeOver): _ignore,
    (State.INIT, StepDown): _ignore,
    (State.BACKUP, Startup): _ignore,
    (State.BACKUP, Resume): _ignore,
    (State.BACKUP, Shutdown): _shutdown,
    (State.BACKUP, TimerExpired): _backup_timer,
    (State.BACKUP, AdvertReceived): _backup_advert,
    (State.BACKUP, FaultRaised): _backup_fault_raised,
    (State.BACKUP, FaultCleared): _ignore,
    (State.BACKUP, PriorityChanged): _backup_priority,
    (State.BACKUP, ConfigChanged): _backup_config,
    (State.BACKUP, Paused): _backup_paused,
    (State.BACKUP, TakeOver): _backup_take_over,
    (State.BACKUP, StepDown): _backup_step_down,
    (State.MASTER, Startup): _ignore,
    (State.MASTER, Resume): _ignore,
    (State.MASTER, Shutdown): _master_shutdown,
    (State.MASTER, TimerExpired): _master_timer,
    (State.MASTER, AdvertReceived): _master_advert,
    (State.MASTER, FaultRaised): _master_fault_raised,
    (State.MASTER, FaultCleared): _ignore,
    (State.MASTER, PriorityChanged): _master_priority,
    (State.MASTER, ConfigChanged): _master_config,
    (State.MASTER, Paused): _ignore,  # its late timer tells it more
    (State.MASTER, TakeOver): _ignore,
    (State.MASTER, StepDown): _master_step_down,
    (State.FAULT, Startup): _ignore,
    (State.FAULT, Resume): _ignore,
    (State.FAULT, Shutdown): _shutdown,
    (State.FAULT, TimerExpired): _ignore,
    (State.FAULT, AdvertReceived): _ignore,
    (State.FAULT, FaultRaised): _fault_raised,
    (State.FAULT, FaultCleared): _fault_cleared,
    (State.FAULT, PriorityChanged): _inactive_priority,
    (State.FAULT, ConfigChanged): _inactive_config,
    (State.FAULT, Paused): _ignore,
    (State.FAULT, TakeOver): _ignore,
    (State.FAULT, StepDown): _ignore,
    **planned.TABLE,
}
