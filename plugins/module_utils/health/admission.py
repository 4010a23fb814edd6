# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the source networks that a firewall admits to a port, if it admits only some, and how to open it; pure."""

from __future__ import annotations

import contextlib
import ipaddress
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING

from ..service_key import ServiceKey
from . import ruleset
from .records import list_floating_ports, list_ports

if TYPE_CHECKING:
    from .records import ExpectedServer, Requirements, Service

MAX_NETWORKS = 64
"""The widest networks in a firewall's rules that are tried. A list of banned hosts can have thousands."""
_UNUSED_PORT = 4
_ANY_SOURCE = {4: "0.0.0.0/0", 6: "::/0"}


def describe_director(
    tables: Sequence[ruleset.Table], expected: Requirements, ports: Sequence[int], probed: Mapping[str, ServiceKey]
) -> dict[str, dict[str, bool]]:
    """Return the admission of each restricted service of a director.

    ports: those of its floating IPs.
    probed: where the client probe sends its requests, by service. A firewall mark has no other address and port.
    """
    interfaces = {}
    packets = {}
    for router in expected["routers"]:
        for item in router["addresses"]:
            interfaces[item["address"]] = "" if router["own_device"] or router["shared"] else item["interface"]
    for vip, own in list_floating_ports(expected, ports):
        key = ServiceKey.for_endpoint(own["protocol"], vip, own["port"])
        packets[str(key)] = ruleset.Packet(key.ip_version, key.kind.lower(), key.address, key.port)
    for service in expected["services"]:
        packets[service["name"]] = _make_packet(service)
    for name, key in probed.items():
        packets[name] = ruleset.Packet(key.ip_version, key.kind.lower(), key.address, key.port)
    admissions = {}
    for name, packet in packets.items():
        if admission := describe_admission(tables, packet._replace(iif=interfaces.get(packet.daddr, ""))):
            admissions[name] = admission
    return admissions


def describe_server(
    tables: Sequence[ruleset.Table], service: Service, server: ExpectedServer, ingress: str
) -> dict[str, bool]:
    """Return the admission of a service on a real server. ingress: the interface of the server's address."""
    packet = _make_packet(service)._replace(iif="" if server["method"] == "TUN" or ingress == "lo" else ingress)
    if server["method"] == "NAT":
        packet = packet._replace(daddr=server["address"], dport=server["port"] or packet.dport)
    return describe_admission(tables, packet)


def _make_packet(service: Service) -> ruleset.Packet:
    port = next(iter(list_ports(service)), 0)
    return ruleset.Packet(service["family"], service["protocol"].lower(), service["address"], port)


def describe_admission(tables: Sequence[ruleset.Table], packet: ruleset.Packet) -> dict[str, bool]:
    """Return for each network in the rules whether the packet may come from it. Empty if the source is irrelevant."""
    networks = _list_sources(tables, packet.family)
    if not networks or ruleset.find_dropping_table(tables, "input", packet):
        return {}
    admitted = {}
    for network in networks:
        admitted[network] = not ruleset.find_dropping_table(tables, "input", packet._replace(saddr=network))
    accepted = [network for network in networks if admitted[network]]
    if accepted == networks:
        return {}
    others = [_without_sources(table, accepted) for table in tables]  # these may still admit a named set
    has_only_trusted = all(_is_trusted_host(tables, packet, network) for network in accepted)
    return {} if has_only_trusted and ruleset.find_dropping_table(others, "input", packet) else admitted


def _without_sources(table: ruleset.Table, networks: Sequence[str]) -> ruleset.Table:
    """Return a table without the rules that apply only to these networks."""
    spellings = {*networks, *(network.partition("/")[0] for network in networks)}

    def is_kept(rule: ruleset.Rule) -> bool:
        sources = [match for match in rule.matches if match.field == "saddr" and not match.negated]
        return not any(spellings.issuperset(match.values) for match in sources)

    return table._replace(chains={name: list(filter(is_kept, rules)) for name, rules in table.chains.items()})


def _is_trusted_host(tables: Sequence[ruleset.Table], packet: ruleset.Packet, source: str) -> bool:
    """Return whether a source is admitted as an administrator or a peer, on every port. That makes it no client."""
    network = ipaddress.ip_network(source)
    if network.is_loopback or network.is_link_local:
        return True
    if network.num_addresses > 1:
        return False
    return not ruleset.find_dropping_table(tables, "input", packet._replace(saddr=source, dport=_UNUSED_PORT))


def is_admitted(source: str, admission: Mapping[str, bool]) -> bool:
    """Return whether an address passes, by the most specific network of `describe_admission` that contains it."""
    address = ipaddress.ip_interface(source).ip
    containing = [network for network in map(ipaddress.ip_network, admission) if address in network]
    return not containing or admission[str(max(containing, key=lambda network: network.prefixlen))]


def is_allow_list(admission: Mapping[str, bool]) -> bool:
    """Return whether sources that no rule names are kept out. Otherwise only named ones are."""
    return not all(admission.get(network, True) for network in _ANY_SOURCE.values())


def _list_sources(tables: Sequence[ruleset.Table], family: int) -> list[str]:
    values: set[str] = set()
    for table in tables:
        for rules in table.chains.values():
            for rule in rules:
                values.update(value for match in rule.matches if match.field == "saddr" for value in match.values)
    if not values:
        return []
    networks = set()
    for value in (_ANY_SOURCE[family], *values):
        with contextlib.suppress(ValueError):  # a named set or a range
            network = ipaddress.ip_network(value, strict=False)
            if network.version == family:
                networks.add((network.prefixlen, str(network)))
    return [network for _prefixlen, network in sorted(networks)[:MAX_NETWORKS]]


def suggest_opening(table: str, protocol: str, port: int) -> str:
    """The command that opens a port in the firewall that owns this table."""
    if "firewalld" in table:
        return f"firewall-cmd --permanent --add-port={port}/{protocol} && firewall-cmd --reload"
    if table.startswith("nftables table "):
        return f"nft insert rule {table.split(' ', 2)[2]} CHAIN {protocol} dport {port} accept"
    return (
        f"ufw allow {port}/{protocol}, or {table.split(maxsplit=1)[0]} -I INPUT -p {protocol} --dport {port} -j ACCEPT"
    )
