# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The short forms of a cluster configuration that need no inventory, such as one check for all real servers.

The controller uses the parts together with its inventory (plugin_utils/cluster/derive.py). The agent's commands have
no inventory, and use `expand_without_inventory`.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Any, NamedTuple

from ...network import is_address
from .. import model
from . import directors, from_mapping, habits
from .empty_keys import drop_empty_keys

if TYPE_CHECKING:
    from ..findings import Finding

CHECKS = ("checks", *(check.keyword for check in model.CHECKS))
Block = dict[str, Any]
_SERVER_KEYS = ("real_server", "real_servers", "backup_real_server", "backup_real_servers")


class NeedsPlayError(Exception):
    """Only a play can derive a value. The text says which one, and why."""


class Expansion(NamedTuple):
    """config: keywords of keepalived only. places: for values that moved, their path in config and the original one."""

    config: object
    findings: list[Finding]
    places: dict[str, str]


def expand_without_inventory(description: Block, director: str | None, path: str) -> Expansion:
    """The configuration of one director; of the first if none is named. Raises NeedsPlayError."""
    if director is None and _has_key(description, directors.BY_DIRECTOR):
        raise NeedsPlayError(f"{path} differs by director, and --config-id names none")
    config, findings, places = directors.select(description, director or "", path)
    if not isinstance(config, dict):
        return Expansion(config, findings, places)
    empty: list[Finding] = []
    config = drop_empty_keys(config, model.Document, path, empty)
    findings += [replace(finding, path=place(finding.path, places)) for finding in empty]
    for key in ("announce", "content", "includes", "vip", "services"):
        if key in config:
            raise NeedsPlayError(f"{path}.{key} is resolved by the roles")
    if habits.truth(config.get("peer_link", False)) is not False:
        raise NeedsPlayError(f"{path}.peer_link needs the peers from the inventory")
    config = {word: value for word, value in config.items() if word != "peer_link"}
    settings = config.get("global_defs")
    if isinstance(settings, dict) and "peer_key" in settings and not {"peer", "peers"} & set(settings):
        raise NeedsPlayError(f"{path}.global_defs.peer_key needs the peers from the inventory")
    for where, router in _list_blocks(config, "vrrp_instance", model.VrrpInstance, path):
        _expand_router(router, director, where)
    groups = summarize_groups(config)
    inherited: dict[str, str] = {}
    for where, service in _list_blocks(config, "virtual_server", model.VirtualServer, path):
        inherited.update(_expand_service(service, groups, where))
    return Expansion(config, findings, {**places, **{new: place(old, places) for new, old in inherited.items()}})


def _has_key(value: object, key: str) -> bool:
    if isinstance(value, dict):
        return key in value or _has_key(list(value.values()), key)
    return isinstance(value, list) and any(_has_key(item, key) for item in value)


def find_lists(config: Block, keyword: str, block_class: type) -> list[str]:
    """Return the spellings of a keyword, singular or plural, under which it has blocks. A single one becomes a list."""
    for key in (keyword, f"{keyword}s"):
        if config.get(key) and isinstance(config[key], dict) and not habits.is_by_name(block_class, config[key]):
            config[key] = [config[key]]
    return [key for key in (keyword, f"{keyword}s") if isinstance(config.get(key), (list, tuple))]


def _list_blocks(config: Block, keyword: str, block_class: type, path: str) -> Iterator[tuple[str, Block]]:
    for key in find_lists(config, keyword, block_class):
        for number, block in enumerate(config[key]):
            if isinstance(block, dict):
                yield f"{path}.{key}[{number}]", block


def _expand_router(router: Block, director: str | None, path: str) -> None:
    if router.get("interface") == "auto" or "/auto" in str(router.get("virtual_ipaddress")):
        raise NeedsPlayError(f"{path} needs the director's facts for `auto`")
    if habits.as_list(router.get("unicast_peer")) == ["directors"]:
        raise NeedsPlayError(f"{path}.unicast_peer needs the inventory")
    order = [str(name) for name in habits.as_list(router.pop("directors", None))]
    if director is not None and order and director not in order:
        raise NeedsPlayError(f"{path}.directors lacks {director}, so it needs the inventory")
    position = order.index(director) if director is not None and order else 0
    for keyword, value in directors.router_defaults(router, position).items():
        if router.get(keyword) is None:
            router[keyword] = value


def _expand_service(service: Block, groups: Mapping[str, Block], path: str) -> dict[str, str]:
    """Give the real servers the service's checks, and its port where they are plain addresses. Returns the places."""
    if service.get("ports") is not None and service.get("address") is not None:
        raise NeedsPlayError(f"{path}.ports is resolved by the roles")
    service.update(habits.with_port_apart(service))
    checks = {keyword: service.pop(keyword) for keyword in CHECKS if keyword in service}
    port = service.get("port") or groups.get(str(service.get("group")), {}).get("port")
    places = give_checks_to_pool(service, checks, path)
    for key in _SERVER_KEYS:
        items = service.get(key)
        if not isinstance(items, (str, dict, list)) or habits.truth(items) is False:
            continue
        if habits.is_by_name(model.RealServer, items):
            continue
        service[key] = []
        for number, item in enumerate(habits.as_list(items)):
            server = _expand_server(item, port, f"{path}.{key}")
            if isinstance(server, dict):
                inherited = [keyword for keyword in checks if keyword not in server]
                places.update({f"{path}.{key}[{number}].{keyword}": f"{path}.{keyword}" for keyword in inherited})
                server = inherit_checks(server, checks)
            service[key].append(server)
    return places


def give_checks_to_pool(service: Block, checks: Block, path: str) -> dict[str, str]:
    """Let the dns_pool of a service inherit its checks, as a real server does. Returns the places."""
    pool = service.get("dns_pool")
    if not isinstance(pool, dict):
        return {}
    service["dns_pool"] = inherit_checks(pool, checks)
    return {f"{path}.dns_pool.{keyword}": f"{path}.{keyword}" for keyword in checks if keyword not in pool}


def _expand_server(item: object, service_port: object, path: str) -> object:
    if isinstance(item, str):
        address, own_port = habits.split_endpoint(item)
        port = int(own_port) if own_port else service_port
        if is_address(address):
            return {"address": address, "port": port} if port else {"address": address}
    elif not isinstance(item, dict) or not {"group", "host"} & set(item):
        return item
    raise NeedsPlayError(f"{path} names hosts of the inventory")


def place(path: str, places: Mapping[str, str]) -> str:
    """The path in the description for a path in the derived mapping."""
    for length in range(len(path), 0, -1):
        if path[length : length + 1] in ("", ".", "[") and path[:length] in places:
            return places[path[:length]] + path[length:]
    return path


def inherit_checks(server: Block, checks: Block) -> Block:
    """A real server without a check of its own gets those of its service, except the kinds that it switches off."""
    own = [word for word in CHECKS if word in server]
    if "checks" in own or any(habits.truth(server[word]) is not False for word in own):
        return server
    if own and checks.get("checks"):
        service_checks = habits.as_list(checks["checks"])
        inherited = [
            one
            for one in service_checks
            if not any(one == word or (isinstance(one, dict) and word in one) for word in own)
        ]
        checks = {**checks, "checks": inherited}
    return {**server, **{word: check for word, check in checks.items() if word not in own}}


def summarize_groups(description: Block) -> dict[str, Block]:
    """By the name of each virtual_server_group, the port and the address family that all its members have."""
    words = ("virtual_server_group", "virtual_server_groups")
    document, _findings = from_mapping({word: description[word] for word in words if word in description})
    if document is None:
        return {}
    groups = {}
    for group in document.virtual_server_groups:
        ports = {member.port for member in group.members}
        is_ipv6 = {":" in (member.address or "") or member.family == "inet6" for member in group.members} == {True}
        groups[group.name] = {
            "port": ports.pop() if len(ports) == 1 else None,
            "ip_family": "inet6" if is_ipv6 else "inet",
        }
    return groups
