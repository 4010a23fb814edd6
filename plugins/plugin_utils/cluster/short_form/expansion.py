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
    Context,
    get_global_defs,
    has_any,
    has_nested_key,
    is_on,
    list_keywords,
    set_global_defs,
)

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.service_types import Service

_LONG_FORM_KEYS = ("peer_link", "announce", *list_keywords(model.Document))
_VRRP_BLOCKS = (model.VrrpInstance, model.VrrpScript)
_LVS_BLOCKS = (model.VirtualServer, model.RealServer, model.MiscCheck)
_KEYS_WITH_COMMAND = frozenset(
    key
    for block in (model.GlobalDefs, *_VRRP_BLOCKS, *_LVS_BLOCKS)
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
    """Return the long form of a cluster configuration, with the findings about its short form.

    path: the name of its variable. has_keepalived, lacks_nft: whether this is true of at least one director.
    """
    if not keys.is_short(description):
        return Expansion(description, [], {}, [])
    context = Context(path, has_keepalived=has_keepalived)
    config, instance_keywords = _split_keywords(context, description)
    client_vips = vips.read_vips(context, description, "vip", instance_keywords)
    gateways = vips.read_vips(context, description, "gateway", instance_keywords)
    needs_vip = has_any(description, "vip", "gateway", "track")
    if needs_vip and not client_vips and not context.errors:
        context.refuse("missing-keyword", f"{path}.vip", "the cluster has no VIP", "write `vip: ADDRESS`")
    client_addresses = [str(vip.address) for vip in client_vips]
    all_services = services.read_services(context, description.get("services"), client_addresses)

    if client_vips or list_blocks(config, "vrrp_instance"):
        config = {"peer_link": True, **config}
    if "conntrack_sync" in description:
        set_global_defs(config, {"conntrack_sync": description["conntrack_sync"], **get_global_defs(config)})
        context.short_paths[f"{path}.global_defs.conntrack_sync"] = f"{path}.conntrack_sync"
    if client_vips:
        all_vips = _mark_balanced([*client_vips, *gateways], all_services, config, lacks_nft=lacks_nft)
        routers.add_routers(context, config, description, vips.unify_for_gateway(all_vips) if gateways else all_vips)
    for service in all_services:
        services.add_service(context, config, service, default_method="NAT" if gateways else "DR")
    connections.add_global_defaults(config, [service.type for service in all_services])
    _secure_scripts(config, description)

    derived_vrids = [str(vip.address) for vip in (*client_vips, *gateways) if "virtual_router_id" not in vip.keywords]
    errors, warnings = list(dict.fromkeys(context.errors)), list(dict.fromkeys(context.warnings))
    return Expansion(config, errors, context.short_paths, derived_vrids, warnings)


def _mark_balanced(
    all_vips: Sequence[vips.Vip], all_services: Sequence[Service], config: Block, *, lacks_nft: bool
) -> list[vips.Vip]:
    """Return the VIPs with is_balanced and has_snat set from the virtual servers that use them, and with lacks_nft."""
    addresses = [vip.address for vip in all_vips]
    blocks = services.list_virtual_servers(all_services, config)
    balanced = services.find_used_vips(blocks, config, addresses)
    with_snat = services.find_used_vips([block for block in blocks if is_on(block.get("snat"))], config, addresses)
    return [
        vip._replace(is_balanced=vip.address in balanced, has_snat=vip.address in with_snat, lacks_nft=lacks_nft)
        for vip in all_vips
    ]


def _secure_scripts(config: Block, description: Block) -> None:
    """Turn on enable_script_security if the user has scripts, so that root runs none that another user can change.

    That keyword needs a script_user, which becomes root. A user who has written the keyword gets neither default.
    """
    global_defs = get_global_defs(config)
    has_scripts = has_nested_key(description, "MISC_CHECK", *_KEYS_WITH_COMMAND)
    if has_scripts and "enable_script_security" not in global_defs:
        set_global_defs(config, {"enable_script_security": True, "script_user": "root", **global_defs})


def _split_keywords(context: Context, description: Block) -> tuple[Block, Block]:
    """Check the top-level keys. Return those of the long form, and apart from them those for the instances of `vip`."""
    hints.check_keys(context, description, context.root, keys.OF_CLUSTER, [*_LONG_FORM_KEYS, *vips.INSTANCE_KEYS])
    config, instance_keywords = {}, {}
    for key, value in description.items():
        if key in vips.INSTANCE_KEYS and "vip" in description:
            instance_keywords[key] = value
        elif key not in keys.OF_CLUSTER:
            config[key] = value
    return config, instance_keywords
