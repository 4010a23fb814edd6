# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of agent_package: builds the archive and sends it when the host asks for it."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.lvs.cluster.plugins.plugin_utils import ansible_private, old_python, steps
from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import archive as agent_archive


class ActionModule(ActionBase):
    """Runs the module, and runs it again with the archive if the host has another version."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, object]:
        """See the documentation of the module."""
        result: dict[str, object] = super().run(tmp, task_vars)
        args = {key: value for key, value in self._task.args.items() if not key.startswith("_")}
        if args.get("state", "present") not in ("present", "unpacked"):
            result.update(self._execute_module(module_args=args, task_vars=task_vars))
            return result
        try:
            archive = agent_archive.build()
        except agent_archive.ArchiveError as error:
            result.update(failed=True, msg=str(error))
            return result
        args["_digest"] = archive.digest
        if args.get("state") == "unpacked" and not self._task.check_mode:
            compressed = archive.compress()
            if steps.unpack_piped(self, compressed, archive.digest):
                return {**result, "changed": True, "version": archive.digest}
            args["_archive"] = ansible_private.send_file(self, compressed, "lvs-agent.zip.gz")
        answer = self._execute_module(module_args=args, task_vars=task_vars)
        if answer.pop("wants_archive", False):
            args["_archive"] = ansible_private.send_file(self, archive.compress(), "lvs-agent.zip.gz")
            answer = self._execute_module(module_args=args, task_vars=task_vars)
        result.update(old_python.explain_failure(answer))
        return result
