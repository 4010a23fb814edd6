# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the client probe on a director, for the VIPs that another director has."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import TYPE_CHECKING

from ..health import host_io
from . import rounds_io
from .position import PositionError, find_position
from .records import make_request, skip
from .wire_io import WireTransport

if TYPE_CHECKING:
    from ..health.records import Link, RunningService
    from .records import Measurement, Target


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
