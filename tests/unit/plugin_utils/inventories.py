# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""An inventory to derive from: two directors, two real servers with IPv4 and IPv6."""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

HOSTS = {
    "d1": {"ansible_host": "192.0.2.1"},
    "d2": {"ansible_host": "192.0.2.2"},
    "r1": {"lvs_address": ["192.0.2.11", "2001:db8::11"]},
    "r2": {"lvs_address": ["192.0.2.12", "2001:db8::12"]},
}
GROUPS = {"all": list(HOSTS), "directors": ["d1", "d2"], "real_servers": ["r1", "r2"]}
ROUTER = {"name": "V", "interface": "eth0", "virtual_router_id": 51, "virtual_ipaddress": ["192.0.2.80/24"]}
SERVICE = {
    "address": "192.0.2.80",
    "port": 80,
    "protocol": "TCP",
    "lvs_method": "DR",
    "real_servers": "real_servers",
    "TCP_CHECK": {"connect_timeout": 3},
}
CLUSTER = {"vrrp_instances": [ROUTER], "virtual_servers": [SERVICE]}


def inventory(description=None, groups=GROUPS, **variables):
    """The inventory, with more variables for some hosts, and the description (when there is one) for the directors."""
    cluster_vars = {"lvs_cluster": description} if description is not None else {}
    hosts = {name: {**own, **cluster_vars, **variables.get(name, {})} for name, own in HOSTS.items()}
    hosts.update({name: own for name, own in variables.items() if name not in hosts})
    return Inventory(groups, hosts.__getitem__)


def inventory_of_pages(description):
    """The hosts that the manual's examples name: those of `inventory`, and a third real server."""
    groups = {name: hosts if name == "directors" else [*hosts, "r3"] for name, hosts in GROUPS.items()}
    groups["web"] = groups["real_servers"]
    return inventory(description, groups, r3={"lvs_address": ["192.0.2.13", "2001:db8::13"]})


def make_facts(**interfaces):
    """Ansible's facts of a host with these addresses by interface."""
    facts = {"interfaces": ["lo", *interfaces], "lo": {"device": "lo"}}
    for name, texts in interfaces.items():
        entries = [dict(zip(("address", "prefix"), text.split("/"))) for text in texts]
        ipv4 = [entry for entry in entries if "." in entry["address"]]
        device = {"device": name, "ipv6": [entry for entry in entries if entry not in ipv4]}
        if ipv4:
            device.update(ipv4=ipv4[0], ipv4_secondaries=ipv4[1:])
        facts[name.replace("-", "_")] = device
    return facts


def with_networks(description, **variables):
    """The inventory with the directors' facts, and more variables for both of them."""
    directors = {}
    for last in (1, 2):
        facts = make_facts(eth0=[f"192.0.2.{last}/24", f"2001:db8::a{last}/64"], eth1=[f"10.0.0.10{last}/16"])
        directors[f"d{last}"] = {"ansible_facts": facts, **variables}
    return inventory(description, **directors)
