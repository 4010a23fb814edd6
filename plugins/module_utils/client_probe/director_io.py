# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the client probe on a director: through the master for another's VIPs, and to each server for its own."""

from __future__ import annotations

import time
from collections.abc import Collection, Mapping, Sequence
from typing import TYPE_CHECKING

from ..health import facts_io, host_io
from . import rounds_io, servers_io
from .position import PositionError, find_position
from .records import BAD_RESPONSE, make_request, skip
from .wire_io import WireTransport

if TYPE_CHECKING:
    from ..health.records import Link, Requirements, RunningService
    from .records import Measurement, Target

RECHECK_DELAY = 4.0
"""Seconds between two rounds to the servers while a check may be taking one of them out."""


def measure(
    targets: Sequence[Target], links: dict[str, Link], vips: Collection[str], patience: rounds_io.Patience
) -> list[Measurement]:
    """Return a measurement for each target. vips: those of all virtual routers."""
    skipped = []
    reachable = []
    for target in targets:
        try:
            find_position(target, links, vips)
            reachable.append(target)
        except PositionError as error:
            skipped.append(skip(target, str(error)))

    def open_transport(batch: Sequence[Target], timeout: float) -> WireTransport:
        # The addresses are read for each round, because this director may have become master meanwhile.
        return WireTransport(host_io.read_links(), vips, batch, timeout)

    return [*skipped, *rounds_io.measure(reachable, open_transport, patience)]


def find_failing_servers(
    targets: Sequence[Target], expected: Requirements, links: dict[str, Link], vips: Collection[str]
) -> list[Measurement]:
    """As the master of these targets, return the measurements of servers that get clients and fail requests."""
    checked = {target["service"] for target in targets if target["request"]["is_checked"]}
    deadline = time.monotonic() + rounds_io.REMOVAL_TIME
    while failing := servers_io.find_failing(_list_paths(targets, expected), links, vips):
        in_use = {(path.target["service"], path.address) for path in _list_paths(targets, expected)}
        failing = [one for one in failing if (one["service"], one["server"]) in in_use]
        may_be_removed = any(one["result"] == BAD_RESPONSE and one["service"] in checked for one in failing)
        if not may_be_removed or time.monotonic() >= deadline:
            break
        names = {measurement["service"] for measurement in failing}
        targets = [target for target in targets if target["service"] in names]
        time.sleep(RECHECK_DELAY)
    return failing


def _list_paths(targets: Sequence[Target], expected: Requirements) -> list[servers_io.DataPath]:
    """List the paths to the servers that get clients now."""
    table = facts_io.read_table(expected)
    other_tunnels: set[str] = set()
    for service in expected["services"]:
        other_tunnels.update(server["address"] for server in service["servers"] if server["tunnel_type"] != "ipip")
    paths = []
    for target in targets:
        for server in table.get(target["service"], ()):
            address, method = server["address"], server["lvs_method"]
            if server["weight"] and method in ("NAT", "DR", "TUN"):
                is_ipip = method != "TUN" or address not in other_tunnels
                paths.append(servers_io.DataPath(target, address, server["port"], method, is_ipip))
    return paths


def select_running(
    cluster: str, targets: Sequence[Target], running: Mapping[str, RunningService], vips: Collection[str]
) -> list[Target]:
    """Return the targets before a change: those that exist already, and the TCP services that the change removes.

    vips: those that the present file has.
    """
    selected = []
    for target in targets:
        if target["service"] in running or (not target["servers"] and target["address"] in vips):
            selected.append(target)
    staying = {target["service"] for target in targets}
    for name, service in running.items():
        if service["is_removed"] and name not in staying and service["protocol"] == "TCP" and service["port"]:
            selected.append(
                {
                    "cluster": cluster,
                    "service": name,
                    "protocol": "TCP",
                    "address": service["address"],
                    "port": service["port"],
                    "interface": "",
                    "servers": list(service["methods"]),
                    "count": 2,
                    "parallel": 1,
                    "request": make_request(),
                }
            )
    return selected
