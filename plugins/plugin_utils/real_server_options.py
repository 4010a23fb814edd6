# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Completes the options of the module real_server from the inventory."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.lvs.cluster.plugins.module_utils.real_server import request
from ansible_collections.lvs.cluster.plugins.plugin_utils import steps
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check, inventory


def complete(options: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """The options with the derived clusters, and with the directors' addresses where needed. Raises ValueError."""
    args = dict(options)
    if boolean(args.get("derive", False), strict=False):  # type: ignore[no-untyped-call]
        host, leaves = str(task_vars["inventory_hostname"]), args.get("state") == "absent"
        args["clusters"] = [] if leaves else check.memberships(host, inventory.of_task(task_vars))
    if isinstance(args.get("clusters"), list):
        args["clusters"] = [_with_directors(one, inventory.of_task(task_vars)) for one in args["clusters"]]
    agent = args.get("load_agent")
    if isinstance(agent, dict) and args.get("state") != "absent":
        named = [str(one.get("name", inventory.DEFAULT_NAME)) for one in args.get("clusters") or ()]
        known = inventory.of_task(task_vars)
        if args.get("only") is not None:  # the host may serve the other clusters too
            named += [name for name in map(known.cluster_name, known.every_director()) if name not in args["only"]]
        directors = known.addresses_of_directors(named)
        args["load_agent"] = {**agent, "allow": [*directors, *(agent.get("allow") or ())]}
    return args


def add_defaults(options: Mapping[str, Any]) -> dict[str, Any] | None:
    """Completed options as the module would read them. None if they are invalid."""
    return steps.validate_options(request, dict(options))


def _with_directors(cluster: object, known: inventory.Inventory) -> object:
    """An entry of `clusters` with the directors' addresses, if its firewall rules need them."""
    if not isinstance(cluster, dict) or cluster.get("directors") is not None:
        return cluster
    services = [one for one in cluster.get("services") or () if isinstance(one, dict)]
    if not cluster.get("open_ports") and not any(one.get("lvs_method") == "TUN" for one in services):
        return cluster
    return {**cluster, "directors": known.addresses_of_directors([str(cluster.get("name", inventory.DEFAULT_NAME))])}
