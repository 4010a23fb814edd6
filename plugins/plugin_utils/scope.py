# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variables of all hosts as one task sees them.

`hostvars` lacks a play's `vars` and `vars_files`, and the parameters of a role. An action that read other hosts from it
would ignore a setting there, and miss the vault that a cluster configuration refers to.
"""

from __future__ import annotations

import functools
from collections.abc import Iterable, Mapping
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible_collections.lvs.cluster.plugins.plugin_utils import ansible_private
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import inventory

_OF_ONE_HOST = (
    "ansible_host",
    "lvs_address",
    "lvs_cluster_name",
    "lvs_real_server",
    "director_config",
    "director_state",
    "real_server_state",
    "real_server_virtual_ipaddress",
)
"""A play that sets one of these says nothing about the hosts outside it."""
_UNKNOWN = object()


class Scope:
    """Reads each host once, because Ansible merges all of its variables each time."""

    def __init__(self, action: ActionBase, task_vars: Mapping[str, Any]) -> None:
        self._action, self._task_vars = action, task_vars
        self._by_host: dict[str, Mapping[str, Any]] = {}

    @functools.cached_property
    def play_hosts(self) -> frozenset[str]:
        """The hosts to which the play's variables apply."""
        return frozenset(ansible_private.list_play_hosts(self._action, self._task_vars))

    def read(self, host: str) -> Mapping[str, Any]:
        """Return the variables of a host. Each is templated when it is used."""
        if host not in self._by_host:
            self.assume(host, {})
        return self._by_host[host]

    def assume(self, host: str, facts: Mapping[str, object]) -> None:
        """Give a host facts for this task only, so that they never enter a fact cache."""
        variables = self._collect(host)
        templated = None
        if variables:
            if facts:
                variables = {**{f"ansible_{name}": facts[name] for name in facts}, **variables, "ansible_facts": facts}
            templated = ansible_private.template_on_access(self._action, host, variables)
        self._by_host[host] = templated or self._task_vars["hostvars"][host]

    def require_in_inventory(self, names: Iterable[str], readers: str) -> None:
        """Raise AnsibleError if the play gives the task's host another value than `readers` will find."""
        host = self._task_vars["inventory_hostname"]
        of_inventory = self._task_vars["hostvars"][host]
        for name in names:
            if name in self._task_vars and _evaluate(self.read(host), name) != _evaluate(of_inventory, name):
                raise AnsibleError(
                    f"{name} is set in the play, where {readers} cannot see it: nothing was changed. Move it to the"
                    " inventory, its group_vars or its host_vars"
                )

    def require_known_to_directors(self) -> None:
        """Raise AnsibleError if the play says who the task's host is, and a director is set up by another play."""
        names = [name for name in ("lvs_address", "lvs_cluster_name", "lvs_real_server") if name in self._task_vars]
        if names and not self.play_hosts.issuperset(inventory.of_task(self._task_vars).every_director()):
            self.require_in_inventory(names, "the directors outside it")

    def require_defined(self, host: str, name: str) -> None:
        """Raise AnsibleError if a variable uses an undefined one. Before 2.19 Ansible leaves that in the text."""
        value = self.read(host).get(name)
        if not ansible_private.HAS_ORIGIN:
            templar = self._action._templar  # noqa: SLF001 - documented for action plugins
            templar.copy_with_new_env(available_variables=self._collect(host)).template(value)

    def _collect(self, host: str) -> dict[str, Any] | None:
        try:
            variables = ansible_private.read_task_variables(self._action, host)
        except AnsibleError:  # the name of a file in vars_files may fit only the play's hosts
            return None
        if not variables:
            return None
        loop_variable = self._task_vars.get("ansible_loop_var", "")
        if loop_variable in self._task_vars:
            variables.setdefault(loop_variable, self._task_vars[loop_variable])
        if host not in self.play_hosts:
            of_inventory = self._task_vars["hostvars"].raw_get(host)
            for name in _OF_ONE_HOST:
                variables.pop(name, None)
                if name in of_inventory:
                    variables[name] = of_inventory[name]
        return variables


def _evaluate(variables: Mapping[str, Any], name: str) -> object:
    """A template may need facts, or a variable that only other hosts have. Whoever needs its value reports that."""
    try:
        return inventory.plain(variables.get(name))
    except AnsibleError:
        return _UNKNOWN


class ScopedAction(ActionBase):
    """An action for which `inventory.of_task` reads the task's scope."""

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Add the scope to the task's variables."""
        self.scope = Scope(self, task_vars or {})
        if task_vars and "hostvars" in task_vars:
            task_vars[inventory.SCOPE] = self.scope.read
        return dict(super().run(tmp, task_vars))
