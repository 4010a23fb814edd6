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
        answer = steps.run_installed(self, probe_io, args.get("version"), args)
        if answer is None or answer.get(
            "failed"
        ):  # damaged files of the agent must not stop the play that repairs them
            answer = old_python.explained(self._execute_module(module_args=args, task_vars=task_vars))
        result.update(answer)
        result.pop("invocation", None)
        return result
