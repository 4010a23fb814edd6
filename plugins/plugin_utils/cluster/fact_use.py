# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the hosts whose facts the settings use; pure.

It reads the templates instead of running them, because `ansible_facts.x | default(...)` runs without facts too, and
then gives another value than in a play that has gathered them.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import TYPE_CHECKING, Any, Callable

from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import settings

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

_OWN_HOSTVARS = re.compile(r"hostvars\[\s*inventory_hostname\s*\]")
_NOT_A_FACT = re.compile(r"ansible_(host|port|user|password|connection|limit|managed|(ssh_|become|play_).*)")
_TEMPLATE_FILE = re.compile(r"(?<![\w./-])[\w./-]+\.(?:j2|jinja2?)\b")
_NOT_FOLLOWED = ("hostvars", "groups", "vars", "ansible_facts")
_SUBSETS = {
    "hardware": r"(processor|bios_|board_|chassis_|product_).*|.*_mb|devices|mounts|lvm|system_vendor|uptime_seconds",
    "virtual": r"virtualization_.*",
}
"""The facts of the slower subsets, which are gathered only if a template names one."""
_SAMPLES = {"min": "hostname", "network": "interfaces", "hardware": "processor_vcpus", "virtual": "virtualization_role"}
"""A fact of each subset."""


class FactUse:
    """Follows the settings through the variables and template files that they name.

    read_raw: returns the variables of a host with their templates. ignored: settings that the play does not read.
    read_template: returns the text of a file, given its name and the variables of a host.
    """

    def __init__(
        self,
        known: Inventory,
        read_raw: Callable[[str], Mapping[str, Any]],
        read_template: Callable[[str, Mapping[str, Any]], str],
        ignored: Collection[str] = (),
    ) -> None:
        self._known, self._read_raw, self._read_template = known, read_raw, read_template
        self._seen: dict[str, set[str]] = {}
        self._seen_files: set[tuple[str, str]] = set()
        self.hosts: set[str] = set()
        """Those whose facts are used."""
        self.network_hosts: set[str] = set()
        """Those of them whose facts only tell the networks of the VIPs, or their own address."""
        self.unaddressed: dict[str, list[dict[str, Any]]] = {}
        """Those of them whose facts tell their address, with the long forms that need it."""
        self.configs: dict[str, dict[str, Any]] = {}
        """The long form of each director, as far as it can be read."""
        self.words: set[str] = set()
        """All names in the templates."""
        servers = list(known.groups.get(known.real_servers_group, ()))
        for host in known.every_director():
            self._follow(host, settings.list_names().difference(ignored))
            servers += self._list_named_hosts(host, ["lvs_cluster", "director_config"])
        for host in dict.fromkeys(servers):
            self._follow(host, set(settings.list_names_of_servers()).difference(ignored))

    def list_subsets(self) -> list[str]:
        """Return the option gather_subset of the module setup."""
        subsets = ["min", "network"]
        for subset, pattern in _SUBSETS.items():
            if any(re.fullmatch(pattern, word.removeprefix("ansible_")) for word in self.words):
                subsets.append(subset)
        return subsets

    def list_followed_hosts(self) -> list[str]:
        """Return the hosts of which a setting is read."""
        return list(self._seen)

    def list_used_names(self, host: str) -> set[str]:
        """Return the settings of a host, and the variables that their templates name."""
        return self._seen.get(host, set())

    def lacks_facts(self, host: str) -> bool:
        """Return whether a subset has not been gathered on this host."""
        facts = self._read_raw(host).get("ansible_facts") or {}
        return any(_SAMPLES[subset] not in facts for subset in self.list_subsets())

    def _follow(self, host: str, names: Iterable[str]) -> None:
        variables, seen = self._read_raw(host), self._seen.setdefault(host, set())
        for name in names:
            if name in seen:
                continue
            seen.add(name)
            if _is_fact(name, variables):
                self.hosts.add(host)
            elif name in variables and name not in _NOT_FOLLOWED:
                for text in _list_texts(variables[name]):
                    self._follow_text(host, text)

    def _follow_text(self, host: str, text: str) -> None:
        words = _list_words(text)
        self.words.update(words)
        self._follow(host, words)
        if "hostvars" in words:
            for other in self._list_named_hosts(host, words) or self._known.list_members():
                self._follow(other, words)
        for name in _TEMPLATE_FILE.findall(text):
            if (host, name) not in self._seen_files:
                self._seen_files.add((host, name))
                self._follow_text(host, self._read_template(name, self._read_raw(host)))

    def _list_named_hosts(self, host: str, words: Iterable[str]) -> list[str]:
        """A word names a host or a group, or a variable that does."""
        variables = self._read_raw(host)
        hosts: list[str] = []
        pending, seen = list(words), {"all", *_NOT_FOLLOWED}
        while pending:
            word = pending.pop()
            if word in seen:
                continue
            seen.add(word)
            hosts += self._known.hosts(word) or ()
            if word != "inventory_hostname":
                for text in _list_texts(variables.get(word)):
                    pending += _list_words(text) or [text]
        return hosts


def _is_fact(name: str, variables: Mapping[str, Any]) -> bool:
    if not name.startswith("ansible_") or _NOT_A_FACT.fullmatch(name):
        return False
    if name in ("ansible_facts", "ansible_local") or name not in variables:
        return True
    return name.removeprefix("ansible_") in (variables.get("ansible_facts") or ())


def _list_texts(value: object) -> Iterator[str]:
    if isinstance(value, str):
        yield value
    elif isinstance(value, dict):
        yield from _list_texts(list(value.values()))
    elif isinstance(value, (list, tuple)):
        for item in value:
            yield from _list_texts(item)


def _list_words(text: str) -> list[str]:
    """Return the names and the quoted host names of a template."""
    if "{{" not in text and "{%" not in text:
        return []
    code = _OWN_HOSTVARS.sub("", text)
    return [*re.findall(r"\w+", code), *re.findall(r"""['"]([\w.-]+)['"]""", code)]
