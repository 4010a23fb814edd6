# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The types of the status, shared by the processes that write it and the commands and modules that read it.

Long because the status has many parts, and this is their one declaration.

They are typed dictionaries, because the status travels as JSON and its keys are an interface. Times are in seconds.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Literal, TypedDict

NOT_STARTED_TEXT = "could not be started"
"""The `last` of a tracked script whose program is gone or not executable."""
LEFT_OUT = "left out"
"""The `state` of a tracked script that could not be run when the file was loaded."""
READ_ONLY_TEXT = "its database is read-only"
REPLICA_TEXT = "its database is a standby"
"""The `obstacle` of a director that has no fault, and waits for the promotion of its database."""

Severity = Literal["critical", "warning"]


class _ProblemRow(TypedDict):
    code: str
    severity: Severity
    subject: str
    """The first of `subjects`, or empty for a problem of the whole host."""
    text: str
    """The cause with the names of its subjects."""


class ProblemRow(_ProblemRow, total=False):
    """One cause in the list `problems` of the agent's status.

    A play also reads it from an agent that it then refuses as too old, which lacks these keys.
    """

    cause: str
    """What is wrong, without the names of the subjects before it."""
    remedy: str
    subjects: list[str]
    """All that it hits, such as services by their `name`, and virtual routers."""


class AskedBy(TypedDict):
    """Who has given a command, and why. `time`: seconds since the epoch."""

    user: str
    reason: str
    time: float


class Signed(TypedDict, total=False):
    """The result of a command. `asked_by` is missing if the command has named neither a user nor a reason."""

    asked_by: AskedBy


class Config(Signed):
    """The file that is served. `config_id`: the agent's option --config-id, empty without one."""

    file: str
    config_id: str
    sha256: str
    revision: str
    loaded_at: float
    warnings: int
    reloads: dict[str, int]
    last_refusal: list[str]


class LastRun(TypedDict, total=False):
    """The last result of a tracked script or check. `running`: a script runs at this moment."""

    last: str
    output: str
    running: bool
    remedy: str
    """For the way in which a check has failed, or empty."""


class Tracked(LastRun):
    """A tracked object, and what it does to the virtual router that tracks it."""

    kind: str
    name: str
    state: str
    failing: bool
    weight: int
    reverse: bool
    yields: bool
    priority_change: int
    fault: bool
    unchecked: bool


class ProcessCount(TypedDict, total=False):
    """How many processes match a vrrp_track_process."""

    processes: int


class Tracker(LastRun, ProcessCount):
    """A tracked object by itself."""

    verdict: str


class _InstanceOptions(TypedDict, total=False):
    refused_addresses: dict[str, str]
    """The virtual addresses that the kernel has refused to set, each with the error."""
    rival: str
    """Only if a master sees another host with its VIP: the likely cause, and the remedy."""


class Instance(_InstanceOptions):
    """A virtual router. `since` counts from the epoch."""

    state: str
    wants_master: bool
    since: float
    since_seconds: float
    reason: str
    why: str
    priority_reasons: list[str]
    interface: str
    virtual_router_id: int
    version: int
    priority: int
    effective_priority: int
    advert_int: float
    virtual_ipaddress: list[str]
    virtual_ipaddress_excluded: list[str]
    source: str
    unicast_peer: list[str]
    master: str
    master_priority: int
    faults: list[str]
    standby: bool
    heard_from: str
    master_reason: str
    protocol_error: str
    counters: dict[str, int]
    discards: dict[str, int]
    tracked: list[Tracked]


class Group(TypedDict):
    """A sync group."""

    state: str
    members: list[str]


class Request(Signed):
    """An operator's takeover or standby."""

    asked: str
    seconds_left: float | None
    """None for a standby without a time limit."""


class _Acquisition(TypedDict):
    state: str
    verified: bool
    failures: int
    demoted: bool
    runs: int
    last: str


class Acquisition(_Acquisition, total=False):
    """An instance's `acquire` and `verify`. `runs` counts those of `acquire`; `last` and `output` tell of failures."""

    output: str


class FloatingUnits(TypedDict):
    """The units of `run`. `state`: stopped, waiting, starting, running, failed or stopping. `last`: their failure."""

    units: list[str]
    state: str
    last: str


class VrrpRouters(TypedDict):
    """What the virtual routers report."""

    instances: dict[str, Instance]
    groups: dict[str, Group]
    mastership: dict[str, Request]
    returning: Mapping[str, Mapping[str, float]]
    acquisitions: Mapping[str, Acquisition]
    units: Mapping[str, FloatingUnits]
    tracking: Mapping[str, Tracker]
    notify_fifo: object
    lateness_seconds: float
    stalls: int
    packets_for_others: int
    reloads: int


class Vrrp(VrrpRouters, total=False):
    """The part of the VRRP process. `fallback`: by shared address that runs as a plain virtual router, the reason."""

    fallback: Mapping[str, str]


class _Check(TypedDict):
    check: str
    target: str
    up: bool
    has_run: bool
    failures: int
    next: float


class Check(_Check, total=False):
    """One check of a server. The keys of its last result are missing until there is one.

    `successes`, `rise`: only while it is down with `rise` above 1; those in a row so far, and those needed.
    """

    successes: int
    rise: int
    ok: bool
    text: str
    age: float
    took: float
    kind: str
    """Only after a failure: the value of its FailureKind."""
    status: int
    """The HTTP status code, if it is the reason of the failure."""
    expired: bool
    """Only if an expired certificate is that reason."""


class Load(TypedDict):
    """What follows from the answers of a server's load agent. Shares are in percent of the configured weight."""

    weight: int
    share: int
    moving_to: int
    drained: bool
    most_connections: int | None
    dry_run: bool


class LastFailure(TypedDict):
    """The result with which a check of a server last went down."""

    check: str
    text: str
    age: float


class _ServerStatus(TypedDict):
    name: str
    alive: bool
    held: bool
    slow_start: bool
    configured_weight: int
    weight: int | None
    checks: list[Check]


class ServerStatus(_ServerStatus, total=False):
    """A real server. `weight` is the one wanted in the table, None if it is not to be there. `runtime_weight`: set by
    `lvs-agent weight` in place of `configured_weight`.
    """

    label: str
    """Its `snmp_name`."""
    reasons: list[str]
    """Why it does not simply have `configured_weight`: values of ServerReason."""
    limit: int
    """The most connections, if a reason limits them."""
    weight_as_master: int | None
    """Only with the reason local-node: the weight without it."""
    since_seconds: float
    """The time for which `alive` has had its value."""
    transitions: int
    last_failure: LastFailure
    flapping: bool
    load: Load
    runtime_weight: int
    backup: bool
    standby: bool
    """It is not `alive` only because it is a healthy replica."""
    drained: bool
    traffic: dict[str, int]


SorryServer = TypedDict("SorryServer", {"name": str, "in": bool})


BackupPool = TypedDict("BackupPool", {"in": bool, "threshold": int})


class DrainingServer(TypedDict):
    """A server that DNS no longer lists. connections: None until they are counted."""

    name: str
    connections: int | None


class DnsPool(TypedDict):
    """The dns_pool of a virtual server.

    error: why the last response was incomplete or not used. age: seconds since the last complete one, if this process
    has had one. servers: the names of the listed servers. kept: those that are no longer listed, and still needed.
    """

    name: str
    type: str
    error: str
    age: float | None
    servers: list[str]
    kept: list[str]
    draining: list[DrainingServer]


class _Pool(TypedDict):
    name: str
    quorum: int
    hysteresis: int
    quorum_up: bool
    weight_sum: int
    sorry_server: SorryServer | None


class Pool(_Pool, total=False):
    """A virtual server without its real servers. `backup_pool`: only if some of these have `backup`. `traffic`, here
    and in a server: the kernel's counters, which only the page and the text of `status` ask for.
    """

    label: str
    """Its `snmp_name`."""
    method: str
    """NAT, DR or TUN, or several joined by `+`."""
    scheduler: str
    backup_pool: BackupPool
    dns_pool: DnsPool
    key: str
    """The ServiceKey as text; that of the first member for a group."""
    one_primary: bool
    floor: int
    """The number of servers that stay although they fail. Only if there are any."""
    suspended: bool
    """Its checks rest because of ha_suspend."""
    ports: str
    traffic: dict[str, int]


class Service(Pool):
    """A virtual server."""

    servers: list[ServerStatus]


class _Drain(Signed):
    server: str


class Drain(_Drain, total=False):
    """A drained server: by a file in the folder `maintenance`, or by a request, which has the other keys."""

    maintenance: str
    deferred: bool
    """It still gets clients, as the last working server of a service."""
    since: float
    deadline: float | None
    seconds_left: float | None
    connections: int | None
    clients: int | None
    sessions: int
    """The sticky clients that still come to it. Only while they may stay."""
    label: str
    """The server's name. Only in the response to a request about drains."""


class RemovedServer(TypedDict):
    """A server that has left the file, and may finish its connections for the drain_timeout of its service."""

    service: str
    name: str
    connections: int
    """Established ones, or UDP flows."""
    sessions: int
    """Its sticky clients, with sticky_drain."""
    seconds_left: float
    cut_by: str
    """Empty while it drains. Else these clients were cut off, by "timeout" or its "failure". A reload forgets that."""


class Election(Signed):
    """The present primary of a service, if an operator has elected it on this director."""

    service: str
    server: str


class Weight(Signed):
    """A weight that `lvs-agent weight` has set for an address, or for one port of it."""

    server: str
    weight: int


class Counters(TypedDict):
    """Of the checker, since its start."""

    changes: int
    refused: int
    reconciles: int
    repaired: int
    checks: int
    not_made: dict[str, int]
    lateness: float


class Pipe(TypedDict):
    """A notify FIFO."""

    path: str
    dropped: int


class SyncDaemon(TypedDict):
    """One of the kernel's sync daemons."""

    role: str
    interface: str
    id: int
    group: str
    port: int
    ttl: int
    maxlen: int


class Announced(TypedDict):
    """The routes for routers. routers: the state of each BGP session."""

    table: int
    withdrawn: bool
    refused: str
    daemon: str
    """Either "ok", or why no routing daemon passes the routes on."""
    routers: Mapping[str, str]
    addresses: dict[str, str]


class _CheckerHost(TypedDict):
    counters: Counters
    drains: list[Drain]
    pipes: list[Pipe]
    refused: list[str]
    sync_daemons: list[SyncDaemon]
    kernel: str


class CertificateRow(TypedDict):
    """The certificate of a server, or of a tracked check. `expires_at`: seconds since the epoch."""

    service: str
    server: str
    expires_at: float


class TrackerPart(TypedDict, total=False):
    """The part of the tracker."""

    certificates: list[CertificateRow]


class CheckerHost(_CheckerHost, total=False):
    """The part of the checker without its services. `kernel` is "ok", or why the table is out of reach."""

    announced: Announced
    certificates: list[CertificateRow]
    elections: list[Election]
    removed: list[RemovedServer]
    weights: list[Weight]


class Checker(CheckerHost):
    """The part of the checker."""

    services: list[Service]


class Readiness(TypedDict):
    """Whether a linked director serves, and whether it could. `host` and `page` are empty until it has reported."""

    host: str
    page: str
    """The URL of its status page, if other hosts can reach one."""
    state: str
    """MASTER of any virtual router, BACKUP, FAULT in all of them, or empty if that is not known."""
    master_of: Sequence[str]
    can_take_over: bool
    obstacle: str
    """Why it cannot, or else why it is the worse choice."""


class Director(Readiness):
    """Another director, as the link shows it."""

    answers: bool
    trouble: str
    master: bool
    returning: bool
    settled: bool
    services: str
    syncid: int
    reached: int
    revision: str
    both_master: Sequence[str]
    same_services: bool
    other_revision_seconds: float
    connections_taken: int


class _ShareOptions(TypedDict, total=False):
    other_masters: list[str]
    """The linked directors that are MASTER of its virtual router beside this one."""


class Share(_ShareOptions):
    """A shared address. Parts of the clients are from 0 to 1. `broken`: the kernel refuses what sharing needs."""

    instance: str
    share: float
    directors: dict[str, float]
    agreed: bool
    drained: bool
    trouble: str
    broken: bool


class _ProbeOptions(TypedDict, total=False):
    clients_connect: bool
    """Only with cannot-tell: the probe cannot connect, although clients can."""


class ProbeTarget(_ProbeOptions):
    """`state` is served, retrying, failed, cannot-tell or not-measured; `text` says why."""

    state: str
    text: str


class _ProbesOptions(TypedDict, total=False):
    pages: list[str]
    """The probes that ask for a front page."""


class Probes(_ProbesOptions):
    """`total` and `failed` count the probes that this director has sent or asked for."""

    total: int
    failed: int
    targets: dict[str, ProbeTarget]


class Finishing(TypedDict):
    """The connections of a VIP that has left this host. `connections` is None until they are counted."""

    connections: int | None
    seconds_left: float


class ResetConnections(TypedDict):
    """The connections that did not finish after a VIP last left this host."""

    connections: int
    reason: str


class Moves(TypedDict):
    """`finish_timeout`. `finishing` and `reset` are by VIP; `passing` counts by the director that finishes them.

    `obstacle`: why a move to or from this host breaks connections, or "".
    """

    finishing: dict[str, Finishing]
    reset: dict[str, ResetConnections]
    passing: dict[str, int]
    obstacle: str


class _PeersOptions(TypedDict, total=False):
    probes: Probes
    moves: Moves


class Peers(_PeersOptions):
    """The part of the peers process. `port` and `key` are "ok", or what is wrong."""

    here: Readiness
    directors: dict[str, Director]
    waits_for: list[str]
    handing_over_to: list[str]
    missing_share: float | None
    ping_nodes: int
    reached: int
    gives_way: bool
    handed_over_again: int
    shown_out: int
    port: str
    key: str
    shares: dict[str, Share]


class Segment(TypedDict):
    """The part of the segment process. `findings` are made by Finding.as_segment_row."""

    findings: list[dict[str, str]]
    looks: int
    age: float | None
    failed: str


class Bfd(TypedDict):
    """The part of the BFD process: the state of each session."""

    sessions: dict[str, str]


class Own(TypedDict):
    """The part of the parent."""

    version: str
    program: str
    pid: int
    config: Config
    processes: dict[str, dict[str, float | None]]
    watchers: Mapping[str, Mapping[str, str]]


class Status(Own, total=False):
    """The whole status. A child's part is missing if the file does not need it, and None if it did not answer."""

    problems: list[ProblemRow]
    vrrp: Vrrp | None
    checker: Checker | None
    tracker: TrackerPart | None
    peers: Peers | None
    segment: Segment | None
    bfd: Bfd | None


class Event(TypedDict):
    """control.recent.Entry."""

    time: float
    event: str
    text: str


class PublicStatus(Status, total=False):
    """The status of /status.json and the status page. `time`: when it was read, counted from the epoch."""

    time: float
    host: str
    cluster: str
    events: list[Event]


class Response(TypedDict, total=False):
    """The agent's response on its control socket. Beside `ok`, it has the keys that belong to the command."""

    ok: bool
    error: str
    unknown: bool
    """The request names a server that the agent does not have."""
    findings: list[str]
    notes: list[str]
    version: str
    status: Status
    drains: list[Drain]
    weights: list[Weight]
    ledger: Mapping[str, object]
