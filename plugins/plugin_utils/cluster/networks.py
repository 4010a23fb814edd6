# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fills in `interface: auto` and `ADDRESS/auto` from the director's network that contains the VIP; pure.

Only the director's own facts count, and of these only its permanent addresses. So its file is the same whichever
director is master, and whether or not the others respond.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any, NamedTuple, Union

from ansible_collections.lvs.cluster.plugins.module_utils.conf import ERROR, Finding
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.long_form import list_blocks
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import AUTO, Block

Address = Union[ipaddress.IPv4Address, ipaddress.IPv6Address]
Network = Union[ipaddress.IPv4Network, ipaddress.IPv6Network]
_USUAL_PREFIX = {4: 24, 6: 64}
_AUTO_PREFIX = f"/{AUTO}"
_DELAYS = "interface_up_down_delays"
_INSTANCE_KEYS = ("vrrp_instance", "vrrp_instances")


class Link(NamedTuple):
    """A network on an interface."""

    interface: str
    network: Network


def needs_facts(config: Block) -> bool:
    """Return whether a long form has a value that only the director knows."""
    return any(_has_auto(instance) for instance in list_blocks(config, "vrrp_instance"))


def has_auto_interface(config: Block, vips: Collection[str]) -> bool:
    """Return whether only the director knows the interface of these VIPs."""
    instances = [instance for instance in list_blocks(config, "vrrp_instance") if instance.get("interface") == AUTO]
    return any(str(vip) in vips for instance in instances for vip in list_vips(instance))


def has_facts(facts: Mapping[str, Any]) -> bool:
    """Return whether Ansible has gathered a host's interfaces."""
    return "interfaces" in facts


class Resolver:
    """Completes the long form of one director.

    For an offline check it assumes the usual networks. Without any facts, as in a play for real servers alone, it
    leaves the prefix lengths out, because a wrong one would hide the gateway of NAT.
    """

    def __init__(self, host: str, facts: Mapping[str, Any], config: Block) -> None:
        self._host, self._config = host, config
        self.findings: list[Finding] = []
        self._assumed: list[Link] = []
        self.networks: dict[str, Network] = {}
        """That of each instance's first VIP, by its name, unless it is assumed."""
        vips = {vip for instance in list_blocks(config, "vrrp_instance") for vip in list_vips(instance)}
        self._links: list[Link] = []
        self._has_facts = has_facts(facts)
        self._is_complete = "lo" in facts  # the facts that `check` assumes lack it
        for interface, own in list_own_addresses(facts):
            if own.ip not in vips:
                self._links.append(Link(interface, own.network))

    def resolve(self, path: str) -> Block:
        """Return the configuration without `auto`. path: its name in findings."""
        config = dict(self._config)
        for key in _INSTANCE_KEYS:
            instances = habits.as_list(config.get(key))
            for number, instance in enumerate(instances):
                if isinstance(instance, dict) and _has_auto(instance):
                    instances[number] = self._resolve_instance(instance, f"{path}.{key}[{number}]")
                    config[key] = instances
        if isinstance(config.get(_DELAYS), list):
            config[_DELAYS] = _resolve_delays(config[_DELAYS], list_blocks(config, "vrrp_instance"))
        settings = config.get("global_defs")
        daemon = settings.get("lvs_sync_daemon") if isinstance(settings, dict) else None
        if isinstance(daemon, dict) and daemon.get("interface") == AUTO:
            for instance in list_blocks(config, "vrrp_instance"):
                if instance.get("name") == daemon.get("instance"):
                    resolved = {**daemon, "interface": instance.get("interface")}
                    config["global_defs"] = {**config["global_defs"], "lvs_sync_daemon": resolved}
        return config

    def _resolve_instance(self, instance: Block, path: str) -> Block:
        interface = instance.get("interface")
        stated = "" if interface in (None, AUTO) else str(interface)
        addresses = habits.as_list(instance.get("virtual_ipaddress"))
        for number, item in enumerate(addresses):
            vip, place = parse_vip(item), f"{path}.virtual_ipaddress[{number}]"
            if vip is None:
                continue
            device = _read_device(item) if stated else ""
            link = self._find_link(vip, device or stated, place) or Link(stated or AUTO, ipaddress.ip_network(vip))
            is_routers = link in self._links and device in ("", stated)
            if is_routers:
                self.networks.setdefault(str(instance.get("name")), link.network)
            if interface == AUTO:
                interface = link.interface
            elif link.interface != interface and is_routers:
                message = f"on {self._host} it belongs on {link.interface}, but its virtual router is on {interface}"
                self._refuse(place, message, f"write it as {{address: {vip}, virtual_router_id: NUMBER}}")
            if isinstance(item, str):
                addresses[number] = item.replace(_AUTO_PREFIX, f"/{link.network.prefixlen}" if self._has_facts else "")
        if interface == AUTO and not self.findings:
            self._refuse(f"{path}.interface", "the interface cannot be derived from any VIP", "write `interface: NAME`")
        resolved = {**instance, "virtual_ipaddress": addresses}
        return {**resolved, "interface": interface} if interface else resolved

    def _find_link(self, vip: Address, stated: str, path: str) -> Link | None:
        """Choose the longest prefix, as the kernel does. A stated interface need not have the VIP's network."""
        links = [link for link in self._links if vip in link.network and stated in ("", link.interface)]
        if not links and not self._is_complete:
            return self._assume_link(vip, stated)
        if not links:
            if not stated:
                self._refuse_unknown_network(vip, path)
            return None
        best = max(links, key=lambda link: link.network.prefixlen)
        names = sorted({link.interface for link in links if link.network == best.network})
        if len(names) > 1:
            message = f"{self._host} has the network {best.network} on {' and '.join(names)}"
            self._refuse(path, message, f"choose one: add `interface: {names[0]}` beside the address")
        return best

    def _assume_link(self, vip: Address, stated: str) -> Link:
        """The first network of each family is on eth0, the second on eth1."""
        network = assume_network(vip)
        earlier = [link.network for link in self._assumed if link.network.version == vip.version]
        position = list(dict.fromkeys([*earlier, network])).index(network)
        link = Link(stated or f"eth{position}", network)
        self._assumed.append(link)
        return link

    def _refuse_unknown_network(self, vip: Address, path: str) -> None:
        links = [link for link in dict.fromkeys(self._links) if link.network.version == vip.version]
        present = ", ".join(f"{link.network} on {link.interface}" for link in links) or f"no IPv{vip.version} network"
        example = links[0].interface if links else "NAME"
        remedy = (
            f"correct the VIP, or give {self._host} an address in its network. Only if a router sends the VIP to the"
            f" directors, add `interface: {example}` beside it"
        )
        self._refuse(path, f"{vip} is in no network of {self._host}, which has {present}", remedy)

    def _refuse(self, path: str, message: str, remedy: str) -> None:
        self.findings.append(Finding(ERROR, "unknown-network", message, remedy, path=path))


def assume_network(vip: Address) -> Network:
    """Return the network of the usual size around an address."""
    return ipaddress.ip_network((vip, _USUAL_PREFIX[vip.version]), strict=False)


def list_secondaries(facts: Mapping[str, Any]) -> set[str]:
    """Return the IPv4 addresses that are not the first of their interface. Other programs may move them."""
    devices = [facts.get(name.replace("-", "_")) or {} for name in facts.get("interfaces", ())]
    return {str(entry["address"]) for device in devices for entry in device.get("ipv4_secondaries", ())}


def select_address(addresses: Sequence[str], network: Network) -> str | None:
    """Return the first of a host's addresses that is in the network."""
    for text in addresses:
        address = parse_vip(text)
        if address is not None and address in network:
            return text
    return None


def _resolve_delays(lines: list[Any], instances: Sequence[Block]) -> list[Any]:
    """Replace the line for `auto` by one for each interface of an instance that has no line of its own."""
    names = [line.get("interface") if isinstance(line, dict) else None for line in lines]
    if AUTO not in names:
        return lines
    interfaces = dict.fromkeys(str(instance["interface"]) for instance in instances if "interface" in instance)
    added = [{**lines[names.index(AUTO)], "interface": name} for name in interfaces if name not in names]
    return [*added, *(line for line, name in zip(lines, names) if name != AUTO)]


def find_service_family(service: Block) -> int:
    """Return the address family of a service, from its own keywords. It is 4 if they do not say."""
    return 6 if ":" in str(service.get("address") or "") or service.get("ip_family") == "inet6" else 4


def find_router_family(router: Block) -> int:
    """Return the address family of a virtual router, from its first address. A label can have a colon too."""
    for item in habits.as_list(router.get("virtual_ipaddress")):
        address = str(item.get("address") if isinstance(item, dict) else item).strip().partition(" ")[0]
        return 6 if ":" in address else 4
    return 4


def _read_device(item: object) -> str:
    """Return the `dev` of a line of virtual_ipaddress, or ''."""
    words = item.split() if isinstance(item, str) else []
    return words[words.index("dev") + 1] if "dev" in words[:-1] else ""


def _has_auto(instance: Block) -> bool:
    return instance.get("interface") == AUTO or _AUTO_PREFIX in str(instance.get("virtual_ipaddress"))


def list_vips(instance: Block) -> Iterator[Address | None]:
    """Yield the addresses of a virtual router, as `parse_vip` reads them."""
    for key in ("virtual_ipaddress", "virtual_ipaddress_excluded"):
        yield from map(parse_vip, habits.as_list(instance.get(key)))


def parse_vip(item: object) -> Address | None:
    """Return None for a link-local IPv6 address, which fits every interface, and for what the reader will refuse."""
    text = str(item.get("address") if isinstance(item, dict) else item)
    try:
        address = ipaddress.ip_address(text.strip().partition(" ")[0].partition("/")[0])
    except ValueError:
        return None
    return None if address.version == 6 and address.is_link_local else address


def list_own_addresses(
    facts: Mapping[str, Any],
) -> Iterator[tuple[str, ipaddress.IPv4Interface | ipaddress.IPv6Interface]]:
    """Yield a host's addresses with their interfaces, except those of lo and link-local ones."""
    for name in facts.get("interfaces", ()):
        device = facts.get(name.replace("-", "_")) or {}
        interface = str(device.get("device") or name.rpartition("_")[0])  # the label eth0:1 appears as eth0_1
        for entry in (device.get("ipv4"), *device.get("ipv4_secondaries", ()), *device.get("ipv6", ())):
            if interface not in ("", "lo") and entry and entry.get("prefix") and parse_vip(entry["address"]):
                yield interface, ipaddress.ip_interface(f"{entry['address']}/{entry['prefix']}")
