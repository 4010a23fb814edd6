# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts events to SNMP notifications, with their bindings in keepalived's order. Pure."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..ipc.events import AdvertRefused, GroupMoved, InstanceMoved, QuorumMoved, ServerMoved, StateEvent
from ..plan.dns_pools import find_server
from ..snmp.agentx import Binding, Kind, Oid, Value
from . import checker_tables, rfc_tables, vrrp_tables
from .snapshot import KEEPALIVED, family, pack_address, state

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..plan.monitoring import SnmpSettings
    from .snapshot import Snapshot

TRAP = (1, 3, 6, 1, 6, 3, 1, 1, 4, 1, 0)
"""snmpTrapOID.0, whose value identifies the notification."""
_ENDS = {"STOP": 5, "DELETED": 6}
_AUTHENTICATION = {"auth_type": 2, "auth_data": 3, "auth_replay": 3}
_VIRTUAL, _REAL = (*checker_tables.ROOT, 3, 1), (*checker_tables.ROOT, 4, 1)
Notification = list[Binding]


def for_event(event: StateEvent, snapshot: Snapshot, settings: SnmpSettings) -> list[Notification]:
    """The notifications for an event, by the enabled parts."""
    if isinstance(event, InstanceMoved):
        return _instance(event, snapshot, settings)
    if isinstance(event, AdvertRefused):
        return _report_refusal(event, snapshot, settings)
    if isinstance(event, GroupMoved):
        if not settings.vrrp:
            return []
        entry = (*vrrp_tables.ROOT, 1, 1)
        return [
            [
                _trap_binding((*vrrp_tables.ROOT, 10, 0, 1)),
                Binding((*entry, 2), Kind.OCTETS, event.name.encode("utf-8", "surrogateescape")),
                Binding((*entry, 3), Kind.INTEGER, _state(event.state)),
                _router_id(snapshot),
            ]
        ]
    return _checker(event, snapshot) if settings.checker and event.service in snapshot.services else []


def _trap_binding(name: Oid) -> Binding:
    return Binding(TRAP, Kind.NAME, name)


def _router_id(snapshot: Snapshot) -> Binding:
    return Binding((*KEEPALIVED, 1, 2, 0), Kind.OCTETS, snapshot.router_id.encode("utf-8", "surrogateescape"))


def _state(word: str) -> int:
    return _ENDS.get(word) or state(word)


def _block(name: str, snapshot: Snapshot) -> model.VrrpInstance | None:
    return next((block for block in snapshot.document.vrrp_instances if block.name == name), None)


def _instance(event: InstanceMoved, snapshot: Snapshot, settings: SnmpSettings) -> list[Notification]:
    block, bindings = _block(event.name, snapshot), []
    if settings.vrrp:
        entry = (*vrrp_tables.ROOT, 3, 1)
        initial_state = 1 if block is None else state(effective.state(block))
        bindings.append(
            [
                _trap_binding((*vrrp_tables.ROOT, 10, 0, 2)),
                Binding((*entry, 2), Kind.OCTETS, event.name.encode("utf-8", "surrogateescape")),
                Binding((*entry, 4), Kind.INTEGER, _state(event.state)),
                Binding((*entry, 5), Kind.INTEGER, initial_state),
                _router_id(snapshot),
            ]
        )
    if event.state != "MASTER" or block is None or not block.virtual_ipaddress:
        return bindings
    index, is_ipv6 = _index(block, snapshot), effective.family(block) == 6
    if settings.rfcv2 and effective.version(snapshot.document, block) == 2 and not is_ipv6:
        name = (*rfc_tables.V2, 1, 3, 1, 7, *index)
        bindings.append([_trap_binding((*rfc_tables.V2, 0, 1)), Binding(name, Kind.ADDRESS, event.source)])
    if settings.rfcv3:
        index = (*index, 2 if is_ipv6 else 1)
        reason = rfc_tables.REASONS.get(event.reason, 0)
        bindings.append(
            [
                _trap_binding((*rfc_tables.V3, 0, 1)),
                Binding((*rfc_tables.V3, 1, 1, 1, 1, 3, *index), Kind.OCTETS, event.source),
                Binding((*rfc_tables.V3, 1, 2, 5, 1, 2, *index), Kind.INTEGER, reason),
            ]
        )
    return bindings


def _index(block: model.VrrpInstance, snapshot: Snapshot) -> Oid:
    return snapshot.index(block.interface) or 0, block.virtual_router_id or 0


def _report_refusal(event: AdvertRefused, snapshot: Snapshot, settings: SnmpSettings) -> list[Notification]:
    block = _block(event.name, snapshot)
    if block is None or not block.virtual_ipaddress:
        return []
    index, is_ipv6 = _index(block, snapshot), effective.family(block) == 6
    if event.cause in _AUTHENTICATION:
        if not settings.rfcv2 or is_ipv6 or effective.version(snapshot.document, block) != 2:
            return []
        return [
            [
                _trap_binding((*rfc_tables.V2, 0, 2)),
                Binding((*rfc_tables.V2, 1, 5, *index), Kind.ADDRESS, event.source),
                Binding((*rfc_tables.V2, 1, 6, *index), Kind.INTEGER, _AUTHENTICATION[event.cause]),
            ]
        ]
    reason = rfc_tables.PROTOCOL_ERRORS.get(event.cause)
    if not settings.rfcv3 or reason is None:
        return []
    name = (*rfc_tables.V3, 1, 2, 5, 1, 6, *index, 2 if is_ipv6 else 1)
    return [[_trap_binding((*rfc_tables.V3, 0, 2)), Binding(name, Kind.INTEGER, reason)]]


def _checker(event: ServerMoved | QuorumMoved, snapshot: Snapshot) -> list[Notification]:
    service = snapshot.services[event.service]
    block = service.block
    bindings = [_trap_binding((*checker_tables.ROOT, 5, 0, 1 if isinstance(event, ServerMoved) else 2))]
    if isinstance(event, ServerMoved):
        server = find_server(service, event.server)
        if server is None:
            return []
        port = effective.real_server_port(block, server)
        bindings += _bound(
            _REAL,
            (3, Kind.INTEGER, family(server.address)),
            (4, Kind.OCTETS, pack_address(server.address)),
            (5, Kind.GAUGE, port),
            (6, Kind.INTEGER, 1 if event.up else 2),
        )
    kind = 3 if block.group is not None else 1 if block.fwmark is not None else 2
    bindings += _bound(_VIRTUAL, (2, Kind.INTEGER, kind))
    if block.group is not None:
        bindings += _bound(_VIRTUAL, (3, Kind.OCTETS, block.group.encode("utf-8", "surrogateescape")))
    elif block.fwmark is not None:
        bindings += _bound(_VIRTUAL, (4, Kind.GAUGE, block.fwmark))
    else:
        bindings += _bound(
            _VIRTUAL,
            (5, Kind.INTEGER, family(block.address)),
            (6, Kind.OCTETS, pack_address(block.address)),
            (7, Kind.GAUGE, block.port or 0),
        )
    bindings += _bound(_VIRTUAL, (8, Kind.INTEGER, 1 if effective.protocol(block) == "TCP" else 2))
    if isinstance(event, QuorumMoved):
        quorum_status = 3 if event.stopping else 1 if event.up else 2
        bindings += _bound(_VIRTUAL, (23, Kind.INTEGER, quorum_status), (22, Kind.GAUGE, service.pool.quorum))
    bindings += _bound(_VIRTUAL, (21, Kind.GAUGE, event.servers_up), (20, Kind.GAUGE, event.servers))
    return [[*bindings, _router_id(snapshot)]]


def _bound(entry: Oid, *columns: tuple[int, Kind, Value]) -> Sequence[Binding]:
    return [Binding((*entry, number), kind, value) for number, kind, value in columns]
