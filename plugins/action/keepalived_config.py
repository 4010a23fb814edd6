# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of keepalived_config: checks the text before the host is changed, and masks secrets in the output."""

from __future__ import annotations

from typing import Any

from ansible_collections.lvs.cluster.plugins.module_utils.director_files import output
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.file_io import digest
from ansible_collections.lvs.cluster.plugins.module_utils.text import from_octets, octets
from ansible_collections.lvs.cluster.plugins.plugin_utils import ansible_private
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import configuration
from ansible_collections.lvs.cluster.plugins.plugin_utils.scope import ScopedAction


class ActionModule(ScopedAction):
    """Fails if the text has errors. Otherwise it runs the module and adds findings, needs and the diff."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, object]:
        """See the documentation of the module."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        args, variables = configuration.remove_texts(self._task.args), task_vars or {}
        text = ""
        if args.get("state", "present") == "present":
            self.scope.agree_with_directors()
            try:
                config = configuration.read_configuration(self._task.args, variables)
                config.require_facts()
            except configuration.ConfigurationError as error:
                return {**result, "failed": True, "msg": str(error)}
            text, findings = config.text, [*config.notes, *config.warnings]
            result.update(findings=findings, warnings=findings, needs=config.find_needs(variables))
            args["_digest"] = digest(octets(text))
        answer: dict[str, Any] = self._execute_module(module_args=args, task_vars=task_vars)
        if text and answer.get("changed") and not self._task.check_mode:
            args["_source"] = ansible_private.send_file(self, octets(text), "keepalived.conf")
            answer = self._execute_module(module_args=args, task_vars=task_vars)
        answer.pop("invocation", None)
        before, after = (from_octets(bytes.fromhex(answer.pop(name, ""))) for name in ("_before", "_after"))
        differ = answer.pop("_differ", None)
        result["warnings"] = [*result.get("warnings", ()), *answer.pop("warnings", ())]
        result.update(answer)
        if result.get("changed"):
            path = configuration.get_path(args)
            result["diff"] = output.diff(path, before, text or after, differ=differ)
            if text and differ is False:
                result["diff"].update(output.diff_mode(path))
        return result
