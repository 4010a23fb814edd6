# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Says what clients will notice when directors take their steps, from the files and the reports before them; pure.

The rules restate what the agent does: finishing/departure.py and vrrp_process/resets.py for a floating IP,
peers/takeover.py for the connections to real servers, and checker_process/removed_servers.py for a removed server.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.health.records import MASQUERADE, Finding, format_endpoint
from ansible_collections.lvs.cluster.plugins.module_utils.health.server_checks import find_weight
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import list_names
from ansible_collections.lvs.cluster.plugins.module_utils.text import format_count, printable
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.vip_routes import IN_PLACE, Cause, Move, Node, Route

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import (
        ExpectedServer,
        Requirements,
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
    by_way: dict[object, list[Route]] = {}
    for route in routes:
        if route.moves:
            fates = [_judge_local(move, route.vip) for move in route.moves]
            by_way.setdefault((*route.stations, *fates, _is_floating(nodes, route)), []).append(route)
    notices = [notice for alike in by_way.values() if (notice := _describe_route(nodes, alike))]
    notices += _describe_shared(nodes, steps)
    final = {**nodes, **dict(steps)}
    masters = {route.vip: route.master for route in routes}
    remaining = next((node for node in final.values() if node.file), Node(None))
    for host, service in _list_served(nodes):
        after = final.get(masters.get(service["address"]) or host, remaining)
        notices += _describe_service(service, nodes[host], after if after.file else remaining)
    return notices


def name_connections(count: int | None, whose: str = "its") -> str:
    """Return the subject of a sentence about connections. count None: it is not known."""
    if count is None:
        return f"{whose} open connections"
    return f"{whose} {format_count(count, 'open connection')}" if count else f"{whose} connections (none is open now)"


def _count_local(node: Node, vips: Collection[str]) -> int | None:
    """Count the connections of the host's own programs. With a firewall mark, they may be those of a real server."""
    marked = {service["address"] for service in _list_services(node, vips) if not service["port"]}
    return sum(node.report.get("sockets", {}).get(vip, 0) for vip in set(vips) - marked) if node.report else None


def _list_services(node: Node, vips: Collection[str]) -> list[Service]:
    """Return the services on these VIPs. The operator's own rules may send any address to a firewall mark."""
    return [one for one in (node.file["services"] if node.file else ()) if one["address"] in (*vips, "")]


def _is_floating(nodes: Nodes, route: Route) -> bool:
    """Return whether the master's own programs serve clients on a VIP. Nobody connects to the gateway of NAT."""
    node = nodes[route.stations[0]]
    router = node.find_router(route.vip)
    if _count_local(node, [route.vip]) or not node.file or not router:
        return True
    cares_for_clients = any(router["keywords"][word] for word in ("finish_timeout", "reset_connections", "run"))
    is_gateway = bool(node.file["services"]) or node.file["conntrack_sync"]
    return not _list_services(node, [route.vip]) and (cares_for_clients or not is_gateway)


def _describe_route(nodes: Nodes, alike: Sequence[Route]) -> Notice | None:
    """Describe VIPs that take the same way. None if they only start anew, while the guard keeps them on lo."""
    route, vips = alike[0], [one.vip for one in alike]
    first = nodes[route.stations[0]]
    whose = "its" if len(vips) == 1 else "their"
    parts = []
    if _is_floating(nodes, route):
        fate = _choose_worst([_judge_local(move, route.vip) for move in route.moves])
        parts.append(fate._replace(text=f"{name_connections(_count_local(first, vips), whose)} {fate.text}"))
    if first.file and first.file["conntrack_sync"] and route.master:
        fate = _choose_worst([_judge_forwarded(move) for move in route.moves])
        parts.append(fate._replace(text=f"the forwarded connections {fate.text}"))
    counts: dict[Notice, int] = {}
    for service in _list_services(first, vips) if route.master else ():
        if service["protocol"] != "UDP":
            fate = _choose_worst([_judge_balanced(move, service) for move in route.moves])
            counts[fate] = counts.get(fate, 0) + _count_connections(first, service)
    for fate, count in counts.items():
        connections = name_connections(count if first.report else None, whose)
        parts.append(fate._replace(text=f"through the director, {connections} {fate.text}"))
    breaks = any(part.breaks for part in parts)
    if not breaks and all(move.cause is Cause.RESTART for move in route.moves):
        return None
    head = f"{'VIP' if len(vips) == 1 else 'VIPs'} {list_names(vips)} will {_describe_way(route)}"
    return Notice("; ".join([head, *(part.text for part in parts)]), breaks, vips)


def _describe_way(route: Route) -> str:
    first, *others = route.stations
    if not route.master:
        return "go"
    if not others:
        is_engine = any(move.cause is Cause.ENGINE for move in route.moves)
        return f"pause while {first} {'changes its engine' if is_engine else 'starts the virtual router anew'}"
    way = ", then ".join(f"back to {host}" if host == first else f"to {host}" for host in others)
    routers = [move.taker.find_router(route.vip) for move in route.moves if move.taker]
    delay = routers[-1]["keywords"]["preempt_delay"] if routers[-1] else 0
    is_preempted = route.moves[-1].cause is Cause.ELECTION and delay
    has_units = any(router["keywords"]["run"] for router in routers if router)
    when = f" after a preempt_delay of {delay:g} s" if is_preempted else ""
    return f"move from {first} {way}{when}{', and pause until the units have started there' if has_units else ''}"


def _choose_worst(fates: Sequence[Notice]) -> Notice:
    return max(fates, key=lambda fate: (fate.breaks, fate != _GO_ON))


def _are_linked(move: Move) -> bool:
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
    """Describe the directors that leave an address which all of them serve, or that get other such addresses."""
    for host, after in steps:
        before = nodes[host]
        if not before.file or not (_list_shared(before.file) or before.file["routed"]):
            continue
        if after.file is None or after.is_standby or after.engine != before.engine:
            yield Notice(f"the clients of {host} will move to the other directors")
        elif _list_shared(before.file) != _list_shared(after.file):
            yield Notice(f"{host} will share other VIPs, which moves clients and can lose requests", breaks=True)
        elif after.is_restarted and _list_shared(before.file):
            yield Notice(f"{host} will restart its agent, which moves clients and can lose requests", breaks=True)


def _list_shared(file: Requirements) -> list[list[str]]:
    return [[item["address"] for item in router["addresses"]] for router in file["routers"] if router["shared"]]


def _count_connections(node: Node, service: Service) -> int:
    return node.report.get("connections", {}).get(service["name"], 0) if node.report else 0


def _list_served(nodes: Nodes) -> list[tuple[str, Service]]:
    """Return each service that gets clients, with the examined director that has most of them."""
    served: dict[str, list[tuple[str, Service]]] = {}
    for host, node in nodes.items():
        if not node.file or not node.report:
            continue
        for service in node.file["services"]:
            has_router = node.find_router(service["address"]) is not None
            is_active = bool(node.holds) or not node.file["routers"]
            if service["address"] in node.holds or (is_active and not has_router):
                served.setdefault(service["name"], []).append((host, service))
    return [max(each, key=lambda one: _count_connections(nodes[one[0]], one[1])) for each in served.values()]


def _index_servers(service: Service) -> dict[str, ExpectedServer]:
    return {format_endpoint(server["address"], server["port"]): server for server in service["servers"]}


def _describe_service(old: Service, before: Node, after: Node) -> Iterator[Notice]:
    """before, after: the directors that get its clients."""
    name, count = old["name"], _count_connections(before, old)
    table = before.report["table"] if before.report else {}
    if not count and not any(table.get(name, {}).values()):
        return  # it serves nobody
    new = next((one for one in (after.file["services"] if after.file else ()) if one["name"] == name), None)
    if new is None:
        yield Notice(f"{name} will go; {name_connections(count)} {_CUT.text}", breaks=True, cut=Cut(name, "", count))
        return
    ports = {port for first, last in old["ports"] for port in range(first, last + 1)}
    if ports.difference(*(range(first, last + 1) for first, last in new["ports"])):
        yield Notice(f"{name} will lose ports, whose connections {_CUT.text}", breaks=True)
    if old["snat"] != new["snat"]:
        yield Notice(f"{name} will change its snat; {name_connections(count)} may break", breaks=True)
    yield from _describe_servers(old, new, before, after)
    was, now = old["keywords"], new["keywords"]
    is_hashed_anew = was["address_hash"] and was["address_hash"] != now["address_hash"] and not new["is_persistent"]
    if is_hashed_anew or (old["is_persistent"] and not new["is_persistent"]):
        yield Notice(f"sticky clients of {name} may get another server with their next connection")


def _describe_servers(old: Service, new: Service, before: Node, after: Node) -> Iterator[Notice]:
    if not before.report or "dns_pool" in new:
        return
    name, later = old["name"], _index_servers(new)
    seconds = new["keywords"]["drain_timeout"] if after.engine == "agent" else 0
    keeps_server = False
    for endpoint, server in _index_servers(old).items():
        count = find_weight(before.report.get("server_connections", {}), old, server)
        is_used = find_weight(before.report["table"], old, server) > 0
        keeps_server |= is_used and endpoint in later
        if not count and not is_used:
            continue
        title = f"{printable(server['label'])} ({endpoint})" if server["label"] else endpoint
        if endpoint not in later:
            at_once = _CUT._replace(cut=Cut(name, endpoint, count))
            fate = Notice(f"may finish, and the rest is cut after {seconds:g} s") if seconds else at_once
            sessions = "; its sticky clients will lose their sessions" if old["is_persistent"] else ""
            yield fate._replace(text=f"{title} will leave {name}; {name_connections(count)} {fate.text}{sessions}")
        elif server["method"] != later[endpoint]["method"]:
            change = f"will change from {server['method']} to {later[endpoint]['method']} in {name}"
            yield Notice(f"{title} {change}; {name_connections(count)} may break", breaks=True)
    if not keeps_server and not any(server["starts_up"] for server in later.values()):
        yield Notice(f"{name} will pause until a new server has passed its checks")
