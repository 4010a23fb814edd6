# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Says what moves a VIP, and what becomes of its connections; pure.

Each sentence ends with the keywords that change it, in brackets. `effective` gives a keyword's value or its default.
A `part` is a director's file with only the instances that move together. It is balanced if a virtual server uses one of
its VIPs. Otherwise these are floating IPs, whose clients talk to the master's own programs.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective, floating_units, track_check
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model.services import list_services
from ansible_collections.lvs.cluster.plugins.module_utils.health.client_checks import describe_client_port
from ansible_collections.lvs.cluster.plugins.module_utils.health.expectations import is_ambiguous
from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import bridge
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.behaviour.trackers import (
    Tracker,
    describe_trackers,
    list_trackers,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.behaviour.words import (
    Section,
    describe_page_request,
    format_seconds,
    join_names,
)

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model


class Ranks(NamedTuple):
    """The directors of an instance: the one with the highest priority, and the priority of the next one."""

    preferred: str
    backup_priority: int


def describe_vips(document: model.Document, ranks: Mapping[str, Ranks], *, is_short: bool) -> Iterator[Section]:
    """Yield a section for each set of VIPs that move together. ranks: by the name of the instance."""
    served = {service.address for block in document.virtual_servers for service in list_services(document, block)}
    has_firewall_mark = "" in served  # it may stand for any address
    fail_open_keyword = "fail_open" if is_short else "yield_on_failure"
    for part in _split_into_parts(document):
        name = part.vrrp_instances[0].name
        all_addresses = [line.address for instance in part.vrrp_instances for line in instance.all_addresses]
        addresses = [address for address in all_addresses if not address.startswith("fe80:")] or all_addresses
        is_balanced = has_firewall_mark or not served.isdisjoint(addresses)
        trackers = list_trackers(part)
        sentences = list(_describe_election(part, ranks[name], is_balanced=is_balanced))
        sentences += describe_trackers(trackers, preempts=_preempts(part), fail_open_keyword=fail_open_keyword)
        sentences += _describe_own_programs(part, trackers, is_balanced=is_balanced)
        if is_balanced:
            sentences.append(_describe_balanced_connections(part))
        sentences += _describe_requests(part, trackers, is_balanced=is_balanced)
        subject = " with ".join(addresses[:2]) + (" and others" if len(addresses) > 2 else "")
        yield Section(subject or name, "load balancer" if is_balanced else "floating IP", tuple(sentences))


def _split_into_parts(document: model.Document) -> Iterator[model.Document]:
    """Yield a copy of the file for each sync group and each ungrouped instance, without the other instances."""
    group_by_instance = {name: group for group in document.vrrp_sync_groups for name in group.group or ()}
    instances_by_part: dict[str, list[model.VrrpInstance]] = {}
    for instance in document.vrrp_instances:
        group = group_by_instance.get(instance.name)
        part_name = f"group {group.name}" if group else f"instance {instance.name}"
        instances_by_part.setdefault(part_name, []).append(instance)
    for instances in instances_by_part.values():
        group = group_by_instance.get(instances[0].name)
        yield replace(document, vrrp_instances=tuple(instances), vrrp_sync_groups=(group,) if group else ())


def _preempts(part: model.Document) -> bool:
    return not any(map(effective.nopreempt, part.vrrp_instances))


def _has_peer_link(part: model.Document) -> bool:
    return effective.global_defs(part).peer_key is not None


def _describe_election(part: model.Document, ranks: Ranks, *, is_balanced: bool) -> Iterator[str]:
    """Yield the events other than a failed tracker that move the VIP, and how long each move takes."""
    instances, settings = part.vrrp_instances, effective.global_defs(part)
    skew = max(_find_skew_time(part, instance, ranks.backup_priority) for instance in instances)
    master_down_interval = skew + max(
        effective.down_timer_adverts(part, instance) * effective.advert_int(part, instance) for instance in instances
    )
    on_crash = f"after about {format_seconds(master_down_interval)}"
    on_stop = "at once" if _has_peer_link(part) else f"after {format_seconds(skew)}"
    if any(instance.active_active for instance in instances):
        yield f"All directors serve. If one dies, the others take its clients {on_crash} [active_active, advert_int]."
    else:
        yield f"If the master dies or loses its link, a backup takes the VIP {on_crash} [advert_int]."
        yield f"If you stop the daemon on the master, the VIP moves {on_stop}."
        yield _describe_failback(part, ranks.preferred)
    interfaces = {instance.interface for instance in instances}
    delays = [line.down for line in part.interface_up_down_delays if line.interface in interfaces and line.down]
    if delays and min(delays) < master_down_interval:
        yield f"A link that is back within {format_seconds(min(delays))} moves nothing [interface_up_down_delays]."
    yield "If nothing passes between the hosts, each of them takes the VIP."
    if any(instance.acquire for instance in instances):
        yield "A new master first calls a command for the address, and gives the VIP up if that fails [acquire]."
    if _has_peer_link(part) and is_balanced and settings.peer_compare is not False:
        yield "If the master loses half of the servers or more, and a backup does not, the VIP moves [peer_compare]."
    if settings.conntrack_sync:
        yield "The backup has a copy of all forwarded connections, so they go on after a move [conntrack_sync]."
    if _has_peer_link(part) and settings.ping_nodes:
        nodes = join_names(address for address, *_alternatives in settings.ping_nodes)
        wait = format_seconds(bridge.reach.STEADY)
        yield f"The hosts ping {nodes}. If a backup reaches more of these for {wait}, the VIP moves [ping_nodes]."


def _find_skew_time(part: model.Document, instance: model.VrrpInstance, priority: int) -> float:
    """Return the Skew_Time of a backup (RFC 9568, 6.1)."""
    interval = effective.advert_int(part, instance) if effective.version(part, instance) == 3 else 1.0
    return (256 - priority) / 256 * interval


def _describe_failback(part: model.Document, preferred: str) -> str:
    """Return whether and when the preferred director takes the VIP back."""
    if not _preempts(part):
        return "When a failed host recovers, the VIP stays where it is [preempt]."
    delay = max(effective.preempt_delay(part, instance) for instance in part.vrrp_instances)
    when = f" after {format_seconds(delay)} [preempt_delay]" if delay else " [nopreempt]"
    return f"When {preferred} recovers, it takes the VIP back{when}."


def _describe_own_programs(part: model.Document, trackers: Sequence[Tracker], *, is_balanced: bool) -> Iterator[str]:
    """Yield what happens to the programs on the hosts themselves, and to their clients."""
    instances, units = part.vrrp_instances, floating_units.list_units(part)
    floating_instances = [instance for instance in instances if instance.finish_timeout or instance.reset_connections]
    if units:
        yield f"Only the master runs {join_names(units)}. If a unit stops or does not start, the VIP moves [run]."
        yield "The checks of those units count only on the master. A move stops the units, and so their connections."
    elif not is_balanced:
        if not trackers:
            yield "Nothing is checked, so the VIP stays on a host whose application has failed [track]."
        yield from _describe_all_connections(part, instances, trackers)
    elif floating_instances:
        yield "For the clients of the hosts' own programs:"
        yield from (f"  {sentence}" for sentence in _describe_all_connections(part, floating_instances, trackers))
    if any(instance.redispatch for instance in instances):
        yield "While the application restarts, new clients wait and are not refused [redispatch]."


def _describe_all_connections(
    part: model.Document, instances: Sequence[model.VrrpInstance], trackers: Sequence[Tracker]
) -> list[str]:
    """Return the sentences about the connections of these instances, without duplicates."""
    sentences = [sentence for instance in instances for sentence in _describe_connections(part, instance, trackers)]
    return list(dict.fromkeys(sentences))


def _describe_connections(
    part: model.Document, instance: model.VrrpInstance, trackers: Sequence[Tracker]
) -> Iterator[str]:
    """Yield what a move does to the open connections of a floating IP: they are reset, break, or are finished."""
    if instance.reset_connections:
        yield "A move resets all open connections [reset_connections, finish_timeout]."
        return
    if not instance.finish_timeout or not _has_peer_link(part):
        missing_keyword = "peer_link" if instance.finish_timeout else "finish_timeout"
        keeps_forwarded = effective.global_defs(part).conntrack_sync
        connections = "the connections to the VIP itself" if keeps_forwarded else "all open connections"
        yield f"A move breaks {connections}, and idle clients do not notice that [{missing_keyword}]."
        return
    limit = format_seconds(instance.finish_timeout)
    yield (
        f"After a move, the old host still serves its TCP connections, and resets them after {limit} [finish_timeout]."
    )
    yield "  They break at once if that host or its application dies."
    if any(tracker.tracked.yields for tracker in trackers):
        errors, hang = map(format_seconds, (bridge.departure.ERROR_TIMEOUT, bridge.departure.HUNG_TIMEOUT))
        yield (
            "  If its check gets errors while the new master's passes, clients that go on sending are"
            f" reset after about {errors}."
        )
        yield f"  If it fails and responds on none of them for {hang}, all are reset. Slowness alone resets nobody."
    if any(not tracker.tracked.yields and not tracker.tracked.weight for tracker in trackers):
        yield "  If it has given the VIP up for a failed check, all are reset."


def _describe_balanced_connections(part: model.Document) -> str:
    """Return whether the connections to the real servers survive a move of the VIP."""
    if all(server.sloppy_tcp or effective.is_udp(server) for server in part.virtual_servers):
        return "Open connections to the servers survive a move, because all directors choose alike [lvs_sched]."
    if effective.sync_daemon(part) is None:
        return "A move breaks the open connections to the servers [peer_link]."
    if _has_peer_link(part):
        return "Open connections to the servers survive a move. A crash breaks only the newest [peer_link]."
    return (
        "Open connections to the servers survive a failover, except the newest. A failback breaks idle"
        " ones [peer_link]."
    )


def _describe_requests(part: model.Document, trackers: Sequence[Tracker], *, is_balanced: bool) -> Iterator[str]:
    """Yield which requests the hosts send by themselves: to their own application, and as backups to the VIP."""
    local_requests = [request for tracker in trackers for request in tracker.requests]
    if local_requests:
        yield f"While all is well, each host sends its application {join_names(local_requests)}."
    if not _has_peer_link(part) or effective.global_defs(part).peer_probe is False:
        return
    how_often = f"every {format_seconds(bridge.probe_times.INTERVAL)}"
    probes = [f"a few test requests {how_often}"] if is_balanced else list(_list_client_requests(part, how_often))
    if probes:
        yield f"The backups send the VIP {join_names(probes)}. A failure is only reported [peer_probe]."


def _list_client_requests(part: model.Document, how_often: str) -> Iterator[str]:
    """Yield the request that backups send to a floating IP for each tracked check. how_often: for all but HTTP."""
    for block in track_check.list_tracked_checks(part):
        client_port = describe_client_port(block)
        if client_port is None or is_ambiguous(part, block):
            continue
        if client_port["check"].get("protocol") == "http":
            interval = format_seconds(bridge.probe_times.SUSPECT_INTERVAL)
            request = describe_page_request(client_port["check"]["name"])
            yield f"{request} on port {client_port['port']} every {interval}"
        else:
            yield f"a {client_port['protocol']} request on port {client_port['port']} {how_often}"
