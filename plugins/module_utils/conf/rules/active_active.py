# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules for active_active: several directors that serve the addresses of one vrrp_instance at the same time."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..model import effective
from ..model.services import list_services

if TYPE_CHECKING:
    from .. import model
    from .context import RuleContext


def shared_addresses_can_be_served(context: RuleContext) -> None:
    """The directors divide the clients over their link, and only IPv4 addresses on the instance's interface work."""
    glob = effective.global_defs(context.document)
    for instance in context.document.vrrp_instances:
        if not instance.active_active:
            continue
        if not (glob.peers and glob.peer_key):
            message = (
                "active_active needs the peer link to divide the clients among the directors, but this file has none"
            )
            help_text = "in global_defs: @lvs_agent peer ADDRESS for each other director, and @lvs_agent peer_key KEY"
            context.error("shared-without-link", message, instance, "active_active", help_text=help_text)
        reason = _obstacle(instance)
        if reason:
            context.error("shared-obstacle", f"active_active does not work with {reason}", instance, "active_active")
        if effective.sync_daemon(context.document) is None and context.document.virtual_servers:
            message = "without lvs_sync_daemon, connections break when their clients move to another director"
            help_text = f"in global_defs: lvs_sync_daemon {instance.interface or 'eth0'} {instance.name}"
            context.warning("shared-without-sync", message, instance, "active_active", help_text=help_text)


def _obstacle(instance: model.VrrpInstance) -> str:
    every = instance.all_addresses
    reasons = (
        ("an IPv6 address", any(":" in item.address for item in every)),
        ("an address on another interface", any(item.dev not in (None, instance.interface) for item in every)),
        ("a MAC address or interface of its own", instance.use_vmac or instance.use_ipvlan or instance.use_vmac_addr),
        ("priority 255, the owner of the addresses", effective.priority(instance) == 255),
        ("acquire, which directs all clients to the master", instance.acquire is not None),
        ("reset_connections, because no VIP moves", instance.reset_connections),
        ("send_from_vip, because the responses may reach another director", instance.send_from_vip),
        ("an instance without an interface", instance.interface is None),
        ("an instance without addresses", not every),
    )
    return next((reason for reason, applies in reasons if applies), "")


def shared_addresses_have_no_nat(context: RuleContext) -> None:
    """With NAT a server's answers must pass the director that has the connection, but they go to one gateway."""
    document = context.document
    shared = {
        item.address
        for instance in document.vrrp_instances
        if instance.active_active
        for item in instance.all_addresses
    }
    if not shared:
        return
    for server in document.virtual_servers:
        if shared.isdisjoint(service.address for service in list_services(document, server)):
            continue
        methods = {effective.forwarding(server, real).method for real in server.server_blocks}
        if "NAT" in methods:
            message = "all directors serve this address, and with NAT the responses would pass only one of them"
            context.error("shared-with-nat", message, server, "lvs_method", help_text="lvs_method DR or TUN")


RULES = (shared_addresses_can_be_served, shared_addresses_have_no_nat)
