# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Declares every reason for which a virtual router has another priority than its file and its tracking give it. Pure.

`RULES` has their order, and `decide` applies it. A new reason needs a member of `Reason`, its rule, and a detector that
adds and removes it (vrrp_process/arbiter.py). docs/internals/mastership.md describes them.
"""

from __future__ import annotations

import enum
from collections.abc import Collection, Mapping
from dataclasses import dataclass

from .fitness import Fitness
from .planned import LOWEST_PRIORITY, TAKEOVER

MAX_LEASE = TAKEOVER - 1
"""The highest priority by a lease, so that an operator's takeover wins."""
READ_ONLY_PRIORITY = 3
"""No other reason gives this priority, so a backup knows by it that the master's database is read-only."""
DEAF_PRIORITY = 6
"""Below that of any sound master, but above those of a failing one and the signals of handover.py."""


class Reason(enum.Enum):
    """The values are those of the status."""

    STOPPING = "stopping"
    TAKEOVER = "takeover"
    IMPAIRED = "impaired"
    RETURNING = "returning"
    YIELDS = "yields"
    SERVES_LESS = "serves-less"
    SERVES_MORE = "serves-more"
    STANDBY = "standby"
    ACQUIRE_FAILED = "acquire-failed"
    ACQUIRE_RESTED = "acquire-rested"
    UNIT_FAILED = "unit-failed"
    UNIT_RESTED = "unit-rested"
    FEWER_PING_NODES = "fewer-ping-nodes"
    TRACKED_FAILS = "tracked-fails"
    FAILS_OPEN = "fails-open"
    ROLE_IN_DOUBT = "role-in-doubt"
    READ_ONLY = "read-only"
    LATER_ELECTION = "later-election"
    UNHEARD_WRITES = "unheard-writes"
    UNUSED_ELECTION = "unused-election"
    HEARS_NOBODY = "hears-nobody"
    PREEMPT_DELAY = "preempt-delay"


class Offer(enum.IntEnum):
    """How a master offers its VIPs. A backup with nopreempt ignores a low priority, and takes over only after 0."""

    NONE = 0
    BRIEF = 1
    """Too short for a backup with priority 1, so that two directors with such a reason do not pass the VIPs around."""
    FULL = 2
    """Any backup takes it that does not decline."""
    INSISTENT = 3
    """The master's application is dead or its agent stops, so a backup takes it even if its own is failing."""


class Decline(enum.IntEnum):
    """Which offers a backup ignores, because it would serve no better than the master."""

    NONE = 0
    LAST_RESORT = 1
    """Those of a master with priority 1, so that nothing moves if all directors fail."""
    ALL = 2
    """It still takes over from a master that falls silent."""


_DECLINES = {
    Fitness.FIT: Decline.NONE,
    Fitness.UNSTEADY: Decline.LAST_RESORT,
    Fitness.RESTARTING: Decline.ALL,
    Fitness.FAILING: Decline.LAST_RESORT,
    Fitness.DEAD: Decline.ALL,
}


class Failback(enum.Enum):
    """What a linked backup waits for when the reason has ended."""

    NONE = "nothing"
    CONNECTIONS = "the master's connections"
    DELAYED = "those, and preempt_delay"


class Condition(enum.Enum):
    """What linked directors are told."""

    NONE = "nothing"
    BUSY = "it cannot take over at the moment"
    TAKEOVER = "an operator wants it to be master"
    STANDBY = "an operator wants it to be backup"
    IMPAIRED = "it serves nobody"
    DEMOTED = "it served nobody, and may succeed at another try"
    CUT_OFF = "it has lost a part of the network"
    FAILING = "something that the operator tracks has failed"


PRECEDENCES = (Reason.LATER_ELECTION, Reason.UNHEARD_WRITES, Reason.UNUSED_ELECTION)
"""A master has at most one of these, which raises its priority to the rule's limit. The strongest is first."""
_PASSING = (Condition.NONE, Condition.BUSY, Condition.TAKEOVER)


@dataclass(frozen=True)
class Rule:
    """What a reason does."""

    text: str
    """For the status, unless the detector gives its own."""
    limit: int = LOWEST_PRIORITY
    """The highest priority."""
    overrides: bool = False
    """It raises the priority, and the reasons after it do not count."""
    is_planned: bool = False
    """The priority changes without a line in the log and without a notification."""
    offer: Offer = Offer.NONE
    """Repeated for as long as the router is master."""
    declines: Decline = Decline.NONE
    keeps_skew: bool = False
    """A backup with only such reasons replaces a master that has gone as fast as with its usual priority."""
    is_urgent: bool = False
    """It stands in for a FAULT: when it begins, a master offers at once, and a takeover ends."""
    failback: Failback = Failback.NONE
    condition: Condition = Condition.NONE


RULES: Mapping[Reason, Rule] = {
    Reason.STOPPING: Rule("the agent is stopping", is_planned=True, condition=Condition.BUSY),
    Reason.TAKEOVER: Rule(
        "an operator asked for a takeover", TAKEOVER, overrides=True, is_planned=True, condition=Condition.TAKEOVER
    ),
    Reason.IMPAIRED: Rule(
        "the director is impaired",
        offer=Offer.FULL,
        declines=Decline.LAST_RESORT,
        failback=Failback.DELAYED,
        condition=Condition.IMPAIRED,
    ),
    Reason.RETURNING: Rule(
        "it waits for its checks and the master's connections", is_planned=True, condition=Condition.BUSY
    ),
    Reason.YIELDS: Rule("the other directors serve more", offer=Offer.FULL, failback=Failback.DELAYED),
    Reason.SERVES_LESS: Rule("another director serves more", MAX_LEASE - 1),
    Reason.SERVES_MORE: Rule("it serves more than another director", TAKEOVER, overrides=True),
    Reason.STANDBY: Rule(
        "an operator asked for a standby",
        is_planned=True,
        offer=Offer.BRIEF,
        failback=Failback.CONNECTIONS,
        condition=Condition.STANDBY,
    ),
    Reason.ACQUIRE_FAILED: Rule("acquire has failed", failback=Failback.DELAYED, condition=Condition.DEMOTED),
    Reason.ACQUIRE_RESTED: Rule(
        "acquire failed a while ago", LOWEST_PRIORITY + 1, failback=Failback.DELAYED, condition=Condition.DEMOTED
    ),
    Reason.UNIT_FAILED: Rule("a unit of `run` has failed", failback=Failback.DELAYED, condition=Condition.DEMOTED),
    Reason.UNIT_RESTED: Rule(
        "a unit of `run` failed a while ago",
        LOWEST_PRIORITY + 1,
        failback=Failback.DELAYED,
        condition=Condition.DEMOTED,
    ),
    Reason.FEWER_PING_NODES: Rule(
        "another director reaches more ping nodes",
        offer=Offer.FULL,
        failback=Failback.CONNECTIONS,
        condition=Condition.CUT_OFF,
    ),
    Reason.TRACKED_FAILS: Rule(
        "a script or check with yield_on_failure fails",
        is_urgent=True,
        offer=Offer.FULL,
        declines=Decline.LAST_RESORT,
        failback=Failback.DELAYED,
        condition=Condition.FAILING,
    ),
    Reason.FAILS_OPEN: Rule(
        "a tracked quorum holds only because of floor",
        offer=Offer.BRIEF,
        failback=Failback.DELAYED,
        condition=Condition.FAILING,
    ),
    Reason.ROLE_IN_DOUBT: Rule(
        "its application does not tell whether it is the primary",
        is_urgent=True,
        offer=Offer.FULL,
        declines=Decline.LAST_RESORT,
        condition=Condition.FAILING,
    ),
    Reason.READ_ONLY: Rule(
        "its database commits no writes",
        READ_ONLY_PRIORITY,
        declines=Decline.LAST_RESORT,
        keeps_skew=True,
        condition=Condition.DEMOTED,
    ),
    Reason.LATER_ELECTION: Rule("a former master has not heard of the new primary", MAX_LEASE),
    Reason.UNHEARD_WRITES: Rule("the primary has taken writes since a director was last heard", MAX_LEASE - 2),
    Reason.UNUSED_ELECTION: Rule(
        "a former master has not heard of the new primary, which has no writes yet", MAX_LEASE - 3
    ),
    Reason.HEARS_NOBODY: Rule("it has heard nobody since it started or its link returned", DEAF_PRIORITY),
    Reason.PREEMPT_DELAY: Rule("it waits for preempt_delay, or for the master's first advert", is_planned=True),
}
"""In their order. The lease (SERVES_MORE) comes before some faults because it is granted in view of them, by a director
that is no better off. It is void when the base priority falls afterwards."""


@dataclass(frozen=True)
class Decision:
    """What follows from the reasons of one virtual router."""

    reasons: tuple[Reason, ...]
    """Those that count, in their order."""
    own: int
    """The priority without the planned reasons."""
    planned: int | None = None
    """The priority by those."""
    offer: Offer = Offer.NONE
    declines: Decline = Decline.NONE


def decide(tracked: int, reasons: Collection[Reason], leased: int = 0, fitness: Fitness = Fitness.FIT) -> Decision:
    """Apply the rules. tracked: the priority by the file and its tracking. leased: the priority of SERVES_MORE."""
    if not reasons:
        return Decision((), tracked, declines=_DECLINES[fitness])
    counted = []
    for reason, rule in RULES.items():
        if reason in reasons:
            counted.append(reason)
            if rule.overrides:
                break
    if Reason.HEARS_NOBODY in counted and not set(PRECEDENCES).isdisjoint(counted):
        counted.remove(Reason.HEARS_NOBODY)  # where the writes are matters more
    own = leased if Reason.SERVES_MORE in counted else tracked if set(PRECEDENCES).isdisjoint(counted) else MAX_LEASE
    planned, offer, declines = None, Offer.NONE, _DECLINES[fitness]
    for reason in counted:
        rule = RULES[reason]
        if not rule.is_planned:
            own = min(own, rule.limit)
        elif planned is None:
            planned = rule.limit
        offer = max(offer, rule.offer)
        declines = max(declines, rule.declines)
    is_dead = fitness is Fitness.DEAD and Reason.TRACKED_FAILS in counted
    if is_dead or (Reason.STOPPING in counted and (declines is not Decline.NONE or Reason.STANDBY in counted)):
        offer = Offer.INSISTENT
    return Decision(tuple(counted), own, planned, offer, declines)


def find_base_priority(tracked: int, reasons: Collection[Reason]) -> int:
    """Return the priority that a router has in the long run if the directors do not compare their services."""
    lasting = (RULES[reason].limit for reason in reasons if RULES[reason].condition not in _PASSING)
    return min((tracked, *lasting))
