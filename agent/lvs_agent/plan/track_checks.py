# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Translates each tracked vrrp_track_check to the conditions that the tracker process runs. Pure."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from ipaddress import ip_address
from typing import TYPE_CHECKING, Any, NamedTuple, Union

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective, track_check
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind
from ansible_collections.lvs.cluster.plugins.module_utils.health.client_checks import describe_client_port

from ..checks.endpoint import Endpoint
from ..checks.outcome import ReplicaSigns
from ..checks.protocols.dns import DnsCheck
from ..checks.protocols.http import HttpCheck
from ..checks.protocols.mysql import MysqlCheck
from ..checks.protocols.pgsql import PgsqlCheck
from ..checks.protocols.redis import RedisCheck
from ..checks.protocols.tcp import TcpCheck
from ..checks.protocols.udp import UdpCheck, trusts_silence
from ..checks.protocols.upstream import UpstreamCheck
from ..primary_evidence import Role, classify_failure
from ..vrrp.fitness import NO_PATIENCE, Patience, make_patience
from .checkers import Real, checks_of, unsupported_settings
from .checks import service_name, service_numbers

if TYPE_CHECKING:
    from ..checks.runner_io import Check
    from ..checks.scheduler import Schedule

PAGE_INTERVAL, PAGE_FALL = 1.0, 4
"""Seconds between two requests for the page of `probe`, and the failures in a row that count. A real page costs more
than a health page, and has sporadic errors."""


@dataclass(frozen=True)
class NetworkCondition:
    """A health check that must succeed."""

    label: str
    schedule: Schedule = field(hash=False)  # a condition is looked up dozens of times for each result
    check: Check = field(hash=False)

    @property
    def has_query(self) -> bool:
        """Whether it asks a database a question, to which "no" is a regular answer."""
        if isinstance(self.check, RedisCheck):
            return True
        return isinstance(self.check, (MysqlCheck, PgsqlCheck)) and self.check.query is not None

    @property
    def needs_response(self) -> bool:
        """Whether it needs more than an open port."""
        return not isinstance(self.check, TcpCheck) and not trusts_silence(self.check)

    @property
    def endpoint(self) -> Endpoint | None:
        """Where the check connects; None if it is of a kind that has no address."""
        return getattr(self.check, "endpoint", None)

    @property
    def port(self) -> int:
        """The port to which the check connects, or 0."""
        return 0 if self.endpoint is None else self.endpoint.port

    def read_role(self, kind: FailureKind) -> Role:
        """Return what a failure says of the role. A database that has closed its port has no clients to keep."""
        is_database = self.has_query or isinstance(self.check, TcpCheck)
        return Role.DENIES if is_database and kind is FailureKind.REFUSED else classify_failure(kind)

    def vary(self, **changes: Any) -> Check:
        """Return a copy of the check in which these fields of its endpoint are replaced."""
        check: Any = self.check
        varied: Check = replace(check, endpoint=replace(check.endpoint, **changes))
        return varied


@dataclass(frozen=True)
class PageCondition(NetworkCondition):
    """The request for the page that the user has named in `probe`."""


@dataclass(frozen=True)
class UnitCondition:
    """A systemd unit that must be active. label: its full name."""

    label: str


@dataclass(frozen=True)
class QuorumCondition:
    """Virtual servers that must have their quorum. services: their names in the checker, one for each protocol."""

    label: str
    services: tuple[str, ...]


Condition = Union[NetworkCondition, UnitCondition, QuorumCondition]


class Places(NamedTuple):
    """Where else a check of 127.0.0.1 may find its application: the VIPs and interfaces of the instances that track it.

    may_trust_socket: a socket on the VIP is enough for a backup. It says nothing about a role, such as the primary.
    client_port: as the user has declared it, or 0. Clients could not reach a socket on the host's own address.
    """

    vips: tuple[str, ...] = ()
    interfaces: frozenset[str] = frozenset()
    may_trust_socket: bool = False
    client_port: int = 0


NO_PLACES = Places()
CONNECTION_PAUSE = 5.0
"""Seconds between two connections of a TCP_CHECK that passes, or two datagrams that need no reply."""
REQUESTS_IN_PATIENCE = 8
"""How often a healthy application is asked within yield_after. Only a request shows a bad response. With fewer of
them, a master would yield noticeably later, or to a backup that has the same fault and does not know it yet."""
DATAGRAMS_IN_PATIENCE = 3
"""The same for a UDP_CHECK, whose usual failure is silence. A resolver stores each query, and shows it to its users."""


@dataclass(frozen=True)
class TrackCheck:
    """One vrrp_track_check; `interval` in seconds."""

    conditions: tuple[Condition, ...]
    interval: float
    rise: int
    fall: int
    init_fail: bool
    replica_signs: ReplicaSigns
    """The failures by which a condition says that this host is a working standby."""
    patience: Patience = NO_PATIENCE
    places: Places = NO_PLACES
    primary_timeout: float | None = None
    """Only with one_primary."""
    has_same_data: bool = False
    vips: tuple[str, ...] = ()
    """Those of the instances that track it."""
    client_port: int = 0
    is_of_health: bool = False
    """It asks whether the application works, and not whether this host has a role such as the primary."""

    def find_rise(self, condition: Condition) -> int:
        """Return the successes that take about as long for this condition as `rise` does at the usual interval."""
        if not isinstance(condition, NetworkCondition) or condition.schedule.delay_loop <= self.interval:
            return self.rise
        return math.ceil(self.rise * self.interval / condition.schedule.delay_loop)

    def find_pause(self, condition: NetworkCondition) -> float:
        """Return the seconds between two attempts of a condition that passes; 0 if it has one at each interval.

        In the pause the tracker only asks the kernel whether the port is open. That needs one plain port of this host.
        Only a request can show a change of role, so a check without yield_after makes one at each interval.
        """
        check, endpoint = condition.check, condition.endpoint
        if endpoint is None or not endpoint.port or self.places is NO_PLACES or condition.schedule.urls > 1:
            return 0.0
        has_socket_options = endpoint != Endpoint(endpoint.address, endpoint.port, endpoint.timeout)
        if has_socket_options:  # a mark or a source can give its packets another way
            return 0.0
        if isinstance(check, TcpCheck):
            return 0.0 if check.half_open else CONNECTION_PAUSE
        has_own_interval = isinstance(check, UpstreamCheck) or isinstance(condition, PageCondition)
        if self.fall == 1 or has_own_interval:
            return 0.0
        yield_after = self.patience.failure
        if trusts_silence(check):
            return CONNECTION_PAUSE if yield_after else 0.0
        requests = DATAGRAMS_IN_PATIENCE if isinstance(check, UdpCheck) else REQUESTS_IN_PATIENCE
        return min(yield_after / requests, endpoint.timeout / 2)

    def is_polled(self, condition: Condition) -> bool:
        """Return whether the tracker asks about a condition at each interval: a unit, a quorum, a port in a pause."""
        return not isinstance(condition, NetworkCondition) or self.find_pause(condition) > 0

    def needs_second_success(self, condition: Condition) -> bool:
        """Return whether one success after errors counts only with the next. An overloaded site serves some checks."""
        return self.is_of_health and isinstance(condition, NetworkCondition) and isinstance(condition.check, HttpCheck)

    def find_fall(self, condition: Condition) -> int:
        """Return the failures in a row that take a condition down."""
        return max(self.fall, PAGE_FALL) if isinstance(condition, PageCondition) else self.fall

    def find_patience(self, condition: Condition, *, was_slow: bool) -> Patience:
        """Return how long a failure and a recovery have to last. was_slow: its last failure was a timeout.

        Only the page of `probe` differs from the check's own patience.
        The master yields one request after its page is down. In a fault of all hosts, the page is then down on the
        backups too, and so they wait when it passes again.
        """
        if not isinstance(condition, PageCondition) or not isinstance(condition.check, HttpCheck):
            return self.patience
        interval = condition.schedule.delay_loop
        until_down = (self.find_fall(condition) + 0.5) * interval
        recovery = max(self.patience.failure, interval) + (condition.check.endpoint.timeout if was_slow else interval)
        return Patience(max(self.patience.failure, until_down), recovery)

    def find_interval(self, condition: Condition) -> float:
        """Return the seconds from one attempt to the next while a condition fails."""
        return condition.schedule.delay_loop if isinstance(condition, NetworkCondition) else self.interval


def plan(document: model.Document) -> dict[str, TrackCheck]:
    """Return the plan of each tracked check, by its name."""
    instances = _map_instances(document)
    blocks = track_check.list_tracked_checks(document)
    return {block.name: _plan_check(document, block, instances.get(block.name, ())) for block in blocks}


def _plan_check(
    document: model.Document, block: model.VrrpTrackCheck, instances: Sequence[model.VrrpInstance]
) -> TrackCheck:
    return TrackCheck(
        conditions=tuple(dict.fromkeys(_conditions(document, block))),
        interval=track_check.interval(block),
        rise=block.rise or 1,
        fall=block.fall or 1,
        init_fail=bool(block.init_fail),
        replica_signs=read_replica_signs(block),
        patience=make_patience(block.yield_after, track_check.timeout(block)),
        places=_list_places(block, instances),
        primary_timeout=effective.primary_timeout(block) if block.one_primary else None,
        has_same_data=bool(block.same_data),
        vips=_list_vips(instances),
        client_port=block.client_port or 0,
        is_of_health=_is_of_health(block),
    )


def read_replica_signs(block: model.VrrpTrackCheck | model.VirtualServer) -> ReplicaSigns:
    """Return the failures by which a server says that it is a healthy standby."""
    no_row, status = bool(block.no_row_is_standby), block.standby_status or 0
    return ReplicaSigns(no_row, status, any_response=bool(block.one_primary) and not (no_row or status))


def list_tracked_services(document: model.Document) -> frozenset[str]:
    """Return the names of the virtual servers whose quorum an instance tracks."""
    names: set[str] = set()
    for block in track_check.list_tracked_checks(document):
        if block.quorum_of is not None:
            names.update(_service_names(document, block.quorum_of))
    return frozenset(names)


def unsupported(document: model.Document) -> Iterator[str]:
    """The reasons why tracked checks cannot run as written."""
    for block in track_check.list_tracked_checks(document):
        real = Real(document, *track_check.as_servers(block), None)
        for check in block.checks:
            yield from (f"vrrp_track_check {block.name}: {text}" for text in unsupported_settings(real, check))


def _map_instances(document: model.Document) -> dict[str, list[model.VrrpInstance]]:
    """Return the instances that track each check, by its name."""
    instances: dict[str, list[model.VrrpInstance]] = {}
    for instance in document.vrrp_instances:
        for block in track_check.list_checks_of(document, instance):
            instances.setdefault(block.name, []).append(instance)
    return instances


def _is_of_health(block: model.VrrpTrackCheck) -> bool:
    return bool(block.yield_on_failure) and not block.one_primary


def _list_vips(instances: Sequence[model.VrrpInstance]) -> tuple[str, ...]:
    lines = (line for instance in instances for line in instance.all_addresses)
    return tuple(str(ip_address(line.address.partition("%")[0])) for line in lines)


def _list_places(block: model.VrrpTrackCheck, instances: Sequence[model.VrrpInstance]) -> Places:
    """Return where else the application may listen; nowhere if the file names the address of a check."""
    if any(getattr(check, "connect_ip", None) for check in block.checks):
        return NO_PLACES
    return Places(
        _list_vips(instances),
        frozenset(instance.interface for instance in instances if instance.interface),
        may_trust_socket=bool(block.yield_on_failure),
        client_port=0 if block.client_port_guessed else block.client_port or 0,
    )


def _conditions(document: model.Document, block: model.VrrpTrackCheck) -> Iterator[Condition]:
    """Yield the conditions of a check: its unit, its quorum, its network checks, and the page of `probe`."""
    if block.unit is not None:
        yield UnitCondition(track_check.unit_name(block.unit))
    if block.quorum_of is not None:
        names = _service_names(document, block.quorum_of)
        yield QuorumCondition(f"virtual_server {' '.join(block.quorum_of)}", names)
    interval = track_check.interval(block)
    for usual_schedule, check in _plan_as_real_server(document, block):
        may_go_upstream = isinstance(check, (DnsCheck, UpstreamCheck))
        schedule = _repeat(usual_schedule, max(interval, usual_schedule.delay_loop) if may_go_upstream else interval)
        if isinstance(check, UpstreamCheck) and block.yield_on_failure:
            yield NetworkCondition(check.name, schedule, replace(check, may_fail_alone=True))
        elif isinstance(check, (MysqlCheck, PgsqlCheck, RedisCheck)) and interval < 1:
            yield NetworkCondition(check.name, schedule, replace(check, keeps_session=True))
        else:
            yield NetworkCondition(check.name, schedule, check)
    if block.probe is not None and _is_of_health(block):  # with a check of a role, a broken page would leave no master
        yield from _plan_page(document, block)


def _plan_page(document: model.Document, block: model.VrrpTrackCheck) -> Iterator[PageCondition]:
    """Yield the request of `probe` as a check of this host, if the clients' port has HTTP."""
    client_port = describe_client_port(block)
    if client_port is None or client_port["check"].get("protocol") != "http":
        return
    port, page = client_port["port"], client_port["check"]
    check_of_port = next((check for check in block.checks if getattr(check, "connect_port", None) == port), None)
    url: dict[str, Any] = {"path": page["name"], "status_code": tuple(page["statuses"])}
    options: dict[str, Any] = {
        "connect_ip": getattr(check_of_port, "connect_ip", None),
        "connect_port": port,
        "connect_timeout": page["timeout"],
        "virtualhost": page["host"] or None,
        "http_protocol": "1.1",
    }
    request = model.HttpGet(urls=(model.HttpUrl(**url),), **options)
    if "tls_name" in page:
        name = page["tls_name"] or None
        options.update(enable_sni=bool(name), sni_name=name, reject_expired=not page.get("accepts_expired"))
        expiry = getattr(check_of_port, "tls_expiry", None)
        request = model.SslGet(urls=(model.SslUrl(**url),), tls_expiry=expiry, **options)
    for schedule, check in _plan_as_real_server(document, replace(block, checks=(request,))):
        yield PageCondition("probe", _repeat(schedule, max(PAGE_INTERVAL, track_check.interval(block))), check)


def _plan_as_real_server(document: model.Document, block: model.VrrpTrackCheck) -> list[tuple[Schedule, Check]]:
    """Return the network checks of a block, as the checker would run them for a real server."""
    real = Real(document, *track_check.as_servers(block), None)
    return [scheduled_check for _key, scheduled_check in checks_of(real, block.name, "", {})]


def _repeat(schedule: Schedule, pause: float) -> Schedule:
    """Return a schedule with an attempt every `pause` seconds and no retries, because the tracker counts the results.

    A check of one url runs as one without urls. Otherwise it would repeat its first success at once.
    """
    schedule = replace(schedule, urls=0 if schedule.urls == 1 else schedule.urls, from_start=not schedule.urls)
    schedule = replace(schedule, delay_loop=pause, delay_before_retry=pause, warmup=0.0)
    return replace(schedule, rise=1, retry=0, alpha=False, fast_recovery=True, always_retry=False)


def _service_names(document: model.Document, words: tuple[str, ...]) -> tuple[str, ...]:
    """Return the checker's names of the virtual servers that the words of `quorum_of` select."""
    blocks = track_check.virtual_servers(document, words)
    numbered = zip(service_numbers(document), document.virtual_servers)
    return tuple(dict.fromkeys(service_name(server, number) for number, server in numbered if server in blocks))
