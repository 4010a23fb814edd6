# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of director_peer_key: makes a delegated task reach the director that it names."""

from __future__ import annotations

from typing import Any

from ansible_collections.lvs.cluster.plugins.plugin_utils.ansible_private import set_ssh_host
from ansible_collections.lvs.cluster.plugins.plugin_utils.scope import ScopedAction


class ActionModule(ScopedAction):
    """Ansible fills in a delegate's `ansible_host: "{{ inventory_hostname }}.example.org"` with the name of the task's
    own host. Each director would then ask only itself, and make a key of its own.
    """

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """See the documentation of the module."""
        result = super().run(tmp, task_vars)
        variables, delegate = task_vars or {}, self._task.delegate_to
        if delegate and delegate in variables["groups"]["all"]:
            delegated, own = variables["ansible_delegated_vars"][delegate], self.scope.read(delegate)
            if "{{" in str(delegated.get("ansible_python_interpreter")):
                delegated["ansible_python_interpreter"] = own["ansible_python_interpreter"]
            name = "ansible_ssh_host" if "ansible_ssh_host" in own else "ansible_host"
            if "{{" in str(delegated.get(name)):
                set_ssh_host(self, own[name])
        return {**result, **self._execute_module(task_vars=task_vars)}
