# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verified action at takeover: when a master runs `acquire` and `verify`, and when it yields. Pure.

An attempt is `acquire`, then `verify`, which alone judges it: an API may report an error for a move that it made, and
success for one that it did not. Without `verify`, the exit status of `acquire` judges. One command runs at a time.

A master whose attempts keep failing is demoted: it has the lowest priority and offers its VIPs. One that becomes master
while it is demoted had no better rival, so it waits before it offers them, longer each time. A verified master whose
`verify` only cannot tell does not yield: an outage of the API must not move a VIP that works. After a split
brain it does, as the other master may have acquired the VIPs. If that one fails too and hands them back, it has not.
"""

from __future__ import annotations

import enum
from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Callable

RETRY_DELAY = (2.0, 30.0)
"""The first and the longest pause in seconds after a failed attempt. This and the next two double in between."""
TENURE = (30.0, 600.0)
"""Seconds for which a master that was demoted before it took over keeps the VIPs although it fails."""
DEMOTION = (300.0, 86400.0)
"""Seconds for which a director keeps the lowest priority after it has failed as master."""
REST = 600.0
"""Seconds after which a demoted director outranks those that failed later, so that each of three gets its turn."""
RECHECK_INTERVAL = 5.0
"""Seconds between two runs of `verify` while a command of another master may still take effect."""
RESULT_GRACE = 5.0
"""Seconds after a command's timeout at which its result counts as lost."""


class State(enum.Enum):
    """The values are those of the status."""

    IDLE = "idle"  # not master
    ACQUIRING = "acquiring"
    VERIFYING = "verifying"  # the second half of an attempt
    ACQUIRED = "acquired"
    CHECKING = "checking"  # `verify` alone
    FAILED = "failed"  # waits for the next attempt
    CANCELLING = "cancelling"  # not master, and the last command has not ended yet
    RESTARTING = "restarting"  # the same as master: an attempt follows


class Event(enum.Enum):
    """What happened."""

    BECAME_MASTER = "the virtual router took over"
    TOOK_BACK = "it took over from a master with the lowest priority"
    RESUMED = "it is master, and this process or these times are new"
    LEFT_MASTER = "it is no longer master, or starts as no master"
    RIVAL_HEARD = "another master was heard"
    CHANGED = "a reload changed a command or the VIPs"
    SUCCEEDED = "the command exited with status 0"
    DENIED = "the command exited with status 1"
    BROKE = "the command ended in any other way"
    LOST = "what an attempt has brought about has ended, as when a unit dies"
    TIMER = "`wake_at` is reached"


class Effect(enum.Enum):
    """What the VRRP process has to do. The priority follows `is_demoted` and `is_rested`."""

    ACQUIRE = "start acquire"
    VERIFY = "start verify"
    CANCEL = "terminate the running command"
    ABANDON = "ignore the result of the running command, if it ever comes"
    OFFER = "offer the VIPs to the backups, and keep them if none takes over"


@dataclass(frozen=True)
class Settings:
    """timeout: seconds for one command. interval: seconds between checks. attempts: failed ones before it yields."""

    has_verify: bool
    timeout: float
    interval: float
    attempts: int


@dataclass(frozen=True)
class Acquisition:
    """The state for one virtual router. Times are those of the caller's clock."""

    state: State = State.IDLE
    wake_at: float | None = None
    is_verified: bool = False
    """The last definite result of this term as master was a success, and no other master was heard since."""
    is_doubted: bool = False
    """It was verified until another master was heard, and has had no definite result since."""
    failures: int = 0
    """Failed attempts in a row."""
    failed_terms: int = 0
    """Terms as master in a row that ended in a demotion."""
    is_demoted: bool = False
    demoted_until: float = 0.0
    """The end of the demotion of a director that is not master. That of a master ends only by a success."""
    rests_until: float = 0.0
    is_rested: bool = False
    """It is demoted, and has not failed for REST seconds."""
    stays_until: float = 0.0
    """No offer is made before."""
    contested_until: float = 0.0
    """Until then a command of another master may take effect."""
    started_at: float = 0.0
    """When the latest command started."""


Step = tuple[Acquisition, tuple[Effect, ...]]


def step(acquisition: Acquisition, event: Event, settings: Settings, now: float) -> Step:
    """Apply one event."""
    return TABLE[acquisition.state, event](acquisition, settings, now)


def back_off(limits: tuple[float, float], count: int) -> float:
    """Return the first limit for a count of 1, and twice as much for each further one, up to the second limit."""
    first, longest = limits
    return min(first * 2.0 ** min(count - 1, 32), longest)


def _ignore(before: Acquisition, _settings: Settings, _now: float) -> Step:
    return before, ()


def _start(before: Acquisition, state: State, settings: Settings, now: float) -> Step:
    after = replace(before, state=state, started_at=now, wake_at=now + settings.timeout + RESULT_GRACE)
    return after, (Effect.ACQUIRE if state is State.ACQUIRING else Effect.VERIFY,)


def _acquire(before: Acquisition, settings: Settings, now: float) -> Step:
    return _start(before, State.ACQUIRING, settings, now)


def _check(before: Acquisition, settings: Settings, now: float) -> Step:
    if settings.has_verify:
        return _start(before, State.CHECKING, settings, now)
    if before.is_verified:
        return replace(before, state=State.ACQUIRED, wake_at=None), ()
    return _acquire(before, settings, now)


# the begin and the end of a term as master


def _open_term(before: Acquisition, settings: Settings, now: float) -> Acquisition:
    tenure = back_off(TENURE, before.failed_terms) if before.is_demoted else 0.0
    window = settings.timeout if settings.has_verify else 0.0
    after = replace(before, is_verified=False, is_doubted=False, failures=0)
    return replace(after, stays_until=now + tenure, contested_until=now + window)


def _take_over(before: Acquisition, settings: Settings, now: float) -> Step:
    return _acquire(_open_term(before, settings, now), settings, now)


def _take_back(before: Acquisition, settings: Settings, now: float) -> Step:
    if not (before.is_doubted and before.is_demoted):
        return _take_over(before, settings, now)
    after = replace(_open_term(before, settings, now), is_verified=True, is_demoted=False, is_rested=False)
    return _acquire(after, settings, now)


def _take_over_later(before: Acquisition, settings: Settings, now: float) -> Step:
    return replace(_open_term(before, settings, now), state=State.RESTARTING), ()


def _close_term(before: Acquisition, now: float) -> Acquisition:
    after = replace(before, is_verified=False, failures=0)
    if not (before.is_demoted and before.failures):  # a term without a result, as after a tie, proves nothing
        return after
    terms = before.failed_terms + 1
    return replace(after, failed_terms=terms, demoted_until=now + back_off(DEMOTION, terms), rests_until=now + REST)


def _idle(before: Acquisition, _settings: Settings, _now: float) -> Step:
    wake_at = before.demoted_until if before.is_rested else min(before.demoted_until, before.rests_until)
    return replace(before, state=State.IDLE, wake_at=wake_at if before.is_demoted else None), ()


def _leave(before: Acquisition, settings: Settings, now: float) -> Step:
    return _idle(_close_term(before, now), settings, now)


def _cancel(before: Acquisition, _settings: Settings, now: float) -> Step:
    return replace(_close_term(before, now), state=State.CANCELLING), (Effect.CANCEL,)


def _relax_demotion(before: Acquisition, settings: Settings, now: float) -> Step:
    is_demoted = before.is_demoted and now < before.demoted_until
    return _idle(replace(before, is_demoted=is_demoted, is_rested=is_demoted), settings, now)


def _restart(before: Acquisition, _settings: Settings, _now: float) -> Step:
    return replace(before, state=State.RESTARTING), (Effect.CANCEL,)


# results


def _succeed(before: Acquisition, settings: Settings, now: float) -> Step:
    wake_at = now + settings.interval if settings.has_verify else None
    is_contested = before.started_at < before.contested_until
    if is_contested:
        wake_at = now + min(RECHECK_INTERVAL, settings.interval)
    is_verified = settings.has_verify or not is_contested
    return Acquisition(
        State.ACQUIRED, wake_at, is_verified, contested_until=before.contested_until, started_at=before.started_at
    ), ()


def _fail(before: Acquisition, settings: Settings, now: float) -> Step:
    """An attempt ended without a success."""
    failures = before.failures + 1
    wake_at = now + back_off(RETRY_DELAY, failures)
    after = replace(before, state=State.FAILED, failures=failures, is_rested=False, wake_at=wake_at)
    if before.is_verified or failures < settings.attempts or now < before.stays_until:
        return after, ()
    return replace(after, is_demoted=True), (Effect.OFFER,)


def _deny(before: Acquisition) -> Acquisition:
    """Failures while it was verified do not count towards a demotion."""
    return replace(before, is_verified=False, is_doubted=False, failures=0 if before.is_verified else before.failures)


def _fail_definitely(before: Acquisition, settings: Settings, now: float) -> Step:
    return _fail(_deny(before), settings, now)


def _acquire_again(before: Acquisition, settings: Settings, now: float) -> Step:
    return _acquire(_deny(before), settings, now)


def _verify_or(judge: Callable[[Acquisition, Settings, float], Step]) -> Callable[[Acquisition, Settings, float], Step]:
    def after_acquire(before: Acquisition, settings: Settings, now: float) -> Step:
        if settings.has_verify:
            return _start(before, State.VERIFYING, settings, now)
        return judge(before, settings, now)

    return after_acquire


def _abandon(then: Callable[[Acquisition, Settings, float], Step]) -> Callable[[Acquisition, Settings, float], Step]:
    def without_result(before: Acquisition, settings: Settings, now: float) -> Step:
        after, effects = then(before, settings, now)
        return after, (Effect.ABANDON, *effects)

    return without_result


# another master


def _doubt(before: Acquisition, settings: Settings, now: float) -> Step:
    window = settings.timeout if settings.has_verify else 0.0
    is_doubted = before.is_verified or before.is_doubted
    return replace(_deny(before), is_doubted=is_doubted, contested_until=now + window), ()


def _check_soon(before: Acquisition, settings: Settings, now: float) -> Step:
    """At once, but a split brain that lasts causes no run for each advert."""
    after, _effects = _doubt(before, settings, now)
    due = max(now, before.started_at + RECHECK_INTERVAL)
    return replace(after, wake_at=due if before.wake_at is None else min(due, before.wake_at)), ()


TABLE: Mapping[tuple[State, Event], Callable[[Acquisition, Settings, float], Step]] = {
    (State.IDLE, Event.BECAME_MASTER): _take_over,
    (State.IDLE, Event.TOOK_BACK): _take_back,
    (State.IDLE, Event.RESUMED): _check,
    (State.IDLE, Event.LEFT_MASTER): _leave,
    (State.IDLE, Event.RIVAL_HEARD): _ignore,
    (State.IDLE, Event.CHANGED): _ignore,
    (State.IDLE, Event.SUCCEEDED): _ignore,
    (State.IDLE, Event.DENIED): _ignore,
    (State.IDLE, Event.BROKE): _ignore,
    (State.IDLE, Event.LOST): _ignore,
    (State.IDLE, Event.TIMER): _relax_demotion,
    (State.ACQUIRING, Event.BECAME_MASTER): _ignore,
    (State.ACQUIRING, Event.TOOK_BACK): _ignore,
    (State.ACQUIRING, Event.RESUMED): _ignore,
    (State.ACQUIRING, Event.LEFT_MASTER): _cancel,
    (State.ACQUIRING, Event.RIVAL_HEARD): _doubt,
    (State.ACQUIRING, Event.CHANGED): _restart,
    (State.ACQUIRING, Event.SUCCEEDED): _verify_or(_succeed),
    (State.ACQUIRING, Event.DENIED): _verify_or(_fail_definitely),
    (State.ACQUIRING, Event.BROKE): _verify_or(_fail_definitely),
    (State.ACQUIRING, Event.LOST): _fail_definitely,
    (State.ACQUIRING, Event.TIMER): _abandon(_verify_or(_fail_definitely)),
    (State.VERIFYING, Event.BECAME_MASTER): _ignore,
    (State.VERIFYING, Event.TOOK_BACK): _ignore,
    (State.VERIFYING, Event.RESUMED): _ignore,
    (State.VERIFYING, Event.LEFT_MASTER): _cancel,
    (State.VERIFYING, Event.RIVAL_HEARD): _doubt,
    (State.VERIFYING, Event.CHANGED): _restart,
    (State.VERIFYING, Event.SUCCEEDED): _succeed,
    (State.VERIFYING, Event.DENIED): _fail_definitely,
    (State.VERIFYING, Event.BROKE): _fail,
    (State.VERIFYING, Event.LOST): _ignore,
    (State.VERIFYING, Event.TIMER): _abandon(_fail),
    (State.ACQUIRED, Event.BECAME_MASTER): _ignore,
    (State.ACQUIRED, Event.TOOK_BACK): _ignore,
    (State.ACQUIRED, Event.RESUMED): _check,
    (State.ACQUIRED, Event.LEFT_MASTER): _leave,
    (State.ACQUIRED, Event.RIVAL_HEARD): _check_soon,
    (State.ACQUIRED, Event.CHANGED): _acquire,
    (State.ACQUIRED, Event.SUCCEEDED): _ignore,
    (State.ACQUIRED, Event.DENIED): _ignore,
    (State.ACQUIRED, Event.BROKE): _ignore,
    (State.ACQUIRED, Event.LOST): _fail_definitely,
    (State.ACQUIRED, Event.TIMER): _check,
    (State.CHECKING, Event.BECAME_MASTER): _ignore,
    (State.CHECKING, Event.TOOK_BACK): _ignore,
    (State.CHECKING, Event.RESUMED): _ignore,
    (State.CHECKING, Event.LEFT_MASTER): _cancel,
    (State.CHECKING, Event.RIVAL_HEARD): _doubt,
    (State.CHECKING, Event.CHANGED): _restart,
    (State.CHECKING, Event.SUCCEEDED): _succeed,
    (State.CHECKING, Event.DENIED): _acquire_again,
    (State.CHECKING, Event.BROKE): _acquire,
    (State.CHECKING, Event.LOST): _ignore,
    (State.CHECKING, Event.TIMER): _abandon(_acquire),
    (State.FAILED, Event.BECAME_MASTER): _ignore,
    (State.FAILED, Event.TOOK_BACK): _ignore,
    (State.FAILED, Event.RESUMED): _ignore,
    (State.FAILED, Event.LEFT_MASTER): _leave,
    (State.FAILED, Event.RIVAL_HEARD): _doubt,
    (State.FAILED, Event.CHANGED): _acquire,
    (State.FAILED, Event.SUCCEEDED): _ignore,
    (State.FAILED, Event.DENIED): _ignore,
    (State.FAILED, Event.BROKE): _ignore,
    (State.FAILED, Event.LOST): _ignore,
    (State.FAILED, Event.TIMER): _acquire,
    (State.CANCELLING, Event.BECAME_MASTER): _take_over_later,
    (State.CANCELLING, Event.TOOK_BACK): _take_over_later,
    (State.CANCELLING, Event.RESUMED): _ignore,
    (State.CANCELLING, Event.LEFT_MASTER): _ignore,
    (State.CANCELLING, Event.RIVAL_HEARD): _ignore,
    (State.CANCELLING, Event.CHANGED): _ignore,
    (State.CANCELLING, Event.SUCCEEDED): _idle,
    (State.CANCELLING, Event.DENIED): _idle,
    (State.CANCELLING, Event.BROKE): _idle,
    (State.CANCELLING, Event.LOST): _ignore,
    (State.CANCELLING, Event.TIMER): _abandon(_idle),
    (State.RESTARTING, Event.BECAME_MASTER): _ignore,
    (State.RESTARTING, Event.TOOK_BACK): _ignore,
    (State.RESTARTING, Event.RESUMED): _ignore,
    (State.RESTARTING, Event.LEFT_MASTER): _cancel,
    (State.RESTARTING, Event.RIVAL_HEARD): _doubt,
    (State.RESTARTING, Event.CHANGED): _ignore,
    (State.RESTARTING, Event.SUCCEEDED): _acquire,
    (State.RESTARTING, Event.DENIED): _acquire,
    (State.RESTARTING, Event.BROKE): _acquire,
    (State.RESTARTING, Event.LOST): _ignore,
    (State.RESTARTING, Event.TIMER): _abandon(_acquire),
}
