# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derives the sandbox's hosts, interfaces and networks from the clusters; pure.

One router has an address in every network, and is each host's default gateway. The client is behind it. So the
responses of a NAT server without its route back miss the director, as they would in production.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Union

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.health import expectations
from ansible_collections.lvs.cluster.plugins.module_utils.network import family_of, normalise_address
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import endpoints
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.blueprint import HOSTS, SandboxError

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.blueprint import Blueprint, StatedHost
    from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.cluster import Cluster

Network = Union[ipaddress.IPv4Network, ipaddress.IPv6Network]
CLIENT = "sandbox-client"
MAX_HOSTS = 100
_CLIENT_ADDRESSES = {4: "198.19.254.2", 6: "2001:2::2"}
"""From the ranges for benchmarks (RFC 2544, RFC 5180)."""
_USUAL_LENGTH = {4: 24, 6: 64}


@dataclass
class Interface:
    """networks: also those in which it has only a VIP. addresses: with their prefix lengths. switch: its number."""

    networks: list[Network] = field(default_factory=list)
    addresses: list[str] = field(default_factory=list)
    switch: int = 0


class Layout:
    """The whole network. Raises SandboxError for what cannot be derived."""

    def __init__(self, clusters: Sequence[Cluster], blueprint: Blueprint, stated: Mapping[str, StatedHost]) -> None:
        self.hosts: dict[str, dict[str, Interface]] = {}
        self.owners: dict[str, str] = {}
        """The host of each fixed address."""
        self.servers: dict[str, str] = {}
        """The hosts that are real servers, each with an address."""
        self.switches: dict[int, list[str]] = {}
        """The router's addresses on each."""
        self.gateways: dict[str, dict[int, str]] = {}
        """The default gateways of each host, by IP version."""
        self.spare_networks: list[Network] = []
        """Those of the interfaces for which no address is known."""
        self.nodes: list[str] = []
        """The gateways and ping nodes for which the router stands in."""
        self._stated = stated
        self._known = {host: [normalise_address(one) for one in each] for host, each in blueprint["addresses"].items()}
        documents = {host: document for cluster in clusters for host, document in cluster.documents.items()}
        self._virtual = {
            normalise_address(item.address)
            for document in documents.values()
            for item in endpoints.router_addresses(document.vrrp_instances)
        }
        for host, document in documents.items():
            self._add_director(host, document)
        for cluster in clusters:
            self._add_servers(cluster)
        self._check_hosts()
        for family in {network.version for network in self._list_networks()}:
            self._place(CLIENT, _CLIENT_ADDRESSES[family], "eth0")
        self._add_router(clusters)
        for cluster in clusters:
            self._check_neighbours(cluster)
            self._route_by_directors(cluster, blueprint["unrouted"])

    def describe(self) -> list[str]:
        """Return a line for each host."""
        lines = []
        for host, interfaces in self.hosts.items():
            parts = [" ".join([name, *interface.addresses]) for name, interface in interfaces.items()]
            lines.append(f"{host}: {'; '.join(parts)}")
        return lines

    def _add_host(self, host: str) -> dict[str, Interface]:
        if host not in self.hosts:
            self.hosts[host] = {}
            for name, addresses in self._stated.get(host, {}).get("interfaces", {}).items():
                parsed = [ipaddress.ip_interface(address) for address in addresses]
                self.hosts[host][name] = Interface([one.network for one in parsed], [str(one) for one in parsed])
                self.owners.update({str(one.ip): host for one in parsed})
        return self.hosts[host]

    def _add_director(self, host: str, document: model.Document) -> None:
        settings = replace(effective.global_defs(document), dynamic_interfaces=None)
        expected = expectations.derive(replace(document, global_defs=settings))
        interfaces = self._add_host(host)
        usual = settings.default_interface or "eth0"
        items = [(item.dev or usual, item) for item in document.static_ipaddress]
        routes = list(document.static_routes)
        for instance in document.vrrp_instances:
            routes += instance.virtual_routes
            for item in endpoints.router_addresses([instance]):
                items.append((item.dev if item.dev in expected["interfaces"] else instance.interface or usual, item))
        items = [(name, item) for name, item in items if name != "lo"]
        for name in (*(name for name, _item in items), *expected["interfaces"], *(route.dev for route in routes)):
            if name and name != "lo":
                interfaces.setdefault(name, Interface())
        for name, item in items:
            if item.prefixlen and item.prefixlen < ipaddress.ip_address(item.address).max_prefixlen - 1:
                self._attach(interfaces[name], item.address, item.prefixlen)
        without_network = next((name for name, _item in items if not interfaces[name].networks), "")
        for name, item in items:
            self._attach(interfaces[name], item.address)
        self.owners.update({normalise_address(item.address): host for item in document.static_ipaddress})
        for instance in document.vrrp_instances:
            source = instance.unicast_src_ip or instance.mcast_src_ip
            if source and not instance.use_ipvlan:
                self._place(host, normalise_address(source), instance.interface or "")
        for address in (*self._known[host], *expected["sources"]):
            self._place(host, address, without_network)

    def _attach(self, interface: Interface, address: str, length: int | None = None) -> Network:
        """Connect an interface to the network of an address, and return that."""
        parsed = ipaddress.ip_address(address)
        network = _find_network([*interface.networks, *(() if length else self._list_networks())], address)
        network = network or ipaddress.ip_interface(f"{address}/{length or _USUAL_LENGTH[parsed.version]}").network
        if network not in interface.networks and not (parsed.version == 6 and parsed.is_link_local):
            interface.networks.append(network)
        return network

    def _place(self, host: str, address: str, preferred: str = "") -> None:
        """Give a host an address: on the interface in its network, else on the preferred one, else on a new one."""
        if address in self._virtual or ipaddress.ip_address(address).is_loopback or self.owners.get(address) == host:
            return
        if address in self.owners:
            raise SandboxError(f"{self.owners[address]} and {host} both have {address}: set lvs_address for each")
        interfaces = self._add_host(host)
        name = next((name for name, one in interfaces.items() if _find_network(one.networks, address)), preferred)
        name = name or next(f"eth{number}" for number in range(len(interfaces) + 1) if f"eth{number}" not in interfaces)
        interface = interfaces.setdefault(name, Interface())
        interface.addresses.append(f"{address}/{self._attach(interface, address).prefixlen}")
        self.owners[address] = host

    def _add_servers(self, cluster: Cluster) -> None:
        served = [server["address"] for service in cluster.services.values() for server in service["servers"]]
        for address in dict.fromkeys([*served, *(listener.address for listener in cluster.list_listeners())]):
            if address in self._virtual or ipaddress.ip_address(address).is_loopback:
                continue
            if address not in self.owners:
                unnamed = f"server-{address.replace(':', '-')}"
                host = next((host for host, own in self._known.items() if address in own), unnamed)
                for own in (address, *self._known.get(host, ())):
                    self._place(host, own, "eth0" if (":" in own) != (":" in address) else "")
            if address in served:
                self.servers[self.owners[address]] = address

    def _check_hosts(self) -> None:
        if len(self.hosts) > MAX_HOSTS:
            raise SandboxError(
                f"{len(self.hosts)} hosts are more than the sandbox's {MAX_HOSTS}:"
                " select a cluster with -e lvs_clusters=NAME"
            )
        for host in self._stated:
            if host not in self.hosts and host not in self._known:
                raise SandboxError(f"{HOSTS}.{host}: there is no such host; name one of {', '.join(self.hosts)}")

    def _list_networks(self) -> list[Network]:
        interfaces = [interface for own in self.hosts.values() for interface in own.values()]
        return list(dict.fromkeys(network for interface in interfaces for network in interface.networks))

    def _connect_interfaces(self) -> None:
        """Interfaces share a switch if their networks overlap, or if they have none and the same name."""
        named = [(name, interface) for own in self.hosts.values() for name, interface in own.items()]
        spare: dict[str, Network] = {}
        for number, (name, interface) in enumerate(named):
            interface.switch = number
            if not interface.networks:  # VRRP and the sync daemon need a source address
                interface.networks.append(spare.setdefault(name, ipaddress.ip_network(f"198.19.{len(spare)}.0/24")))
            joined = set()
            for _name, other in named[:number]:
                if any(own.overlaps(network) for own in interface.networks for network in other.networks):
                    joined.add(other.switch)
            for _name, other in named[:number]:
                if other.switch in joined:
                    other.switch = number
        self.spare_networks = list(spare.values())

    def _add_router(self, clusters: Sequence[Cluster]) -> None:
        """The router also stands in for the gateways of routes, and for ping nodes."""
        self._connect_interfaces()
        used = {*self._virtual, *self.owners, *(address for own in self._known.values() for address in own)}
        nodes = []
        for cluster in clusters:
            used.update(service["address"] for service in cluster.services.values())
            for host, document in cluster.documents.items():
                nodes += cluster.expected[host]["gateways"]
                nodes += [
                    normalise_address(node) for line in effective.global_defs(document).ping_nodes for node in line
                ]
        self.nodes = sorted(set(nodes) - used)
        used.update(self.nodes)
        routers: dict[Network, str] = {}
        for host, interfaces in self.hosts.items():
            for interface in interfaces.values():
                own = self.switches.setdefault(interface.switch, [])
                for network in interface.networks:
                    if network not in routers:
                        routers[network] = _take_free_address(network, used)
                        own.append(f"{routers[network]}/{network.prefixlen}")
                    self.gateways.setdefault(host, {}).setdefault(network.version, routers[network])
                    if not any(ipaddress.ip_interface(address).ip in network for address in interface.addresses):
                        interface.addresses.append(f"{_take_free_address(network, used)}/{network.prefixlen}")
        for node in self.nodes:
            near = [own for own in self.switches.values() if _find_network(map(_parse_network, own), node)]
            [*near, *self.switches.values()][0].append(node)

    def _check_neighbours(self, cluster: Cluster) -> None:
        for host, expected in cluster.expected.items():
            networks = [network for interface in self.hosts[host].values() for network in interface.networks]
            for service in expected["services"]:
                for server in service["servers"]:
                    address = server["address"]
                    if server["method"] == "DR" and address in self.owners and not _find_network(networks, address):
                        raise SandboxError(
                            f"{service['name']}: DR needs {address} in a network of {host}, and only these are known:"
                            f" {', '.join(map(str, networks))}\n  help: correct the address, or use TUN. If the"
                            f" directors have that network, state it in {HOSTS}, as in"
                            f" {{{host}: {{interfaces: {{eth1: [ADDRESS/LENGTH]}}}}}}"
                        )

    def _route_by_directors(self, cluster: Cluster, unrouted: Sequence[str]) -> None:
        for document in cluster.documents.values():
            for (_index, address), gateways in endpoints.all_gateways(document, cluster.marks).items():
                host = self.owners.get(normalise_address(address), "")
                if gateways and host in unrouted:
                    self.gateways[host][family_of(address)] = gateways[0]


def _parse_network(address: str) -> Network:
    return ipaddress.ip_interface(address).network


def _find_network(networks: Iterable[Network], address: str) -> Network | None:
    return next((network for network in networks if ipaddress.ip_address(address) in network), None)


def _take_free_address(network: Network, used: set[str]) -> str:
    for number in range(min(network.num_addresses - 2, 0xFFFE), 0, -1):
        address = str(network[number])
        if address not in used:
            used.add(address)
            return address
    raise SandboxError(f"{network} has no room for a router and all directors: state a larger network in {HOSTS}")
