# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Says what clients will notice when directors take their steps, from the files and the reports before them; pure.

The rules restate what the agent does: finishing/departure.py and vrrp_process/resets.py for a floating IP,
peers/takeover.py for the connections to real servers, and checker_process/removed_servers.py for a removed server.

A fate is a Notice whose text is only the end of a sentence about connections, such as "will be reset".
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.health.records import MASQUERADE, Finding, format_endpoint
from ansible_collections.lvs.cluster.plugins.module_utils.health.server_checks import find_weight
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import list_names
from ansible_collections.lvs.cluster.plugins.module_utils.text import format_count, printable
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.vip_routes import (
    IN_PLACE,
    Cause,
    Move,
    Node,
    Route,
    list_vips,
)

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import (
        ExpectedServer,
        Service,
    )
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.vip_routes import Nodes, Steps


class Cut(NamedTuple):
    """The connections that end because a service goes, or one of its servers. endpoint: '' for the whole service."""

    service: str
    endpoint: str
    connections: int


class Notice(NamedTuple):
    """A sentence, or the part of one that says what becomes of connections.

    breaks: some end against their will. vips: those whose way it describes. cut: for the summary.
    """

    text: str
    breaks: bool = False
    vips: Collection[str] = ()
    cut: Cut | None = None


_GO_ON, _BREAK = Notice("will go on"), Notice("will break", breaks=True)
_CONNTRACKD_FAULTS = {"conntrackd-down", "conntrackd-behind"}
_RESET, _CUT = Notice("will be reset", breaks=True), Notice("will be cut", breaks=True)


def list_notices(nodes: Nodes, steps: Steps, routes: Sequence[Route]) -> list[Notice]:
    """Return the sentences about the VIPs, and then those about the services."""
    notices = [notice for alike in _group_alike(nodes, routes) if (notice := _describe_routes(nodes, alike))]
    notices += _describe_shared(nodes, steps)
    final_nodes = {**nodes, **dict(steps)}
    final_masters = {route.vip: route.master for route in routes}
    any_running = next((node for node in final_nodes.values() if node.file), Node(None))
    for host, service in _list_served(nodes):
        next_master = final_nodes[final_masters.get(service["address"]) or host]
        notices += _describe_service(service, nodes[host], next_master if next_master.file else any_running)
    return notices


def _group_alike(nodes: Nodes, routes: Sequence[Route]) -> list[list[Route]]:
    """Group the VIPs that move between the same hosts with the same effects, so that one sentence describes them."""
    groups: dict[object, list[Route]] = {}
    for route in routes:
        if route.moves:
            fates = [_judge_local(move, route.vip) for move in route.moves]
            groups.setdefault((*route.stations, *fates, _is_floating(nodes, route)), []).append(route)
    return list(groups.values())


def name_connections(count: int | None, whose: str = "its") -> str:
    """Return the subject of a sentence about connections. count None: it is not known."""
    if count is None:
        return f"{whose} open connections"
    return f"{whose} {format_count(count, 'open connection')}" if count else f"{whose} connections (none is open now)"


def _count_local(node: Node, vips: Collection[str]) -> int | None:
    """Count the connections to the host's own programs on these VIPs. None if the host was not examined.

    A VIP with a firewall mark is left out, because its sockets may be those of a real server on the same host.
    """
    if not node.report:
        return None
    marked_vips = {service["address"] for service in _list_services(node, vips) if not service["port"]}
    return sum(node.report.get("sockets", {}).get(vip, 0) for vip in set(vips) - marked_vips)


def _list_services(node: Node, vips: Collection[str]) -> list[Service]:
    """Return the services on these VIPs. The operator's own rules may send any address to a firewall mark."""
    return [service for service in node.services if service["address"] in (*vips, "")]


def _is_floating(nodes: Nodes, route: Route) -> bool:
    """Return whether a VIP is a floating IP, on which the master's own programs serve clients."""
    master = nodes[route.stations[0]]
    router = master.find_router(route.vip)
    if _count_local(master, [route.vip]) or not master.file or not router:
        return True
    if _list_services(master, [route.vip]):
        return False
    has_floating_keyword = any(router["keywords"][word] for word in ("finish_timeout", "reset_connections", "run"))
    may_be_gateway = bool(master.services) or master.file["conntrack_sync"]  # nobody connects to a gateway
    return has_floating_keyword or not may_be_gateway


def _describe_routes(nodes: Nodes, alike: Sequence[Route]) -> Notice | None:
    """Describe VIPs that take the same way. None if they only start anew, while the guard keeps them on lo."""
    route, vips = alike[0], [route.vip for route in alike]
    old_master = nodes[route.stations[0]]
    whose = "its" if len(vips) == 1 else "their"
    fates: list[tuple[str, Notice]] = []
    if _is_floating(nodes, route):
        fate = _choose_worst(_judge_local(move, route.vip) for move in route.moves)
        fates.append((name_connections(_count_local(old_master, vips), whose), fate))
    if route.master:
        if old_master.file and old_master.file["conntrack_sync"]:
            fates.append(("the forwarded connections", _choose_worst(map(_judge_forwarded, route.moves))))
        for fate, count in _count_balanced(old_master, vips, route.moves).items():
            connections = name_connections(count if old_master.report else None, whose)
            fates.append((f"through the director, {connections}", fate))
    breaks = any(fate.breaks for _connections, fate in fates)
    if not breaks and all(move.cause is Cause.RESTART for move in route.moves):
        return None
    head = f"{'VIP' if len(vips) == 1 else 'VIPs'} {list_names(vips)} will {_describe_way(route)}"
    return Notice("; ".join([head, *(f"{connections} {fate.text}" for connections, fate in fates)]), breaks, vips)


def _count_balanced(master: Node, vips: Collection[str], moves: Sequence[Move]) -> dict[Notice, int]:
    """Count by their fate the connections of the virtual services on these VIPs."""
    counts: dict[Notice, int] = {}
    for service in _list_services(master, vips):
        if service["protocol"] != "UDP":
            fate = _choose_worst(_judge_balanced(move, service) for move in moves)
            counts[fate] = counts.get(fate, 0) + _count_connections(master, service)
    return counts


def _describe_way(route: Route) -> str:
    """Return the words after "the VIP will", such as "move from d1 to d2, then back to d1"."""
    first, *later_masters = route.stations
    if not route.master:
        return "go"
    if not later_masters:
        changes_engine = any(move.cause is Cause.ENGINE for move in route.moves)
        return f"pause while {first} {'changes its engine' if changes_engine else 'starts the virtual router anew'}"
    hops = [f"back to {host}" if host == first else f"to {host}" for host in later_masters]
    text = f"move from {first} {', then '.join(hops)}"
    routers = [move.taker.find_router(route.vip) for move in route.moves if move.taker]
    delay = routers[-1]["keywords"]["preempt_delay"] if routers[-1] else 0
    if delay and route.moves[-1].cause is Cause.ELECTION:
        text += f" after a preempt_delay of {delay:g} s"
    if any(router["keywords"]["run"] for router in routers if router):
        text += ", and pause until the units have started there"
    return text


def _choose_worst(fates: Iterable[Notice]) -> Notice:
    """Return a fate that breaks connections if there is one, and "will go on" only if all say so."""
    return max(fates, key=lambda fate: (fate.breaks, fate != _GO_ON))


def _are_linked(move: Move) -> bool:
    """Return whether both directors of a move run the agent with a peer link."""
    sides = (move.giver, move.taker)
    return all(node and node.engine == "agent" and node.file and node.file["is_linked"] for node in sides)


def _judge_local(move: Move, vip: str) -> Notice:
    """Say what becomes of the connections to the old master's own programs."""
    if not move.target:  # only the next master can send the resets
        return _BREAK
    router = move.giver.find_router(vip)
    keywords = router["keywords"] if router and move.giver.engine == "agent" else {}
    if keywords.get("reset_connections") or keywords.get("run"):
        return _RESET
    if move.cause in IN_PLACE:
        return _GO_ON
    if not keywords.get("finish_timeout") or not _are_linked(move) or move.cause is Cause.ENGINE:
        return _BREAK
    if move.cause is not Cause.ELECTION:
        return _RESET
    return Notice(f"may finish on {move.source}, which resets the rest after {keywords['finish_timeout']:g} s")


def _judge_forwarded(move: Move) -> Notice:
    """Say what becomes of the connections that a router with conntrack_sync tracks."""
    sides = [node for node in (move.giver, move.taker) if node]
    if not all(node.file and node.file["conntrack_sync"] for node in sides):
        return _BREAK
    codes = {Finding(*row).code for node in sides if node.report for row in node.report["findings"]}
    is_at_risk = move.source != move.target and not codes.isdisjoint(_CONNTRACKD_FAULTS)
    return Notice("may break, as conntrackd fails", breaks=True) if is_at_risk else _GO_ON


def _judge_balanced(move: Move, service: Service) -> Notice:
    """Say what becomes of the connections that the old master forwards."""
    if move.cause in IN_PLACE:
        return _GO_ON
    changes_director = move.source != move.target
    if service["snat"] == MASQUERADE and changes_director:  # the servers respond to the old master's own address
        return _BREAK
    if service["snat"]:  # only conntrackd copies the translation
        has_translations = not _judge_forwarded(move).breaks
        return _GO_ON if has_translations else Notice("will break unless idle", breaks=True)
    if service["keywords"]["sloppy_tcp"] or (_are_linked(move) and changes_director):
        return _GO_ON
    is_synced = all(node and node.file and node.file["syncs"] for node in (move.giver, move.taker))
    if is_synced and changes_director:
        return Notice("will go on, but for those that the sync daemon has not copied yet", breaks=True)
    return _BREAK


def _describe_shared(nodes: Nodes, steps: Steps) -> Iterator[Notice]:
    """Describe the steps of directors that serve a VIP together with others, by active_active or behind routers."""
    for host, after in steps:
        before = nodes[host]
        shared_vips = _list_shared(before)
        is_behind_routers = before.file is not None and before.file["routed"]
        if not shared_vips and not is_behind_routers:
            continue
        if after.file is None or after.is_standby or after.engine != before.engine:
            yield Notice(f"the clients of {host} will move to the other directors")
        elif shared_vips != _list_shared(after):
            yield Notice(f"{host} will share other VIPs, which moves clients and can lose requests", breaks=True)
        elif shared_vips and after.is_restarted:
            yield Notice(f"{host} will restart its agent, which moves clients and can lose requests", breaks=True)


def _list_shared(node: Node) -> list[list[str]]:
    """Return the VIPs of each virtual router with active_active."""
    return [list_vips(router) for router in node.routers if router["shared"]]


def _count_connections(node: Node, service: Service) -> int:
    return node.report.get("connections", {}).get(service["name"], 0) if node.report else 0


def _list_served(nodes: Nodes) -> list[tuple[str, Service]]:
    """Return each service that gets clients, with the examined director that has most of them."""
    busiest: dict[str, tuple[str, Service]] = {}
    most_connections: dict[str, int] = {}
    for host, node in nodes.items():
        for service in node.services:
            name, count = service["name"], _count_connections(node, service)
            if node.report and _gets_clients(node, service) and count > most_connections.get(name, -1):
                busiest[name], most_connections[name] = (host, service), count
    return list(busiest.values())


def _gets_clients(node: Node, service: Service) -> bool:
    """Return whether a director gets a service's clients. If that has no VIP, any director but a backup may."""
    if service["address"] in node.holds:
        return True
    is_backup = bool(node.routers) and not node.holds
    return not is_backup and node.find_router(service["address"]) is None


def _index_servers(service: Service) -> dict[str, ExpectedServer]:
    return {format_endpoint(server["address"], server["port"]): server for server in service["servers"]}


def _list_ports(service: Service) -> set[int]:
    return {port for first, last in service["ports"] for port in range(first, last + 1)}


def _describe_service(old: Service, before: Node, after: Node) -> Iterator[Notice]:
    """Describe what the play changes in a service. before, after: the directors that get its clients."""
    name, count = old["name"], _count_connections(before, old)
    weights = before.report["table"].get(name, {}) if before.report else {}
    if not count and not any(weights.values()):
        return  # it serves nobody
    new = next((service for service in after.services if service["name"] == name), None)
    if new is None:
        yield Notice(f"{name} will go; {name_connections(count)} {_CUT.text}", breaks=True, cut=Cut(name, "", count))
        return
    if _list_ports(old) - _list_ports(new):
        yield Notice(f"{name} will lose ports, whose connections {_CUT.text}", breaks=True)
    if old["snat"] != new["snat"]:
        yield Notice(f"{name} will change its snat; {name_connections(count)} may break", breaks=True)
    yield from _describe_servers(old, new, before, after)
    old_hash = old["keywords"]["address_hash"]
    changes_hash = bool(old_hash) and old_hash != new["keywords"]["address_hash"]
    if (changes_hash or old["is_persistent"]) and not new["is_persistent"]:
        yield Notice(f"sticky clients of {name} may get another server with their next connection")


def _describe_servers(old: Service, new: Service, before: Node, after: Node) -> Iterator[Notice]:
    """Describe the servers in use that leave a service or change their forwarding method, and a pause if none stays."""
    if not before.report or "dns_pool" in new:
        return
    name, new_servers = old["name"], _index_servers(new)
    drain_timeout = new["keywords"]["drain_timeout"] if after.engine == "agent" else 0
    keeps_server = False
    for endpoint, server in _index_servers(old).items():
        count = find_weight(before.report.get("server_connections", {}), old, server)
        is_used = find_weight(before.report["table"], old, server) > 0
        keeps_server |= is_used and endpoint in new_servers
        if not count and not is_used:
            continue
        title = f"{printable(server['label'])} ({endpoint})" if server["label"] else endpoint
        if endpoint not in new_servers:
            if drain_timeout:
                fate = Notice(f"may finish, and the rest is cut after {drain_timeout:g} s")
            else:
                fate = _CUT._replace(cut=Cut(name, endpoint, count))
            sessions = "; its sticky clients will lose their sessions" if old["is_persistent"] else ""
            yield fate._replace(text=f"{title} will leave {name}; {name_connections(count)} {fate.text}{sessions}")
        elif server["method"] != new_servers[endpoint]["method"]:
            change = f"will change from {server['method']} to {new_servers[endpoint]['method']} in {name}"
            yield Notice(f"{title} {change}; {name_connections(count)} may break", breaks=True)
    if not keeps_server and not any(server["starts_up"] for server in new_servers.values()):
        yield Notice(f"{name} will pause until a new server has passed its checks")
