# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuses a wrong key of the short form, and says what it was probably meant to be; pure.

A remedy is the advice in a finding. Where a function returns '' for it, the key is left to the later validation of the
long form. That knows only which blocks have a keyword, so it would send `service` in `track` to GRPC_CHECK.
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
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import Context

_CHECK_SYNONYMS = {
    "path": ("url", "uri", "page", "health_check", "check_path"),
    "login": ("user", "username"),
    "password": ("passwd", "pass"),
    "database": ("db", "dbname"),
    "status_code": ("status", "expect"),
}
_CLUSTER_SYNONYMS = {
    "services": ("service",),
    "vip": ("vips", "address", "ip", "virtual_ip", "floating_ip"),
    "virtual_router_id": ("vrid",),
    "track": ("check", "health_check"),
}
_SERVICE_SYNONYMS = {
    **_CHECK_SYNONYMS,
    "real_servers": ("servers", "backends", "backend", "members", "hosts", "pool", "upstreams"),
    "virtualhost": ("host", "hostname", "server_name", "domain", "sni"),
    "lvs_sched": ("scheduler", "algorithm", "balance"),
    "lvs_method": ("mode", "forwarding"),
    "persistence_timeout": ("sticky", "persistence"),
    "snmp_name": ("name",),
}
_TRACK_SYNONYMS = {
    **_CHECK_SYNONYMS,
    "unit": ("service", "services", "systemd", "daemon"),
    "script": ("command", "cmd"),
    "process": ("processes", "track_process"),
    "interface": ("interfaces", "dev", "track_interface"),
    "ping": ("ping_node", "ping_nodes", "gateway"),
}
_VIP_SYNONYMS = {"address": ("ip", "vip"), "virtual_router_id": ("vrid",), "dev": ("device",)}
FOR_ADDRESS_OPTIONS = (
    "`vip` takes only an address and `dev`. For an option such as `label`, write the instance under vrrp_instances,"
    " with the address in its virtual_ipaddress"
)
_ADDRESS_OPTIONS = frozenset(("label", "brd", "broadcast", "scope", "peer", "noprefixroute", "no_track"))
_CHECK_CLASSES = {check.keyword: check for check in model.CHECKS}


def check_keys(
    context: Context, written: Block, path: str, short_keys: Collection[str], long_keys: Collection[str]
) -> None:
    """Refuse unknown keys in the user's mapping, and keys of the short form without a value.

    short_keys, long_keys: the valid keys of each form in this mapping. short_keys is one of the tables of keys.py.
    """
    for key, value in written.items():
        if key in short_keys:
            if value is None or habits.is_blank(value):
                context.refuse("empty-value", f"{path}.{key}", "it has no value", "write one, or remove the key")
            continue
        if key in long_keys or key in GONE:  # the long form explains a keyword that keepalived has dropped
            continue
        belongs_to_other_block = key in homes()
        if remedy := _advise_on_key(key, written, short_keys):
            code = "misplaced-keyword" if belongs_to_other_block else "unknown-keyword"
            context.refuse(code, f"{path}.{key}", f"there is no '{key}' here", remedy)
        elif not belongs_to_other_block:  # otherwise the long form's validation names that block
            may_be_secret = value is None and "password" in written  # in {password: a,b}, YAML takes b for a key
            shown_key = "..." if may_be_secret else mask_key(key)
            similar_key = nearest(key, (*short_keys, *long_keys))
            remedy = f"did you mean '{similar_key}'?" if similar_key else _list_valid_keys(short_keys)
            context.refuse("unknown-keyword", f"{path}.{shown_key}", f"there is no '{shown_key}' here", remedy)


def has_address_option(words: Collection[str]) -> bool:
    """Return whether one of the words is an option of an address that only the long form has."""
    return not _ADDRESS_OPTIONS.isdisjoint(words)


def _advise_on_key(key: str, written: Block, short_keys: Collection[str]) -> str:
    """Return the remedy for an invalid key, or ''. short_keys tells where it stands: cluster, VIP, service or track."""
    if short_keys is keys.OF_CLUSTER:
        return _suggest_synonym(key, _CLUSTER_SYNONYMS) or _advise_beside_vip(key)
    if short_keys is keys.OF_VIP:
        return FOR_ADDRESS_OPTIONS if has_address_option([key]) else _suggest_synonym(key, _VIP_SYNONYMS)
    synonyms = _SERVICE_SYNONYMS if short_keys is keys.OF_SERVICE else _TRACK_SYNONYMS
    if remedy := _suggest_synonym(key, synonyms) or _advise_on_option(key, written):
        return remedy
    if _takes_key(model.VrrpInstance, key):
        return "it belongs beside `vip`"
    blocks_by_keyword = homes()
    only_checks_take_it = key in blocks_by_keyword and {*_CHECK_CLASSES, "host"}.issuperset(blocks_by_keyword[key])
    return _list_valid_keys(short_keys) if only_checks_take_it else ""


def _list_valid_keys(short_keys: Collection[str]) -> str:
    return f"write {', '.join(short_keys)}, or a long-form keyword"


def _suggest_synonym(key: str, synonyms: dict[str, tuple[str, ...]]) -> str:
    """Return a remedy that names our key for another tool's word, or ''."""
    return next((f"did you mean '{our_key}'?" for our_key, words in synonyms.items() if key in words), "")


def _takes_key(block_class: type, key: str) -> bool:
    return key in find_keys(block_class).by_name


def _advise_beside_vip(key: str) -> str:
    """Return a remedy for a top-level key that belongs in `track` or `services`, or '' for any other key."""
    if _takes_key(model.VrrpInstance, key) or _takes_key(model.GlobalDefs, key):
        return ""
    if key in ("unit", "script"):
        return f"it belongs in `track`: track: {{{key}: ...}}"
    if key in keys.OF_SERVICE or _takes_key(model.VirtualServer, key):
        or_in_track = ", or for a floating IP in `track`" if key in keys.OF_TRACK else ""
        return f"it belongs in each item of `services`{or_in_track}"
    return ""


def _advise_on_option(key: str, written: Block) -> str:
    """Return a remedy that names the check of which the key is an option, or ''. The user's checks are tried first."""
    implied_type = "http" if "path" in written else "tcp"
    service_type = find_type({"type": implied_type, **written})
    candidates = [keyword for keyword in _CHECK_CLASSES if keyword in written]
    if service_type and service_type.check_keyword:
        candidates.append(service_type.check_keyword)
    for keyword in (*candidates, "TCP_CHECK"):
        if _takes_key(_CHECK_CLASSES[keyword], key):
            return f"it is an option of the check: {keyword}: {{{key}: ...}}"
        if issubclass(_CHECK_CLASSES[keyword], model.HttpGet) and _takes_key(model.SslUrl, key):
            return f"it is an option of the page: {keyword}: {{url: [{{path: PATH, {key}: ...}}]}}"
    return ""
