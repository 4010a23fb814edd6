# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which virtual addresses a director announces to its routers, and by which routes in the kernel. Pure.

A routing daemon (BIRD, FRR) announces what is in the table `announce_table`: one route for each address, whose metric
says how good this director is for it. The address itself is a local route, so that its packets are served even after
the announcement has ended.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from ipaddress import ip_address
from typing import TYPE_CHECKING, NamedTuple

from ..link.state import Hop, Route

if TYPE_CHECKING:
    from ..pool import state as pool_state
    from .checks import Service

PREFERRED, LAST_RESORT = 100, 200
"""The metrics: every virtual server of the address has its quorum; or only some have, a sorry or backup server
answers, or a service fails open.
"""
PROTOCOL = 76
"""The protocol number of all these routes, by which the agent knows its own (/etc/iproute2/rt_protos has no such)."""
BLACKHOLE, LOCAL, LOCAL_TABLE = 6, 2, 255  # RTN_BLACKHOLE, RTN_LOCAL, RT_TABLE_LOCAL
HOST_SCOPE = 254  # RT_SCOPE_HOST
LOOPBACK = (Hop(interface="lo"),)


class Entry(NamedTuple):
    """A route of ours: its address, table and metric (0 for the local route)."""

    address: str
    table: int
    metric: int = 0


def metrics(services: Iterable[tuple[Service, pool_state.State]]) -> dict[str, int]:
    """The metric of every virtual address; 0 for one that is not to be announced. Firewall marks have no address."""
    by_address: dict[str, set[int]] = {}
    for service, state in services:
        for place in service.services:
            if place.key.address:
                by_address.setdefault(place.key.address, set()).add(_rate_service(state))
    return {address: own.pop() if len(own) == 1 else LAST_RESORT for address, own in by_address.items()}


def _rate_service(state: pool_state.State) -> int:
    """A service that fails open keeps its quorum, but this director may be the only one that reaches no server."""
    if not state.quorum_up:
        return LAST_RESORT if state.sorry_in or state.backup_in else 0
    fails_open = bool(state.held) and not any(server.up for server in state.server_states.values())
    return LAST_RESORT if fails_open else PREFERRED


def entries(table: int, metrics_by_address: Mapping[str, int]) -> frozenset[Entry]:
    """The routes for these metrics: a local one for every address, and one in the table for each that is announced."""
    announced = (Entry(address, table, metric) for address, metric in metrics_by_address.items() if metric)
    return frozenset((*(Entry(address, LOCAL_TABLE) for address in metrics_by_address), *announced))


def steps(current: Iterable[Entry], desired_table: Iterable[Entry]) -> tuple[tuple[Entry, ...], tuple[Entry, ...]]:
    """The routes to add, and those to remove afterwards: an address whose metric changes is never without a route."""
    present, desired_set = frozenset(current), frozenset(desired_table)
    # local routes first: a packet that follows an announcement must find its address
    return tuple(sorted(desired_set - present, key=_order)), tuple(
        sorted(present - desired_set, key=_order, reverse=True)
    )


def _order(entry: Entry) -> tuple[bool, Entry]:
    return entry.table != LOCAL_TABLE, entry


def routes(table: Iterable[Entry]) -> Iterator[Route]:
    """The kernel's routes for these entries."""
    for entry in table:
        packed = ip_address(entry.address).packed
        length = 8 * len(packed)
        if entry.table == LOCAL_TABLE:
            yield Route(packed, length, LOOPBACK, entry.table, LOCAL, HOST_SCOPE, PROTOCOL)
        else:
            yield Route(packed, length, (), entry.table, BLACKHOLE, protocol=PROTOCOL, priority=entry.metric)
