# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The return of a director, as the peers process sees it: from the VRRP process's first message that it delays its
takeover (hold.py) to the permission to continue. Pure. returning.py computes what is waited for.
"""

from __future__ import annotations

import enum
import math
from collections.abc import Mapping
from dataclasses import dataclass

HELD_TTL = 3.0
"""Seconds for which the VRRP process's message is valid; it is repeated every second."""
STALE_WINDOW = 0.5
"""Seconds after the permission in which such a message may be older than the permission."""


class State(enum.Enum):
    """How far the return is."""

    IDLE = "no takeover is delayed"
    WAITING = "something is missing"
    FINISHING = "the last request for connections is under way"
    PASSED = "the permission was just given"


class Event(enum.Enum):
    """All but HELD are results of a periodic check."""

    HELD = "the VRRP process delays its takeover"
    BLOCKED = "something is missing"
    NEARLY_READY = "only the newest connections are missing"
    READY = "nothing is missing"
    EXPIRED = "HELD_TTL or STALE_WINDOW is over"


class Effect(enum.Enum):
    """What the peers process has to do."""

    BEGIN = "forget the connections of an earlier return, and reconnect"
    REPEAT_LAST = "the last request will have to be repeated"
    ASK_LAST = "request the newest connections"
    PERMIT = "let the VRRP process continue"


TABLE: Mapping[tuple[State, Event], tuple[State, Effect | None]] = {
    (State.IDLE, Event.HELD): (State.WAITING, Effect.BEGIN),
    (State.IDLE, Event.BLOCKED): (State.IDLE, None),
    (State.IDLE, Event.NEARLY_READY): (State.IDLE, None),
    (State.IDLE, Event.READY): (State.IDLE, None),
    (State.IDLE, Event.EXPIRED): (State.IDLE, None),
    (State.WAITING, Event.HELD): (State.WAITING, None),
    (State.WAITING, Event.BLOCKED): (State.WAITING, Effect.REPEAT_LAST),
    (State.WAITING, Event.NEARLY_READY): (State.FINISHING, Effect.ASK_LAST),
    (State.WAITING, Event.READY): (State.PASSED, Effect.PERMIT),
    (State.WAITING, Event.EXPIRED): (State.IDLE, None),
    (State.FINISHING, Event.HELD): (State.FINISHING, None),
    (State.FINISHING, Event.BLOCKED): (State.WAITING, Effect.REPEAT_LAST),
    (State.FINISHING, Event.NEARLY_READY): (State.FINISHING, Effect.ASK_LAST),
    (State.FINISHING, Event.READY): (State.PASSED, Effect.PERMIT),
    (State.FINISHING, Event.EXPIRED): (State.IDLE, None),
    (State.PASSED, Event.HELD): (State.PASSED, None),
    (State.PASSED, Event.BLOCKED): (State.PASSED, None),
    (State.PASSED, Event.NEARLY_READY): (State.PASSED, None),
    (State.PASSED, Event.READY): (State.PASSED, None),
    (State.PASSED, Event.EXPIRED): (State.IDLE, None),
}


@dataclass(frozen=True)
class Gate:
    """since: when the return began; expires_at: when EXPIRED is due."""

    state: State = State.IDLE
    since: float = -math.inf
    expires_at: float = math.inf

    @property
    def is_closed(self) -> bool:
        """Whether this director is returning."""
        return self.state in (State.WAITING, State.FINISHING)


def step(gate: Gate, event: Event, now: float) -> tuple[Gate, Effect | None]:
    """Apply an event, after EXPIRED if that is due."""
    before = TABLE[gate.state, Event.EXPIRED][0] if now >= gate.expires_at else gate.state
    state, effect = TABLE[before, event]
    expires_at = gate.expires_at
    if effect is Effect.PERMIT:
        expires_at = now + STALE_WINDOW
    elif event is Event.HELD and state is not State.PASSED:
        expires_at = now + HELD_TTL
    return Gate(state, now if effect is Effect.BEGIN else gate.since, expires_at), effect
