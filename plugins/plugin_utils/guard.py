# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a new configuration of a director should achieve, how long to watch it, and what it changes; pure."""

from __future__ import annotations

import socket
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.change.judge import ExpectedState, RouterKey
from ansible_collections.lvs.cluster.plugins.module_utils.conf import mapping
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective, track_check
from ansible_collections.lvs.cluster.plugins.module_utils.network import format_endpoint
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServiceKey, format_destination
from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import bridge

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Weight

    from lvs_agent.ipvs.diff import Change
    from lvs_agent.ipvs.table import Table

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
            if destination.weight and not name.startswith("sorry ")
        )
        for service in services
        for place in service.services
    }
    probes = {
        key: any(one.forward for one in service.destinations.values())  # 0 is NAT
        for service in services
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
        pools={key: service.name for service in services if service.block.backup_real_servers for key in service.keys},
    )


def list_removed_servers(old: ExpectedState, new: ExpectedState) -> dict[ServiceKey, frozenset[str]]:
    """Return `ExpectedState.removed`."""
    return {key: servers - new.servers[key] for key, servers in old.servers.items() if key in new.servers}


def add_replacements(expected: ExpectedState, previous: ExpectedState, new: model.Document) -> ExpectedState:
    """Add the new services that take the place of removed ones, as far as one director can judge them.

    It cannot judge a service whose servers start as down, nor one on another VIP, which the master may not have yet.
    """
    vips = {item.address for router in new.vrrp_instances for item in router.virtual_ipaddress}
    vips.update(item.address for router in new.vrrp_instances for item in router.virtual_ipaddress_excluded)
    starts_down = {server.find_address() for server in new.virtual_servers if _starts_down(server)}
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


def _starts_down(server: model.VirtualServer) -> bool:
    blocks = [server, *server.all_servers, *(check for real in server.all_servers for check in real.checks)]
    return bool(server.ha_suspend) or any(getattr(block, "alpha", False) for block in blocks)


def has_checks_to_try(old: model.Document | None, new: model.Document, *, others: bool) -> bool:
    """Return whether the guard may find new or changed checks. others: scripts or settings change too."""
    if old is None:
        return False
    return bool(bridge.changed_checks.select(bridge.checks.plan(old), bridge.checks.plan(new), has_new_scripts=others))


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
    before = None if old is None else bridge.checks.plan(old)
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
    longest = 0.0
    for key, (schedule, check) in bridge.checks.plan(new).checks.items():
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


def model_diff(old: model.Document | None, new: model.Document) -> dict[str, str]:
    """The difference between two documents for --diff, with one line for each value and its path. Secrets are
    masked."""
    before, after = ([] if one is None else lines(mapping.to_mapping(one, mask=True)) for one in (old, new))
    return {
        "before_header": "what the file means",
        "after_header": "what the file means",
        "before": "".join(f"{line}\n" for line in before),
        "after": "".join(f"{line}\n" for line in after),
    }


NAMES = ("name", "address", "group", "fwmark", "port")


def lines(value: object, path: str = "") -> list[str]:
    """One line for each value, such as `virtual_servers[192.0.2.1 80].lvs_sched = wrr`.

    Blocks in a list are shown by their name or address, not by their position.
    """
    if isinstance(value, dict):
        nested = [lines(part, f"{path}.{key}" if path else key) for key, part in value.items()]
        return [line for each in nested for line in each] or [f"{path} = {{}}"]
    if isinstance(value, list):
        nested = [lines(part, f"{path}[{_block_name(part, number)}]") for number, part in enumerate(value)]
        return [line for each in nested for line in each]
    return [f"{path} = {value}"]


def _block_name(part: object, number: int) -> str:
    if not isinstance(part, dict):
        return str(number)
    words = [str(part[name]) for name in NAMES if name in part]
    return " ".join(words) or (next(iter(part)) if len(part) == 1 else str(number))


class TableChange(NamedTuple):
    """One change in a director's IPVS table, with the numbers of the connections that it affects."""

    change: Change
    active: int
    inactive: int

    def __str__(self) -> str:
        if self.active or self.inactive:
            return f"{self.change.describe()}  # {self.active} active, {self.inactive} inactive connections"
        return self.change.describe()


def kernel_diff(
    old: model.Document | None,
    new: model.Document,
    saved: str,
    counts: Mapping[str, Sequence[int]],
    weights: Iterable[Weight] = (),
) -> list[TableChange]:
    """List the changes in the director's IPVS table.

    saved: the table as `ipvsadm -Sn` prints it. counts: active and inactive connections by `service -> destination`.
    weights: those that the agent has from `lvs-agent weight`.
    """
    preview, restore = bridge.table_diff, bridge.restore
    running = preview.Running() if old is None else preview.Running.of(preview.places(old))
    table = restore.read(saved)
    changes = preview.list_changes(new, table, running, weights=weights)
    return [_count_connections(change, table, counts) for change in changes]


def may_cut_connections(new: model.Document, counts: Mapping[str, Sequence[int]]) -> bool:
    """Whether a server has active connections and gets no clients under `new`. counts: as for `kernel_diff`."""
    busy = {name for name, (active, _inactive) in counts.items() if active}
    if busy and any(server.backup_real_servers for server in new.virtual_servers):
        return True  # which of two pools gets clients follows from the table
    servers = build_expected_state(new, "").servers if busy else {}
    return bool(busy - {format_destination(key, server) for key, names in servers.items() for server in names})


def cut_connection_warnings(changes: Iterable[TableChange]) -> list[str]:
    """Warn of each removed real server that still has connections."""
    warnings = []
    for change, active, _inactive in changes:
        key, server = change.service.key, change.destination
        if change.verb is bridge.Verb.DEL_DEST and server is not None and active:
            service = f"firewall mark {key.fwmark}" if key.fwmark else format_endpoint(key.address, key.port)
            warnings.append(
                f"{format_endpoint(*server.key)} leaves {service} with {active} active connections, which are cut:"
                f" drain it before it leaves the description (lvs.cluster.drain -e drain_server={server.address})"
            )
    return warnings


def _count_connections(change: Change, table: Table, counts: Mapping[str, Sequence[int]]) -> TableChange:
    """Add its connections to a change. Those of a service are the sum over its real servers."""
    key = change.service.key
    if key not in table:
        return TableChange(change, 0, 0)
    keys = [key]
    # The counts come from /proc/net/ip_vs, where a mark with tunnels to the other family looks like its twin.
    twin = ServiceKey.for_mark(key.fwmark, 4 if key.ip_version == 6 else 6)
    if key.fwmark and twin not in table:
        keys.append(twin)
    servers = table[key].destinations if change.destination is None else [change.destination]
    names = [format_destination(service, format_endpoint(*server.key)) for service in keys for server in servers]
    affected = [counts[name] for name in names if name in counts]
    return TableChange(change, sum(count[0] for count in affected), sum(count[1] for count in affected))
