# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes an inventory and group_vars for an existing cluster, from the settings found on its hosts; pure.

A director is a host that has an IPVS table or the files of a tool that creates one. A real server is a host whose
address is in such a table, or that has a virtual address on lo or on a tunnel. If keepalived or lvs-agent runs on the
directors, their keepalived.conf is used unchanged. Otherwise the files of ldirectord, heartbeat and piranha are
converted, and without such files the kernel's table.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from ipaddress import ip_address, ip_network
from typing import TYPE_CHECKING, Any, Callable, NamedTuple

import yaml
from ansible_collections.lvs.cluster.plugins.module_utils.conf import read
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import compare
from ansible_collections.lvs.cluster.plugins.module_utils.host.real_server import LINKS
from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONFIG_FILE
from ansible_collections.lvs.cluster.plugins.plugin_utils.adopt_keepalived import adopt_director
from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import bridge
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import render
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

from ..module_utils.conf import model

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.host.keepalived_setup import Setup

View = Mapping[str, Any]
KEEPALIVED = CONFIG_FILE
CONNECTION = (
    "ansible_host", "ansible_port", "ansible_user", "ansible_connection", "ansible_python_interpreter",
    "ansible_become", "ansible_ssh_args", "ansible_ssh_common_args", "ansible_ssh_private_key_file",
    "ansible_become_method", "ansible_become_user",
)  # fmt: skip
"""The connection variables that are copied to the new inventory. Passwords are not copied."""
_LOCAL = ("127.0.0.1", "::1")


class Adoption(NamedTuple):
    """files: texts by their paths below the folder. findings: what the operator has to know or to do. tables: by
    director, what the new description would change in the kernel's current IPVS table; empty if it changes nothing.
    """

    files: dict[str, str]
    findings: list[str]
    tables: dict[str, list[str]]
    directors: list[str]
    real_servers: list[str]


class _Cluster(NamedTuple):
    """The cluster as the directors' files describe it. documents: the configuration of each director. shared and own:
    the variables for all hosts and for single hosts. servers and services: the addresses of real servers and of
    services. files: scripts and the like, by their path in the folder. peers: the addresses of unicast adverts.
    """

    documents: dict[str, model.Document]
    shared: str
    own: dict[str, str]
    servers: set[str]
    services: set[str]
    files: Mapping[str, str] = {}
    peers: frozenset[str] = frozenset()


def adopt(views: Mapping[str, View], variables: Callable[[str], Mapping[str, Any]]) -> Adoption:
    """The inventory for these hosts. views: the results of cluster_host_info, by host.

    Raises ValueError if none of the hosts is a director, or if the directors' files cannot be converted.
    """
    findings: list[str] = []
    directors = [host for host, view in views.items() if view["table"].strip() or _has_configuration(view)]
    if not directors:
        raise ValueError("no host has an IPVS table or files of ldirectord, heartbeat, piranha or keepalived")
    # The director that holds the addresses now comes first, so that it stays master.
    floating = {address for host in views for address in _virtual(views[host])}
    cluster = _from_keepalived(views, directors, findings) or _from_other_tools(views, directors, findings)
    floating |= cluster.services | {vip for document in cluster.documents.values() for vip in document.list_vips()}
    directors.sort(
        key=lambda host: not floating & {address for _link, address, _length in _host_addresses(views[host])}
    )
    own = {
        host: [one for _link, one, _length in _host_addresses(view) if one not in floating]
        for host, view in views.items()
    }
    findings += [
        f"{host} has a keepalived.conf, but keepalived does not run there: it is not adopted as a director"
        for host, view in views.items()
        if host not in directors and KEEPALIVED in view["files"]
    ]
    real_servers = [
        host
        for host, view in views.items()
        if cluster.servers & set(own[host]) or (host not in directors and _virtual(view))
    ]
    for host in real_servers:
        findings += _real_server_findings(host, views[host], cluster.services)
    unknown = sorted(cluster.servers - {address for each in own.values() for address in each})
    if unknown:
        findings.append(
            f"no host of the inventory has {', '.join(unknown)}: these real servers get clients,"
            " but no play prepares them"
        )
    used_addresses = cluster.servers | cluster.peers
    groups = {
        name: {"hosts": {host: _host(variables(host), own[host], used_addresses) for host in hosts}}
        for name, hosts in (("directors", directors), ("real_servers", real_servers))
    }
    files = {
        "inventory.yml": yaml.safe_dump({"all": {"children": _untagged(groups)}}, sort_keys=False, width=120),
        "group_vars/all.yml": cluster.shared,
        **{f"host_vars/{host}.yml": text for host, text in cluster.own.items()},
    }
    tables = {
        host: _changes(cluster.documents[host], views[host]["table"]) for host in directors if host in cluster.documents
    }
    yaml_files = {path: f"---\n{text}" for path, text in files.items() if text}
    return Adoption({**yaml_files, **cluster.files}, findings, tables, directors, real_servers)


def _changes(document: model.Document, table: str) -> list[str]:
    """What the agent would change in this IPVS table. Empty for a director without a table, such as ldirectord's
    backup."""
    if not table.strip():
        return []
    return list(bridge.table_diff.changes(document, bridge.restore.read(table), bridge.table_diff.Running()))


def _has_configuration(view: View) -> bool:
    """Whether the host has files that define services. A keepalived.conf that no running engine uses does not count."""
    return _runs_keepalived(view) or any(path != KEEPALIVED for path in view["files"])


def _virtual(view: View) -> list[str]:
    """The virtual addresses of a real server: those on lo and on tunnels."""
    return [address for link, address, _length in view["addresses"] if link in LINKS and address not in _LOCAL]


def _host_addresses(view: View) -> list[tuple[str, str, int]]:
    return [
        (link, address, length)
        for link, address, length in view["addresses"]
        if link not in LINKS and not address.lower().startswith("fe80:")
    ]


def _host(host_vars: Mapping[str, object], own: list[str], servers: set[str]) -> dict[str, object]:
    """The inventory variables of one host: its connection variables, and lvs_address."""
    variables = {name: _plain(host_vars[name]) for name in CONNECTION if host_vars.get(name) not in (None, "")}
    addresses = [address for address in own if address in servers] or own[:1]
    return {**variables, "lvs_address": addresses} if addresses else variables


def _plain(value: object) -> Any:
    return value if isinstance(value, (bool, int)) else str(value)


def _from_keepalived(views: Mapping[str, View], directors: list[str], findings: list[str]) -> _Cluster | None:
    """The cluster of directors that run keepalived or lvs-agent. Each director keeps its own files, byte for byte."""
    adopted = {
        host: adopt_director(host, views[host]["node"].partition(".")[0], _setup(views[host]))
        for host in directors
        if _runs_keepalived(views[host])
    }
    if not adopted:
        return None
    servers: set[str] = set()
    services: set[str] = set()
    for host, director in adopted.items():
        for block in director.document.virtual_servers:
            servers |= {server.address for server in block.all_servers}
            services.update(filter(None, [block.find_address()]))
        findings += director.findings
        if "ldirectord" in views[host]["running"]:
            findings.append(
                f"{host}: ldirectord runs beside keepalived:"
                " use lvs-agent convert to add its services to keepalived.conf"
            )
    left = [host for host in directors if host not in adopted]
    if left:
        findings.append(
            f"{', '.join(left)}: no keepalived runs there, while it does on others: write its configuration yourself"
        )
    engine = "agent" if all("lvs-agent" in views[host]["running"] for host in adopted) else "keepalived"
    documents = {host: director.document for host, director in adopted.items()}
    own = {host: director.variables for host, director in adopted.items()}
    files = {path: text for director in adopted.values() for path, text in director.files.items()}
    return _Cluster(documents, f"director_engine: {engine}\n", own, servers, services, files)


def _runs_keepalived(view: View) -> bool:
    has_file = KEEPALIVED in view["files"] or bool(view.get("keepalived"))
    return has_file and bool({"keepalived", "lvs-agent"} & set(view["running"]))


def _setup(view: View) -> Setup:
    """The host's setup. The result of an earlier cluster_host_info has only the main file."""
    setup: Setup = view.get("keepalived") or {
        "path": KEEPALIVED,
        "content": view["files"][KEEPALIVED],
        "includes": {},
        "files": {},
        "left": {},
        "users": [],
    }
    return setup


def _from_other_tools(views: Mapping[str, View], directors: list[str], findings: list[str]) -> _Cluster:
    """The cluster of directors that have files of other tools, or only an IPVS table."""
    sources = {
        host: {path: text for path, text in views[host]["files"].items() if path != KEEPALIVED} for host in directors
    }
    first = next((host for host in directors if sources[host]), directors[0])
    for host in directors:
        findings += [
            f"{path} is not the same on {first} and {host}: that of {first} is taken"
            for path in sorted({*sources[host], *sources[first]})
            if sources[host] and sources[host].get(path) != sources[first].get(path)
        ]
    files = list(sources[first].items()) or [("ipvsadm -S -n", views[first]["table"])]
    converted = bridge.conversion.convert([(f"{first}:{path}", text) for path, text in files], _names(views[first]))
    if converted.description is None:
        raise ValueError("\n".join(finding.render() for finding in converted.findings if finding.level == "error"))
    findings += [
        f"{one.file}:{one.line}: {one.message}" + (f" ({one.help})" if one.help else "")
        for one in converted.findings
        if one.level == "warning"
    ]
    hosts = {}
    for host in directors:
        node = views[host]["node"].lower()
        hosts.update(dict.fromkeys((node, node.partition(".")[0]), host))
        hosts.update({address: host for _link, address, _length in _host_addresses(views[host])})
    for router in converted.description.get("vrrp_instances", ()):
        strangers = [name for name in router.get("directors", ()) if name not in hosts]
        if strangers:
            findings.append(f"the inventory has no host {', '.join(strangers)}, which the old files name as director")
        if "directors" in router:
            router["directors"] = [hosts[name] for name in router["directors"] if name in hosts]
    servers = converted.description.get("virtual_servers", ())
    services = {one["address"] for one in servers if "address" in one}
    if services and not converted.description.get("vrrp_instances"):
        findings.append(
            f"nothing moves {', '.join(sorted(services))} to another director: add vrrp_instances for failover"
        )
    document = converted.file().document
    findings += _proof(converted.description, document, directors)
    text = converted.yaml()
    findings += [f"{name} has to be set, in a vault" for name in re.findall(r"\{\{ (lvs_check_secret_\d+) \}\}", text)]
    documents = dict.fromkeys(directors, document)
    addresses = {each["address"] for one in servers for each in one["real_servers"]}
    routers = converted.description.get("vrrp_instances", ())
    peers = frozenset(address for router in routers for address in getattr(router.get("unicast_peer"), "nodes", ()))
    return _Cluster(documents, text, {}, addresses, services, peers=peers)


def _proof(description: dict[str, Any], converted: model.Document, directors: list[str]) -> list[str]:
    """What differs between the converted files and the file that the roles write from the description."""
    inventory = Inventory({"all": directors, "directors": directors}, lambda _host: {"lvs_address": "192.0.2.1"})
    owners = (name for router in description.get("vrrp_instances", ()) for name in router.get("directors", ()))
    host = next(owners, directors[0])
    rendered = render.of_host(description, host, inventory, "lvs_cluster")
    if rendered.text is None:
        return rendered.errors
    differences = compare.differences(converted, read(rendered.text, host).document, ignore=compare.DERIVED)
    return [f"{host}: {difference.render()}" for difference in differences]


def _names(view: View) -> bridge.names.Names:
    """The host and port names of the files, and the interfaces of their addresses, as on the director."""
    resolved = view["names"]

    def link(address: str) -> tuple[str, int] | None:
        networks = [(name, ip_network(f"{own}/{length}", strict=False)) for name, own, length in _host_addresses(view)]
        candidates = [
            (name, network.prefixlen)
            for name, network in networks
            if bridge.names.is_address(address) and network.num_addresses > 1 and ip_address(address) in network
        ]
        return max(candidates, key=lambda one: one[1], default=None)

    def host(name: str, family: int) -> str | None:
        return next((one for one in resolved["hosts"].get(name, ()) if (":" in one) is (family == 6)), None)

    return bridge.names.Names(host, lambda name, protocol: resolved["ports"].get(name, {}).get(protocol), link)


def _real_server_findings(host: str, view: View, services: set[str]) -> Iterator[str]:
    """What the operator has to do on a real server."""
    held = _virtual(view)
    for line in view["boot"]:
        yield (
            f"{host}: {line['path']}:{line['line']} has {line['address']}, which is on {_link(view, line['address'])}:"
            " take it out after the first play, whose own unit sets the address at boot"
        )
    stale = [address for address in held if address not in services]
    if stale:
        yield f"{host}: {', '.join(stale)} on {_link(view, stale[0])} belongs to no service: it is left alone"
    ignores = [
        int(value) for name, value in view["sysctls"].items() if name.endswith(".arp_ignore") and value.isdigit()
    ]
    if any("." in address and _link(view, address) == "lo" for address in held) and not max(ignores, default=0):
        yield f"{host}: arp_ignore is 0, so it answers for the VIP: the first play corrects that"


def _link(view: View, address: str) -> str:
    return next((link for link, held, _length in view["addresses"] if held == address), "")


def _untagged(value: object) -> Any:
    """The value with Python's own types. Names and numbers from a YAML inventory are subclasses that PyYAML refuses."""
    return json.loads(json.dumps(value))
