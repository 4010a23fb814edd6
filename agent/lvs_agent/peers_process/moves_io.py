# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kernel's part of `finish_timeout`: sockets, routes and nftables. All but `has_lost_table` blocks."""

from __future__ import annotations

import errno
import logging
import socket
from collections.abc import Collection, Mapping, Sequence
from ipaddress import ip_address
from typing import TYPE_CHECKING, NamedTuple

from ..finishing import retention, rules
from ..finishing.messages import Flow, Listing
from ..link import connections_io
from ..link.connections import find_family
from ..programs_io import NOT_STARTED, run_program
from ..system import addresses_io, nftables_io
from ..system.nftables import change_table
from . import translated

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.programs_io import ProgramResult

    from ..finishing.retention import FloatingIp
    from ..link.connections import Activity, Connection
    from ..link.conntrack import Translation

log = logging.getLogger("peers")

_ROUTES_TRIED, _DISCARD_PORT = 50, 9


class Survey(NamedTuple):
    """The host's addresses, each with its interfaces, and the connections of each former VIP."""

    addresses: Mapping[bytes, set[str]]
    connections: Mapping[bytes, Sequence[tuple[Connection, Activity]]]


class MovesKernel:
    """Methods that return a text return why they have failed, or ""."""

    def survey(self, vips: Collection[bytes], networks: Collection[str]) -> Survey | str:
        """Return the connections of these VIPs, also those behind NAT. networks: the interfaces that have VIPs."""
        try:
            legs = translated.list_legs(_list_translations(vips), vips)
            sockets = list(connections_io.list_connections({*vips, *(leg.inner.address for leg in legs)}))
            addresses = {ip_address(text).packed: names for text, names in addresses_io.list_addresses().items()}
        except OSError as error:
            return f"the kernel does not list the connections (module tcp_diag): {error.strerror}"
        # A machine in the network of a VIP may have that as its gateway, and then responds through the new master.
        behind = {
            address
            for address in {leg.inner.address for leg in legs} - addresses.keys()
            if addresses.get(_find_source(address), set()).isdisjoint(networks)
        }
        timeouts = connections_io.read_tcp_timeouts() if behind else {}
        connections: dict[bytes, list[tuple[Connection, Activity]]] = {vip: [] for vip in vips}
        for row in translated.join(sockets, legs, behind, timeouts):
            connections.get(row[0].address, []).append(row)
        return Survey(addresses, connections)

    def retain(self, vips: Mapping[FloatingIp, tuple[int, Sequence[Connection]]]) -> dict[FloatingIp, str]:
        """Keep VIPs, each for so many seconds and for these connections. Return the failures."""
        failures = {
            floating: "the route to the clients has left with the VIP"
            for floating, (_seconds, connections) in vips.items()
            if not any(_find_source(connection.peer) for connection in connections[:_ROUTES_TRIED])
        }
        for size in {len(floating.address) for floating in vips.keys() - failures.keys()}:
            seconds = {one: vips[one][0] for one in vips if len(one.address) == size and one not in failures}
            if failure := _explain(_run_ip(size, retention.retain(seconds))):
                failures.update(dict.fromkeys(seconds, failure))
        if any(connection.translation for _seconds, connections in vips.values() for connection in connections):
            nftables_io.run_nft(change_table(None, rules.NAT_TABLE))
        return failures

    def release(self, addresses: Collection[bytes], kept: Collection[bytes]) -> None:
        """Remove whatever `retain` may have set for these VIPs. kept: those that stay."""
        for size in {len(address) for address in addresses}:
            of_family = [address for address in addresses if len(address) == size]
            are_last = all(len(address) != size for address in kept)
            _run_ip(size, retention.release(of_family, are_last=are_last))
        if not kept and not nftables_io.is_lost(rules.NAT_TABLE):
            nftables_io.remove(rules.NAT_TABLE)

    def destroy(self, connections: Sequence[Connection]) -> None:
        """Abort local sockets, if the kernel can. While their VIP is kept, it sends the clients a reset."""
        connections_io.destroy_sockets([connection for connection in connections if connection.request])
        if translations := [connection.translation for connection in connections if connection.translation]:
            connections_io.forget_translations(translations)

    def tickle(self, connections: Sequence[Connection]) -> str:
        """Make these clients send a packet."""
        return connections_io.tickle_clients(connections)

    def run_nft(self, commands: str) -> str:
        """Apply commands of finishing/rules.py."""
        return nftables_io.run_nft(commands)

    def find_obstacle(self) -> str:
        """Return why this host cannot pass packets on. The kernel tries the rules, and keeps none."""
        sample = ip_address("192.0.2.1").packed
        listing = Listing(sample, sample, 1, (Flow(sample, 1, 1),))
        commands = rules.pass_packets("192.0.2.1", [listing], {sample: retention.FloatingIp(sample, "", "lo", "lo", 1)})
        result = run_program(("nft", "--check", "-f", "-"), commands)
        if result.status == NOT_STARTED:
            return "nft is missing; install nftables"
        if result.status:
            return "nft or the kernel cannot forward packets at ingress (Linux 5.4 with NFT_FWD_NETDEV can)"
        return ""

    def has_lost_table(self) -> bool:
        """Return whether the table that withholds resets is gone, as after a firewall's reload."""
        return nftables_io.lacks_rules(nftables_io.INET, rules.QUIET_TABLE, 1)


def _list_translations(vips: Collection[bytes]) -> list[Translation]:
    """The connections of the host's own sockets can finish without this list."""
    try:
        return connections_io.list_translations(vips, only_open=True)
    except OSError as error:
        log.warning("connections behind NAT break (module nf_conntrack_netlink): %s", error.strerror)
        return []


def _find_source(destination: bytes) -> bytes:
    """Return this host's address on the route to a destination, or b"". Connecting a UDP socket sends nothing."""
    try:
        with socket.socket(find_family(destination), socket.SOCK_DGRAM) as probe:
            probe.connect((str(ip_address(destination)), _DISCARD_PORT))
            return ip_address(probe.getsockname()[0]).packed
    except OSError as error:
        return b"" if error.errno in (errno.ENETUNREACH, errno.EHOSTUNREACH) else bytes(len(destination))


def _run_ip(address_size: int, batch: str) -> ProgramResult:
    return run_program(("ip", "-4" if address_size == 4 else "-6", "-force", "-batch", "-"), batch)


def _explain(result: ProgramResult) -> str:
    lines = result.stderr.strip().splitlines() or [f"exit status {result.status}"]
    errors = [line for line in lines if not any(text in line for text in retention.ALREADY_DONE)]
    return f"ip: {errors[0][:200]}" if result.status and errors else ""
