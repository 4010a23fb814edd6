# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step of the module cluster_probe: examines a director or a real server. It changes nothing."""

from __future__ import annotations

import os
from typing import TYPE_CHECKING, Any

from ..health import director_io, host_io, server_io
from ..paths import CONFIG_FILE

if TYPE_CHECKING:
    from ..health.records import Report
    from .task import Task, Values

OPTIONS: Values = {
    "expected": {"type": "dict", "required": True},
    "host": {"type": "str"},
    "engine": {"type": "str", "choices": ["agent", "keepalived"], "default": "agent"},
    "ports": {"type": "list", "elements": "int", "default": []},
    "modules": {"type": "list", "elements": "str"},
    "report": {"type": "dict"},  # the action plugin returns it
    "real_server": {"type": "dict"},  # for real_server_probe
    "version": {"type": "str", "default": ""},
    "wait": {"type": "bool", "default": False},
    "path": {"type": "path", "default": CONFIG_FILE},
}


def examine_host(params: dict[str, Any]) -> Report:
    """The report of this host. Raises host_io.ProbeError."""
    cluster = next((one for one in params["expected"].values() if params["host"] in one["directors"]), None)
    if cluster is None or os.geteuid() or cluster["directors"][params["host"]]["namespace"]:
        return server_io.examine_server(params["expected"])
    expected = cluster["directors"][params["host"]]
    expected["modules"] = expected["modules"] if params["modules"] is None else params["modules"]
    peers = [address for addresses in cluster["addresses"].values() for address in addresses]
    options = director_io.Options(params["path"], peers, params["ports"], params["wait"])
    links, director = director_io.examine_director(expected, options)
    paths = server_io.examine_paths(params["expected"], links)
    return {"user": "root", "root": True, "links": links, "director": director, "paths": paths}


def run(task: Task) -> Values:
    """The result of the module."""
    try:
        report = examine_host(task.options)
    except host_io.ProbeError as error:
        return {"failed": True, "msg": str(error)}
    return {"changed": False, "report": report, "engine": task.options["engine"]}
