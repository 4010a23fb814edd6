# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Rules for `snat` and `ports`, the keywords from which the role director writes rules for nftables."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ...network import normalise_address
from ..model import effective
from ..model.services import list_services
from .lvs import name

if TYPE_CHECKING:
    from .. import model
    from .context import RuleContext

_PORTS_WORDS = ("ports", "ports_address", "ports_protocol")
Claim = tuple[str, str, int, int]
"""An address, a protocol, and the first and the last port."""


def ports_are_complete(context: RuleContext) -> None:
    """The rule for a mark needs the mark, an address of its family, a protocol and ports."""
    for server in context.document.virtual_servers:
        word = next((one for one in _PORTS_WORDS if getattr(server, one)), "")
        if not word:
            continue
        missing = [one for one in _PORTS_WORDS if not getattr(server, one) and context.lacks(server, one)]
        family = "inet6" if ":" in (server.ports_address or "") else "inet"
        if server.fwmark is None:
            help_text = "these keywords belong to a service with a firewall mark instead of an address and a port"
            context.error("ports-incomplete", f"{word} needs a firewall mark", server, word, help_text=help_text)
        elif missing:
            help_text = f"the rule that sets the firewall mark needs {', '.join(_PORTS_WORDS)}"
            context.error("ports-incomplete", f"{missing[0]} is missing", server, word, help_text=help_text)
        elif server.ports_address and server.ip_family != family:
            message = f"{server.ports_address} needs ip_family {family}"
            context.error("ports-incomplete", message, server, "ports_address")
        elif effective.global_defs(context.document).announce_table is not None:
            message = "the address of a firewall mark is not announced to routers"
            help_text = "list the ports in a virtual_server_group"
            context.error("ports-announced", message, server, word, help_text=help_text)


def ports_have_one_service(context: RuleContext) -> None:
    """IPVS looks for a mark before it looks for address and port, so the mark would take another service's clients."""
    marked = [server for server in context.document.virtual_servers if server.ports and server.ports_address]
    claims = [(one, _list_claims(context, one)) for one in context.document.virtual_servers] if marked else []
    for server in marked:
        own = _list_claims(context, server)
        for other, theirs in claims:
            if other is server:
                continue
            marks = [(service.fwmark, service.family) for service in list_services(context.document, other)]
            if (server.fwmark, effective.mark_family(server)) in marks:
                message = f"another virtual_server has the mark {server.fwmark} too"
                help_text = "give one of them another firewall mark"
                context.error("mark-shared", message, server, "ports", help_text=help_text)
            for port in find_common_ports(own, theirs)[:1]:
                message = f"port {port} of {server.ports_address} belongs to virtual_server {name(other)} too"
                help_text = "remove it from one of them; a range can be split"
                context.error("ports-overlap", message, server, "ports", help_text=help_text)


def find_common_ports(own: list[Claim], theirs: list[Claim]) -> list[int]:
    """The first port of each overlap."""
    pairs = ((one, other) for one in own for other in theirs if one[:2] == other[:2])
    return [max(one[2], other[2]) for one, other in pairs if one[2] <= other[3] and other[2] <= one[3]]


def list_port_claims(server: model.VirtualServer) -> list[Claim]:
    """What the `ports` of a service take."""
    address, protocol = normalise_address(server.ports_address or ""), server.ports_protocol or ""
    return [(address, protocol, first, last) for first, last in server.list_port_ranges()]


def _list_claims(context: RuleContext, server: model.VirtualServer) -> list[Claim]:
    """A service on all ports claims none, because it gets only what the others leave."""
    services = (service for service in list_services(context.document, server) if service.port)
    plain = [(normalise_address(each.address), each.protocol, each.port, each.port) for each in services]
    return [*plain, *list_port_claims(server)]


def snat_can_work(context: RuleContext) -> None:
    """IPVS hands a connection to the NAT of netfilter only with the method NAT, and not with one packet scheduling."""
    for server in context.document.virtual_servers:
        if server.snat_address and not server.snat:
            context.error("snat-obstacle", "snat_address needs snat", server, "snat_address", help_text="add snat")
        if not server.snat:
            continue
        for method in sorted(_list_methods(server) - {"NAT"})[:1]:
            help_text = "use lvs_method NAT for all servers of this service"
            context.error("snat-obstacle", f"snat does not work with {method}", server, "snat", help_text=help_text)
        if server.ops:
            context.error("snat-obstacle", "snat does not work with ops", server, "ops", help_text="remove ops")
        reason = _find_source_obstacle(context, server) if server.snat_address else ""
        if reason:
            message = f"the real servers' responses to {server.snat_address} would be lost: {reason}"
            help_text = "use an address of the service's vrrp_instance that no DR or TUN service has, or none"
            context.error("snat-address", message, server, "snat_address", help_text=help_text)


def _find_source_obstacle(context: RuleContext, server: model.VirtualServer) -> str:
    source, document = normalise_address(server.snat_address or ""), context.document
    if any((":" in real.address) != (":" in source) for real in server.server_blocks):
        return "they have another address family"
    holders = {
        normalise_address(item.address): instance.name
        for instance in document.vrrp_instances
        for item in instance.all_addresses
    }
    if source not in holders:
        return "no vrrp_instance has it"
    groups = [group.group or () for group in document.vrrp_sync_groups if holders[source] in (group.group or ())]
    together = {holders[source], *(one for group in groups for one in group)}
    if any(holders.get(one, holders[source]) not in together for one in _list_addresses(context, server)):
        return "it does not move with the address of the service"
    direct = (other for other in document.virtual_servers if _list_methods(other) - {"NAT"})
    if any(source in _list_addresses(context, other) for other in direct):
        return "the servers of a DR or TUN service have it themselves"
    return ""


def _list_addresses(context: RuleContext, server: model.VirtualServer) -> list[str]:
    return [normalise_address(each.address) for each in list_services(context.document, server) if each.address]


def _list_methods(server: model.VirtualServer) -> set[str]:
    methods = {effective.forwarding(server, real).method for real in server.server_blocks}
    return methods | ({effective.sorry_forwarding(server).method} if server.sorry_server else set())


RULES = (ports_are_complete, ports_have_one_service, snat_can_work)
