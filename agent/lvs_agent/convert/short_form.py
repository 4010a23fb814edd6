# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rewrites a description in the short form where that fits, and keeps the other blocks as keywords. Pure.

A block fits if the short form can say all that it says. Whatever it leaves to keepalived's defaults gets the short
form's, except where that would change what clients or peers rely on. short_changes.py proves both.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial
from typing import Any, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf.findings import NOTE, Finding
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.directors import BY_DIRECTOR
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import has_nested_key

from . import short_changes
from .short_changes import ROUTERS, SERVICES, Block, Comparison
from .source import KEPT

_ADDRESS = re.compile(r"(?P<address>[\w.:]+)(?:/(?P<prefixlen>\d+))?(?: dev (?P<dev>\S+))?")
_PREFERENCES = ("priority", "directors")
"""With one of these in its own item, a VIP moves separately."""
_CHECKS_OF_HEALTH = ("TCP_CHECK", "HTTP_GET", "SSL_GET", "SMTP_CHECK", "DNS_CHECK", "UDP_CHECK", "PING_CHECK")
_USUAL_PORTS = {"http": 80, "https": 443, "dns": 53}
_PAGE_CHECKS = {"http": "HTTP_GET", "https": "SSL_GET"}
_TRACKED = {
    "process": re.compile(r"(?:\S*/)?(?:killall -0|pkill -0|pidof|pgrep(?: -x)?) (\w[\w.-]*)"),
    "unit": re.compile(r"(?:\S*/)?systemctl (?:-q |--quiet )?(?:is-active|status) (?:-q |--quiet )?(\w[\w.@-]*)"),
}


class _MisfitError(Exception):
    """The short form cannot say what a block says. The text is the reason."""


class _Item(NamedTuple):
    """A block that has been rewritten in the short form.

    key, number: its place in the description, such as virtual_servers[2]. addresses: an instance's items of `vip`.
    """

    key: str
    number: int
    keywords: Block
    addresses: Sequence[Block] = ()


def shorten(description: Block, nodes: Sequence[str], *, keepalived: bool) -> tuple[Block, list[Finding]]:
    """Return the new description, a note for each block that stays, and a warning for each change of behaviour.

    nodes: the names of the directors. keepalived: whether that will be their engine.
    """
    misfits: dict[tuple[str, int], str] = {}  # why a block stays in the long form, by its key and number
    items = []
    for key in (ROUTERS, SERVICES):
        for number, block in enumerate(_list_blocks(description, key)):
            try:
                if key == ROUTERS:
                    items.append(_Item(key, number, *_rewrite_router(block, description)))
                else:
                    items.append(_Item(key, number, _rewrite_service(block)))
            except _MisfitError as misfit:
                misfits[key, number] = str(misfit)
    compare = partial(_compare, description, nodes, keepalived=keepalived)
    comparison = compare(items)
    if comparison.objection:
        items = _select_fitting(compare, [], items, misfits)
        comparison = compare(items)
    notes = [
        _note(f"{short_changes.name_block(key, description[key][number])} stays in {key}: {reason}")
        for (key, number), reason in misfits.items()
    ]
    if not items:
        return description, [*notes, _note("nothing fits the short form, so this is the long form")]
    return comparison.short_form, [*notes, *_suggest_tracks(comparison.short_form), *comparison.changes]


def _compare(description: Block, nodes: Sequence[str], items: Sequence[_Item], *, keepalived: bool) -> Comparison:
    """Compare the description with the short form that has these items, if need be without the default redispatch.

    The sysctl that redispatch needs holds for all services, so one service can rule it out for all.
    """
    long_form = _reorder(description, items)
    comparison = short_changes.compare(long_form, _assemble(description, items), nodes, keepalived=keepalived)
    if "redispatch" not in comparison.objection:
        return comparison
    short_form = _assemble(description, [_without_redispatch(item) for item in items])
    return short_changes.compare(long_form, short_form, nodes, keepalived=keepalived)


def _select_fitting(
    compare: Callable[[list[_Item]], Comparison],
    accepted: list[_Item],
    candidates: list[_Item],
    misfits: dict[tuple[str, int], str],
) -> list[_Item]:
    """Return the accepted items and all candidates that raise no objection. Record the others in misfits.

    A comparison reads the whole file, so the candidates are bisected and not tried one by one.
    """
    objection = compare([*accepted, *candidates]).objection if candidates else ""
    if not objection:
        return [*accepted, *candidates]
    if len(candidates) == 1:
        misfits[candidates[0].key, candidates[0].number] = objection
        return accepted
    half = len(candidates) // 2
    accepted = _select_fitting(compare, accepted, candidates[:half], misfits)
    return _select_fitting(compare, accepted, candidates[half:], misfits)


def _without_redispatch(item: _Item) -> _Item:
    """Return a TCP service with `redispatch: false`, unless the user has written that keyword. Other items stay."""
    is_tcp = item.key == SERVICES and item.keywords["type"] != "udp" and item.keywords.get("protocol") != "UDP"
    keywords = {**item.keywords, "redispatch": item.keywords.get("redispatch", False)}
    return item._replace(keywords=keywords) if is_tcp else item


def _note(message: str, remedy: str = "") -> Finding:
    return Finding(NOTE, KEPT, message, remedy, path=short_changes.ROOT)


def _list_blocks(description: Block, key: str) -> list[Block]:
    blocks = description.get(key)
    return blocks if isinstance(blocks, list) else []


def _require_uniform(block: Block, *keywords: str) -> None:
    """Raise _MisfitError unless the block has each of these keywords, with the same value on all directors."""
    for keyword in keywords:
        if BY_DIRECTOR in block or has_nested_key(block.get(keyword), BY_DIRECTOR):
            raise _MisfitError(f"its {keyword} differs between the directors")
        if not block.get(keyword):
            raise _MisfitError(f"it has no {keyword}")


def _rewrite_router(router: Block, description: Block) -> tuple[Block, list[Block]]:
    """Return the keywords of an instance, and an item of `vip` for each of its addresses."""
    _require_uniform(router, "virtual_ipaddress", "virtual_router_id")
    if "interface" not in router:
        raise _MisfitError("it has no interface")
    has_other_instances = len(description[ROUTERS]) > 1
    if has_other_instances and router.keys().isdisjoint(_PREFERENCES):
        raise _MisfitError("without a priority it would move with the others; convert the files of all directors")
    addresses = [_rewrite_address(line) for line in router["virtual_ipaddress"]]
    if has_other_instances and len(addresses) > 1:
        raise _MisfitError("beside other instances, each of its addresses would repeat all its keywords")
    keywords = {keyword: value for keyword, value in router.items() if keyword != "virtual_ipaddress"}
    vips = {item["address"].partition("/")[0] for item in addresses}
    is_ipv4 = not any(":" in vip for vip in vips)
    if is_ipv4 and "authentication" not in router and description.get("global_defs", {}).get("vrrp_version") != 3:
        keywords.setdefault("version", 2)  # versions 2 and 3 ignore each other's adverts
    balanced_vips = {str(service.get("address")) for service in _list_blocks(description, SERVICES)}
    if not vips <= balanced_vips and router.keys().isdisjoint(("state", "preempt_delay")):
        keywords.setdefault("nopreempt", False)  # the short form would give a VIP without a service no failback
    return keywords, addresses


def _rewrite_address(line: str | Block) -> Block:
    """Return the item of `vip` for a line of virtual_ipaddress. Raises _MisfitError for any option but `dev`."""
    if isinstance(line, str):
        match = _ADDRESS.fullmatch(line)
        if not match:
            raise _MisfitError("an address in `vip` takes no options")
        line = match.groupdict()
    other_options = sorted(line.keys() - {"address", "prefixlen", "dev"})
    if other_options:
        raise _MisfitError(f"an address in `vip` takes no {', '.join(other_options)}")
    length = line.get("prefixlen")
    if length is None:  # the short form would take that of the director's network
        length = 128 if ":" in line["address"] else 32
    item = {"address": f"{line['address']}/{length}"}
    return {**item, "dev": line["dev"]} if line.get("dev") else item


def _rewrite_service(service: Block) -> Block:
    """Return the item of `services` for a virtual server. Checks that all real servers share go into the item."""
    if "fwmark" in service or "group" in service:
        raise _MisfitError("it has a firewall mark or a group in place of one address and port")
    _require_uniform(service, "address", "port", "protocol")
    if service["protocol"] not in ("TCP", "UDP") or "backup_real_servers" in service or "dns_pool" in service:
        raise _MisfitError("a type is for TCP or UDP, and one list of real_servers")
    servers = _list_blocks(service, "real_servers")
    # A service without servers is refused like a server without checks.
    first_checks, *other_servers_checks = [_list_checks(server, service) for server in servers or [{}]]
    checks_by_keyword = {keyword: dict(options) for keyword, options in first_checks}
    repeats_keyword = len(checks_by_keyword) < len(first_checks)
    shares_checks = not repeats_keyword and all(checks == first_checks for checks in other_servers_checks)
    type_name = _choose_type(service["protocol"], checks_by_keyword)
    item: Block = {"type": type_name, "vip": service["address"]}
    if service["port"] != _USUAL_PORTS.get(type_name):
        item["port"] = service["port"]
    if shares_checks:
        item.update(_rewrite_checks(type_name, checks_by_keyword, service))
    left_out = {"address", "port", "real_servers"}
    if type_name != "dns":  # the only type with two protocols
        left_out.add("protocol")
    item.update({keyword: value for keyword, value in service.items() if keyword not in left_out})
    _keep_balancing(item)
    item["real_servers"] = [_rewrite_server(server, service, keeps_checks=not shares_checks) for server in servers]
    return item


def _list_checks(server: Block, service: Block) -> list[tuple[str, Block]]:
    """Return the keyword and the options of each check of a real server.

    Raises _MisfitError if a check may ask for a role such as the primary: a type lets clients stay on a failed server.
    """
    if BY_DIRECTOR in server or any(BY_DIRECTOR in check for check in server.get("checks", ())):
        raise _MisfitError("its real servers or their checks differ between the directors")
    checks = [(keyword, options or {}) for check in server.get("checks", ()) for keyword, options in check.items()]
    if not checks:
        raise _MisfitError("a type would check a server that has no check")
    port = server.get("port") or service["port"]
    default_target = {"connect_ip": server.get("address"), "connect_port": port, "hosts": None}
    for keyword, options in checks:
        is_elsewhere = any(options.get(option, value) != value for option, value in default_target.items())
        if keyword not in _CHECKS_OF_HEALTH or is_elsewhere:
            check = f"{keyword} of another port or address" if keyword in _CHECKS_OF_HEALTH else keyword
            raise _MisfitError(f"its {check} may ask for a role, and a type lets clients stay on a server that fails")
    return checks


def _choose_type(protocol: str, checks: Mapping[str, Block]) -> str:
    """Return the `type` that suits a service's protocol and its checks, which are given by keyword."""
    if "DNS_CHECK" in checks:
        return "dns"
    if protocol == "UDP":
        return "udp"
    return next((type_name for type_name, keyword in _PAGE_CHECKS.items() if keyword in checks), "tcp")


def _rewrite_checks(type_name: str, checks: dict[str, Block], service: Block) -> Block:
    """Return the keys of an item of `services` for the checks that all its servers have. Changes `checks`."""
    keys: Block = {}
    type_check = "TCP_CHECK" if type_name == "tcp" else _PAGE_CHECKS.get(type_name, "")
    type_options = checks.get(type_check, {})
    urls = type_options.get("urls", ())
    has_one_plain_url = len(urls) == 1 and "path" in urls[0] and urls[0].keys() <= {"path", "status_code"}
    if has_one_plain_url:  # the item has keys of these names
        keys.update(urls[0])
        del type_options["urls"]
    if type_check == "SSL_GET" and has_nested_key(service, "virtualhost", "sni_name"):
        type_options.setdefault("enable_sni", False)  # the type would turn both on
        type_options.setdefault("reject_expired", False)
    for keyword, options in checks.items():
        is_implied_by_type = keyword == type_check and not options
        if not is_implied_by_type:
            keys[keyword] = options
    has_timeout = any("connect_timeout" in block for block in (service, *service["real_servers"]))
    if has_timeout and type_check != "TCP_CHECK" and service["protocol"] == "TCP":
        keys.setdefault("TCP_CHECK", False)  # the type's TCP_CHECK would not wait that long
    return keys


def _keep_balancing(item: Block) -> None:
    """Write keepalived's defaults into the item where the type's would change which server gets a client, or how."""
    scheduler = item.setdefault("lvs_sched", "wlc")
    method = item.get("lvs_method", "NAT")
    is_mapping_without_options = isinstance(method, dict) and list(method) == ["method"]
    item["lvs_method"] = method["method"] if is_mapping_without_options else method
    if item["lvs_method"] == "DR":  # the short form's default
        del item["lvs_method"]
    if item["type"] == "dns" and item["protocol"] == "UDP":
        item.setdefault("ops", False)
    if scheduler == "mh" and item.keys().isdisjoint(("mh_port", "sh_port", "flag_2")):
        item["mh_port"] = False
    if scheduler in ("sh", "dh"):  # they go on choosing a server with the weight 0, and then refuse the client
        item.setdefault("inhibit_on_failure", False)
    if any(keyword.startswith("quorum") for keyword in item):
        item.setdefault("fail_open", False)


def _rewrite_server(server: Block, service: Block, *, keeps_checks: bool) -> Block | str:
    """Return a real server without its default weight and the shared checks; only its address if that says all."""
    item = {keyword: value for keyword, value in server.items() if keyword != "checks" or keeps_checks}
    if item.get("weight") == service.get("weight", 1):
        del item["weight"]
    is_plain = item == {"address": server["address"], "port": service["port"]} and isinstance(server["address"], str)
    return str(server["address"]) if is_plain else item


def _list_remaining(description: Block, items: Sequence[_Item], key: str) -> list[Block]:
    """Return the blocks under a key of the description that none of the items replaces."""
    rewritten = {item.number for item in items if item.key == key}
    return [block for number, block in enumerate(_list_blocks(description, key)) if number not in rewritten]


def _reorder(description: Block, items: Sequence[_Item]) -> Block:
    """Return the description with its blocks in the order of the expansion: those of the short form come last."""
    reordered = dict(description)
    for key in {item.key for item in items}:
        moved = [description[key][item.number] for item in items if item.key == key]
        reordered[key] = [*_list_remaining(description, items, key), *moved]
    return reordered


def _assemble(description: Block, items: Sequence[_Item]) -> Block:
    """Return the description with these items in place of their blocks."""
    routers = [item for item in items if item.key == ROUTERS]
    has_one_instance = len(_list_blocks(description, ROUTERS)) == 1
    short_keys = _merge_routers(routers, has_one_instance=has_one_instance) if routers else {}
    vips = [address["address"].partition("/")[0] for router in routers for address in router.addresses]
    services = [dict(item.keywords) for item in items if item.key == SERVICES]
    for service in services:
        if vips == [service["vip"]]:  # the cluster's only VIP is the default
            del service["vip"]
    if services:
        short_keys["services"] = services
    long_keys = dict(description)
    for key in {item.key for item in items}:
        long_keys[key] = _list_remaining(description, items, key)
        if not long_keys[key]:
            del long_keys[key]
    return {**short_keys, **long_keys}


def _merge_routers(routers: Sequence[_Item], *, has_one_instance: bool) -> Block:
    """Return the key `vip` for these instances, and beside it the keywords that all of them have."""
    shared = {}
    for keyword, value in routers[0].keywords.items():
        must_stay_in_item = keyword in _PREFERENCES and not has_one_instance
        if not must_stay_in_item and all(router.keywords.get(keyword) == value for router in routers):
            shared[keyword] = value
    vips: list[Any] = []
    for router in routers:
        unshared = {keyword: value for keyword, value in router.keywords.items() if keyword not in shared}
        for address in router.addresses:
            item = {**address, **unshared}
            vips.append(item["address"] if len(item) == 1 else item)
    return {"vip": vips[0] if len(vips) == 1 else vips, **shared}


def _suggest_tracks(short_form: Block) -> Iterator[Finding]:
    """Yield a note with the `track` that could replace each script that only tests a process or a unit.

    A `track` is another check with other timers, so the user has to choose it.
    """
    if "track_script" not in short_form:
        return
    for script in _list_blocks(short_form, "vrrp_scripts"):
        command = script.get("script")
        text = " ".join(map(str, command.get("argv", ()))) if isinstance(command, dict) else str(command)
        for key, pattern in _TRACKED.items():
            if match := pattern.fullmatch(text.removesuffix(" --quiet")):
                remedy = f"to replace it and its line in track_script, write `track: {{{key}: {match[1]}}}`"
                yield _note(f"vrrp_script {script.get('name')} stays as it is, with its timers and its weight", remedy)
