# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds what a reload from one file to another cannot break; pure.

It lists the differences that are known to be harmless. Any other, also in a keyword that is added later, touches
everything in its block.
"""

from __future__ import annotations

from dataclasses import fields, replace
from typing import TYPE_CHECKING, TypeVar

from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.change.untouched import Untouched
from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.masking import MASK
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.network import format_endpoint
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServiceKey
from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import bridge
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import guard

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.witnesses import Witnesses

    from lvs_agent.plan.checks import Service

_Block = TypeVar("_Block", model.GlobalDefs, model.VrrpInstance, model.VirtualServer, model.RealServer)

_MAIL = ("router_id", "notification_email", "notification_email_from", "smtp_server", "smtp_helo_name")
_ELECTION = ("state", "priority", "preempt", "nopreempt", "preempt_delay", "advert_int", "virtual_router_id")
_LABELS = ("snmp_name", "smtp_alert")
_MEMBERS = ("real_servers", "weight")
_SCHEDULING = ("lvs_sched", "persistence_timeout", "persistence_granularity", "slow_start", "drain_timeout", "probe")
"""The keywords of a service that take no server out of the table."""
_HOST_WIDE = (
    "snat",
    "snat_address",
    "redispatch",
    "reset_connections",
    "sloppy_tcp",
    "quorum_up",
    "quorum_down",
    "failover_up",
    "failover_down",
)
"""The keywords of a service that set sysctls or firewall rules, or run a script."""


def find_untouched(old: model.Document, new: model.Document) -> Untouched:
    """Compare two files with masked secrets. The engine, the scripts and the host's settings must stay as they are."""
    if _extract_network(old) != _extract_network(new) or _list_side_effects(old) != _list_side_effects(new):
        return Untouched()
    before, after = _index_services(old), _index_services(new)
    keeps_election = old.vrrp_instances == new.vrrp_instances
    servers: dict[ServiceKey, frozenset[str]] = {}
    pools, services = set(), set()
    for key in before.keys() & after.keys():
        was, now = before[key], after[key]
        if _has_secret(model.Document(virtual_servers=(now.block,))):
            servers[key] = frozenset()
            continue
        servers[key] = _list_untouched_servers(key, was, now)
        # Any new service on its address takes clients from a service for all ports.
        if (key.port or key.fwmark) and _keeps_pool(was, now):
            pools.add(key)
            if keeps_election and _read_weights(was) == _read_weights(now):
                services.add(key)
    # A tracker may test any service, or a port of this host that a new service takes over.
    keeps_trackers = not _has_trackers(new) or pools == before.keys() == after.keys()
    has_secret = _has_secret(model.Document(vrrp_track_checks=new.vrrp_track_checks))
    return Untouched(
        servers, frozenset(pools), frozenset(services), keeps_election and keeps_trackers and not has_secret
    )


def narrow_witnesses(witnesses: Witnesses, untouched: Untouched) -> Witnesses:
    """Return the requests whose failure is a reason to revert at once.

    If an untouched pool loses only some, a server may just have died. The comparison after the change can tell.
    """
    narrowed: Witnesses = {}
    for witness, watched in witnesses.items():
        for name, service in watched.items():
            key = ServiceKey.parse(name)
            if key in untouched.services:
                continue
            narrowed.setdefault(witness, {})[name] = service.copy()
            if key in untouched.pools:
                narrowed[witness][name]["may_lose_some"] = True
    return narrowed


def _omit(block: _Block, *keywords: str) -> dict[str, object]:
    """Return the values of a block without these keywords."""
    return {one.name: getattr(block, one.name) for one in fields(block) if one.compare and one.name not in keywords}


def _extract_network(document: model.Document) -> object:
    """Return everything outside the services that can affect the path to a server while no VIP moves."""
    return (
        replace(document, global_defs=None, vrrp_instances=(), virtual_servers=()),
        _omit(effective.global_defs(document), *_MAIL),
        [_omit(instance, *_ELECTION) for instance in document.vrrp_instances],
    )


def _list_side_effects(document: model.Document) -> set[object]:
    """Return what the services do beyond their own entries in the table, on the director or on the real servers."""
    # Real servers get a service's address, and a mistyped one may be that of another host.
    effects: set[object] = set(guard.list_addresses_without_router(document))
    methods: dict[object, set[model.Forwarding]] = {}
    for block in document.virtual_servers:
        effects.update((word, getattr(block, word)) for word in _HOST_WIDE if getattr(block, word))
        if not block.address:  # a mark or a group can take the packets of any other service
            effects.add((block.fwmark, block.group, block.ports, block.ports_address, block.ports_protocol))
        for server in block.server_blocks:
            methods.setdefault(server.address, set()).add(effective.forwarding(block, server))
            effects.update(filter(None, (server.notify_up, server.notify_down)))
    for address, used in methods.items():
        effects.update(used)
        if len(used) > 1:  # the route for one method can divert the responses of another
            effects.add((address, frozenset(used)))
    return effects


def _index_services(document: model.Document) -> dict[ServiceKey, Service]:
    plan = bridge.checks.plan(document, with_checks=False)
    return {place.key: service for service in plan.services.values() for place in service.services}


def _has_secret(part: model.Document) -> bool:
    """Return whether a mask may hide a change."""
    return MASK in conf.write(part)


def _has_trackers(document: model.Document) -> bool:
    return bool(document.vrrp_scripts or document.vrrp_track_checks or document.track_files)


def _read_weights(service: Service) -> list[int]:
    return [effective.weight(service.block, server) for server in service.real_servers.values()]


def _list_untouched_servers(key: ServiceKey, old: Service, new: Service) -> frozenset[str]:
    ignored = (*_MEMBERS, *_LABELS, *_SCHEDULING)
    if _omit(old.block, *ignored) != _omit(new.block, *ignored):
        return frozenset()
    untouched = set()
    for name in old.real_servers.keys() & new.real_servers.keys():
        was, now = old.real_servers[name], new.real_servers[name]
        growth = effective.weight(new.block, now) - effective.weight(old.block, was)
        # More clients can overload a server, and a FILE_CHECK can take a lower weight down to 0.
        if growth > 0 or (growth and any(isinstance(check, model.FileCheck) for check in now.checks)):
            continue
        if _omit(was, "weight", *_LABELS) == _omit(now, "weight", *_LABELS):
            untouched.add(format_endpoint(*bridge.checks.destination_in(new, key, name).key))
    return frozenset(untouched)


def _keeps_pool(old: Service, new: Service) -> bool:
    """Return whether the same servers get clients in the same way, if perhaps in other shares."""
    if _extract_pool(old) != _extract_pool(new):
        return False
    has_quorum = effective.quorum(new.block) != (1, 0)  # it counts weights
    return not has_quorum or _read_weights(old) == _read_weights(new)


def _extract_pool(service: Service) -> object:
    return (
        _omit(service.block, *_MEMBERS, *_LABELS),
        [_omit(server, "weight", *_LABELS) for server in service.real_servers.values()],
        [weight > 0 for weight in _read_weights(service)],
    )
