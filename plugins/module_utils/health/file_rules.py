# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules for a valid file that may still lose its clients. Plays, `lvs-agent check` and `doctor` share them; pure."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from ipaddress import ip_address
from typing import TYPE_CHECKING

from ..conf.model import effective
from ..conf.model.services import list_services
from ..network import normalise_address
from ..problems.finding import Finding, lower_to_warning, make_finding

if TYPE_CHECKING:
    from ..conf import model

_IPVS_PRIORITY = 99  # of its hook in the input chain (ip_vs_core.c)


def check_file(document: model.Document) -> list[Finding]:
    """Apply the rules that need nothing but the file."""
    return [*_check_holders(document), *check_accept_mode(document)]


def _list_served(document: model.Document) -> list[str]:
    addresses = (server.find_address() for server in document.virtual_servers)
    return list(dict.fromkeys(normalise_address(address) for address in addresses if address))


def _check_holders(document: model.Document) -> Iterator[Finding]:
    held = set(map(normalise_address, document.list_vips()))
    if not held:
        return
    cause = (
        "this address has a virtual_server but is in no vrrp_instance: no host answers for it,"
        " unless it is set up elsewhere"
    )
    remedy = f"the instances have {', '.join(sorted(held))}"
    for address in _list_served(document):
        if address not in held:
            yield lower_to_warning(make_finding("no-holder", address, cause, remedy))


def check_accept_mode(document: model.Document) -> Iterator[Finding]:
    """Report VIPs whose packets the master drops. A router that says no_accept means it, unless it has a service."""
    dropping = [instance for instance in document.vrrp_instances if not effective.accept(document, instance)]
    if not dropping:
        return
    services = (service for server in document.virtual_servers for service in list_services(document, server))
    served = {normalise_address(service.address) for service in services if service.address}
    is_ipvs_first = (effective.global_defs(document).nftables_priority or 0) > _IPVS_PRIORITY
    for instance in dropping:
        vips = [normalise_address(item.address) for item in instance.all_addresses]
        lost = [vip for vip in vips if vip in served]
        if not vips or (lost and is_ipvs_first):
            continue
        keyword = "no_accept" if instance.no_accept else "strict_mode" if instance.strict_mode else "vrrp_strict"
        cause = f"with {keyword}, the master of vrrp_instance {instance.name} drops every packet to {(lost or vips)[0]}"
        if lost:
            yield make_finding("vip-dropped", instance.name, f"{cause}, which has a service", f"remove {keyword}")
        elif not instance.no_accept:
            remedy = f"remove {keyword}; if the VIP is only a gateway, write no_accept in the instance"
            yield lower_to_warning(make_finding("vip-dropped", instance.name, cause, remedy))


def list_local_methods(document: model.Document, own: Collection[str]) -> set[str]:
    """Return the methods by which another director with this file sends clients to this host. own: its addresses."""
    held = set(map(normalise_address, document.list_vips()))
    reachable = {address for address in own if address not in held and not ip_address(address).is_loopback}
    methods: set[str] = set()
    for server in document.virtual_servers:
        address = server.find_address()
        if server.snat or not held or (address and normalise_address(address) not in held):
            continue
        local = [real for real in server.all_servers if normalise_address(real.address) in reachable]
        if len(local) < len(server.all_servers):  # else each director lists only itself
            methods.update(effective.forwarding(server, real).method for real in local)
    return methods


def check_local_node(document: model.Document, methods: Collection[str], *, is_automatic: bool) -> Iterator[Finding]:
    """Report a director that cannot be a real server by these methods.

    is_automatic: the agent turns backup_only on and off. With keepalived, and after a play, it is always on.
    """
    daemon = effective.sync_daemon(document)
    is_shared = any(instance.active_active for instance in document.vrrp_instances)
    if "NAT" in methods:
        cause = "a director cannot be a real server by NAT: as a backup it would send responses that bypass the master"
        yield make_finding("local-node-nat", "", cause)
    elif is_automatic:
        if is_shared:
            cause = "with active_active, a director that is a real server schedules again what another has sent it"
            yield make_finding("local-node-loop", "", cause, "remove active_active, or use other real servers")
    elif daemon is None:
        cause = (
            "a director that is a real server needs lvs_sync_daemon: only then does the kernel keep a backup"
            " from forwarding what the master has sent it (net.ipv4.vs.backup_only)"
        )
        yield make_finding("local-node-loop", "", cause, "global_defs: {lvs_sync_daemon: INTERFACE INSTANCE}")
    elif daemon.instance is None or is_shared:
        cause = (
            "a director that is a real server forwards nothing while its backup sync daemon runs"
            " (net.ipv4.vs.backup_only), and here it would always run"
        )
        yield make_finding("local-node-both-daemons", "", cause)
