# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""KEEPALIVED-MIB, VRRP: routes and routing rules. Pure."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, Callable, NamedTuple

from ..plan import routes
from ..snmp.agentx import Kind, Oid, Value
from ..snmp.tree import Column, Rows, keyed, nested
from .vrrp_tables import ROOT, scope

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..link import state as link
    from .snapshot import Snapshot


class Route(NamedTuple):
    """A route: its line, its translation for the kernel, and whether it is set now."""

    snapshot: Snapshot
    line: model.Route
    planned: link.Route
    is_set: bool


class Rule(NamedTuple):
    """The same for a routing rule."""

    snapshot: Snapshot
    line: model.Rule
    planned: link.Rule
    is_set: bool


class Hop(NamedTuple):
    """One of several next hops of a route."""

    snapshot: Snapshot
    planned: link.Hop


_TYPES = {6: 3, 4: 4, 5: 5, 3: 6, 7: 7, 8: 8, 9: 9}
"""RouteType by the kernel's route type; multipath routes are 2, all others 1."""
_PREFERENCES = {3: 1, 0: 2, 1: 3}


def _several(r: Route) -> bool:
    return bool(r.line.nexthops or r.line.or_via)


def _metric(name: str, divisor: int = 1) -> Callable[[Route], Value]:
    def read(r: Route) -> Value:
        value = dict(r.planned.metrics).get(name)
        return value // divisor if isinstance(value, int) else value.encode() if value is not None else None

    return read


def _lock(word: str, bit: int) -> Callable[[Route], bool | None]:
    """A reader for whether the metric is locked; None if the line does not set the metric."""

    def read(r: Route) -> bool | None:
        if getattr(r.line, word) is None:
            return None
        return bool(int(dict(r.planned.metrics).get("RTAX_LOCK", 0)) >> bit & 1)

    return read


def _via(r: Route) -> bytes | None:
    return r.planned.hops[0].gateway if r.planned.hops and not _several(r) else None


def _realm(realms: int | None, *, source: bool) -> int | None:
    return (realms or 0) >> 16 or None if source else (realms or 0) & 0xFFFF if realms else None


ROUTES = (
    Column(2, Kind.INTEGER, lambda r: 2 if len(r.planned.destination) == 16 else 1),
    Column(3, Kind.OCTETS, lambda r: r.planned.destination),
    Column(4, Kind.GAUGE, lambda r: r.planned.prefixlen),
    Column(5, Kind.OCTETS, _via),
    Column(7, Kind.OCTETS, lambda r: r.planned.source),
    Column(8, Kind.GAUGE, lambda r: r.planned.priority or 0),
    Column(9, Kind.INTEGER, lambda r: scope(r.line.scope)),
    Column(10, Kind.INTEGER, lambda r: 2 if _several(r) else _TYPES.get(r.planned.kind, 1)),
    Column(11, Kind.INTEGER, lambda r: r.snapshot.index(r.line.dev)),
    Column(12, Kind.OCTETS, lambda r: r.line.dev),
    Column(13, Kind.GAUGE, lambda r: r.planned.table),
    Column(14, Kind.INTEGER, lambda r: r.is_set),
    Column(15, Kind.OCTETS, lambda r: r.planned.sources[0] if r.planned.sources else None),
    Column(16, Kind.GAUGE, lambda r: r.planned.sources[1] if r.planned.sources else None),
    Column(17, Kind.GAUGE, lambda r: r.planned.tos if r.line.tos is not None else None),
    Column(18, Kind.INTEGER, lambda r: r.planned.protocol + 1),
    Column(19, Kind.INTEGER, lambda r: r.line.features is not None),
    Column(20, Kind.INTEGER, lambda r: r.line.quickack is not None),
    Column(21, Kind.INTEGER, lambda r: r.planned.expires),
    Column(22, Kind.GAUGE, _metric("RTAX_MTU")),
    Column(23, Kind.INTEGER, _lock("mtu", 2)),
    Column(24, Kind.GAUGE, _metric("RTAX_HOPLIMIT")),
    Column(25, Kind.GAUGE, _metric("RTAX_ADVMSS")),
    Column(26, Kind.INTEGER, _lock("advmss", 8)),
    Column(27, Kind.GAUGE, _metric("RTAX_RTT", 8)),
    Column(28, Kind.INTEGER, _lock("rtt", 4)),
    Column(29, Kind.GAUGE, _metric("RTAX_RTTVAR", 4)),
    Column(30, Kind.INTEGER, _lock("rttvar", 5)),
    Column(31, Kind.GAUGE, _metric("RTAX_REORDERING")),
    Column(32, Kind.INTEGER, _lock("reordering", 9)),
    Column(33, Kind.GAUGE, _metric("RTAX_WINDOW")),
    Column(34, Kind.GAUGE, _metric("RTAX_CWND")),
    Column(35, Kind.INTEGER, _lock("cwnd", 7)),
    Column(36, Kind.GAUGE, _metric("RTAX_SSTHRESH")),
    Column(37, Kind.INTEGER, _lock("ssthresh", 6)),
    Column(38, Kind.GAUGE, _metric("RTAX_RTO_MIN")),
    Column(39, Kind.INTEGER, _lock("rto_min", 13)),
    Column(40, Kind.GAUGE, _metric("RTAX_INITCWND")),
    Column(41, Kind.GAUGE, _metric("RTAX_INITRWND")),
    Column(42, Kind.OCTETS, _metric("RTAX_CC_ALGO")),
    Column(
        43, Kind.INTEGER, lambda r: None if r.planned.preference is None else _PREFERENCES.get(r.planned.preference, 0)
    ),
    Column(44, Kind.GAUGE, lambda r: _realm(r.planned.realms, source=False)),
    Column(45, Kind.GAUGE, lambda r: _realm(r.planned.realms, source=True)),
)
HOPS = (
    Column(2, Kind.INTEGER, lambda h: None if h.planned.gateway is None else 2 if len(h.planned.gateway) == 16 else 1),
    Column(3, Kind.OCTETS, lambda h: h.planned.gateway),
    Column(4, Kind.INTEGER, lambda h: h.snapshot.index(h.planned.interface)),
    Column(5, Kind.OCTETS, lambda h: h.planned.interface or None),
    Column(6, Kind.GAUGE, lambda h: h.planned.weight),
    Column(7, Kind.INTEGER, lambda h: h.planned.onlink),
    Column(8, Kind.GAUGE, lambda h: _realm(h.planned.realms, source=False)),
    Column(9, Kind.GAUGE, lambda h: _realm(h.planned.realms, source=True)),
)


def _pair(ports: tuple[int, int] | None, place: int) -> int | None:
    return None if ports is None else ports[place]


def _end(r: Rule) -> tuple[bytes, int] | None:
    """The address for the obsolete single-address columns: the destination, else the source."""
    return r.planned.destination or r.planned.source


def _direction(r: Rule) -> str:
    return {(0, 0): "", (1, 0): "from", (0, 1): "to", (1, 1): "both"}[
        int(r.planned.source is not None), int(r.planned.destination is not None)
    ]


def _type(end: tuple[bytes, int] | None) -> int | None:
    return None if end is None else 2 if len(end[0]) == 16 else 1


def _table(r: Rule) -> int | None:
    return r.planned.table if r.planned.action == 1 else None


RULES = (
    Column(2, Kind.OCTETS, _direction),
    Column(3, Kind.INTEGER, lambda r: _type(_end(r))),
    Column(4, Kind.OCTETS, lambda r: (_end(r) or (None,))[0]),
    Column(5, Kind.GAUGE, lambda r: (_end(r) or (None, None))[1]),
    Column(6, Kind.GAUGE, _table),
    Column(7, Kind.INTEGER, lambda r: r.is_set),
    Column(8, Kind.INTEGER, lambda r: r.planned.invert),
    Column(9, Kind.INTEGER, lambda r: _type(r.planned.destination)),
    Column(10, Kind.OCTETS, lambda r: (r.planned.destination or (None,))[0]),
    Column(11, Kind.GAUGE, lambda r: (r.planned.destination or (None, None))[1]),
    Column(12, Kind.INTEGER, lambda r: _type(r.planned.source)),
    Column(13, Kind.OCTETS, lambda r: (r.planned.source or (None,))[0]),
    Column(14, Kind.GAUGE, lambda r: (r.planned.source or (None, None))[1]),
    Column(15, Kind.GAUGE, lambda r: r.planned.tos),
    Column(16, Kind.GAUGE, lambda r: _pair(r.planned.mark, 0)),
    Column(17, Kind.GAUGE, lambda r: _pair(r.planned.mark, 1) if r.line.fwmark and "/" in r.line.fwmark else None),
    Column(18, Kind.GAUGE, lambda r: _realm(r.planned.realms, source=False)),
    Column(19, Kind.GAUGE, lambda r: _realm(r.planned.realms, source=True)),
    Column(20, Kind.OCTETS, lambda r: r.planned.iif or None),
    Column(21, Kind.OCTETS, lambda r: r.planned.oif or None),
    Column(22, Kind.GAUGE, lambda r: r.planned.goto),
    Column(23, Kind.INTEGER, lambda r: r.planned.action),
    Column(24, Kind.GAUGE, _table),
    Column(25, Kind.GAUGE, lambda r: r.planned.priority or None),
    Column(26, Kind.GAUGE, lambda r: r.planned.suppress_prefixlength),
    Column(27, Kind.OCTETS, lambda r: r.line.suppress_ifgroup),
    Column(28, Kind.GAUGE, lambda r: r.planned.tunnel >> 32 if r.planned.tunnel else None),
    Column(29, Kind.GAUGE, lambda r: r.planned.tunnel & 0xFFFFFFFF if r.planned.tunnel else None),
    Column(30, Kind.GAUGE, lambda r: _pair(r.planned.users, 0)),
    Column(31, Kind.GAUGE, lambda r: _pair(r.planned.users, 1)),
    Column(32, Kind.INTEGER, lambda r: True if r.planned.l3mdev else None),
)


def tables(snapshot: Snapshot) -> list[tuple[Oid, Sequence[Column], Rows]]:
    """The tables of routes and rules: first the static ones, then those of each virtual router."""
    document = routes.with_preferences(snapshot.document)
    blocks = {block.name: block for block in document.vrrp_instances}
    owners = [(document.static_routes, document.static_rules, True)]
    for one in snapshot.instances:
        block = blocks[one.block.name]
        owners.append((block.virtual_routes, block.virtual_rules, one.status["state"] == "MASTER"))
    route_groups = [
        [Route(snapshot, line, routes.route(line), is_set) for line in lines] for lines, _rules, is_set in owners
    ]
    rules = [[Rule(snapshot, line, routes.rule(line), is_set) for line in lines] for _routes, lines, is_set in owners]
    hops: dict[Oid, Hop] = {
        (owner, place, number): Hop(snapshot, hop)
        for owner, owned in enumerate(route_groups)
        for place, way in enumerate(owned, 1)
        for number, hop in enumerate(way.planned.hops if _several(way) else (), 1)
    }
    return [
        ((*ROOT, 7, 1), ROUTES, nested(route_groups, first=0)),
        ((*ROOT, 8, 1), RULES, nested(rules, first=0)),
        ((*ROOT, 11, 1), HOPS, keyed(hops)),
    ]
