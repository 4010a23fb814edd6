# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the values of the roles' variables with their argument specifications.

Ansible's own validation would print a wrong value, which may be a block with a password that is indented under the
wrong variable. The collection's playbooks run with some values that a role refuses, so `check` only warns of those.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible.errors import AnsibleError
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.habits import as_list
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.values import unknown_key
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import is_nested, quote_value, shape_of
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import settings
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory, plain
from jinja2 import UndefinedError

_FORMS = {"bool": "true or false", "int": "a whole number", "float": "a number", "list": "a list", "dict": "a mapping"}
_OMITTED = ("__omit_place_holder__", "<<Omit>>")
"""How `omit` reads as text, before and since ansible-core 2.19."""


def refuse_for_role(options: Mapping[str, Any], values: Mapping[str, object]) -> Iterator[str]:
    """Yield an error for each value that does not fit its option, and for each required one that is missing."""
    for name, option in options.items():
        value = values.get(name)
        if option.get("required") and value is None:
            yield f"{name}: this variable is required\n  help: write {_describe_form(option)}"
        elif name in values:
            for place, rule, part in _list_parts(name, option, value):
                if _has_stray_block(rule, part) or not _is_valid(rule, part):
                    yield _describe_refusal(place, rule, part)


def refuse_for_playbook(host: str, role: str, variables: Mapping[str, Any]) -> Iterator[str]:
    """Yield an error for each unknown choice and each misplaced block. Raises AnsibleError if a choice is undefined."""
    for name, option in settings.list_options(role).items():
        is_choice = option["type"] == "str" and "choices" in option
        if is_choice:
            variables.get(name)
        value = None if option["type"] == "raw" or name == "director_scripts" else _read_known_value(variables, name)
        for place, rule, part in _list_parts(name, option, value):
            if _has_stray_block(rule, part) or (is_choice and isinstance(part, str) and not _is_valid(rule, part)):
                yield f"{host}: {_describe_refusal(place, rule, part)}"


def _list_parts(
    place: str, option: Mapping[str, Any], value: object
) -> Iterator[tuple[str, Mapping[str, Any], object]]:
    """Yield a value and the values of its keys at any depth, each with its place and its option."""
    yield place, option, value
    known = option.get("options", settings.SUBOPTIONS.get(place, {}))
    for item in as_list(value):
        if not isinstance(item, dict):
            continue
        options = {key: {"type": "str"} for key in item} if place == "director_sysctls" else known
        for key, inner in options.items():
            if item.get(key) is not None and not str(item[key]).startswith(_OMITTED):
                yield from _list_parts(f"{place}.{key}", inner, item[key])


def _has_stray_block(option: Mapping[str, Any], value: object) -> bool:
    """Ansible would turn such a block into a string, which any later message may quote."""
    if option["type"] in ("raw", "dict") or option.get("elements") == "dict" or not is_nested(value) or not value:
        return False
    return not (option["type"] == "list" and isinstance(value, list)) or any(map(is_nested, value))


def _is_valid(option: Mapping[str, Any], value: object) -> bool:
    rule = {key: option[key] for key in ("type", "elements", "choices", "default") if key in option}
    return not ArgumentSpecValidator({"value": rule}).validate({"value": value}).error_messages  # type: ignore[no-untyped-call]


def _describe_refusal(name: str, option: Mapping[str, Any], value: object) -> str:
    is_slip = "choices" in option and isinstance(value, str)
    problem = f"{quote_value(value)} is not a valid value" if is_slip else f"{shape_of(value)} does not belong here"
    return f"{name}: {problem}\n  help: write {_describe_form(option)}"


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
        if not _is_valid(option, value):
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
    if value == "" or any(mark in str(value) for mark in ("{{", *_OMITTED)):
        return None
    return value


def _describe_form(option: Mapping[str, Any]) -> str:
    if "choices" in option:
        return f"one of {', '.join(map(str, option['choices']))}"
    form = _FORMS.get(option["type"], "a string")
    if "elements" in option:
        form += f", in which each item is {_FORMS.get(option['elements'], 'a string')}"
    return form
