# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks on a real server whether it accepts what a director forwards to it; pure.

Health checks go to the server's own address. With DR and TUN clients come to the virtual address, so a server can pass
its checks and refuse every client.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, NamedTuple

from ..host import tunnels
from ..network import family_of, is_within
from ..problems.finding import make_finding
from . import ruleset
from .admission import suggest_opening
from .records import ERROR, RP_FILTER, WARNING, Finding, format_endpoint, list_addresses

if TYPE_CHECKING:
    from .records import ExpectedServer, Link, Service

TUNNELS = ("ipip", "sit", "tunnel6", "gre", "gre6")
_PROTOCOL_NUMBERS = {"ipip": 4, "ipv6": 41, "gre": 47}


class Host(NamedTuple):
    """local: the networks that it accepts by a route. listeners: (address, port) by protocol. firewall None: not
    known."""

    links: dict[str, Link]
    local: list[str]
    listeners: dict[str, list[tuple[str, int]]]
    firewall: list[ruleset.Table] | None
    sysctls: dict[str, str]


def is_hidden(link: Link) -> bool:
    """Whether this is an interface on which a real server has virtual addresses."""
    return link["kind"] in ("loopback", *TUNNELS)


def is_neighbour(address: str, links: Mapping[str, Link]) -> bool:
    """Whether an address is in a network of one of these interfaces."""
    return any(is_within(address, link["addresses"]) for link in links.values())


def find_weight(table: Mapping[str, Mapping[str, int]], service: Service, server: ExpectedServer) -> int:
    """The weight of a server in a director's table, 0 if it is not there. Without NAT the port does not count."""
    weights = table.get(service["name"], {})
    exact = weights.get(format_endpoint(server["address"], server["port"]))
    if exact is not None or (server["method"] == "NAT" and service["port"] != server["port"]):
        return exact or 0
    prefix = format_endpoint(server["address"], 1)[:-1]
    ports = [name for name in weights if server["method"] != "NAT" and name.startswith(prefix)]
    return max(weights.get(name, 0) for name in (server["address"], *ports))


def check_server(
    host: Host, service: Service, server: ExpectedServer, *, has_other_route: bool = False
) -> list[Finding]:
    """The findings about one service on this host.

    has_other_route: only rules for its port lead the answers of NAT to the interface on which the clients arrive.
    """
    own, protocol, port = list_addresses(host.links), service["protocol"].lower(), server["port"]
    address = server["address"] if server["method"] == "NAT" else service["address"]
    if not address:
        return []
    ingress = "" if server["method"] == "TUN" or own[server["address"]] == "lo" else own[server["address"]]
    packet = ruleset.Packet(family_of(address), protocol, address, port)
    if _may_translate(host, packet._replace(iif=ingress)):
        return []
    findings = []
    has_address = address in own or is_within(address, host.local)
    if not has_address:  # its ports are examined too, because a play adds the VIP but starts no application
        findings.append(make_finding("address-missing", "", f"it does not have the VIP {address}"))
    elif server["method"] == "TUN":
        findings += [*_check_tunnel(host, service), *_check_outer(host, service, server)]
    if has_address and (server["method"] == "TUN" or has_other_route):
        findings += _check_path_filter(host, packet)
    port_ranges = [(port, port)] if port else service["ports"]
    for first, last in port_ranges:
        # A checked port may be served without a socket, and the ports of a range are opened on demand.
        is_optional = (protocol, first) == ("tcp", server["check_port"]) or first != last
        findings += [
            one
            for one in check_port(host, address, protocol, first, ingress)
            if one.code != "no-listener" or not is_optional
        ]
        if has_address and protocol == "udp" and address != server["address"]:
            findings += _check_reply_source(host, address, first)
    return findings


def _check_reply_source(host: Host, address: str, port: int) -> Iterator[Finding]:
    """A UDP socket on all addresses answers from the host's own, unless the program chooses one (IP_PKTINFO)."""
    bound = {one for one, number in host.listeners.get("udp", ()) if number == port}
    if address not in bound and bound & {"::", "::" if ":" in address else "0.0.0.0"}:
        cause = f"port {port}/udp is bound to all addresses, so replies may not come from {address}, as clients require"
        remedy = (
            f"bind the service to {address} and to the host's own address; if clients do get replies, or need none,"
            " add udp-wildcard to lvs_ignore_findings"
        )
        yield Finding(WARNING, "udp-wildcard", cause, remedy)


def check_port(host: Host, address: str, protocol: str, port: int, ingress: str) -> Iterator[Finding]:
    """Findings if a client's first packet does not reach a socket."""
    packet = ruleset.Packet(family_of(address), protocol, address, port, iif=ingress)
    table = ruleset.find_dropping_table(host.firewall or (), "input", packet)
    if table:
        yield Finding(
            ERROR, "port-closed", f"{table} closes port {port}/{protocol}", suggest_opening(table, protocol, port)
        )
    if protocol not in host.listeners or _may_translate(host, packet):
        return
    bound = sorted({one for one, number in host.listeners[protocol] if number == port})
    # /proc does not show IPV6_V6ONLY, so a socket on :: counts for both families.
    if not bound:
        yield make_finding("no-listener", "", f"nothing listens on port {port}/{protocol}")
    elif not {address, "::", "0.0.0.0" if packet.family == 4 else "::"} & set(bound):
        cause = f"port {port}/{protocol} is bound to {', '.join(bound)} only, but clients connect to {address}"
        yield Finding(ERROR, "bound-elsewhere", cause, f"let the service listen on {address} too, or on all addresses")


def _may_translate(host: Host, packet: ruleset.Packet) -> bool:
    return host.firewall is None or ruleset.DNAT in ruleset.predict(host.firewall, "prerouting", packet)


def _check_tunnel(host: Host, service: Service) -> Iterator[Finding]:
    devices = [name for name, link in host.links.items() if link["kind"] in TUNNELS and link["up"]]
    modes = {max(host.sysctls.get(RP_FILTER.format(one), "") for one in ("all", name)) for name in devices}
    if not devices:
        yield make_finding("tunnel-down", "", "it has no tunnel interface that is up")
    elif service["family"] == 4 and modes == {"1"}:
        remedy = f"sysctl -w net.ipv4.conf.all.rp_filter=0 {RP_FILTER.format(devices[0])}=0"
        yield Finding(ERROR, "rp-filter", f"strict rp_filter drops what comes through {devices[0]}", remedy)


def _check_outer(host: Host, service: Service, server: ExpectedServer) -> Iterator[Finding]:
    """A finding if the firewall drops the packets of the tunnel before they are unwrapped."""
    family = family_of(server["address"])
    tunnel = tunnels.Tunnel(service["family"], family, type=server["tunnel_type"], port=server["tunnel_port"])
    protocol, port = tunnels.outer_protocol(tunnel)
    packet = ruleset.Packet(family, protocol, server["address"], int(port or 0))
    table = ruleset.find_dropping_table(host.firewall or (), "input", packet)
    if table:
        packets = f"UDP port {port}" if port else f"IP protocol {_PROTOCOL_NUMBERS[protocol]}"
        remedy = f"accept {packets} from the directors, or run lvs.cluster.site with real_server_firewall: auto"
        yield Finding(ERROR, "tunnel-blocked", f"{table} drops the directors' tunnel ({packets})", remedy)


def _check_path_filter(host: Host, packet: ruleset.Packet) -> Iterator[Finding]:
    """A finding if the firewall drops the packet only because the route back uses another interface."""
    tables = host.firewall or ()
    table = ruleset.find_dropping_table(tables, "prerouting", packet._replace(way_back=ruleset.MISSING))
    if table and not ruleset.find_dropping_table(tables, "prerouting", packet):
        cause = f"{table} drops the clients' packets, because its route back to them uses another interface"
        remedy = (
            "run lvs.cluster.site, or set IPv6_rpfilter=no in /etc/firewalld/firewalld.conf and reload firewalld"
            if "firewalld" in table
            else f"exempt {packet.daddr} from the rule with `fib`"
        )
        yield Finding(ERROR, "path-filter", cause, remedy)
