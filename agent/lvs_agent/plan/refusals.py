# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the tables with which `redispatch` withholds the refusals of an application that restarts. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective, track_check
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules import redispatch
from ansible_collections.lvs.cluster.plugins.module_utils.health.client_checks import describe_client_port
from ansible_collections.lvs.cluster.plugins.module_utils.host import refusals

from ..system.nftables import Table, name_table

_WEB_PORTS = frozenset((80, 443))


class Tables(NamedTuple):
    """For the programs of this host on its floating IPs, and for the real servers behind its NAT."""

    floating: Table | None = None
    nat: Table | None = None


def plan(document: model.Document) -> Tables:
    """Plan the tables. They are the same on a backup, so that a takeover has nothing to set."""

    def plan_table(name: str, ports: Iterable[refusals.Port], place: refusals.Place, at: str | None) -> Table | None:
        name = name_table(name, document.instance)
        content = refusals.list_commands(name, ports, place)
        return Table(name, content, at) if content else None

    return Tables(
        plan_table("lvs_agent_refusals", _list_floating(document), refusals.ON_SERVER, None),
        plan_table("lvs_agent_nat_refusals", _list_nat(document), refusals.ON_DIRECTOR, document.net_namespace_ipvs),
    )


def _list_floating(document: model.Document) -> Iterator[refusals.Port]:
    for instance in document.vrrp_instances:
        if instance.redispatch:
            tracked = [_find_ports(block) for block in track_check.list_checks_of(document, instance)]
            are_known = bool(tracked) and all(tracked)
            ports = {str(port) for ports in tracked for port in ports} if are_known else {""}
            yield from (refusals.Port(vip.address, port) for vip in instance.all_addresses for port in ports)


def _find_ports(block: model.VrrpTrackCheck) -> set[int]:
    """Return the ports of a tracked application: those of its checks, its clients and its probe. A unit has none.

    A web site is checked at one port, but usually serves at both of HTTP and HTTPS, so it gets these too.
    """
    named = [getattr(check, "connect_port", None) for check in block.checks]
    ports = {port for port in (*named, block.client_port, block.probe and block.probe.port) if port}
    client_port = describe_client_port(block)
    is_web_site = client_port is not None and client_port["check"].get("protocol") == "http"
    return ports | _WEB_PORTS if is_web_site or ports & _WEB_PORTS else ports


def _list_nat(document: model.Document) -> Iterator[refusals.Port]:
    for service in redispatch.list_restartable(document):
        for server in service.server_blocks:
            if effective.forwarding(service, server).method == "NAT":
                port = str(effective.real_server_port(service, server) or "")
                addresses = server.networks if isinstance(server, model.DnsPool) else (server.address,)
                yield from (refusals.Port(address, port) for address in addresses)
