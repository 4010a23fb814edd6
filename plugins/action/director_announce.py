# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of director_announce: writes the text of bird.conf from the description."""

from __future__ import annotations

from typing import Any

from ansible_collections.lvs.cluster.plugins.action.keepalived_config import PATH
from ansible_collections.lvs.cluster.plugins.action.keepalived_config import ActionModule as KeepalivedConfig
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import bird_config, director_needs, inventory


class ActionModule(KeepalivedConfig):
    """Runs the module with the text for this director."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, object]:
        """See the documentation of the module."""
        result: dict[str, object] = super(KeepalivedConfig, self).run(tmp, task_vars)
        args, variables = dict(self._task.args), task_vars or {}
        description = inventory.plain(args.get("description"))
        if args.get("state", "present") == "present" and isinstance(description, dict) and "announce" in description:
            rendered = self._render_text(args, variables)
            host, known = str(variables["inventory_hostname"]), inventory.of_task(variables)
            checked = director_needs.check(
                rendered.text or "", PATH, host.split(".", 1)[0], "agent", rendered.render_finding
            )
            if rendered.text is None or checked.document is None:
                result.update(failed=True, msg="\n".join([*rendered.errors, *rendered.notes, *checked.errors]))
                return result
            args["content"] = bird_config.of_description(description, checked.document, known.addresses(host))
        args.pop("description", None)
        result.update(self._execute_module(module_args=args, task_vars=task_vars))
        result.pop("invocation", None)
        return result
