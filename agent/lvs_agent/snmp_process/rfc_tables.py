# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""VRRP-MIB (RFC 2787) and VRRPv3-MIB (RFC 6527), as keepalived answers them. Pure.

The first has the virtual routers of VRRP version 2, the second has all, as in Debian's keepalived.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..snmp.agentx import Kind, Oid
from ..snmp.tree import Column, Rows, keyed, scalar
from .snapshot import Router, pack_address

if TYPE_CHECKING:
    from .snapshot import Snapshot

V2, V3 = (1, 3, 6, 1, 2, 1, 68), (1, 3, 6, 1, 2, 1, 207)
_AUTHENTICATION = {"PASS": 2, "AH": 3}
REASONS = {"priority": 1, "preempted": 2, "no response": 3}
"""vrrpv3StatisticsNewMasterReason; 0 for one that was never master."""
PROTOCOL_ERRORS = {"ttl": 1, "version": 2, "checksum": 3, "vrid": 4}
"""vrrpv3StatisticsProtoErrReason by the agent's causes; 0 for none."""


def state(r: Router) -> int:
    """Initialize, backup or master; FAULT counts as initialize."""
    return {"BACKUP": 2, "MASTER": 3}.get(r.status["state"], 1)


def _mac(r: Router) -> bytes | None:
    return r.snapshot.links[r.interface].mac if r.interface in r.snapshot.links else None


def _uptime(r: Router) -> int:
    """Hundredths of a second since it entered its state."""
    return int(r.status["since_seconds"] * 100) if state(r) > 1 else 0


def _count(name: str) -> Callable[[Router], int]:
    return lambda r: int((r.status.get("counters") or {}).get(name, 0))


def _discards(*causes: str) -> Callable[[Router], int]:
    return lambda r: sum(int((r.status.get("discards") or {}).get(cause, 0)) for cause in causes)


def _total(names: Sequence[str]) -> Callable[[Sequence[Router]], int]:
    """A reader for the sum over all virtual routers."""
    return lambda routers: sum(_discards(*names)(each) for each in routers)


_LENGTHS = _discards("truncated", "trailing", "ip_header")
_INTERVALS = _discards("interval", "interval_zero")
_LISTS = _discards("count_zero", "addresses")
_CHECKSUM, _VERSION, _VRID = ("checksum",), ("version",), ("vrid",)


def _configured_authentication(r: Router) -> int:
    authentication = r.block.authentication
    return _AUTHENTICATION.get(authentication.auth_type or "", 1) if authentication is not None else 1


def master(r: Router) -> bytes:
    """The source address of the master's last advert."""
    return pack_address(r.status["master"]) or bytes(16 if r.is_ipv6 else 4)


def heard_from(r: Router) -> bytes:
    """The source address of the last advert that it received (RFC 2787), also while it is master itself."""
    return pack_address(r.status.get("heard_from")) or bytes(4)


def source(r: Router) -> bytes:
    """The source address of its adverts."""
    return pack_address(r.status["source"]) or bytes(16 if r.is_ipv6 else 4)


OPERATIONS_2 = (
    Column(2, Kind.OCTETS, _mac),
    Column(3, Kind.INTEGER, state),
    Column(4, Kind.INTEGER, lambda _r: 1),
    Column(5, Kind.INTEGER, lambda r: r.status["priority"]),
    Column(6, Kind.INTEGER, lambda r: len(r.block.virtual_ipaddress)),
    Column(7, Kind.ADDRESS, heard_from),
    Column(8, Kind.ADDRESS, source),
    Column(9, Kind.INTEGER, _configured_authentication),
    Column(11, Kind.INTEGER, lambda r: int(r.status["advert_int"])),
    Column(12, Kind.INTEGER, lambda r: not effective.nopreempt(r.block)),
    Column(13, Kind.TICKS, _uptime),
    Column(14, Kind.INTEGER, lambda _r: 1),
    Column(15, Kind.INTEGER, lambda _r: 1),
)
STATISTICS_2 = (
    Column(1, Kind.COUNTER, _count("became_master")),
    Column(2, Kind.COUNTER, _count("advert_received")),
    Column(3, Kind.COUNTER, _INTERVALS),
    Column(4, Kind.COUNTER, _discards("auth_data", "auth_replay")),
    Column(5, Kind.COUNTER, _discards("ttl")),
    Column(6, Kind.COUNTER, _count("pri_zero_received")),
    Column(7, Kind.COUNTER, _count("pri_zero_sent")),
    Column(8, Kind.COUNTER, _discards("type")),
    Column(9, Kind.COUNTER, _LISTS),
    Column(10, Kind.COUNTER, lambda _r: 0),
    Column(11, Kind.COUNTER, _discards("auth_type")),
    Column(12, Kind.COUNTER, _LENGTHS),
)
ROW = (Column(2, Kind.INTEGER, lambda _row: 1),)
OPERATIONS_3 = (
    Column(3, Kind.OCTETS, lambda r: source(r) if r.status["state"] == "MASTER" else master(r)),
    Column(4, Kind.OCTETS, source),
    Column(5, Kind.OCTETS, _mac),
    Column(6, Kind.INTEGER, state),
    Column(7, Kind.GAUGE, lambda r: r.status["priority"]),
    Column(8, Kind.INTEGER, lambda r: len(r.block.virtual_ipaddress)),
    Column(9, Kind.INTEGER, lambda r: round(r.status["advert_int"] * 100)),
    Column(10, Kind.INTEGER, lambda r: not effective.nopreempt(r.block)),
    Column(11, Kind.INTEGER, lambda r: effective.accept(r.snapshot.document, r.block)),
    Column(12, Kind.TICKS, _uptime),
    Column(13, Kind.INTEGER, lambda _r: 1),
)


def new_master(r: Router) -> int:
    """Why it last became master."""
    return REASONS.get(r.status.get("master_reason") or "", 0)


STATISTICS_3 = (
    Column(1, Kind.COUNTER, _count("became_master")),
    Column(2, Kind.INTEGER, new_master),
    Column(3, Kind.COUNTER64, _count("advert_received")),
    Column(4, Kind.COUNTER64, _INTERVALS),
    Column(5, Kind.COUNTER64, _discards("ttl")),
    Column(6, Kind.INTEGER, lambda r: PROTOCOL_ERRORS.get(r.status.get("protocol_error") or "", 0)),
    Column(7, Kind.COUNTER64, _count("pri_zero_received")),
    Column(8, Kind.COUNTER64, _count("pri_zero_sent")),
    Column(9, Kind.COUNTER64, _discards("type")),
    Column(10, Kind.COUNTER64, _LISTS),
    Column(11, Kind.COUNTER64, _LENGTHS),
    Column(12, Kind.TICKS, lambda _r: 0),
    Column(13, Kind.GAUGE, lambda r: round(r.status["advert_int"] * 1000)),
)


def suits_v2(r: Router) -> bool:
    """Whether VRRP-MIB includes it: IPv4, version 2, and at least one address."""
    return r.status["version"] == 2 and not r.is_ipv6 and bool(r.block.virtual_ipaddress)


def index(r: Router) -> Oid:
    """Interface and virtual router; VRRPv3-MIB adds the family."""
    return r.snapshot.index(r.status["interface"]) or 0, r.status["virtual_router_id"]


def index_v3(r: Router) -> Oid:
    """Interface, virtual router, 1 or 2 for the family."""
    return (*index(r), 2 if r.is_ipv6 else 1)


def _addresses(routers: dict[Oid, Router]) -> dict[Oid, object]:
    return {
        (*above, *(pack_address(line.address) or b"")): line
        for above, router in routers.items()
        for line in router.block.virtual_ipaddress
    }


def tables_v2(snapshot: Snapshot) -> list[tuple[Oid, Sequence[Column], Rows]]:
    """VRRP-MIB."""
    routers = {index(each): each for each in snapshot.instances if suits_v2(each)}
    node = (Column(1, Kind.INTEGER, lambda _w: 2), Column(2, Kind.INTEGER, lambda w: bool(w.glob.enable_traps)))
    errors = tuple(
        Column(number, Kind.COUNTER, _total(names)) for number, names in enumerate((_CHECKSUM, _VERSION, _VRID), 1)
    )
    return [
        ((*V2, 1), node, scalar(snapshot)),
        ((*V2, 1, 3, 1), OPERATIONS_2, keyed(routers)),
        ((*V2, 1, 4, 1), ROW, keyed(_addresses(routers))),
        ((*V2, 2), errors, scalar(tuple(routers.values()))),
        ((*V2, 2, 4, 1), STATISTICS_2, keyed(routers)),
    ]


def tables_v3(snapshot: Snapshot) -> list[tuple[Oid, Sequence[Column], Rows]]:
    """VRRPv3-MIB."""
    routers = {index_v3(each): each for each in snapshot.instances if each.block.virtual_ipaddress}
    errors = tuple(
        Column(number, Kind.COUNTER64, _total(names)) for number, names in enumerate((_CHECKSUM, _VERSION, _VRID), 1)
    )
    return [
        ((*V3, 1, 1, 1, 1), OPERATIONS_3, keyed(routers)),
        ((*V3, 1, 1, 2, 1), ROW, keyed(_addresses(routers))),
        ((*V3, 1, 2), (*errors, Column(4, Kind.TICKS, lambda _r: 0)), scalar(tuple(routers.values()))),
        ((*V3, 1, 2, 5, 1), STATISTICS_3, keyed(routers)),
    ]
