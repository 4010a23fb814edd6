# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds differences between a cluster's file and the inventory; pure.

These are real servers that no play prepares, addresses of another network, and services whose address no virtual router
has.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf import ERROR, WARNING, Finding, model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model.spec import spec
from ansible_collections.lvs.cluster.plugins.module_utils.health import file_rules
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import includes, real_server_plan
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import is_short

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

_DESCRIPTIONS = ("director_config", "lvs_cluster")


def errors(directors: Sequence[str], document: model.Document, inventory: Inventory) -> Iterator[Finding]:
    """Mistakes that make a service fail although every task succeeds."""
    yield from _loopback(directors, document, inventory)
    left_out = [host for host in _servers(document, inventory) if _needs(host, document, inventory)]
    group = inventory.real_servers_group
    prepared = {*inventory.groups.get(group, ()), *directors}
    missing = [host for host in left_out if host not in prepared]
    if missing:
        message = (
            f"a service sends to these hosts, and they are not in the group {group}: no play prepares them as real"
            " servers"
        )
        remedy = f"make their group a child of {group}, or name it in lvs_real_servers_group"
        yield Finding(ERROR, "unprepared-real-server", message, remedy, path=", ".join(missing))


def warnings(document: model.Document, inventory: Inventory) -> Iterator[Finding]:
    """Settings that are valid but rarely intended."""
    for finding in file_rules.check_file(document):
        yield Finding(WARNING, finding.code, finding.cause, finding.remedy, path=finding.subject)
    yield from _outside(document, inventory)


def warn_of_stray_keys(host: str, name: str, description: object, inventory: Inventory) -> Iterator[Finding]:
    """Warn of keys of a cluster configuration that have lost their indentation. name: the configuration's variable."""
    if not isinstance(description, dict) or "content" in description:
        return
    keys = [keyword.attribute for keyword in spec(model.Document).keywords if "_" in keyword.attribute]
    if is_short(description):
        keys += ["services", "track", "virtual_router_id", "unicast_peer"]
    for key in ("peer_link", "announce", *keys):
        if key in inventory.variables(host) and not {key, key.removesuffix("s")} & set(description):
            message = "it is a variable of its own, and has no effect on the cluster"
            remedy = f"indent it, so that it is inside {name}"
            yield Finding(WARNING, "misplaced-keyword", message, remedy, path=key)


def warn_of_unused_cluster(directors: Sequence[str], inventory: Inventory) -> Iterator[Finding]:
    """Warn of an lvs_cluster that director_config hides, as it does after `adopt`.

    A mapping on only some of the directors is the usual way to give them another configuration.
    """
    hiding = [host for host in directors if all(name in inventory.variables(host) for name in _DESCRIPTIONS)]
    if len(hiding) < len(directors):
        hiding = [host for host in hiding if _is_text(inventory.description(host))]
    if hiding:
        message = f"it is not used on {', '.join(hiding)}, because director_config is set there and takes precedence"
        remedy = "to use lvs_cluster, remove director_config, which `adopt` writes into host_vars"
        yield Finding(WARNING, "keyword-without-effect", message, remedy, path="lvs_cluster")


def _is_text(description: object) -> bool:
    return isinstance(description, str) or includes.has_includes(description)


def _servers(document: model.Document, inventory: Inventory) -> list[str]:
    """The hosts of the inventory that the file uses as real servers."""
    used = real_server_plan.addresses_of(document)
    return [host for host in inventory.groups.get("all", ()) if set(inventory.addresses(host)) & used]


def _needs(host: str, document: model.Document, inventory: Inventory) -> bool:
    """Whether the host needs settings to receive packets of a service. With NAT it does not."""
    services = real_server_plan.services(document, inventory.addresses(host))
    return any(one["lvs_method"] != "NAT" for one in services)


def _loopback(directors: Sequence[str], document: model.Document, inventory: Inventory) -> Iterator[Finding]:
    """Errors about hosts whose address is a loopback address.

    With Vagrant, ansible_host is 127.0.0.1 with a forwarded port. That is not the host's address in the cluster.
    """
    peer_addresses = {peer.address for instance in document.vrrp_instances for peer in instance.unicast_peer}
    peer_addresses |= {instance.unicast_src_ip or "" for instance in document.vrrp_instances}
    unicast_hosts = [host for host in directors if peer_addresses & set(inventory.addresses(host))]
    for host in dict.fromkeys([*unicast_hosts, *_servers(document, inventory)]):
        for address in inventory.addresses(host):
            if ipaddress.ip_address(address).is_loopback:
                message = f"its address in the cluster would be {address}"
                remedy = f"set lvs_address of {host} to the address that the other hosts reach"
                yield Finding(ERROR, "loopback-address", message, remedy, path=host)


def _outside(document: model.Document, inventory: Inventory) -> Iterator[Finding]:
    """Warnings about real servers for DR that are outside the networks of the virtual addresses.

    DR needs real servers on the segment of the virtual address, but ansible_host is often a management address.
    """
    networks = [
        ipaddress.ip_network(f"{item.address}/{item.prefixlen}", strict=False)
        for instance in document.vrrp_instances
        for item in instance.all_addresses
        if item.prefixlen is not None and item.prefixlen < (128 if ":" in item.address else 32)
    ]
    for host in _servers(document, inventory):
        if inventory.variables(host).get("lvs_address") is not None:
            continue
        methods = {one["lvs_method"] for one in real_server_plan.services(document, inventory.addresses(host))}
        if "DR" not in methods:
            continue
        if inventory.read_found(host):  # its facts had no better address, so lvs_address could name none
            source, remedy = "", f"give {host} an address in that network, or use another lvs_method"
        else:
            source, remedy = " (ansible_host)", f"if that is its management address, set lvs_address of {host}"
        for text in inventory.addresses(host):
            address = ipaddress.ip_address(text)
            near = [network for network in networks if network.version == address.version]
            if near and not address.is_loopback and not any(address in network for network in near):
                message = (
                    f"its address {text}{source} is in no network of the virtual addresses"
                    f" ({', '.join(map(str, near))}): DR does not reach it there"
                )
                yield Finding(WARNING, "other-network", message, remedy, path=host)
