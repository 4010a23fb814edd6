# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The messages between the parent and its children.

A child sends all its messages to the parent. The parent passes each on to the other children that subscribe to its type
(`ChildKind.subscriptions`). Long because each message is declared here.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Callable, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.signature import UNSIGNED, Signature

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.drain.ledger import Key, Ledger
    from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding

    from ..control.recent import Entry
    from ..peers.ability import Health, Masters, Reach
    from ..peers.relay import Relay
    from ..primary_conflicts import Opinion
    from ..primary_evidence import TrackedRole
    from ..succession import HostReport, Record
    from ..vrrp.fitness import Fitness, Symptom
    from ..vrrp.reasons import Reason
    from .events import StateEvent


class Message:
    """Any message."""


class Fact(Message):
    """A message whose last value the parent keeps, and gives to each child that subscribes before that child starts."""


Send = Callable[[Message], None]

# -- between the parent and every child ----------------------------------------------


@dataclass(frozen=True)
class Ready(Message):
    """The child serves."""


@dataclass(frozen=True)
class States(Message):
    """What the next process of this child's kind continues from."""

    states: Mapping[str, str]


@dataclass(frozen=True)
class Reload(Message):
    """Apply this document, and answer Reloaded."""

    document: model.Document


@dataclass(frozen=True)
class Reloaded(Message):
    """The document is applied."""


@dataclass(frozen=True)
class AskStatusPart(Message):
    """Answer StatusPart with this number."""

    number: int


@dataclass(frozen=True)
class StatusPart(Message):
    """A child's part of the status, of values that JSON can hold."""

    number: int
    part: object
    problems: tuple[Finding, ...] = ()
    events: tuple[Entry, ...] = ()
    """The latest events of the child's log."""


@dataclass(frozen=True)
class Request(Message):
    """An operator's command, as control/requests.py has read it. The child answers Answer with this number."""

    number: int
    kind: str
    words: tuple[Any, ...]
    signature: Signature = UNSIGNED


@dataclass(frozen=True)
class Answer(Message):
    """The answer for the client of the control socket."""

    number: int
    document: dict[str, object]


@dataclass(frozen=True)
class Ping(Message):
    """Answered with Pong by the child's event loop, for the watchdog."""


@dataclass(frozen=True)
class Pong(Message):
    """The child's event loop runs."""


@dataclass(frozen=True)
class Stop(Message):
    """End gracefully. keep: leave the settings in the kernel."""

    keep: bool


# -- the start and the end of the VRRP process ---------------------------------------


@dataclass(frozen=True)
class Prepared(Message):
    """All is set up; it sends no advert before Begin."""


@dataclass(frozen=True)
class Begin(Message):
    """Start the virtual routers. after_another: a previous VRRP process was ended for this."""

    after_another: bool


@dataclass(frozen=True)
class Released(Message):
    """The virtual routers have stopped; only their notify scripts may still run."""


# -- facts ---------------------------------------------------------------------------


@dataclass(frozen=True)
class Journal(Fact):
    """The path of the ledger of drains and weights."""

    path: str


@dataclass(frozen=True)
class LoadedFile(Fact):
    """The digest of the configuration file that is served."""

    sha256: str


@dataclass(frozen=True)
class VrrpStates(Fact):
    """The States of the VRRP process."""

    states: Mapping[str, str]


@dataclass(frozen=True)
class Impaired(Fact):
    """Why this director cannot forward or judge; empty if it can. The parent makes it of the checker's state."""

    reason: str


@dataclass(frozen=True)
class TableState(Message):
    """From the checker to the parent: why the kernel's IPVS table is out of reach; empty if it is not."""

    error: str


@dataclass(frozen=True)
class BfdStates(Fact):
    """The known states of BFD sessions by name: 1 up, 0 down."""

    states: Mapping[str, int]


@dataclass(frozen=True)
class TrackedChecks(Fact):
    """By vrrp_track_check: whether it is up, if that is known, and its last results as text.

    unchecked: those that are down because a condition cannot be tested. replicas: those that are down because their
    database is a standby. failing_open: those whose quorum_of holds only because of `floor`.
    """

    verdicts: Mapping[str, bool]
    texts: Mapping[str, str]
    unchecked: frozenset[str] = frozenset()
    replicas: frozenset[str] = frozenset()
    failing_open: frozenset[str] = frozenset()
    fitness: Mapping[str, Fitness] = field(default_factory=dict)
    roles: Mapping[str, TrackedRole] = field(default_factory=dict)
    """Of those with one_primary."""
    symptoms: Mapping[str, Symptom] = field(default_factory=dict)
    """Of those that are down."""
    held: frozenset[str] = frozenset()
    """Those whose failure has followed the VIP, and so does not move it again (tracker_process/hold.py)."""
    remedies: Mapping[str, str] = field(default_factory=dict)
    """For those whose last attempt has failed."""


@dataclass(frozen=True)
class ReplacedFailing(Message):
    """An instance that tracks these checks has taken over from a master with the lowest priority."""

    checks: tuple[str, ...]
    yielded_at: float
    """When the instance itself was last a master with a failing check, in monotonic seconds."""


@dataclass(frozen=True)
class AskQuorums(Message):
    """The checker answers Quorums for the virtual servers with these names."""

    services: tuple[str, ...]


@dataclass(frozen=True)
class Quorums(Message):
    """By virtual server, whether it has its quorum. failing_open: those that have it only because of `floor`."""

    up: Mapping[str, bool]
    failing_open: frozenset[str] = frozenset()


@dataclass(frozen=True)
class MastershipRequests(Fact):
    """By virtual router: `takeover` or `standby`, and when that ends, in monotonic seconds."""

    requests: Mapping[str, tuple[str, float]]
    signatures: Mapping[str, Signature] = field(default_factory=dict)


# -- between the VRRP process, the peers process and the checker -----------------------


@dataclass(frozen=True)
class Returning(Message):
    """Virtual routers delay their preemption until Returned."""


@dataclass(frozen=True)
class Returned(Message):
    """The returning director may take over. switch: another director serves now. held_back: but not these."""

    switch: bool
    held_back: tuple[str, ...] = ()


@dataclass(frozen=True)
class ExtendReturn(Message):
    """The time limit for Returned begins anew for these virtual routers; None: for all."""

    routers: tuple[str, ...] | None


@dataclass(frozen=True)
class TakingOver(Message):
    """A virtual router will preempt in a moment."""


@dataclass(frozen=True)
class PrepareStandby(Message):
    """A master is about to stand by, at the Request of this number."""

    number: int


@dataclass(frozen=True)
class PrepareTakeover(Message):
    """A backup is about to take over, at the Request of this number."""

    number: int


@dataclass(frozen=True)
class SuccessorPrepared(Message):
    """The answer to both: the director that gets the clients is prepared for them."""

    number: int


@dataclass(frozen=True)
class MayYield(Message):
    """During a stop: the other directors are prepared for this one's clients."""


@dataclass(frozen=True)
class HandedOver(Message):
    """During a stop: no other director needs the IPVS table any more. It implies MayYield."""


@dataclass(frozen=True)
class GiveWay(Message):
    """Whether this director leaves the addresses to one that reaches more of the network."""

    gives: bool


@dataclass(frozen=True)
class ServiceHealth(Fact):
    """By virtual server, whether this director can serve it. Empty if it does not compare that with others."""

    services: Mapping[str, Health]
    reach: Mapping[str, Reach] = field(default_factory=dict)


@dataclass(frozen=True)
class Examine(Message):
    """The checker runs the checks of these virtual servers now, and answers Examined with this number.

    restart: it gives up the running attempts of failed checks.
    """

    number: int
    services: tuple[str, ...]
    restart: bool = False


@dataclass(frozen=True)
class Examined(Message):
    """The virtual servers that have passed their checks since the request."""

    number: int
    passed: tuple[str, ...]


class Standing(NamedTuple):
    """Why an instance has its priority. base: that without the comparison. penalty: what failed tracking costs it."""

    reasons: frozenset[Reason]
    base: int
    penalty: int = 0
    is_refused: bool = False
    """It is master, and the kernel has refused one of its addresses, routes or rules."""
    symptoms: tuple[Symptom, ...] = ()
    """Of what it tracks with a weight or with yield_on_failure."""
    has_lost_role: bool = False
    """It is in FAULT because something that it or its sync group tracks has failed."""
    failing: frozenset[tuple[str, str]] = frozenset()
    """The part of `Standings.failing` that it or another member of its sync group tracks."""


@dataclass(frozen=True)
class Standings(Fact):
    """From the VRRP process, by instance."""

    instances: Mapping[str, Standing]
    failing: frozenset[tuple[str, str]] = frozenset()
    """The kind and name of each tracked object that lowers a priority."""
    trouble: str = ""
    """The failed checks and other faults in words, for the status of all directors."""


class Lease(NamedTuple):
    """A priority that another director has granted, as in peers/lease.py. text: for the status."""

    priority: int
    base: int
    claims: bool
    text: str


@dataclass(frozen=True)
class Compared(Fact):
    """The result of the comparison with other directors, by instance. It ends unless it is repeated."""

    leases: dict[str, Lease] = field(default_factory=dict)
    serves_less: dict[str, str] = field(default_factory=dict)
    """Why it has granted a lease."""
    yields: dict[str, str] = field(default_factory=dict)
    """Why it takes the lowest priority."""
    obstacles: dict[str, str] = field(default_factory=dict)
    """Why it stays master although another director serves what fails here."""
    unfit: dict[str, str] = field(default_factory=dict)
    """Why a standby would give it to a director that serves less."""
    masters: Masters | None = None
    """None if the link shows no master."""


@dataclass(frozen=True)
class AskSettled(Message):
    """The checker answers Settled. repeat: it first runs the failed checks again, whose results may be out of date."""

    repeat: bool = False


@dataclass(frozen=True)
class Settled(Message):
    """Whether every check has a result."""

    settled: bool


@dataclass(frozen=True)
class OwnLedger(Fact):
    """The drains and weights that the checker has applied; None after it has stopped."""

    ledger: Ledger | None


@dataclass(frozen=True)
class PeerLedger(Message):
    """The drains and weights of another director. The checker sends OwnLedger if they change its own."""

    peer: str
    ledger: Ledger


@dataclass(frozen=True)
class OwnPrimaries(Fact):
    """By service with one_primary: its primary, and when the checker has elected it."""

    primaries: Mapping[str, tuple[str, float]]
    records: Mapping[str, Record] = field(default_factory=dict)
    """Also of the services whose primary fails now."""


@dataclass(frozen=True)
class TrackedPrimaries(Fact):
    """From the VRRP process, by instance that tracks a check or script with one_primary."""

    reports: Mapping[str, HostReport]


@dataclass(frozen=True)
class PeerPrimaries(Message):
    """What another director knows for one_primary. opinions: by service. reports: by instance."""

    peer: str
    opinions: Mapping[str, Opinion]
    reports: Mapping[str, HostReport]


@dataclass(frozen=True)
class ProposeDrain(Message):
    """Asks the other directors to judge a drain. DrainJudged follows."""

    number: int
    key: Key
    floor: int


@dataclass(frozen=True)
class DrainJudged(Message):
    """refusal: why another director refuses the drain, or ''. unheard: those that have not judged it."""

    number: int
    refusal: str
    unheard: tuple[str, ...]


@dataclass(frozen=True)
class JudgeDrain(Message):
    """Another director proposes a drain. DrainOpinion follows."""

    peer: str
    number: int
    key: Key
    floor: int


@dataclass(frozen=True)
class DrainOpinion(Message):
    """refusal: why this director refuses that drain, or ''."""

    peer: str
    number: int
    refusal: str


@dataclass(frozen=True)
class Advertise(Message):
    """Another director is master of this virtual router too: send an advert now."""

    router: str


@dataclass(frozen=True)
class Relayed(Message):
    """Between the VRRP process and that of another director, through the peers processes.

    director: the one that has sent it, or that gets it; empty for all.
    """

    director: str
    relay: Relay


@dataclass(frozen=True)
class Announce(Message):
    """Announce the addresses of this virtual router to the neighbours."""

    router: str


# -- SNMP and D-Bus ------------------------------------------------------------------


@dataclass(frozen=True)
class Event(Message):
    """Something has happened (ipc/events.py)."""

    what: StateEvent


@dataclass(frozen=True)
class AskStatus(Message):
    """The parent answers Status."""


@dataclass(frozen=True)
class Status(Message):
    """The whole status as JSON."""

    text: str


@dataclass(frozen=True)
class Perform(Message):
    """what: RELOAD, GARP of the virtual router, or a dump by the name of its signal. The parent answers Done."""

    number: int
    what: str
    router: str


@dataclass(frozen=True)
class Done(Message):
    """The Perform with this number is done."""

    number: int
