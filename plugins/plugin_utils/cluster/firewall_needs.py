# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derives from a director's keepalived.conf what its firewall must accept; pure."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.host.service_rules import Selection
from ansible_collections.lvs.cluster.plugins.module_utils.network import (
    BFD_MULTIHOP_PORT,
    BFD_PORT,
    PEER_PORT,
    SYNC_PORT,
    family_of,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import bridge
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import announce, endpoints
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.endpoints import Endpoint

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.fwmarks import Mark
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

BGP_PORT = 179

_PORT_IN_SCRIPT = re.compile(r"(?:/dev/tcp/[^/]+/|https?://[^/\s]+:)([0-9]{1,5})\b")


def of_host(document: model.Document, host: str, inventory: Inventory) -> dict[str, object]:
    """The option `needs` of the module director_firewall. Raises ValueError for a wrong variable of the inventory.

    peers: the addresses of the other directors. routers: the interfaces and senders of VRRP. devices: its macvlans and
    ipvlans. interfaces: those with virtual addresses. sync, link: the sync daemon and the link between agents.
    engine, check_ports, systemctl_scripts: for SELinux. tunnel_types: what the kernel must be able to send.

    The other keys have lists of endpoints. neighbors: the senders of BFD and BGP, with the port on this host. direct,
    nat: the services with DR or TUN servers, and with NAT servers. nat_servers: those servers. data_path: what checks
    connect to through IPVS. open_ports: the services to open for clients.

    ports, snat, no_snat: lists of service_rules.Selection.

    draining: by its name in the kernel, each NAT service whose removed servers finish their connections. The value has
    the protocols and ports of that service.
    """
    peers = {address for one in inventory.directors(host) if one != host for address in inventory.addresses(one)}
    marks = inventory.marks(host)
    lists = {**_services(document, marks), "neighbors": _neighbors(document, inventory.description(host))}
    if inventory.opens_ports(host):
        stated = (
            one
            for server in document.virtual_servers
            for one in endpoints.list_stated_endpoints(document, server, marks)
        )
        lists["open_ports"] = [one for one in stated if one.protocol and one.port]
    selections = {"ports": _select_marked(document), **_select_translated(document)}
    rows = {key: [one._asdict() for one in dict.fromkeys(each)] for key, each in lists.items() if each}
    rows.update({key: [one._asdict() for one in each] for key, each in selections.items() if each})
    engine = str(inventory.variables(host).get("director_engine", "agent"))
    system: dict[str, object] = {
        "engine": engine,
        "check_ports": _check_ports(document),
        "tunnel_types": _tunnel_types(document),
    }
    if engine == "keepalived" and (scripts := _list_systemctl_scripts(document)):
        system["systemctl_scripts"] = scripts
    if engine == "agent" and (draining := _list_draining(document, marks)):
        system["draining"] = draining
    return {"peers": sorted(peers), **_vrrp(document), **_between_directors(document), **system, **rows}


def _vrrp(document: model.Document) -> dict[str, object]:
    owned = bridge.devices.own(replace(document, vrrp_instances=tuple(map(_without_groups, document.vrrp_instances))))
    routers, devices, interfaces = [], [], set()
    for instance in document.vrrp_instances:
        own = owned[instance.name]
        router = {
            "interface": instance.interface or "",
            "family": effective.family(instance),
            "peers": [peer.address for peer in instance.unicast_peer],
            "ah": bool(instance.authentication and instance.authentication.auth_type == "AH"),
            "devices": [name for name in own.advert_interfaces if name != instance.interface],
        }
        if instance.interface and router not in routers:
            routers.append(router)
        for (below, family), name in own.by_place:
            devices.append({"name": name, "interface": below, "family": family or effective.family(instance)})
        interfaces |= {item.dev or instance.interface for item in instance.all_addresses}
    return {"routers": routers, "devices": devices, "interfaces": sorted(filter(None, interfaces))}


def _without_groups(instance: model.VrrpInstance) -> model.VrrpInstance:
    """The agent's plan refuses interface groups by name, which keepalived accepts. They do not affect device names."""
    vmac, ipvlan = instance.use_vmac, instance.use_ipvlan
    return replace(
        instance,
        use_vmac=None if vmac is None else replace(vmac, group=None),
        use_ipvlan=None if ipvlan is None else replace(ipvlan, group=None),
    )


def _between_directors(document: model.Document) -> dict[str, object]:
    daemon, linked = effective.sync_daemon(document), effective.global_defs(document).peers
    needs: dict[str, object] = {"sync": None}
    if daemon:
        family = family_of(daemon.group or "")
        needs["sync"] = {"interface": daemon.interface, "port": daemon.port or SYNC_PORT, "family": family}
    if linked:
        link = {"port": linked[0].port or PEER_PORT, "peers": sorted(one.address for one in linked)}
        needs["link"] = {**link, "conntrackd": True} if effective.global_defs(document).conntrack_sync else link
    return needs


def _neighbors(document: model.Document, description: object) -> list[Endpoint]:
    neighbors = [
        Endpoint(one.neighbor_ip, "udp", str(BFD_MULTIHOP_PORT if one.multihop else BFD_PORT))
        for one in document.bfd_instances
        if one.neighbor_ip
    ]
    if isinstance(description, dict) and "announce" in description:
        announced, _findings = announce.read(description["announce"], "announce")
        if not announced:
            return neighbors
        for router in announced.routers:
            neighbors.append(Endpoint(router.address, "tcp", str(BGP_PORT)))
            neighbors += [Endpoint(router.address, "udp", str(BFD_PORT))] if router.bfd else []
    return neighbors


def _services(document: model.Document, marks: Sequence[Mark]) -> dict[str, list[Endpoint]]:
    by_method: dict[str, list[Endpoint]] = {"direct": [], "nat": [], "nat_servers": [], "data_path": []}
    for server in document.virtual_servers:
        service, servers = endpoints.of_service(document, server, marks), list(endpoints.destinations(server))
        is_direct = any(one.forwarding.method != "NAT" for one in servers)
        static = endpoints.destinations(server, with_dns=False)
        behind = [one for one in static if one.forwarding.method == "NAT" and not _is_loopback(one.address)]
        pool = server.dns_pool
        if pool is not None and effective.forwarding(server, pool).method != "NAT":
            pool = None
        by_method["direct"] += service if is_direct else []
        by_method["nat"] += service if behind or pool or not is_direct else []
        for protocol, port in dict.fromkeys((one.protocol, one.port) for one in service):
            by_method["nat_servers"] += [Endpoint(one.address, protocol, str(one.port or port)) for one in behind]
            if pool is not None:
                ports = "1-65535" if pool.record_type == "SRV" else str(pool.port or port)
                by_method["nat_servers"] += [Endpoint(network, protocol, ports) for network in pool.networks]
        for real in server.server_blocks:
            for check in real.checks:
                if isinstance(check, model.ConnectOptions) and check.data_path:
                    address, number = effective.check_target(server, real, check)
                    by_method["data_path"] += [
                        Endpoint(address, endpoints.check_protocol(server, check), str(number or ""))
                    ]
    return by_method


def _list_draining(document: model.Document, marks: Sequence[Mark]) -> dict[str, list[list[str]]]:
    def may_drain(server: model.VirtualServer) -> bool:
        methods = (one.forwarding.method for one in endpoints.destinations(server))
        return bool(effective.drain_timeout(server)) and "NAT" in methods

    blocks = tuple(filter(may_drain, document.virtual_servers))
    if not blocks:
        return {}
    draining = {}
    for service in bridge.checks.plan(replace(document, virtual_servers=blocks), with_checks=False).services.values():
        ports = dict.fromkeys((one.protocol, one.port) for one in endpoints.of_service(document, service.block, marks))
        draining.update({str(key): [list(port) for port in ports] for key in service.keys})
    return draining


def _select_marked(document: model.Document) -> list[Selection]:
    return [
        selection._replace(mark=server.fwmark or 0)
        for server in document.virtual_servers
        for selection in _select(endpoints.of_ports(server))
    ]


def _select_translated(document: model.Document) -> dict[str, list[Selection]]:
    """The services with snat, and the others that a service with snat on all ports of their address would include."""
    translated: list[Selection] = []
    for server in (one for one in document.virtual_servers if one.snat):
        marks = [Selection(family, mark=number) for number, family in endpoints.unstated_marks(document, server, ())]
        selections = [*_select(endpoints.list_stated_endpoints(document, server, ())), *marks]
        translated += [one._replace(source=server.snat_address or "") for one in selections]
    whole = {address for one in translated if not one.ports for address in one.addresses}
    others = [one for one in document.virtual_servers if not one.snat] if whole else []
    exempt = [
        one
        for server in others
        for one in endpoints.list_stated_endpoints(document, server, ())
        if one.address in whole
    ]
    return {"snat": translated, "no_snat": _select(exempt)}


def _select(chosen: Sequence[Endpoint]) -> list[Selection]:
    """The endpoints, with the addresses that have the same ports together."""
    ports: dict[tuple[str, str, bool], dict[str, None]] = {}
    for one in chosen:
        ports.setdefault((one.address, one.protocol, bool(one.port)), {})[one.port] = None
    addresses: dict[tuple[int, str, tuple[str, ...]], list[str]] = {}
    for (address, protocol, _has_port), each in ports.items():
        addresses.setdefault((family_of(address), protocol, tuple(filter(None, each))), []).append(address)
    return [Selection(family, each, protocol, list(own)) for (family, protocol, own), each in addresses.items()]


def _tunnel_types(document: model.Document) -> list[str]:
    """The encapsulations that the file names."""
    servers = (one for server in document.virtual_servers for one in endpoints.destinations(server))
    return sorted({one.forwarding.tunnel_type for one in servers if one.forwarding.tunnel_type})


def _list_systemctl_scripts(document: model.Document) -> list[str]:
    """The names of the tracked scripts that run systemctl."""
    return [
        block.name
        for block in document.vrrp_scripts
        if block.script and any(word.rpartition("/")[2] == "systemctl" for word in block.script.argv)
    ]


def _check_ports(document: model.Document) -> list[int]:
    """The TCP ports that keepalived's health checks connect to, and those that its tracked scripts name."""
    words = (word for block in document.vrrp_scripts if block.script for word in block.script.argv)
    return sorted(
        {int(port) for word in words for port in _PORT_IN_SCRIPT.findall(word)}
        | {
            effective.check_target(server, real, one)[1]
            for server in document.virtual_servers
            for real in server.server_blocks
            for one in real.checks
            if isinstance(one, model.NetworkCheck) and one.ip_protocol == "tcp" and not one.agent
        }
    )


def _is_loopback(address: str) -> bool:
    return ipaddress.ip_address(address).is_loopback
