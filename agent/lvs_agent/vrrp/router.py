# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Types for a virtual router: settings, state, and the intervals of RFC 9568 6.1 and RFC 3768 6.1.

machine.py defines how they change. Times are in seconds of any monotonic clock.
"""

from __future__ import annotations

import enum
import math
from collections.abc import Hashable
from dataclasses import dataclass
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    # pylint: disable-next=useless-import-alias
    from dataclasses import replace as replace  # noqa: PLC0414 - for the other modules of this package

    from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import Cause

LEAD = 0.0005
"""Seconds before the end of a backup's timer at which it wakes up to compute the takeover (group.rehearse)."""
OWNER = 255  # RFC 9568 5.2.4: the priority of the address owner


class State(enum.Enum):
    """keepalived's names; INIT, BACKUP and MASTER are the RFC's Initialize, Backup and Active.

    FAULT is keepalived's own: the router cannot or must not take part, and sends nothing.
    """

    INIT = "INIT"
    BACKUP = "BACKUP"
    MASTER = "MASTER"
    FAULT = "FAULT"

    __hash__ = object.__hash__  # that of Enum is written in Python, and each event looks up a state in the table


@dataclass(frozen=True)
class Settings:
    """The settings of a virtual router; the defaults are keepalived's.

    Times are in seconds. `source` is our packed primary address. `addresses` are opaque to this package: only compared,
    and returned in effects. `start_master` is keepalived's `state MASTER`: the first wait is one interval, not three.
    `sync`: a sync group decides when this router may become MASTER. `garp_extra_addresses` are announced every
    `garp_extra` seconds. `steps_down_if_late`: a MASTER that was blocked so long that another may be master becomes
    BACKUP; `other_skew` is the shortest skew time of the others, if the file gives their priority. `linked`: the file
    names other directors that run the agent, so a preemption is make before break.
    """

    name: str
    version: int
    vrid: int
    priority: int
    advert_int: float
    source: bytes
    addresses: tuple[Hashable, ...]
    preempt: bool = True
    preempt_delay: float = 0.0
    start_master: bool = False
    sync: bool = False
    down_timer_adverts: int = 3
    lower_prio_no_advert: bool = False
    higher_prio_send_advert: bool = False
    garp_master_repeat: int = 5
    garp_master_delay: float = 5.0
    garp_master_refresh: float = 0.0
    garp_master_refresh_repeat: int = 1
    garp_lower_prio_repeat: int = 5
    garp_lower_prio_delay: float = 5.0
    garp_extra: float = 0.0
    garp_extra_addresses: tuple[Hashable, ...] = ()
    steps_down_if_late: bool = False
    other_skew: float = 0.0
    linked: bool = False
    syncs_connections: bool = False
    """Whether the file has virtual servers and lvs_sync_daemon."""


@dataclass(frozen=True)
class Router:
    """The complete state of one virtual router. Every `*_at` is a time on the caller's clock, None if not running.

    `deadline` is the RFC's one timer: Adver_Timer in MASTER, Active_Down_Timer in BACKUP. `faults` are the causes of
    FAULT. `master` (packed) and `master_priority` are from the master's last advert. `not_before`: until then adverts
    are ignored and it does not become MASTER (vrrp_startup_delay). `assert_at`: until then adverts of lower priority
    are not answered at once. `priority` is the one in force; `own` the one without an operator's request, `planned` the
    one by that request. The others are for planned.py: `taken_from` is the priority and address of the master that a
    planned takeover replaced, `farewells` how often a yielding master has sent priority 0 (None: it does not yield),
    `let_go_at` when it removes its addresses because the new master has them, `settle_at` when the new master repeats
    its announcements. `lower_until`: until then a master with a lower priority counts as serving.
    `silent_fault`: it started in FAULT because of its sync group, and that was not notified. `lost_master`: the last
    master fell silent without giving up, so it may still serve behind a partition. `offer_notice`, `offer_reason`: as
    in PlannedYield, for the present offer. `has_listened_again`: it has waited longer for that master, after a pause.
    """

    settings: Settings
    state: State = State.INIT
    priority: int = 0
    active_adver_interval: float = 0.0
    deadline: float | None = None
    garp_master_at: float | None = None
    garp_refresh_at: float | None = None
    garp_lower_prio_at: float | None = None
    garp_extra_at: float | None = None
    preempt_at: float | None = None
    assert_at: float | None = None
    not_before: float = -math.inf
    wants_master: bool = False
    faults: frozenset[Cause] = frozenset()
    master: bytes | None = None
    master_priority: int = 0
    since: float = 0.0
    reason: str = ""
    own: int = 0
    planned: int | None = None
    taken_from: tuple[int, bytes] | None = None
    farewells: int | None = None
    let_go_at: float | None = None
    settle_at: float | None = None
    lower_until: float = -math.inf
    silent_fault: bool = False
    lost_master: bool = False
    offer_notice: int = 0
    offer_reason: str = "standby"
    has_listened_again: bool = False

    @property
    def undecided(self) -> bool:
        """Whether it is in FAULT only because the state of its tracked objects is still unknown."""
        return self.state is State.FAULT and all(cause.is_pending for cause in self.faults)


if not TYPE_CHECKING:  # type checkers know the names and types of the fields from dataclasses.replace

    def replace(router: Router, **changes: object) -> Router:
        """The router with other values in these fields. dataclasses.replace takes ten times as long, because it passes
        all fields to __init__; each advert that is sent or received calls this.
        """
        changed = object.__new__(Router)
        object.__setattr__(changed, "__dict__", {**router.__dict__, **changes})
        return changed


def create(settings: Settings, priority: int | None = None) -> Router:
    """Make a router in INIT. priority: the effective one, if tracking has already changed it."""
    priority = settings.priority if priority is None else priority
    return Router(
        settings,
        priority=priority,
        own=priority,
        active_adver_interval=settings.advert_int,  # RFC 9568 6.4.1
    )


def skew_time(router: Router) -> float:
    """Skew_Time in seconds."""
    weight = (256 - router.priority) / 256
    if router.settings.version == 2:  # RFC 3768 6.1: of a second, whatever the interval
        return weight
    return weight * router.active_adver_interval  # RFC 9568 6.1


def active_down_interval(router: Router) -> float:
    """Active_Down_Interval (RFC 3768: Master_Down_Interval) in seconds, with keepalived's down_timer_adverts for 3."""
    return router.settings.down_timer_adverts * router.active_adver_interval + skew_time(router)


def wake_at(router: Router, now: float = math.inf) -> float | None:
    """When TimerExpired is due next, or given `now` the wake-up LEAD before it; None if no timer is running."""
    garps = (router.garp_master_at, router.garp_refresh_at, router.garp_lower_prio_at, router.garp_extra_at)
    when = router.deadline
    for moment in (router.let_go_at, router.settle_at, *garps):
        if moment is not None and (when is None or moment < when):
            when = moment
    if when is not None and router.state is State.BACKUP and now < when - LEAD:
        return when - LEAD
    return when
