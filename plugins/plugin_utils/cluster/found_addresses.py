# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the addresses of the hosts of which the inventory has only the name; pure.

A host's address is the one in the network of a VIP, by its facts. A host that is dead has no facts, and must not change
the directors' files. So these end with a comment for each address that was found, from which a later play takes it.
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.network import is_address
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import networks
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.long_form import list_blocks, list_named_hosts
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import is_on

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.networks import Address
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import Block

_RECORD = re.compile(r"^# lvs_address (\S+) (.+?)\r?$", re.MULTILINE)


class Found(NamedTuple):
    """The addresses of a host, or the reason why there are none, with its remedy."""

    addresses: Sequence[str] = ()
    reason: str = ""
    remedy: str = ""


def select_unaddressed(configs: Mapping[str, Block], known: Inventory) -> dict[str, list[Block]]:
    """Return the hosts whose address is needed and not stated, each with the long forms that need it.

    configs: by director. Directors that need no address of one another get none, so that their firewall rules do not
    depend on who responds.
    """
    users: dict[str, list[Block]] = {}
    for director, config in configs.items():
        hosts = [host for service in list_blocks(config, "virtual_server") for host in list_named_hosts(service, known)]
        if _needs_peers(config) and len(known.directors(director)) > 1:
            hosts += known.directors(director)
        for host in dict.fromkeys(hosts):
            users.setdefault(host, []).append(config)
    for host in known.groups.get(known.real_servers_group, ()):
        if configs and host not in users and not known.states_address(host) and known.is_derived(host):
            users[host] = list(configs.values())
    return {host: each for host, each in users.items() if not known.states_address(host)}


def _needs_peers(config: Block) -> bool:
    settings = config.get("global_defs")
    words = set(settings) if isinstance(settings, dict) else set()
    if (is_on(config.get("peer_link")) or "peer_key" in words) and words.isdisjoint(("peer", "peers")):
        return True
    routers = list_blocks(config, "vrrp_instance")
    return any(habits.as_list(router.get("unicast_peer")) == ["directors"] for router in routers)


def list_vips(configs: Iterable[Block]) -> list[Address]:
    """Return the addresses of the virtual routers and services, in order."""
    vips: list[Address | None] = []
    for config in configs:
        vips += [vip for router in list_blocks(config, "vrrp_instance") for vip in networks.list_vips(router)]
        vips += map(_parse_service_address, list_blocks(config, "virtual_server"))
    return list(dict.fromkeys(filter(None, vips)))


def _parse_service_address(service: Block) -> Address | None:
    return networks.parse_vip(habits.split_endpoint(str(service.get("address")))[0])


def _read_method(service: Block) -> str:
    method = service.get("lvs_method") or service.get("lb_kind")
    return str(method.get("method") if isinstance(method, dict) else method).upper().partition(" ")[0]


def _list_landmarks(configs: Sequence[Block], *, is_director: bool) -> list[Address]:
    """Return the VIPs in whose networks a host is expected. A real server behind NAT is in that of its gateway."""
    vips = list_vips(configs)
    services = [service for config in configs for service in list_blocks(config, "virtual_server")]
    if is_director or "NAT" not in map(_read_method, services):
        return vips
    served = set(map(_parse_service_address, services))
    return sorted(vips, key=served.__contains__)


def find_in_facts(
    host: str, facts: Mapping[str, Any], configs: Sequence[Block], all_vips: Collection[Address], *, is_director: bool
) -> Found:
    """Return a host's address in each IP version of its clusters, and for a director in each network of a VIP.

    all_vips: those of all clusters. A master has them on its interfaces, and so does a real server for DR.
    """
    landmarks = _list_landmarks(configs, is_director=is_director)
    own = [(name, one) for name, one in networks.list_own_addresses(facts) if one.ip not in all_vips]
    secondaries = networks.list_secondaries(facts)
    chosen: list[str] = []
    for version in dict.fromkeys(vip.version for vip in landmarks) or (4,):
        usable = [one for _name, one in own if one.version == version]
        near = [[one for one in usable if vip in one.network] for vip in landmarks]
        # With TUN or snat, a host may be in no network of a VIP.
        choices = [each for each in near if each] or [usable]
        for choice in choices if is_director else choices[:1]:
            texts = list(dict.fromkeys(str(one.ip) for one in choice))
            texts = [text for text in texts if text not in secondaries] or texts
            if len(texts) > 1:
                where = f"in {choice[0].network}" if any(near) else "and none in the network of a VIP"
                return Found((), f"{host} has the addresses {', '.join(texts)} {where}", advise(host, texts))
            chosen += texts
    if not chosen:
        return Found((), f"{host} has no address in the IP version of the VIPs", advise(host))
    return Found(list(dict.fromkeys(chosen)))


def is_doubtful(found: Found, facts: Mapping[str, Any], configs: Sequence[Block]) -> bool:
    """Return whether the facts gave no address, or one outside the VIPs' networks that no service could reach there."""
    services = [service for config in configs for service in list_blocks(config, "virtual_server")]
    may_be_remote = any(is_on(service.get("snat")) or _read_method(service) == "TUN" for service in services)
    chosen = [one for _name, one in networks.list_own_addresses(facts) if str(one.ip) in found.addresses]
    is_near = any(vip in one.network for one in chosen for vip in list_vips(configs))
    return not found.addresses or not (is_near or may_be_remote)


def prefer_record(found: Found, record: Found, facts: Mapping[str, Any], vips: Sequence[Address]) -> Found:
    """Choose between a doubtful result and the address that an earlier play has found.

    A host that has lost its service address still has its management address, which must not replace it. And a master
    still has the VIP that a play is about to drop, which makes its own address look ambiguous.
    """
    own = {str(one.ip) for _name, one in networks.list_own_addresses(facts)}
    if not found.addresses:
        return record if own.issuperset(record.addresses) else found
    return record if _measure_distance(record, vips) < _measure_distance(found, vips) else found


def _measure_distance(found: Found, vips: Sequence[Address]) -> int:
    """Return the host bits of the smallest network that has one of the addresses and a VIP."""
    pairs = [(ipaddress.ip_address(text), vip) for text in found.addresses for vip in vips]
    return min(((int(one) ^ int(vip)).bit_length() for one, vip in pairs if one.version == vip.version), default=128)


def advise(host: str, candidates: Sequence[str] = ("ADDRESS",)) -> str:
    """Return the remedy for an address that is not known. Any of the candidates may be a VIP, so none is preferred."""
    lines = " or ".join(f"`lvs_address: {address}`" for address in candidates)
    return f"add the line {lines} to host_vars/{host}.yml: the host's own address for the cluster, never a VIP"


def assume(users: Mapping[str, Sequence[Block]], known: Inventory) -> dict[str, Found]:
    """Make up unused addresses next to the VIPs, for a check that contacts no host."""
    configs = list({id(config): config for each in users.values() for config in each}.values())
    taken = set(re.findall(r"[0-9a-f.:]+", str(configs))) | set(re.findall(r"[0-9.]+", str(configs)))
    taken.update(address for host in known.groups["all"] for address in known.addresses(host))
    assumed = {}
    for host, own_configs in users.items():
        is_director = known.is_director(host)
        usual = dict.fromkeys(map(networks.assume_network, _list_landmarks(own_configs, is_director=is_director)))
        if not is_director:
            usual = dict.fromkeys({network.version: network for network in reversed(usual)}.values())
        addresses = []
        for network in usual or [ipaddress.ip_network("192.0.2.0/24")]:
            address = network[1]
            while str(address) in taken:
                address += 1
            taken.add(str(address))
            addresses.append(str(address))
        assumed[host] = Found(addresses)
    return assumed


def format_records(text: str, hosts: Iterable[str], director: str, known: Inventory) -> str:
    """Return the comments for the end of a director's file. hosts: those that its services name."""
    directors = known.directors(director)
    lines = []
    words = set(text.split())
    for host in dict.fromkeys([*directors, *hosts, *known.groups.get(known.real_servers_group, ())]):
        addresses = known.read_found(host).get("addresses", ())
        if addresses and (host in directors or not words.isdisjoint(addresses)) and re.fullmatch(r"[!-~]+", host):
            lines.append(f"# lvs_address {host} {' '.join(addresses)}\n")
    return "".join(lines)


def parse_records(texts: Iterable[str]) -> dict[str, Found]:
    """Return the addresses in the comments of the directors' files, by host. The first file counts."""
    recorded: dict[str, Found] = {}
    for text in texts:
        for host, words in _RECORD.findall(text):
            if all(map(is_address, words.split())):
                recorded.setdefault(host, Found(words.split()))
    return recorded
