# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""When the VRRP process serves a shared address as plain VRRP does: alone, with its own MAC address. Pure.

It does so while it is MASTER and the peers process does not report that the clients are served. Frames to a director's
own MAC address reach no other director, so no client is answered twice, whatever the others do.

The two processes report to each other directly, so that a busy parent changes nothing. Times are those of the host's
monotonic clock.
"""

from __future__ import annotations

import enum
import math
from collections.abc import Mapping
from dataclasses import dataclass, field

REPORT_TTL = 3.0
"""Seconds after its last report at which the other process counts as dead or stuck."""
GRACE_PERIOD = 0.5
"""Seconds that a working peers process gets to serve the clients of a new MASTER."""


@dataclass(frozen=True)
class Election:
    """One virtual router. advert_at: when it last heard another; plain: the VRRP process serves the address."""

    state: str = ""
    advert_at: float = -math.inf
    plain: bool = False


@dataclass(frozen=True)
class VrrpReport:
    """From the VRRP process: the virtual routers with active_active, by their shared address."""

    sent_at: float = -math.inf
    elections: Mapping[str, Election] = field(default_factory=dict)


@dataclass(frozen=True)
class SharesReport:
    """From the peers process: the shared addresses whose clients are served, and those for which it has to wait, also
    if this director becomes MASTER now.
    """

    sent_at: float = -math.inf
    served: frozenset[str] = frozenset()
    blocked: frozenset[str] = frozenset()


class State(enum.Enum):
    """What the VRRP process does about the address."""

    IDLE = "the peers process is responsible"
    GRACE = "the peers process has GRACE_PERIOD to serve it"
    PLAIN = "it serves the address"
    CLEARED = "it has removed what a failed peers process left"


class Input(enum.Enum):
    """The virtual router's state, and the peers process's."""

    BACKUP = "not MASTER"
    BACKUP_SILENT = "not MASTER, and no report"
    SERVED = "MASTER, and the clients are served"
    UNSERVED = "MASTER, and they are not"
    OVERDUE = "MASTER, and they have not been for GRACE_PERIOD"
    BLOCKED = "MASTER, and they will not be soon"
    SILENT = "MASTER, and no report"


class Effect(enum.Enum):
    """In this order: with the rules in place, ARP replies would name the shared MAC address."""

    DELETE_RULES = "delete the rules of a failed peers process"
    SERVE = "set and announce the addresses"
    RELEASE = "remove the addresses"


_TAKE = (State.PLAIN, (Effect.DELETE_RULES, Effect.SERVE))
_CLEAR = (State.CLEARED, (Effect.RELEASE,))
TABLE: Mapping[tuple[State, Input], tuple[State, tuple[Effect, ...]]] = {
    (State.IDLE, Input.BACKUP): (State.IDLE, ()),
    (State.IDLE, Input.BACKUP_SILENT): _CLEAR,
    (State.IDLE, Input.SERVED): (State.IDLE, ()),
    (State.IDLE, Input.UNSERVED): (State.GRACE, ()),
    (State.IDLE, Input.OVERDUE): (State.GRACE, ()),
    (State.IDLE, Input.BLOCKED): (State.PLAIN, (Effect.SERVE,)),
    (State.IDLE, Input.SILENT): _TAKE,
    (State.GRACE, Input.BACKUP): (State.IDLE, ()),
    (State.GRACE, Input.BACKUP_SILENT): _CLEAR,
    (State.GRACE, Input.SERVED): (State.IDLE, ()),
    (State.GRACE, Input.UNSERVED): (State.GRACE, ()),
    (State.GRACE, Input.OVERDUE): (State.PLAIN, (Effect.SERVE,)),
    (State.GRACE, Input.BLOCKED): (State.PLAIN, (Effect.SERVE,)),
    (State.GRACE, Input.SILENT): _TAKE,
    (State.PLAIN, Input.BACKUP): (State.IDLE, (Effect.RELEASE,)),
    (State.PLAIN, Input.BACKUP_SILENT): _CLEAR,
    (State.PLAIN, Input.SERVED): (State.IDLE, ()),
    (State.PLAIN, Input.UNSERVED): (State.PLAIN, (Effect.SERVE,)),
    (State.PLAIN, Input.OVERDUE): (State.PLAIN, (Effect.SERVE,)),
    (State.PLAIN, Input.BLOCKED): (State.PLAIN, (Effect.SERVE,)),
    (State.PLAIN, Input.SILENT): _TAKE,
    (State.CLEARED, Input.BACKUP): (State.IDLE, ()),
    (State.CLEARED, Input.BACKUP_SILENT): (State.CLEARED, ()),
    (State.CLEARED, Input.SERVED): (State.IDLE, ()),
    (State.CLEARED, Input.UNSERVED): (State.GRACE, ()),
    (State.CLEARED, Input.OVERDUE): (State.GRACE, ()),
    (State.CLEARED, Input.BLOCKED): (State.PLAIN, (Effect.SERVE,)),
    (State.CLEARED, Input.SILENT): _TAKE,
}


@dataclass(frozen=True)
class Fallback:
    """The state for one shared address, and since when it lasts."""

    state: State = State.IDLE
    since: float = 0.0


def step(
    before: Fallback, address: str, report: SharesReport, now: float, *, master: bool
) -> tuple[Fallback, tuple[Effect, ...]]:
    """Decide by the latest report. The effects of PLAIN are repeated at each step."""
    silent = now - report.sent_at >= REPORT_TTL
    if not master:
        event = Input.BACKUP_SILENT if silent else Input.BACKUP
    elif silent:
        event = Input.SILENT
    elif address in report.served:
        event = Input.SERVED
    elif address in report.blocked:
        event = Input.BLOCKED
    else:
        event = Input.OVERDUE if now - before.since >= GRACE_PERIOD else Input.UNSERVED
    state, effects = TABLE[before.state, event]
    return (before if state is before.state else Fallback(state, now)), effects
