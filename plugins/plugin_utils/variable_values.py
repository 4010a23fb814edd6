# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the values of the roles' variables with their argument specifications, for the playbook `check`.

The results are warnings, because the collection's playbooks run with some values that a role would refuse.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible.errors import AnsibleError
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.habits import as_list
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.values import unknown_key
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import settings
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory, plain
from jinja2 import UndefinedError

_FORMS = {**settings.SCALAR_FORMS, "list": "a list", "dict": "a mapping"}


def warn_of_invalid_values(inventory: Inventory) -> Iterator[str]:
    """Yield each mistake once, with the first host that has it. No value is shown, as it may be a secret."""
    groups = {
        inventory.directors_group: {
            **settings.list_options("drill"),
            **settings.list_options("director"),
            **settings.OF_PLAYBOOKS,
        },
        inventory.real_servers_group: settings.list_options("real_server"),
    }
    first_hosts: dict[str, str] = {}
    for group, options in groups.items():
        for host in inventory.groups.get(group, ()):
            for mistake in _find_mistakes(options, inventory.variables(host)):
                first_hosts.setdefault(mistake, host)
    for mistake, host in first_hosts.items():
        yield f"{host}: {mistake}"


def _find_mistakes(options: Mapping[str, Any], variables: Mapping[str, Any], path: str = "") -> Iterator[str]:
    for name, option in options.items():
        value = None if option.get("type") == "raw" else _read_known_value(variables, name)
        if value is None:
            continue
        rule = {key: option[key] for key in ("type", "elements", "choices") if key in option}
        if ArgumentSpecValidator({name: rule}).validate({name: value}).error_messages:  # type: ignore[no-untyped-call]
            yield f"{path}{name}: warning[bad-value]: the value is not valid\n  help: write {_describe_form(option)}"
        elif "options" in option:
            for item in as_list(value):
                if isinstance(item, dict):
                    yield from _check_mapping(option["options"], item, f"{path}{name}")


def _check_mapping(options: Mapping[str, Any], item: Mapping[str, Any], path: str) -> Iterator[str]:
    yield from _find_mistakes(options, item, f"{path}.")
    for key in sorted(set(item) - set(options)):
        mistake = unknown_key(key, options)
        yield f"{path}: warning[{mistake.code}]: {mistake.message}\n  help: {mistake.help}"


def _read_known_value(variables: Mapping[str, Any], name: str) -> object:
    """None also for a value that is omitted, or that only a play on the host can know."""
    try:
        value = plain(variables.get(name))
    except (AnsibleError, UndefinedError):
        return None
    if value == "" or any(mark in str(value) for mark in ("{{", "__omit_place_holder__", "<<Omit>>")):
        return None
    return value


def _describe_form(option: Mapping[str, Any]) -> str:
    if "choices" in option:
        return f"one of {', '.join(map(str, option['choices']))}"
    form = _FORMS.get(option["type"], "a string")
    if "elements" in option:
        form += f", in which each item is {_FORMS.get(option['elements'], 'a string')}"
    return form
