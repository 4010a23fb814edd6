# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends a master's request to each real server, because a scheduler may lead all other requests past a broken one."""

from __future__ import annotations

import ipaddress
from collections.abc import Collection, Sequence
from typing import TYPE_CHECKING, NamedTuple

from ..health.records import list_addresses
from ..health.server_checks import is_neighbour
from . import paths_io, rounds_io
from .records import HALF_OPEN, HTTP, NOT_MEASURED, PAGE, SERVED
from .sockets_io import SocketTransport

if TYPE_CHECKING:
    from ..health.records import Link
    from .records import Measurement, Target


class DataPath(NamedTuple):
    """The way from a master to one server of a target. method: NAT, DR or TUN."""

    target: Target
    address: str
    port: int
    method: str
    is_ipip: bool = True


def find_obstacle(path: DataPath, links: dict[str, Link]) -> str:
    """Return why no request can take a path, or ''."""
    if path.address in list_addresses(links) or ipaddress.ip_address(path.address).is_loopback:
        return "this director is the server"
    if not path.is_ipip or (":" in path.address) != (":" in path.target["address"]):
        return "only a check with data_path can test this kind of tunnel"
    return ""


def may_ask(path: DataPath, links: dict[str, Link]) -> bool:
    """Return whether requests can take a path again and again without harm."""
    if path.method == "NAT" and path.target["request"]["kind"] == HALF_OPEN:
        return False  # on a busy host the kernel completes the handshake, which the server may hold against us
    return not find_obstacle(path, links)


def measure(paths: Sequence[DataPath], links: dict[str, Link], vips: Collection[str]) -> list[Measurement]:
    """Return a measurement of one request for each path."""
    transports: dict[str, rounds_io.OpenTransport] = {
        "DR": lambda batch, timeout: paths_io.DirectTransport(links, vips, batch, timeout),
        "TUN": lambda batch, _timeout: paths_io.TunnelTransport(links, vips, batch),
        "NAT": lambda _batch, _timeout: SocketTransport(links, []),
    }
    by_method = {}
    for method in {path.method for path in paths}:
        targets = [_make_target(path) for path in paths if path.method == method]
        by_method[method] = iter(rounds_io.measure(targets, transports[method], rounds_io.Patience()))
    measurements = []
    for path in paths:
        measurement = next(by_method[path.method])
        measurement.update({"address": path.target["address"], "port": path.target["port"], "server": path.address})
        measurements.append(measurement)
    return measurements


def find_failing(paths: Sequence[DataPath], links: dict[str, Link], vips: Collection[str]) -> list[Measurement]:
    """Ask the servers, and return a measurement for each group in which some respond, and others do not.

    If none responds, the cause may be the master's position. Requests through the master find such an outage.
    """
    groups = _group_paths(paths, links)
    measurements = iter(measure([path for group in groups for path in group], links, vips))
    failing: list[Measurement] = []
    for group in groups:
        own = [next(measurements) for _path in group]
        served = sum(measurement["result"] == SERVED for measurement in own)
        failed = [measurement for measurement in own if measurement["result"] not in (SERVED, NOT_MEASURED)]
        if served and failed:
            failing.append({**failed[0], "sent": served + len(failed), "served": served})
    return failing


def _group_paths(paths: Sequence[DataPath], links: dict[str, Link]) -> list[list[DataPath]]:
    """Return the groups of at least two servers that should treat a request alike."""
    groups: dict[object, list[DataPath]] = {}
    for path in paths:
        target = path.target
        if not may_ask(path, links):
            continue
        key = (target["service"], target["address"], target["port"], path.method, is_neighbour(path.address, links))
        groups.setdefault(key, []).append(path)
    return [group for group in groups.values() if len(group) > 1]


def _make_target(path: DataPath) -> Target:
    target: Target = {**path.target, "servers": [path.address], "count": 1}
    if path.method == "NAT":
        return {**paths_io.aim_at_server(target), "port": path.port or target["port"]}
    if path.method == "TUN" and target["request"]["kind"] == PAGE:  # whole pages need the MTU of an interface
        target["request"] = {**target["request"], "kind": HTTP}
    return target
