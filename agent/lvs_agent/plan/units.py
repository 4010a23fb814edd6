# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the virtual routers that have to move together when linked directors compare their services. Pure."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from ipaddress import ip_address
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..ipvs.table import Forward
from ..peers.ability import ID_LENGTH, MAX_IDS, Unit

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from .checks import Service

_OWNER = 255


@dataclass(frozen=True)
class Units:
    """What a director compares. routers, services: the names in this file, by id. All empty: it does not compare."""

    units: tuple[Unit, ...] = ()
    routers: Mapping[str, str] = field(default_factory=dict)
    services: Mapping[str, str] = field(default_factory=dict)


def is_compared(document: model.Document, services: Mapping[str, Service]) -> bool:
    """Return whether this director compares its services with those of linked directors."""
    glob = effective.global_defs(document)
    is_linked = bool(glob.peers and glob.peer_key and document.vrrp_instances)
    fits = len(services) + len(document.vrrp_instances) <= MAX_IDS
    return is_linked and glob.peer_compare is not False and bool(services) and fits


def identify_router(instance: model.VrrpInstance) -> str:
    """Return the id of a virtual router, which does not depend on its name in the file."""
    addresses = (item.address.partition("/")[0] for item in instance.virtual_ipaddress)
    return _digest((instance.virtual_router_id, min(addresses, default=instance.name)))


def identify_service(name: str) -> str:
    """Return the id of a virtual server."""
    return _digest(name)


def plan_units(document: model.Document, services: Mapping[str, Service]) -> Units:
    """Join the members of each sync group, and the virtual routers that one service needs.

    A unit with the address owner is left out, because its VIPs cannot move.
    """
    if not is_compared(document, services):
        return Units()
    instances = {instance.name: instance for instance in document.vrrp_instances if instance.virtual_router_id}
    needs = _find_needed_routers(instances, services)
    joined = {name: frozenset((name,)) for name in instances}
    for names in (*(group.group or () for group in document.vrrp_sync_groups), *needs.values()):
        _join(joined, names)
    served: dict[frozenset[str], list[str]] = {}
    for service, routers in needs.items():
        if routers:
            served.setdefault(joined[min(routers)], []).append(identify_service(service))
    units = []
    for members, ids in served.items():
        if all(instances[name].priority != _OWNER for name in members):
            units.append(Unit(tuple(sorted(identify_router(instances[name]) for name in members)), frozenset(ids)))
    return Units(
        tuple(units),
        {identify_router(instance): name for name, instance in instances.items()},
        {identify_service(name): name for name in services},
    )


def _digest(value: object) -> str:
    return hashlib.sha256(ascii(value).encode()).hexdigest()[:ID_LENGTH]


def _join(joined: dict[str, frozenset[str]], names: Iterable[str]) -> None:
    parts = {joined[name] for name in names if name in joined}
    if len(parts) > 1:
        members = frozenset().union(*parts)
        joined.update(dict.fromkeys(members, members))


def _find_needed_routers(
    instances: Mapping[str, model.VrrpInstance], services: Mapping[str, Service]
) -> dict[str, frozenset[str]]:
    """By service, return the instances that its clients depend on.

    The file does not say which VIP a firewall mark stands for, nor which one is the gateway of NAT servers. So a mark
    needs all instances, and NAT needs those without a service. A floating IP that follows a program is left alone.
    """
    owners = {}
    for name, instance in instances.items():
        for item in (*instance.virtual_ipaddress, *instance.virtual_ipaddress_excluded):
            owners[ip_address(item.address.partition("/")[0])] = name
    needs = {}
    for name, service in services.items():
        addresses = (ip_address(place.key.address) for place in service.services if place.key.address)
        needs[name] = frozenset(owners[address] for address in addresses if address in owners)
    used = frozenset().union(*needs.values())
    spare = frozenset(name for name in instances.keys() - used if not _follows_program(instances[name]))
    for name, service in services.items():
        if not service.has_group_mark and any(place.key.fwmark for place in service.services):
            needs[name] = (used | spare) or frozenset(instances)
        elif needs[name] and _has_nat(service):
            needs[name] |= spare
    return needs


def _has_nat(service: Service) -> bool:
    pool = service.block.dns_pool
    if pool is not None and effective.forwarding(service.block, pool).method == "NAT":
        return True
    return any(server.forward is Forward.MASQ for server in service.destinations.values())


def _follows_program(instance: model.VrrpInstance) -> bool:
    return bool(instance.track_script or instance.track_check or instance.track_process)
