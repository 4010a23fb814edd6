# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step of the module cluster_health_info: examines a director or a real server. It changes nothing."""

from __future__ import annotations

import os
from typing import TYPE_CHECKING, Any

from ..health import host_io
from ..health.records import Member
from ..paths import CONFIG_FILE
from ..service_key import ServiceKey

if TYPE_CHECKING:
    from ..client_probe.records import Measurement
    from ..health.records import Report
    from .task import Task, Values

OPTIONS: Values = {
    "expected": {"type": "dict", "required": True},
    "host": {"type": "str"},
    "engine": {"type": "str", "choices": ["agent", "keepalived"], "default": "agent"},
    "ports": {"type": "list", "elements": "int", "default": []},
    "modules": {"type": "list", "elements": "str"},
    "real_server": {"type": "dict"},  # for real_server_health_info
    "director": {"type": "dict"},  # the action plugin runs preflight_io.py with it
    "version": {"type": "str", "default": ""},
    "wait": {"type": "bool", "default": False},
    "path": {"type": "path", "default": CONFIG_FILE},
    "requests": {"type": "str", "choices": ["none", "expected", "running"], "default": "none"},
    "watch": {"type": "dict"},
    "targets": {"type": "list", "elements": "dict"},  # from the action plugin
}
SETTLE_TIME = 2.0
"""Seconds after a change for which failed requests are tried again."""


def examine_host(params: dict[str, Any]) -> Report:
    """The report of this host. Raises host_io.ProbeError."""
    from ..health import director_io, server_io  # noqa: PLC0415 - the controller imports this file only for OPTIONS

    cluster = next((one for one in params["expected"].values() if params["host"] in one["directors"]), None)
    if cluster is None or os.geteuid() or cluster["directors"][params["host"]]["namespace"]:
        return server_io.examine_server(params["expected"])
    expected = cluster["directors"][params["host"]]
    expected["modules"] = expected["modules"] if params["modules"] is None else params["modules"]
    peers = [address for addresses in cluster["addresses"].values() for address in addresses]
    probed = {
        target["service"]: ServiceKey.for_endpoint(target["protocol"], target["address"], target["port"])
        for target in params.get("targets") or ()
    }
    options = director_io.Options(params["path"], peers, params["ports"], params["wait"], probed)
    links, director = director_io.examine_director(expected, options)
    paths = server_io.examine_paths(params["expected"], links)
    return {"user": "root", "root": True, "links": links, "director": director, "paths": paths}


def send_requests(params: dict[str, Any], report: Report) -> list[Measurement]:
    """Run the client probe on a director. Raises host_io.ProbeError."""
    host, director, targets = params["host"], report["director"], params["targets"]
    if director is None:
        return []
    from ..client_probe import director_io as client_probe  # noqa: PLC0415 - a fifth of this step's time
    from ..client_probe.rounds_io import Patience  # noqa: PLC0415

    name, cluster = next(row for row in params["expected"].items() if host in row[1]["directors"])
    if params["requests"] == "running" and director["digest"] != cluster.get("digests", {}).get(host):
        targets = client_probe.select_running(name, targets, director["running"], director["configured"])
    expected = cluster["directors"][host]
    vips = {item["address"] for router in expected["routers"] for item in router["addresses"]}
    unsettled = {Member.parse(key).service for key in director["reasons"]}
    patience = Patience(SETTLE_TIME * params["wait"], unsettled)
    measurements = client_probe.measure(targets, report["links"], vips, patience)
    held = [target for target in targets if target["address"] in director["holds"]]
    return measurements + client_probe.find_failing_servers(held, expected, report["links"], vips)


def witness_change(params: dict[str, Any]) -> list[Measurement]:
    """Run the client probe alone, because clients may be failing meanwhile. Raises host_io.ProbeError."""
    from ..client_probe import director_io as client_probe  # noqa: PLC0415
    from ..client_probe.rounds_io import Patience  # noqa: PLC0415

    directors = [expected for cluster in params["expected"].values() for expected in cluster["directors"].values()]
    vips = {item["address"] for one in directors for router in one["routers"] for item in router["addresses"]}
    return client_probe.measure(params["targets"], host_io.read_links(), vips, Patience())


def run(task: Task) -> Values:
    """The result of the module."""
    result = {"changed": False, "engine": task.options["engine"]}
    try:
        if task.options.get("watch"):
            return {**result, "measurements": witness_change(task.options)}
        result["report"] = examine_host(task.options)
        if task.options.get("targets") is not None:
            result["measurements"] = send_requests(task.options, result["report"])
    except host_io.ProbeError as error:
        return {"failed": True, "msg": str(error)}
    return result
