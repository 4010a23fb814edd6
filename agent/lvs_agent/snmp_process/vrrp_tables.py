# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""KEEPALIVED-MIB, VRRP: sync groups, virtual routers and their addresses. Pure."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..monitoring import keepalived_text
from ..monitoring.keepalived_text import script_command
from ..plan import address as plan_address
from ..plan import host as plan_host
from ..plan.names import number
from ..snmp.agentx import Kind, Oid
from ..snmp.tree import Column, Rows, nested, numbered
from .snapshot import KEEPALIVED, Router, family, pack_address, state

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils import status_types
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..link import state as link
    from .snapshot import Snapshot

ROOT = (*KEEPALIVED, 2)
_AUTHENTICATION = {"PASS": 1, "AH": 2}
_SCOPES = {0: 14, 255: 0, 254: 1, 253: 2, 200: 5}
"""InetScopeType by the kernel's number."""


class Group(NamedTuple):
    """A sync group: its block and its part of the status."""

    snapshot: Snapshot
    block: model.VrrpSyncGroup
    status: status_types.Group


def scope(text: str | None) -> int:
    """The InetScopeType for a scope in the file."""
    return _SCOPES.get(0 if text is None else number(text, "rt_scopes"), 0)


def _has_notify(block: object) -> bool:
    """Whether it has any notify script."""
    names = ("notify_master", "notify_backup", "notify_fault", "notify_stop", "notify")
    return any(getattr(block, name) is not None for name in names)


GROUPS = (
    Column(2, Kind.OCTETS, lambda g: g.block.name),
    Column(3, Kind.INTEGER, lambda g: state(g.status["state"])),
    Column(4, Kind.INTEGER, lambda g: effective.vrrp_smtp_alert(g.snapshot.document, g.block)),
    Column(5, Kind.INTEGER, lambda g: _has_notify(g.block)),
    Column(6, Kind.OCTETS, lambda g: script_command(g.block.notify_master)),
    Column(7, Kind.OCTETS, lambda g: script_command(g.block.notify_backup)),
    Column(8, Kind.OCTETS, lambda g: script_command(g.block.notify_fault)),
    Column(9, Kind.OCTETS, lambda g: script_command(g.block.notify)),
    Column(10, Kind.INTEGER, lambda g: bool(g.block.sync_group_tracking_weight)),
    Column(11, Kind.OCTETS, lambda g: script_command(g.block.notify_stop)),
)
MEMBERS = (Column(2, Kind.OCTETS, lambda name: name),)


def _interval(r: Router) -> int:
    """The advert interval: in seconds for version 2, in hundredths of a second for version 3."""
    seconds: float = r.status["advert_int"]
    return round(seconds * (1 if r.status["version"] == 2 else 100))


def _sync_interface(r: Router) -> str | None:
    daemon = effective.sync_daemon(r.snapshot.document)
    return daemon.interface if daemon is not None and daemon.instance == r.block.name else None


def _group_of(r: Router) -> str | None:
    return next((g.name for g in r.snapshot.document.vrrp_sync_groups if r.block.name in (g.group or ())), None)


def _multicast(r: Router) -> str | None:
    return None if r.block.unicast_peer else effective.multicast_group(r.snapshot.document, r.block)


def _authentication(r: Router) -> int:
    authentication = r.block.authentication
    return (
        _AUTHENTICATION.get(authentication.auth_type or "", 0)
        if authentication is not None and r.status["version"] == 2
        else 0
    )


INSTANCES = (
    Column(2, Kind.OCTETS, lambda r: r.block.name),
    Column(3, Kind.GAUGE, lambda r: r.status["virtual_router_id"]),
    Column(4, Kind.INTEGER, lambda r: state(r.status["state"])),
    Column(5, Kind.INTEGER, lambda r: state(effective.state(r.block))),
    Column(6, Kind.INTEGER, lambda r: state(r.status["state"])),
    Column(7, Kind.INTEGER, lambda r: r.status["priority"]),
    Column(8, Kind.INTEGER, lambda r: r.status["effective_priority"]),
    Column(9, Kind.INTEGER, lambda r: r.status["state"] == "MASTER"),
    Column(10, Kind.OCTETS, lambda r: r.interface),
    Column(11, Kind.INTEGER, lambda r: bool(r.block.track_interface)),
    Column(12, Kind.GAUGE, _interval),
    Column(13, Kind.INTEGER, lambda r: not effective.nopreempt(r.block)),
    Column(14, Kind.GAUGE, lambda r: int(effective.preempt_delay(r.snapshot.document, r.block))),
    Column(15, Kind.INTEGER, _authentication),
    Column(16, Kind.INTEGER, lambda r: _sync_interface(r) is not None),
    Column(17, Kind.OCTETS, _sync_interface),
    Column(18, Kind.OCTETS, _group_of),
    Column(19, Kind.GAUGE, lambda r: int(effective.garp(r.snapshot.document, r.block).master_delay)),
    Column(20, Kind.INTEGER, lambda r: effective.vrrp_smtp_alert(r.snapshot.document, r.block)),
    Column(21, Kind.INTEGER, lambda r: _has_notify(r.block)),
    Column(22, Kind.OCTETS, lambda r: script_command(r.block.notify_master)),
    Column(23, Kind.OCTETS, lambda r: script_command(r.block.notify_backup)),
    Column(24, Kind.OCTETS, lambda r: script_command(r.block.notify_fault)),
    Column(25, Kind.OCTETS, lambda r: script_command(r.block.notify_stop)),
    Column(26, Kind.OCTETS, lambda r: script_command(r.block.notify)),
    Column(
        27, Kind.INTEGER, lambda r: effective.accept(r.snapshot.document, r.block) if r.status["version"] == 3 else 0
    ),
    Column(28, Kind.INTEGER, lambda r: bool(r.block.promote_secondaries)),
    Column(29, Kind.INTEGER, lambda r: bool(r.block.linkbeat_use_polling or r.snapshot.document.linkbeat_use_polling)),
    Column(30, Kind.INTEGER, lambda r: r.status["version"]),
    Column(31, Kind.OCTETS, lambda r: script_command(r.block.notify_master_rx_lower_pri)),
    Column(32, Kind.OCTETS, lambda r: script_command(r.block.notify_deleted)),
    Column(33, Kind.INTEGER, lambda r: r.block.notify_deleted is not None),
    Column(34, Kind.INTEGER, lambda r: family(_multicast(r))),
    Column(35, Kind.OCTETS, lambda r: pack_address(_multicast(r))),
    Column(36, Kind.INTEGER, lambda r: effective.v3_checksum_as_v2(r.snapshot.document, r.block)),
)


class Address(NamedTuple):
    """An address as it is planned, its label in the file, and whether it is set now."""

    snapshot: Snapshot
    planned: link.Address
    is_set: bool
    advertised: bool


ADDRESSES = (
    Column(2, Kind.INTEGER, lambda a: 2 if len(a.planned.address) == 16 else 1),
    Column(3, Kind.OCTETS, lambda a: a.planned.address),
    Column(4, Kind.OCTETS, lambda a: None if len(a.planned.address) == 16 else a.planned.broadcast or bytes(4)),
    Column(5, Kind.GAUGE, lambda a: a.planned.prefixlen),
    Column(6, Kind.INTEGER, lambda a: _SCOPES.get(a.planned.scope, 0)),
    Column(7, Kind.INTEGER, lambda a: a.snapshot.index(a.planned.interface)),
    Column(8, Kind.OCTETS, lambda a: a.planned.interface),
    Column(9, Kind.OCTETS, lambda a: a.planned.label or None),
    Column(10, Kind.INTEGER, lambda a: a.is_set),
    Column(11, Kind.INTEGER, lambda a: a.advertised),
    Column(12, Kind.OCTETS, lambda a: a.planned.peer),
)


def addresses(snapshot: Snapshot) -> list[list[Address]]:
    """The static addresses, then those of each virtual router: first the advertised ones, then the excluded ones."""
    default = plan_host.default_interface(snapshot.document)
    static = (plan_address.address(line, line.dev or default) for line in snapshot.document.static_ipaddress)
    rows = [[Address(snapshot, address, is_set=True, advertised=False) for address in static]]
    for one in snapshot.instances:
        is_set, own = one.status["state"] == "MASTER", snapshot.owns[one.block.name]
        rows.append(
            [
                Address(snapshot, each.address, is_set, not excluded)
                for excluded in (False, True)
                for each in keepalived_text.addresses(own, one.block, excluded=excluded)
            ]
        )
    return rows


def groups(snapshot: Snapshot) -> list[Group]:
    """The running sync groups."""
    vrrp = snapshot.status.get("vrrp")
    running = (vrrp.get("groups") if vrrp else None) or {}
    return [
        Group(snapshot, block, running[block.name])
        for block in snapshot.document.vrrp_sync_groups
        if block.name in running
    ]


def tables(snapshot: Snapshot) -> list[tuple[Oid, Sequence[Column], Rows]]:
    """The tables about VRRP."""
    sync_groups = groups(snapshot)
    return [
        ((*ROOT, 1, 1), GROUPS, numbered(sync_groups)),
        ((*ROOT, 2, 1), MEMBERS, nested(each.status["members"] for each in sync_groups)),
        ((*ROOT, 3, 1), INSTANCES, numbered(snapshot.instances)),
        ((*ROOT, 6, 1), ADDRESSES, nested(addresses(snapshot), first=0)),
    ]
