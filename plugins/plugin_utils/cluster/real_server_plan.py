# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derives the settings of a real server from its addresses and the cluster's keepalived.conf; pure.

It uses the parsed file and not the YAML description, so it also works for clusters with a plain keepalived.conf. A
sorry server counts as a real server.
"""

from __future__ import annotations

import functools
import math
from collections.abc import Collection, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules import redispatch
from ansible_collections.lvs.cluster.plugins.module_utils.network import is_address, is_within, normalise_address
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import endpoints

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.fwmarks import Mark

Service = dict[str, Any]
Use = tuple[model.VirtualServer, endpoints.Destination]


def services(document: model.Document, addresses: Collection[str], marks: Sequence[Mark] = ()) -> list[Service]:
    """The services of a host with these addresses, in the format of the module real_server.

    There is one service for DR, one for TUN for each address of the host and each encapsulation, and one for NAT for
    each port. With snat the host needs none.
    """
    uses = uses_of(document, addresses)
    virtual: dict[tuple[tuple[str, object], ...], dict[str, None]] = {}
    nat_services: dict[tuple[object, ...], Service] = {}
    for server, destination in (use for use in uses if not use[0].snat):
        if destination.forwarding.method == "NAT":
            nat_service = _nat_service(document, server, destination, marks)
            nat_services.setdefault(tuple(nat_service.values()), nat_service)
        else:
            names = virtual_addresses(document, server, marks, uses)
            virtual.setdefault(tuple(_method(destination).items()), {}).update(dict.fromkeys(names))
    result = [{**dict(method), "virtual_ipaddress": list(names)} for method, names in virtual.items() if names]
    return result + list(nat_services.values())


def uses_of(document: model.Document, addresses: Collection[str]) -> list[Use]:
    """Each place where a virtual server sends to one of these addresses, or would if DNS listed it."""
    own_addresses = {normalise_address(address) for address in addresses}
    index = _index_destinations(_ByIdentity(document))
    uses = [use for address in own_addresses for use in index.get(address, ())]
    for number, server in enumerate(document.virtual_servers):
        pool = server.dns_pool
        if pool is not None:
            port, forwarding = effective.real_server_port(server, pool), effective.forwarding(server, pool)
            for address in sorted(own_addresses):
                if is_address(address) and is_within(address, pool.networks):
                    uses.append(((number, math.inf), (server, endpoints.Destination(address, port, forwarding))))
    return [use for _position, use in sorted(uses, key=lambda item: item[0])]


class _ByIdentity:
    """A document as the key of a cache. Its own hash would visit every server."""

    def __init__(self, document: model.Document) -> None:
        self.document = document

    def __hash__(self) -> int:
        return id(self.document)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, _ByIdentity) and other.document is self.document


@functools.lru_cache(maxsize=8)
def _index_destinations(key: _ByIdentity) -> dict[str, list[tuple[tuple[int, float], Use]]]:
    """Return the uses of each address with their positions in the file. Each host of the inventory asks for its own."""
    index: dict[str, list[tuple[tuple[int, float], Use]]] = {}
    for number, server in enumerate(key.document.virtual_servers):
        for position, destination in enumerate(endpoints.destinations(server, with_dns=False)):
            index.setdefault(normalise_address(destination.address), []).append(
                ((number, position), (server, destination))
            )
    return index


def without_dns_pools(document: model.Document) -> model.Document:
    """The document as it concerns a director, whose address in a pool's network does not make it a server."""
    if not any(server.dns_pool for server in document.virtual_servers):
        return document
    servers = (replace(server, dns_pool=None) if server.dns_pool else server for server in document.virtual_servers)
    return replace(document, virtual_servers=tuple(servers))


def addresses_of(document: model.Document) -> set[str]:
    """The addresses of all real servers and sorry servers in the file."""
    return set(_index_destinations(_ByIdentity(document)))


def virtual_addresses(
    document: model.Document, server: model.VirtualServer, marks: Sequence[Mark] = (), uses: Sequence[Use] = ()
) -> list[str]:
    """The addresses that a real server needs for a DR or TUN service. uses: all services of that real server.

    A mark that lvs_fwmarks does not state never gets an address that may be a gateway of this real server, and gets
    the address of one of its NAT services only if there is no other.
    """
    certain = [one.address for one in endpoints.list_stated_endpoints(document, server, marks)]
    if not endpoints.unstated_marks(document, server, marks):
        return list(dict.fromkeys(certain))
    nat = [(other, one.address) for other, one in uses if one.forwarding.method == "NAT"]
    gateways = {gateway for other, real in nat for gateway in endpoints.gateways(document, other, real, marks)}
    translated = {
        one.address for other, _real in nat for one in endpoints.list_stated_endpoints(document, other, marks)
    }
    possible = [one.address for one in endpoints.of_service(document, server, marks) if one.address not in gateways]
    return list(dict.fromkeys([*certain, *([one for one in possible if one not in translated] or possible)]))


def ports(document: model.Document, addresses: Collection[str], marks: Sequence[Mark]) -> list[dict[str, object]]:
    """The ports of a real server that clients and health checks connect to, in the format of the module real_server."""
    uses = uses_of(document, addresses)
    distinct: dict[tuple[endpoints.Endpoint, str, bool], None] = {}
    for server, (own, port, forwarding) in uses:
        for endpoint in endpoints.list_stated_endpoints(document, server, marks):
            if forwarding.method == "NAT":
                distinct[endpoints.Endpoint(own, endpoint.protocol, str(port or endpoint.port)), own, True] = None
            else:
                distinct[endpoint, own, True] = None
        for real in server.server_blocks:
            is_own = is_within(own, real.networks) if isinstance(real, model.DnsPool) else real.address == own
            if not is_own:
                continue
            for check in real.checks:
                if isinstance(check, model.ConnectOptions) and not isinstance(check, model.PingCheck):
                    address, number = effective.check_target(server, real, check)
                    if normalise_address(address) in (normalise_address(own), normalise_address(real.address)):
                        distinct[
                            endpoints.Endpoint(own, endpoints.check_protocol(server, check), str(number or "")),
                            own,
                            False,
                        ] = None
    return [
        {**endpoint._asdict(), "arrives_at": own, "clients": clients}
        for endpoint, own, clients in distinct
        if endpoint.protocol and endpoint.port and (clients or (endpoint, own, True) not in distinct)
    ]


def list_redispatched(document: model.Document, addresses: Collection[str], marks: Sequence[Mark]) -> list[Service]:
    """The ports on which a real server withholds its refusals, in the format of the module real_server.

    With NAT the director does that. Where all checks take the clients' path, they must see a refusal at once.
    """
    restartable = _list_restartable(_ByIdentity(document))
    distinct = {
        (endpoint.address, endpoint.port): None
        for server, destination in uses_of(document, addresses)
        if id(server) in restartable and destination.forwarding.method != "NAT"
        for endpoint in endpoints.list_stated_endpoints(document, server, marks)
    }
    return [{"address": address, **({"port": port} if port else {})} for address, port in distinct]


@functools.lru_cache(maxsize=8)
def _list_restartable(key: _ByIdentity) -> set[int]:
    return {
        id(server)
        for server in redispatch.list_restartable(key.document)
        if not any(_has_only_path_checks(real) for real in server.server_blocks)
    }


def _has_only_path_checks(real: model.RealServer) -> bool:
    return bool(real.checks) and all(isinstance(one, model.ConnectOptions) and one.data_path for one in real.checks)


def _method(destination: endpoints.Destination) -> dict[str, object]:
    """The options of a DR or TUN service without its addresses."""
    forwarding = destination.forwarding
    options: dict[str, object] = {"lvs_method": forwarding.method}
    if forwarding.method == "TUN":
        options["address"] = destination.address
    if forwarding.method == "TUN" and forwarding.tunnel_type in ("gue", "gre"):
        options["tunnel_type"] = forwarding.tunnel_type
        if forwarding.tunnel_port:
            options["tunnel_port"] = forwarding.tunnel_port
        if forwarding.checksum:
            options["tunnel_checksum"] = forwarding.checksum
    return options


def _nat_service(
    document: model.Document, server: model.VirtualServer, destination: endpoints.Destination, marks: Sequence[Mark]
) -> Service:
    service: Service = {"lvs_method": "NAT", "address": destination.address}
    protocol = effective.protocol(server)
    if destination.port and protocol:
        service.update(port=destination.port, protocol=protocol.lower())
    if gateways := endpoints.gateways(document, server, destination.address, marks):
        service["gateway"] = gateways[0]
    return service
