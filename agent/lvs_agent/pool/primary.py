# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`one_primary`: elects the one server of a service that gets clients. Pure; times are monotonic seconds.

The present primary keeps its clients until it denies its role, until another passes while it does not, or until its
silence has lasted. A former primary that returns as it was still claims the role, and has stale data. So a server that
began to claim while the primary passed is a rival, and does not profit from a hiccup of the primary.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from types import MappingProxyType
from typing import NamedTuple

from ..server_role import Role, keeps_clients

RIVALRY_TIME = 3.0
"""Seconds for which two servers must claim together before that is reported. In a switchover, the checks of the two
are not made at the same moment."""
FIRST_RESULT_TIME = 3.0
"""Seconds for which the first election waits for a heavier server, so that the order of the checks does not decide."""


class Sighting(NamedTuple):
    """What the checks of a server show now.

    passed_at: when the oldest of their last attempts began, if all have passed.
    weight: 0 if it is drained. Of several claimants, the heaviest is elected.
    is_retrying: its last attempt has failed, and it claims the role only because a retry remains.
    may_be_paired: it may be a second primary on purpose, as in a pair of MySQL servers.
    """

    role: Role
    weight: int = 1
    passed_at: float = -math.inf
    is_equal: bool = False
    is_retrying: bool = False
    may_be_paired: bool = False


class History(NamedTuple):
    """since: when it got this role. is_promoted: it claims, and was a standby just before."""

    role: Role
    since: float
    passed_at: float = -math.inf
    is_promoted: bool = False


class Election(NamedTuple):
    """primary: the server, or "". since: when it was elected.

    rivals: the others that have claimed the role beside it for RIVALRY_TIME.
    equals: the claimants that may serve beside it.
    """

    primary: str = ""
    since: float = 0.0
    rivals: frozenset[str] = frozenset()
    equals: frozenset[str] = frozenset()
    histories: Mapping[str, History] = MappingProxyType({})


class Opinion(NamedTuple):
    """A director's primary. tenure: the seconds since its election. is_serving: that director has clients."""

    primary: str
    tenure: float
    is_serving: bool


def choose_opinion(own: Opinion, others: list[Opinion]) -> str:
    """Return the primary that this director should take from a linked one, or "".

    The director that has the clients is right, because they have written to its choice. Otherwise the older choice is.
    """
    best = max((other for other in others if other.primary), key=_rank_opinion, default=None)
    if best is None or best.primary == own.primary:
        return ""
    return best.primary if not own.primary or _rank_opinion(best) > _rank_opinion(own) else ""


def _rank_opinion(opinion: Opinion) -> tuple[bool, float]:
    return opinion.is_serving, opinion.tenure


def elect(before: Election, sightings: Mapping[str, Sighting], timeout: float, now: float, told: str = "") -> Election:
    """Return the election after these sightings, which are in the order of the file.

    timeout: the longest silence of the primary. told: the result of `choose_opinion`.
    """
    histories = {name: _follow(before.histories.get(name), sighting, now) for name, sighting in sightings.items()}
    advised = sightings.get(told)
    if advised is not None and advised.role in (Role.CLAIMS, Role.NOT_ASKED) and not advised.is_retrying:
        primary = told
    else:
        primary = _choose_primary(before.primary, sightings, histories, timeout, now)
    claimants = {name for name, sighting in sightings.items() if sighting.role is Role.CLAIMS and name != primary}
    equals = frozenset(name for name in claimants if sightings[name].is_equal)
    passed_at = histories[primary].passed_at if primary else -math.inf
    rivals = frozenset(name for name in claimants - equals if passed_at >= histories[name].since + RIVALRY_TIME)
    return Election(primary, before.since if primary == before.primary else now, rivals, equals, histories)


def _follow(before: History | None, sighting: Sighting, now: float) -> History:
    if before is None:  # the silence of a primary that this process has inherited counts from now
        return History(sighting.role, now, now if sighting.role is not Role.CLAIMS else sighting.passed_at)
    passed_at = max(before.passed_at, sighting.passed_at)
    if sighting.role is before.role:
        return before._replace(passed_at=passed_at)
    return History(sighting.role, now, passed_at, sighting.role is Role.CLAIMS and before.role is Role.DENIES)


def _choose_first(sightings: Mapping[str, Sighting], histories: Mapping[str, History], now: float) -> str:
    """A replica of MySQL without read_only passes too, and must not win because its check was the first to run."""
    for name in sorted(sightings, key=lambda name: -sightings[name].weight):
        if sightings[name].role is Role.CLAIMS:
            return name
        if sightings[name].role is Role.UNKNOWN and now < histories[name].since + FIRST_RESULT_TIME:
            break
    return ""


def _choose_primary(
    present: str, sightings: Mapping[str, Sighting], histories: Mapping[str, History], timeout: float, now: float
) -> str:
    claimants = [name for name, sighting in sightings.items() if sighting.role is Role.CLAIMS]
    claimants.sort(key=lambda name: -sightings[name].weight)
    own = sightings.get(present)
    if own is None:
        return _choose_first(sightings, histories, now)
    if not keeps_clients(own.role, now - histories[present].passed_at, timeout):
        return next(iter(claimants), "")
    usable = [name for name in claimants if sightings[name].weight]
    if not own.weight:  # by a drain, an operator says which of two is right
        return next(iter(usable), present)
    if own.is_retrying:  # in a switchover, a retry would only send more writes to a replica
        for name in usable:
            is_rival = histories[present].passed_at >= histories[name].since + RIVALRY_TIME
            if histories[name].is_promoted and not is_rival and not sightings[name].is_retrying:
                return name
    if own.role is Role.CLAIMS:
        return next((name for name in usable if own.is_equal and sightings[name].is_equal), present)
    if own.role is Role.UNKNOWN:
        return present

    def may_succeed(name: str) -> bool:
        is_new = histories[name].is_promoted or histories[name].since > histories[present].passed_at
        is_partner = sightings[name].is_equal or sightings[name].may_be_paired
        return is_new or (is_partner and own.role is Role.SILENT)

    return next(filter(may_succeed, usable), present)
