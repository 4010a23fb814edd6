# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides when a director leaves a unit of virtual routers to one that serves more. Pure.

A master yields to a director that serves a service which fails here, and is no worse for any other. A backup also
yields to a master that serves such a service, so that it does not preempt.

Directors check at different moments, so reports alone cannot tell a failure of this director from one of the servers.
A trial does: the other director has to pass the checks CONFIRMATIONS times on request, while they are repeated here
without a success.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import NamedTuple, Union

from . import ability
from .ability import Ability, Role, Unit

CONFIRMATIONS = 3
CONFIRMATION_INTERVAL = 0.3
"""Seconds from a confirmation to the next request: the time in which a check of this director may still succeed."""
RETRY_INTERVAL = 2.0
"""Seconds until an unanswered request is repeated, and until a failed trial begins anew."""
MAX_TRIED = 8
"""The most services in a trial. One that is confirmed is enough."""
HOLD_DOWN, MAX_HOLD_DOWN = 10.0, 320.0
"""Seconds for which a director has to serve again before it stops yielding. They double with each handover."""
HANDOVER_MEMORY = 900.0
"""Seconds after which a handover no longer prolongs the hold-down."""


@dataclass(frozen=True)
class Trial:
    """The confirmations of one other director.

    services: those that it has confirmed each time.
    number: of the present request.
    ask_at: when that request is sent or repeated.
    is_rechecked: whether this director has repeated its checks since the last confirmation.
    """

    services: frozenset[str]
    number: int
    ask_at: float
    confirmations: int = 0
    is_rechecked: bool = True


@dataclass(frozen=True)
class State:
    """The state of one unit.

    causes: the services for which this director yields; empty if it does not.
    rival: the director that served them.
    offers: whether it is master, and another director should take over now.
    release_at: when it stops yielding, if nothing changes.
    requests: the number of the last request.
    """

    causes: frozenset[str] = frozenset()
    rival: str = ""
    offers: bool = False
    release_at: float | None = None
    hold_down: float = HOLD_DOWN
    handed_over_at: float = -math.inf
    trials: Mapping[str, Trial] = field(default_factory=dict)
    requests: int = 0

    @property
    def wake_at(self) -> float | None:
        """When `step` is due although no report has changed."""
        moments = [trial.ask_at for trial in self.trials.values()]
        if self.release_at is not None:
            moments.append(self.release_at)
        return min(moments, default=None)


class AskProof(NamedTuple):
    """Ask a director to check these services now."""

    director: str
    number: int
    services: frozenset[str]


class Recheck(NamedTuple):
    """Check these services here now. restart: give up running attempts, which began before the other's success."""

    services: frozenset[str]
    restart: bool


Effect = Union[AskProof, Recheck]


def step(
    state: State, unit: Unit, here: Ability, others: Mapping[str, Ability], now: float
) -> tuple[State, list[Effect]]:
    """Compare the present reports. others: by name, those of the directors that answer."""
    if not state.causes and not state.trials and here.failed.isdisjoint(unit.services):
        return state, []
    rivals = _find_rivals(unit, here, others)
    is_master = ability.is_serving(unit, here)
    if state.causes:
        state = _continue_yielding(state, unit, here, others, now, has_rival=bool(rivals))
    if state.offers and not (is_master and rivals):
        state = replace(state, offers=False)
    is_decided = state.offers or (bool(state.causes) and not is_master)
    state, effects = _run_trials(state, {} if is_decided else rivals, now)
    for name, trial in state.trials.items():
        if trial.confirmations >= CONFIRMATIONS:
            return _yield(state, name, rivals[name], now, is_master=is_master), []
    return state, effects


def confirm(state: State, director: str, number: int, services: frozenset[str], now: float) -> State:
    """Take a director's answer to AskProof: the services that passed their checks. A `step` has to follow."""
    trial = state.trials.get(director)
    if trial is None or trial.number != number:
        return state
    number, confirmed = state.requests + 1, trial.services & services
    if confirmed:
        trial = Trial(confirmed, number, now + CONFIRMATION_INTERVAL, trial.confirmations + 1, is_rechecked=False)
    else:
        trial = Trial(trial.services, number, now + RETRY_INTERVAL)
    return replace(state, trials={**state.trials, director: trial}, requests=number)


def _find_rivals(unit: Unit, here: Ability, others: Mapping[str, Ability]) -> dict[str, frozenset[str]]:
    """Return the directors that this one should yield to by their reports, with the services that only they serve."""
    rivals = {}
    for name, other in others.items():
        keeps = ability.is_sound_master(unit, other, here) and not ability.is_serving(unit, here)
        if keeps or ability.is_successor(unit, other, here):
            gains = ability.find_gains(unit, here, other)
            if gains:
                rivals[name] = gains
    return rivals


def _run_trials(state: State, rivals: Mapping[str, frozenset[str]], now: float) -> tuple[State, list[Effect]]:
    """Keep one trial for each rival. It begins anew if its services no longer differ."""
    trials, number = {}, state.requests
    effects: list[Effect] = []
    for name, gains in rivals.items():
        trial = state.trials.get(name)
        if trial is None or trial.services.isdisjoint(gains):
            number += 1
            trial = Trial(frozenset(sorted(gains)[:MAX_TRIED]), number, now)
        trial = replace(trial, services=trial.services & gains)
        if not trial.is_rechecked:
            effects.append(Recheck(trial.services, restart=trial.confirmations == 1))
            trial = replace(trial, is_rechecked=True)
        if now >= trial.ask_at:
            effects.append(AskProof(name, trial.number, trial.services))
            trial = replace(trial, ask_at=now + RETRY_INTERVAL)
        trials[name] = trial
    return replace(state, trials=trials, requests=number), effects


def _yield(state: State, rival: str, causes: frozenset[str], now: float, *, is_master: bool) -> State:
    is_repeated = now - state.handed_over_at < HANDOVER_MEMORY
    if not is_repeated:
        state = replace(state, hold_down=HOLD_DOWN)
    if is_master and not state.causes:
        hold_down = min(2 * state.hold_down, MAX_HOLD_DOWN) if is_repeated else HOLD_DOWN
        state = replace(state, hold_down=hold_down, handed_over_at=now)
    return replace(state, causes=causes, rival=rival, offers=is_master, release_at=None, trials={})


def _continue_yielding(
    state: State, unit: Unit, here: Ability, others: Mapping[str, Ability], now: float, *, has_rival: bool
) -> State:
    """Update the causes, and stop yielding when that is due."""
    masters = [other for other in others.values() if ability.is_serving(unit, other)]
    lacking = (ability.find_lacking(unit, here, master) for master in masters)
    state = replace(state, causes=(state.causes & unit.services).union(*lacking))
    delay = None if has_rival else _find_release_delay(state, unit, here, masters, others)
    if delay is None:
        return replace(state, release_at=None)
    release_at = now + delay if state.release_at is None else min(state.release_at, now + delay)
    if now < release_at:
        return replace(state, release_at=release_at)
    return replace(state, causes=frozenset(), rival="", offers=False, release_at=None)


def _find_release_delay(
    state: State, unit: Unit, here: Ability, masters: list[Ability], others: Mapping[str, Ability]
) -> float | None:
    """Return for how many seconds a director without a rival still yields; None: until something changes.

    Neither the same failure on the master nor the loss of the link is a reason to take the unit back.
    """
    if not state.causes:
        return 0.0
    if ability.is_serving(unit, here) and not masters:
        # It may be master only during a short partition, or until a returning director takes its offer.
        failed = state.causes & here.failed
        return 0.0 if others and all(failed <= other.failed for other in others.values()) else HOLD_DOWN
    if masters and all(_is_awaited(unit, here, master) for master in masters):
        return 0.0
    recovered = {service for service in state.causes if here.services.get(service) in ability.WORKING}
    if not masters:
        return state.hold_down if recovered == state.causes else None
    if recovered and all(ability.is_no_worse(unit, here, master) for master in masters):
        return state.hold_down
    return None


def _is_awaited(unit: Unit, here: Ability, master: Ability) -> bool:
    """Return whether a master has a fault of another kind, or yields while this director is the better one."""
    if ability.has_other_fault(unit, master, here):
        return True
    return ability.has_role(unit, master, Role.YIELDING) and ability.is_successor(unit, here, master)
