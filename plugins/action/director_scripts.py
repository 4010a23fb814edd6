# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of director_scripts: reads the scripts, and writes the configuration that uses them."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleError
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.scripts import split_contents
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets
from ansible_collections.lvs.cluster.plugins.plugin_utils import ansible_private
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import configuration
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.scripts import with_content
from ansible_collections.lvs.cluster.plugins.plugin_utils.scope import ScopedAction


class ActionModule(ScopedAction):
    """Puts the content of each `src` into the module's options."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, object]:
        """See the documentation of the module."""
        result: dict[str, object] = super().run(tmp, task_vars)
        args = dict(self._task.args)
        if args.get("description") is not None:
            rendered = configuration.render_text(args, task_vars or {})
            args.pop("config", None)
            if rendered.text:  # the task that writes the file reports its mistakes
                args["config"] = ansible_private.send_file(self, octets(rendered.text), "keepalived.conf")
        args.pop("description", None)
        try:
            args["scripts"], args["_contents"] = split_contents(
                with_content(self, args.get("scripts"), task_vars or {})
            )
        except (AnsibleError, OSError) as error:
            result.update(failed=True, msg=f"scripts: {error}")
            return result
        result.update(self._execute_module(module_args=args, task_vars=task_vars))
        result.pop("invocation", None)
        return result
