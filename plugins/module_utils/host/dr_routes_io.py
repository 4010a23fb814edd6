# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Host routes that keep a real server reachable by DR while it still has NAT or TUN connections.

IPVS caches one route for each destination, which all its connections share (__ip_vs_get_out_rt in ip_vs_xmit.c). The
first packet after a change of the destination or of any route fills that cache, by the method of its own connection.
Only DR asks for a route that names the server as the next hop (FLOWI_FLAG_KNOWN_NH). NAT and TUN get the route of the
whole network, which takes the next hop from the packet's destination. For a DR packet that is the VIP, so the director
sends ARP requests for its own address.

Flushing the cache only repeats the race, and a destination that is deleted and added again keeps its connections. The
route `SERVER via SERVER` names the next hop in every lookup, and changes the path of no packet.
"""

from __future__ import annotations

import json
from collections.abc import Collection
from typing import Any

from ..programs_io import run_program

PROTOCOL = "77"
"""The routing protocol number by which these routes are recognised."""


def add_routes(servers: Collection[str]) -> str:
    """Add the route for each server on an attached network that lacks it. Return an error message, or ''."""
    routes, lookup_error = _run_ip([f"route get {server}" for server in servers])
    commands = []
    for route in routes:
        if route.keys() & {"gateway", "via"} or route.get("type", "unicast") != "unicast":
            continue
        server = route["dst"]
        command = f"route prepend {server} via {server} dev {route['dev']} {_select(route)}"
        if ":" in server:
            command += " metric 1"
        elif "prefsrc" in route:
            command += f" src {route['prefsrc']}"
        for metrics in route.get("metrics", ()):
            if "mtu" in metrics:
                command += f" mtu {metrics['mtu']}"
        commands.append(command)
    return _run_ip(commands)[1] or lookup_error


def list_servers() -> set[str]:
    """List the servers that have such a route."""
    return {route["dst"] for route in _list_routes()}


def remove_routes(servers: Collection[str]) -> None:
    """Remove the routes of these servers. A route that cannot be removed does no harm."""
    if servers:
        _run_ip([f"route del {route['dst']} {_select(route)}" for route in _list_routes() if route["dst"] in servers])


def _list_routes() -> list[dict[str, Any]]:
    routes, _error = _run_ip([f"route show table all protocol {PROTOCOL}"])
    return [route for route in routes if route.get("gateway") == route["dst"]]


def _select(route: dict[str, Any]) -> str:
    return f"table {route.get('table', 'main')} protocol {PROTOCOL}"


def _run_ip(commands: list[str]) -> tuple[list[dict[str, Any]], str]:
    """Run all commands in one process. Return the routes that they print, and the first error or ''."""
    if not commands:
        return [], ""
    result = run_program(["ip", "-json", "-force", "-batch", "-"], "".join(f"{command}\n" for command in commands))
    try:
        routes = [route for line in result.stdout.splitlines() for route in json.loads(line) if "dst" in route]
    except ValueError:
        return [], "`ip -json route` prints no JSON"
    if result.status:
        return routes, result.stderr.partition("\n")[0] or f"ip exits with {result.status}"
    return routes, ""
