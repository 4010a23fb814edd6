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

from ..server_role import Role, judge_pair, keeps_clients

RIVALRY_TIME = 3.0
"""Seconds for which two servers must claim together before that is reported. In a switchover, the checks of the two
are not made at the same moment."""
FIRST_RESULT_TIME = 3.0
"""Seconds for which the first election waits for a heavier server, so that the order of the checks does not decide."""
HASTE_TIME = 30.0
"""Seconds for which a switchover or a failover is expected after its first sign. It is Patroni's default `ttl`."""


class Sighting(NamedTuple):
    """What the checks of a server show now.

    passed_at: when the oldest of their last attempts began, if all have passed.
    weight: 0 if it is drained. Of several claimants, the heaviest is elected.
    is_retrying: its last attempt has failed, and it claims the role only because a retry remains.
    may_be_paired, is_read_only: as in `Outcome`. is_standby: its last attempt got the response of a healthy standby.
    is_overdue: its host is much slower than usual. is_hanging: any check has waited far longer still.
    is_busy: it accepts connections, but responds too late.
    is_unfit: it denies the role, but not as a standby does. A database does so while it starts or shuts down.
    """

    role: Role
    weight: int = 1
    passed_at: float = -math.inf
    is_equal: bool = False
    is_retrying: bool = False
    may_be_paired: bool = False
    is_read_only: bool = False
    is_standby: bool = False
    is_overdue: bool = False
    is_hanging: bool = False
    is_busy: bool = False
    is_unfit: bool = False

    @property
    def is_steady(self) -> bool:
        """Whether it claims the role, and its last attempts have passed."""
        return self.role is Role.CLAIMS and not self.is_retrying


class History(NamedTuple):
    """since: when it got this role. is_promoted: it claims or is about to, and was a standby just before.

    was_standby: it has been a healthy standby, and since then neither the primary nor its partner.
    is_read_only: by its last success.
    is_promotable: it denies the role, and has done so as a standby. The end of a crash recovery is no promotion.
    """

    role: Role
    since: float
    passed_at: float = -math.inf
    is_promoted: bool = False
    was_standby: bool = False
    is_read_only: bool = False
    is_promotable: bool = False


class Election(NamedTuple):
    """primary: the server, or "". since: when it was elected.

    rivals: the others that have claimed the role beside it for RIVALRY_TIME.
    equals: the claimants that may serve beside it. partners: those that would be rivals, but form a pair with it.
    is_pair: the result of `judge_pair`. passed_at: when a primary has last passed.
    deposed: claimants that have not passed since the election, as a former primary that hangs and has a retry left.
    They lose their connections as rivals do, but raise no alarm.
    """

    primary: str = ""
    since: float = 0.0
    rivals: frozenset[str] = frozenset()
    equals: frozenset[str] = frozenset()
    histories: Mapping[str, History] = MappingProxyType({})
    partners: frozenset[str] = frozenset()
    is_pair: bool | None = None
    passed_at: float = -math.inf
    deposed: frozenset[str] = frozenset()

    @property
    def evicted(self) -> frozenset[str]:
        """The claimants that may keep no connections."""
        return self.rivals | self.deposed

    @property
    def has_writable_primary(self) -> bool:
        """Whether a read-only server has to fail its check."""
        return self.primary in self.histories and not self.histories[self.primary].is_read_only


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
        primary = _choose_primary(before._replace(histories=histories), sightings, timeout, now)
    others = {name: one for name, one in sightings.items() if one.role is Role.CLAIMS and name != primary}
    equals = frozenset(name for name, one in others.items() if one.is_equal)
    writable = [name for name in others if name not in equals and not histories[name].is_read_only]
    since = before.since if primary == before.primary else now
    passing = [name for name in writable if histories[name].passed_at >= since]
    failing = (name for name in writable if others[name].is_hanging or others[name].is_retrying)
    deposed = frozenset(failing).difference(passing)
    lasting = [name for name in passing if primary and _has_lasted(histories[name], histories[primary])]

    is_pair = before.is_pair
    for name in (primary, *lasting) if primary else ():
        if sightings[name].may_be_paired and sightings[name].is_steady:
            was_standby = histories[name].was_standby and not (is_pair and _have_all_paused(histories))
            is_pair = judge_pair(is_pair, is_primary=name == primary, was_standby=was_standby)
            if is_pair or name == primary:
                histories[name] = histories[name]._replace(was_standby=False)
    partners = frozenset(lasting if is_pair else ())
    passed_at = histories[primary].passed_at if primary else before.passed_at
    rivals = frozenset(lasting) - partners
    return Election(primary, since, rivals, equals, histories, partners, is_pair, passed_at, deposed)


def list_awaited(election: Election, sightings: Mapping[str, Sighting], now: float) -> list[str]:
    """Return the servers whose next response may complete a switchover, and which are therefore asked more often.

    A switchover needs two responses. If each came at its usual time, clients would wait for the later one.
    """
    own = sightings.get(election.primary)
    if own is None or not own.is_steady or own.is_overdue or own.is_hanging:
        is_recent = now < election.passed_at + HASTE_TIME
        return [name for name, one in sightings.items() if is_recent and one.role is Role.DENIES]
    promotions = (
        history.since
        for name, history in election.histories.items()
        if history.is_promoted and name != election.primary and name not in election.equals
    )
    return [election.primary] if now < max(promotions, default=-math.inf) + HASTE_TIME else []


def _have_all_paused(histories: Mapping[str, History]) -> bool:
    """If all servers of a pair were read-only, the first that accepts writes again makes no other one stale."""
    return all(one.was_standby and one.role in (Role.CLAIMS, Role.DENIES) for one in histories.values())


def _has_lasted(claimant: History, primary: History) -> bool:
    return primary.passed_at >= claimant.since + RIVALRY_TIME


def _follow(before: History | None, sighting: Sighting, now: float) -> History:
    if before is None:  # the silence of a primary that this process has inherited counts from now
        before = History(sighting.role, now, sighting.passed_at if sighting.role is Role.CLAIMS else now)
    if sighting.role is not before.role:
        # An HTTP check needs two successes, and the role is unknown between them.
        has_denied = before.is_promotable or (before.role is Role.UNKNOWN and before.is_promoted)
        is_promoted = has_denied and sighting.role in (Role.CLAIMS, Role.UNKNOWN)
        before = before._replace(role=sighting.role, since=now, is_promoted=is_promoted)
    return before._replace(
        passed_at=max(before.passed_at, sighting.passed_at),
        was_standby=before.was_standby or (sighting.is_standby and sighting.role is Role.DENIES),
        is_read_only=sighting.is_read_only if sighting.is_steady else before.is_read_only,
        is_promotable=sighting.role is Role.DENIES and (before.is_promotable or not sighting.is_unfit),
    )


def _choose_first(sightings: Mapping[str, Sighting], histories: Mapping[str, History], now: float) -> str:
    """A replica of MySQL without read_only passes too, and must not win because its check was the first to run."""
    for name in sorted(sightings, key=lambda name: (histories[name].is_read_only, -sightings[name].weight)):
        if sightings[name].role is Role.CLAIMS:
            return name
        if sightings[name].role is Role.UNKNOWN and now < histories[name].since + FIRST_RESULT_TIME:
            break
    return ""


def _choose_primary(before: Election, sightings: Mapping[str, Sighting], timeout: float, now: float) -> str:
    """before: with the present histories."""
    present, histories = before.primary, before.histories
    claimants = [name for name, sighting in sightings.items() if sighting.role is Role.CLAIMS]
    claimants.sort(key=lambda name: (histories[name].is_read_only, -sightings[name].weight))
    own = sightings.get(present)
    if own is None:
        return _choose_first(sightings, histories, now)
    if own.is_unfit and before.rivals:  # a restart must not send the writes to a stale primary for good
        own = own._replace(role=Role.SILENT)
    if not keeps_clients(own.role, now - histories[present].passed_at, timeout):
        # Without a successor, a reset would only take a slow database from the clients that it still serves.
        return next(iter(claimants), present if own.is_busy else "")
    usable = [name for name in claimants if sightings[name].weight and name != present]
    if not own.weight:  # by a drain, an operator says which of two is right
        return next(iter(usable), present)
    if own.role is Role.CLAIMS and own.is_equal:
        return next(name for name in claimants if sightings[name].is_equal)
    return next((name for name in usable if _may_succeed(before, own, histories[name], sightings[name])), present)


def _may_succeed(election: Election, own: Sighting, history: History, other: Sighting) -> bool:
    """Return whether a claimant takes the clients from a primary that could still keep them. own: that primary."""
    present = election.histories[election.primary]
    if present.is_read_only is not history.is_read_only:
        return present.is_read_only
    if own.role is Role.CLAIMS:
        # In a switchover, a retry would only send more writes to a replica. Lateness alone is a weak sign, so it
        # counts only for a server that the file prefers anyway.
        is_failing = own.is_retrying or own.is_hanging or (own.is_overdue and other.weight > own.weight)
        is_fresh = history.is_promoted and not _has_lasted(history, present)
        return other.is_steady and (own.is_standby or (is_failing and is_fresh))
    is_new = history.is_promoted or history.since > present.passed_at
    is_partner = other.is_equal or history.is_read_only or (other.may_be_paired and election.is_pair is not False)
    return own.role is not Role.UNKNOWN and (is_new or (is_partner and own.role is Role.SILENT))
