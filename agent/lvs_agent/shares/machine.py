# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which cells of an address this director accepts, so that no two directors accept the same one. Pure.

The VRRP master leads. It proposes the weights; each director drops the cells that it loses by them and confirms; then
the leader reports that all agree, and each takes its new cells. The leader also waits for directors that it has no link
to, while their beacons claim clients. Those give up when they notice a master that they have no link to.

If that does not lead to an agreement, the leader stops reporting the clients as served, and its VRRP process serves
them all (fallback.py).
"""

from __future__ import annotations

import enum
import math
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Callable

from .agreement import ShareState, digest_weights, divide
from .rules import LEASE

if TYPE_CHECKING:
    from .fallback import Election

AGREEMENT_TIMEOUT = 4.0
"""Seconds without an agreement after which the clients count as not served: more than a dead director's silence."""
MASTER_EVIDENCE_DELAY = 1.5
"""A master that is heard so many seconds after the leader's last message has outlived the link."""
BEACON_EVIDENCE_DELAY = 1.0
"""The same for its beacon. That of a restarted leader can overtake its first report on the link."""


class Phase(enum.Enum):
    """In ABSENT neither the rules nor the address are set."""

    ABSENT = "absent"
    FOLLOWING = "following"
    HOLDING = "holding"
    LEADING = "leading"


class Situation(enum.Enum):
    """What the inputs amount to."""

    AGREED = "the leader, another director, reports an agreement"
    PROPOSED = "that leader waits for confirmations"
    OWN_AGREED = "this director leads, and all have confirmed"
    OWN_PROPOSED = "this director leads, and waits for confirmations"
    ELECTION = "no master is heard, neither on the peer link nor otherwise"
    UNSHARED = "a master serves alone, none has been heard for too long, or this director cannot take part"


@dataclass(frozen=True)
class Inputs:
    """All that a decision depends on."""

    name: str
    process: str
    """Differs for each process, and so do its proposals."""
    election: Election
    weight: int
    """The configured one; 0 if this director cannot accept clients."""
    willing: bool
    """False in standby and while it waits for connections: then it accepts clients only if nobody else does."""
    others: Mapping[str, ShareState]
    """The directors that answer on the link, by name."""
    leader_at: float
    """When a master last sent a message over the link."""
    unlinked_claim: bool
    """Whether a director that is not among `others` may accept clients."""
    unlinked_master: bool
    """Whether the beacons of a master that is not among `others` arrive."""
    election_timeout: float
    broken: bool = False
    """It cannot set the rules, so as a master it serves alone."""
    starting: bool = False
    """It has had no time yet to hear all other directors."""
    backlog: bool = False
    """The leader's report may have waited while this process was stuck."""


@dataclass(frozen=True)
class Share:
    """The part of one address that this director has. `report` is None while it does not take part."""

    phase: Phase = Phase.ABSENT
    cells: frozenset[int] = frozenset()
    report: ShareState | None = None
    weights: Mapping[str, int] = field(default_factory=dict)
    agreed: bool = False
    proposals: int = 0
    led_at: float = -math.inf
    """When it last led."""
    agreed_at: float = -math.inf
    confirmed: str = ""
    """The last proposal of another director that it confirmed."""

    def is_served(self, now: float) -> bool:
        """Whether all clients are served, or will be in a moment."""
        return self.phase is not Phase.ABSENT and now - self.agreed_at < AGREEMENT_TIMEOUT


def step(before: Share, inputs: Inputs, now: float) -> Share:
    """The share after any change of the inputs or the time. The caller applies it before it reports it."""
    situation, share = _assess(before, inputs, now)
    phase, select_cells = TABLE[before.phase, situation]
    cells = select_cells(share, inputs)
    return replace(share, phase=phase, cells=cells, agreed_at=now if share.agreed else share.agreed_at)


def withdraw(before: Share) -> Share:
    """The share of a director that does not take part."""
    return Share(proposals=before.proposals, confirmed=before.confirmed)


def _assess(before: Share, inputs: Inputs, now: float) -> tuple[Situation, Share]:
    if inputs.election.state not in ("MASTER", "BACKUP"):
        return Situation.UNSHARED, withdraw(before)
    own = ShareState(
        inputs.weight if inputs.willing else 0,
        master=inputs.election.state == "MASTER",
        plain=inputs.election.plain,
    )
    # two linked masters do not hear each other's adverts: all choose the same one
    leader = max((name for name, each in inputs.others.items() if each.master), default=None)
    if own.master and (leader is None or inputs.name >= leader):
        return _lead(before, inputs, own, now)
    # the leader gives away the cells of a silent director, which must have dropped them by then without any beacon
    unlinked = now - inputs.leader_at >= LEASE and inputs.election.advert_at > inputs.leader_at + MASTER_EVIDENCE_DELAY
    if leader is not None and not unlinked:
        return _follow(before, inputs, own, inputs.others[leader])
    led_at = max(before.led_at, inputs.leader_at)
    heard = inputs.unlinked_master and now - inputs.leader_at >= BEACON_EVIDENCE_DELAY
    outlived = heard or inputs.election.advert_at > led_at + MASTER_EVIDENCE_DELAY
    holds = not outlived and now - led_at < inputs.election_timeout
    return Situation.ELECTION if holds else Situation.UNSHARED, replace(before, report=own, agreed=False)


def _lead(before: Share, inputs: Inputs, own: ShareState, now: float) -> tuple[Situation, Share]:
    if inputs.starting and before.phase is Phase.ABSENT:  # a proposal without them would take all their clients
        return Situation.UNSHARED, replace(withdraw(before), report=own)
    if not any(each.weight for each in inputs.others.values()):
        own = replace(own, weight=inputs.weight)
    reports = {} if inputs.broken else {**inputs.others, inputs.name: own}
    weights = {name: each.weight for name, each in reports.items() if each.weight}
    unchanged = before.report is not None and before.report.weights == weights
    proposals = before.proposals + (not unchanged)
    proposal, view = f"{inputs.process}.{proposals}", digest_weights(weights)
    confirmed = all(each.view == view and each.proposal == proposal for each in inputs.others.values())
    agreed = bool(weights) and confirmed and not inputs.unlinked_claim
    report = replace(own, view=view, proposal=proposal, weights=weights, agreed=agreed)
    share = replace(before, report=report, weights=weights, agreed=agreed, proposals=proposals, led_at=now)
    if agreed:
        return Situation.OWN_AGREED, share
    return Situation.UNSHARED if own.plain or not weights else Situation.OWN_PROPOSED, share


def _follow(before: Share, inputs: Inputs, own: ShareState, leader: ShareState) -> tuple[Situation, Share]:
    weights, proposal = leader.weights, ""
    if weights is None:  # it is starting, or follows another master
        situation = Situation.UNSHARED if leader.view or leader.plain else Situation.ELECTION
        return situation, replace(before, report=own, agreed=False)
    stands = before.report is not None and before.report.proposal == leader.proposal
    agreed = leader.agreed and stands and not inputs.backlog
    # Reports may be delayed, and their leader dead. So only a confirmation that has stood since before the agreement
    # gives cells. A living leader takes back an agreement that lacks one, and answers weight 0 with a new proposal.
    if not stands and leader.proposal == before.confirmed and inputs.name in weights:
        own = replace(own, weight=0)
    elif stands or not leader.agreed:
        proposal = leader.proposal
    report = replace(own, view=digest_weights(weights), proposal=proposal)
    share = replace(before, report=report, weights=weights, agreed=agreed, confirmed=proposal or before.confirmed)
    if agreed:
        return Situation.AGREED, share
    return Situation.UNSHARED if leader.plain and not leader.agreed else Situation.PROPOSED, share


def _take(share: Share, inputs: Inputs) -> frozenset[int]:
    """All cells that the weights give to this director."""
    return divide(share.weights).get(inputs.name, frozenset()) if inputs.weight else frozenset()


def _shrink(share: Share, inputs: Inputs) -> frozenset[int]:
    """Those of them that it has already."""
    due = _take(share, inputs)
    return share.cells if share.cells is due else share.cells & due


def _drop(_share: Share, _inputs: Inputs) -> frozenset[int]:
    return frozenset()


TABLE: Mapping[tuple[Phase, Situation], tuple[Phase, Callable[[Share, Inputs], frozenset[int]]]] = {
    (Phase.ABSENT, Situation.AGREED): (Phase.FOLLOWING, _take),
    (Phase.ABSENT, Situation.PROPOSED): (Phase.ABSENT, _drop),
    (Phase.ABSENT, Situation.OWN_AGREED): (Phase.LEADING, _take),
    (Phase.ABSENT, Situation.OWN_PROPOSED): (Phase.ABSENT, _drop),
    (Phase.ABSENT, Situation.ELECTION): (Phase.ABSENT, _drop),
    (Phase.ABSENT, Situation.UNSHARED): (Phase.ABSENT, _drop),
    (Phase.FOLLOWING, Situation.AGREED): (Phase.FOLLOWING, _take),
    (Phase.FOLLOWING, Situation.PROPOSED): (Phase.FOLLOWING, _shrink),
    (Phase.FOLLOWING, Situation.OWN_AGREED): (Phase.LEADING, _take),
    (Phase.FOLLOWING, Situation.OWN_PROPOSED): (Phase.LEADING, _shrink),
    (Phase.FOLLOWING, Situation.ELECTION): (Phase.HOLDING, _shrink),
    (Phase.FOLLOWING, Situation.UNSHARED): (Phase.ABSENT, _drop),
    (Phase.HOLDING, Situation.AGREED): (Phase.FOLLOWING, _take),
    (Phase.HOLDING, Situation.PROPOSED): (Phase.FOLLOWING, _shrink),
    (Phase.HOLDING, Situation.OWN_AGREED): (Phase.LEADING, _take),
    (Phase.HOLDING, Situation.OWN_PROPOSED): (Phase.LEADING, _shrink),
    (Phase.HOLDING, Situation.ELECTION): (Phase.HOLDING, _shrink),
    (Phase.HOLDING, Situation.UNSHARED): (Phase.ABSENT, _drop),
    (Phase.LEADING, Situation.AGREED): (Phase.FOLLOWING, _take),
    (Phase.LEADING, Situation.PROPOSED): (Phase.FOLLOWING, _shrink),
    (Phase.LEADING, Situation.OWN_AGREED): (Phase.LEADING, _take),
    (Phase.LEADING, Situation.OWN_PROPOSED): (Phase.LEADING, _shrink),
    (Phase.LEADING, Situation.ELECTION): (Phase.HOLDING, _shrink),
    (Phase.LEADING, Situation.UNSHARED): (Phase.ABSENT, _drop),
}
