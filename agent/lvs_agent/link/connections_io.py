# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resets the TCP connections of addresses that have left this host. It takes seconds, so it needs a process of its own.

connections.py has the method. It needs no SOCK_DESTROY; with that, the local programs learn of the end too.
"""

from __future__ import annotations

import contextlib
import errno
import logging
import socket
import time
from collections.abc import Collection, Container, Iterator, Sequence
from ipaddress import ip_address
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.text import format_count

from ..system import addresses_io, netlink, netlink_io
from . import connections as wire
from . import conntrack

if TYPE_CHECKING:
    from .connections import Activity, Connection

log = logging.getLogger("lvs-agent")

ROUNDS = (*(0.55 * number for number in range(7)), *range(4, 31))
"""Seconds at which the clients are tickled: there may be no new master yet. Linux answers one in 0.5 s at most."""
BURST, BURST_PAUSE = 50, 0.001
"""Packets that are sent together, and the seconds after them."""
_IPV6_TRANSPARENT, _SO_SNDBUFFORCE, _SO_BINDTOIFINDEX = 75, 32, 62
_SEND_BUFFER = 16 << 20
"""Packets for a client that does not answer ARP stay in it for seconds."""


def end_connections(name: str, addresses: frozenset[bytes], *, outgoing: bool, keeps_tcp: bool, incoming: bool) -> str:
    """End what a former master has opened from its VIPs, and what clients have opened to them; return what failed."""
    failure = _end_outgoing(addresses, keeps_tcp=keeps_tcp) if outgoing else ""
    return (reset_connections(name, addresses) if incoming else "") or failure


def reset_connections(name: str, addresses: frozenset[bytes]) -> str:
    """Reset the connections of those packed addresses that this host no longer has; return what failed, or "".

    name: the instance, for the log.
    """
    try:
        listed = [connection for connection, _activity in list_connections(addresses)]
    except OSError as error:
        return f"the kernel does not list the connections (module tcp_diag): {error.strerror}"
    # Only now, so that no connection is listed that was opened after its address had come back.
    present = _list_addresses()
    stranded = [connection for connection in listed if connection.address not in present]
    if not stranded:
        return ""
    log.info("(%s) resets %s", name, format_count(len(stranded), "connection"))
    start = time.monotonic()
    failure = tickle_clients(stranded)
    refusal = destroy_sockets(stranded)
    if refusal:
        log.warning("(%s) only the clients are told, and the local sockets stay until they time out: %s", name, refusal)
    for offset in ROUNDS[1:]:
        time.sleep(max(0.0, start + offset - time.monotonic()))
        present = _list_addresses()
        error_text = tickle_clients(stranded)
        if not error_text:
            failure = ""
        # The last round was for a VIP that is back: this host has reset the connections whose sockets are destroyed.
        stranded = [connection for connection in stranded if connection.address not in present]
        if not stranded:
            break
    return failure


def list_connections(addresses: Container[bytes]) -> Iterator[tuple[Connection, Activity]]:
    """Return the TCP connections that this host has on these packed addresses. Raises OSError."""
    with netlink_io.open_socket(netlink_io.SOCK_DIAG) as channel:
        for family in (socket.AF_INET, socket.AF_INET6):
            dump = netlink.frame(wire.SOCK_DIAG_BY_FAMILY, netlink.REQUEST | netlink.DUMP, 1, wire.encode_dump(family))
            for reply in netlink_io.exchange(channel, dump):
                connection = wire.parse_connection(reply.body)
                if connection.address in addresses:
                    yield connection, wire.parse_activity(reply.body)


def _end_outgoing(addresses: frozenset[bytes], *, keeps_tcp: bool) -> str:
    """End the flows that this host has opened from those packed addresses that it no longer has; return what failed.

    Their responses go to the new master. A UDP flow with fixed ports, as of NTP, would otherwise never recover.
    """
    try:
        flows, present = list_translations(addresses, only_open=False), _list_addresses()
        gone = addresses - present
        flows = [flow for flow in flows if flow.reply.destination in gone and flow.original.source in present]
        flows = [flow for flow in flows if not (flow.is_tcp and keeps_tcp)]
        forget_translations([flow.request for flow in flows])
    except OSError as error:
        return f"the kernel does not list the flows (module nf_conntrack_netlink): {error.strerror}"
    destroy_sockets(
        [wire.Connection(*one.original, 0, wire.encode_identity(*one.original)) for one in flows if one.state]
    )
    return ""


def list_translations(vips: Collection[bytes], *, only_open: bool) -> list[conntrack.Translation]:
    """Return the flows with NAT in the families of these VIPs. only_open: just open TCP connections. Raises OSError.

    A host that tracks no connections loads no module for this.
    """
    if not tracks_flows():
        return []
    flags = netlink.REQUEST | netlink.DUMP
    with netlink_io.open_socket(netlink_io.NETFILTER) as channel:
        parsed = (
            conntrack.parse_translation(reply.body, only_open=only_open)
            for family in set(map(wire.find_family, vips))
            for body in conntrack.encode_dumps(family, only_tcp=only_open)
            for reply in netlink_io.exchange(channel, netlink.frame(conntrack.GET, flags, 1, body))
        )
        return list({flow.request: flow for flow in parsed if flow is not None}.values())  # one may have both kinds


def forget_stale_flows(left: frozenset[bytes], arrived: frozenset[bytes]) -> str:
    """Delete the UDP flows that the moves of these packed VIPs have outdated; return what failed, or ""."""
    flags = netlink.REQUEST | netlink.DUMP
    try:
        with netlink_io.open_socket(netlink_io.NETFILTER) as channel:
            dumps = map(conntrack.encode_udp_dump, set(map(wire.find_family, left | arrived)))
            requests = [
                request
                for body in dumps
                for reply in netlink_io.exchange(channel, netlink.frame(conntrack.GET, flags, 1, body))
                if (request := conntrack.select_stale(reply.body, left, arrived))
            ]
        forget_translations(requests)
    except OSError as error:
        return f"the kernel does not list the flows (module nf_conntrack_netlink): {error.strerror}"
    return ""


def tracks_flows() -> bool:
    """Return whether conntrack has any entry."""
    return bool(_read_conntrack_setting("count"))


def forget_translations(requests: Sequence[bytes]) -> None:
    """Delete these flows of conntrack. Some may have ended meanwhile."""
    with netlink_io.open_socket(netlink_io.NETFILTER) as channel:
        for request in requests:
            message = netlink.frame(conntrack.DELETE, netlink.REQUEST | netlink.ACK, 1, request)
            with contextlib.suppress(netlink_io.RefusedError):
                list(netlink_io.exchange(channel, message))


def read_tcp_timeouts() -> dict[str, int]:
    """Return the seconds for which conntrack keeps a silent connection, by `conntrack.TIMEOUTS`."""
    return {name: _read_conntrack_setting(f"tcp_timeout_{name}") for name in conntrack.TIMEOUTS}


def _read_conntrack_setting(name: str) -> int:
    """Return 0 if the module is not loaded."""
    with contextlib.suppress(OSError), open(f"/proc/sys/net/netfilter/nf_conntrack_{name}", "rb") as file:
        return int(file.read())
    return 0


def _list_addresses() -> set[bytes]:
    return {ip_address(address).packed for address in addresses_io.list_addresses()}


def destroy_sockets(connections: Sequence[Connection]) -> str:
    """Abort the local sockets; return why that is not possible, or ""."""
    refusal = ""
    with netlink_io.open_socket(netlink_io.SOCK_DIAG) as channel:
        for connection in connections:
            message = netlink.frame(wire.SOCK_DESTROY, netlink.REQUEST | netlink.ACK, 1, connection.request)
            try:
                list(netlink_io.exchange(channel, message))
            except OSError as error:
                if error.errno == errno.EOPNOTSUPP:
                    return "this kernel has no SOCK_DESTROY (CONFIG_INET_DIAG_DESTROY)"
                if error.errno not in (errno.ENOENT, errno.ESTALE):  # it has ended meanwhile
                    refusal = f"SOCK_DESTROY: {error.strerror}"
    return refusal


def tickle_clients(connections: Sequence[Connection]) -> str:
    """Send a segment to each client; return the error if none could be sent, or ""."""
    senders: dict[tuple[bytes, int], socket.socket] = {}
    failure, sent = "", 0
    with contextlib.ExitStack() as stack:
        for number, connection in enumerate(connections, 1):
            source = connection.address, connection.interface
            try:
                if source not in senders:
                    senders[source] = stack.enter_context(open_sender(*source))
                peer = socket.inet_ntop(wire.find_family(connection.peer), connection.peer)
                senders[source].sendto(wire.encode_tickle(connection), (peer, 0))
                sent += 1
            except OSError as error:
                failure = f"no packet can be sent to the clients: {error.strerror}"
            if number % BURST == 0:
                time.sleep(BURST_PAUSE)
    return "" if sent else failure


def open_sender(address: bytes, interface: int = 0, *, is_foreign: bool = True) -> socket.socket:
    """Open a raw socket that sends from an address. is_foreign: also if this host does not have it."""
    family = wire.find_family(address)
    with contextlib.ExitStack() as stack:
        sender = stack.enter_context(socket.socket(family, socket.SOCK_RAW, socket.IPPROTO_TCP))
        if family == socket.AF_INET:
            sender.setsockopt(socket.IPPROTO_IP, socket.IP_TRANSPARENT, is_foreign)
        else:
            sender.setsockopt(socket.IPPROTO_IPV6, _IPV6_TRANSPARENT, is_foreign)
        if interface:
            sender.setsockopt(socket.SOL_SOCKET, _SO_BINDTOIFINDEX, interface)
        with contextlib.suppress(PermissionError):  # in a user namespace
            sender.setsockopt(socket.SOL_SOCKET, _SO_SNDBUFFORCE, _SEND_BUFFER)
        sender.bind((socket.inet_ntop(family, address), 0))
        sender.setblocking(False)
        stack.pop_all()
    return sender
