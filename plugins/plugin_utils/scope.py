# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variables of all hosts as one task sees them.

`hostvars` lacks a play's `vars` and `vars_files`, and the parameters of a role. An action that read other hosts from it
would ignore a setting there, and miss the vault that a cluster configuration refers to.
"""

from __future__ import annotations

import functools
import re
from collections import ChainMap
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display
from ansible_collections.lvs.cluster.plugins.plugin_utils import ansible_private, project
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import inventory, settings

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
_IDENTITY = ("lvs_address", "lvs_cluster_name", "lvs_real_server")
"""All directors must see the same values of a host."""
_WITH_SECRETS = ("lvs_cluster", "director_config", "director_scripts")
_IMPORTED = "lvs_imported"
"""Where playbooks/tasks/variables.yml keeps the result of `Scope.read_imported`, on localhost."""
_UNKNOWN = object()


class _AllHosts(dict[str, Any]):
    """Takes the place of `hostvars`. Without the mark, Ansible before 2.19 would template all of it at each use."""

    __UNSAFE__ = True


class Scope:
    """Reads each host once, because Ansible merges all of its variables each time."""

    def __init__(self, action: ActionBase, task_vars: Mapping[str, Any]) -> None:
        self._action, self._task_vars = action, task_vars
        self._raw: dict[str, dict[str, Any]] = {}
        self._by_host: dict[str, Mapping[str, Any]] = {}

    @property
    def is_in_collection(self) -> bool:
        """Whether the play is one of the collection's."""
        return project.is_in_collection(str(self._task_vars.get("playbook_dir", "/")))

    @functools.cached_property
    def play_hosts(self) -> frozenset[str]:
        """The hosts to which the play's variables apply. Those of an import apply to all, whichever has its turn."""
        if self.is_in_collection:
            return frozenset(self._task_vars["groups"]["all"])
        return frozenset(ansible_private.list_play_hosts(self._action, self._task_vars))

    def read(self, host: str) -> Mapping[str, Any]:
        """Return the variables of a host. Each is templated when it is used."""
        if host not in self._by_host:
            templated = ansible_private.template_on_access(self._action, host, self.read_raw(host))
            self._by_host[host] = templated or self._task_vars["hostvars"][host]
        return self._by_host[host]

    def read_raw(self, host: str) -> dict[str, Any]:
        """Return the variables of a host with their templates."""
        if host not in self._raw:
            self._raw[host] = self._collect(host) or self._task_vars["hostvars"].raw_get(host)
        return self._raw[host]

    def read_imported(self, hosts: Iterable[str]) -> dict[str, dict[str, object]]:
        """Return the settings that `hostvars` lacks because they are the play's, by host."""
        own = self._task_vars["inventory_hostname"]
        names = [name for name in settings.list_names().difference(_WITH_SECRETS) if name in self.read_raw(own)]
        imported: dict[str, dict[str, object]] = {}
        for host in dict.fromkeys([own, *hosts]):
            of_inventory = self._task_vars["hostvars"].raw_get(host)
            for name in names:
                if self.read_raw(host).get(name) != of_inventory.get(name):
                    value = _evaluate(self.read(host), name)
                    if value is not _UNKNOWN:
                        imported.setdefault(host, {})[name] = value
        return imported

    def assume(self, facts: Mapping[str, Mapping[str, object]]) -> None:
        """Add facts by host for this task only, so that they never enter a fact cache."""
        hostvars: dict[str, Any] = {} if ansible_private.HAS_ORIGIN else _AllHosts()
        self._by_host.clear()
        for host in (*self._task_vars["groups"]["all"], "localhost"):
            variables, own = self.read_raw(host), facts.get(host, {})
            for name, value in own.items():
                variables.setdefault(f"ansible_{name}", value)
            variables.update(ansible_facts={**own, **variables.get("ansible_facts", {})}, hostvars=hostvars)
            if "vars" in variables:
                variables["vars"] = {**variables, **variables["vars"]}
            hostvars[host] = self.read(host)

    def add_variable(self, name: str, values: Mapping[str, object]) -> None:
        """Give hosts a variable for this task only. values: by host."""
        for host, value in values.items():
            self.read_raw(host)[name] = value
            self._by_host.pop(host, None)

    def agree_with_directors(self) -> None:
        """If another play sets up a director, take from the inventory who each host is, as that play does."""
        names = [name for name in _IDENTITY if name in self._task_vars]
        if not names or self.play_hosts.issuperset(inventory.of_task(self._task_vars).every_director()):
            return
        own = self._task_vars["inventory_hostname"]
        for name in names:
            if _evaluate(self.read(own), name) != _evaluate(self._task_vars["hostvars"][own], name):
                Display().warning(
                    f"{name} is set in the play, where the directors outside it cannot see it, so it is ignored. Move"
                    " it to the inventory, its group_vars or its host_vars"
                )
                for host in self.play_hosts:
                    self._take_from_inventory(host, self.read_raw(host), [name])
                self._by_host.clear()

    def require_defined(self, host: str, name: str) -> None:
        """Raise AnsibleError if a variable uses an undefined one. Before 2.19 Ansible leaves that in the text."""
        self.evaluate_variables(self.read_raw(host), [name])

    def evaluate_variables(self, variables: dict[str, Any], names: Iterable[str]) -> dict[str, Any]:
        """Return the values of those names that are set and not `omit`. Raises AnsibleError if one is undefined."""
        templar = self._action._templar.copy_with_new_env(available_variables=variables)  # noqa: SLF001
        values = templar.template({name: variables[name] for name in names if name in variables})
        omitted = None if ansible_private.HAS_ORIGIN else variables.get("omit")  # since 2.19 the templar drops it
        return {name: value for name, value in values.items() if value not in (None, omitted)}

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
            self._take_from_inventory(host, variables, _OF_ONE_HOST)
        return variables

    def _take_from_inventory(self, host: str, variables: dict[str, Any], names: Iterable[str]) -> None:
        of_inventory = self._task_vars["hostvars"].raw_get(host)
        for name in names:
            variables.pop(name, None)
            if name in of_inventory:
                variables[name] = of_inventory[name]


def read_inventory(hostvars: Mapping[str, Any], groups: Mapping[str, Sequence[str]]) -> inventory.Inventory:
    """Return the inventory for a filter, which has only `hostvars`, with the settings in `vars` of the import."""
    read_host = functools.cache(hostvars.__getitem__)
    hosts = groups["all"]
    if not hosts:
        return inventory.Inventory(groups, read_host)
    imported: dict[str, Any] = {}
    if project.is_in_collection(str(read_host(hosts[0]).get("playbook_dir", "/"))):
        imported = inventory.plain(read_host("localhost").get(_IMPORTED, {}))

    def read(host: str) -> Any:
        return ChainMap(imported[host], read_host(host)) if host in imported else read_host(host)

    return inventory.of_task({inventory.SCOPE: read, "groups": groups, "inventory_hostname": [*imported, *hosts][0]})


def describe_template_error(error: AnsibleError) -> str:
    """Return the reason without the value, which may have a password. Before 2.19, Ansible quotes it in full."""
    text = str(error).rpartition("original message: ")[2].partition(". String: ")[0]
    return re.sub(r"(?s)\A[\[{].*[\]}]: ", "", text)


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

        def read(host: str) -> Mapping[str, Any]:
            """The lookup `template` makes a deep copy of all variables, which would fail at a method's object."""
            return self.scope.read(host)

        if task_vars and "hostvars" in task_vars:
            task_vars[inventory.SCOPE] = read
        return dict(super().run(tmp, task_vars))
