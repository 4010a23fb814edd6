# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Expands the short form of a cluster configuration into the long form; pure.

    vip: 192.0.2.80
    services:
      - {type: http, real_servers: web}

It first reads the values `Vip`, `Track` and `Service`, and then adds their blocks. The result depends only on the
configuration, the engine, and whether all directors have nft. It has `auto` for what only a director knows,
which derive.py fills in together with the values from the inventory.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import Finding, model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.kinds.lines import ScriptLine
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.keys import find_keys
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.long_form import list_blocks
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import (
    connections,
    hints,
    keys,
    routers,
    services,
    vips,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import (
    Reading,
    get_settings,
    has_any,
    has_key,
    is_on,
    list_keywords,
    replace_settings,
)

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.service_types import Service

_LONG_FORM_KEYS = ("peer_link", "announce", *list_keywords(model.Document))
_KEYS_WITH_COMMAND = frozenset(
    key
    for block in (
        model.GlobalDefs,
        model.VrrpInstance,
        model.VrrpScript,
        model.VirtualServer,
        model.RealServer,
        model.MiscCheck,
    )
    for key, (keyword, _check, _is_legacy) in find_keys(block).by_name.items()
    if isinstance(keyword.kind, ScriptLine)
)


class Expansion(NamedTuple):
    """The long form, which is incomplete if there are errors."""

    config: Block
    errors: list[Finding]
    places: dict[str, str]
    """The path in the short form, by the path in the long form."""
    derived_vrids: list[str]
    """The addresses for which the user has chosen no VRID."""
    warnings: Sequence[Finding] = ()


def expand(description: Block, path: str, *, has_keepalived: bool, lacks_nft: bool = False) -> Expansion:
    """Return the long form. path: the variable's name. has_keepalived, lacks_nft: that is true of some director."""
    if not keys.is_short(description):
        return Expansion(description, [], {}, [])
    reading = Reading(path, has_keepalived=has_keepalived)
    config, common = _split_keywords(reading, description)
    for_clients = vips.read_vips(reading, description, "vip", common)
    gateways = vips.read_vips(reading, description, "gateway", common)
    needs_vip = has_any(description, "vip", "gateway", "track")
    if needs_vip and not for_clients and not reading.errors:
        reading.refuse("missing-keyword", f"{path}.vip", "the cluster has no VIP", "write `vip: ADDRESS`")
    wanted = services.read_services(reading, description.get("services"), [str(vip.address) for vip in for_clients])

    if for_clients or list_blocks(config, "vrrp_instance"):
        config = {"peer_link": True, **config}
    if "conntrack_sync" in description:
        _add_conntrack_sync(reading, config, description["conntrack_sync"])
    if for_clients:
        all_vips = _mark_balanced([*for_clients, *gateways], wanted, config, lacks_nft=lacks_nft)
        routers.add_routers(reading, config, description, vips.make_alike(all_vips) if gateways else all_vips)
    for service in wanted:
        services.add_service(reading, config, service, "NAT" if gateways else "DR")
    connections.add_settings(config, [service.kind for service in wanted])
    _secure_scripts(config, description)

    derived_vrids = [str(vip.address) for vip in (*for_clients, *gateways) if "virtual_router_id" not in vip.keywords]
    errors, warnings = list(dict.fromkeys(reading.errors)), list(dict.fromkeys(reading.warnings))
    return Expansion(config, errors, reading.places, derived_vrids, warnings)


def _mark_balanced(
    all_vips: Sequence[vips.Vip], wanted: Sequence[Service], config: Block, *, lacks_nft: bool
) -> list[vips.Vip]:
    """Return the VIPs, each with the facts about what is balanced on it."""
    addresses = [vip.address for vip in all_vips]
    blocks = services.list_virtual_servers(wanted, config)
    balanced = services.find_used_vips(blocks, config, addresses)
    with_snat = services.find_used_vips([block for block in blocks if is_on(block.get("snat"))], config, addresses)
    return [
        vip._replace(is_balanced=vip.address in balanced, has_snat=vip.address in with_snat, lacks_nft=lacks_nft)
        for vip in all_vips
    ]


def _secure_scripts(config: Block, description: Block) -> None:
    """Let root run none of the user's scripts that another user can change.

    With enable_script_security, a script needs a user, so root is named. Whoever writes that keyword also decides that.
    """
    settings = get_settings(config)
    has_scripts = has_key(description, "MISC_CHECK", *_KEYS_WITH_COMMAND)
    if has_scripts and "enable_script_security" not in settings:
        replace_settings(config, {"enable_script_security": True, "script_user": "root", **settings})


def _add_conntrack_sync(reading: Reading, config: Block, value: object) -> None:
    """Pass the key on to global_defs, whose rules judge it."""
    replace_settings(config, {"conntrack_sync": value, **get_settings(config)})
    reading.places[f"{reading.root}.global_defs.conntrack_sync"] = f"{reading.root}.conntrack_sync"


def _split_keywords(reading: Reading, description: Block) -> tuple[Block, Block]:
    """Return the keys of the long form, and the keywords for the instances of `vip`."""
    hints.check_keys(reading, description, reading.root, keys.OF_CLUSTER, [*_LONG_FORM_KEYS, *vips.INSTANCE_KEYS])
    config, common = {}, {}
    for key, value in description.items():
        if key in vips.INSTANCE_KEYS and "vip" in description:
            common[key] = value
        elif key not in keys.OF_CLUSTER:
            config[key] = value
    return config, common
