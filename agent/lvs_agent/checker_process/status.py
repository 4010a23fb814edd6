# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checker child's status as JSON, and its log lines. No I/O."""

from __future__ import annotations

import functools
import json
from collections.abc import Collection, Hashable, Iterable, Mapping
from json.encoder import encode_basestring_ascii as _quoted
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
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import CheckerHost, DnsPool, Pool, Weight

    from ..checks.runner_io import Check
    from ..checks.scheduler import State
    from ..checks.task import LastAttempt
    from ..plan.checkers import CheckKey
    from ..plan.checks import Service
    from ..plan.requested import Overrides
    from ..pool import state as pool_state
    from ..pool.decision import Decision, Decisions
    from .history import ServerHistory
    from .loads import Loads

_JSON_BOOLEANS = {True: "true", False: "false"}
_METHODS = {Forward.MASQ: "NAT", Forward.DR: "DR", Forward.TUN: "TUN"}


class Decide(Protocol):
    """TableWriter.decide_servers."""

    def __call__(self, service: Service, *, as_master: bool = False) -> Decisions:
        """Return what the servers of a service get."""


def report(
    pools: Iterable[tuple[Service, pool_state.State]],
    results: Iterable[tuple[CheckKey, State, LastAttempt | None]],
    loads: Loads,
    rest: CheckerHost,
    *,
    now: float,
    decide: Decide,
    histories: Mapping[str, Mapping[str, ServerHistory]] = MappingProxyType({}),
    count_rise: Callable[[CheckKey], int] = lambda _key: 1,
    suspended: Collection[str] = (),
    dns_pools: Mapping[str, DnsPool] = MappingProxyType({}),
) -> str:
    """The JSON of status_types.Checker.

    rest: the keys besides `services`.
    histories: by service and server. count_rise: the successes that a failed check needs.
    suspended: the services whose checks rest because of ha_suspend.

    The JSON is built as text: for 10,000 servers that takes half the time, during which no check runs.
    """
    checks: dict[tuple[str, Hashable], list[str]] = {}
    failures: dict[tuple[str, Hashable], list[LastAttempt | None]] = {}
    for key, state, last in results:
        if not state.up:
            failures.setdefault((key.service, key.server), []).append(last)
        rise = 1 if state.up or not state.has_run else count_rise(key)
        checks.setdefault((key.service, key.server), []).append(_check(key.check, state, last, now, rise))
    services = ",".join(
        _service(
            service,
            state,
            checks,
            decide,
            loads,
            histories={key: _history(each, now) for key, each in histories.get(service.name, {}).items()},
            replicas=_list_replicas(service, failures),
            is_suspended=service.name in suspended,
            dns_pool=dns_pools.get(service.name),
        )
        for service, state in pools
    )
    return f'{{"services":[{services}],{_json(rest)[1:]}'


def list_weights(weights: Overrides, signatures: Mapping[Target, Signature]) -> list[Weight]:
    """Return the rows of the run-time weights."""
    rows: list[Weight] = [{"server": format_target(target), "weight": weight} for target, weight in weights.items()]
    return [signatures.get(target, UNSIGNED).add_to(row) for target, row in zip(weights, rows)]


def _list_replicas(service: Service, failures: Mapping[tuple[str, Hashable], list[LastAttempt | None]]) -> set[str]:
    """Return the servers that are down only by the response of a standby. failures: by service and server."""
    replicas, signs = set(), read_replica_signs(service.block)
    if any(signs):
        for name in service.real_servers:
            attempts = failures.get((service.name, name))
            if attempts and all(last is not None and signs.match(last.outcome) for last in attempts):
                replicas.add(name)
    return replicas


def _json(value: object) -> str:
    return json.dumps(value, separators=(",", ":"))


def _service(
    service: Service,
    state: pool_state.State,
    checks: Mapping[tuple[str, Hashable], list[str]],
    decide: Decide,
    loads: Loads,
    *,
    histories: Mapping[str, str],
    replicas: Collection[str],
    is_suspended: bool,
    dns_pool: DnsPool | None,
) -> str:
    pool = service.pool
    decisions, as_master = decide(service), None
    servers = []
    for server in pool.servers:
        key = server.key
        decision = _decision(decisions[key])
        if ServerReason.LOCAL_NODE in decisions[key].reasons:
            as_master = as_master or decide(service, as_master=True)
            decision += f'"weight_as_master":{_json(as_master[key].weight)},'
        override = "" if server.override is None else f'"runtime_weight":{server.override},'
        backup = '"backup":true,' if server.backup else ""
        standby = '"standby":true,' if key in replicas else ""
        name = service.real_servers[str(key)].snmp_name
        label = f'"label":{_quoted(name)},' if name else ""
        servers.append(
            f'{{"name":{_quoted(str(key))},"alive":{_JSON_BOOLEANS[state.server_states[key].up]},'
            f'"held":{_JSON_BOOLEANS[key in state.held]},"configured_weight":{server.weight},{decision}'
            f"{label}{backup}{standby}{override}{_load(service, str(key), loads)}{histories.get(str(key), '')}"
            f'"checks":[{",".join(checks.get((service.name, key), ()))}]}}'
        )
    head: Pool = {
        "name": service.name,
        "quorum": pool.quorum,
        "hysteresis": pool.hysteresis,
        "quorum_up": state.quorum_up,
        "weight_sum": state.sum,
        "sorry_server": None if pool.sorry is None else {"name": str(pool.sorry), "in": state.sorry_in},
    }
    if pool.failover_threshold is not None:
        head["backup_pool"] = {"in": state.backup_in, "threshold": pool.failover_threshold}
    if service.services:
        head["key"] = str(service.services[0].key)
        head["scheduler"] = service.services[0].scheduler
    methods = {service.destinations[key].forward for key in service.real_servers}
    head["method"] = "+".join(sorted(_METHODS[method] for method in methods))
    if service.label:
        head["label"] = service.label
    if dns_pool is not None:
        head["dns_pool"] = dns_pool
    if pool.has_one_primary:
        head["one_primary"] = True
    if pool.floor_count:
        head["floor"] = pool.floor_count
    if is_suspended:
        head["suspended"] = True
    block = service.block
    if block.ports:
        head["ports"] = f"{block.ports_protocol} {block.ports_address} ports {format_ports(block.list_port_ranges())}"
    return f'{_json(head)[:-1]},"servers":[{",".join(servers)}]}}'


@functools.lru_cache(maxsize=1024)
def _decision(decision: Decision) -> str:
    weight, limit, reasons = decision
    keys: dict[str, object] = {
        "weight": weight,
        "reasons": [reason.value for reason in reasons],
        "slow_start": ServerReason.SLOW_START in reasons,
    }
    if limit:
        keys["limit"] = limit
    if ServerReason.DRAINED in reasons:
        keys["drained"] = True
    return f"{_json(keys)[1:-1]},"


def _load(service: Service, server: str, loads: Loads) -> str:
    """The weight share by a server's load agent, if it has one."""
    load = loads.status(service, server) if service.pool.load_settings is not None else None
    return "" if load is None else f'"load":{_json(load)},'


def _history(history: ServerHistory, now: float) -> str:
    text = f'"since_seconds":{now - history.since:.3f},"transitions":{history.transitions},'
    if history.failure is not None:
        at, check, result = history.failure
        text += f'"last_failure":{{"check":{_quoted(check)},"text":{_quoted(result)},"age":{now - at:.3f}}},'
    return text + '"flapping":true,' if history.is_flapping(now) else text


def _check(check: Check, state: State, last: LastAttempt | None, now: float, rise: int) -> str:
    row = (
        f'{{"check":"{check.name}","target":{_quoted(_target(check))},"up":{_JSON_BOOLEANS[state.up]},'
        f'"has_run":{_JSON_BOOLEANS[state.has_run]},"failures":{state.failures},"next":{state.due - now:.3f}'
    )
    if rise > 1:
        row += f',"successes":{state.successes},"rise":{rise}'
    if last is None:
        return row + "}"
    outcome, at, duration = last
    text = f'"text":{_quoted(outcome.text)},"age":{now - at:.3f},"took":{duration:.6f}'
    if not outcome.ok:
        text += f',"kind":"{outcome.kind.value}"' + (f',"status":{outcome.status}' if outcome.status else "")
        text += ',"expired":true' if outcome.expiry is not None and outcome.expiry.has_failed else ""
    return f'{row},"ok":{_JSON_BOOLEANS[outcome.ok]},{text}}}'


def _target(check: Check) -> str:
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
