# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Words the warning about a variable that has another value beside the playbook than in the inventory; pure."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from ansible_collections.lvs.cluster.plugins.module_utils.conf import masking
from ansible_collections.lvs.cluster.plugins.module_utils.quoting import (
    SECRET_VARIABLE,
    is_nested,
    list_secrets,
    quote_value,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import is_address

CODE = "shadowed-variable"
UNSET = object()
"""In place of a value that one side does not have."""
_LONGEST = 80
_HIGHEST_PORT = 65535
_COMMAND_KEY = re.compile(r"script|notify|misc_path|quorum_(up|down)|acquire|verify$")


def describe_difference(name: str, of_inventory: object, of_playbook: object, users: Sequence[object]) -> str:
    """Return the first difference with both values, or '' if there is none.

    users: the configurations that may use the variable. They tell whether its value is a secret.
    """
    secrets = [secret for user in users for secret in _list_secret_texts(user, is_secret=False)]
    for path, earlier, used in _list_differences(name, of_inventory, of_playbook):
        other = "none" if earlier is UNSET else "another"
        if _is_secret(path, [earlier, used], secrets):
            return f"{path} has a secret value beside the playbook, and {other} in the inventory"
        if not all(map(_is_harmless, (earlier, used))) and not _is_public(path, used, users):
            return f"{path} has one value beside the playbook, and {other} in the inventory"
        return f"{path} is {_format_value(used)} beside the playbook, and {_format_value(earlier)} in the inventory"
    return ""


def format_warning(hosts: Sequence[str], difference: str, directory: str) -> str:
    """Return the warning for the hosts that have this difference."""
    return (
        f"{', '.join(hosts)}: warning[{CODE}]: {difference}. The play takes the value beside the playbook, in"
        f" {directory}; lvs.cluster 1.2 read only the inventory\n"
        f"  help: if that value is not meant for the cluster, rename the variable. If it is, move it to the inventory,"
        f" or add {CODE} to lvs_ignore_findings"
    )


def _list_differences(path: str, earlier: object, used: object) -> Iterator[tuple[str, object, object]]:
    if isinstance(earlier, dict) and isinstance(used, dict):
        for key in {**earlier, **used}:
            yield from _list_differences(f"{path}.{key}", earlier.get(key, UNSET), used.get(key, UNSET))
    elif isinstance(earlier, list) and isinstance(used, list):
        for number in range(max(len(earlier), len(used))):
            pair = [items[number] if number < len(items) else UNSET for items in (earlier, used)]
            yield from _list_differences(f"{path}[{number}]", *pair)
    elif str(earlier) != str(used):  # an INI inventory has only texts
        yield path, earlier, used


def _is_secret(path: str, values: Sequence[object], secrets: Sequence[str]) -> bool:
    if any(_is_secret_key(key.partition("[")[0]) for key in path.split(".")):
        return True
    patterns = [rf"(?<![^\W_]){re.escape(str(value))}(?![^\W_])" for value in values]
    return any(re.search(pattern, secret) for pattern in patterns for secret in secrets)


def _is_harmless(value: object) -> bool:
    """Return whether a value can be shown whatever its use: a switch, a port, an address, or only its shape."""
    text = str(value)
    is_small = text.isdecimal() and int(text) <= _HIGHEST_PORT
    return (
        value is UNSET or isinstance(value, bool) or is_nested(value) or is_small or is_address(text.partition("/")[0])
    )


def _is_public(path: str, used: object, users: Sequence[object]) -> bool:
    """A filter or a slice hides that a variable is a password, so a text counts only where it is a whole setting."""
    is_own = path.startswith(("lvs_", "director_", "real_server_"))
    return (is_own or any(str(used) in _list_settings(user) for user in users)) and not _COMMAND_KEY.search(path)


def _list_settings(item: object) -> Iterator[str]:
    """The items of a command are left out, because any of them can be a password."""
    if isinstance(item, dict):
        for key, part in item.items():
            if not _COMMAND_KEY.search(str(key)):
                yield from _list_settings(part)
    elif isinstance(item, list):
        for part in item:
            yield from _list_settings(part)
    else:
        yield str(item)


def _is_secret_key(key: str) -> bool:
    return bool(SECRET_VARIABLE.search(key)) or not masking.keys().isdisjoint((key, f"{key}s", key.removesuffix("s")))


def _list_secret_texts(item: object, *, is_secret: bool) -> Iterator[str]:
    """The content of a script counts too, because it can be a key."""
    if isinstance(item, dict):
        for key, part in item.items():
            is_script = key == "content" and "dest" in item
            yield from _list_secret_texts(part, is_secret=is_secret or is_script or _is_secret_key(key))
    elif isinstance(item, list):
        for part in item:
            yield from _list_secret_texts(part, is_secret=is_secret)
    elif is_secret:
        yield str(item)
    elif isinstance(item, str):
        yield from (*masking.secrets(item), *list_secrets(item))


def _format_value(value: object) -> str:
    if value is UNSET:
        return "not set"
    if not is_nested(value) and ("\n" in str(value) or len(str(value)) > _LONGEST):
        return f"a text of {len(str(value))} characters"
    return quote_value(value)
