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
    Reading,
    has_any,
    is_on,
    list_items,
    list_keywords,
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
    """An item of `vip` or `gateway`. own, inherited: the keywords in that item, and those from beside `vip`."""

    address: ipaddress.IPv4Address | ipaddress.IPv6Address
    prefix: str
    own: Block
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
        """What tells it from the other VIPs in the names of blocks."""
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
        """All that the user has written for its instance."""
        return override(self.inherited, self.own, model.VrrpInstance)

    @property
    def name(self) -> str:
        """That of its instance."""
        return str(self.keywords.get("name", f"VIP_{self.label}"))

    @property
    def moves_alone(self) -> bool:
        """Whether it stays out of the sync group of the VIPs with the same `track`."""
        return self.has_preference or self.is_active_active

    @property
    def units(self) -> list[str]:
        """Those of `run`."""
        return [str(unit) for unit in habits.as_list(self.keywords.get("run") or [])]


def read_vips(reading: Reading, description: Block, key: str, common: Block) -> list[Vip]:
    """Return the valid items of `vip` or `gateway`. common: the keywords of vrrp_instance beside them."""
    if key == "gateway":
        common = {word: value for word, value in common.items() if word in _INHERITED_BY_GATEWAY}
    vips: list[Vip] = []
    for item, path in list_items(description.get(key), f"{reading.root}.{key}"):
        written = item if isinstance(item, dict) else {"address": item}
        vip = _read_item(reading, written, path, common)
        if vip is None:
            continue
        is_repeated = any(other.address == vip.address for other in vips)
        if is_repeated:
            vip = vip._replace(label_suffix=format_name(vip.dev or vip.keywords.get("interface", "")))
        vips.append(vip)
        if "virtual_ipaddress" in vip.keywords:
            remedy = f"list all addresses in {key}"
            reading.refuse("duplicate-keyword", path, f"{key} takes the place of virtual_ipaddress", remedy)
        inherits_peer_addresses = "unicast_peer" not in vip.own and _has_address(common.get("unicast_peer"))
        if key == "gateway" and inherits_peer_addresses:
            text = str(written["address"]).strip()
            remedy = f"write `unicast_peer: directors`, or `gateway: {{address: {text}, unicast_peer: [ADDRESS, ...]}}`"
            reading.refuse("missing-keyword", path, "unicast_peer has only the addresses for the VIP's network", remedy)
    return vips


def _read_item(reading: Reading, written: Block, path: str, inherited: Block) -> Vip | None:
    """Return one item of `vip` or `gateway`, or None if its address is refused."""
    hints.check_keys(reading, written, path, keys.OF_VIP, INSTANCE_KEYS)
    address, dev = written.get("address", ""), written.get("dev") or ""
    text = str(address).strip()
    try:
        parsed = ipaddress.ip_interface(text)
    except ValueError:
        remedy = "write an address such as 192.0.2.80 or 192.0.2.80/24, and several of them as a list"
        if hints.has_address_option(text.split()):
            remedy = hints.FOR_ADDRESS_OPTIONS
        reading.refuse("bad-value", path, f"{quote_value(address)} is not a valid IP address", remedy)
        return None
    if not isinstance(dev, str) or len(dev.split()) > 1:
        reading.refuse("bad-value", f"{path}.dev", "this is not the name of one interface", "write one such as eth1")
    prefix = str(parsed.network.prefixlen) if "/" in text else keys.AUTO
    own = {word: value for word, value in written.items() if word not in keys.OF_VIP}
    vip = Vip(parsed.ip, prefix, own, inherited, path, written.get("track"), str(dev))
    is_active_active = is_on(vip.keywords.get("active_active"))
    return vip._replace(has_preference=has_any(own, "directors", "priority"), is_active_active=is_active_active)


def make_alike(vips: Sequence[Vip]) -> list[Vip]:
    """Return the addresses of a cluster with a gateway, each with what is true of any. A client passes several."""
    is_balanced = any(vip.is_balanced for vip in vips)
    has_preference = any(vip.has_preference for vip in vips)
    is_active_active = any(vip.is_active_active for vip in vips)
    return [
        vip._replace(is_balanced=is_balanced, has_preference=has_preference, is_active_active=is_active_active)
        for vip in vips
    ]


def share_routes(instances: Sequence[Sequence[Vip]]) -> list[list[Vip]]:
    """Return the VIPs of each instance without the routes and rules beside `vip` that need another instance's VIP.

    In a sync group, that one may not be there yet when the first instance becomes master.
    """
    copies = [[vip._replace(inherited=dict(vip.inherited)) for vip in members] for members in instances]
    for word in ("virtual_routes", "virtual_rules"):
        heirs = [members for members in copies if _inherits_in_group(members[0], word)]
        if len(heirs) > 1:
            _distribute_lines(heirs, word)
    return copies


def _inherits_in_group(vip: Vip, word: str) -> bool:
    """Return whether a VIP of the sync group takes this keyword from beside `vip`."""
    return word in vip.inherited and word not in vip.own and not vip.moves_alone


def _distribute_lines(instances: Sequence[Sequence[Vip]], word: str) -> None:
    """Leave each instance only those inherited routes or rules that need one of its VIPs."""
    all_vips = [vip for members in instances for vip in members]
    lines = [(line, _find_needed(line, all_vips)) for line in habits.as_list(all_vips[0].inherited[word])]
    for members in instances:
        inherited = members[0].inherited  # an instance has the keywords of its first VIP
        del inherited[word]
        if kept := [line for line, needed in lines if any(vip.path in needed for vip in members)]:
            inherited[word] = kept


def _find_needed(line: object, vips: Sequence[Vip]) -> set[str]:
    """Return the paths of the VIPs that a route or rule names, else of those in its gateway's network or its family."""
    named = []
    for word in line.values() if isinstance(line, dict) else str(line).split():
        with contextlib.suppress(ValueError):
            named.append(ipaddress.ip_interface(str(word)).ip)
    stated = [vip for vip in vips if vip.prefix != keys.AUTO]  # the host has its own address in the other networks
    networks = {vip.path: ipaddress.ip_interface(f"{vip.address}/{vip.prefix}").network for vip in stated}
    by_address = {vip.path for vip in vips if vip.address in named}
    by_network = {path for path, network in networks.items() if any(address in network for address in named)}
    by_family = {vip.path for vip in vips if named and vip.address.version == named[0].version}
    return by_address or by_network or by_family or {vip.path for vip in vips}


def _has_address(peers: object) -> bool:
    """Return whether a peer is written as an address. A host or a group has one in each network."""
    for peer in habits.as_list(peers):
        text = str(peer.get("address") if isinstance(peer, dict) else peer)
        with contextlib.suppress(ValueError):
            ipaddress.ip_address(text.partition(" ")[0])
            return True
    return False


def derive_vrid(address: ipaddress.IPv4Address | ipaddress.IPv6Address) -> int:
    """Return the last byte of the address, which no other VIP of a /24 has. A VRID cannot be 0."""
    return address.packed[-1] or _HIGHEST_VRID


def add_instance(reading: Reading, config: Block, members: Sequence[Vip], defaults: Block) -> Block:
    """Add the instance of these addresses, and return it."""
    first = members[0]
    vrid = derive_vrid(first.address)
    addresses = [_format_address(vip) for vip in members]
    origins = [vip.path for vip in members]
    if first.address.version == 6 and not first.address.is_link_local:  # RFC 9568, 5.2.9
        addresses.insert(0, str(_LINK_LOCAL + zlib.crc32(first.address.packed)))
        origins.insert(0, first.path)
    derived = {"name": f"VIP_{first.label}", "interface": keys.AUTO, "virtual_router_id": vrid, **defaults}
    instance = override(_adapt_defaults(derived, first.keywords), first.keywords, model.VrrpInstance)
    instance["virtual_ipaddress"] = addresses
    is_name_taken = any(other.get("name") == instance["name"] for other in list_blocks(config, "vrrp_instance"))
    if is_name_taken:
        instance["name"] = f"{instance['name']}_{first.label}"
    path = reading.append_block(config, "vrrp_instance", instance, first.path)
    # A finding about the instance must name the place in the short form where the user can repair it.
    for word in instance.keys() - first.own.keys():
        reading.places[f"{path}.{word}"] = f"{reading.root}.{word}" if word in first.inherited else first.path
    for number, origin in enumerate(origins):
        reading.places[f"{path}.virtual_ipaddress[{number}]"] = origin
    return instance


def group_by_instance(vips: Sequence[Vip]) -> list[list[Vip]]:
    """Return the VIPs of each instance. Those of one family share one if they have the same keywords, with a VRID."""
    groups: dict[object, list[Vip]] = {}
    for vip in vips:
        if "virtual_router_id" in vip.keywords:
            groups.setdefault((vip.address.version, repr(sorted(vip.keywords.items()))), []).append(vip)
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
    if wants_preemption:
        adapted.pop("nopreempt", None)
    if (
        str(written.get("priority")) == _OWNER_PRIORITY
    ):  # the owner of the address always starts as master, and preempts
        adapted.pop("nopreempt", None)
        adapted["state"] = "MASTER"
    # A database's clients must leave at once. A cloud lets only one host send from the VIP.
    cannot_finish = has_any({**defaults, **written}, "reset_connections", "acquire", "active_active")
    if cannot_finish:
        adapted.pop("finish_timeout", None)
    return adapted
