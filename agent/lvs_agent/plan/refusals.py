# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the tables with which `redispatch` withholds the refusals of an application that restarts. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules import redispatch
from ansible_collections.lvs.cluster.plugins.module_utils.host import refusals

from ..system.nftables import Table, name_table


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
            for vip in instance.all_addresses:
                yield refusals.Port(vip.address)


def _list_nat(document: model.Document) -> Iterator[refusals.Port]:
    for service in redispatch.list_restartable(document):
        for server in service.server_blocks:
            if effective.forwarding(service, server).method == "NAT":
                port = str(effective.real_server_port(service, server) or "")
                addresses = server.networks if isinstance(server, model.DnsPool) else (server.address,)
                yield from (refusals.Port(address, port) for address in addresses)
