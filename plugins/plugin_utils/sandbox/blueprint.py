# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the sandbox knows of the user's request and inventory; pure. Both travel as JSON."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Collection
from typing import TYPE_CHECKING, Any, TypedDict

from ansible_collections.lvs.cluster.plugins.module_utils.network import is_address
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import format_name
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check, fwmarks
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import plain

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

FAULTS = ("server", "service", "link", "master")
HOSTS = "lvs_sandbox_hosts"


class SandboxError(Exception):
    """The test has failed. The message has the cause and the remedy."""


class StatedHost(TypedDict, total=False):
    """What the inventory does not tell about a host."""

    interfaces: dict[str, list[str]]
    """Addresses with their prefix lengths."""
    ports: list[int]
    """Where the real host listens."""


class Request(TypedDict):
    """The options of the module sandbox."""

    project: str
    playbook_dir: str
    """Where the playbook that deploys has its group_vars, host_vars and files; '' if there is none."""
    inventories: list[str]
    arguments: list[str]
    prepare: str
    hosts: dict[str, StatedHost]
    faults: list[str]
    is_verbose: bool


class ClusterBlueprint(TypedDict):
    """One cluster. texts, engines: by director. marks, ports, ignored: the values of their variables."""

    texts: dict[str, str]
    engines: dict[str, str]
    marks: object
    ports: list[int]
    ignored: list[str]


class Blueprint(TypedDict):
    """A valid inventory."""

    clusters: dict[str, ClusterBlueprint]
    addresses: dict[str, list[str]]
    """Those of directors and real servers."""
    with_lvs_address: list[str]
    """The directors whose address is not merely the one at which Ansible logs in."""
    found: dict[str, object]
    """The variable lvs_found, for the hosts of which the inventory has only the name."""
    made_up: dict[str, list[str]]
    """The addresses of those of them that have no cached facts."""
    unrouted: list[str]
    """The real servers whose route to the director the user sets."""
    accounts: list[str]
    """The users and groups that own scripts."""
    inventories: list[str]
    facts: dict[str, dict[str, object]]
    """Those that had to be assumed, by host."""
    network_hosts: list[str]
    """The directors whose facts only tell the networks of the VIPs. The verdict lists each network by itself."""
    warnings: list[str]


def describe_inventory(
    known: Inventory,
    sources: list[str],
    warnings: list[str],
    facts: dict[str, dict[str, object]],
    network_hosts: Collection[str] = (),
) -> Blueprint:
    """Return the blueprint of the clusters that lvs_clusters selects. Raises SandboxError."""
    texts = check.check_all(known).texts
    clusters: dict[str, ClusterBlueprint] = {}
    accounts: list[str] = []
    for name, directors in known.clusters().items():
        variables = known.variables(directors[0])
        if name not in (_read_list(variables.get("lvs_clusters")) or [name]):
            continue
        ports = _read_list(variables.get("lvs_verify_ports"))
        _check_ports(ports, "lvs_verify_ports")
        clusters[name] = {
            "texts": {host: texts[host] for host in directors},
            "engines": {host: str(known.variables(host).get("director_engine", "agent")) for host in directors},
            "marks": plain(variables.get(fwmarks.VARIABLE)),
            "ports": [int(port) for port in ports],
            "ignored": _read_list(variables.get("lvs_ignore_findings")),
        }
        for script in variables.get("director_scripts") or ():
            accounts += [str(script[key]) for key in ("owner", "group") if script.get(key)]
    if not clusters:
        raise SandboxError(f"no cluster is selected: set lvs_clusters to some of {list(known.clusters())}")
    for host in known.list_members():
        for address in known.addresses(host):
            if not is_address(address):
                raise SandboxError(f"{host}: '{address}' is not a valid IP address: correct its lvs_address")
    servers = known.groups.get(known.real_servers_group, ())
    return {
        "clusters": clusters,
        "addresses": {host: known.addresses(host) for host in (*known.every_director(), *servers)},
        "with_lvs_address": [host for host in known.every_director() if known.variables(host).get("lvs_address")],
        "found": {host: known.read_found(host) for host in known.groups["all"] if known.read_found(host)},
        "made_up": {},
        "unrouted": [host for host in servers if known.variables(host).get("real_server_route") == "none"],
        "accounts": accounts,
        "inventories": sources,
        "facts": facts,
        "network_hosts": sorted(network_hosts),
        "warnings": warnings,
    }


def read_stated_hosts(value: dict[str, Any]) -> dict[str, StatedHost]:
    """Validate lvs_sandbox_hosts. Raises SandboxError."""
    hosts: dict[str, StatedHost] = {}
    for host, stated in value.items():
        place = f"{HOSTS}.{host}"
        if not isinstance(stated, dict) or stated.keys() - {"interfaces", "ports"}:
            raise SandboxError(f"{place}: write a mapping with the keys interfaces and ports, or one of them")
        hosts[host] = {"interfaces": _read_interfaces(stated.get("interfaces", {}), f"{place}.interfaces")}
        if "ports" in stated:
            ports = _read_list(stated["ports"])
            _check_ports(ports, f"{place}.ports")
            hosts[host]["ports"] = [int(port) for port in ports]
    return hosts


def _read_interfaces(value: object, place: str) -> dict[str, list[str]]:
    remedy = "write names and addresses with prefix lengths, as in {eth1: [10.0.0.2/24]}"
    if not isinstance(value, dict):
        raise SandboxError(f"{place}: {remedy}")
    interfaces = {name: _read_list(addresses) for name, addresses in value.items()}
    for name, addresses in interfaces.items():
        if not re.fullmatch(r"(?!lo$)[\w.-]{1,15}", name) or not all("/" in address for address in addresses):
            raise SandboxError(f"{place}.{name}: {remedy}")
        for address in addresses:
            try:
                ipaddress.ip_interface(address)
            except ValueError:
                raise SandboxError(f"{place}.{name}: {address!r} is not a valid address; {remedy}") from None
    return interfaces


def _check_ports(words: list[str], place: str) -> None:
    for word in words:
        if not word.isdecimal() or not 0 < int(word) < 65536:
            raise SandboxError(f"{place}: {word!r} is not a port; write a list such as [80, 443]")


def _read_list(value: object) -> list[str]:
    if isinstance(value, (list, tuple)):
        return [format_name(item) for item in value]
    return format_name(value or "").replace(",", " ").split()
