# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts connections from /proc/net/ip_vs_conn to sync records for another director's kernel. Pure.

Data that /proc lacks is taken from the IPVS table.

The flags are the destination's, the mark is that of the service with this destination. Sequence numbers changed by a
helper (FTP through NAT) cannot be transferred.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from socket import AF_INET, AF_INET6, inet_pton
from typing import TYPE_CHECKING, NamedTuple

from . import sync
from .connections import read
from .stats import Timeouts
from .table import Forward, ServiceKey

if TYPE_CHECKING:
    from .connections import Connection
    from .table import Table

PROTOCOLS = {"IP": 0, "TCP": 6, "UDP": 17, "SCTP": 132}
_TCP = """NONE ESTABLISHED SYN_SENT SYN_RECV FIN_WAIT TIME_WAIT CLOSE CLOSE_WAIT LAST_ACK LISTEN SYNACK"""
_SCTP = """NONE INIT1 INIT C-SENT C-REPLIED C-WAIT COOKIE C-ECHOED ESTABLISHED S-SENT S-RECEIVED S-ACK-SENT REJECTED
CLOSED"""
_STATES = {
    **{("TCP", name): number for number, name in enumerate(_TCP.split())},
    **{("SCTP", name): number for number, name in enumerate(_SCTP.split())},
}
_ACTIVE = {("TCP", name) for name in ("ESTABLISHED", "SYN_SENT", "SYN_RECV", "SYNACK")} | {("SCTP", "ESTABLISHED")}
"""The states in which a connection counts as active (ip_vs_proto_tcp.c, ip_vs_proto_sctp.c); for UDP all do."""
_PLAIN_WORDS = 9
_STATE_NAMES = {(protocol, number): name for (protocol, name), number in _STATES.items()}
DEFAULT_TIMEOUTS = Timeouts(900, 120, 300)
_CLOSING_TIMEOUTS = {
    "FIN_WAIT": 120,
    "TIME_WAIT": 120,
    "CLOSE": 10,
    "CLOSE_WAIT": 60,
    "LAST_ACK": 30,
    **dict.fromkeys(("S-SENT", "S-RECEIVED", "S-ACK-SENT", "CLOSED"), 61),
}
"""The kernel's seconds for each state of TCP and SCTP from which a connection never becomes established again."""
SYNC_DELAY = 3
"""The most seconds for which a sync daemon holds a record. The timer of the copy starts so much later."""

Key = tuple[int, str, int, str, int]
"""The fields that identify a connection: protocol, client and virtual address with their ports."""


class _Forwarding(NamedTuple):
    forward: Forward
    mark: int


class Ways:
    """Finds the forwarding method and the firewall mark of a table's connections."""

    def __init__(self, table: Table) -> None:
        self._table = table
        self.encoded: dict[tuple[object, ...], bytes] = {}
        """For `encode`: one record for each protocol, service, destination and state; b"" if there is no service."""
        self._by_mark: dict[tuple[int, str, int], _Forwarding] = {}
        for key, entry in table.items():
            if key.fwmark:
                for one in entry.destinations:
                    self._by_mark.setdefault((key.family, one.address, one.port), _Forwarding(one.forward, key.fwmark))

    def find(self, connection: Connection) -> _Forwarding | None:
        """The method and mark of a connection; None if its service is not in the table."""
        family = AF_INET6 if ":" in connection.client else AF_INET
        if connection.protocol == "IP":
            mark = int.from_bytes(inet_pton(family, connection.virtual)[:4], "big")
            return self._of(ServiceKey(family, fwmark=mark), connection, mark)
        number = PROTOCOLS.get(connection.protocol, 0)
        for port in (connection.virtual_port, 0):
            way = self._of(ServiceKey(family, number, connection.virtual, port), connection, 0)
            if way is not None:
                return way
        for port in (connection.destination_port, 0):
            way = self._by_mark.get((family, connection.destination, port))
            if way is not None:
                return way
        return None

    def _of(self, key: ServiceKey, connection: Connection, mark: int) -> _Forwarding | None:
        entry = self._table.get(key)
        if entry is None or not entry.destinations:
            return None
        same = [one for one in entry.destinations if one.address == connection.destination]
        exact = [one for one in same if one.port == connection.destination_port]
        return _Forwarding((exact or same or entry.destinations)[0].forward, mark)


def records(connections: Iterable[Connection], ways: Ways) -> Iterator[sync.Record]:
    """The sync records of these connections, without those whose service is not in the table."""
    for one in connections:
        way = ways.find(one)
        if way is None or one.protocol not in PROTOCOLS:
            continue
        flags = int(way.forward)
        if way.forward is not Forward.MASQ:
            flags |= sync.F_NOOUTPUT
        if not one.client_port:
            flags |= sync.F_TEMPLATE
        elif one.protocol != "UDP" and (one.protocol, one.state) not in _ACTIVE:
            flags |= sync.F_INACTIVE
        yield sync.Record(
            PROTOCOLS[one.protocol],
            one.client,
            one.client_port,
            one.virtual,
            one.virtual_port,
            one.destination,
            one.destination_port,
            flags,
            int(one.state == "ASSURED") if not one.client_port else _STATES.get((one.protocol, one.state), 0),
            way.mark,
            one.expires + 1,
            pe_name=one.pe_name,
            pe_data=one.pe_data.encode("ascii", "replace"),
        )


def encode(lines: Iterable[str], ways: Ways) -> Iterator[bytes]:
    """The encoded `records` of lines of /proc/net/ip_vs_conn. Raises ValueError for an invalid line.

    Most connections differ from an earlier one only in client and timeout, so that one's record is reused.
    """
    for line in lines:
        words = line.split()
        if len(words) != _PLAIN_WORDS:  # the heading, or one with the data of a persistence engine
            yield from map(sync.record, records(read([line]), ways))
            continue
        client, port = _pack_address(words[1]), int(words[2], 16)
        kind = (words[0], not port, *words[3:8])
        if kind not in ways.encoded:
            ways.encoded[kind] = b"".join(map(sync.record, records(read([line]), ways)))
        if earlier := ways.encoded[kind]:
            yield sync.replace_client(earlier, client, port, int(words[8]) + 1)


def find_key(line: str) -> bytes:
    """For a line of /proc/net/ip_vs_conn, what sync.find_key gives for its record; b"" for the heading."""
    words = line.split(None, 5)
    if len(words) < 6 or words[0] not in PROTOCOLS:
        return b""
    protocol, client, client_port, virtual, virtual_port, _rest = words
    ports = bytes.fromhex(f"{PROTOCOLS[protocol]:02x}{client_port}{virtual_port}")
    return ports + _pack_address(client) + _pack_address(virtual)


def _find_idle_time(protocol: str, state: str, expires: int, timeouts: Timeouts) -> int:
    """The seconds since the last packet or sync record of an established or closing connection."""
    if state == "ESTABLISHED":
        return (timeouts if protocol == "TCP" else DEFAULT_TIMEOUTS).tcp - expires
    return (timeouts.tcp_fin if state == "FIN_WAIT" else _CLOSING_TIMEOUTS[state]) - expires


def has_just_closed(line: str, timeouts: Timeouts) -> bool:
    """Whether a sync record from before the end of this connection can still be under way."""
    words = line.split()
    if len(words) < _PLAIN_WORDS or words[7] not in _CLOSING_TIMEOUTS:
        return False
    return _find_idle_time(words[0], words[7], int(words[8]), timeouts) <= SYNC_DELAY + 1


def is_outdated(line: str, record: bytes, timeouts: Timeouts = DEFAULT_TIMEOUTS, delay: float = 0.0) -> bool:
    """Whether another director's encoded record has to replace the line with the same key.

    If one is established and the other is closing, the connection has ended, unless the client has used its port again.
    That shows in another server, or in a packet well after the end. delay: the most seconds since the record was read.
    """
    protocol, _client, client_port, _virtual, _port, server, server_port, here, expires = line.split()[:_PLAIN_WORDS]
    there = _STATE_NAMES.get((protocol, sync.read_state(record)), "")
    if here == there or "ESTABLISHED" not in (here, there) or not int(client_port, 16):
        return False
    is_closing = here in _CLOSING_TIMEOUTS or there in _CLOSING_TIMEOUTS
    if not is_closing or sync.read_server(record) != (_pack_address(server), int(server_port, 16)):
        return there == "ESTABLISHED"
    idle_here = _find_idle_time(protocol, here, int(expires), timeouts)
    idle_there = _find_idle_time(protocol, there, sync.read_timeout(record) - 1, timeouts)
    if there == "ESTABLISHED":
        return idle_here - idle_there > SYNC_DELAY
    return idle_there + int(delay) - idle_here <= SYNC_DELAY


def encode_dormant(line: str, ways: Ways, timeouts: Timeouts, delay: float) -> Iterator[bytes]:
    """For a line that the serving director lacks, the record that makes it inactive, if it may have ended there.

    The state NONE loses no connection that was only quiet: it keeps server and timer, and the next ACK makes it
    established again (ip_vs_proto_tcp.c). delay: the most seconds since that director's list was read.
    """
    for one in read([line]):
        if one.protocol != "TCP" or one.state != "ESTABLISHED" or not one.client_port:
            continue
        if timeouts.tcp - one.expires > _CLOSING_TIMEOUTS["CLOSE"] + delay:
            yield from encode([line.replace("ESTABLISHED", "NONE", 1)], ways)


def _pack_address(text: str) -> bytes:
    return inet_pton(AF_INET6, text) if ":" in text else bytes.fromhex(text)


def key(one: Connection) -> Key:
    """The key of a connection in this kernel."""
    return PROTOCOLS.get(one.protocol, 0), one.client, one.client_port, one.virtual, one.virtual_port
