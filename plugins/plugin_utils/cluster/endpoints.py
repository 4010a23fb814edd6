# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The addresses and ports at which clients reach a virtual server, and the gateways of NAT; pure."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Iterator, Sequence
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective, own_check
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model.services import list_services
from ansible_collections.lvs.cluster.plugins.module_utils.network import family_of

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.fwmarks import Mark

MAX_ADDRESSES = 4096  # from one range or network of a virtual_server_group


class Endpoint(NamedTuple):
    """protocol: tcp, udp or sctp; empty for all. port: `80` or `10000-20000`; empty for all."""

    address: str
    protocol: str = ""
    port: str = ""


class Destination(NamedTuple):
    """A real server or a sorry server. port: 0 for the port that the client has used."""

    address: str
    port: int
    forwarding: model.Forwarding


def destinations(server: model.VirtualServer, *, with_dns: bool = True) -> Iterator[Destination]:
    """The real servers, the backup servers and the sorry server. with_dns: and one that stands for the dns_pool."""
    real_servers = server.server_blocks if with_dns else server.all_servers
    for real in real_servers:
        yield Destination(real.address, effective.real_server_port(server, real), effective.forwarding(server, real))
    if server.sorry_server is not None:
        port = effective.sorry_server_port(server)
        yield Destination(server.sorry_server.address, port, effective.sorry_forwarding(server))


def list_stated_endpoints(
    document: model.Document, server: model.VirtualServer, marks: Sequence[Mark]
) -> list[Endpoint]:
    """The endpoints that the file or lvs_fwmarks names."""
    if server.ports:
        return of_ports(server)
    endpoints = [
        Endpoint(address, service.protocol.lower(), str(service.port or ""))
        for service in list_services(document, server)
        for address in service.list_addresses(MAX_ADDRESSES)
    ]
    for number, family in marks_of(document, server):
        for mark in marks:
            addresses = [one for one in mark.addresses if mark.fwmark == number and family_of(one) == family]
            ports = [(mark.protocol, port) for port in mark.ports] or [("", "")]
            endpoints += [Endpoint(address, *port) for address in addresses for port in ports]
    return endpoints


def of_ports(server: model.VirtualServer) -> list[Endpoint]:
    """The endpoints of the keyword `ports`."""
    address, protocol = server.ports_address or "", (server.ports_protocol or "").lower()
    ranges = server.list_port_ranges()
    return [Endpoint(address, protocol, str(first) if first == last else f"{first}-{last}") for first, last in ranges]


def of_service(document: model.Document, server: model.VirtualServer, marks: Sequence[Mark]) -> list[Endpoint]:
    """All endpoints. A mark that lvs_fwmarks does not state has all addresses of the virtual routers, except those that
    can only be gateways."""
    families = {family for _number, family in unstated_marks(document, server, marks)}
    if not families:
        return list_stated_endpoints(document, server, marks)
    certain = {each[0] for each in all_gateways(document, marks).values() if len(each) == 1}
    possible = [one.address for one in router_addresses(document.vrrp_instances) if family_of(one.address) in families]
    return [*list_stated_endpoints(document, server, marks), *(Endpoint(one) for one in possible if one not in certain)]


def marks_of(document: model.Document, server: model.VirtualServer) -> list[tuple[int, int]]:
    """The firewall marks of a service, each with its IP version."""
    return [(service.fwmark, service.family) for service in list_services(document, server) if service.fwmark]


def unstated_marks(
    document: model.Document, server: model.VirtualServer, marks: Sequence[Mark]
) -> list[tuple[int, int]]:
    """The marks of a service that have no `ports`, and for which lvs_fwmarks has no entry of their IP version."""
    return [
        (number, family)
        for number, family in marks_of(document, server)
        if not server.ports
        and not any(
            mark.fwmark == number and (not mark.addresses or family in map(family_of, mark.addresses)) for mark in marks
        )
    ]


def gateways(document: model.Document, server: model.VirtualServer, real: str, marks: Sequence[Mark]) -> list[str]:
    """The addresses that can be the gateway of a NAT real server.

    They move together with the service's address. They are not the address of a virtual_server, and no real server has
    them for DR or TUN.
    """
    return _reachable(_gateway_candidates(document, server, _served(document, marks)), real)


def all_gateways(document: model.Document, marks: Sequence[Mark]) -> dict[tuple[int, str], list[str]]:
    """The result of `gateways` by the index of each virtual server and the address of each of its NAT servers."""
    by_key: dict[tuple[int, str], list[str]] = {}
    served = _served(document, marks)
    for index, server in enumerate(document.virtual_servers):
        behind = [one.address for one in destinations(server) if one.forwarding.method == "NAT" and not server.snat]
        candidates = _gateway_candidates(document, server, served) if behind else []
        by_key.update({(index, real): _reachable(candidates, real) for real in behind})
    return by_key


def check_protocol(server: model.VirtualServer, check: model.ConnectOptions) -> str:
    """The protocol of a health check, tcp or udp."""
    if isinstance(check, own_check.SipCheck):
        return (check.transport or ("TCP" if check.tls else effective.protocol(server)) or "UDP").lower()
    return "udp" if isinstance(check, model.NetworkCheck) and check.ip_protocol == "udp" else "tcp"


def router_addresses(instances: Iterable[model.VrrpInstance]) -> list[model.VirtualAddress]:
    """The addresses of these virtual routers."""
    return [item for one in instances for item in one.all_addresses]


def _served(document: model.Document, marks: Sequence[Mark]) -> set[str]:
    addresses = set(filter(None, (server.find_address() for server in document.virtual_servers)))
    for server in document.virtual_servers:
        if server.address is None and any(one.forwarding.method != "NAT" for one in destinations(server)):
            addresses.update(endpoint.address for endpoint in list_stated_endpoints(document, server, marks))
    return addresses


def _gateway_candidates(
    document: model.Document, server: model.VirtualServer, served: set[str]
) -> list[model.VirtualAddress]:
    names = {
        instance.name
        for instance in document.vrrp_instances
        if any(item.address == server.find_address() for item in instance.all_addresses)
    }
    for group in document.vrrp_sync_groups:
        if names & set(group.group or ()):
            names |= set(group.group or ())
    moving = router_addresses(one for one in document.vrrp_instances if not names or one.name in names)
    return [item for item in moving if item.address not in served]


def _reachable(candidates: Sequence[model.VirtualAddress], real: str) -> list[str]:
    """The candidates in whose network the real server is, or else those without a prefix length."""
    near = [item for item in candidates if family_of(item.address) == family_of(real)]
    within = [
        item
        for item in near
        if item.prefixlen is not None
        and ipaddress.ip_address(real) in ipaddress.ip_network(f"{item.address}/{item.prefixlen}", strict=False)
    ]
    return [item.address for item in within or near if within or item.prefixlen is None]
