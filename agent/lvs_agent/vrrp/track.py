# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Computes the effect of tracked objects on a virtual router: a fault, or another priority (keepalived's track_*).
Pure.

A tracked object is up, down, or not known yet. Without a weight, down and not known are faults. A positive weight is
added while the object is up, a negative one while it is down; `reverse` inverts the sign or, without a weight, the
meaning. The address owner's priority stays 255.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Optional

from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import Cause, CauseKind

from .router import OWNER


@dataclass(frozen=True)
class Tracked:
    """One line of track_interface, track_script, track_file and the like: `kind` is the word after track_."""

    kind: str
    name: str
    weight: int
    reverse: bool = False
    yields: bool = False
    """yield_on_failure: a failure is no fault, but a reason for the lowest priority (reasons.py)."""
    is_patient: bool = False
    """It has yield_after."""


Verdict = Optional[int]
"""None: not known yet. For a file its number; for others 1 for up, 0 for down."""
Verdicts = Mapping[tuple[str, str], Verdict]
"""By (kind, name)."""


def effective(priority: int, tracked: Iterable[Tracked], verdicts: Verdicts) -> tuple[int, tuple[Cause, ...]]:
    """The effective priority (1 to 254, or 255 for an owner), and the causes of FAULT.

    All unknown objects together are one fault, so that thousands of scripts do not give thousands of events at start.
    """
    total = priority
    faults: list[Cause] = []
    unknown: list[Tracked] = []
    for each in tracked:
        verdict = verdicts.get((each.kind, each.name))
        change = priority_change(each, verdict)
        if change is not None:
            total += change
        elif verdict is None:
            unknown.append(each)
        elif not each.yields:
            faults.append(Cause(CauseKind(each.kind), each.name))
    if len(unknown) == 1:
        faults.append(Cause(CauseKind(unknown[0].kind), unknown[0].name, is_pending=True))
    elif unknown:
        faults.append(Cause(CauseKind.SEVERAL_TRACKED, is_pending=True))
    if priority == OWNER:
        return OWNER, tuple(faults)
    return max(1, min(OWNER - 1, total)), tuple(faults)


def is_failing(each: Tracked, verdict: Verdict) -> bool:
    """Whether a known verdict is a fault, or gives a lower priority than a good one would."""
    change = priority_change(each, verdict)
    if verdict is None or change is None:
        return verdict is not None
    return change < (0 if each.kind == "file" else priority_change(each, 1 - verdict) or 0)


def priority_change(each: Tracked, verdict: Verdict) -> int | None:
    """The change of the priority; None means a fault."""
    if each.kind == "file":
        return _file(each, verdict)
    if not each.weight:
        return 0 if verdict is not None and bool(verdict) is not each.reverse else None
    counts = verdict is not None and bool(verdict) is (each.weight > 0)
    return (-each.weight if each.reverse else each.weight) if counts else 0


def _file(each: Tracked, verdict: Verdict) -> int | None:
    """A file's number times its weight; -254 and below, or without a weight any number but 0, is a fault."""
    number = verdict or 0
    if not each.weight:
        return None if bool(number) is not each.reverse else 0
    change = number * each.weight * (-1 if each.reverse else 1)
    return None if change <= -254 else min(253, change)


@dataclass(frozen=True)
class Hysteresis:
    """The state of a vrrp_script: `rise` successes in a row bring it up, `fall` failures in a row take it down.

    `score` is from 0 to rise + fall - 1, and up from `rise` on; at the first result one success is sufficient.
    """

    rise: int
    fall: int
    score: int = 0
    verdict: bool | None = None

    @property
    def up(self) -> bool:
        """Whether the score means up."""
        return self.score >= self.rise


def begin(rise: int, fall: int, *, init_fail: bool, presumed: bool = False) -> Hysteresis:
    """The state before the first run: not known, or with init_fail down until `rise` successes.

    presumed: count it as up while the routers already run. A script that is new at a reload must not put a master in
    FAULT before its first result.
    """
    if presumed:
        return Hysteresis(rise, fall, rise - 1, verdict=True)
    return Hysteresis(rise, fall, 0, verdict=False) if init_fail else Hysteresis(rise, fall, rise - 1)


def carry_over(before: Hysteresis, rise: int, fall: int) -> Hysteresis:
    """The state under new settings. The verdict stays, and the results in a row against it still count."""
    if before.verdict is None:
        return Hysteresis(rise, fall, rise - 1)
    if not before.verdict:
        return Hysteresis(rise, fall, min(before.score, rise - 1), verdict=False)
    failures = before.rise + before.fall - 1 - before.score
    return Hysteresis(rise, fall, max(rise, rise + fall - 1 - failures), verdict=True)


def after_result(before: Hysteresis, *, success: bool) -> Hysteresis:
    """The state after another result."""
    best = before.rise + before.fall - 1
    if success:
        score = before.score + 1 if before.score < before.rise - 1 else best
    else:
        score = before.score - 1 if before.score > before.rise else 0
    after = replace(before, score=score)
    return replace(after, verdict=after.up)


def in_group(tracked: Iterable[Tracked], *, weights: bool) -> tuple[Tracked, ...]:
    """The tracked objects of a sync group's member: without sync_group_tracking_weight no weights are used.

    As in keepalived an interface then counts without its weight, and other objects with a weight are not tracked.
    """
    left: list[Tracked] = []
    for each in tracked:
        if weights or not each.weight:
            left.append(each)
        elif each.kind == "interface" or each.yields:
            left.append(replace(each, weight=0))
    return tuple(left)
