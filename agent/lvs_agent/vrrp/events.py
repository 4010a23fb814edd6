# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The events and effects of a virtual router: the input and output of machine.step."""

from __future__ import annotations

import enum
from collections.abc import Hashable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Union

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import Cause

    from .router import Settings


@dataclass(frozen=True)
class Startup:
    """RFC 9568 6.4.1. `delay`: seconds in which it neither listens nor becomes MASTER, also after a FAULT."""

    delay: float = 0.0


@dataclass(frozen=True)
class Resume:
    """Startup after the previous process was MASTER less than an interval ago and its addresses are still set."""


@dataclass(frozen=True)
class Shutdown:
    """The virtual router is stopped."""


@dataclass(frozen=True)
class TimerExpired:
    """A time given by `wake_at` may be reached; an early or outdated event has no effect."""


@dataclass(frozen=True)
class AdvertReceived:
    """An advertisement that packet.parse accepted; `interval` in seconds, `source` packed.

    `skew_scale`: a backup's timer counts so many times the Skew_Time after it (fitness.scale_skew).
    """

    priority: int
    interval: float
    source: bytes
    skew_scale: float = 1.0


@dataclass(frozen=True)
class FaultRaised:
    """A named cause for FAULT: the link, the address, a tracked script, the sync group."""

    cause: Cause


@dataclass(frozen=True)
class FaultCleared:
    """That cause is gone; FAULT ends with the last one."""

    cause: Cause


@dataclass(frozen=True)
class PriorityChanged:
    """Tracking changed the effective priority (1 to 254; an owner's is always 255)."""

    priority: int


@dataclass(frozen=True)
class ConfigChanged:
    """A reload; `priority` is the effective one under the new settings."""

    settings: Settings
    priority: int


@dataclass(frozen=True)
class Paused:
    """The host has not run for a while, and may have missed the adverts of that time."""


@dataclass(frozen=True)
class TakeOver:
    """Become MASTER now: the sync group agrees."""


@dataclass(frozen=True)
class StepDown:
    """Become BACKUP now, without an advert of priority 0: another member of the sync group is no longer MASTER."""


@dataclass(frozen=True)
class PlannedTakeOver:
    """Operator request: become MASTER and use TAKEOVER priority instead of the file's until PlannedEnd.

    `is_claim`: only for a BACKUP, which becomes MASTER with the priority that it has.
    """

    is_claim: bool = False


@dataclass(frozen=True)
class PlannedYield:
    """For a standby or a fault: give the mastership to another router, and use the lowest priority until PlannedEnd.

    `offers`: False for a master that has just found no successor, and only takes that priority.
    `is_brief`: the offer ends before a backup with the lowest priority would take it, and changes no priority.
    `notice`: the priority of an advert before each one with priority 0, by which a backup with a fault of its own
    decides whether to decline; 0 for none.
    `reason`: why it hands over, for the log and the status.
    """

    offers: bool = True
    is_brief: bool = False
    notice: int = 0
    reason: str = "standby"


@dataclass(frozen=True)
class PlannedEnd:
    """The operator's request is over: the file's priority applies again. `waiting`: a router that would preempt a
    present master does so by its timer, as after a start, not at once, and a master hands nothing back.
    `reason`: why it becomes MASTER, for the log. `withdraws`: a master ends an offer that nobody took, and
    advertises its priority at once.
    """

    waiting: bool = False
    withdraws: bool = False
    reason: str = "the standby is over"


Event = Union[
    Startup,
    Resume,
    Shutdown,
    TimerExpired,
    AdvertReceived,
    FaultRaised,
    FaultCleared,
    PriorityChanged,
    ConfigChanged,
    Paused,
    TakeOver,
    StepDown,
    PlannedTakeOver,
    PlannedYield,
    PlannedEnd,
]
EVENTS: tuple[type[Event], ...] = Event.__args__  # type: ignore[attr-defined]


@dataclass(frozen=True)
class SendAdvert:
    """Send one advertisement with this priority to the group, or to each peer; 0 announces the end of a master."""

    priority: int


@dataclass(frozen=True)
class SetAddresses:
    """Set these addresses on this host; an existing one is no error."""

    addresses: tuple[Hashable, ...]


@dataclass(frozen=True)
class RemoveAddresses:
    """Remove these addresses; a missing one is no error."""

    addresses: tuple[Hashable, ...]


@dataclass(frozen=True)
class Announce:
    """Send a gratuitous ARP or unsolicited neighbour advertisement for each address, in `repeat` rounds."""

    addresses: tuple[Hashable, ...]
    repeat: int


@dataclass(frozen=True)
class WantMaster:
    """The down timer of a sync group's member expired; group.py decides whether it becomes MASTER."""


class Notice(enum.Enum):
    """keepalived's words for scripts and FIFOs."""

    MASTER = "MASTER"
    BACKUP = "BACKUP"
    FAULT = "FAULT"
    STOP = "STOP"
    DELETED = "DELETED"
    MASTER_RX_LOWER_PRI = "MASTER_RX_LOWER_PRI"
    PRIORITY = "PRIORITY"


@dataclass(frozen=True)
class Notify:
    """Run the notifications for this notice."""

    notice: Notice
    priority: int


Effect = Union[SendAdvert, SetAddresses, RemoveAddresses, Announce, WantMaster, Notify]
"""Effects are executed in the given order. At a takeover: first the advertisement, so that the old master yields before
our gratuitous ARP arrives; addresses before announcements, so that ARP requests are answered; notifications last,
because they start programs. When leaving: first the advert with priority 0, so that the next master's timer starts at
once. A planned switch has the reverse order, make before break: planned.py."""
Effects = tuple[Effect, ...]
