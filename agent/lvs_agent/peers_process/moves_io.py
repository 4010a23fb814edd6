# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kernel's part of `finish_timeout`: sockets, also behind NAT, routes and nftables."""

from __future__ import annotations

import errno
import logging
import socket
from collections.abc import Collection, Container, Iterable, Iterator, Mapping, Sequence
from ipaddress import ip_address
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.programs_io import NOT_STARTED, run_program

from ..finishing import commands
from ..finishing.messages import Flow, Listing
from ..link import connections_io
from ..link.connections import Activity, Connection, find_family
from ..link.conntrack import Translation, measure_silence
from ..system import addresses_io, nftables_io
from ..system.nftables import change_table

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.programs_io import ProgramResult

    from ..finishing.commands import FloatingIp

log = logging.getLogger("peers")

_ROUTES_TRIED, _DISCARD_PORT = 50, 9
Row = tuple[Connection, Activity]


class Survey(NamedTuple):
    """The host's addresses, each with its interfaces, and the connections of each former VIP."""

    addresses: Mapping[bytes, set[str]]
    connections: Mapping[bytes, Sequence[Row]]


class Leg(NamedTuple):
    """A connection as the network sees it, with the VIP, and as the program behind the NAT sees it."""

    outer: Connection
    inner: Connection
    flow: Translation


class MovesKernel:
    """Reads and changes the kernel. All but `has_lost_table` blocks. A returned text is why it has failed, or ""."""

    def survey(self, vips: Collection[bytes], networks: Collection[str]) -> Survey | str:
        """Return the connections of these VIPs, also those behind NAT. networks: the interfaces that have VIPs."""
        try:
            legs = list_legs(_list_translations(vips), vips)
            sockets = list(connections_io.list_connections({*vips, *(leg.inner.address for leg in legs)}))
            addresses = {ip_address(text).packed: names for text, names in addresses_io.list_addresses().items()}
        except OSError as error:
            return f"the kernel does not list the connections (module tcp_diag): {error.strerror}"
        # A machine in the network of a VIP may have that as its gateway, and then responds through the new master.
        other_machines = {leg.inner.address for leg in legs} - addresses.keys()
        behind = {
            address for address in other_machines if addresses.get(_find_source(address), set()).isdisjoint(networks)
        }
        timeouts = connections_io.read_tcp_timeouts() if behind else {}
        connections: dict[bytes, list[Row]] = {vip: [] for vip in vips}
        for connection, activity in join_legs(sockets, legs, behind, timeouts):
            if connection.address in connections:
                connections[connection.address].append((connection, activity))
        return Survey(addresses, connections)

    def retain(self, vips: Mapping[FloatingIp, tuple[int, Sequence[Connection]]]) -> dict[FloatingIp, str]:
        """Keep VIPs on this host, and return the reason for each that cannot be kept.

        vips: for each the seconds to keep it, and its connections.
        """
        failures = {
            floating: "the route to the clients has left with the VIP"
            for floating, (_seconds, connections) in vips.items()
            if not any(_find_source(connection.peer) for connection in connections[:_ROUTES_TRIED])
        }
        lifetimes = {vip: seconds for vip, (seconds, _connections) in vips.items() if vip not in failures}
        for size in {len(vip.address) for vip in lifetimes}:
            of_family = {vip: seconds for vip, seconds in lifetimes.items() if len(vip.address) == size}
            if failure := _explain(_run_ip(size, commands.retain(of_family))):
                failures.update(dict.fromkeys(of_family, failure))
        if any(connection.translation for _seconds, connections in vips.values() for connection in connections):
            nftables_io.run_nft(change_table(None, commands.NAT_TABLE))
        return failures

    def release(self, addresses: Collection[bytes], kept: Collection[bytes]) -> None:
        """Remove whatever `retain` may have set for these VIPs. kept: those that stay."""
        for size in {len(address) for address in addresses}:
            of_family = [address for address in addresses if len(address) == size]
            are_last = all(len(address) != size for address in kept)
            _run_ip(size, commands.release(of_family, are_last=are_last))
        if not kept and not nftables_io.is_lost(commands.NAT_TABLE):
            nftables_io.remove(commands.NAT_TABLE)

    def destroy(self, connections: Sequence[Connection]) -> None:
        """Abort local sockets, if the kernel can. While their VIP is kept, it sends the clients a reset."""
        connections_io.destroy_sockets([connection for connection in connections if connection.request])
        if translations := [connection.translation for connection in connections if connection.translation]:
            connections_io.forget_translations(translations)

    def tickle(self, connections: Sequence[Connection]) -> str:
        """Make these clients send a packet."""
        return connections_io.tickle_clients(connections)

    def run_nft(self, batch: str) -> str:
        """Apply commands of finishing/commands.py."""
        return nftables_io.run_nft(batch)

    def find_obstacle(self) -> str:
        """Return why this host cannot pass packets on. The kernel tries the rules, and keeps none."""
        sample = ip_address("192.0.2.1").packed
        listing = Listing(sample, sample, 1, (Flow(sample, 1, 1),))
        batch = commands.pass_packets("192.0.2.1", [listing], {sample: commands.FloatingIp(sample, "", "lo", "lo", 1)})
        result = run_program(("nft", "--check", "-f", "-"), batch)
        if result.status == NOT_STARTED:
            return "nft is missing; install nftables"
        if result.status:
            return "nft or the kernel cannot forward packets at ingress (Linux 5.4 with NFT_FWD_NETDEV can)"
        return ""

    def has_lost_table(self) -> bool:
        """Return whether the table that withholds resets is gone, as after a firewall's reload."""
        return nftables_io.lacks_rules(nftables_io.INET, commands.QUIET_TABLE, 1)


def list_legs(flows: Iterable[Translation], vips: Container[bytes]) -> list[Leg]:
    """Return the open connections whose packets come for one of these VIPs, and get another destination here.

    Published ports, redirects and `send_from_vip` make such connections.
    """
    legs = []
    for flow in flows:
        for arriving, leaving in ((flow.original, flow.reply), (flow.reply, flow.original)):
            outer = Connection(arriving.destination, arriving.destination_port, arriving.source, arriving.source_port)
            inner = Connection(*leaving)
            is_translated = (outer.address, outer.port) != (inner.address, inner.port)
            is_open = bool(flow.state)
            if is_open and outer.address in vips and is_translated:
                legs.append(Leg(outer._replace(translation=flow.request), inner, flow))
    return legs


def join_legs(
    sockets: Iterable[Row], legs: Iterable[Leg], behind: Container[bytes], timeouts: Mapping[str, int]
) -> Iterator[Row]:
    """Yield this host's sockets as the network sees them, and the connections of the addresses `behind` it.

    Of a container's connection only the time of the last packet is known, which counts as a request and a response.
    """
    by_inner = {leg.inner: leg for leg in legs}
    for connection, activity in sockets:
        leg = by_inner.pop(connection._replace(interface=0, request=b""), None) if by_inner else None
        on_network = connection if leg is None else leg.outer._replace(request=connection.request)
        yield on_network, activity
    for leg in by_inner.values():  # those without a socket on this host
        if leg.inner.address in behind:
            age = measure_silence(leg.flow, timeouts)
            yield leg.outer, Activity(is_open=True, silence=age, idleness=age, request_age=age, response_age=age)


def _list_translations(vips: Collection[bytes]) -> list[Translation]:
    """Return the connections with NAT, or none after an error: the host's own sockets can finish without them."""
    try:
        return connections_io.list_translations(vips, only_open=True)
    except OSError as error:
        log.warning("connections behind NAT break (module nf_conntrack_netlink): %s", error.strerror)
        return []


def _find_source(destination: bytes) -> bytes:
    """Return this host's address on the route to a destination; b"" without a route, and zeros after other errors."""
    try:
        with socket.socket(find_family(destination), socket.SOCK_DGRAM) as probe:
            probe.connect((str(ip_address(destination)), _DISCARD_PORT))  # this sends nothing
            return ip_address(probe.getsockname()[0]).packed
    except OSError as error:
        return b"" if error.errno in (errno.ENETUNREACH, errno.EHOSTUNREACH) else bytes(len(destination))


def _run_ip(address_size: int, batch: str) -> ProgramResult:
    return run_program(("ip", "-4" if address_size == 4 else "-6", "-force", "-batch", "-"), batch)


def _explain(result: ProgramResult) -> str:
    """Return the first error of a batch of ip, or "" if all is as it should be."""
    lines = result.stderr.strip().splitlines() or [f"exit status {result.status}"]
    errors = [line for line in lines if not any(text in line for text in commands.ALREADY_DONE)]
    return f"ip: {errors[0][:200]}" if result.status and errors else ""
