# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rewrites a description in the short form where that fits, and keeps the other blocks as keywords. Pure.

A block fits if the short form can say all that it says. Whatever it leaves to keepalived's defaults gets the short
form's, except where that would change what clients or peers rely on. short_changes.py proves both.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf.findings import NOTE, Finding
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.directors import BY_DIRECTOR
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import has_key

from . import short_changes
from .short_changes import ROUTERS, SERVICES, Block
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
    """A block in the short form. key, number: its place in the description. addresses: the items of `vip`."""

    key: str
    number: int
    keywords: Block
    addresses: Sequence[Block] = ()


def shorten(description: Block, nodes: Sequence[str], *, keepalived: bool) -> tuple[Block, list[Finding]]:
    """Return the new description, a note for each block that stays, and a warning for each change of behaviour."""
    reasons: dict[tuple[str, int], str] = {}
    items = []
    for key, rewrite in ((ROUTERS, _rewrite_router), (SERVICES, _rewrite_service)):
        for number, block in enumerate(_list_blocks(description, key)):
            try:
                items.append(_Item(key, number, *rewrite(block, description)))
            except _MisfitError as misfit:
                reasons[key, number] = str(misfit)

    def compare(chosen: Sequence[_Item]) -> short_changes.Comparison:
        """Compare, if need be without redispatch: its sysctl holds for all services, so one may rule it out."""
        long_form = _reorder(description, chosen)
        for variant in (chosen, [_without_redispatch(item) for item in chosen]):
            result = short_changes.compare(long_form, _assemble(description, variant), nodes, keepalived=keepalived)
            if "redispatch" not in result.objection:
                break
        return result

    def select_fitting(chosen: list[_Item], candidates: list[_Item]) -> list[_Item]:
        """Add as many candidates as fit. A comparison reads the whole file, so they are tried by halves."""
        objection = compare([*chosen, *candidates]).objection if candidates else ""
        if not objection:
            return [*chosen, *candidates]
        if len(candidates) == 1:
            reasons[candidates[0].key, candidates[0].number] = objection
            return chosen
        half = len(candidates) // 2
        return select_fitting(select_fitting(chosen, candidates[:half]), candidates[half:])

    comparison = compare(items)
    if comparison.objection:
        items = select_fitting([], items)
        comparison = compare(items)
    notes = [
        _note(f"{short_changes.name_block(key, description[key][number])} stays in {key}: {reason}")
        for (key, number), reason in reasons.items()
    ]
    if not items:
        return description, [*notes, _note("nothing fits the short form, so this is the long form")]
    return comparison.short_form, [*notes, *_suggest_tracks(comparison.short_form), *comparison.changes]


def _without_redispatch(item: _Item) -> _Item:
    is_tcp = item.key == SERVICES and item.keywords["type"] != "udp" and item.keywords.get("protocol") != "UDP"
    keywords = {**item.keywords, "redispatch": item.keywords.get("redispatch", False)}
    return item._replace(keywords=keywords) if is_tcp else item


def _note(message: str, remedy: str = "") -> Finding:
    return Finding(NOTE, KEPT, message, remedy, path=short_changes.ROOT)


def _list_blocks(description: Block, key: str) -> list[Block]:
    blocks = description.get(key)
    return blocks if isinstance(blocks, list) else []


def _require(block: Block, *words: str) -> None:
    """Raise _MisfitError unless all directors have the same value for each of these keywords."""
    for word in words:
        if BY_DIRECTOR in block or has_key(block.get(word), BY_DIRECTOR):
            raise _MisfitError(f"its {word} differs between the directors")
        if not block.get(word):
            raise _MisfitError(f"it has no {word}")


def _rewrite_router(router: Block, description: Block) -> tuple[Block, list[Block]]:
    """Return the keywords of an instance, and an item of `vip` for each of its addresses."""
    _require(router, "virtual_ipaddress", "virtual_router_id")
    if "interface" not in router:
        raise _MisfitError("it has no interface")
    if len(description[ROUTERS]) > 1 and router.keys().isdisjoint(_PREFERENCES):
        raise _MisfitError("without a priority it would move with the others; convert the files of all directors")
    addresses = [_rewrite_address(line) for line in router["virtual_ipaddress"]]
    if len(description[ROUTERS]) > 1 and len(addresses) > 1:
        raise _MisfitError("beside other instances, each of its addresses would repeat all its keywords")
    keywords = {word: value for word, value in router.items() if word != "virtual_ipaddress"}
    hosts = {item["address"].partition("/")[0] for item in addresses}
    is_ipv4 = not any(":" in host for host in hosts)
    if is_ipv4 and "authentication" not in router and description.get("global_defs", {}).get("vrrp_version") != 3:
        keywords.setdefault("version", 2)  # versions 2 and 3 ignore each other's adverts
    balanced = {str(service.get("address")) for service in _list_blocks(description, SERVICES)}
    if not hosts <= balanced and router.keys().isdisjoint(("state", "preempt_delay")):
        keywords.setdefault("nopreempt", False)
    return keywords, addresses


def _rewrite_address(line: str | Block) -> Block:
    match = _ADDRESS.fullmatch(line) if isinstance(line, str) else None
    parts = match.groupdict() if match else line
    others = ["options"] if isinstance(parts, str) else sorted(parts.keys() - _ADDRESS.groupindex.keys())
    if isinstance(parts, str) or others:
        raise _MisfitError(f"an address in `vip` takes no {', '.join(others)}")
    length = parts.get("prefixlen")
    if length is None:  # the short form would take that of the director's network
        length = 128 if ":" in parts["address"] else 32
    return {"address": f"{parts['address']}/{length}", **({"dev": parts["dev"]} if parts.get("dev") else {})}


def _rewrite_service(service: Block, _description: Block) -> tuple[Block, list[Block]]:
    """Return the item of `services` for a virtual server. It adds nothing to `vip`."""
    if "fwmark" in service or "group" in service:
        raise _MisfitError("it has a firewall mark or a group in place of one address and port")
    _require(service, "address", "port", "protocol")
    if service["protocol"] not in ("TCP", "UDP") or not service.keys().isdisjoint(("backup_real_servers", "dns_pool")):
        raise _MisfitError("a type is for TCP or UDP, and one list of real_servers")
    servers = _list_blocks(service, "real_servers")
    first, *others = [_list_checks(server, service) for server in servers or [{}]]
    shared = {word: dict(options) for word, options in first}
    kind = _choose_type(service["protocol"], shared)
    has_same_checks = len(shared) == len(first) and all(checks == first for checks in others)
    item: Block = {"type": kind, "vip": service["address"], "port": service["port"]}
    if service["port"] == _USUAL_PORTS.get(kind):
        del item["port"]
    if has_same_checks:
        item.update(_rewrite_checks(kind, shared, service))
    implied = {"address", "port", "real_servers", *(() if kind == "dns" else ("protocol",))}
    item.update({word: value for word, value in service.items() if word not in implied})
    _keep_balancing(item)
    item["real_servers"] = [_rewrite_server(server, service, keeps_checks=not has_same_checks) for server in servers]
    return item, []


def _list_checks(server: Block, service: Block) -> list[tuple[str, Block]]:
    """Return a server's checks. A type lets clients stay on a server that fails, so none may ask for a role."""
    if BY_DIRECTOR in server or any(BY_DIRECTOR in check for check in server.get("checks", ())):
        raise _MisfitError("its real servers or their checks differ between the directors")
    checks = [(word, options or {}) for check in server.get("checks", ()) for word, options in check.items()]
    if not checks:
        raise _MisfitError("a type would check a server that has no check")
    own = {"connect_ip": server.get("address"), "connect_port": server.get("port") or service["port"], "hosts": None}
    for word, options in checks:
        is_elsewhere = any(options.get(option, value) != value for option, value in own.items())
        if word not in _CHECKS_OF_HEALTH or is_elsewhere:
            check = f"{word} of another port or address" if word in _CHECKS_OF_HEALTH else word
            raise _MisfitError(f"its {check} may ask for a role, and a type lets clients stay on a server that fails")
    return checks


def _choose_type(protocol: str, checks: Mapping[str, Block]) -> str:
    if "DNS_CHECK" in checks:
        return "dns"
    if protocol == "UDP":
        return "udp"
    return next((kind for kind, word in _PAGE_CHECKS.items() if word in checks), "tcp")


def _rewrite_checks(kind: str, checks: dict[str, Block], service: Block) -> Block:
    """Return the keys of a service for the checks that all its servers have."""
    keys: Block = {}
    word = _PAGE_CHECKS.get(kind, "TCP_CHECK" if kind == "tcp" else "")
    options = checks.get(word, {})
    urls = options.get("urls", ())
    if len(urls) == 1 and "path" in urls[0] and urls[0].keys() <= {"path", "status_code"}:
        keys.update(options.pop("urls")[0])
    if word == "SSL_GET" and (has_key(service, "virtualhost") or has_key(service, "sni_name")):
        options.update({option: options.get(option, False) for option in ("enable_sni", "reject_expired")})
    keys.update({other: written for other, written in checks.items() if written or other != word})
    has_timeout = any("connect_timeout" in block for block in (service, *service["real_servers"]))
    if has_timeout and word != "TCP_CHECK" and service["protocol"] == "TCP":
        keys.setdefault("TCP_CHECK", False)  # the type's would not wait that long
    return keys


def _keep_balancing(item: Block) -> None:
    """Write those of keepalived's defaults that decide which server gets a client, and how."""
    scheduler = item.setdefault("lvs_sched", "wlc")
    method = item.get("lvs_method", "NAT")
    item["lvs_method"] = method["method"] if isinstance(method, dict) and list(method) == ["method"] else method
    if item["lvs_method"] == "DR":
        del item["lvs_method"]
    if item["type"] == "dns" and item["protocol"] == "UDP":
        item.setdefault("ops", False)
    if scheduler == "mh" and item.keys().isdisjoint(("mh_port", "sh_port", "flag_2")):
        item["mh_port"] = False
    if scheduler in ("sh", "dh"):  # they go on choosing a server with the weight 0, and then refuse the client
        item.setdefault("inhibit_on_failure", False)
    if any(word.startswith("quorum") for word in item):
        item.setdefault("fail_open", False)


def _rewrite_server(server: Block, service: Block, *, keeps_checks: bool) -> Block | str:
    own = {word: value for word, value in server.items() if word != "checks" or keeps_checks}
    if own.get("weight") == service.get("weight", 1):
        del own["weight"]
    is_plain = own == {"address": server["address"], "port": service["port"]} and isinstance(server["address"], str)
    return str(server["address"]) if is_plain else own


def _list_remaining(description: Block, items: Sequence[_Item], key: str) -> list[Block]:
    taken = {item.number for item in items if item.key == key}
    return [block for number, block in enumerate(_list_blocks(description, key)) if number not in taken]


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
    short = _list_vips(routers, is_alone=len(_list_blocks(description, ROUTERS)) == 1) if routers else {}
    vips = [address["address"].partition("/")[0] for router in routers for address in router.addresses]
    services = [
        {word: value for word, value in item.keywords.items() if word != "vip" or [value] != vips}
        for item in items
        if item.key == SERVICES
    ]
    rest = dict(description)
    for key in {item.key for item in items}:
        rest[key] = _list_remaining(description, items, key)
        if not rest[key]:
            del rest[key]
    return {**short, **({"services": services} if services else {}), **rest}


def _list_vips(routers: Sequence[_Item], *, is_alone: bool) -> Block:
    """Return `vip`, and beside it the keywords that all instances have."""
    shared = {
        word: value
        for word, value in routers[0].keywords.items()
        if all(router.keywords.get(word) == value for router in routers) and (is_alone or word not in _PREFERENCES)
    }
    items = [
        {**address, **{word: value for word, value in router.keywords.items() if word not in shared}}
        for router in routers
        for address in router.addresses
    ]
    written: list[Any] = [item["address"] if len(item) == 1 else item for item in items]
    return {"vip": written[0] if len(written) == 1 else written, **shared}


def _suggest_tracks(short: Block) -> Iterator[Finding]:
    """Name the `track` for each usual script. It is another check with other timers, so the user has to choose it."""
    for script in _list_blocks(short, "vrrp_scripts") if "track_script" in short else ():
        command = script.get("script")
        text = " ".join(map(str, command.get("argv", ()))) if isinstance(command, dict) else str(command)
        for key, pattern in _TRACKED.items():
            if match := pattern.fullmatch(text.removesuffix(" --quiet")):
                remedy = f"to replace it and its line in track_script, write `track: {{{key}: {match[1]}}}`"
                yield _note(f"vrrp_script {script.get('name')} stays as it is, with its timers and its weight", remedy)
