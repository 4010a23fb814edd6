# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of cluster_probe, the first module that a play runs on a host."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.lvs.cluster.plugins.module_utils.steps import probe_io
from ansible_collections.lvs.cluster.plugins.plugin_utils import old_python, real_server_options, steps


class ActionModule(ActionBase):
    """Adds the host's name, and explains the error if the host's Python is too old."""

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """See the documentation of the module."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        args = {"host": (task_vars or {})["inventory_hostname"], **self._task.args}
        if args.get("report"):
            return {**result, "changed": False, "report": args["report"], "engine": args.get("engine", "agent")}
        wanted = args.pop("real_server", None)
        if _is_no_director(args):
            result.update(self._examine_server(args, wanted, task_vars or {}), engine=args.get("engine", "agent"))
        else:
            result.update(steps.run_reading(self, probe_io, args, task_vars))
        result.pop("invocation", None)
        return result

    def _examine_server(self, args: dict[str, Any], wanted: object, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Examine a host that is no director. wanted: the options of real_server, if they are to be compared."""
        settings = None
        if isinstance(wanted, dict) and not wanted.get("derive") and wanted.get("load_agent") is None:
            settings = real_server_options.add_defaults(real_server_options.complete(wanted, task_vars))
        options = {"expected": args["expected"], "real_server": settings}
        answer = self._execute_module("lvs.cluster.real_server_probe", options, task_vars=task_vars)
        if "unchanged" in answer:
            answer["unchanged"] = {"options": settings, "result": answer["unchanged"]}
        return old_python.explain_failure(answer)


def _is_no_director(args: dict[str, Any]) -> bool:
    """False also for an invalid `expected`, which the module reports."""
    try:
        return not any(args["host"] in cluster["directors"] for cluster in args["expected"].values())
    except (AttributeError, KeyError, TypeError):
        return False
