# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checker child's status, and its log lines. No I/O."""

from __future__ import annotations

from collections.abc import Collection, Hashable, Iterable, Mapping
from types import MappingProxyType
from typing import TYPE_CHECKING, Callable, Protocol

from ansible_collections.lvs.cluster.plugins.module_utils.conf.masking import MASK
from ansible_collections.lvs.cluster.plugins.module_utils.drain.named_servers import Target, format_target
from ansible_collections.lvs.cluster.plugins.module_utils.network import format_ports
from ansible_collections.lvs.cluster.plugins.module_utils.server_reason import ServerReason
from ansible_collections.lvs.cluster.plugins.module_utils.signature import UNSIGNED, Signature

from ..checks.protocols.bfd import BfdCheck
from ..checks.protocols.misc import MiscCheck
from ..checks.protocols.track_file import FileCheck
from ..control import events
from ..ipvs.table import Forward
from ..plan.track_checks import read_replica_signs
from ..pool import events as pool_events

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils import status_types

    from ..checks.runner_io import Check
    from ..checks.scheduler import State
    from ..checks.task import LastAttempt
    from ..plan.checkers import CheckKey
    from ..plan.checks import Service
    from ..plan.requested import Overrides
    from ..pool import state as pool_state
    from ..pool.decision import Decisions
    from .history import ServerHistory
    from .loads import Loads

_ServerOfService = tuple[str, Hashable]
_METHODS = {Forward.MASQ: "NAT", Forward.DR: "DR", Forward.TUN: "TUN"}


class Decide(Protocol):
    """TableWriter.decide_servers."""

    def __call__(self, service: Service, *, as_master: bool = False) -> Decisions:
        """Return what the servers of a service get."""


def list_services(
    pools: Iterable[tuple[Service, pool_state.State]],
    results: Iterable[tuple[CheckKey, State, LastAttempt | None]],
    loads: Loads,
    *,
    now: float,
    decide: Decide,
    histories: Mapping[str, Mapping[str, ServerHistory]] = MappingProxyType({}),
    count_rise: Callable[[CheckKey], int] = lambda _key: 1,
    suspended: Collection[str] = (),
    dns_pools: Mapping[str, status_types.DnsPool] = MappingProxyType({}),
) -> list[status_types.Service]:
    """Return the rows of the services, with their servers and checks.

    histories: by service and server. count_rise: the successes that a failed check needs.
    suspended: the services whose checks rest because of ha_suspend.
    """
    checks: dict[_ServerOfService, list[status_types.Check]] = {}
    failures: dict[_ServerOfService, list[LastAttempt | None]] = {}
    for key, state, last in results:
        if not state.up:
            failures.setdefault((key.service, key.server), []).append(last)
        rise = count_rise(key) if state.has_run and not state.up else 1
        checks.setdefault((key.service, key.server), []).append(_describe_check(key.check, state, last, now, rise))

    rows = []
    for service, pool in pools:
        servers = _list_servers(service, pool, decide)
        replicas, history_of = _list_replicas(service, failures), histories.get(service.name, {})
        for server in servers:
            name = server["name"]
            server["checks"] = checks.get((service.name, name), [])
            if name in replicas:
                server["standby"] = True
            if name in history_of:
                _add_history(server, history_of[name], now)
            if service.pool.load_settings is not None and (load := loads.status(service, name)):
                server["load"] = load
        row = _describe_service(service, pool, servers)
        if service.name in dns_pools:
            row["dns_pool"] = dns_pools[service.name]
        if service.name in suspended:
            row["suspended"] = True
        rows.append(row)
    return rows


def list_weights(weights: Overrides, signatures: Mapping[Target, Signature]) -> list[status_types.Weight]:
    """Return the rows of the run-time weights."""
    rows: list[status_types.Weight] = [
        {"server": format_target(target), "weight": weight} for target, weight in weights.items()
    ]
    return [signatures.get(target, UNSIGNED).add_to(row) for target, row in zip(weights, rows)]


def _list_replicas(service: Service, failures: Mapping[_ServerOfService, list[LastAttempt | None]]) -> set[str]:
    """Return the servers that are down only by the response of a standby. failures: by service and server."""
    replicas, signs = set(), read_replica_signs(service.block)
    if any(signs):
        for name in service.real_servers:
            attempts = failures.get((service.name, name))
            if attempts and all(last is not None and signs.match(last.outcome) for last in attempts):
                replicas.add(name)
    return replicas


def _describe_service(
    service: Service, state: pool_state.State, servers: list[status_types.ServerStatus]
) -> status_types.Service:
    pool, block = service.pool, service.block
    methods = {service.destinations[key].forward for key in service.real_servers}
    row: status_types.Service = {
        "name": service.name,
        "quorum": pool.quorum,
        "hysteresis": pool.hysteresis,
        "quorum_up": state.quorum_up,
        "weight_sum": state.sum,
        "sorry_server": None if pool.sorry is None else {"name": str(pool.sorry), "in": state.sorry_in},
        "method": "+".join(sorted(_METHODS[method] for method in methods)),
        "servers": servers,
    }
    if pool.failover_threshold is not None:
        row["backup_pool"] = {"in": state.backup_in, "threshold": pool.failover_threshold}
    if service.services:
        row["key"] = str(service.services[0].key)
        row["scheduler"] = service.services[0].scheduler
    if service.label:
        row["label"] = service.label
    if pool.has_one_primary:
        row["one_primary"] = True
    if pool.floor_count:
        row["floor"] = pool.floor_count
    if block.ports:
        row["ports"] = f"{block.ports_protocol} {block.ports_address} ports {format_ports(block.list_port_ranges())}"
    return row


def _list_servers(service: Service, state: pool_state.State, decide: Decide) -> list[status_types.ServerStatus]:
    """Return the rows of a service's servers with their weights, but still without their checks."""
    decisions, decisions_as_master = decide(service), None
    rows = []
    for server in service.pool.servers:
        name = str(server.key)
        weight, limit, reasons = decisions[server.key]
        row: status_types.ServerStatus = {
            "name": name,
            "alive": state.server_states[server.key].up,
            "held": server.key in state.held,
            "configured_weight": server.weight,
            "weight": weight,
            "reasons": [reason.value for reason in reasons],
            "slow_start": ServerReason.SLOW_START in reasons,
            "checks": [],
        }
        if limit:
            row["limit"] = limit
        if ServerReason.DRAINED in reasons:
            row["drained"] = True
        if ServerReason.LOCAL_NODE in reasons:
            decisions_as_master = decisions_as_master or decide(service, as_master=True)
            row["weight_as_master"] = decisions_as_master[server.key].weight
        if label := service.real_servers[name].snmp_name:
            row["label"] = label
        if server.backup:
            row["backup"] = True
        if server.override is not None:
            row["runtime_weight"] = server.override
        rows.append(row)
    return rows


def _add_history(server: status_types.ServerStatus, history: ServerHistory, now: float) -> None:
    server["since_seconds"] = round(now - history.since, 3)
    server["transitions"] = history.transitions
    if history.failure is not None:
        failed_at, check, result = history.failure
        server["last_failure"] = {"check": check, "text": result, "age": round(now - failed_at, 3)}
    if history.is_flapping(now):
        server["flapping"] = True


def _describe_check(check: Check, state: State, last: LastAttempt | None, now: float, rise: int) -> status_types.Check:
    row: status_types.Check = {
        "check": check.name,
        "target": _describe_target(check),
        "up": state.up,
        "has_run": state.has_run,
        "failures": state.failures,
        "next": round(state.due - now, 3),
    }
    if rise > 1:
        row["successes"], row["rise"] = state.successes, rise
    if last is None:
        return row
    outcome, ended_at, duration = last
    row["ok"], row["text"] = outcome.ok, outcome.text
    row["age"], row["took"] = round(now - ended_at, 3), round(duration, 6)
    if not outcome.ok:
        row["kind"] = outcome.kind.value
        if outcome.status:
            row["status"] = outcome.status
        if outcome.expiry is not None and outcome.expiry.has_failed:
            row["expired"] = True
    return row


def _describe_target(check: Check) -> str:
    """An address and port, a file, a BFD session, or a command without its arguments, which may be passwords."""
    if isinstance(check, MiscCheck):
        return " ".join([check.argv[0], *(MASK for _word in check.argv[1:])])
    if isinstance(check, BfdCheck):
        return check.instance
    return check.path if isinstance(check, FileCheck) else check.endpoint.name


def describe_removals(before: Mapping[str, Service], after: Mapping[str, Service]) -> list[tuple[object, ...]]:
    """The log events for the services and servers that a reload removes, each with its arguments."""
    lines: list[tuple[object, ...]] = []
    for name, service in before.items():
        if name not in after:
            lines.append((events.SERVICE_REMOVED, name))
        elif after[name] is not service:
            kept = set(after[name].real_servers)
            lines += [(events.SERVER_REMOVED, server, name) for server in service.real_servers if server not in kept]
    return lines


def describe(service: Service, effect: pool_events.Effect) -> tuple[object, ...]:
    """The log event for a change of a pool, and its arguments."""
    name = service.name
    if isinstance(effect, pool_events.ServerUp):
        return events.SERVER_UP, effect.server, name
    if isinstance(effect, pool_events.ServerDown):
        return events.SERVER_DOWN, effect.server, name
    if isinstance(effect, pool_events.ServerHeld):
        if service.pool.has_one_primary:
            return events.PRIMARY_KEPT, effect.server, name
        if not service.pool.floor_count:
            return events.SERVER_FAILS_OPEN, effect.server, name
        return events.SERVER_HELD, effect.server, name, service.pool.floor_count
    if isinstance(effect, pool_events.ServerFree):
        return events.SERVER_FREE, effect.server, name
    if isinstance(effect, pool_events.WeightChanged):
        return events.SERVER_WEIGHT, effect.server, name, effect.weight
    if isinstance(effect, pool_events.QuorumUp):
        return events.QUORUM_UP, name, effect.sum, effect.threshold
    if isinstance(effect, pool_events.QuorumDown):
        return events.QUORUM_DOWN, name, effect.sum, effect.threshold
    if isinstance(effect, (pool_events.BackupIn, pool_events.BackupOut)):
        return events.BACKUP_POOL, name, "take over" if isinstance(effect, pool_events.BackupIn) else "give way"
    word = "takes over" if isinstance(effect, pool_events.SorryIn) else "is not needed any more"
    return events.SORRY_SERVER, service.pool.sorry, name, word
