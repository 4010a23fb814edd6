# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whose facts a play gathers, and assumes the usual ones where no host is contacted."""

from __future__ import annotations

import ipaddress
from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from typing import TYPE_CHECKING

from ansible import constants
from ansible.errors import AnsibleError
from ansible_collections.lvs.cluster.plugins.module_utils.network import is_address
from ansible_collections.lvs.cluster.plugins.plugin_utils import project
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import derive, found_addresses, inventory, networks
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.fact_use import FactUse

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.scope import Scope

ASSUMED_INTERFACE = "eth0"
STATED = "lvs_sandbox_interfaces"
"""Inside the sandbox, this variable has the interfaces that the user has stated, by host."""
Interfaces = Mapping[str, Sequence[str]]
"""Addresses by interface, each with its prefix length if that is known."""


def find_use(scope: Scope, known: inventory.Inventory, ignored: Collection[str] = ()) -> FactUse:
    """Return whose facts the settings use. If a lookup of a template fails, it may need those of any member."""
    use = FactUse(known, scope.read_raw, project.read_template, ignored)
    if "template" in use.words:
        try:
            for host in known.every_director():
                scope.require_defined(host, known.name_description(host))
        except AnsibleError:
            use.hosts.update(known.list_members())
    if "lvs_cluster" not in ignored:
        for host in known.every_director():
            with suppress(AnsibleError):  # cluster_check reports it
                use.configs[host] = derive.expand(known.description(host), host, known).config
        staying = {host for hosts in known.clusters().values() for host in hosts}
        configs = {host: config for host, config in use.configs.items() if host in staying}
        use.unaddressed = found_addresses.select_unaddressed(configs, known)
        with_auto = [host for host, config in use.configs.items() if networks.needs_facts(config)]
        use.network_hosts.update({*with_auto, *use.unaddressed} - use.hosts)
        use.hosts.update(use.network_hosts)
    return use


def list_lacking_hosts(use: FactUse) -> list[str]:
    """Return the hosts whose facts are used and not known."""
    return sorted(filter(use.lacks_facts, use.hosts))


def list_hosts_to_ask(use: FactUse, played: Collection[str]) -> list[str]:
    """Like any play, renew the cached facts of its own hosts, unless the setting `gathering` says otherwise."""
    read_setting = constants.config.get_config_value
    is_renewed = read_setting("DEFAULT_GATHERING") == "implicit" and not read_setting("CACHE_PLUGIN").endswith("memory")
    return sorted(host for host in use.hosts if use.lacks_facts(host) or (is_renewed and host in played))


def find_addresses(use: FactUse, known: inventory.Inventory) -> dict[str, found_addresses.Found]:
    """Return what the facts tell of the hosts whose address the inventory does not state."""
    vips = set(found_addresses.list_vips(use.configs.values())) if use.unaddressed else set()
    found = {}
    for host, configs in use.unaddressed.items():
        if networks.has_facts(own := known.read_facts(host)):
            found[host] = found_addresses.find_in_facts(host, own, configs, vips, is_director=known.is_director(host))
    return found


def assume_addresses(scope: Scope, known: inventory.Inventory, use: FactUse) -> dict[str, Sequence[str]]:
    """Give an address to each host that needs one, from cached facts or made up. Return those that are made up."""
    found = find_addresses(use, known)
    scope.add_variable(inventory.FOUND, {host: one._asdict() for host, one in found.items()})
    unknown = {host: configs for host, configs in use.unaddressed.items() if host not in found}
    assumed = found_addresses.assume(unknown, known) if unknown else {}
    scope.add_variable(inventory.FOUND, {host: one._asdict() for host, one in assumed.items()})
    return {host: one.addresses for host, one in assumed.items()}


def assume_facts(
    scope: Scope, known: inventory.Inventory, stated: Mapping[str, Interfaces]
) -> dict[str, dict[str, object]]:
    """Give the usual facts to the hosts that lack some, and return them by host. stated: the user's, by host."""
    assumed = {}
    for host in list_lacking_hosts(find_use(scope, known)):
        usual = _make_facts(host, known.addresses(host) or known.list_login_address(host), stated.get(host, {}))
        cached = scope.read_raw(host).get("ansible_facts") or {}
        assumed[host] = {name: value for name, value in usual.items() if name not in cached}
    if assumed:
        scope.assume(assumed)
    return assumed


def warn_of_assumed_facts(hosts: Collection[str]) -> list[str]:
    """Return the warning of `check`, if there are such hosts."""
    warning = (
        f"{', '.join(hosts)}: no facts are gathered. Name and default address are taken from the inventory, and the"
        f" default interface is {ASSUMED_INTERFACE}. Other facts must come from a fact cache"
    )
    return [warning] if hosts else []


def _make_facts(host: str, addresses: Sequence[str], stated: Interfaces) -> dict[str, object]:
    """The default interface is the one with the inventory's address."""
    own = [ipaddress.ip_address(address) for address in addresses if is_address(address)]
    interfaces = {name: list(texts) for name, texts in stated.items()}
    placed = {ipaddress.ip_interface(text).ip for texts in stated.values() for text in texts}
    for address in own:
        if address not in placed:
            interfaces.setdefault(ASSUMED_INTERFACE, []).append(str(address))
    facts: dict[str, object] = {"hostname": host.partition(".")[0], "fqdn": host, "nodename": host}
    defaults: dict[str, object] = {}
    for name, texts in interfaces.items():
        device: dict[str, object] = {"device": name}
        if ipv4 := [_describe_address(text) for text in texts if ":" not in text]:
            device["ipv4"] = ipv4[0]
        if ipv6 := [_describe_address(text) for text in texts if ":" in text]:
            device["ipv6"] = ipv6
        facts[name.replace("-", "_")] = device
        for text in texts:
            address = ipaddress.ip_interface(text).ip
            if address in own or f"default_ipv{address.version}" not in defaults:
                defaults[f"default_ipv{address.version}"] = {"interface": name, **_describe_address(text)}
    every = [text.partition("/")[0] for texts in interfaces.values() for text in texts]
    facts["all_ipv4_addresses"] = [text for text in every if ":" not in text]
    facts["all_ipv6_addresses"] = [text for text in every if ":" in text]
    facts["interfaces"] = ["lo", *(interfaces or [ASSUMED_INTERFACE])]
    return {**facts, "default_ipv4": {"interface": ASSUMED_INTERFACE}, **defaults}


def _describe_address(text: str) -> dict[str, str]:
    parsed = ipaddress.ip_interface(text)
    facts = {"address": str(parsed.ip)}
    if "/" in text:
        network = parsed.network
        facts.update(prefix=str(network.prefixlen), netmask=str(network.netmask), network=str(network.network_address))
    return facts
