# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules for settings that users often misunderstand."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import TYPE_CHECKING

from ...paths import AGENT_STATE, STICKY_MARKER
from .. import model
from ..model import effective

if TYPE_CHECKING:
    from ..kinds.fields import Declared
    from .context import RuleContext

_HASHING = ("sh", "mh")
_QUERY_PORTS = (53, 123, 1812, 1813)
"""DNS, NTP and RADIUS."""
_FINE_WEIGHT = 10
"""From this weight on, a load agent can change it in steps of 10 percent or less."""


def list_weighted_objects(
    document: model.Document, instance: model.VrrpInstance
) -> Iterator[tuple[str, int, str, int]]:
    """(attribute, position, name, weight) of each tracked object whose failure changes the priority of the instance."""
    own = {
        "track_script": {one.name: one.weight.weight for one in document.vrrp_scripts if one.weight},
        "track_process": {one.name: one.weight.weight for one in document.vrrp_track_processes if one.weight},
        "track_check": {one.name: one.weight.weight for one in document.vrrp_track_checks if one.weight},
        "track_bfd": {one.name: one.weight.weight for one in document.bfd_instances if one.weight},
        "track_interface": {},
    }
    groups = [group for group in document.vrrp_sync_groups if instance.name in (group.group or ())]
    if any(not group.sync_group_tracking_weight for group in groups):
        return
    for attribute, weights in own.items():
        for position, track in enumerate(getattr(instance, attribute)):
            weight = track.weight if track.weight is not None else weights.get(track.name, 0)
            if weight:
                yield attribute, position, track.name, weight


def nopreempt_keeps_a_broken_master(context: RuleContext) -> None:
    """A weight reduces the priority of a faulty master, but a backup with nopreempt does not take over from it."""
    for instance in context.document.vrrp_instances:
        if not effective.nopreempt(instance):
            continue
        for attribute, position, name, _weight in list_weighted_objects(context.document, instance):
            if (attribute.removeprefix("track_"), name) in effective.list_yielding(context.document):
                continue
            message = f"when {name} fails, this director keeps the addresses: with nopreempt nobody takes over from it"
            help_text = "use weight 0, so that the instance goes to FAULT, and a backup takes over"
            context.warning(
                "nopreempt-weight", message, instance, attribute, help_text=help_text, item=position, word=0
            )
            break


def own_interface_is_tracked_anyway(context: RuleContext) -> None:
    """The instance's own interface in track_interface is ignored, with dont_track_primary too."""
    for instance in context.document.vrrp_instances:
        for position, track in enumerate(instance.track_interface):
            if track.name == instance.interface:
                reason = (
                    "with dont_track_primary it is not tracked"
                    if instance.dont_track_primary
                    else "it is tracked anyway"
                )
                message = f"{track.name} is the instance's own interface and is ignored here: {reason}"
                context.warning("duplicate-track", message, instance, "track_interface", item=position, word=0)


def routes_can_be_watched(context: RuleContext) -> None:
    """keepalived watches only routes with an interface of their own, not that of a nexthop, and with its protocol."""
    blocks: list[tuple[Declared, str]] = [(instance, "virtual_routes") for instance in context.document.vrrp_instances]
    device = "dev INTERFACE"
    if any(
        instance.use_vmac or instance.use_vmac_addr or instance.use_ipvlan
        for instance in context.document.vrrp_instances
    ):
        device = "dev with the macvlan or ipvlan if the gateway is reached through a VIP there, else with the interface"
    for block, attribute in (*blocks, (context.document, "static_routes")):
        for position, route in enumerate(getattr(block, attribute)):
            if route.no_track:
                continue
            if route.protocol not in (None, "18", "keepalived"):
                message = f"keepalived gives the route to {route.to} its own protocol, not {route.protocol}"
                help_text = "write no_track, or remove the protocol"
                context.warning("useless-option", message, block, attribute, help_text=help_text, item=position)
            if not route.dev and route.type not in ("blackhole", "unreachable", "prohibit", "throw"):
                reason = "has nexthops" if route.nexthops else "names no interface"
                message = f"the route to {route.to} {reason}: keepalived does not watch it"
                help_text = f"write {'' if route.nexthops else device + ', or '}no_track if that is intended"
                context.warning("unwatched-route", message, block, attribute, help_text=help_text, item=position)


def pace_of_an_interface_is_set_once(context: RuleContext) -> None:
    """If an interface is in two garp_groups, the first one applies."""
    seen: set[str] = set()
    for group in context.document.garp_groups:
        for attribute, names in (("interface", (group.interface,)), ("interfaces", group.interfaces or ())):
            for position, name in enumerate(names):
                if name in seen:
                    message = f"{name} is in another garp_group already: it is ignored here"
                    context.warning("two-garp-groups", message, group, attribute, item=position)
                if name:
                    seen.add(name)


def mail_has_recipients(context: RuleContext) -> None:
    """notification_email must not be empty."""
    glob = context.document.global_defs
    if glob is not None and glob.notification_email == ():
        context.warning("empty-value", "notification_email has no addresses", glob, "notification_email", word=0)


def hashed_clients_find_a_server(context: RuleContext) -> None:
    """sh and mh select a client's server even if that has the weight 0. Without the fallback flag, the client is
    refused."""
    for server in context.document.virtual_servers:
        if server.lvs_sched not in _HASHING:
            continue
        has_fallback = server.sh_fallback if server.lvs_sched == "sh" else server.mh_fallback
        if (
            not has_fallback and not server.backup_real_servers and not server.dns_pool
        ):  # with those, the agent sets the flag
            _refused(context, server)
        for real in server.server_blocks:
            for check in real.checks:
                if isinstance(check, model.MiscCheck) and check.misc_dynamic:
                    message = f"each change of a weight moves clients to other servers under {server.lvs_sched}"
                    context.warning("hash-weight", message, check, "misc_dynamic", word=0)
                    return


def _refused(context: RuleContext, server: model.VirtualServer) -> None:
    flag = f"{server.lvs_sched}-fallback"
    for real in server.server_blocks:
        empty = effective.weight(server, real) == 0
        if empty or (real.checks and effective.inhibit_on_failure(server, real)):
            when = "has weight 0" if empty else "fails and stays with weight 0"
            message = f"clients that {server.lvs_sched} gives to {real.address} are refused while it {when}"
            context.warning("hash-without-fallback", message, real, help_text=f"write {flag} in the virtual server")
            return


def agents_move_weights_that_can_move(context: RuleContext) -> None:
    """A load agent must not change the weights of a hash scheduler, and it cannot reduce a weight of 1."""
    for server in context.document.virtual_servers:
        with_agent = [real for real in server.server_blocks if real.agent_check or server.agent_check]
        block = server if server.agent_check or not with_agent else with_agent[0]
        if not with_agent:
            continue
        if server.lvs_sched in (*_HASHING, "dh"):
            message = f"under {server.lvs_sched} each change of a weight moves clients to other servers"
            context.error(
                "agent-hash", message, block, "agent_check", help_text="use lvs_sched wlc, or remove agent_check"
            )
        elif any(0 < effective.weight(server, real) < _FINE_WEIGHT for real in with_agent):
            message = f"a weight below {_FINE_WEIGHT} changes only in large steps or not at all"
            help_text = "give all real servers of this virtual server weights of 100 or so"
            context.warning("agent-weight", message, block, "agent_check", help_text=help_text)


def has_several_servers(virtual_server: model.VirtualServer) -> bool:
    """Whether the clients of a failed server can have another one to go to."""
    count = len(virtual_server.all_servers) + (virtual_server.sorry_server is not None)
    return count > 1 or virtual_server.dns_pool is not None


def keeps_udp_clients(virtual_server: model.VirtualServer) -> bool:
    """Whether a service binds UDP clients to one of several servers."""
    return effective.has_udp_flows(virtual_server) and has_several_servers(virtual_server)


def responses_by_nat_need_an_entry(context: RuleContext) -> None:
    """`ops` leaves no entry by which NAT could give a response the VIP. One-way traffic such as syslog needs none."""
    for server in context.document.virtual_servers:
        if not server.ops or not effective.is_udp(server) or server.snat:  # snat has a rule of its own
            continue
        for real in server.server_blocks:
            has_query = any(isinstance(check, (model.DnsCheck, model.RadiusCheck)) for check in real.checks)
            if (has_query or server.port in _QUERY_PORTS) and effective.forwarding(server, real).method == "NAT":
                message = "with ops and NAT, responses keep the server's address, so clients discard them"
                context.warning("ops-with-nat", message, server, "ops", help_text="remove ops, or use DR or TUN")
                break


def keeps_persistent_clients(server: model.VirtualServer, document: model.Document) -> bool:
    """Whether a failed server stays in the table and keeps its persistent clients, although another could serve."""
    if not effective.persistence_timeout(server, document.virtual_server_groups):
        return False
    if server.dns_pool is not None:  # a removed server drains without checks, and DNS often removes it for its failure
        return True
    has_other = len(server.all_servers) > 1 or server.sorry_server is not None
    return has_other and any(real.checks and effective.inhibit_on_failure(server, real) for real in server.all_servers)


def persistent_clients_can_leave(context: RuleContext) -> None:
    """A persistent client continues to use a server with weight 0, unless a sysctl prevents that."""
    read_sysctl: Callable[[str], str | None] | None = getattr(context.exists, "setting", None)
    if effective.global_defs(context.document).sticky_drain:  # the agent takes a failed server out of the table
        return
    if context.exists and context.exists(f"{AGENT_STATE}/{STICKY_MARKER}"):  # the sysctl is off only for a drain
        return
    for server in context.document.virtual_servers:
        if read_sysctl is not None and keeps_persistent_clients(server, context.document):
            if read_sysctl("net/ipv4/vs/expire_quiescent_template") == "0":
                help_text = "sysctl net.ipv4.vs.expire_quiescent_template=1 (director_sysctls)"
                message = "persistent clients stay with a server that DNS has removed, even if it has failed"
                if server.dns_pool is None:
                    help_text += ", or remove inhibit_on_failure"
                    message = (
                        "with inhibit_on_failure, persistent clients stay with a failed server as long as they retry"
                    )
                context.warning("persistent-clients-stay", message, server, help_text=help_text)
            return


RULES = (
    nopreempt_keeps_a_broken_master,
    own_interface_is_tracked_anyway,
    routes_can_be_watched,
    pace_of_an_interface_is_set_once,
    mail_has_recipients,
    hashed_clients_find_a_server,
    agents_move_weights_that_can_move,
    responses_by_nat_need_an_entry,
    persistent_clients_can_leave,
)
