# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the tables of `reply_from_vip` and `send_from_vip`. Pure."""

from __future__ import annotations

import contextlib
from collections.abc import Iterable, Iterator
from ipaddress import ip_address, ip_interface
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..link import sources
from ..system.nftables import PLAIN_INTERFACE, Table, name_table
from . import devices as plan_devices


class Tables(NamedTuple):
    """For the replies of UDP services, and for the connections that this host opens."""

    replies: Table | None = None
    outgoing: Table | None = None


def plan(document: model.Document) -> Tables:
    """Plan the tables."""
    replying = _place_vips(document, (block for block in document.vrrp_instances if block.reply_from_vip))
    sending = _place_vips(document, (block for block in document.vrrp_instances if block.send_from_vip))
    replies, outgoing = (name_table(f"lvs_agent_{job}", document.instance) for job in ("replies", "outgoing"))
    exempt = sorted(set(_list_partners(document))) if sending else []
    return Tables(
        Table(replies, sources.reply_from(replies, replying)) if replying else None,
        Table(outgoing, sources.send_from(outgoing, sending, exempt)) if sending else None,
    )


def _place_vips(document: model.Document, blocks: Iterable[model.VrrpInstance]) -> dict[str, set[str]]:
    """Return the interfaces of each VIP: that of its network, and a macvlan on it."""
    vips, owned = {}, plan_devices.own(document)
    for block in blocks:
        for item in block.all_addresses:
            address, interface = ip_interface(item.address).ip, item.dev or block.interface or ""
            devices = {interface, plan_devices.place(owned[block.name], item, interface)}
            if not (address.version == 6 and address.is_link_local) and all(map(PLAIN_INTERFACE.match, devices)):
                vips[str(address)] = devices
    return vips


def _list_partners(document: model.Document) -> Iterator[str]:
    """Yield the addresses and networks that the agent itself talks to. A move of the VIP must not interrupt that."""
    glob = effective.global_defs(document)
    yield from (peer.address for peer in glob.peers)
    yield from (address for node in glob.ping_nodes for address in node)
    yield from (peer.address for block in document.vrrp_instances for peer in block.unicast_peer)
    yield from (block.neighbor_ip for block in document.bfd_instances if block.neighbor_ip)
    if glob.smtp_server is not None:
        with contextlib.suppress(ValueError):
            yield str(ip_address(glob.smtp_server.host))
    servers = [server for service in document.virtual_servers for server in service.server_blocks]
    for server in servers:
        yield from server.networks if isinstance(server, model.DnsPool) else (server.address,)
    checks = [check for server in servers for check in server.checks]
    checks += [check for block in document.vrrp_track_checks for check in block.checks]
    yield from filter(None, (getattr(check, "connect_ip", None) for check in checks))
