# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Expands `vip` and `gateway` into VRRP instances; pure.

Each address has an instance of its own, whose name and VRID follow from that address alone. So adding, removing or
reordering addresses leaves the other virtual routers as they are.
"""

from __future__ import annotations

import contextlib
import ipaddress
import zlib
from collections.abc import Sequence
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import format_name, quote_value
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.long_form import list_blocks
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import hints, keys
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import (
    Context,
    has_any,
    is_on,
    list_keywords,
    list_with_paths,
    override,
)

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block

INSTANCE_KEYS = ("directors", *list_keywords(model.VrrpInstance))
_INHERITED_BY_GATEWAY = (
    "directors",
    "state",
    "priority",
    "version",
    "advert_int",
    "nopreempt",
    "preempt_delay",
    "unicast_peer",
)
"""What a gateway takes from the keywords beside `vip`. The others concern the VIP's network, or must act only once."""
_HIGHEST_VRID = 255
_OWNER_PRIORITY = "255"
_LINK_LOCAL = ipaddress.IPv6Address("fe80::5e:0:0")


class Vip(NamedTuple):
    """An item of `vip` or `gateway`. item_keywords stand in that item, and the inherited keywords beside `vip`."""

    address: ipaddress.IPv4Address | ipaddress.IPv6Address
    prefix: str
    item_keywords: Block
    inherited: Block
    path: str
    track: object = None
    """Its own `track`, as written."""
    dev: str = ""
    is_balanced: bool = False
    """Whether a virtual server may have this address. If not, it is a floating IP."""
    has_preference: bool = False
    """Whether it has an order of directors of its own."""
    is_active_active: bool = False
    has_snat: bool = False
    """Whether one of its services may have `snat`."""
    lacks_nft: bool = False
    """Whether one of its directors has no nft."""
    label_suffix: str = ""
    """Its interface, if an earlier VIP has the same address in another network."""

    @property
    def label(self) -> str:
        """The text that identifies this VIP in the names of blocks."""
        return f"{self.address}_{self.label_suffix}" if self.label_suffix else str(self.address)

    @property
    def keeps_connections(self) -> bool:
        """Whether another director can continue its connections.

        Those of a floating IP end on the host, `snat` gives them the director's own address, and a cloud needs seconds
        to move the VIP. Without nft, a director resets those that it has not yet heard of.
        """
        is_in_cloud = is_on(self.keywords.get("acquire"))
        return self.is_balanced and not (self.has_snat or is_in_cloud or self.lacks_nft)

    @property
    def keywords(self) -> Block:
        """All keywords that the user has written for its instance."""
        return override(self.inherited, self.item_keywords, model.VrrpInstance)

    @property
    def name(self) -> str:
        """The name of its instance."""
        return str(self.keywords.get("name", f"VIP_{self.label}"))

    @property
    def moves_alone(self) -> bool:
        """Whether it stays out of the sync group of the VIPs with the same `track`."""
        return self.has_preference or self.is_active_active

    @property
    def units(self) -> list[str]:
        """The systemd units of `run`, which only its master runs."""
        return [str(unit) for unit in habits.as_list(self.keywords.get("run") or [])]


def read_vips(context: Context, description: Block, key: str, inherited: Block) -> list[Vip]:
    """Return the valid items under the key `vip` or `gateway`. inherited: the instances' keywords beside `vip`."""
    if key == "gateway":
        inherited = {keyword: value for keyword, value in inherited.items() if keyword in _INHERITED_BY_GATEWAY}
    vips: list[Vip] = []
    for item, path in list_with_paths(description.get(key), f"{context.root}.{key}"):
        written = item if isinstance(item, dict) else {"address": item}
        vip = _read_item(context, written, path, inherited)
        if vip is None:
            continue
        is_repeated = any(other.address == vip.address for other in vips)
        if is_repeated:
            vip = vip._replace(label_suffix=format_name(vip.dev or vip.keywords.get("interface", "")))
        vips.append(vip)
        if "virtual_ipaddress" in vip.keywords:
            remedy = f"list all addresses in {key}"
            context.refuse("duplicate-keyword", path, f"{key} takes the place of virtual_ipaddress", remedy)
        inherits_peers = "unicast_peer" not in vip.item_keywords
        if key == "gateway" and inherits_peers and _has_address(inherited.get("unicast_peer")):
            text = str(written["address"]).strip()
            remedy = f"write `unicast_peer: directors`, or `gateway: {{address: {text}, unicast_peer: [ADDRESS, ...]}}`"
            context.refuse("missing-keyword", path, "unicast_peer has only the addresses for the VIP's network", remedy)
    return vips


def _read_item(context: Context, written: Block, path: str, inherited: Block) -> Vip | None:
    """Return one item of `vip` or `gateway`, or None if its address is refused."""
    hints.check_keys(context, written, path, keys.OF_VIP, INSTANCE_KEYS)
    address, dev = written.get("address", ""), written.get("dev") or ""
    text = str(address).strip()
    try:
        parsed = ipaddress.ip_interface(text)
    except ValueError:
        remedy = "write an address such as 192.0.2.80 or 192.0.2.80/24, and several of them as a list"
        if hints.has_address_option(text.split()):
            remedy = hints.FOR_ADDRESS_OPTIONS
        context.refuse("bad-value", path, f"{quote_value(address)} is not a valid IP address", remedy)
        return None
    if not isinstance(dev, str) or len(dev.split()) > 1:
        context.refuse("bad-value", f"{path}.dev", "this is not the name of one interface", "write one such as eth1")
    prefix = str(parsed.network.prefixlen) if "/" in text else keys.AUTO
    item_keywords = {keyword: value for keyword, value in written.items() if keyword not in keys.OF_VIP}
    vip = Vip(parsed.ip, prefix, item_keywords, inherited, path, written.get("track"), str(dev))
    is_active_active = is_on(vip.keywords.get("active_active"))
    has_preference = has_any(item_keywords, "directors", "priority")
    return vip._replace(has_preference=has_preference, is_active_active=is_active_active)


def unify_for_gateway(vips: Sequence[Vip]) -> list[Vip]:
    """Return the VIPs and gateways, each with every flag that any of them has.

    With NAT, a connection passes both a VIP and a gateway, so they need the same defaults and must move together.
    """
    is_balanced = any(vip.is_balanced for vip in vips)
    has_preference = any(vip.has_preference for vip in vips)
    is_active_active = any(vip.is_active_active for vip in vips)
    return [
        vip._replace(is_balanced=is_balanced, has_preference=has_preference, is_active_active=is_active_active)
        for vip in vips
    ]


def distribute_routes(vips_by_instance: Sequence[Sequence[Vip]]) -> list[list[Vip]]:
    """Return copies of the VIPs in which each instance inherits only the routes and rules that need one of its VIPs.

    When the first instance of a sync group becomes master, the VIPs of the others may not be there yet.
    """
    copies = []
    for instance_vips in vips_by_instance:
        copies.append([vip._replace(inherited=dict(vip.inherited)) for vip in instance_vips])
    for keyword in ("virtual_routes", "virtual_rules"):
        inheriting = [instance_vips for instance_vips in copies if _inherits_in_group(instance_vips[0], keyword)]
        if len(inheriting) > 1:
            _distribute_lines(inheriting, keyword)
    return copies


def _inherits_in_group(vip: Vip, keyword: str) -> bool:
    """Return whether a VIP of the sync group takes this keyword from beside `vip`."""
    return keyword in vip.inherited and keyword not in vip.item_keywords and not vip.moves_alone


def _distribute_lines(vips_by_instance: Sequence[Sequence[Vip]], keyword: str) -> None:
    """Reduce each instance's inherited routes or rules, in place, to those that need one of its VIPs."""
    all_vips = [vip for instance_vips in vips_by_instance for vip in instance_vips]
    lines = habits.as_list(all_vips[0].inherited[keyword])
    required_paths = [_find_required_vips(line, all_vips) for line in lines]
    for instance_vips in vips_by_instance:
        paths = {vip.path for vip in instance_vips}
        kept_lines = [line for line, required in zip(lines, required_paths) if paths & required]
        inherited = instance_vips[0].inherited  # an instance has the keywords of its first VIP
        del inherited[keyword]
        if kept_lines:
            inherited[keyword] = kept_lines


def _find_required_vips(line: object, vips: Sequence[Vip]) -> set[str]:
    """Return the paths of the VIPs that a route or rule needs.

    These are the VIPs that it names; or else those whose network has one of its addresses, such as its gateway;
    or else those of its address family; or else all.
    """
    words = line.values() if isinstance(line, dict) else str(line).split()
    addresses = []
    for word in words:
        with contextlib.suppress(ValueError):
            addresses.append(ipaddress.ip_interface(str(word)).ip)
    with_prefix = [vip for vip in vips if vip.prefix != keys.AUTO]  # in the other networks, the host has an address
    networks = {vip.path: ipaddress.ip_interface(f"{vip.address}/{vip.prefix}").network for vip in with_prefix}
    by_address = {vip.path for vip in vips if vip.address in addresses}
    by_network = {path for path, network in networks.items() if any(address in network for address in addresses)}
    by_family = {vip.path for vip in vips if addresses and vip.address.version == addresses[0].version}
    return by_address or by_network or by_family or {vip.path for vip in vips}


def _has_address(peers: object) -> bool:
    """Return whether unicast_peer has an IP address. Unlike a host's name, an address suits only one network."""
    for peer in habits.as_list(peers):
        text = str(peer.get("address") if isinstance(peer, dict) else peer)
        with contextlib.suppress(ValueError):
            ipaddress.ip_address(text.partition(" ")[0])
            return True
    return False


def derive_vrid(address: ipaddress.IPv4Address | ipaddress.IPv6Address) -> int:
    """Return the last byte of the address, which no other VIP of a /24 has. A VRID cannot be 0."""
    return address.packed[-1] or _HIGHEST_VRID


def add_instance(context: Context, config: Block, vips: Sequence[Vip], defaults: Block) -> Block:
    """Add one vrrp_instance with these VIPs to the long form, and return it. It has the first VIP's keywords."""
    first = vips[0]
    lines = [(_format_address(vip), vip.path) for vip in vips]
    if first.address.version == 6 and not first.address.is_link_local:
        link_local = _LINK_LOCAL + zlib.crc32(first.address.packed)  # RFC 9568, 5.2.9: such an address comes first
        lines.insert(0, (str(link_local), first.path))
    vrid = derive_vrid(first.address)
    defaults = {"name": f"VIP_{first.label}", "interface": keys.AUTO, "virtual_router_id": vrid, **defaults}
    instance = override(_adapt_defaults(defaults, first.keywords), first.keywords, model.VrrpInstance)
    instance["virtual_ipaddress"] = [line for line, _path in lines]
    is_name_taken = any(other.get("name") == instance["name"] for other in list_blocks(config, "vrrp_instance"))
    if is_name_taken:
        instance["name"] = f"{instance['name']}_{first.label}"
    long_path = context.append_block(config, "vrrp_instance", instance, first.path)
    # A finding about the instance must name the place in the short form where the user can repair it.
    for keyword in instance.keys() - first.item_keywords.keys():
        short_path = f"{context.root}.{keyword}" if keyword in first.inherited else first.path
        context.short_paths[f"{long_path}.{keyword}"] = short_path
    for number, (_line, vip_path) in enumerate(lines):
        context.short_paths[f"{long_path}.virtual_ipaddress[{number}]"] = vip_path
    return instance


def group_by_instance(vips: Sequence[Vip]) -> list[list[Vip]]:
    """Return the VIPs of each instance. VIPs share one only if they have the same family, keywords and written VRID."""
    groups: dict[object, list[Vip]] = {}
    for vip in vips:
        if "virtual_router_id" in vip.keywords:
            family_and_keywords = vip.address.version, repr(sorted(vip.keywords.items()))
            groups.setdefault(family_and_keywords, []).append(vip)
        else:
            groups[vip.path] = [vip]
    return list(groups.values())


def _format_address(vip: Vip) -> str:
    """Return the VIP's line in virtual_ipaddress."""
    line = f"{vip.address}/{vip.prefix} dev {vip.dev}" if vip.dev else f"{vip.address}/{vip.prefix}"
    if vip.address.version == 6:  # as the source of the master's checks, it would get no response from a DR server
        return f"{line} preferred_lft 0"
    return line


def _adapt_defaults(defaults: Block, written: Block) -> Block:
    """Return the defaults without those that contradict the user's keywords."""
    adapted = dict(defaults)
    if "authentication" in written or str(written.get("version")) == "2":  # version 2 counts whole seconds
        adapted.update(version=2, advert_int=1)
    wants_preemption = has_any(written, "preempt_delay", "state") or habits.truth(written.get("preempt"))
    is_address_owner = str(written.get("priority")) == _OWNER_PRIORITY
    if wants_preemption or is_address_owner:
        adapted.pop("nopreempt", None)
    if is_address_owner:
        adapted["state"] = "MASTER"
    # A database's clients must leave at once. A cloud lets only one host send from the VIP.
    cannot_finish = has_any({**defaults, **written}, "reset_connections", "acquire", "active_active")
    if cannot_finish:
        adapted.pop("finish_timeout", None)
    return adapted
