# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Says what moves a VIP, and what becomes of its connections; pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective, floating_units, track_check
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model.services import list_services
from ansible_collections.lvs.cluster.plugins.module_utils.health.client_checks import describe_client_port
from ansible_collections.lvs.cluster.plugins.module_utils.health.expectations import is_ambiguous
from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import bridge
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.behaviour import trackers
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.behaviour.words import (
    Section,
    format_seconds,
    join_names,
    name_page,
)

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model


class Ranks(NamedTuple):
    """The directors of an instance: the one with the highest priority, and the priority of the next one."""

    preferred: str
    backup_priority: int


def describe_vips(document: model.Document, ranks: Mapping[str, Ranks], *, is_short: bool) -> Iterator[Section]:
    """Yield a section for each set of VIPs that move together. ranks: by the name of the instance."""
    served = {service.address for one in document.virtual_servers for service in list_services(document, one)}
    for part in _split(document):
        instances = part.vrrp_instances
        addresses = [item.address for one in instances for item in one.all_addresses]
        addresses = [address for address in addresses if not address.startswith("fe80:")] or addresses
        is_balanced = "" in served or not served.isdisjoint(addresses)  # a firewall mark may have any address
        tracked = trackers.list_trackers(part)
        sentences = (
            *_describe_election(part, ranks[instances[0].name], is_balanced=is_balanced),
            *trackers.describe(
                tracked, preempts=_preempts(part), word_of_kind="fail_open" if is_short else "yield_on_failure"
            ),
            *_describe_own_programs(part, tracked, is_balanced=is_balanced),
            *([_describe_balanced_connections(part)] if is_balanced else ()),
            *_describe_requests(part, tracked, is_balanced=is_balanced),
        )
        subject = " with ".join(addresses[:2]) + (" and others" if addresses[2:] else "")
        yield Section(subject or instances[0].name, "load balancer" if is_balanced else "floating IP", sentences)


def _split(document: model.Document) -> Iterator[model.Document]:
    """Yield the file once for each sync group and each other instance, with only those instances and their checks."""
    groups = {name: group for group in document.vrrp_sync_groups for name in group.group or ()}
    parts: dict[tuple[bool, str], list[model.VrrpInstance]] = {}
    for instance in document.vrrp_instances:
        is_grouped = instance.name in groups
        parts.setdefault((is_grouped, groups[instance.name].name if is_grouped else instance.name), []).append(instance)
    for (is_grouped, _name), instances in parts.items():
        own_groups = (groups[instances[0].name],) if is_grouped else ()
        yield replace(document, vrrp_instances=tuple(instances), vrrp_sync_groups=own_groups)


def _preempts(part: model.Document) -> bool:
    return not any(map(effective.nopreempt, part.vrrp_instances))


def _has_link(part: model.Document) -> bool:
    return effective.global_defs(part).peer_key is not None


def _describe_election(part: model.Document, ranks: Ranks, *, is_balanced: bool) -> Iterator[str]:
    instances, settings = part.vrrp_instances, effective.global_defs(part)
    skew = max(_find_skew_time(part, instance, ranks.backup_priority) for instance in instances)
    silence = skew + max(effective.down_timer_adverts(part, one) * effective.advert_int(part, one) for one in instances)
    crash, stop = (
        f"after about {format_seconds(silence)}",
        "at once" if _has_link(part) else f"after {format_seconds(skew)}",
    )
    if any(instance.active_active for instance in instances):
        yield f"All directors serve. If one dies, the others take its clients {crash} [active_active, advert_int]."
    else:
        yield f"If the master dies or loses its link, a backup takes the VIP {crash} [advert_int]."
        yield f"If you stop the daemon on the master, the VIP moves {stop}."
        yield _describe_failback(part, ranks.preferred)
    interfaces = {instance.interface for instance in instances}
    delays = [line.down for line in part.interface_up_down_delays if line.interface in interfaces and line.down]
    if delays and min(delays) < silence:
        yield f"A link that is back within {format_seconds(min(delays))} moves nothing [interface_up_down_delays]."
    yield "If nothing passes between the hosts, each of them takes the VIP."
    if any(instance.acquire for instance in instances):
        yield "A new master first calls a command for the address, and gives the VIP up if that fails [acquire]."
    if _has_link(part) and is_balanced and settings.peer_compare is not False:
        yield "If the master loses half of the servers or more, and a backup does not, the VIP moves [peer_compare]."
    if settings.conntrack_sync:
        yield "The backup has a copy of all forwarded connections, so they go on after a move [conntrack_sync]."
    if _has_link(part) and settings.ping_nodes:
        nodes, wait = join_names(node[0] for node in settings.ping_nodes), format_seconds(bridge.reach.STEADY)
        yield f"The hosts ping {nodes}. If a backup reaches more of these for {wait}, the VIP moves [ping_nodes]."


def _find_skew_time(part: model.Document, instance: model.VrrpInstance, priority: int) -> float:
    """Return the Skew_Time of a backup (RFC 9568, 6.1)."""
    interval = effective.advert_int(part, instance) if effective.version(part, instance) == 3 else 1.0
    return (256 - priority) / 256 * interval


def _describe_failback(part: model.Document, preferred: str) -> str:
    if not _preempts(part):
        return "When a failed host recovers, the VIP stays where it is [preempt]."
    delay = max(effective.preempt_delay(part, instance) for instance in part.vrrp_instances)
    when = f" after {format_seconds(delay)} [preempt_delay]" if delay else " [nopreempt]"
    return f"When {preferred} recovers, it takes the VIP back{when}."


def _describe_own_programs(
    part: model.Document, tracked: Sequence[trackers.Tracker], *, is_balanced: bool
) -> Iterator[str]:
    """Yield what happens to the programs on the hosts themselves, and to their clients."""
    instances, units = part.vrrp_instances, floating_units.list_units(part)
    if units:
        yield f"Only the master runs {join_names(units)}. If a unit stops or does not start, the VIP moves [run]."
        yield "The checks of those units count only on the master. A move stops the units, and so their connections."
    elif not is_balanced:
        if not tracked:
            yield "Nothing is checked, so the VIP stays on a host whose application has failed [track]."
        yield from dict.fromkeys(text for one in instances for text in _describe_connections(part, one, tracked))
    elif floating := [one for one in instances if one.finish_timeout or one.reset_connections]:
        yield "For the clients of the hosts' own programs:"
        yield from dict.fromkeys(f"  {text}" for one in floating for text in _describe_connections(part, one, tracked))
    if any(instance.redispatch for instance in instances):
        yield "While the application restarts, new clients wait and are not refused [redispatch]."


def _describe_connections(
    part: model.Document, instance: model.VrrpInstance, tracked: Sequence[trackers.Tracker]
) -> Iterator[str]:
    if instance.reset_connections:
        yield "A move resets all open connections [reset_connections, finish_timeout]."
        return
    if not instance.finish_timeout or not _has_link(part):
        word = "peer_link" if instance.finish_timeout else "finish_timeout"
        which = (
            "the connections to the VIP itself"
            if effective.global_defs(part).conntrack_sync
            else "all open connections"
        )
        yield f"A move breaks {which}, and idle clients do not notice that [{word}]."
        return
    limit = format_seconds(instance.finish_timeout)
    yield (
        f"After a move, the old host still serves its TCP connections, and resets them after {limit} [finish_timeout]."
    )
    yield "  They break at once if that host or its application dies."
    if any(tracker.line.yields for tracker in tracked):
        errors, hang = map(format_seconds, (bridge.departure.ERROR_TIMEOUT, bridge.departure.HUNG_TIMEOUT))
        yield (
            "  If its check gets errors while the new master's passes, clients that go on sending are"
            f" reset after about {errors}."
        )
        yield f"  If it fails and responds on none of them for {hang}, all are reset. Slowness alone resets nobody."
    if any(not tracker.line.yields and not tracker.line.weight for tracker in tracked):
        yield "  If it has given the VIP up for a failed check, all are reset."


def _describe_balanced_connections(part: model.Document) -> str:
    if all(server.sloppy_tcp or effective.is_udp(server) for server in part.virtual_servers):
        return "Open connections to the servers survive a move, because all directors choose alike [lvs_sched]."
    if effective.sync_daemon(part) is None:
        return "A move breaks the open connections to the servers [peer_link]."
    if _has_link(part):
        return "Open connections to the servers survive a move. A crash breaks only the newest [peer_link]."
    return (
        "Open connections to the servers survive a failover, except the newest. A failback breaks idle"
        " ones [peer_link]."
    )


def _describe_requests(
    part: model.Document, tracked: Sequence[trackers.Tracker], *, is_balanced: bool
) -> Iterator[str]:
    if requests := [request for tracker in tracked for request in tracker.requests]:
        yield f"While all is well, each host sends its application {join_names(requests)}."
    if not _has_link(part) or effective.global_defs(part).peer_probe is False:
        return
    usual = f"every {format_seconds(bridge.probe_times.INTERVAL)}"
    requests = [f"a few test requests {usual}"] if is_balanced else list(_list_client_requests(part, usual))
    if requests:
        yield f"The backups send the VIP {join_names(requests)}. A failure is only reported [peer_probe]."


def _list_client_requests(part: model.Document, usual_pause: str) -> Iterator[str]:
    for block in track_check.list_tracked_checks(part):
        port = describe_client_port(block)
        if port is None or is_ambiguous(part, block):
            continue
        if port["check"].get("protocol") == "http":
            pause = format_seconds(bridge.probe_times.SUSPECT_INTERVAL)
            yield f"{name_page(port['check']['name'])} on port {port['port']} every {pause}"
        else:
            yield f"a {port['protocol']} request on port {port['port']} {usual_pause}"
