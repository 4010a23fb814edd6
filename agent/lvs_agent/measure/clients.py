# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads from two samples of the connection table whether the handshakes of real clients complete. Pure."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.facts import Clients
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import SOURCE_PORTS

from ..ipvs.connections import MAX_QUICK_LINES
from ..ipvs.table import Forward

if TYPE_CHECKING:
    from ..ipvs.connections import Connection
    from ..ipvs.table import Destination

MIN_STUCK = 3
"""The incomplete handshakes of a failing server: at least so many, and so many for each complete one."""
STUCK_STATE = "SYN_RECV"
_COMPLETE = ("ESTABLISHED", "FIN_WAIT", "TIME_WAIT", "CLOSE_WAIT", "LAST_ACK")


class Sample(NamedTuple):
    """Connections in the order of the kernel's table. is_cut: the table was too long to be read to its end."""

    connections: Sequence[Connection]
    is_cut: bool


def take_sample(table: Sequence[Connection], vip: str = "", port: int = 0) -> Sample:
    """Return the part of the table's first entries that goes to a port of a VIP. Without a VIP, return all."""
    is_cut = len(table) >= MAX_QUICK_LINES
    if not vip:
        return Sample(table, is_cut)
    return Sample([entry for entry in table if entry.virtual_port == port and entry.virtual == vip], is_cut)


def list_new(before: Sample, after: Sample) -> list[Connection]:
    """List the connections that have begun between two samples. Older ones may have begun before an outage."""
    known = set(map(_identify, before.connections))
    connections = after.connections
    if before.is_cut:  # what lies behind the first sample's end may be old
        positions = [index for index, connection in enumerate(connections) if _identify(connection) in known]
        if positions:
            connections = connections[: positions[-1]]
    return [connection for connection in connections if _identify(connection) not in known]


def select_clients(connections: Iterable[Connection], vip: str, port: int) -> list[Connection]:
    """Select the TCP connections to a service, without those of probes. '' and 0 stand for any VIP and port."""
    selected = []
    for connection in connections:
        if connection.protocol != "TCP" or not connection.client_port or connection.client_port in SOURCE_PORTS:
            continue
        if vip in ("", connection.virtual) and port in (0, connection.virtual_port):
            selected.append(connection)
    return selected


def judge_server(connections: Iterable[Connection], server: Destination) -> Clients:
    """Return what the connections of a service show about one of its servers."""
    states = Counter(connection.state for connection in select_server(connections, server))
    complete = sum(states[state] for state in _COMPLETE)
    # With NAT, CLOSE may also be the server's refusal. Either way a response has passed.
    if states[STUCK_STATE] >= MIN_STUCK * max(1, complete + states["CLOSE"]):
        return Clients.STUCK
    if server.forward is not Forward.MASQ:
        complete += states["CLOSE"]
    return Clients.SERVED if complete > states[STUCK_STATE] else Clients.UNKNOWN


def count_stuck_clients(connections: Iterable[Connection], *, is_sticky: bool = False) -> int:
    """Return how many of these connections have not completed their handshake.

    is_sticky: those of one source count once, because persistence has sent them all to the same server.
    """
    sources = [connection.client for connection in connections if connection.state == STUCK_STATE]
    return len(set(sources) if is_sticky else sources)


def find_stuck_server(connections: Sequence[Connection], servers: Sequence[Destination], *, is_sticky: bool) -> str:
    """Return the address of a server to which no client can connect while another server works, or ''.

    A SYN flood hits all servers. is_sticky: that of a single source does not, so several sources must be stuck.
    """
    for server in servers:
        own = select_server(connections, server)
        if any(connection.state != STUCK_STATE for connection in own):
            continue
        if count_stuck_clients(own, is_sticky=is_sticky) >= MIN_STUCK:
            works_elsewhere = any(judge_server(connections, other) is Clients.SERVED for other in servers)
            return server.address if works_elsewhere else ""
    return ""


def select_server(connections: Iterable[Connection], server: Destination) -> list[Connection]:
    """Select the connections to one server."""
    own = [connection for connection in connections if connection.destination == server.address]
    if server.forward is Forward.MASQ and server.port:
        return [connection for connection in own if connection.destination_port == server.port]
    return own


def _identify(connection: Connection) -> tuple[str, str, int, str, int]:
    return connection.protocol, connection.client, connection.client_port, connection.virtual, connection.virtual_port
