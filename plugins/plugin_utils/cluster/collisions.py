# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds clusters of one inventory that would disturb each other on the same network; pure."""

from __future__ import annotations

import ipaddress
import itertools
from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import ERROR, Finding
from ansible_collections.lvs.cluster.plugins.module_utils.network import is_address, is_within
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.networks import assume_network

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

CODE = "clusters-collide"
_REMEDY = (
    f"give each its own VIPs and virtual_router_id. If their networks are separate, add {CODE} to lvs_ignore_findings"
)


class Member(NamedTuple):
    """A cluster. document: the file of one director. addresses: those of all its directors."""

    document: model.Document
    addresses: Sequence[str]


def find_collisions(clusters: Mapping[str, Member]) -> Iterator[tuple[tuple[str, str], Finding]]:
    """Yield each pair of clusters that collide, with the error.

    Separate networks may use the same private addresses. So two clusters count as neighbours only if the network of a
    VIP has directors of both, and no director address occurs twice.
    """
    for (name, first), (other, second) in itertools.combinations(clusters.items(), 2):
        if not set(first.addresses).isdisjoint(second.addresses):
            continue
        for ours, theirs in itertools.product(first.document.vrrp_instances, second.document.vrrp_instances):
            shared = _find_shared(ours, theirs)
            if shared and _are_neighbours(ours, first, second) and _are_neighbours(theirs, first, second):
                message = f"the clusters {name} and {other} are on one network, and both have {shared}"
                yield (name, other), Finding(ERROR, CODE, message, _REMEDY, path="lvs_cluster")
                break


def _find_shared(ours: model.VrrpInstance, theirs: model.VrrpInstance) -> str:
    addresses = [[item.address for item in instance.virtual_ipaddress] for instance in (ours, theirs)]
    for address in addresses[0]:
        if address in addresses[1] and not ipaddress.ip_address(address).is_link_local:
            return f"the VIP {address}"
    families = [{":" in address for address in each} for each in addresses]
    is_multicast = not ours.unicast_peer and not theirs.unicast_peer
    if is_multicast and families[0] & families[1] and ours.virtual_router_id == theirs.virtual_router_id:
        return f"virtual_router_id {ours.virtual_router_id}"
    return ""


def _are_neighbours(instance: model.VrrpInstance, first: Member, second: Member) -> bool:
    for item in instance.virtual_ipaddress:
        address = ipaddress.ip_address(item.address)
        is_host_route = item.prefixlen in (None, address.max_prefixlen)
        network = str(assume_network(address)) if is_host_route else f"{address}/{item.prefixlen}"
        if all(any(is_within(own, [network]) for own in filter(is_address, one.addresses)) for one in (first, second)):
            return True
    return False
