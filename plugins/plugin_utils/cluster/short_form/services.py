# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Expands the items of `services` into virtual servers; pure."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.shorthand import CHECKS
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import format_name, is_nested, shape_of
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.long_form import list_blocks
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.networks import list_vips, parse_vip
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import (
    checks,
    connections,
    hints,
    keys,
    precedence,
    primaries,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import (
    Reading,
    is_on,
    list_items,
    list_keywords,
    respell,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.service_types import (
    HASHED_CONNECTIONS,
    ONE_PRIMARY,
    TYPES,
    ServiceType,
    read_type,
)

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.networks import Address
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block

_OF_HASH = ("mh_port", "mh_fallback")
_OF_EQUAL_SERVERS = (
    "floor",
    "fail_open",
    "inhibit_on_failure",
    "redispatch",
    "bad_response_grace",
    "max_delay_loop",
    "check_first",
    "drain_timeout",
)
"""These would let a server that is not the primary get or keep clients."""
_ONLY_FOR = {
    "UDP": ("ops",),
    "TCP": ("TCP_CHECK", "sloppy_tcp", "redispatch", "reset_connections", "inhibit_on_failure"),
}
"""In a type with both protocols, these keywords go to only one of them."""


class Service(NamedTuple):
    """An item of `services`, for one port of its list."""

    kind: ServiceType
    written: Block
    path: str
    heads: list[tuple[Block, str]]
    """The key `address` of each of its virtual servers, with the place that it comes from."""
    has_one_primary: bool


def read_services(reading: Reading, value: object, vips: Sequence[str]) -> list[Service]:
    """Return the items of `services` whose type is known. vips: the addresses of an item that names none."""
    items = list_items(value, f"{reading.root}.services")
    return [service for written, path in items for service in _read_item(reading, written, path, vips)]


def _read_item(reading: Reading, written: object, path: str, vips: Sequence[str]) -> list[Service]:
    if not isinstance(written, dict):
        remedy = "write a mapping such as {type: http, real_servers: web}"
        reading.refuse("bad-value", path, f"{shape_of(written)} does not belong here", remedy)
        return []
    if _is_by_name(written):
        remedy = "write a list, in which each service begins with `- type: ...`. Its name can be `snmp_name`"
        reading.refuse("bad-value", path, "a list is expected here, not a mapping with names as keys", remedy)
        return []
    if isinstance(written.get("port"), list) and written["port"] and not any(map(is_nested, written["port"])):
        return [one for port in written["port"] for one in _read_item(reading, {**written, "port": port}, path, vips)]
    hints.check_keys(reading, written, path, keys.OF_SERVICE, [*list_keywords(model.VirtualServer), *CHECKS])
    kind = read_type(reading, written, path)
    if kind is None:
        return []
    _require_values(reading, kind, written, path)
    has_one_primary = primaries.has_one_primary(kind, written, has_keepalived=reading.has_keepalived)
    return [Service(kind, written, path, _list_addresses(reading, written, path, vips), has_one_primary)]


def find_balanced(
    services: Sequence[Service], config: Block, vips: Sequence[Address], having: str = ""
) -> set[Address]:
    """Return the VIPs that have a service, or a virtual server of the long form. having: only those with this keyword.

    A firewall mark, a range, or an address that is no instance's may depend on any of the VIPs, so all count then.
    """
    blocks = [{**service.written, **head} for service in services for head, _origin in service.heads]
    blocks = [
        block for block in (*blocks, *list_blocks(config, "virtual_server")) if not having or is_on(block.get(having))
    ]
    groups = {str(group.get("name")): group.get("members") for group in list_blocks(config, "virtual_server_group")}
    members = [member for block in blocks for member in habits.as_list(groups.get(str(block.get("group"))) or block)]
    texts = {str(member.get("address") if isinstance(member, dict) else member) for member in members}
    addresses = {parse_vip(habits.split_endpoint(text)[0]) for text in texts}
    of_long_form = {vip for instance in list_blocks(config, "vrrp_instance") for vip in list_vips(instance)}
    are_all_known = addresses <= {*vips, *of_long_form}
    return {vip for vip in vips if vip in addresses or not are_all_known}


def add_service(reading: Reading, config: Block, service: Service, method: str) -> None:
    """Add a virtual server for each VIP and protocol of a service. method: the cluster's default of lvs_method."""
    kind, written, path = service.kind, service.written, service.path
    protocols = list(kind.keywords)
    if "protocol" in written:
        chosen = str(written["protocol"]).upper()
        protocols = [chosen if chosen in protocols else protocols[0]]
    for head, origin in service.heads:
        for protocol in protocols:
            own = _select_keywords(written, [other for other in protocols if other != protocol])
            values = respell(own, model.VirtualServer)
            defaults = {**head, **_list_defaults(reading, kind, protocol, written, method)}
            if service.has_one_primary:
                _follow_one_primary(defaults, protocol)
                defaults.update(primaries.limit_wrong_replies(written, "connect_timeout"))
            if defaults["lvs_sched"] == "wlc" and _uses_hash(config, values, has_keepalived=reading.has_keepalived):
                defaults.update(HASHED_CONNECTIONS)
            precedence.yield_to_keywords(defaults, values)
            _adapt_defaults(defaults, values, has_keepalived=reading.has_keepalived)
            precedence.warn_of_defaults(reading, defaults, values, path)
            block = checks.merge_keywords(defaults, own, model.VirtualServer)
            long_path = reading.append_block(config, "virtual_server", block, path)
            for word in defaults.keys() - own.keys() - set(CHECKS):
                reading.places[f"{long_path}.{word}"] = origin if word == "address" else path
            checks.note_places(reading, written, path, long_path)


def _is_by_name(written: Block) -> bool:
    return bool(written) and all(isinstance(part, dict) and "type" in part for part in written.values())


def _require_values(reading: Reading, kind: ServiceType, written: Block, path: str) -> None:
    for key in ("port", "vip"):
        if remedy := habits.advise_on_several(written.get(key)):
            reading.refuse("bad-value", f"{path}.{key}", "this is a single string, not a list", remedy)
    if kind.port is None and written.keys().isdisjoint(("port", "ports", "fwmark", "group")):
        remedy = "add the port that clients connect to"
        reading.refuse("missing-keyword", f"{path}.port", "this type has no default port", remedy)
    has_chosen_checks = not written.keys().isdisjoint(("TCP_CHECK", "checks"))
    if kind is TYPES["tcp"] and str(written.get("protocol")).upper() == "UDP" and not has_chosen_checks:
        remedy = "write `type: udp` without `protocol`. If the servers also listen on TCP, add `TCP_CHECK: {}` instead"
        reading.refuse("bad-value", f"{path}.protocol", "the type tcp would check these servers by TCP", remedy)
    if re.fullmatch("[0-9]+-[0-9]+", str(written.get("port"))):
        reading.refuse("bad-value", f"{path}.port", "this is a range", f"write `ports: [{written['port']}]`")
    if not any(written.get(key) for key in ("real_servers", "real_server", "dns_pool")):
        remedy = "add the name of a group of the inventory, or a list of hosts or addresses"
        reading.refuse("missing-keyword", f"{path}.real_servers", "the service has no servers", remedy)


def _list_addresses(reading: Reading, written: Block, path: str, vips: Sequence[str]) -> list[tuple[Block, str]]:
    """Return the key `address` of each virtual server, with the place that it comes from."""
    if "vip" in written and "address" in written:
        reading.refuse("duplicate-keyword", f"{path}.address", "vip is set as well", "keep one of them")
    if "address" in written or "group" in written or ("fwmark" in written and "ports" not in written):
        return [({}, path)]
    addresses = list_items(written["vip"], f"{path}.vip") if "vip" in written else [(vip, path) for vip in vips]
    if not addresses and not reading.findings:
        remedy = "add `vip: ADDRESS` beside `services`"
        reading.refuse("missing-keyword", path, "the service has no address", remedy)
    return [({"address": format_name(address).partition("/")[0]}, origin) for address, origin in addresses]


def _select_keywords(written: Block, other_protocols: Sequence[str]) -> Block:
    left_out = keys.OF_SERVICE.keys() - {"port"}
    for protocol in other_protocols:
        left_out.update(_ONLY_FOR[protocol])
    return {key: value for key, value in written.items() if key not in left_out}


def _list_defaults(reading: Reading, kind: ServiceType, protocol: str, written: Block, method: str) -> Block:
    defaults: Block = {"protocol": protocol, "lvs_method": method, **kind.keywords[protocol]}
    # The check of DNS uses UDP, which the servers of a service for TCP alone may lack.
    if protocol == next(iter(kind.keywords)) or "protocol" not in written or "query" in written:
        application_check = kind.make_checks(written)
        defaults.update(application_check)
        if kind.is_resolver and not reading.has_keepalived:
            defaults.update(checks.make_upstream_check(application_check, written, checks.UPSTREAM_TIMERS))
    if "TCP_CHECK" in defaults and not reading.has_keepalived:
        defaults["TCP_CHECK"] = {**defaults["TCP_CHECK"], **checks.make_host_check(written.get("port"))}
    if _keeps_last_primary(kind, written):
        defaults["floor"] = 1
    if written.keys().isdisjoint(("ports", "fwmark", "group")):
        return {"port": kind.port, **defaults}
    # The servers of several ports are listed without one, so their checks need it.
    ports = [int(number) for number in re.findall("[0-9]+", str(written.get("ports")))]
    port = kind.port if kind.port in ports or not ports else ports[0]
    return checks.set_port(defaults, port) if port else defaults


def _follow_one_primary(defaults: Block, protocol: str) -> None:
    """Change the defaults of any type into those of a database."""
    for word in _OF_EQUAL_SERVERS:
        defaults.pop(word, None)
    defaults.update(ONE_PRIMARY if protocol == "TCP" else {"alpha": True}, one_primary=True)


def _keeps_last_primary(kind: ServiceType, written: Block) -> bool:
    """A full database refuses the check too. After a reset of its clients, their dead sessions would keep it full.

    The verdict of Patroni or of another check may fence a primary, so it always counts.
    """
    others = written.keys() & {*CHECKS, "sorry_server", "fail_open"} - {kind.check, "TCP_CHECK", "PING_CHECK"}
    is_checked_first = is_on(written.get("alpha", True))
    return kind.needs_login and is_checked_first and not others and not is_on(written.get("patroni"))


def _uses_hash(config: Block, values: Block, *, has_keepalived: bool) -> bool:
    """Return whether a TCP service gets mh: because its keywords ask for it, or because only a hash saves connections.

    Even `mh_port: false` asks for it, since that keeps each client address on one server.
    """
    if is_on(values.get("lvs_sched")):
        return values["lvs_sched"] in ("mh", "fo")  # of the keywords of the hash, fo keeps sloppy_tcp
    # keepalived does not limit a server that hangs. With snat or dns_pool, a hash would not save a connection.
    if has_keepalived or is_on(values.get("snat")) or is_on(values.get("dns_pool")):
        return False
    if not values.keys().isdisjoint(precedence.HASH_FLAGS) or is_on(values.get("sloppy_tcp")):
        return True
    return connections.needs_hash(config) and not is_on(values.get("agent_check"))


def _adapt_defaults(defaults: Block, values: Block, *, has_keepalived: bool) -> None:
    """Change the defaults that would do harm beside the user's keywords, or with keepalived."""
    chosen = {word: value for word, value in values.items() if is_on(value)}
    unfit: list[str] = []
    if "snat" in chosen:
        defaults["lvs_method"] = "NAT"
    if str(chosen.get("lvs_method", defaults["lvs_method"])).upper() == "NAT":
        unfit.append("ops")  # the response needs the entry of its query
    if has_keepalived:
        unfit += ["fail_open", "sloppy_tcp", "bad_response_grace", "max_delay_loop", "check_first", "drain_timeout"]
        checks.drop_agent_options(defaults)
    scheduler = chosen.get("lvs_sched", defaults["lvs_sched"])
    if scheduler != "mh":
        unfit += _OF_HASH
    if scheduler != "fo":
        unfit.append("weight")
    if scheduler not in ("mh", "fo"):
        unfit.append("sloppy_tcp")
    if scheduler != "wlc" or "delay_loop" in chosen:
        unfit.append("max_delay_loop")  # only wlc avoids a server that hangs before its check has noticed
    if "persistence_timeout" in chosen:
        unfit.append("mh_port")
    if "reset_connections" in chosen:
        unfit += ["inhibit_on_failure", "bad_response_grace", "drain_timeout"]
    if "sorry_server" in chosen or chosen.get("floor", "0%") != "0%":
        unfit.append("fail_open")
    for word in unfit:
        defaults.pop(word, None)
