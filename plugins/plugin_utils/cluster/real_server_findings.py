# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds real servers that cannot be prepared with certainty from a cluster's file and the inventory; pure."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf import ERROR, WARNING, Finding
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules import packet_rules, redispatch
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules.traps import keeps_udp_clients
from ansible_collections.lvs.cluster.plugins.module_utils.network import family_of, normalise_address
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import (
    director_needs,
    endpoints,
    fwmarks,
    inner_clients,
    real_server_plan,
)

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory


def errors(document: model.Document, addresses: Sequence[str], marks: Sequence[fwmarks.Mark]) -> Iterator[Finding]:
    """The marks of a real server whose addresses cannot be distinguished from its gateway. addresses: the
    server's own.
    """
    uses = real_server_plan.uses_of(document, addresses)
    for server, destination in uses:
        for number, family in endpoints.unstated_marks(document, server, marks):
            held = [one.address for one in endpoints.router_addresses(document.vrrp_instances)]
            held = [one for one in held if family_of(one) == family]
            needs_address = held and destination.forwarding.method != "NAT"
            if needs_address and not real_server_plan.virtual_addresses(document, server, marks, uses):
                message = (
                    f"the file does not say which of {', '.join(held)} belong to this mark, and which is the gateway of"
                    f" NAT for {destination.address}"
                )
                remedy = f"set {fwmarks.example(number, ())} for the directors"
                yield Finding(ERROR, "fwmark-addresses", message, remedy, path=f"fwmark {number}")


def mark_errors(document: model.Document, marks: Sequence[fwmarks.Mark]) -> Iterator[Finding]:
    """The entries of lvs_fwmarks from which a service with `ports` would take packets."""
    for server in (one for one in document.virtual_servers if one.ports):
        for mark in (one for one in marks if one.fwmark != server.fwmark):
            ranges = [[int(end) for end in text.split("-")] for text in mark.ports]
            theirs = [(one, mark.protocol.upper(), ends[0], ends[-1]) for one in mark.addresses for ends in ranges]
            for port in packet_rules.find_common_ports(packet_rules.list_port_claims(server), theirs)[:1]:
                message = (
                    f"port {port} of {server.ports_address} belongs to the mark {mark.fwmark} and to a service with"
                    " ports"
                )
                remedy = "take it out of one of them"
                yield Finding(ERROR, "ports-overlap", message, remedy, path=fwmarks.VARIABLE)


def warnings(document: model.Document, inventory: Inventory, director: str) -> Iterator[Finding]:
    """Assumptions about marks, real servers that no play prepares, and services that some clients cannot use."""
    marks = inventory.marks(director)
    yield from _weigh_udp_against_tcp(document, inventory, director)
    yield from _unknown_ports(document, marks) if inventory.opens_ports(director) else ()
    yield from dict.fromkeys(_assumed_addresses(document, inventory, marks))
    yield from _unknown_servers(document, inventory)
    if inner_clients.CODE not in str(inventory.variables(director).get("lvs_ignore_findings")):
        yield from dict.fromkeys(inner_clients.list_warnings(document, marks))


def _weigh_udp_against_tcp(document: model.Document, inventory: Inventory, director: str) -> Iterator[Finding]:
    """One sysctl frees the UDP clients of a removed server, and resets the TCP clients of one. Say who pays."""
    variables, udp_marks = inventory.variables(director), director_needs.list_udp_marks(director, inventory)
    name, sysctls = director_needs.EXPIRE_SYSCTL, variables.get("director_sysctls") or {}
    expires = str(sysctls.get(name, int(redispatch.needs_expiry(document, udp_marks)))) == "1"
    others = tuple(server for server in document.virtual_servers if server.fwmark not in udp_marks)
    obstacle = redispatch.find_harmed_service(replace(document, virtual_servers=others))
    if obstacle is not None and expires and name not in sysctls:
        message = f"a UDP service needs this sysctl, and with it {obstacle.harm}"
        yield Finding(WARNING, "udp-weakens-tcp", message, obstacle.remedy, path=name)
    for server in filter(keeps_udp_clients, document.virtual_servers):
        inhibits = any(effective.inhibit_on_failure(server, real) for real in server.server_blocks)
        if not expires or (inhibits and variables.get("director_engine") == "keepalived"):
            message = "clients that keep their port stay with a server that has failed, as long as they send"
            remedy = f"use {name}: 1 (director_sysctls) without inhibit_on_failure"
            service = f"{server.address or server.group} {server.port or ''}"
            yield Finding(WARNING, "udp-clients-stay", message, remedy, path=service)


def _unknown_ports(document: model.Document, marks: Sequence[fwmarks.Mark]) -> Iterator[Finding]:
    for server in document.virtual_servers:
        unstated = endpoints.unstated_marks(document, server, marks)
        if unstated or not all(one.port for one in endpoints.list_stated_endpoints(document, server, marks)):
            message = "lvs_open_ports does not open this service, because its ports are not known"
            remedy = f"open them yourself; for a firewall mark, state addresses and ports in {fwmarks.VARIABLE}"
            service = server.address or server.group or f"fwmark {server.fwmark}"
            yield Finding(WARNING, "unknown-ports", message, remedy, path=service)


def _prepared_hosts(inventory: Inventory) -> list[str]:
    """The real servers whose settings are derived from the directors' file."""
    hosts = inventory.groups.get(inventory.real_servers_group, ())
    return [host for host in hosts if not inventory.variables(host).get("real_server_virtual_ipaddress")]


def _assumed_addresses(
    document: model.Document, inventory: Inventory, marks: Sequence[fwmarks.Mark]
) -> Iterator[Finding]:
    if not any(endpoints.unstated_marks(document, server, marks) for server in document.virtual_servers):
        return
    held = [one.address for one in endpoints.router_addresses(document.vrrp_instances)]
    for host in _prepared_hosts(inventory):
        uses = real_server_plan.uses_of(document, inventory.addresses(host))
        for server in (server for server, destination in uses if destination.forwarding.method != "NAT"):
            for number, family in endpoints.unstated_marks(document, server, marks):
                if [family_of(one) for one in held].count(family) != 1:
                    assumed = real_server_plan.virtual_addresses(document, server, marks, uses)
                    message = (
                        "the file does not say which addresses belong to this mark; its real servers get"
                        f" {', '.join(assumed) or 'none'}"
                    )
                    remedy = f"state them for the directors: {fwmarks.example(number, assumed)}"
                    yield Finding(WARNING, "fwmark-addresses", message, remedy, path=f"fwmark {number}")


def _unknown_servers(document: model.Document, inventory: Inventory) -> Iterator[Finding]:
    """An inventory without real servers leaves them to others on purpose, and gets no warning."""
    if not _prepared_hosts(inventory):
        return
    hosts = inventory.groups.get("all", ())
    inventory_addresses = {normalise_address(address) for host in hosts for address in inventory.addresses(host)}
    unknown: dict[str, dict[str, None]] = {}
    for server in (one for one in document.virtual_servers if not one.snat):
        for address, _port, forwarding in endpoints.destinations(server, with_dns=False):
            if normalise_address(address) not in inventory_addresses and not ipaddress.ip_address(address).is_loopback:
                unknown.setdefault(forwarding.method, {})[address] = None
    for method, addresses in unknown.items():
        missing = "route back through the directors" if method == "NAT" else "VIP"
        message = (
            f"no host of the inventory has these addresses, so they get no {missing} for {method}, and clients time out"
            " unless it is set up elsewhere"
        )
        remedy = "add each address to lvs_address of its host"
        yield Finding(WARNING, "unknown-real-server", message, remedy, path=", ".join(addresses))
