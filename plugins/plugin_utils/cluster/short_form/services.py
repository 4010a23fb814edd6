# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the items of `services`, and adds their virtual servers, with the keywords of service_defaults.py; pure.

`written` is such an item as the user wrote it, and `config` is the long form that is being built.
"""

from __future__ import annotations

import itertools
import re
from collections.abc import Sequence
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.shorthand import CHECKS
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import format_name, is_nested, shape_of
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.long_form import list_blocks
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.networks import list_vips, parse_vip
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import (
    checks,
    hints,
    keys,
    primaries,
    service_defaults,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import (
    Context,
    has_any,
    list_keywords,
    list_with_paths,
    normalize_keys,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.service_types import (
    TYPES,
    Service,
    ServiceType,
    read_type,
)

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.networks import Address
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block

_ONLY_FOR = {
    "UDP": ("ops",),
    "TCP": ("TCP_CHECK", "sloppy_tcp", "redispatch", "reset_connections", "inhibit_on_failure"),
}
"""In a type with both protocols, these keywords go to only one of them."""


def read_services(context: Context, value: object, vips: Sequence[str]) -> list[Service]:
    """Return a service for each valid item of `services` and each of its ports. vips: for an item that names none."""
    items = list_with_paths(value, f"{context.root}.services")
    return [service for written, path in items for service in _read_item(context, written, path, vips)]


def _read_item(context: Context, written: object, path: str, vips: Sequence[str]) -> list[Service]:
    """Return a service for each port of one item, or none if the item has no known type."""
    if not isinstance(written, dict):
        remedy = "write a mapping such as {type: http, real_servers: web}"
        context.refuse("bad-value", path, f"{shape_of(written)} does not belong here", remedy)
        return []
    if _maps_names_to_services(written):
        remedy = "write a list, in which each service begins with `- type: ...`. Its name can be `snmp_name`"
        context.refuse("bad-value", path, "a list is expected here, not a mapping with names as keys", remedy)
        return []
    ports = written["port"] if isinstance(written.get("port"), list) else []
    if ports and not any(map(is_nested, ports)):  # read the item again for each single port
        return [service for port in ports for service in _read_item(context, {**written, "port": port}, path, vips)]
    hints.check_keys(context, written, path, keys.OF_SERVICE, [*list_keywords(model.VirtualServer), *CHECKS])
    service_type = read_type(context, written, path)
    if service_type is None:
        return []
    _require_values(context, service_type, written, path)
    has_one_primary = primaries.has_one_primary(service_type, written, has_keepalived=context.has_keepalived)
    return [Service(service_type, written, path, _list_addresses(context, written, path, vips), has_one_primary)]


def list_virtual_servers(services: Sequence[Service], config: Block) -> list[Block]:
    """Return what the user has written for each virtual server of either form, with its address."""
    blocks = [{**service.written, **address} for service in services for address, _path in service.addresses]
    return [*blocks, *list_blocks(config, "virtual_server")]


def find_used_vips(virtual_servers: Sequence[Block], config: Block, vips: Sequence[Address]) -> set[Address]:
    """Return those of the VIPs that these virtual servers use.

    A firewall mark, a range, or an address that no instance has may depend on any of the VIPs, so all count then.
    """
    groups = {str(group.get("name")): group.get("members") for group in list_blocks(config, "virtual_server_group")}
    used_addresses = set()
    for server in virtual_servers:
        group_members = groups.get(str(server.get("group")))
        for endpoint in habits.as_list(group_members or server):
            text = str(endpoint.get("address") if isinstance(endpoint, dict) else endpoint)
            address, _port = habits.split_endpoint(text)
            used_addresses.add(parse_vip(address))  # None for a mark or a range
    long_form_vips = {vip for instance in list_blocks(config, "vrrp_instance") for vip in list_vips(instance)}
    uses_only_vips = used_addresses <= {*vips, *long_form_vips}
    return {vip for vip in vips if vip in used_addresses} if uses_only_vips else set(vips)


def add_service(context: Context, config: Block, service: Service, *, default_method: str) -> None:
    """Add a virtual server for each VIP and protocol of a service. default_method: the cluster's lvs_method."""
    protocols = _list_protocols(service)
    for (address, address_path), protocol in itertools.product(service.addresses, protocols):
        keywords = _select_keywords(service.written, [other for other in protocols if other != protocol])
        canonical = normalize_keys(keywords, model.VirtualServer)
        chosen = service_defaults.choose(context, config, service, canonical, protocol=protocol, method=default_method)
        defaults = {**address, **chosen}
        block = checks.merge_keywords(defaults, keywords, model.VirtualServer)
        long_path = context.append_block(config, "virtual_server", block, service.path)
        # The user has not written the defaults, so a finding about one of them names the item or its VIP.
        for keyword in defaults.keys() - keywords.keys() - set(CHECKS):
            context.short_paths[f"{long_path}.{keyword}"] = address_path if keyword == "address" else service.path
        checks.note_short_paths(context, service.written, service.path, long_path)


def _list_protocols(service: Service) -> list[str]:
    """Return the protocols whose defaults a service gets: all of its type's, or one if the user has named one."""
    type_protocols = list(service.type.keywords)
    if "protocol" not in service.written:
        return type_protocols
    named = str(service.written["protocol"]).upper()
    return [named if named in type_protocols else type_protocols[0]]


def _maps_names_to_services(written: Block) -> bool:
    """Return whether this is a mapping from names to services, rather than one service."""
    return bool(written) and all(isinstance(part, dict) and "type" in part for part in written.values())


def _require_values(context: Context, service_type: ServiceType, written: Block, path: str) -> None:
    """Refuse a service whose port, VIP, protocol or servers are missing or cannot work."""
    for key in ("port", "vip"):
        if remedy := habits.advise_on_several(written.get(key)):
            context.refuse("bad-value", f"{path}.{key}", "this is a single string, not a list", remedy)
    if service_type.port is None and not has_any(written, "port", "ports", "fwmark", "group"):
        remedy = "add the port that clients connect to"
        context.refuse("missing-keyword", f"{path}.port", "this type has no default port", remedy)
    is_udp_as_tcp = service_type is TYPES["tcp"] and str(written.get("protocol")).upper() == "UDP"
    if is_udp_as_tcp and not has_any(written, "TCP_CHECK", "checks"):
        remedy = "write `type: udp` without `protocol`. If the servers also listen on TCP, add `TCP_CHECK: {}` instead"
        context.refuse("bad-value", f"{path}.protocol", "the type tcp would check these servers by TCP", remedy)
    if re.fullmatch("[0-9]+-[0-9]+", str(written.get("port"))):
        context.refuse("bad-value", f"{path}.port", "this is a range", f"write `ports: [{written['port']}]`")
    if not any(written.get(key) for key in ("real_servers", "real_server", "dns_pool")):
        remedy = "add the name of a group of the inventory, or a list of hosts or addresses"
        context.refuse("missing-keyword", f"{path}.real_servers", "the service has no servers", remedy)


def _list_addresses(context: Context, written: Block, path: str, vips: Sequence[str]) -> list[tuple[Block, str]]:
    """Return {"address": VIP} for each VIP of a service, with the path at which the user wrote that VIP.

    An item with `address`, `group` or only a firewall mark says itself where it listens, and gets one empty mapping.
    """
    if "vip" in written and "address" in written:
        context.refuse("duplicate-keyword", f"{path}.address", "vip is set as well", "keep one of them")
    is_plain_mark = "fwmark" in written and "ports" not in written
    if is_plain_mark or has_any(written, "address", "group"):
        return [({}, path)]
    addresses = list_with_paths(written["vip"], f"{path}.vip") if "vip" in written else [(vip, path) for vip in vips]
    if not addresses and not context.errors:
        remedy = "add `vip: ADDRESS` beside `services`"
        context.refuse("missing-keyword", path, "the service has no address", remedy)
    return [({"address": format_name(address).partition("/")[0]}, origin) for address, origin in addresses]


def _select_keywords(written: Block, other_protocols: Sequence[str]) -> Block:
    """Return the user's keywords of virtual_server, without those that only the service's other protocols get."""
    left_out = keys.OF_SERVICE.keys() - {"port"}
    for protocol in other_protocols:
        left_out.update(_ONLY_FOR[protocol])
    return {key: value for key, value in written.items() if key not in left_out}
