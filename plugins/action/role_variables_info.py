# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole of role_variables_info: it runs on the controller only."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleError
from ansible_collections.lvs.cluster.plugins.plugin_utils import ansible_private, variable_values
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import inventory, settings
from ansible_collections.lvs.cluster.plugins.plugin_utils.scope import ScopedAction, describe_template_error

_SPEC = {"role": {"type": "str", "required": True}, "entry_point": {"type": "str", "default": "variables"}}


class ActionModule(ScopedAction):
    """Validates the variables of a role, and shows no value that may hold a secret."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, object]:
        """See the documentation of the module."""
        result: dict[str, object] = super().run(tmp, task_vars)
        _validated, args = self.validate_argument_spec(_SPEC)  # type: ignore[no-untyped-call]
        variables = task_vars or {}
        options = {name: {**option, "required": False} for name, option in settings.read_options(args["role"]).items()}
        options.update(settings.read_options(args["role"], args["entry_point"]))
        parameters = ansible_private.list_role_parameters(self)
        errors = [f"{name}: the role has no such parameter" for name in parameters if name not in options]
        values: dict[str, object] = {name: None for name in options if variables.get(name, "") is None}
        for name in options:
            try:
                values.update(inventory.plain(self.scope.evaluate_variables(variables, [name])))
            except AnsibleError as error:
                errors.append(f"{name}: {describe_template_error(error)}")
        errors += variable_values.refuse_for_role(options, values)
        return {**result, "failed": True, "msg": "\n".join(errors)} if errors else {**result, "changed": False}
