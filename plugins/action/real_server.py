# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of real_server: derives the host's settings and the directors' addresses from the inventory."""

from __future__ import annotations

from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import ActionBase
from ansible_collections.lvs.cluster.plugins.plugin_utils import old_python
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check, inventory


def _with_directors(cluster: object, known: inventory.Inventory) -> object:
    """An entry of `clusters` with the directors' addresses, if its firewall rules need them."""
    if not isinstance(cluster, dict) or cluster.get("directors") is not None:
        return cluster
    services = [one for one in cluster.get("services") or () if isinstance(one, dict)]
    if not cluster.get("open_ports") and not any(one.get("lvs_method") == "TUN" for one in services):
        return cluster
    return {**cluster, "directors": known.addresses_of_directors([str(cluster.get("name", inventory.DEFAULT_NAME))])}


class ActionModule(ActionBase):
    """Adds the derived clusters to the module's options, and the directors' addresses for the load agent."""

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """See the documentation of the module."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        args = dict(self._task.args)
        task_vars = task_vars or {}
        if boolean(args.get("derive", False), strict=False):  # type: ignore[no-untyped-call]
            try:
                host = str(task_vars["inventory_hostname"])
                leaves = args.get("state") == "absent"
                args["clusters"] = [] if leaves else check.memberships(host, inventory.of_task(task_vars))
            except ValueError as error:
                result.update(failed=True, msg=str(error))
                return result
        if isinstance(args.get("clusters"), list):
            args["clusters"] = [_with_directors(one, inventory.of_task(task_vars)) for one in args["clusters"]]
        agent = args.get("load_agent")
        if isinstance(agent, dict) and args.get("state") != "absent":
            named = [str(one.get("name", inventory.DEFAULT_NAME)) for one in args.get("clusters") or ()]
            directors = inventory.of_task(task_vars).addresses_of_directors(named)
            args["load_agent"] = {**agent, "allow": [*directors, *(agent.get("allow") or ())]}
        result.update(old_python.explained(self._execute_module(module_args=args, task_vars=task_vars)))
        return result
