# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates `director_scripts` before any file is read or any director is contacted; pure."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.findings import InvalidValue
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.values import shape_of, unknown_key
from ansible_collections.lvs.cluster.plugins.plugin_utils import schema
from ansible_collections.lvs.cluster.plugins.plugin_utils.schema import vol

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.blocks import PathFinding

_OMITTED = "__omit_place_holder__"
"""How a value of `omit` begins in a host's variables, before ansible-core 2.19."""
_MODE_HELP = 'octal digits in quotes, as "0755"'


def list_errors(scripts: object, path: str = "director_scripts") -> list[PathFinding]:
    """All errors, each with its place. None of them shows the content of a script."""
    return schema.validate(_SCRIPTS, scripts or [], path)[1]


def _text(help_text: str) -> object:
    def validator(item: object) -> str:
        if isinstance(item, (bool, dict, list)):
            raise schema.Invalid(InvalidValue(f"{shape_of(item)} does not belong here", help_text))
        return str(item)  # a value of ansible-vault is no str

    return validator


def _unambiguous_mode(mode: object) -> object:
    """YAML reads 0644 as the number 420. As a mode, 420 would give the group a right that the owner lacks."""
    if isinstance(mode, int) and not isinstance(mode, bool) and 0 <= mode <= 0o777:
        owner, group, others = (int(digit) for digit in f"{mode:03}")
        if not owner & 4 or (group | others) & ~owner:
            raise schema.Invalid(InvalidValue(f"YAML reads {mode:04o} as the number {mode}", f'write "{mode:04o}"'))
    return mode


def _without_unset(script: Mapping[str, object]) -> dict[str, object]:
    return {key: item for key, item in script.items() if item is not None and not str(item).startswith(_OMITTED)}


def _complete(script: Mapping[str, object]) -> Mapping[str, object]:
    if not script.get("src") and "content" not in script:
        raise schema.Invalid(InvalidValue("a script needs src or content", "src: a file on the controller"))
    if not script.get("src") and "dest" not in script:
        raise schema.Invalid(InvalidValue("a script with content needs dest", "dest: its path on the director"))
    return script


_FIELDS: Mapping[str, object] = {
    "src": _text("the path of a file on the controller"),
    "content": object,
    "dest": vol.All(
        _text("the path on the director"),
        schema.expect(  # Ansible expands ~ and $ on the director
            vol.Match(r"[/~$]"),
            lambda dest: InvalidValue(f"'{dest}' is no absolute path", "a path such as /etc/keepalived/check.sh"),
        ),
    ),
    "owner": _text("the name or number of a user"),
    "group": _text("the name or number of a group"),
    "mode": vol.All(
        _unambiguous_mode,
        _text(_MODE_HELP),
        schema.expect(vol.Match(r"(0o)?0*[0-7]{1,4}\Z"), lambda mode: InvalidValue(f"'{mode}' is no mode", _MODE_HELP)),
    ),
}
_SCRIPT = vol.All(
    schema.expect_type(dict, "a mapping, as src: check.sh"),
    _without_unset,
    schema.keys(_FIELDS, lambda key: unknown_key(key, _FIELDS)),
    _complete,
)
_SCRIPTS = vol.All(schema.expect_type(list, "a list of scripts, as - src: check.sh"), schema.each(_SCRIPT))
