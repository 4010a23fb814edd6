# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Translates the document to the checker child's plan: checks, pools, and the resulting IPVS table. Pure.

A Service here is one virtual_server block. It has one service in the kernel or, with a group, one for each of the
group's addresses and marks, which share its pool and checks.

Long because reading a pool's state from the table has to mirror how the table is made.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from ipaddress import ip_address
from typing import (
    TYPE_CHECKING,
    Callable,
    NamedTuple,
)

from ansible_collections.lvs.cluster.plugins.module_utils.conf.findings import ERROR, Finding
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.server_reason import ServerReason
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServerKey

from ..ipvs import table as ipvs
from ..pool import decision as pool_decision
from ..pool import state as pool_state
from ..pool import weights
from ..pool.decision import Decision, Decisions, decide
from ..pool.drain import DrainState
from ..pool.fail_open import Gravity
from . import services as plan_paths
from .checkers import HOLD_REQUESTS, CheckKey, Real, checks_of, unsupported_settings
from .group_marks import plan_mark_services
from .real_servers import LeavingServer, with_shared
from .services import forwarding, hashes_by_fixed_weight, hashes_idle_servers, kernel_services

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..checks.runner_io import Check
    from ..checks.scheduler import Schedule

SORRY_SERVER = pool_decision.SORRY_SERVER
"""The sorry server's key in `Service.destinations` too."""
FALLBACK_SCHEDULERS = ("sh", "mh")
"""Schedulers whose first flag (sh-fallback, mh-fallback) sends clients of a server with weight 0 to another one."""
_NEED_FALLBACK = frozenset((ServerReason.DRAINED, ServerReason.REMOVED, ServerReason.LOCAL_NODE))


@dataclass(frozen=True)
class Service:
    """One virtual_server: its unique name, its block, its services in the kernel, its pool.

    destinations: by server key, with the configured weight; DR and TUN servers have the service's port. real_servers:
    the blocks by server key, backup servers included. paths: the private services for data_path checks.
    """

    name: str
    block: model.VirtualServer
    services: tuple[ipvs.Service, ...]
    pool: pool_state.Pool
    destinations: Mapping[str, ipvs.Destination]
    real_servers: Mapping[str, model.RealServer]
    paths: tuple[ipvs.Entry, ...] = ()
    has_group_mark: bool = False
    leaving: Mapping[str, pool_state.Server] = field(default_factory=dict)
    """The servers that drain because they have left DNS or the file. They are only checked."""

    @property
    def label(self) -> str:
        """The name that the file gives it; empty without one."""
        return self.block.snmp_name or ""

    @property
    def keepalived_name(self) -> str:
        """The name in FIFOs and mails as in keepalived, where two services of one mark have the same name."""
        return self.name if self.block.fwmark is None else service_name(self.block)

    @property
    def suspend_addresses(self) -> frozenset[str]:
        """ha_suspend: the checks run only while one of these addresses is on this host; empty: always."""
        if not self.block.ha_suspend or (not self.has_group_mark and any(place.key.fwmark for place in self.services)):
            return frozenset()
        return frozenset(place.key.address for place in self.services if place.key.address)

    @property
    def keys(self) -> list[ipvs.ServiceKey]:
        """The keys of all its services in the kernel."""
        return [*(place.key for place in self.services), *(entry.service.key for entry in self.paths)]


Checks = dict[CheckKey, tuple["Schedule", "Check"]]


class ServicePlan(NamedTuple):
    """The result for one virtual_server: its checks, and its service with kernel services that another may own."""

    service: Service
    checks: Checks


@dataclass(frozen=True)
class Plan:
    """The checker child's plan of a document.

    basis, by_block: for reuse by the next plan: the document without virtual servers, and the result for each of these.
    """

    services: Mapping[str, Service]
    checks: Mapping[CheckKey, tuple[Schedule, Check]]
    basis: object = field(default=None, compare=False, repr=False)
    by_block: Mapping[str, ServicePlan] = field(default_factory=dict, compare=False, repr=False)


def plan(
    document: model.Document,
    script_user: model.UserGroup | None = None,
    before: Plan | None = None,
    *,
    with_checks: bool = True,
) -> Plan:
    """Make the plan. script_user: runs MISC_CHECK scripts that name no user (None: the daemon's own user).

    before: the previous plan, whose results are reused for blocks that are still the same objects. with_checks:
    False plans only the table that results when all servers are up, which is faster.
    """
    basis = (replace(document, virtual_servers=()), script_user, with_checks)
    reusable = before.by_block if before is not None and before.basis == basis else {}
    planned: dict[str, ServicePlan] = {}
    services: dict[str, Service] = {}
    checks: Checks = {}
    used_keys: set[ipvs.ServiceKey] = set()
    marks: set[int] = set()
    by_name: dict[str, list[model.VirtualServer]] = {}
    for number, block in zip(service_numbers(document), document.virtual_servers):
        if block.real_servers or block.dns_pool:
            by_name.setdefault(service_name(block, number), []).append(block)
    for name, blocks in by_name.items():
        previous = reusable.get(name) if len(blocks) == 1 else None
        # with private services the plan is rebuilt, because their marks depend on those already taken
        if previous is None or previous.service.block is not blocks[0] or previous.service.paths:
            own_checks: Checks = {}
            service = _service(document, blocks, name, own_checks if with_checks else None, script_user, marks)
            previous = ServicePlan(service, own_checks) if service is not None else None
        if previous is None:
            continue
        service = previous.service
        if len(blocks) == 1:
            planned[name] = previous
        # After the test above: a virtual server that is left out must not have checks.
        checks.update(previous.checks)
        # A kernel service belongs to the first virtual_server that names it.
        own = tuple(place for place in service.services if place.key not in used_keys)
        used_keys.update(place.key for place in own)
        owns_all = len(own) == len(service.services)
        services[service.name] = service if owns_all else replace(service, services=own)
        if marked := plan_mark_services(document, service.block, own, marks):
            services[service.name] = replace(service, services=(*own, *marked), has_group_mark=True)
    return Plan(services, checks, basis, planned)


def service_numbers(document: model.Document) -> Iterator[int]:
    """Number the virtual_servers that use the same group or firewall mark. A mark has one service for each family."""
    groups: dict[str | None, int] = {}
    marks: dict[int, list[int]] = {}
    for block in document.virtual_servers:
        if block.fwmark is None:
            groups[block.group] = groups.get(block.group, -1) + 1
            yield groups[block.group]
        else:
            families, family = marks.setdefault(block.fwmark, []), effective.mark_family(block)
            if family not in families:
                families.append(family)
            yield families.index(family)


def build_table(planned: Plan, states: Mapping[str, pool_state.State]) -> ipvs.Table:
    """The wanted table for these pools, in the order of the configuration."""
    entries = (entry for name in states for entry in entries_of(planned.services[name], states[name]))
    return ipvs.table((entry.service, entry.destinations) for entry in entries)


def entries_of(service: Service, state: pool_state.State) -> Iterator[ipvs.Entry]:
    """The wanted kernel services of one virtual_server."""
    decisions = decide(service.pool, state)
    yield from (make_entry(service, place, decisions) for place in service.services)
    yield from service.paths


def make_entry(service: Service, place: ipvs.Service, decisions: Decisions) -> ipvs.Entry:
    """Return one kernel service with the servers that are to be in it.

    With sh and mh a server of weight 0 keeps its share of the clients, and they are refused. keepalived leaves that to
    the file, but the weights that only the agent takes away must cost no client, so they set the fallback flag.
    """
    present = {str(key): decision for key, decision in decisions.items() if decision.weight is not None}
    if place.scheduler in FALLBACK_SCHEDULERS and any(
        _NEED_FALLBACK.intersection(each.reasons) for each in present.values()
    ):
        place = replace(place, flags=place.flags | ipvs.F_SCHED1)
    key = place.key
    return ipvs.Entry(
        place, tuple(_apply_decision(destination_in(service, key, name), present[name]) for name in present)
    )


def starting_states(planned: Plan) -> dict[str, pool_state.State]:
    """The pools at a first start, before any check ran."""
    return {
        name: pool_state.initial_state(service.pool, pool_state.alpha_failed(service.pool.servers))[0]
        for name, service in planned.services.items()
    }


def known_up(
    service: Service,
    current: ipvs.Table,
    find_drain: Callable[[str, int], DrainState] = lambda _address, _port: DrainState.NONE,
) -> dict[str, bool] | None:
    """By server, whether it was up according to the kernel's table, to adopt that state. None if the table does not
    have the virtual server, or only servers that the file does not name: then it starts as a new one, so that it is not
    empty until checks succeed.

    A server in the table that gets connections counts as up, a missing or inhibited one as down. For a drained one
    the table does not show this, because it has weight 0 or, after its deadline, is missing. It counts as up, as
    it did for the quorum.
    """
    places = [place for place in service.services if place.key in current]
    if not places:
        return None
    key = places[0].key
    weights_in_table = {destination.key: destination.weight for destination in current[key].destinations}
    is_up: dict[str, bool] = {}
    has_configured_server = False
    for server in service.pool.servers:
        expected = destination_in(service, key, str(server.key))
        weight = weights_in_table.get(expected.key)
        drain = find_drain(expected.address, expected.port)
        if weight is None:
            is_up[str(server.key)] = drain is DrainState.CUT_OFF
            continue
        has_configured_server = True
        is_inhibited = weight == 0 and server.inhibit and expected.weight != 0
        is_up[str(server.key)] = drain is not DrainState.NONE or not is_inhibited
    if not has_configured_server and weights_in_table and not is_sorry_active(service, current):
        return None
    return is_up if service.pool.failover_threshold is None else _with_idle_backups(service, is_up, current)


def _with_idle_backups(service: Service, is_up: dict[str, bool], current: ipvs.Table) -> dict[str, bool]:
    """The table says nothing about backup servers that are not needed, so these begin as at a first start."""
    assumed = {**is_up, **{str(each.key): not each.alpha_checks for each in service.pool.servers if each.backup}}
    all_up = {**is_up, **{str(each.key): True for each in service.pool.servers if each.backup}}
    failed, had_quorum = failed_checks(service, all_up), not is_sorry_active(service, current)
    is_needed = pool_state.initial_state(service.pool, failed, had_quorum=had_quorum)[0].backup_in
    return is_up if is_needed else assumed


def has_agent(service: Service, server: str) -> bool:
    """Whether this server has an agent_check."""
    real = service.real_servers.get(server)
    return real is not None and (real.agent_check or service.block.agent_check) is not None


def known_shares(service: Service, current: ipvs.Table) -> dict[str, int]:
    """The weights of servers with agents in the kernel's table, in percent of the configured ones, to adopt them; 0 for
    a server that gets no new connections. Without those that have their full weight.
    """
    place = next((place.key for place in service.services if place.key in current), None)
    if place is None or service.pool.load_settings is None or service.pool.load_settings.dry_run:
        return {}
    weights_in_table = {destination.key: destination.weight for destination in current[place].destinations}
    destination = (
        (str(each.key), each.full_weight, weights_in_table.get(destination_in(service, place, str(each.key)).key))
        for each in service.pool.servers
        if has_agent(service, str(each.key))
    )
    return {
        name: max(min(1, now), round(100 * now / full_weight))
        for name, full_weight, now in destination
        if now is not None and now < full_weight
    }


def is_sorry_active(service: Service, current: ipvs.Table) -> bool:
    """Whether the kernel's table has the sorry server in use, which means that the quorum was lost."""
    key = next((place.key for place in service.services if place.key in current), None)
    if key is None or service.pool.sorry is None:
        return False
    expected = destination_in(service, key, SORRY_SERVER).key
    return any(destination.key == expected and destination.weight > 0 for destination in current[key].destinations)


def destination_in(service: Service, key: ipvs.ServiceKey, server: str) -> ipvs.Destination:
    """A server's destination in one kernel service. In a group, DR and TUN servers have the port of that service."""
    destination = service.destinations[server]
    if service.block.group is not None and destination.forward is not ipvs.Forward.MASQ:
        return replace(destination, port=key.port)
    return destination


def _apply_decision(destination: ipvs.Destination, decision: Decision) -> ipvs.Destination:
    weight, limit, _reasons = decision
    if limit is not None:
        upper = min(limit, destination.upper or limit)
        destination = replace(destination, upper=upper, lower=min(destination.lower, upper))
    return destination if destination.weight == weight else replace(destination, weight=weight or 0)


def _service(
    document: model.Document,
    blocks: list[model.VirtualServer],
    name: str,
    checks: Checks | None,
    script_user: model.UserGroup | None,
    marks: set[int],
) -> Service | None:
    """Of several blocks for one service the first gives its settings, and all give their real servers."""
    block = blocks[0]
    services = tuple(kernel_services(document, block))
    destinations: dict[str, ipvs.Destination] = {}
    real_servers: dict[str, model.RealServer] = {}
    servers: list[pool_state.Server] = []
    paths: list[ipvs.Entry] = []
    for outer, real_server, shared in with_shared(blocks):
        key = server_name(block, real_server.address, shared.port)
        if key in real_servers:
            continue
        real_servers[key] = real_server
        weight = effective.weight(outer, real_server)
        hash_weight = weight if hashes_by_fixed_weight(block, real_server) else 0
        destinations[key] = ipvs.Destination(
            real_server.address, shared.port, weight=weight, hash_weight=hash_weight, **shared.destination
        )
        if checks is None:
            servers.append(pool_state.Server(key, weight, shared.inhibit, backup=shared.backup))
            continue
        mark = plan_paths.data_path_mark(name, key, marks) if shared.data_path else 0
        own = dict(checks_of(Real(document, outer, real_server, script_user, mark), name, key, shared.schedules))
        checks.update(own)
        if shared.data_path:
            private = plan_paths.data_path_entries(
                (check for _schedule, check in own.values()), mark, destinations[key]
            )
            paths += private
            marks.update(entry.service.key.fwmark for entry in private)
        alpha = frozenset([key for key, (schedule, _check) in own.items() if schedule.alpha]) or pool_state.NO_CHECKS
        servers.append(
            pool_state.Server(
                key, weight, shared.inhibit, frozenset(own), alpha, backup=shared.backup, joining=shared.joining
            )
        )
    leaving = {}
    if block.dns_pool or block.drain_timeout:
        leaving = {key: one for key, one in zip(real_servers, servers) if isinstance(real_servers[key], LeavingServer)}
        servers = [server for server in servers if server.key not in leaving]
        for key in leaving:
            del real_servers[key], destinations[key]
    if not (servers or block.dns_pool) or not services:
        return None
    sorry = _sorry(block, destinations)
    quorum, hysteresis = effective.quorum(block)
    pool = pool_state.Pool(
        tuple(servers),
        quorum,
        hysteresis,
        sorry,
        bool(block.sorry_server_inhibit),
        bool(block.omega),
        bool(effective.global_defs(document).rs_init_notifies),
        block.floor if isinstance(block.floor, int) else 0,
        block.slow_start or 0.0,
        next(filter(None, map(_load_settings, blocks)), None),
        (block.failover_threshold or 100) if servers and servers[-1].backup else None,
        floor_percent=int(block.floor[:-1]) if isinstance(block.floor, str) else 0,
        classify_failure=_classify_failure if block.fail_open and not block.floor else None,
        has_one_primary=bool(block.one_primary),
        has_relative_weights=effective.has_relative_weights(block),
    )
    return Service(name, block, services, pool, destinations, real_servers, tuple(paths), leaving=leaving)


def _classify_failure(key: CheckKey) -> Gravity:
    if key.check.name in ("FILE_CHECK", "agent_check"):
        return Gravity.SWITCHED_OFF
    if key.check.name in ("TCP_CHECK", "PING_CHECK", "BFD_CHECK"):
        return Gravity.UNREACHABLE
    return Gravity.BAD_RESPONSE


def _load_settings(block: model.VirtualServer) -> weights.LoadSettings | None:
    """How weights follow the load agents; None if the block has none."""
    if block.agent_check is None and all(real.agent_check is None for real in block.all_servers):
        return None
    defaults = weights.LoadSettings()

    def or_default(value: int | None, default: int) -> int:
        return default if value is None else value

    return weights.LoadSettings(
        or_default(block.agent_damping, defaults.damping),
        or_default(block.agent_step, defaults.step),
        or_default(block.agent_floor, defaults.floor),
        or_default(block.agent_threshold, defaults.threshold),
        HOLD_REQUESTS * effective.agent_interval(block),
        bool(block.agent_dry_run),
    )


def _sorry(block: model.VirtualServer, destinations: dict[str, ipvs.Destination]) -> str | None:
    if block.sorry_server is None:
        return None
    port = effective.sorry_server_port(block)
    key = server_name(block, block.sorry_server.address, port)
    method = forwarding(effective.sorry_forwarding(block))
    destinations[SORRY_SERVER] = ipvs.Destination(
        block.sorry_server.address, port, weight=1, hash_weight=int(hashes_idle_servers(block)), **method
    )
    return key


def service_name(block: model.VirtualServer, number: int = 0) -> str:
    """A virtual server's name as keepalived logs it. number: its number among those with the same group or mark."""
    if block.group is not None:
        return f"[{block.group}]:{number}"
    if block.fwmark is not None:
        return f"FWM {block.fwmark}" + (f" IPv{effective.mark_family(block)}" if number else "")
    return server_name(block, block.address or "", block.port or 0)


def server_name(block: model.VirtualServer, address: str, port: int) -> str:
    """A server's name as keepalived logs it: [192.0.2.1]:tcp:80."""
    canonical = str(ip_address(address)) if ":" in address else address  # IPv4 is already in canonical form
    return str(ServerKey(canonical, (effective.protocol(block) or "none").lower(), port))


def failed_checks(service: Service, is_up: Mapping[str, bool]) -> dict[Hashable, frozenset[Hashable]]:
    """The failed checks for an adopted state: all checks of a server that was down; one without checks is always up."""
    return {item.key: frozenset() if is_up[str(item.key)] else item.checks for item in service.pool.servers}


def unsupported(document: model.Document, path: str) -> list[Finding]:
    """Findings for settings that the checker child does not support; errors if a check would otherwise be missing."""
    findings: list[Finding] = []
    for block in document.virtual_servers:
        valid_block = None
        for real_server in block.server_blocks:
            settings = real_server.settings()
            if settings == valid_block:
                continue
            place = f"virtual_server {service_name(block)}, real_server {real_server.address}"
            real = Real(document, block, real_server, None)
            reasons = [text for declared in real_server.checks for text in unsupported_settings(real, declared)]
            remedy = "remove it, or use the engine keepalived"
            findings += (Finding(ERROR, "unsupported", f"{place}: {text}", remedy, path, 1, 0, "") for text in reasons)
            valid_block = valid_block if reasons else settings
    return findings
