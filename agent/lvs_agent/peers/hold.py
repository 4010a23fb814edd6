# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The return of a director, as the VRRP process sees it: for how long one virtual router has the lowest priority. Pure.

With that priority it becomes MASTER only if no other router is. The time limit is kept here, so that a fault of the
peers process cannot delay a takeover any longer.
"""

from __future__ import annotations

import enum
from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Callable

ASK_INTERVAL = 1.0
"""Seconds until the peers process is asked again: it may have been restarted."""
ADVERT_POLL_INTERVAL = 0.05
"""Seconds between two checks whether an advert of the present master has arrived."""
MIN_EXTENSION = 5.0


class State(enum.Enum):
    """In all but FREE the router has the lowest priority."""

    FREE = "it has its own priority"
    HELD = "it waits for the permission of the peers process"
    PERMITTED = "it waits for the master's first advert and for preempt_delay"


class Event(enum.Enum):
    """What happened."""

    RETURNED = "the router starts, has left FAULT, was paused while it was MASTER, or no longer yields"
    SWITCH = "permission to take over from a serving director"
    RELEASE = "no other director serves, the router has become MASTER, or an operator's request replaces the delay"
    EXTEND = "waiting longer will help"
    TIMER = "`wake_at` is reached"


class Effect(enum.Enum):
    """What the VRRP process has to do. The priority follows the state."""

    PREEMPT = "take over at once, and not by the timer, if the own priority is higher"
    WARN = "log that the time is over"


@dataclass(frozen=True)
class View:
    """What is needed of the virtual router. unheard: it is BACKUP and has not heard a master; wait: peer_wait."""

    unheard: bool
    preempt_delay: float
    wait: float


@dataclass(frozen=True)
class Hold:
    """until: the end of the delay at the latest; not_before: from preempt_delay; wake_at: when TIMER is due."""

    state: State = State.FREE
    until: float = 0.0
    not_before: float = 0.0
    wake_at: float | None = None


Step = tuple[Hold, tuple[Effect, ...]]


def step(hold: Hold, event: Event, view: View, now: float) -> Step:
    """Apply one event."""
    return TABLE[hold.state, event](hold, view, now)


def _ignore(hold: Hold, _view: View, _now: float) -> Step:
    return hold, ()


def _begin(_hold: Hold, view: View, now: float) -> Step:
    until = now + (max(view.wait, view.preempt_delay + ASK_INTERVAL) if view.preempt_delay else view.wait)
    return Hold(State.HELD, until, now + view.preempt_delay, wake_at=until), ()


def _extend(hold: Hold, view: View, now: float) -> Step:
    until = max(hold.until, now + max(view.wait, MIN_EXTENSION))
    return replace(hold, until=until, wake_at=until), ()


def _switch(hold: Hold, view: View, now: float) -> Step:
    due = max(now + ADVERT_POLL_INTERVAL, hold.not_before)
    if (view.unheard or now < hold.not_before) and due < hold.until:
        return replace(hold, state=State.PERMITTED, wake_at=due), ()
    return Hold(), (Effect.PREEMPT,)


def _release(_hold: Hold, _view: View, _now: float) -> Step:
    return Hold(), ()


def _time_out(_hold: Hold, _view: View, _now: float) -> Step:
    return Hold(), (Effect.WARN, Effect.PREEMPT)


TABLE: Mapping[tuple[State, Event], Callable[[Hold, View, float], Step]] = {
    (State.FREE, Event.RETURNED): _begin,
    (State.FREE, Event.SWITCH): _ignore,
    (State.FREE, Event.RELEASE): _ignore,
    (State.FREE, Event.EXTEND): _ignore,
    (State.FREE, Event.TIMER): _ignore,
    (State.HELD, Event.RETURNED): _begin,
    (State.HELD, Event.SWITCH): _switch,
    (State.HELD, Event.RELEASE): _release,
    (State.HELD, Event.EXTEND): _extend,
    (State.HELD, Event.TIMER): _time_out,
    (State.PERMITTED, Event.RETURNED): _begin,
    (State.PERMITTED, Event.SWITCH): _switch,
    (State.PERMITTED, Event.RELEASE): _release,
    (State.PERMITTED, Event.EXTEND): _ignore,
    (State.PERMITTED, Event.TIMER): _switch,
}
