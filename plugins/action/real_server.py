# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of real_server: derives the host's settings and the directors' addresses from the inventory."""

from __future__ import annotations

from typing import Any

from ansible_collections.lvs.cluster.plugins.plugin_utils import old_python, real_server_options
from ansible_collections.lvs.cluster.plugins.plugin_utils.scope import ScopedAction


class ActionModule(ScopedAction):
    """Completes the module's options, and runs it unless the preflight has found that they change nothing."""

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """See the documentation of the module."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        result["state"] = self._task.args.get("state", "present")
        self.scope.agree_with_directors()
        try:
            args = real_server_options.complete(self._task.args, task_vars or {})
        except ValueError as error:
            return {**result, "failed": True, "msg": str(error)}
        unchanged = args.pop("unchanged", None)
        if unchanged and unchanged["options"] == real_server_options.add_defaults(args):
            return {**result, **unchanged["result"], "changed": False}
        result.update(old_python.explain_failure(self._execute_module(module_args=args, task_vars=task_vars)))
        if result.get("failed"):
            result.pop("clusters", None)  # it would bury the reason
        return result
