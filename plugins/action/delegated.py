# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole of delegated: it runs one of Ansible's modules."""

from __future__ import annotations

from typing import Any

from ansible_collections.lvs.cluster.plugins.plugin_utils import ansible_private
from ansible_collections.lvs.cluster.plugins.plugin_utils.delegation import DelegatedAction, skip_failed_query

_SPEC = {
    "builtin": {"type": "str", "choices": ["command", "fetch", "file", "setup"], "required": True},
    "options": {"type": "dict", "required": True},
}


class ActionModule(DelegatedAction):
    """Runs the module, with `delegate_to` on the right host."""

    @skip_failed_query
    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """See the documentation of the module."""
        result = super().run(tmp, task_vars)
        _validated, args = self.validate_argument_spec(_SPEC)  # type: ignore[no-untyped-call]
        return {**result, **ansible_private.run_builtin(self, args["builtin"], args["options"], task_vars)}
