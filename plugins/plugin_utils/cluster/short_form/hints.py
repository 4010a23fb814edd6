# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuses a wrong key of the short form, and says what it was probably meant to be; pure.

The reader of the long form knows only the blocks that have a keyword. It would send `service` in `track` to GRPC_CHECK.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.keys import find_keys
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.values import mask_key
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model.spec import GONE, homes
from ansible_collections.lvs.cluster.plugins.module_utils.conf.suggest import nearest
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import keys
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.service_types import find_type

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import Reading

_OF_CHECK = {
    "path": ("url", "uri", "page", "health_check", "check_path"),
    "login": ("user", "username"),
    "password": ("passwd", "pass"),
    "database": ("db", "dbname"),
    "status_code": ("status", "expect"),
}
_OF_CLUSTER = {
    "services": ("service",),
    "vip": ("vips", "address", "ip", "virtual_ip", "floating_ip"),
    "virtual_router_id": ("vrid",),
    "track": ("check", "health_check"),
}
_OF_SERVICE = {
    **_OF_CHECK,
    "real_servers": ("servers", "backends", "backend", "members", "hosts", "pool", "upstreams"),
    "virtualhost": ("host", "hostname", "server_name", "domain", "sni"),
    "lvs_sched": ("scheduler", "algorithm", "balance"),
    "lvs_method": ("mode", "forwarding"),
    "persistence_timeout": ("sticky", "persistence"),
    "snmp_name": ("name",),
}
_OF_TRACK = {
    **_OF_CHECK,
    "unit": ("service", "services", "systemd", "daemon"),
    "script": ("command", "cmd"),
    "process": ("processes", "track_process"),
    "interface": ("interfaces", "dev", "track_interface"),
    "ping": ("ping_node", "ping_nodes", "gateway"),
}
_OF_VIP = {"address": ("ip", "vip"), "virtual_router_id": ("vrid",), "dev": ("device",)}
FOR_ADDRESS_OPTIONS = (
    "`vip` takes only an address and `dev`. For an option such as `label`, write the instance under vrrp_instances,"
    " with the address in its virtual_ipaddress"
)
_ADDRESS_OPTIONS = frozenset(("label", "brd", "broadcast", "scope", "peer", "noprefixroute", "no_track"))
_CHECKS = {check.keyword: check for check in model.CHECKS}


def check_keys(reading: Reading, written: Block, path: str, own: Collection[str], others: Collection[str]) -> None:
    """Refuse misspelt keys, and empty ones among `own`. The reader explains a keyword in the wrong block."""
    for key, value in written.items():
        if key in own:
            if value is None or habits.is_blank(value):
                reading.refuse("empty-value", f"{path}.{key}", "it has no value", "write one, or remove the key")
        elif key in others or key in GONE:
            continue
        elif remedy := _advise_on_key(key, written, own):
            code = "misplaced-keyword" if key in homes() else "unknown-keyword"
            reading.refuse(code, f"{path}.{key}", f"there is no '{key}' here", remedy)
        elif key not in homes():
            # In {password: a,b}, YAML takes the end of the secret for a key.
            shown = "..." if value is None and "password" in written else mask_key(key)
            meant = nearest(key, (*own, *others))
            remedy = f"did you mean '{meant}'?" if meant else f"write {', '.join(own)}, or a long-form keyword"
            reading.refuse("unknown-keyword", f"{path}.{shown}", f"there is no '{shown}' here", remedy)


def has_address_option(words: Collection[str]) -> bool:
    """Return whether one of the words is an option of an address that only the long form has."""
    return not _ADDRESS_OPTIONS.isdisjoint(words)


def _advise_on_key(key: str, written: Block, own: Collection[str]) -> str:
    """Return the remedy for a key that a place does not take, or '' if the long form's is right.

    own: the keys of that place in keys.py.
    """
    if own is keys.OF_CLUSTER:
        return _find_synonym(key, _OF_CLUSTER) or _advise_beside_vip(key)
    if own is keys.OF_VIP:
        return FOR_ADDRESS_OPTIONS if has_address_option([key]) else _find_synonym(key, _OF_VIP)
    is_service = own is keys.OF_SERVICE
    remedy = _find_synonym(key, _OF_SERVICE if is_service else _OF_TRACK) or _advise_on_option(key, written)
    if not remedy and _has_key(model.VrrpInstance, key):
        return "it belongs beside `vip`"
    is_foreign = key in homes() and all(home in (*_CHECKS, "host") for home in homes()[key])
    return remedy or (f"write {', '.join(own)}, or a long-form keyword" if is_foreign else "")


def _find_synonym(key: str, synonyms: dict[str, tuple[str, ...]]) -> str:
    return next((f"did you mean '{meant}'?" for meant, words in synonyms.items() if key in words), "")


def _has_key(block: type, key: str) -> bool:
    return key in find_keys(block).by_name


def _advise_beside_vip(key: str) -> str:
    if _has_key(model.VrrpInstance, key) or _has_key(model.GlobalDefs, key):
        return ""
    if key in ("unit", "script"):
        return f"it belongs in `track`: track: {{{key}: ...}}"
    if key in keys.OF_SERVICE or _has_key(model.VirtualServer, key):
        other = ", or for a floating IP in `track`" if key in keys.OF_TRACK else ""
        return f"it belongs in each item of `services`{other}"
    return ""


def _advise_on_option(key: str, written: Block) -> str:
    """Return where an option of the checks goes: first to those that the user has written, then to the type's."""
    kind = find_type({"type": "http" if "path" in written else "tcp", **written})
    words = [
        *(word for word in _CHECKS if word in written),
        *([kind.check] if kind and kind.check else []),
        "TCP_CHECK",
    ]
    for word in words:
        if _has_key(_CHECKS[word], key):
            return f"it is an option of the check: {word}: {{{key}: ...}}"
        if issubclass(_CHECKS[word], model.HttpGet) and _has_key(model.SslUrl, key):
            return f"it is an option of the page: {word}: {{url: [{{path: PATH, {key}: ...}}]}}"
    return ""
