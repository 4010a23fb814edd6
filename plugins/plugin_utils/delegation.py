# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes a task with `delegate_to` reach the host that it names.

Ansible fills in a delegate's `ansible_host: "{{ inventory_hostname }}.example.org"` with the name of the task's own
host, and so every other connection variable. A master would then be its own witness, and its own successor.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.lvs.cluster.plugins.plugin_utils import ansible_private
from ansible_collections.lvs.cluster.plugins.plugin_utils.scope import ScopedAction

_INTERPRETER = "ansible_python_interpreter"
_PLUGIN_CHOICES = ("ansible_connection", "ansible_become", "ansible_become_method")


class DelegatedAction(ScopedAction):
    """An action that connects to a delegate as that host's own tasks do."""

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Correct the connection before it is used."""
        result = super().run(tmp, task_vars)
        host = self._task.delegate_to
        if task_vars and host and host in task_vars["groups"]["all"]:
            delegated = task_vars["ansible_delegated_vars"][host]
            own = {**delegated, "inventory_hostname": host}
            if _has_template(own, [_INTERPRETER]):
                delegated.update(ansible_private.evaluate_variables(self, own, [_INTERPRETER]))
            has_new_plugins = self._correct_plugins(own)
            self._correct_options(own, has_new_plugins=has_new_plugins)
        return result

    def _correct_plugins(self, own: Mapping[str, object]) -> bool:
        """Return whether the plugins were chosen anew. They then have no options yet."""
        displaced = None if "ansible_connection" in own else ansible_private.find_displaced_connection(self)
        if not displaced and not _has_template(own, _PLUGIN_CHOICES):
            return False
        chosen = ansible_private.evaluate_variables(self, own, _PLUGIN_CHOICES)
        method = chosen.get("ansible_become_method") or self._task.become_method
        becomes = boolean(chosen.get("ansible_become", self._task.become), strict=False)  # type: ignore[no-untyped-call]
        connection = chosen.get("ansible_connection", displaced)
        ansible_private.load_connection_plugins(self, connection, method if becomes else None)
        return True

    def _correct_options(self, own: Mapping[str, object], *, has_new_plugins: bool) -> None:
        for plugin in ansible_private.list_connection_plugins(self):
            names = [entry["name"] for option in plugin.option_definitions.values() for entry in option.get("vars", ())]
            if has_new_plugins or _has_template(own, names):
                values = ansible_private.evaluate_variables(self, own, names)
                plugin.set_options(task_keys=ansible_private.read_keywords(self), var_options=values)


class DelegatedModule(DelegatedAction):
    """The action of a module that needs nothing else of the controller."""

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run the module."""
        self._supports_async = True
        result = super().run(tmp, task_vars)
        return {**result, **self._execute_module(task_vars=task_vars, wrap_async=bool(self._task.async_val))}


def _has_template(variables: Mapping[str, object], names: Iterable[str]) -> bool:
    return any(mark in str(variables.get(name)) for name in names for mark in ("{{", "{%"))
