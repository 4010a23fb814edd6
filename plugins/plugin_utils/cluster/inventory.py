# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the hosts of LVS clusters from the inventory: groups, addresses, and the description of each director; pure.

The addresses of a host are its variable lvs_address (one address, or a list with one address of each family). Without
it, they are ansible_host, or else the host's name, if that is an address, or else what the play has found
(found_addresses.py). The directors are the hosts of the group `directors`, or of the group that lvs_directors_group
names. Directors with the same lvs_cluster_name form one cluster, in the order of the group. lvs_real_servers_group
replaces the group `real_servers` in the same way.
"""

from __future__ import annotations

import functools
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.network import is_address
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import format_name, is_nested, quote_value
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import fwmarks
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import keys

DIRECTORS, REAL_SERVERS = "directors", "real_servers"
DIRECTORS_GROUP, REAL_SERVERS_GROUP = "lvs_directors_group", "lvs_real_servers_group"
"""The variables that select other groups."""
DEFAULT_NAME = "default"
FOUND = "lvs_found"
"""The host variable with what the play has found for a host without an address: a `Found` as a mapping."""
SCOPE = "_lvs_scope"
"""Where plugin_utils/scope.py puts its reader among the variables of a task."""


@dataclass(frozen=True)
class Inventory:
    """groups: the hosts of each group, in order. variables: returns the templated variables of a host.
    directors_group and real_servers_group: the names of these two groups."""

    groups: Mapping[str, Sequence[str]]
    variables: Callable[[str], Mapping[str, Any]]
    directors_group: str = DIRECTORS
    real_servers_group: str = REAL_SERVERS
    uses_facts: bool = True
    expansions: dict[tuple[str, str, bool, bool], Any] = field(default_factory=dict, compare=False)
    """Where derive.py keeps the long form of each configuration that it has expanded."""

    def every_director(self) -> list[str]:
        """The hosts of the directors' group."""
        return list(self.groups.get(self.directors_group, ()))

    def all_directors(self) -> list[str]:
        """The hosts of the directors' group. Raises ValueError if there are none, as no cluster is known then."""
        directors = self.every_director()
        if not directors:
            raise ValueError(
                f"the inventory has no host in the group {self.directors_group}: nothing was changed, because"
                f" there is no director to set up. Put the directors into it, or name their group in {DIRECTORS_GROUP}"
            )
        return directors

    def hosts(self, name: str) -> list[str] | None:
        """The hosts of the group with this name, or the host with this name. None if there is neither."""
        if name in self.groups:
            return list(self.groups[name])
        return [name] if name in self.groups.get("all", ()) else None

    def addresses(self, host: str) -> list[str]:
        """The addresses of a host, without prefix lengths. Empty if the inventory has none.

        Also empty if they come from facts that are not known: a dead or unrelated host must not stop a play.
        cluster_check reports an undefined variable.
        """
        try:
            configured = plain(self.variables(host).get("lvs_address"))
        except _list_template_errors():
            return []
        if configured is None:
            return self.list_login_address(host) or list(self.read_found(host).get("addresses", ()))
        if "{{" in str(configured):  # before 2.19, Ansible leaves an undefined variable in the text
            return []
        result = [format_name(one).split("/", 1)[0] for one in habits.as_list(configured)]
        return [one for one in result if one]

    def states_address(self, host: str) -> bool:
        """Return whether the inventory says which address a host has, even by a template that fails."""
        try:
            return self.variables(host).get("lvs_address") is not None or bool(self.list_login_address(host))
        except _list_template_errors():
            return True

    def read_found(self, host: str) -> Mapping[str, Any]:
        """Return what the play has found for a host whose address the inventory does not state."""
        found = self.variables(host).get(FOUND)
        return plain(found) if found and not self.states_address(host) else {}

    def explain_missing_address(self, host: str) -> tuple[str, str]:
        """Return the reason and the remedy for a host without an address."""
        found = self.read_found(host)
        reason = found.get("reason") or f"the address of {host} is not known"
        return reason, found.get("remedy") or f"set lvs_address (or ansible_host) of {host} in the inventory"

    def is_derived(self, host: str) -> bool:
        """Return whether a real server gets its settings from the cluster configurations."""
        variables = self.variables(host)
        return not variables.get("real_server_virtual_ipaddress") and variables.get("real_server_state") != "absent"

    def list_login_address(self, host: str) -> list[str]:
        """Return ansible_host or the host's name, if that is an address."""
        return [str(one) for one in (self.variables(host).get("ansible_host"), host) if is_address(one)][:1]

    def list_members(self) -> list[str]:
        """Return the directors and the real servers."""
        return list(dict.fromkeys([*self.every_director(), *self.groups.get(self.real_servers_group, ())]))

    def address(self, host: str, family: int) -> str | None:
        """The host's address of this family (4 or 6), or its first address if it has none of that family."""
        addresses = self.addresses(host)
        of_family = [one for one in addresses if (":" in one) == (family == 6)]
        return next(iter(of_family or addresses), None)

    def cluster_name(self, host: str) -> str:
        """The name of the cluster that a director belongs to."""
        name = self.variables(host).get("lvs_cluster_name") or DEFAULT_NAME
        return format_name(name) if is_nested(name) else str(name)

    def is_director(self, host: str) -> bool:
        """Whether the host is in the group of the directors."""
        return host in self.groups.get(self.directors_group, ())

    def directors(self, host: str) -> list[str]:
        """All directors of the cluster that `host` belongs to, in order."""
        own_cluster = self.cluster_name(host)
        return [one for one in self.groups.get(self.directors_group, ()) if self.cluster_name(one) == own_cluster] or [
            host
        ]

    def addresses_of_directors(self, clusters: Collection[str]) -> list[str]:
        """The addresses of the directors of these clusters, or of all directors if no cluster is named."""
        hosts = [one for one in self.every_director() if not clusters or self.cluster_name(one) in clusters]
        return [address for host in hosts for address in self.addresses(host) if is_address(address)]

    def clusters(self) -> dict[str, list[str]]:
        """The directors of each cluster by its name, without those with director_state=absent."""
        by_name: dict[str, list[str]] = {}
        for host in self.groups.get(self.directors_group, ()):
            if self.variables(host).get("director_state", "present") == "present":
                by_name.setdefault(self.cluster_name(host), []).append(host)
        return by_name

    def marks(self, director: str) -> tuple[fwmarks.Mark, ...]:
        """The firewall marks that lvs_fwmarks states for a director's cluster. Raises ValueError."""
        return fwmarks.read(plain(self.variables(director).get(fwmarks.VARIABLE)))

    def opens_ports(self, director: str) -> bool:
        """Whether lvs_open_ports is true for a director's cluster. Raises ValueError."""
        return self._read_switch(director, "lvs_open_ports", default=False)

    def protects_services(self, director: str) -> bool:
        """Return whether lvs_protect_services is true for a director. Raises ValueError."""
        return self.is_on(director, "lvs_protect_services")

    def is_on(self, director: str, switch: str) -> bool:
        """Return the value of one of the variables that the short form turns on. Raises ValueError."""
        return self._read_switch(director, switch, default=self.is_short(director))

    def is_set(self, director: str, switch: str) -> bool:
        """Return the value of a variable that is false by default. Raises ValueError."""
        return self._read_switch(director, switch, default=False)

    def is_short(self, director: str) -> bool:
        """Return whether a director's configuration has the short form. A rollback works without reading it."""
        try:
            return keys.is_short(self.variables(director).get(self.name_description(director)))
        except _list_template_errors():
            return False

    def read_facts(self, host: str) -> Mapping[str, Any]:
        """Return the facts that Ansible has of a host."""
        return (self.variables(host).get("ansible_facts") or {}) if self.uses_facts else {}

    def is_probed(self, director: str) -> bool:
        """Return whether lvs_probe is true for a director's cluster. Raises ValueError."""
        return self._read_switch(director, "lvs_probe", default=True)

    def list_probe_hosts(self, director: str) -> list[str]:
        """Return the hosts that act as clients of a director's cluster, besides its directors. Raises ValueError."""
        variables = self.variables(director)
        if not self.is_probed(director):
            return []
        named = plain(variables.get("lvs_probe_hosts"))
        if named is None:
            hosts = self.hosts(str(variables.get("drill_probe_host") or "drill_probes")) or []
        else:
            hosts = []
            probe_names = filter(None, named.split(",")) if isinstance(named, str) else habits.as_list(named)
            for name in probe_names:
                members = self.hosts(str(name).strip())
                if members is None:
                    shown = format_name(name)
                    raise ValueError(f"lvs_probe_hosts: the inventory has no host or group {shown!r}; add it there")
                hosts += members
        return [host for host in dict.fromkeys(hosts) if host not in self.directors(director)]

    def _read_switch(self, host: str, name: str, *, default: bool) -> bool:
        given = self.variables(host).get(name)
        value = str(default if given in (None, "") else given).lower()
        if value not in ("true", "yes", "on", "1", "false", "no", "off", "0"):
            raise ValueError(f"{name}: {quote_value(plain(given))} is neither true nor false")
        return value in ("true", "yes", "on", "1")

    def description(self, host: str) -> Any:
        """The configuration of a director: its director_config, or else the lvs_cluster of its cluster. None without
        both."""
        return plain(self.variables(host).get(self.name_description(host)))

    def name_description(self, host: str) -> str:
        """Return the variable that has the configuration of a director."""
        return "director_config" if "director_config" in self.variables(host) else "lvs_cluster"


def plain(item: object) -> Any:
    """A value of an Ansible variable as plain Python types. A value from a vault becomes its decrypted text."""
    if isinstance(item, dict):
        return {str(key): plain(value) for key, value in item.items()}
    if isinstance(item, (list, tuple)):
        return [plain(one) for one in item]
    if item is None or isinstance(item, (bool, int, float)):
        return item
    return str(item)


def of_task(task_vars: Mapping[str, Any]) -> Inventory:
    """The inventory, from the variables of a task."""
    if SCOPE in task_vars:
        read = task_vars[SCOPE]
        own = read(task_vars["inventory_hostname"])
    else:
        read = functools.cache(task_vars["hostvars"].__getitem__)  # Ansible merges all variables of a host each time
        own = task_vars
    return Inventory(
        task_vars["groups"],
        read,
        format_name(own.get(DIRECTORS_GROUP) or DIRECTORS),
        format_name(own.get(REAL_SERVERS_GROUP) or REAL_SERVERS),
    )


def _list_template_errors() -> tuple[type[Exception], ...]:
    """They are imported only after an error, because the rest of this package works without Ansible."""
    from ansible.errors import AnsibleError  # noqa: PLC0415
    from jinja2 import UndefinedError  # noqa: PLC0415

    return AnsibleError, UndefinedError
