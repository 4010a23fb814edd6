# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the virtual routers that have to move together when linked directors compare their services. Pure."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..peers.ability import ID_LENGTH, MAX_FAILING, MAX_IDS, Unit
from .dependencies import Dependencies, list_vips
from .tracking import list_tracked_objects

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from .checks import Service

_OWNER = 255
_IDS_PER_INSTANCE = 4
"""The room that an instance takes in a report, counted in services."""


class Obstacle(NamedTuple):
    """Why the comparison does not move an instance, and those that move with it."""

    instance: str
    cause: str
    remedy: str


@dataclass(frozen=True)
class Units:
    """What a director compares."""

    units: tuple[Unit, ...] = ()
    routers: Mapping[str, str] = field(default_factory=dict)
    """The names of the instances by id, also if nothing is compared. Empty without a link, or if they are too many."""
    services: Mapping[str, str] = field(default_factory=dict)
    """The names of the services by id. Empty if this director does not compare."""
    obstacles: tuple[Obstacle, ...] = ()


def wants_comparison(document: model.Document) -> bool:
    """Return whether a file has the link and services, and leaves peer_compare on."""
    is_on = effective.global_defs(document).peer_compare is not False
    return _is_linked(document) and is_on and bool(document.virtual_servers)


def is_compared(document: model.Document, services: Mapping[str, Service]) -> bool:
    """Return whether this director compares its services with those of linked directors."""
    return wants_comparison(document) and bool(services) and _fits(document, len(services))


def identify_router(instance: model.VrrpInstance) -> str:
    """Return the id of a virtual router, which does not depend on its name in the file."""
    addresses = (item.address.partition("/")[0] for item in instance.virtual_ipaddress)
    return _digest((instance.virtual_router_id, min(addresses, default=instance.name)))


def identify_service(name: str) -> str:
    """Return the id of a virtual server."""
    return _digest(name)


def plan_units(document: model.Document, services: Mapping[str, Service]) -> Units:
    """Join the members of each sync group, and the virtual routers that one service may need.

    A unit that cannot move and return as a whole is left out.
    """
    instances = {instance.name: instance for instance in document.vrrp_instances if instance.virtual_router_id}
    if not _is_linked(document) or not instances:
        return Units()
    routers = {identify_router(instance): name for name, instance in instances.items()} if _fits(document, 0) else {}
    if not wants_comparison(document) or not services:
        return Units(routers=routers)
    if not _fits(document, len(services)):
        cause = f"{len(services)} virtual servers and {len(instances)} instances do not fit into a report"
        remedy = f"keep to {MAX_IDS} virtual servers, of which each instance takes {_IDS_PER_INSTANCE}"
        return Units(routers=routers, obstacles=(Obstacle(next(iter(instances)), cause, remedy),))
    groups = {name: frozenset((name,)) for name in instances}
    for group in document.vrrp_sync_groups:
        _join(groups, group.group or ())
    units, obstacles = [], []
    tracked = _identify_objects(document, frozenset(instances))
    for names, served in _divide_services(instances, groups, services).items():
        parts = [[instances[name] for name in part] for part in sorted(map(sorted, {groups[name] for name in names}))]
        obstacle = _find_obstacle(document, parts)
        if obstacle is not None:
            obstacles.append(obstacle)
            continue
        unproven = list(_list_unproven(served))
        foreign = tracked - _identify_objects(document, names) if tracked else frozenset()
        units.append(replace(_make_unit(parts, served, unproven), foreign=foreign))
        if 0 < len(unproven) < len(served):
            cause = f"no check shows that a backup reaches the servers of {_name_some(unproven)}"
            obstacles.append(Obstacle(min(names), cause, "give these servers a health check, without ha_suspend"))
    return Units(tuple(units), routers, {identify_service(name): name for name in services}, tuple(obstacles))


def _identify_objects(document: model.Document, names: frozenset[str]) -> frozenset[str]:
    """Return the ids of what these instances and their sync groups track."""
    blocks: list[model.VrrpInstance | model.VrrpSyncGroup] = []
    blocks += (each for each in document.vrrp_instances if each.name in names)
    blocks += (each for each in document.vrrp_sync_groups if not names.isdisjoint(each.group or ()))
    objects = (each for block in blocks for each in list_tracked_objects(document, block))
    return frozenset(_digest((each.kind, each.name)) for each in objects)


def _is_linked(document: model.Document) -> bool:
    glob = effective.global_defs(document)
    return bool(glob.peers and glob.peer_key and document.vrrp_instances)


def _fits(document: model.Document, services: int) -> bool:
    return services + _IDS_PER_INSTANCE * len(document.vrrp_instances) <= MAX_IDS


def identify_tracked(objects: frozenset[tuple[str, str]]) -> frozenset[str]:
    """Return the ids of tracked objects. More than fit into a report get one id together."""
    if len(objects) > MAX_FAILING:
        return frozenset((_digest(sorted(objects)),))
    return frozenset(map(_digest, objects))


def _digest(value: object) -> str:
    return hashlib.sha256(ascii(value).encode()).hexdigest()[:ID_LENGTH]


def _join(joined: dict[str, frozenset[str]], names: Iterable[str]) -> None:
    parts = {joined[name] for name in names if name in joined}
    if len(parts) > 1:
        members = frozenset().union(*parts)
        joined.update(dict.fromkeys(members, members))


def _divide_services(
    instances: Mapping[str, model.VrrpInstance], groups: Mapping[str, frozenset[str]], services: Mapping[str, Service]
) -> dict[frozenset[str], list[Service]]:
    """Return the services of each set of instances that move together."""
    dependencies = Dependencies(instances, groups, services.values())
    if not any(map(dependencies.may_use_vip, services.values())):
        return {}
    needs = {name: dependencies.find_instances(service) for name, service in services.items()}
    joined = dict(groups)
    for names in set(needs.values()):
        _join(joined, names)
    served: dict[frozenset[str], list[Service]] = {}
    for name, names in needs.items():
        if names:
            served.setdefault(joined[min(names)], []).append(services[name])
    return served


def _find_obstacle(document: model.Document, groups: Sequence[Sequence[model.VrrpInstance]]) -> Obstacle | None:
    """Return why these sync groups and single instances cannot move and return together."""
    members = [instance for group in groups for instance in group]
    for instance in members:
        if instance.priority == _OWNER:
            return Obstacle(instance.name, "it owns its addresses", f"give it a priority below {_OWNER}")
    first = members[0]
    for instance in members:
        if bool(instance.active_active) != bool(first.active_active):
            cause = f"it would have to move with {first.name}, and only one of them has active_active"
            return Obstacle(instance.name, cause, "set active_active in both or in neither")
    for group in groups:
        if _find_failback_delay(document, group) != _find_failback_delay(document, groups[0]):
            cause = f"it would have to move with {first.name}, and they would not fail back together"
            remedy = "give them the same nopreempt and preempt_delay, or put them into one vrrp_sync_group"
            return Obstacle(group[0].name, cause, remedy)
    return None


def _find_failback_delay(document: model.Document, group: Sequence[model.VrrpInstance]) -> float | None:
    """Return the seconds before a sync group preempts, or None if it never does. It waits for its last member."""
    if any(map(effective.nopreempt, group)):
        return None
    return max(effective.preempt_delay(document, instance) for instance in group)


def _make_unit(
    groups: Sequence[Sequence[model.VrrpInstance]], services: Iterable[Service], unproven: Iterable[str]
) -> Unit:
    members = [instance for group in groups for instance in group]
    return Unit(
        tuple(sorted(map(identify_router, members))),
        frozenset(identify_service(service.name) for service in services),
        shape=_digest(sorted(sorted(map(_describe_router, group)) for group in groups)),
        preempts=not any(map(effective.nopreempt, members)),
        is_shared=bool(members[0].active_active),
        unproven=frozenset(map(identify_service, unproven)),
    )


def _describe_router(instance: model.VrrpInstance) -> tuple[str, list[int]]:
    """Return the id and the VIPs. These are numbers, because their text depends on the version of Python."""
    return identify_router(instance), sorted(int(vip.address.network_address) for vip in list_vips(instance))


def _list_unproven(services: Sequence[Service]) -> Iterator[str]:
    """List the services for which no check of a backup shows that it reaches their servers."""
    checked: set[str] = set()
    unchecked = []
    for service in services:
        own = {host for host, server in _list_hosts(service) if server.checks}
        if own and not service.suspend_addresses:
            checked |= own
        else:
            unchecked.append(service)
    for service in unchecked:
        if any(host not in checked for host, _server in _list_hosts(service)):
            yield service.name


def _list_hosts(service: Service) -> Iterator[tuple[str, model.RealServer]]:
    """List the servers with their addresses, and the dns_pool with its name."""
    for server in service.real_servers.values():
        yield server.address, server
    if service.block.dns_pool is not None:
        yield service.block.dns_pool.name, service.block.dns_pool


def _name_some(names: Sequence[str]) -> str:
    return f"{names[0]} and {len(names) - 1} more" if names[1:] else names[0]
