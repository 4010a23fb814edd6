# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a new configuration of a director should achieve, and how long its guard watches it; pure."""

from __future__ import annotations

import socket
from dataclasses import replace
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.change.judge import ExpectedState, RouterKey
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective, track_check
from ansible_collections.lvs.cluster.plugins.module_utils.network import format_endpoint
from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import bridge

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServiceKey

    from lvs_agent.plan.checks import Plan

MAX_WATCHED_SERVICES = 50
"""The largest number of watched service addresses that no virtual router has. Each costs ARP requests on the
segment."""
MIN_WATCH_TIME = 4.0
"""The shortest time in seconds to watch a change."""
MIN_WATCH_TIME_FOR_SERVICES = 1.0
"""The same for a change that concerns only virtual servers."""


def document(text: str, file: str, config_id: str) -> model.Document | None:
    """The document of the file that the director has now. None if there is no file, or if it has errors."""
    reading = conf.read(text, file, config_id=config_id)
    return None if reading.errors or not text else reading.document


def build_expected_state(new: model.Document, engine: str) -> ExpectedState:
    """The addresses, virtual routers and services that the director should have when `engine` runs `new`."""
    addresses: dict[str, None] = {}
    routers: dict[RouterKey, None] = {}
    interfaces: dict[str, None] = {}
    slowest = 0.0
    for instance in new.vrrp_instances:
        own = [*instance.virtual_ipaddress, *instance.virtual_ipaddress_excluded]
        addresses.update(dict.fromkeys(item.address for item in own))
        slowest = max(slowest, effective.advert_int(new, instance))
        if instance.interface:
            interfaces[instance.interface] = None
            routers[RouterKey(instance.interface, effective.family(instance), instance.virtual_router_id or 0)] = None
    # Addresses of services that no instance has. They are set up by other means, or were removed by mistake.
    served = (one for server in new.virtual_servers for one in [server.find_address()] if one and one not in addresses)
    # Behind routers every director has all addresses, and cannot connect to real servers that have them too.
    announced = effective.global_defs(new).announce_table is not None
    if not announced:
        addresses.update(dict.fromkeys(list(dict.fromkeys(served))[:MAX_WATCHED_SERVICES]))
    services = bridge.checks.plan(new).services.values()
    servers = {
        place.key: frozenset(
            format_endpoint(*bridge.checks.destination_in(service, place.key, name).key)
            for name, destination in service.destinations.items()
            if destination.weight and name in service.real_servers
        )
        for service in services
        for place in service.services
    }
    from_dns = {
        place.key: frozenset(
            format_endpoint(*bridge.checks.destination_in(service, place.key, name).key)
            for name in service.destinations
            if name == bridge.checks.SORRY_SERVER
        )
        for service in services
        if service.block.dns_pool
        for place in service.services
    }
    probes = {
        key: any(one.forward for one in service.destinations.values())  # 0 is NAT
        for service in (_plan_with_samples(new).services.values() if from_dns else services)
        for key in (place.key for place in service.services)
        if key.protocol == socket.IPPROTO_TCP and key.port
    }
    return ExpectedState(
        engine,
        tuple(addresses),
        tuple(routers),
        tuple(interfaces),
        servers,
        tuple(key for key, direct in probes.items() if not (announced and direct))[:20],
        slowest or 1.0,
        tuple(key for key, direct in probes.items() if direct),
        pools={key: service.name for service in services if service.block.may_have_backups for key in service.keys},
        from_dns=from_dns,
    )


def _plan_with_samples(document: model.Document) -> Plan:
    """Plan a file with one server for each dns_pool, which has the method and the checks of all."""
    return bridge.checks.plan(bridge.dns_pools.expand_with_samples(document))


def list_removed_servers(old: ExpectedState, new: ExpectedState) -> dict[ServiceKey, frozenset[str]]:
    """Return `ExpectedState.removed`."""
    return {key: servers - new.servers[key] for key, servers in old.servers.items() if key in new.servers}


def add_replacements(expected: ExpectedState, previous: ExpectedState, new: model.Document) -> ExpectedState:
    """Add the new services that take the place of removed ones, as far as one director can judge them.

    It cannot judge a service whose servers start as down, nor one on another VIP, which the master may not have yet.
    """
    vips = {item.address for router in new.vrrp_instances for item in router.virtual_ipaddress}
    vips.update(item.address for router in new.vrrp_instances for item in router.virtual_ipaddress_excluded)
    starts_down = {server.find_address() for server in new.virtual_servers if may_start_down(server)}
    removed = [key for key in previous.servers if key.address and key not in expected.servers]
    replaces = {}
    for key, servers in expected.servers.items():
        if key in previous.servers or not key.address or {key.address, None} & starts_down:
            continue
        for old in removed:
            leaves_vip = old.address in vips and key.address not in vips and servers & previous.servers[old]
            if key.address == old.address or leaves_vip:
                replaces[key] = old
    probes = tuple(key for key in previous.probes if key in replaces.values())
    direct = tuple(key for key in probes if key in previous.direct)
    return replace(expected, replaces=replaces, probes=expected.probes + probes, direct=expected.direct + direct)


def may_start_down(server: model.VirtualServer) -> bool:
    """Return whether a service may be without servers until their first checks have passed."""
    blocks = [server, *server.all_servers, *(check for real in server.all_servers for check in real.checks)]
    return bool(server.ha_suspend or server.dns_pool) or any(getattr(block, "alpha", False) for block in blocks)


def has_checks_to_try(old: model.Document | None, new: model.Document, *, others: bool) -> bool:
    """Return whether the guard may find new or changed checks. others: scripts or settings change too."""
    if old is None:
        return False
    return bool(bridge.changed_checks.select(_plan_with_samples(old), _plan_with_samples(new), has_new_scripts=others))


def changes_only_services(old: model.Document | None, new: model.Document) -> bool:
    """Whether the files differ in nothing that can disturb VRRP: only inside of virtual servers that both have."""
    if old is None or replace(old, virtual_servers=new.virtual_servers) != new:
        return False
    return {one.address for one in old.virtual_servers} == {one.address for one in new.virtual_servers}


def watch_time(
    old: model.Document | None, new: model.Document, *, restarts: bool, limit: float, others: bool = False
) -> tuple[float, str]:
    """The time in seconds to watch the change, and a warning or ''.

    The time is long enough for every new check to run once, but at most `limit`. restarts: the engine is restarted, so
    every check is new. Checks of a new service do not count, because no client uses that service yet. others:
    scripts or settings of the host change too, so tracked scripts and checks get the time to fail.
    A changed check that the guard tries by itself needs no warning. Any other gets the time for its retries.
    """
    before = None if old is None else _plan_with_samples(old)
    old_checks = {} if before is None or restarts else before.checks
    needs = [3 * build_expected_state(new, "").advert_int + 2 if new.vrrp_instances else 0.0, MIN_WATCH_TIME]
    if not restarts and not others and changes_only_services(old, new):
        needs = [MIN_WATCH_TIME_FOR_SERVICES]
    for script in new.vrrp_scripts if old is not None else ():
        if restarts or others or (old is not None and script not in old.vrrp_scripts):
            needs.append((script.interval or 1.0) * (script.fall or 1) + effective.script_timeout(script) + 1.0)
    if old is not None:
        unchanged = [] if restarts or others else track_check.list_tracked_checks(old)
        needs += [
            _failure_time(block) + 1.0 for block in track_check.list_tracked_checks(new) if block not in unchanged
        ]
        pools = [server.dns_pool for server in old.virtual_servers]
        if any(server.dns_pool and server.dns_pool not in pools for server in new.virtual_servers):
            needs.append(bridge.LOOKUP_TIMEOUT + MIN_WATCH_TIME)
    longest = 0.0
    for key, (schedule, check) in _plan_with_samples(new).checks.items():
        is_new = old_checks.get(key) != (schedule, check) or (others and isinstance(check, bridge.MiscCheck))
        if before is None or key.service not in before.services or not is_new:
            continue
        seconds = schedule.warmup + _attempt_time(check) + 1.0
        if key in before.checks:
            needs.append(seconds)
        elif bridge.changed_checks.can_try(check):
            longest = max(longest, seconds)
        else:
            needs.append(seconds + schedule.retry * (schedule.delay_before_retry + _attempt_time(check)))
    needed = max(needs)
    if needed <= limit:
        return min(max(needed, longest), limit), ""
    return limit, f"a new check may take {needed:.0f} s to fail; the change is watched for {limit:.0f} s only"


def _failure_time(block: model.VrrpTrackCheck) -> float:
    """The longest time in seconds until a vrrp_track_check that never succeeds counts as failed."""
    timeouts = [getattr(check, "connect_timeout", None) or 0.0 for check in block.checks]
    shorter, longer = sorted((track_check.interval(block), max([track_check.timeout(block), *timeouts])))
    return (block.fall or 1) * longer + shorter


def _attempt_time(check: object) -> float:
    """The longest time in seconds that one attempt of a check can take."""
    endpoint = getattr(check, "endpoint", None)
    return float(endpoint.timeout if endpoint is not None else getattr(check, "timeout", 0.0))
