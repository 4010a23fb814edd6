# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a stateful firewall on a director needs so that IPVS can forward; pure.

With DR and TUN the director sees only the client's half of a connection, which connection tracking finds invalid, and
firewalls drop that first. With NAT the answers are invalid too, unless net.ipv4.vs.conntrack=1 makes IPVS keep the
tracking entries. That sysctl keeps the half-seen entries of DR and TUN as well, and then all their packets after the
SYN are invalid. So under firewalld and ufw, DR and TUN are not tracked at all, and the sysctl is set for NAT.

In the operator's own nftables ruleset these packets are accepted before its first rule, and tracking stays as it is:
its rules may accept only `ct state new`, which an untracked packet does not have.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Mapping, Sequence
from typing import NamedTuple

from ..network import family_of
from ..paths import FIREWALL_SYSCTL_FILE
from ..service_key import ServiceKey
from . import ipvs_table, nft_rules, watcher
from .openings import Opening, nft_match, ufw_address
from .settings import Desired, Kind, Setting

TABLE = "lvs_untracked"
SYSCTL = "net.ipv4.vs.conntrack"
SYSCTL_FILE = FIREWALL_SYSCTL_FILE
_LOCAL_PORTS = "32768-60999"  # the kernel's default range for the director's own connections, which must stay tracked
_HEADERS = {4: "ip", 6: "ip6"}
_PATH_MTU = {4: "icmp type destination-unreachable", 6: "icmpv6 type packet-too-big"}


class Endpoint(NamedTuple):
    """An empty protocol or port means all."""

    address: str
    protocol: str
    port: str


def read_endpoints(rows: Iterable[Mapping[str, object]] | None) -> list[Endpoint]:
    """The endpoints of a list in the option `needs`."""
    return [Endpoint(*(str(row.get(key) or "") for key in Endpoint._fields)) for row in rows or ()]


def list_removed(
    table: str, draining: Mapping[str, Sequence[Sequence[str]]], configured: Iterable[Endpoint]
) -> list[Endpoint]:
    """The NAT servers that have left the file and are still in the kernel's table, the text of /proc/net/ip_vs.

    Their responses have to pass until their clients have finished. draining: as in the option `needs`.
    """
    known = {one._replace(address=ufw_address(one.address)) for one in configured}
    ports = {ServiceKey.parse(name): each for name, each in draining.items()}
    present = {
        Endpoint(server["address"], protocol, str(server["port"] or port))
        for key, servers in ipvs_table.servers_by_service(table, ports).items()
        for protocol, port in ports.get(key, ())
        for server in servers
        if server["lvs_method"] == "NAT" and not ipaddress.ip_address(server["address"]).is_loopback
    }
    return sorted(present - known)


def build_notrack_rules(direct: Sequence[Endpoint], nat: Sequence[Endpoint]) -> nft_rules.Rules:
    """The table that keeps DR and TUN out of connection tracking, with the ICMP that reports their path MTU."""
    all_ports = {one.address for one in direct if not one.port}
    rules = _by_port([one for one in direct if one.port], "notrack")
    rules += _by_port([one for one in nat if one.address in all_ports and one not in direct], "return")
    for one in direct:
        if one.port:
            continue
        protocols = [one.protocol] if one.protocol else ["tcp", "udp", "sctp"]
        for protocol in protocols:
            rules.append(f"{_to([one.address])} {protocol} dport != {_LOCAL_PORTS} notrack")
    for family, match in _PATH_MTU.items():
        addresses = [one.address for one in direct if family_of(one.address) == family]
        rules += [f"{_to(addresses)} {match} notrack"] if addresses else []
    return nft_rules.table(TABLE, "prerouting priority -300", list(dict.fromkeys(rules)))


def keep_tracking_entries() -> Desired:
    """The sysctl, now and at boot."""
    return {Setting(Kind.SYSCTL, SYSCTL): "1", Setting(Kind.FILE, SYSCTL_FILE): f"{watcher.HEAD}{SYSCTL} = 1\n"}


def ufw_answers(servers: Iterable[Endpoint]) -> Desired:
    """Rules that forward the answers of NAT servers, also of connections that began on another director."""
    rules = (
        f"route from {ufw_address(one.address)} port {one.port.replace('-', ':')} proto {one.protocol}"
        for one in servers
        if one.port and one.protocol in ("tcp", "udp")
    )
    return {Setting(Kind.UFW_RULE, rule): "present" for rule in rules}


def nft_invalid(services: Iterable[Endpoint]) -> list[nft_rules.Rule]:
    """Rules that accept the packets of clients which connection tracking finds invalid. A SYN never is."""
    rules = []
    for one in services:
        family = family_of(one.address)
        match = nft_match(Opening(family, one.protocol, one.port, destination=one.address))
        rules.append((family, f"ct state invalid {match} accept"))
        rules.append((family, f"ct state invalid {_HEADERS[family]} daddr {one.address} {_PATH_MTU[family]} accept"))
    return rules


def nft_answers(servers: Iterable[Endpoint]) -> list[nft_rules.Rule]:
    """Rules that accept what these servers send from their ports, except the start of a TCP connection."""
    rules = []
    for one in servers:
        family = family_of(one.address)
        protocols = [one.protocol] if one.protocol else ["tcp", "udp"]
        for protocol in protocols:
            match = f"{protocol} sport {one.port}" if one.port else f"meta l4proto {protocol}"
            match += " tcp flags & (syn|ack) != syn" if protocol == "tcp" else ""
            rules.append((family, f"{_HEADERS[family]} saddr {one.address} {match} accept"))
    return rules


def _by_port(endpoints: Iterable[Endpoint], verdict: str) -> list[str]:
    groups: dict[tuple[int, str, str], list[str]] = {}
    for one in endpoints:
        groups.setdefault((family_of(one.address), one.protocol, one.port), []).append(one.address)
    return [
        " ".join(filter(None, [_to(addresses), nft_match(Opening(*key)), verdict])) for key, addresses in groups.items()
    ]


def _to(addresses: Sequence[str]) -> str:
    return f"{_HEADERS[family_of(addresses[0])]} daddr {{ {', '.join(dict.fromkeys(addresses))} }}"
