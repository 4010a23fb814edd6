# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of director_announce: writes the text of bird.conf from the description."""

from __future__ import annotations

from typing import Any

from ansible_collections.lvs.cluster.plugins.plugin_utils.change import configuration
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import bird_config, inventory
from ansible_collections.lvs.cluster.plugins.plugin_utils.scope import ScopedAction


class ActionModule(ScopedAction):
    """Runs the module with the text for this director."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, object]:
        """See the documentation of the module."""
        result: dict[str, object] = super().run(tmp, task_vars)
        args, variables = dict(self._task.args), task_vars or {}
        description = inventory.plain(args.get("description"))
        if args.get("state", "present") == "present" and isinstance(description, dict) and "announce" in description:
            try:
                config = configuration.read_configuration({"description": args["description"]}, variables)
            except configuration.ConfigurationError as error:
                return {**result, "failed": True, "msg": str(error)}
            addresses = inventory.of_task(variables).addresses(str(variables["inventory_hostname"]))
            args["content"] = bird_config.of_description(description, config.document, addresses)
        args.pop("description", None)
        result.update(self._execute_module(module_args=args, task_vars=task_vars))
        result.pop("invocation", None)
        return result
