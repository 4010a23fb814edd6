# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Proves that another director serves what fails here. Pure.

Directors check at different moments, so reports alone cannot tell a failure of this director from one of the servers.
A trial does: the other director has to pass the checks CONFIRMATIONS times on request, while they are repeated here
without a success.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import NamedTuple, Union

CONFIRMATIONS = 3
CONFIRMATION_INTERVAL = 0.3
"""Seconds from a confirmation to the next request: the time in which a check of this director may still succeed."""
RETRY_INTERVAL = 2.0
"""Seconds until an unanswered request is repeated, and until a failed trial begins anew."""
MAX_TRIED = 8
"""The most services in a trial. One that is confirmed is enough."""


@dataclass(frozen=True)
class Trial:
    """The confirmations of one other director."""

    services: frozenset[str]
    """Those that it has confirmed each time."""
    number: int
    """Of the present request."""
    ask_at: float
    """When that request is sent or repeated."""
    confirmations: int = 0
    is_rechecked: bool = True
    """Whether this director has repeated its checks since the last confirmation."""

    @property
    def is_passed(self) -> bool:
        """Whether the director has proved itself, or has nothing to prove."""
        return self.confirmations >= CONFIRMATIONS or not self.services


@dataclass(frozen=True)
class Trials:
    """The trials for one unit, by director, and the number of the last request."""

    running: Mapping[str, Trial] = field(default_factory=dict)
    requests: int = 0

    @property
    def proven(self) -> list[str]:
        """The directors that have passed."""
        return [name for name, trial in self.running.items() if trial.is_passed]

    @property
    def wake_at(self) -> float:
        """When `step` is due although no report has changed."""
        return min((trial.ask_at for trial in self.running.values() if not trial.is_passed), default=math.inf)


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


def step(trials: Trials, rivals: Mapping[str, frozenset[str]], now: float) -> tuple[Trials, list[Effect]]:
    """Keep one trial for each rival, of the services that only it serves. It begins anew if they no longer differ."""
    running, number = {}, trials.requests
    effects: list[Effect] = []
    for name, gains in rivals.items():
        trial = trials.running.get(name)
        if trial is None or trial.services.isdisjoint(gains):
            number += 1
            trial = Trial(select_services(gains), number, now)
        trial = replace(trial, services=trial.services & gains)
        if not (trial.is_rechecked or trial.is_passed):
            effects.append(Recheck(trial.services, restart=trial.confirmations == 1))
            trial = replace(trial, is_rechecked=True)
        if now >= trial.ask_at and not trial.is_passed:
            effects.append(AskProof(name, trial.number, trial.services))
            trial = replace(trial, ask_at=now + RETRY_INTERVAL)
        running[name] = trial
    return Trials(running, number), effects


def confirm(trials: Trials, director: str, number: int, services: frozenset[str], now: float) -> Trials:
    """Take a director's answer to AskProof: the services that passed their checks. A `step` has to follow."""
    trial = trials.running.get(director)
    if trial is None or trial.number != number:
        return trials
    number, confirmed = trials.requests + 1, trial.services & services
    if confirmed:
        trial = Trial(confirmed, number, now + CONFIRMATION_INTERVAL, trial.confirmations + 1, is_rechecked=False)
    else:
        trial = Trial(trial.services, number, now + RETRY_INTERVAL)
    return Trials({**trials.running, director: trial}, number)


def select_services(services: frozenset[str]) -> frozenset[str]:
    """Return as many of these services as one request may name."""
    return frozenset(sorted(services)[:MAX_TRIED])
