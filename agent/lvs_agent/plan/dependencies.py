# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the VRRP instances that the clients of a virtual service may depend on. Pure.

Nothing is guessed: where the file does not say which instance it is, it is each that it could be. A VIP that moves
without its servers' gateway loses all its clients, while every check passes.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from ipaddress import IPv4Network, IPv6Network, ip_network
from typing import TYPE_CHECKING, NamedTuple, Union

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..ipvs.table import Forward

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from .checks import Service

Network = Union[IPv4Network, IPv6Network]
"""An address is the network with the longest prefix."""
_EVERYWHERE = {4: ip_network("0.0.0.0/0"), 6: ip_network("::/0")}


class Vip(NamedTuple):
    """A virtual address, and where its instance puts it."""

    address: Network
    network: Network
    interface: str | None
    instance: str


def list_vips(instance: model.VrrpInstance) -> Iterator[Vip]:
    """List the VIPs of an instance, also those that are not in its adverts."""
    for item in instance.all_addresses:
        address = _parse(item.address)
        if address is not None:
            network = _parse(f"{item.address}/{item.prefixlen}") or address
            yield Vip(address, network, item.dev or instance.interface, instance.name)


class Dependencies:
    """The VIPs and virtual routes of a file, and who needs them."""

    def __init__(
        self,
        instances: Mapping[str, model.VrrpInstance],
        groups: Mapping[str, frozenset[str]],
        services: Iterable[Service],
    ) -> None:
        """groups: by instance, the members of its sync group, or only itself."""
        self._all = frozenset(instances)
        self._groups = groups
        self._served = {address for service in services for address in _list_addresses(service)}
        self._vips = {name: list(list_vips(instance)) for name, instance in instances.items()}
        self._by_address: dict[Network | None, list[Vip]] = {}
        self._networks: set[Network] = set()
        self._by_family: dict[int, set[str]] = {4: set(), 6: set()}
        self._routes: dict[Network, set[str]] = {}
        for name, vips in self._vips.items():
            for vip in vips:
                self._by_address.setdefault(vip.address, []).append(vip)
                self._networks.add(vip.network)
            # The scripts of an instance without VIPs may add any address.
            for family in {vip.address.version for vip in vips} or self._by_family:
                self._by_family[family].add(name)
        for name, instance in instances.items():
            for network, source in _list_routes(instance):
                self._routes.setdefault(network, set()).update((name, *self._find_holders(source)))

    def may_use_vip(self, service: Service) -> bool:
        """Return whether a service has a VIP, or a firewall mark that may stand for one."""
        return _has_foreign_mark(service) or any(address in self._by_address for address in _list_addresses(service))

    def find_instances(self, service: Service) -> frozenset[str]:
        """Return the instances that have to be on one director for a service to work."""
        addresses = _list_addresses(service)
        if _has_foreign_mark(service) or not addresses <= self._by_address.keys():
            return self._all  # its clients may be routed through any VIP
        needed = self._find_holders(service.block.snat_address)
        for address in addresses:
            for vip in self._by_address[address]:
                needed.add(vip.instance)
                needed |= self._find_gateways(service, vip)
                needed |= self._find_routes(service, vip)
        return frozenset(needed)

    def _find_holders(self, address: str | None) -> set[str]:
        return {vip.instance for vip in self._by_address.get(_parse(address), ())}

    def _find_gateways(self, service: Service, front: Vip) -> set[str]:
        """Return the instances that may have the gateway of NAT servers; none if the VIP's sync group has it."""
        candidates = self._by_family[front.address.version]
        if service.block.snat or candidates <= self._groups[front.instance]:
            return set()
        grouped = [vip for name in self._groups[front.instance] for vip in self._vips[name]]
        for server in _list_servers(service, only_nat=True):
            if not any(self._is_gateway(vip, front, server) for vip in grouped):
                return candidates
        return set()

    def _is_gateway(self, vip: Vip, front: Vip, server: Network) -> bool:
        """Return whether `vip` is in the sync group of `front` to be the gateway of a server."""
        if vip.address.version != server.version or vip.address == front.address:
            return False
        is_spare = vip.address not in self._served
        if not _contains(vip.network, server):
            is_behind = is_spare and vip.interface != front.interface
            return is_behind and not any(_contains(network, server) for network in self._networks)
        if _contains(vip.network, front.address):  # with one network, every VIP is next to the servers
            return is_spare and vip.instance != front.instance
        return True

    def _find_routes(self, service: Service, front: Vip) -> set[str]:
        """Return the instances with a route or rule for the servers or the VIP, which includes default routes."""
        needed: set[str] = set()
        if not self._routes:
            return needed
        ends = [front.address, *_list_servers(service, only_nat=False)]
        for network, names in self._routes.items():
            if any(end.version == network.version and end.overlaps(network) for end in ends):
                needed |= names
        return needed


def _parse(text: str | None) -> Network | None:
    """Return None for a missing value, and for words such as `default`."""
    try:
        return ip_network(text or "", strict=False)
    except ValueError:
        return None


def _contains(network: Network, part: Network) -> bool:
    return part.network_address in network and part.prefixlen >= network.prefixlen


def _has_foreign_mark(service: Service) -> bool:
    """Return whether rules outside the file select the packets of a service."""
    is_known = service.has_group_mark or service.block.ports_address
    return not is_known and any(place.key.fwmark for place in service.services)


def _list_addresses(service: Service) -> set[Network]:
    texts = {service.block.ports_address, *(place.key.address for place in service.services)}
    return {ip_network(text) for text in texts if text}


def _list_servers(service: Service, *, only_nat: bool) -> Iterator[Network]:
    """List the servers that may be other hosts, and the networks of a dns_pool."""
    for server in service.destinations.values():
        if server.forward is Forward.MASQ or not only_nat:
            address = ip_network(server.address)
            if not address.is_loopback:
                yield address
    pool = service.block.dns_pool
    if pool is not None and (effective.forwarding(service.block, pool).method == "NAT" or not only_nat):
        yield from map(ip_network, pool.networks)


def _list_routes(instance: model.VrrpInstance) -> Iterator[tuple[Network, str | None]]:
    """List the networks whose packets the virtual routes and rules direct, each with the route's source address."""
    selected = {rule.table for rule in instance.virtual_rules} - {None, "main", "254"}
    for route in instance.virtual_routes:
        if route.table not in selected:  # otherwise the rule says whose packets use it
            is_ipv6 = route.family == "inet6" or route.to == "default6" or ":" in (route.via or "")
            family = 6 if is_ipv6 else 4 if route.via else effective.family(instance)
            yield _parse(route.to) or _EVERYWHERE[family], route.src
    for rule in instance.virtual_rules:
        selector = _parse(rule.from_) or _parse(rule.to)
        if selector is None or rule.not_:
            yield from ((network, None) for network in _EVERYWHERE.values())
        else:
            yield selector, None
