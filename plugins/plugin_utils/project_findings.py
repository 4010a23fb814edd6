# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Says where the variables beside the importing playbook change a cluster, or cannot be read.

Version 1.2 read only the inventory, and later ones read these variables too. Repositories for either must work, so the
play warns of each difference between the two readings.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any

from ansible.errors import AnsibleError
from ansible_collections.lvs.cluster.plugins.plugin_utils import project
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import settings, shadowing
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory, plain

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.fact_use import FactUse
    from ansible_collections.lvs.cluster.plugins.plugin_utils.scope import Scope

_PREFIXES = ("ansible_", "lvs_")
_OF_COMMANDS = re.compile(
    r"check_dest|drain_(deadline|floor|server|state|wait)|maintain_(reboot|tasks|timeout)"
    r"|weight_(port|reset|server|value)"
)
_CONFIGURATIONS = ("lvs_cluster", "director_config")
_UNKNOWN = object()


def list_warnings(scope: Scope, known: Inventory, use: FactUse, variables: Mapping[str, Any]) -> list[str]:
    """Return the warnings. Raises AnsibleError if a broken file has a variable that the clusters use."""
    warnings = project.warn_of_unread_settings(variables)
    directory = variables.get(project.DIRECTORY)
    if not directory or not project.select_with_variables([Path(directory)]):
        return warnings
    hosts = list(dict.fromkeys([*known.list_members(), *use.list_followed_hosts()]))
    unread = {path for host in hosts for path in project.list_unread(scope.read_raw(host))}
    used = set().union(*map(use.list_used_names, hosts)) if unread else set()
    warnings += [_warn_of_unread_file(path, used) for path in sorted(unread)]
    if shadowing.CODE not in str(variables.get("lvs_ignore_findings")):
        differences: dict[str, list[str]] = {}
        for host, difference in _compare_readings(scope, known, use, hosts):
            differences.setdefault(difference, []).append(host)
        warnings += [shadowing.format_warning(names, text, directory) for text, names in differences.items()]
    return warnings


def _warn_of_unread_file(path: Path, used: set[str]) -> str:
    if project.is_encrypted(path) or not path.exists():
        return (
            f"{path}: warning[unread-variables]: it cannot be decrypted, so the play runs without its variables\n"
            "  help: if the cluster needs one of them, give the password, as with --ask-vault-pass"
        )
    if needed := sorted(project.list_defined_names(path) & (used | settings.list_names())):
        raise AnsibleError(
            f"{path} has {', '.join(needed)}, but is not a valid YAML mapping: nothing was changed\n"
            f"  help: `ansible-inventory --list --playbook-dir DIRECTORY` shows the line"
        )
    return f"{path}: warning[unread-variables]: it is not a valid YAML mapping, so the play runs without its variables"


def _compare_readings(scope: Scope, known: Inventory, use: FactUse, hosts: list[str]) -> Iterator[tuple[str, str]]:
    """Yield each host with its differences.

    If the inventory alone has no configuration, or one with undefined variables, the repository was written for the
    present reading. A variable that stands only beside the playbook is then no surprise.
    """
    with project.ignore_variables():
        earlier = scope.start_again()
        for host in hosts:
            earlier.read_raw(host)
        earlier_users = [_evaluate(earlier, host, name) for host in known.every_director() for name in _CONFIGURATIONS]
    if all(user is shadowing.UNSET for user in earlier_users):
        return
    users = [_evaluate(scope, host, name) for host in known.every_director() for name in _CONFIGURATIONS]
    is_complete = all(new is _UNKNOWN for old, new in zip(earlier_users, users) if old is _UNKNOWN)
    users += [*earlier_users, *(_evaluate(scope, host, "director_scripts") for host in known.every_director())]
    for host in hosts:
        for name in _list_changed_names(earlier.read_raw(host), scope.read_raw(host), use.list_used_names(host)):
            with project.ignore_variables():
                old = _evaluate(earlier, host, name)
            new = _evaluate(scope, host, name)
            if old is shadowing.UNSET and (not is_complete or new == settings.find_default(name)):
                continue
            if _UNKNOWN not in (old, new) and (difference := shadowing.describe_difference(name, old, new, users)):
                yield host, difference


def _list_changed_names(earlier: Mapping[str, Any], present: Mapping[str, Any], used: set[str]) -> list[str]:
    read = used | set(settings.read_options("drill"))
    names = [name for name in present if name in read or name.startswith(_PREFIXES) or _OF_COMMANDS.fullmatch(name)]
    return [
        name
        for name in names
        if not project.is_own_variable(name) and name not in ("hostvars", "vars", "omit")
        if _differs(earlier.get(name, shadowing.UNSET), present[name])
    ]


def _differs(earlier: object, present: object) -> bool:
    try:
        return earlier is not present and earlier != present
    except AnsibleError:  # a value of a vault, which cannot be decrypted
        return True


def _evaluate(scope: Scope, host: str, name: str) -> object:
    if name not in scope.read_raw(host):
        return shadowing.UNSET
    try:
        scope.require_defined(host, name)
        return plain(scope.read(host)[name])
    except AnsibleError:
        return _UNKNOWN
