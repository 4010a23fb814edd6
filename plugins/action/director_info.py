# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of director_info, the first module that a play runs on a director."""

from __future__ import annotations

import secrets
from typing import Any

from ansible_collections.lvs.cluster.plugins.plugin_utils import old_python
from ansible_collections.lvs.cluster.plugins.plugin_utils.delegation import DelegatedAction, skip_failed_query


class ActionModule(DelegatedAction):
    """Runs the module, and explains the error if the host's Python is too old."""

    @skip_failed_query
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, object]:
        """See the documentation of the module."""
        result: dict[str, object] = super().run(tmp, task_vars)
        result.update(old_python.explain_failure(self._execute_module(task_vars=task_vars)))
        result["token"] = secrets.token_hex(8)  # tells the results of this play from those of an earlier one
        return result
