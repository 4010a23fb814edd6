# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a new configuration of a director should achieve, and how long its guard watches it; pure."""

from __future__ import annotations

import socket
from dataclasses import replace
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.change.views import ExpectedState, RouterKey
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
MAX_PROBES = 20
"""The largest number of services to which the guard connects."""
MIN_WATCH_TIME = 4.0
"""The shortest time in seconds to watch a change."""
MIN_WATCH_TIME_FOR_SERVICES = 1.0
"""The same for a change that concerns only virtual servers."""


def read_document(text: str, file: str, config_id: str) -> model.Document | None:
    """Parse a director's file. Returns None if it is empty or has errors."""
    reading = conf.read(text, file, config_id=config_id)
    return None if reading.errors or not text else reading.document


def build_expected_state(new: model.Document, engine: str) -> ExpectedState:
    """The addresses, virtual routers and services that the director should have when `engine` runs `new`."""
    routers = []
    for instance in new.vrrp_instances:
        if instance.interface:
            routers.append(RouterKey(instance.interface, effective.family(instance), instance.virtual_router_id or 0))
    addresses = new.list_vips()
    plan = bridge.checks.plan(new)
    has_dns_pool = any(server.dns_pool for server in new.virtual_servers)
    probes, direct = _list_tcp_services(_plan_with_samples(new) if has_dns_pool else plan)
    if effective.global_defs(new).announce_table is None:
        addresses += list_addresses_without_router(new)[:MAX_WATCHED_SERVICES]
    else:
        # Behind routers every director has all addresses, and cannot connect to real servers that have them too.
        probes = [key for key in probes if key not in direct]
    expected = ExpectedState(
        engine=engine,
        addresses=tuple(addresses),
        routers=tuple(dict.fromkeys(routers)),
        interfaces=tuple(dict.fromkeys(router.interface for router in routers)),
        probes=tuple(probes[:MAX_PROBES]),
        advert_int=_find_longest_advert_int(new),
        direct=tuple(direct),
    )
    return _add_servers(expected, plan)


def list_addresses_without_router(document: model.Document) -> list[str]:
    """Return the addresses of services that are no VIP: set up by other means, or removed by mistake."""
    vips = set(document.list_vips())
    addresses = dict.fromkeys(server.find_address() for server in document.virtual_servers)
    return [address for address in addresses if address and address not in vips]


def _find_longest_advert_int(document: model.Document) -> float:
    return max((effective.advert_int(document, instance) for instance in document.vrrp_instances), default=1.0)


def _list_tcp_services(plan: Plan) -> tuple[list[ServiceKey], list[ServiceKey]]:
    """Return the services to which the guard can connect, and those among them that use DR or TUN."""
    is_direct = {}
    for service in plan.services.values():
        for key in (place.key for place in service.services):
            if key.protocol == socket.IPPROTO_TCP and key.port:
                is_direct[key] = any(one.forward for one in service.destinations.values())  # 0 is NAT
    return list(is_direct), [key for key in is_direct if is_direct[key]]


def _add_servers(expected: ExpectedState, plan: Plan) -> ExpectedState:
    """Add, for each service, the servers that should get clients, and whether DNS or a backup pool can replace them."""
    servers, pools, from_dns = {}, {}, {}
    for service in plan.services.values():
        for key in (place.key for place in service.services):
            serving, sorry = set(), set()
            for name, destination in service.destinations.items():
                endpoint = format_endpoint(*bridge.checks.destination_in(service, key, name).key)
                if name == bridge.checks.SORRY_SERVER:
                    sorry.add(endpoint)
                elif destination.weight and name in service.real_servers:
                    serving.add(endpoint)
            servers[key] = frozenset(serving)
            if service.block.dns_pool:
                from_dns[key] = frozenset(sorry)
        if service.block.may_have_backups:
            pools.update(dict.fromkeys(service.keys, service.name))
    return replace(expected, servers=servers, pools=pools, from_dns=from_dns)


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
    vips = set(new.list_vips())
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


def has_checks_to_try(old: model.Document | None, new: model.Document, *, changes_host: bool) -> bool:
    """Return whether the guard may find new or changed checks. changes_host: scripts or settings change too."""
    if old is None:
        return False
    return bool(
        bridge.changed_checks.select(_plan_with_samples(old), _plan_with_samples(new), has_new_scripts=changes_host)
    )


def changes_only_services(old: model.Document | None, new: model.Document) -> bool:
    """Whether the files differ in nothing that can disturb VRRP: only inside of virtual servers that both have."""
    if old is None or replace(old, virtual_servers=new.virtual_servers) != new:
        return False
    return {one.address for one in old.virtual_servers} == {one.address for one in new.virtual_servers}


def choose_watch_time(
    old: model.Document | None, new: model.Document, *, restarts: bool, limit: float, changes_host: bool = False
) -> tuple[float, str]:
    """The time in seconds to watch the change, and a warning or ''.

    The time is long enough for every new check to run once, but at most `limit`. restarts: the engine is restarted, so
    every check is new. Checks of a new service do not count, because no client uses that service yet. changes_host:
    scripts or settings of the host change too, so tracked scripts and checks get the time to fail.
    A changed check that the guard tries by itself needs no warning. Any other gets the time for its retries.
    """
    renews_all = restarts or changes_host
    needed, useful = MIN_WATCH_TIME, 0.0
    if not renews_all and changes_only_services(old, new):
        needed = MIN_WATCH_TIME_FOR_SERVICES
    elif new.vrrp_instances:
        needed = max(needed, 3 * _find_longest_advert_int(new) + 2)  # a deaf backup has taken over by then
    if old is not None:
        for_checks, useful = _estimate_check_times(old, new, restarts=restarts, changes_host=changes_host)
        needed = max(needed, for_checks, _estimate_tracking_time(old, new, renews_all=renews_all))
        if _has_new_dns_pool(old, new):
            needed = max(needed, bridge.LOOKUP_TIMEOUT + MIN_WATCH_TIME)
    if needed > limit:
        return limit, f"a new check may take {needed:.0f} s to fail; the change is watched for {limit:.0f} s only"
    return min(max(needed, useful), limit), ""


def _has_new_dns_pool(old: model.Document, new: model.Document) -> bool:
    pools = [server.dns_pool for server in old.virtual_servers]
    return any(server.dns_pool and server.dns_pool not in pools for server in new.virtual_servers)


def _estimate_tracking_time(old: model.Document, new: model.Document, *, renews_all: bool) -> float:
    """Return the seconds in which every new script or check that a router can track has had the time to fail."""
    seconds = 0.0
    for script in new.vrrp_scripts:
        if renews_all or script not in old.vrrp_scripts:
            attempts = (script.interval or 1.0) * (script.fall or 1)
            seconds = max(seconds, attempts + effective.script_timeout(script) + 1.0)
    old_checks = track_check.list_tracked_checks(old)
    for block in track_check.list_tracked_checks(new):
        if renews_all or block not in old_checks:
            seconds = max(seconds, _estimate_failure_time(block) + 1.0)
    return seconds


def _estimate_check_times(
    old: model.Document, new: model.Document, *, restarts: bool, changes_host: bool
) -> tuple[float, float]:
    """Return the seconds for the new checks that only the engine runs, and for those that the guard tries too."""
    before = _plan_with_samples(old)
    needed = useful = 0.0
    for key, (schedule, check) in _plan_with_samples(new).checks.items():
        may_have_new_script = changes_host and isinstance(check, bridge.MiscCheck)
        is_new = restarts or may_have_new_script or before.checks.get(key) != (schedule, check)
        if not is_new or key.service not in before.services:
            continue
        first_attempt = schedule.warmup + _estimate_attempt_time(check) + 1.0
        if key in before.checks:
            needed = max(needed, first_attempt)
        elif bridge.changed_checks.can_try(check):
            useful = max(useful, first_attempt)
        else:
            retries = schedule.retry * (schedule.delay_before_retry + _estimate_attempt_time(check))
            needed = max(needed, first_attempt + retries)
    return needed, useful


def _estimate_failure_time(block: model.VrrpTrackCheck) -> float:
    """The longest time in seconds until a vrrp_track_check that never succeeds counts as failed."""
    timeouts = [getattr(check, "connect_timeout", None) or 0.0 for check in block.checks]
    shorter, longer = sorted((track_check.interval(block), max([track_check.timeout(block), *timeouts])))
    return (block.fall or 1) * longer + shorter


def _estimate_attempt_time(check: object) -> float:
    """The longest time in seconds that one attempt of a check can take."""
    endpoint = getattr(check, "endpoint", None)
    return float(endpoint.timeout if endpoint is not None else getattr(check, "timeout", 0.0))
