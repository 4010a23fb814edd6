# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The host settings of a real server for each lvs_method; pure.

DR (direct routing): the director forwards the packet with its destination unchanged. The real server must therefore
have the virtual address, but must never answer ARP for it. The address is on lo with prefix length 32. arp_ignore=1
makes the host answer only for addresses of the interface that received the request, and arp_announce=2 prevents the
virtual address as ARP sender.

TUN: packets arrive encapsulated, on a device that tunnels.py selects. Its rp_filter is not strict, because the route
back to the client does not use the tunnel.

IPv6 needs no sysctl: neighbour discovery answers only for addresses of the link that received the request.

NAT: the answer must pass through the director again. With the route `policy` (the default), only answers from the port
of the service do. A separate routing table has the director as its default gateway. A rule before it uses the main
table for all networks that the host reaches without its default route. With the route `default`, everything else goes
through the director too: the same table and rules apply to all source addresses, and the host's own default route stays
unchanged. If two clusters have such rules, the first pair of rules applies.

A director that is a real server of its own cluster: as a backup, it must pass the packets from the master to its own
server instead of forwarding them again. The kernel's backup_only does that, for as long as the director is a backup.

The network configuration of the distribution is not changed. units.py makes the files that apply these settings at
boot.
"""

from __future__ import annotations

import ipaddress
import zlib
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ..quoting import quote_value
from . import tunnels
from .settings import Desired, Kind, Record, Setting, gateway

METHODS = ("DR", "TUN", "NAT")
ROUTES = ("policy", "default", "none")
PREFERENCE = 18480  # priority of the rule for directly known networks; the rule to the director has the next number
_TABLES = 20000  # the first of 10,000 routing table numbers, one for each gateway
_ARP = {
    "net.ipv4.conf.all.arp_ignore": "1",
    "net.ipv4.conf.lo.arp_ignore": "1",
    "net.ipv4.conf.all.arp_announce": "2",
    "net.ipv4.conf.lo.arp_announce": "2",
}
DIRECTOR: Desired = {
    Setting(Kind.MODULE, "ip_vs"): "loaded",
    Setting(Kind.SYSCTL, "net.ipv4.vs.backup_only"): "1",
}
"""The additional settings of a real server that is also a director."""
LINKS = ("lo", *tunnels.DEFAULT_LINKS.values())
"""The links that can have the virtual addresses of a real server."""
OWNER = "real_server "
"""The prefix of the cluster's name in the record."""
Service = Mapping[str, Any]


class AddressError(ValueError):
    """An address is missing or not valid. The message says which one and why."""


class TunnelEntry(NamedTuple):
    """A virtual address of a TUN service, the host's own address (empty if it is not stated), and their tunnel."""

    address: str
    own: str
    tunnel: tunnels.Tunnel


def live(services: Sequence[Service], route: str = "policy") -> Desired:
    """The settings of the running host for these services. Raises AddressError.

    services: in the format of the module real_server.
    """
    desired: dict[Setting, str] = {}
    for service in services:
        method = service.get("lvs_method") or "DR"
        if method == "NAT":
            desired.update(_nat_routes(service, route))
            continue
        for text in service.get("virtual_ipaddress") or ():
            desired.update(_virtual_address(text, service))
    return desired


def tunnel_entries(services: Sequence[Service]) -> Iterator[TunnelEntry]:
    """The virtual addresses of the TUN services. Raises AddressError."""
    for service in services:
        if service.get("lvs_method") != "TUN":
            continue
        for text in service.get("virtual_ipaddress") or ():
            address, version = _address(text)
            tunnel = _tunnel(service, version)
            yield TunnelEntry(address.split("/")[0], tunnel.local, tunnel)


def _virtual_address(text: str, service: Service) -> Desired:
    """The settings for one virtual address of a DR or TUN service."""
    desired: dict[Setting, str] = {}
    address, version = _address(text)
    link = "lo"
    if version == 4:
        desired.update({Setting(Kind.SYSCTL, key): value for key, value in _ARP.items()})
    if service.get("lvs_method") == "TUN":
        tunnel = _tunnel(service, version)
        desired.update(tunnels.settings(tunnel))
        link = tunnels.address_link(tunnel)
    desired[Setting(Kind.ADDRESS, f"{address} {link}")] = "present"
    return desired


def _tunnel(service: Service, inner: int) -> tunnels.Tunnel:
    own = parse_address(service["address"]) if service.get("address") else None
    kind, checksum = service.get("tunnel_type") or "ipip", service.get("tunnel_checksum") or "nocsum"
    port = service.get("tunnel_port") or 0
    if kind == "gue" and not 0 < port < 65536:
        raise AddressError("tunnel_type gue needs tunnel_port, a number from 1 to 65535")
    if kind == "gre" and checksum == "csum" and own is None:
        raise AddressError("GRE with a checksum needs the real server's own address")
    return tunnels.Tunnel(inner, own.version if own else inner, str(own or ""), kind, port, checksum)


def check_together(services: Sequence[Service], desired_sets: Sequence[Desired]) -> None:
    """Raises AddressError if the services of a host, with these settings, cannot all work."""
    addresses = {one.name.split("/")[0] for desired in desired_sets for one in desired if one.kind is Kind.ADDRESS}
    for route in (
        one for desired in desired_sets for one in desired if one.kind is Kind.ROUTE and gateway(one) in addresses
    ):
        raise AddressError(
            f"{gateway(route)} is the gateway of a NAT service and also a VIP of DR or TUN on this host,"
            " which cannot route through itself: give the directors another address as the gateway"
        )
    checksums: dict[str, str] = {}
    for _address_text, own, tunnel in tunnel_entries(services):
        if tunnel.type == "gre" and checksums.setdefault(own, tunnel.checksum) != tunnel.checksum:
            raise AddressError(
                f"{own} gets GRE with and without a checksum, and Linux accepts only one of them at an address:"
                " use csum in all of its services or in none"
            )


def _nat_routes(service: Service, route: str) -> Desired:
    """The routes and rules that send the answers of a NAT service through the director. Empty without a gateway."""
    if not service.get("gateway") or route == "none":
        return {}
    way = parse_address(service["gateway"])
    family = way.version
    table = _TABLES + zlib.crc32(str(way).encode()) % 10000
    selector = "from all" if route == "default" else _answer_selector(service, family)
    return {
        Setting(Kind.ROUTE, f"{family} table {table} default via {way}"): "present",
        Setting(Kind.RULE, f"{family} {PREFERENCE} {selector} lookup main suppress_prefixlength 0"): "present",
        Setting(Kind.RULE, f"{family} {PREFERENCE + 1} {selector} lookup {table}"): "present",
    }


def _answer_selector(service: Service, family: int) -> str:
    """The part of a routing rule that selects the answers of a service."""
    if not service.get("address"):
        raise AddressError("NAT by policy routing needs the real server's own address")
    own = parse_address(service["address"])
    if own.version != family:
        raise AddressError(
            f"the gateway {service['gateway']!r} and the address {service['address']!r} are of different families"
        )
    ports = service.get("port") and service.get("protocol")
    return f"from {own} ipproto {service['protocol']} sport {service['port']}" if ports else f"from {own}"


def owners(record: Record) -> list[str]:
    """The clusters for which the host is a real server, from its record."""
    return sorted(name[len(OWNER) :] for name in record.owners if name.startswith(OWNER))


def one_way(desired_sets: Iterable[Desired], route: str) -> None:
    """Raises AddressError if the route is `default` and the services have different gateways."""
    if route != "default":
        return
    ways: dict[str, set[str]] = {}
    for setting in (one for desired in desired_sets for one in desired if one.kind is Kind.ROUTE):
        ways.setdefault(setting.name[0], set()).add(gateway(setting))
    for family, gateways in ways.items():
        if len(gateways) > 1:
            listing = " and by ".join(sorted(gateways))
            raise AddressError(
                f"route: default sends all IPv{family} traffic to one gateway,"
                f" but the services need a return path by {listing}: use policy"
            )


def parse_address(text: object) -> ipaddress.IPv4Address | ipaddress.IPv6Address:
    """Raises AddressError."""
    try:
        return ipaddress.ip_address(str(text).strip())
    except ValueError as error:
        raise AddressError(f"{quote_value(text)} is not an address") from error


def _address(text: str) -> tuple[str, int]:
    try:
        interface = ipaddress.ip_interface(text.strip())
    except ValueError as error:
        raise AddressError(f"{quote_value(text)} is not an address") from error
    address = interface.ip
    if interface.network.prefixlen != address.max_prefixlen:
        raise AddressError(
            f"{text!r}: a VIP on a real server must have the prefix length /{address.max_prefixlen};"
            " write that, or none"
        )
    if address.is_loopback or address.is_multicast or address.is_unspecified:
        raise AddressError(f"{text!r} cannot be a VIP")
    return f"{address}/{address.max_prefixlen}", address.version
