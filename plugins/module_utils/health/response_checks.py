# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks whether a director's firewall forwards the responses of NAT servers; pure.

A response is tried on every pair of interfaces that it can take. So a rule for another interface or source, such as
those of Docker, Podman and libvirt for their bridges, does not count as accepting it.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING, NamedTuple

from ..segment.frames import VIRTUAL_MAC
from . import ruleset
from .records import ERROR, Finding, list_addresses

if TYPE_CHECKING:
    from .records import ExpectedServer, Link, Router, Service

_CLIENT_PORT = 54321
"""An ephemeral port on every common system. A rule that opens a server's port does not accept responses."""
_TRACK_CONNECTIONS = "run lvs.cluster.site, or sysctl -w net.ipv4.vs.conntrack=1 with `notrack` for DR and TUN services"


class Forwarder(NamedTuple):
    """What decides a response's path through a director.

    uplinks: the interfaces with routes to other networks than their own.
    is_tracked: net.ipv4.vs.conntrack is set.
    """

    firewall: Sequence[ruleset.Table]
    links: dict[str, Link]
    uplinks: Sequence[str]
    routers: Sequence[Router]
    is_tracked: bool


def check_responses(service: Service, director: Forwarder) -> Iterator[Finding]:
    """Yield a finding for each chain that drops the responses of NAT servers of this service."""
    if not director.firewall:
        return
    own = list_addresses(director.links)
    states = _list_states(service, director)
    blocked: dict[tuple[str, str, str], tuple[ruleset.Table, list[ExpectedServer]]] = {}
    for server in service["servers"]:
        if server["method"] != "NAT" or server["address"] in own:
            continue
        found = _find_dropping_chain(service, server, director, states)
        if found:
            table, chain = found
            blocked.setdefault((table.name, table.program, chain), (table, []))[1].append(server)
    for (name, _program, chain), (table, servers) in blocked.items():
        remedy = f"run `{_format_rule(table, chain, service, servers)}`, and save that rule with the firewall's others"
        if not _find_dropping_chain(service, servers[0], director, ("established",)):
            remedy = _TRACK_CONNECTIONS if "firewalld" in name else f"{remedy}; or {_TRACK_CONNECTIONS}"
        yield Finding(
            ERROR, "answers-blocked", f"{name} drops the responses of the NAT servers", remedy, service["name"]
        )


def _list_states(service: Service, director: Forwarder) -> tuple[str, ...]:
    """List the states that connection tracking can give to a response."""
    if director.is_tracked:
        return ("established",)
    return {"TCP": ("invalid",), "": ("invalid", "new")}.get(service["protocol"], ("new",))


def _find_dropping_chain(
    service: Service, server: ExpectedServer, director: Forwarder, states: tuple[str, ...]
) -> tuple[ruleset.Table, str] | None:
    """Return a chain that drops a server's responses, unless they pass between some pair of interfaces."""
    protocol = service["protocol"].lower()
    response = ruleset.Packet(
        service["family"], protocol, saddr=server["address"], sport=server["port"], dport=_CLIENT_PORT, states=states
    )
    found = None
    for ingress in _list_server_links(server, director) or [""]:
        for egress in _list_client_links(service, director) or [""]:
            found = ruleset.find_dropping_chain(
                director.firewall, "forward", response._replace(iif=ingress, oif=egress)
            )
            if found is None:
                return None
    return found


def _list_server_links(server: ExpectedServer, director: Forwarder) -> list[str]:
    """List the interfaces on which a server's responses can arrive. A backup's macvlans have no address yet."""
    names = _list_attached(server["address"], director) or list(director.uplinks)
    if not names:
        return []
    return names + [name for name, link in director.links.items() if link["mac"][:14] in VIRTUAL_MAC]


def _list_client_links(service: Service, director: Forwarder) -> list[str]:
    """List the interfaces that can lead to clients: those of the VIP, and all that lead to other networks."""
    names = list(director.uplinks)
    if service["address"]:
        names += _list_attached(service["address"], director)
    for router in director.routers:
        names += [vip["interface"] for vip in router["addresses"] if service["address"] in ("", vip["address"])]
    return [name for name in dict.fromkeys(names) if name != "lo"]


def _list_attached(address: str, director: Forwarder) -> list[str]:
    """List the interfaces in whose networks an address is."""
    host = ipaddress.ip_address(address)
    return [
        name
        for name, link in director.links.items()
        if any(host in ipaddress.ip_network(network, strict=False) for network in link["addresses"])
    ]


def _format_rule(table: ruleset.Table, chain: str, service: Service, servers: Sequence[ExpectedServer]) -> str:
    """Format the command that lets a chain accept the responses of these servers."""
    sources = ",".join(dict.fromkeys(server["address"] for server in servers))
    protocol = service["protocol"].lower()
    ports = {server["port"] for server in servers}
    port = ports.pop() if protocol and len(ports) == 1 else 0
    name = table.name.partition(" table ")[2]
    if not table.program:
        header = "ip6" if service["family"] == 6 else "ip"
        match = f" {protocol} sport {port}" if port else ""
        return f"nft insert rule {name} {chain} {header} saddr '{{ {sources} }}'{match} accept"
    if any(rule.target == "DOCKER-USER" for rule in table.chains[chain][:1]):
        chain = "DOCKER-USER"  # Docker keeps this chain first, and leaves its rules alone
    match = f" -p {protocol} --sport {port}" if port else ""
    return f"{table.program} -t {name} -I {chain} -s {sources}{match} -j ACCEPT"
