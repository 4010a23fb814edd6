# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The return of a director, as the VRRP process sees it: why one virtual router has the lowest priority for now. Pure.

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
YIELD_INTERVAL = 10.0
"""Seconds between two attempts to yield, and for which the peers process's message to give way holds."""
ADVERT_POLL_INTERVAL = 0.05
"""Seconds between two checks whether an advert of the present master has arrived."""
MIN_EXTENSION = 5.0


class State(enum.Enum):
    """In all but FREE the router has the lowest priority."""

    FREE = "it has its own priority"
    HELD = "it waits for the permission of the peers process"
    PERMITTED = "it waits for the master's first advert and for preempt_delay"
    YIELDED = "another director reaches more ping nodes"


class Event(enum.Enum):
    """What happened."""

    RETURNED = "the router starts, has left FAULT, or was paused while it was MASTER"
    SWITCH = "permission to take over from a serving director"
    RELEASE = "no other director serves, or the router has become MASTER"
    EXTEND = "waiting longer will help"
    TIMER = "`wake_at` is reached"
    GIVE_WAY = "another director reaches more ping nodes"
    STOP_GIVING_WAY = "none does"
    OPERATOR = "an operator's request replaces the delay"


class Effect(enum.Enum):
    """What the VRRP process has to do."""

    STAND_BY = "use the lowest priority"
    PREEMPT = "use the own priority, and take over at once if it is higher"
    RESUME = "use the own priority, and take over by the timer if it is higher"
    WARN = "log that the time is over"


@dataclass(frozen=True)
class View:
    """What is needed of the virtual router. free: no request has changed its priority; unheard: it is BACKUP and has
    not heard a master; wait: peer_wait.
    """

    free: bool
    standing_by: bool
    master: bool
    unheard: bool
    preempt_delay: float
    wait: float
    gives_way: bool
    in_maintenance: bool = False
    """An operator's standby holds. A return then only fetches the connections, and leaves the priority alone."""


@dataclass(frozen=True)
class Hold:
    """until: the end of the delay at the latest; not_before: from preempt_delay; wake_at: when TIMER is due."""

    state: State = State.FREE
    until: float = 0.0
    not_before: float = 0.0
    yielded_at: float = 0.0
    wake_at: float | None = None

    @property
    def is_delayed(self) -> bool:
        """Whether the router is returning."""
        return self.state in (State.HELD, State.PERMITTED)


Step = tuple[Hold, tuple[Effect, ...]]


def step(hold: Hold, event: Event, view: View, now: float) -> Step:
    """Apply one event."""
    return TABLE[hold.state, event](hold, view, now)


def _ignore(hold: Hold, _view: View, _now: float) -> Step:
    return hold, ()


def _forget(_hold: Hold, _view: View, _now: float) -> Step:
    return Hold(), ()


def _begin(hold: Hold, view: View, now: float) -> Step:
    if not (view.wait and (view.free or view.in_maintenance)):
        return hold, ()
    until = now + (max(view.wait, view.preempt_delay + ASK_INTERVAL) if view.preempt_delay else view.wait)
    effects = () if view.in_maintenance else (Effect.STAND_BY,)
    return Hold(State.HELD, until, now + view.preempt_delay, wake_at=until), effects


def _begin_again(hold: Hold, view: View, now: float) -> Step:
    """The permission, or the reason to yield, dates from before the fault."""
    return _begin(hold, replace(view, free=view.free or view.standing_by), now)


def _extend(hold: Hold, view: View, now: float) -> Step:
    until = max(hold.until, now + max(view.wait, MIN_EXTENSION))
    return replace(hold, until=until, wake_at=until), ()


def _switch(hold: Hold, view: View, now: float) -> Step:
    due = max(now + ADVERT_POLL_INTERVAL, hold.not_before)
    if (view.unheard or now < hold.not_before) and due < hold.until:
        return replace(hold, state=State.PERMITTED, wake_at=due), ()
    return _end(view, now, Effect.PREEMPT)


def _release(_hold: Hold, view: View, now: float) -> Step:
    return _end(view, now, Effect.RESUME)


def _time_out(_hold: Hold, view: View, now: float) -> Step:
    after, effects = _end(view, now, Effect.PREEMPT)
    return after, effects if view.in_maintenance else (Effect.WARN, *effects)


def _end(view: View, now: float, effect: Effect) -> Step:
    if not view.standing_by or view.in_maintenance:
        return Hold(), ()
    return (Hold(State.YIELDED, yielded_at=now), ()) if view.gives_way else (Hold(), (effect,))


def _yield(hold: Hold, view: View, now: float) -> Step:
    return (Hold(State.YIELDED, yielded_at=now), (Effect.STAND_BY,)) if view.free else (hold, ())


def _yield_again(hold: Hold, view: View, now: float) -> Step:
    """A router stays MASTER if no other takes over."""
    if now - hold.yielded_at >= YIELD_INTERVAL and (view.free or view.master):
        return replace(hold, yielded_at=now), (Effect.STAND_BY,)
    return hold, ()


def _stop_yielding(_hold: Hold, view: View, _now: float) -> Step:
    return Hold(), (Effect.PREEMPT,) if view.standing_by else ()


TABLE: Mapping[tuple[State, Event], Callable[[Hold, View, float], Step]] = {
    (State.FREE, Event.RETURNED): _begin,
    (State.FREE, Event.SWITCH): _ignore,
    (State.FREE, Event.RELEASE): _ignore,
    (State.FREE, Event.EXTEND): _ignore,
    (State.FREE, Event.TIMER): _ignore,
    (State.FREE, Event.GIVE_WAY): _yield,
    (State.FREE, Event.STOP_GIVING_WAY): _ignore,
    (State.FREE, Event.OPERATOR): _ignore,
    (State.HELD, Event.RETURNED): _begin_again,
    (State.HELD, Event.SWITCH): _switch,
    (State.HELD, Event.RELEASE): _release,
    (State.HELD, Event.EXTEND): _extend,
    (State.HELD, Event.TIMER): _time_out,
    (State.HELD, Event.GIVE_WAY): _ignore,
    (State.HELD, Event.STOP_GIVING_WAY): _ignore,
    (State.HELD, Event.OPERATOR): _forget,
    (State.PERMITTED, Event.RETURNED): _begin_again,
    (State.PERMITTED, Event.SWITCH): _switch,
    (State.PERMITTED, Event.RELEASE): _release,
    (State.PERMITTED, Event.EXTEND): _ignore,
    (State.PERMITTED, Event.TIMER): _switch,
    (State.PERMITTED, Event.GIVE_WAY): _ignore,
    (State.PERMITTED, Event.STOP_GIVING_WAY): _ignore,
    (State.PERMITTED, Event.OPERATOR): _forget,
    (State.YIELDED, Event.RETURNED): _begin_again,
    (State.YIELDED, Event.SWITCH): _ignore,
    (State.YIELDED, Event.RELEASE): _ignore,
    (State.YIELDED, Event.EXTEND): _ignore,
    (State.YIELDED, Event.TIMER): _ignore,
    (State.YIELDED, Event.GIVE_WAY): _yield_again,
    (State.YIELDED, Event.STOP_GIVING_WAY): _stop_yielding,
    (State.YIELDED, Event.OPERATOR): _forget,
}
