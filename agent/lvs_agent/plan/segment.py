# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the segment check: the virtual routers by interface, and the real servers. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from ipaddress import ip_address
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.segment.local_findings import Router

from . import vrrp as plan_vrrp

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model


def check_interval(document: model.Document) -> float | None:
    """The interval of segment checks in seconds; None for never."""
    return effective.global_defs(document).segment_watch if document.vrrp_instances else None


def group_routers(document: model.Document) -> Mapping[str, tuple[Router, ...]]:
    """The virtual routers by interface. Addresses that are not in the adverts count if they are on that interface."""
    by_interface: dict[str, list[Router]] = {}
    for instance in plan_vrrp.plan(document).instances.values():
        advertised = tuple(str(ip_address(address)) for address in instance.advertised)
        on_interface = [each for each in instance.addresses if each.interface == instance.interface]
        unadvertised = tuple(
            str(ip_address(each.address)) for each in on_interface if each.address not in instance.advertised
        )
        if advertised and instance.interface:
            by_interface.setdefault(instance.interface, []).append(
                Router(instance.settings.vrid, advertised, unadvertised, is_unicast=bool(instance.peers))
            )
    return {interface: tuple(routers) for interface, routers in by_interface.items()}


def list_server_addresses(document: model.Document) -> frozenset[str]:
    """The addresses of the real and backup servers, without sorry servers, which are often the director itself."""
    return frozenset(
        str(ip_address(server.address)) for service in document.virtual_servers for server in service.all_servers
    )
