# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of arp_probe: finds the interface in the cluster's description if the option is not set."""

from __future__ import annotations

from typing import Any

from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import inventory, segment_interface
from ansible_collections.lvs.cluster.plugins.plugin_utils.scope import ScopedAction


class ActionModule(ScopedAction):
    """Adds the interface for a director. For other hosts it adds addresses on the same segment, to find the
    interface."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, object]:
        """See the documentation of the module."""
        result: dict[str, object] = super().run(tmp, task_vars)
        args, variables = dict(self._task.args), task_vars or {}
        if not args.get("interface"):
            try:
                args = segment_interface.complete_options(
                    args, str(variables["inventory_hostname"]), inventory.of_task(variables)
                )
            except ValueError as error:
                result.update(failed=True, msg=str(error))
                return result
        result.update(self._execute_module(module_args=args, task_vars=task_vars))
        return result
