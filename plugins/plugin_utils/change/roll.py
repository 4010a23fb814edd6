# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which real servers `maintain` takes, in which order, and on which directors it drains them; pure."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.network import normalise_address, parse_server
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import quote_value
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServerKey
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.admission import CLUSTERS, parse_names
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.forecast import predict_roll
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.transaction import FORCE, RefusalError

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

Values = Mapping[str, Any]
SERVERS, BATCH = "maintain_servers", "maintain_batch"


class Options(NamedTuple):
    """The variables of the playbook.

    hosts: those that --limit allows. servers: the value of maintain_servers as its only item, or no item.
    has_singular: maintain_server is defined. clusters: lvs_clusters. numbers: by the names of their variables.
    """

    hosts: Sequence[str]
    servers: Sequence[object]
    numbers: Values
    has_singular: bool = False
    clusters: object = ()
    force: bool = False


class _Cluster(NamedTuple):
    """servers: by each director whose agent responds, the addresses that it uses. addresses: those of any director.
    out: those that are drained or down. refusal: why its servers cannot be drained safely, or ''.
    """

    servers: dict[str, set[str]]
    addresses: set[str]
    out: set[str]
    refusal: str


def plan_roll(inventory: Inventory, options: Options, results: Values, configured: Values) -> dict[str, Any]:
    """Return a `refusal`, `notes`, and the `order` of the real servers, which is empty if directors are maintained.

    results: those of director_info, by director. configured: the cluster configurations, as cluster_check expects them.
    """
    plan: dict[str, Any] = {"order": [], "notes": [], "forecast": [], "refusal": ""}
    try:
        _check_options(options)
        if options.servers:
            plan.update(_plan_servers(inventory, options, results, configured))
    except RefusalError as error:
        plan["refusal"] = f"Nothing was changed: {error}"
    return plan


def _check_options(options: Options) -> None:
    if options.has_singular and not options.servers:  # the tasks for a server would run on the directors
        raise RefusalError(f"maintain_server is not an option\n  help: write {SERVERS}")
    for name, value in options.numbers.items():
        lowest = 1 if name == BATCH else 0
        if not str(value).isdecimal() or int(value) < lowest:
            raise RefusalError(f"{name}: {quote_value(value)} is not valid\n  help: write a whole number from {lowest}")


def _plan_servers(inventory: Inventory, options: Options, results: Values, configured: Values) -> dict[str, Any]:
    clusters = {
        name: _read_cluster({host: results.get(host, {}) for host in hosts}, configured.get(name), force=options.force)
        for name, hosts in inventory.clusters().items()
    }
    named = parse_names(options.clusters or [])
    for name in set(named) - set(clusters):
        raise RefusalError(
            f"{CLUSTERS}: the inventory has no cluster {quote_value(name)}; it has {', '.join(clusters)}"
        )
    servers: dict[str, Values] = {}
    out = []
    for host in _list_named_hosts(inventory, options):
        addresses = [normalise_address(address) for address in inventory.addresses(host)]
        users = {name: one for name, one in clusters.items() if not one.addresses.isdisjoint(addresses)}
        if named and users.keys().isdisjoint(named):
            continue
        directors = _list_directors(host, addresses, users.values())
        ports = _list_direct_ports(addresses, [results[director].get("expected") for director in directors])
        servers[host] = {"addresses": addresses, "directors": directors, "ports": ports}
        if any(not cluster.out.isdisjoint(addresses) for cluster in users.values()):
            out.append(host)
    if not servers:
        raise RefusalError(f"{SERVERS}: no server is left\n  help: name some that --limit and {CLUSTERS} allow")
    # A server that is out costs no capacity, and the others may not be drained until it is back.
    order = sorted(servers, key=lambda host: host not in out)
    used = {director for server in servers.values() for director in server["directors"]}
    counts = {host: _count_connections(servers[host], results) for host in order}
    return {
        "order": order,
        "forecast": predict_roll(counts, int(options.numbers.get("drain_timeout", 300))).format(),
        "batch": int(options.numbers[BATCH]),
        "servers": servers,
        "directors": [host for host in inventory.every_director() if host in used],
        "notes": [", then ".join(f"{host} (out of service now)" if host in out else host for host in order)],
    }


def _count_connections(server: Values, results: Values) -> int:
    """Return the open connections of a real server. A backup has copies of its master's."""
    counts: dict[str, int] = {}
    for director in server["directors"]:
        for name, (active, _inactive) in results[director]["director"].get("connections", {}).items():
            if parse_server(name.rpartition(" ")[2])[0] in server["addresses"]:
                counts[name] = max(active, counts.get(name, 0))
    return sum(counts.values())


def _list_named_hosts(inventory: Inventory, options: Options) -> list[str]:
    hosts: list[str] = []
    for name in parse_names(options.servers[0]):
        members = inventory.hosts(name)
        if members is None:
            raise RefusalError(
                f"{SERVERS}: the inventory has no group or host {quote_value(name)}\n"
                f"  help: write names with commas, such as {inventory.real_servers_group}; --limit takes patterns"
            )
        hosts += members
    return [host for host in dict.fromkeys(hosts) if host in options.hosts]


def _list_directors(host: str, addresses: Sequence[str], clusters: Collection[_Cluster]) -> list[str]:
    """Return the directors on which a server is drained. Raises RefusalError if it could still get clients then."""
    directors = []
    for cluster in clusters:
        if cluster.refusal:
            raise RefusalError(f"{host} cannot be drained: {cluster.refusal}")
        directors += [name for name, used in cluster.servers.items() if not used.isdisjoint(addresses)]
    if not directors:
        raise RefusalError(
            f"{host} ({', '.join(addresses) or 'no known address'}) is a real server of no director\n"
            f"  help: set lvs_address to the address that the directors use, or leave it out with --limit '!{host}'"
        )
    return directors


def _list_direct_ports(addresses: Sequence[str], files: Sequence[Values | None]) -> list[int]:
    """Return the TCP ports on which a server can count its clients itself, or none if it has others too.

    With NAT they come to the same address as anybody else, but then the director sees every end of a connection.
    """
    ports: set[int] = set()
    for file in files:
        if not file:
            return []
        for service in file["services"]:
            methods = {row["method"] for row in service["servers"] if row["address"] in addresses}
            if service["protocol"] == "UDP" or not (methods or "dns_pool" in service):
                continue
            own = [port for first, last in service["ports"] for port in range(first, last + 1)] or [service["port"]]
            if service["protocol"] != "TCP" or "NAT" in methods or not methods or 0 in own:
                return []
            ports.update(own)
    return sorted(ports)


def _read_cluster(results: Values, configured: Values | None, *, force: bool) -> _Cluster:
    """results: by director. One that does not respond may use the servers of the cluster configuration."""
    servers: dict[str, set[str]] = {}
    out = set()
    for host, result in results.items():
        if checker := result.get("director", {}).get("status", {}).get("checker"):
            rows = [
                (ServerKey.parse(row["name"]).address, row) for one in checker["services"] for row in one["servers"]
            ]
            servers[host] = {address for address, _row in rows}
            out |= {address for address, row in rows if row.get("drained") or not (row["alive"] or row.get("standby"))}
    missing = [host for host in results if host not in servers]
    addresses = set().union(*servers.values())
    for host in missing:
        expected = results[host].get("expected") or (configured or {}).get("directors", {}).get(host, {})
        addresses.update(row["address"] for service in expected.get("services", ()) for row in service["servers"])
    return _Cluster(servers, addresses, out, _find_refusal(results, missing, force=force))


def _find_refusal(results: Values, missing: Sequence[str], *, force: bool) -> str:
    """A director that cannot be asked stops no deploy if the others have all VIPs. It learns of the drains later."""
    for host in missing:
        if results[host].get("director", {}).get("engine") == "keepalived":
            return (
                f"{host} runs keepalived, which does not tell the results of its checks\n"
                "  help: use lvs.cluster.drain around your own play, or change to the agent"
            )
    responding = [result for host, result in results.items() if host not in missing]
    files = [result["expected"] for result in responding if result.get("expected")]
    vips = {item["address"] for file in files for router in file["routers"] for item in router["addresses"]}
    held = {normalise_address(address) for result in responding for address in result["director"]["holds"]}
    have_all_clients = bool(vips) and vips <= held and not any(file["routed"] for file in files)
    if not missing or have_all_clients or (force and responding):
        return ""
    return (
        f"the agent of {', '.join(missing)} does not respond, and may be sending it clients\n"
        f"  help: repair that first; if it is off and another director responds, add -e {FORCE}=true"
    )
