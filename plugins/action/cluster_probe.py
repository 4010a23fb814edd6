# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of cluster_probe, the first module that a play runs on a host."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.lvs.cluster.plugins.module_utils.steps import probe_io
from ansible_collections.lvs.cluster.plugins.plugin_utils import old_python, steps


class ActionModule(ActionBase):
    """Adds the host's name, and explains the error if the host's Python is too old."""

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """See the documentation of the module."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        args = {"host": (task_vars or {})["inventory_hostname"], **self._task.args}
        if args.get("report"):
            return {**result, "changed": False, "report": args["report"], "engine": args.get("engine", "agent")}
        if _is_no_director(args):
            name, options = "lvs.cluster.real_server_probe", {"expected": args["expected"]}
            answer = self._execute_module(module_name=name, module_args=options, task_vars=task_vars)
            result.update(old_python.explained(answer), engine=args.get("engine", "agent"))
        else:
            result.update(steps.run_reading(self, probe_io, args, task_vars))
        result.pop("invocation", None)
        return result


def _is_no_director(args: dict[str, Any]) -> bool:
    """False also for an invalid `expected`, which the module reports."""
    try:
        return not any(args["host"] in cluster["directors"] for cluster in args["expected"].values())
    except (AttributeError, KeyError, TypeError):
        return False
