# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds addresses and scripts on which the inventory and the directors' files disagree, as after a typo; pure.

All are warnings, because a host may have an address or a file of which the inventory does not tell.
"""

from __future__ import annotations

import ipaddress
import posixpath
from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf import WARNING, Finding
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules.global_defs import scripts
from ansible_collections.lvs.cluster.plugins.module_utils.conf.suggest import nearest
from ansible_collections.lvs.cluster.plugins.module_utils.network import (
    family_of,
    is_address,
    normalise_address,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import director_scripts, endpoints

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

_OWNER_PRIORITY = 255


def list_warnings(documents: Mapping[str, model.Document], known: Inventory) -> list[Finding]:
    """Return the warnings for one cluster. documents: by director."""
    warnings = list(_check_addresses(documents, known))
    for host, document in documents.items():
        warnings += _check_network(host, documents, known)
        warnings += _check_scripts(host, document, known)
    return list(dict.fromkeys(warnings))


def _check_addresses(documents: Mapping[str, model.Document], known: Inventory) -> Iterator[Finding]:
    instances = [instance for document in documents.values() for instance in document.vrrp_instances]
    owned = {instance.name for instance in instances if instance.priority == _OWNER_PRIORITY}
    users = {}
    for instance in instances:
        if instance.name not in owned:
            for item in instance.all_addresses:
                users[normalise_address(item.address)] = f"a VIP of {instance.name}"
    for host in dict.fromkeys([*documents, *known.groups.get(known.real_servers_group, ())]):
        for address in dict.fromkeys(known.addresses(host)):
            remedy = f"correct lvs_address or ansible_host of {host}"
            if not is_address(address):
                yield Finding(WARNING, "no-address", f"'{address}' is not a valid IP address", remedy, path=host)
            elif user := users.get(normalise_address(address)):
                message = f"its address {address} is also {user}"
                yield Finding(WARNING, "address-in-use", message, f"{remedy}, or the other", path=host)
            elif not ipaddress.ip_address(address).is_loopback:
                users[normalise_address(address)] = f"that of {host}"


def _check_network(host: str, documents: Mapping[str, model.Document], known: Inventory) -> Iterator[Finding]:
    """Warn if only other directors are in the network of a VIP. If none is, all may have management addresses."""
    multicast = [instance for instance in documents[host].vrrp_instances if not instance.unicast_peer]
    for item in endpoints.router_addresses(multicast):
        if not item.prefixlen:
            continue
        network = ipaddress.ip_interface(f"{item.address}/{item.prefixlen}").network
        inside = []
        for director in documents:
            if any(ipaddress.ip_address(one) in network for one in filter(is_address, known.addresses(director))):
                inside.append(director)
        own = [one for one in known.addresses(host) if is_address(one) and family_of(one) == network.version]
        if own and inside and host not in inside and network.num_addresses > 1:
            message = (
                f"its address {own[0]} is not in {network}, the network of {inside[0]} and the VIP: multicast adverts"
                " do not cross a router"
            )
            remedy = f"set lvs_address of {host} to its address in that network"
            yield Finding(WARNING, "other-network", message, remedy, path=host)


def _check_scripts(host: str, document: model.Document, known: Inventory) -> Iterator[Finding]:
    installed = director_scripts.list_destinations(known.variables(host).get("director_scripts"))
    if not installed:
        return
    named = {word for _block, _keyword, script in scripts(document) if script for word in script.argv}
    unused = {posixpath.basename(path): path for path in installed if path not in named}
    for path in sorted(named.difference(installed)):
        similar = nearest(posixpath.basename(path), unused) if path.startswith("/") else None
        if similar:
            message = (
                f"the configuration names {path}, but director_scripts installs {unused[similar]}, which it does not"
                " name"
            )
            remedy = "write the same path in both"
            yield Finding(WARNING, "missing-script", message, remedy, path=host)
