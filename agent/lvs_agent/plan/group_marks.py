# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""nftables_ipvs: schedules all members of a virtual_server_group as one service, by a firewall mark. Pure.

The members then share their persistence and their connection counts. Each keeps its own service too: IPVS looks for a
mark first, so that service only gets clients while the rules are missing. A mark is a hash of the group and the
protocol, because a mark that changed with the order of the file would cut connections at a reload.
"""

from __future__ import annotations

import zlib
from collections.abc import Iterable, Sequence
from dataclasses import replace
from socket import AF_INET6
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model.services import list_services
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from ..ipvs import table as ipvs
from ..system import nftables

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

FIRST_MARK = 1000
MARKS = 4096
"""The number of marks to choose from. From FIRST_MARK on they stay below the bits that container networks use."""
_MAX_MARK = 0xFFFFFFFF


def plan_mark_services(
    document: model.Document, block: model.VirtualServer, members: tuple[ipvs.Service, ...], used: set[int]
) -> tuple[ipvs.Service, ...]:
    """Return a service with the group's mark for each family of its members, and add the mark to `used`."""
    if not _is_marked(document, block):
        return ()
    by_family = {member.key.family: member for member in members if member.key.port}
    taken = used | {server.fwmark for server in document.virtual_servers}
    taken |= {member.fwmark for group in document.virtual_server_groups for member in group.members}
    first = effective.global_defs(document).nftables_ipvs_start_fwmark or FIRST_MARK
    mark = min(first + zlib.crc32(octets(f"{block.group} {effective.protocol(block)}")) % MARKS, _MAX_MARK)
    while mark in taken:
        mark = mark % _MAX_MARK + 1
    used.add(mark)
    return tuple(replace(member, key=ipvs.ServiceKey(family, fwmark=mark)) for family, member in by_family.items())


def _is_marked(document: model.Document, block: model.VirtualServer) -> bool:
    """Return whether nftables_ipvs applies to a virtual server: it has a group without marks of its own."""
    if block.group is None or effective.global_defs(document).nftables_ipvs is None:
        return False
    return not any(service.fwmark for service in list_services(document, block))


def plan_table(document: model.Document, groups: Iterable[Sequence[ipvs.Service]]) -> nftables.Table | None:
    """Plan the table for the services of each group, those with its mark included; None if it would be empty."""
    glob = effective.global_defs(document)
    counter = "counter " if glob.nftables_counters else ""
    rules = []
    for services in groups:
        keys = [service.key for service in services]
        for marked in [key for key in keys if key.fwmark]:
            members = [key for key in keys if key.port and key.family == marked.family]
            elements = ", ".join(f"{key.address} . {key.port}" for key in members)
            match = f"meta l4proto {members[0].protocol:d} {'ip6' if marked.family == AF_INET6 else 'ip'} daddr"
            rules.append(f"{match} . th dport {{ {elements} }} {counter}meta mark set {marked.fwmark}")
    priority = -1 if glob.nftables_ipvs_priority is None else glob.nftables_ipvs_priority
    name = glob.nftables_ipvs or "keepalived_ipvs"
    content = [f"add chain inet {name} input {{ type filter hook input priority {priority}; policy accept; }}"]
    content += [f"add rule inet {name} input {rule}" for rule in rules]
    return nftables.Table(name, tuple(content), document.net_namespace_ipvs) if rules else None
