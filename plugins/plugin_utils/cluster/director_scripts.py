# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates `director_scripts` before any file is read or any director is contacted; pure."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Collection, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from ansible_collections.lvs.cluster.plugins.module_utils.conf.findings import InvalidValue
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.values import unknown_key
from ansible_collections.lvs.cluster.plugins.module_utils.director_files.scripts import DEFAULTS
from ansible_collections.lvs.cluster.plugins.plugin_utils import schema
from ansible_collections.lvs.cluster.plugins.plugin_utils.schema import vol

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import Finding

_OMITTED = "__omit_place_holder__"
"""How a value of `omit` begins in a host's variables, before ansible-core 2.19."""
_BROKEN_START = re.compile(r"#![ \t]*(\S+|\S*/env +\S+|\S*/(ba|da)?sh +-\S+)\r\n")
_MODE_HELP = 'octal digits in quotes, such as "0755"'
_MODES_BY_DIGITS = (500, 510)
"""Inventories have these as modes. They are also 0764 and 0776, which then get fewer rights and never more."""


def list_errors(scripts: object, path: str = "director_scripts") -> list[Finding]:
    """All errors, each with its place. None of them shows the content of a script."""
    return schema.validate(_SCRIPTS, scripts or [], path)[1]


def list_destinations(scripts: object) -> list[str]:
    """Return the paths on the director. There are none if the scripts have errors."""
    valid = schema.validate(_SCRIPTS, scripts or [], "director_scripts")[0]
    return [_target(script)[0] for script in valid or ()]


def skip_protected(paths: Sequence[str], scripts: object) -> list[str]:
    """Return what the host has to examine for these scripts.

    If the play installs a script for root alone to change, its present state does not matter, but its directory does.
    """
    valid = schema.validate(_SCRIPTS, scripts or [], "director_scripts")[0]
    protected = set()
    for dest, state in map(_target, valid or ()):
        others_write = 0o002 if state["group"] == "root" else 0o022
        if state["owner"] == "root" and not int(str(state["mode"])) & others_write:
            protected.add(dest)
    return [posixpath.dirname(path) if path in protected else path for path in paths]


def find_crlf(scripts: Sequence[Mapping[str, Any]], programs: Collection[str]) -> tuple[list[str], list[str]]:
    """Return errors and warnings about scripts that cannot start, because a CR ends the name of their interpreter.

    scripts: with their content. programs: the paths of the tracked scripts, without which a VIP stays on a dead
    service. A cluster serves and fails over without any other script, so those get a warning.
    """
    errors: list[str] = []
    warnings: list[str] = []
    for number, script in enumerate(scripts):
        if _BROKEN_START.match(str(script.get("content"))):
            level, texts = ("error", errors) if script.get("dest") in programs else ("warning", warnings)
            texts.append(
                f"director_scripts[{number}]: {level}[unusable-script]: {script.get('dest')} has Windows line ends"
                " (CRLF), so its #! line cannot start it\n"
                "  help: save it with LF, for example by `sed -i 's/\\r$//' FILE`"
            )
    return errors, warnings


def _text(help_text: str) -> object:
    def validator(item: object) -> str:
        if isinstance(item, (bool, dict, list)):
            raise schema.Invalid(schema.wrong_type(item, help_text))
        return str(item)  # a value of ansible-vault is no str

    return validator


def _is_sensible(mode: int) -> bool:
    """Whether the owner can read the file, and nobody has a right that the owner lacks."""
    owner, group, others = mode >> 6 & 7, mode >> 3 & 7, mode & 7
    return mode <= 0o7777 and bool(owner & 4) and not (group | others) & ~owner


def _is_usual(mode: int) -> bool:
    """Whether the mode is sensible, and all who can write the file can also read it."""
    return _is_sensible(mode) and not {mode >> 3 & 7, mode & 7} & {2, 3}


def _unambiguous_mode(mode: object) -> object:
    """The digits of a number are installed as its mode, but YAML reads 0770 as the number 504.

    The source text is not known here, so a number is refused if it can stand for a usual mode with a leading zero.
    """
    if isinstance(mode, bool) or not isinstance(mode, int) or not 0 <= mode <= 0o7777 or mode in _MODES_BY_DIGITS:
        return mode
    by_digits = not set(str(mode)) & set("89") and _is_sensible(int(str(mode), 8))
    sticky_only = mode >> 9 == 1  # 512 to 1023: that bit means nothing on a file, so the digits are meant
    if _is_usual(mode) or not (by_digits or sticky_only):
        help_text = f'write "0{mode:03o}" in quotes' + (f', or "0{mode}" if that is meant' if by_digits else "")
        raise schema.Invalid(InvalidValue(f"YAML reads 0{mode:03o} as the number {mode}", help_text))
    return mode


def _content(item: object) -> object:
    if isinstance(item, (dict, list)):
        help_text = "the text of the file; to write data, use the filter to_json or to_yaml"
        raise schema.Invalid(schema.wrong_type(item, help_text))
    return item


def _names_file(dest: str) -> str:
    if posixpath.basename(dest) in ("", ".", ".."):
        raise schema.Invalid(InvalidValue(f"'{dest}' is a directory", "add the name of the file"))
    return dest


def _without_unset(script: Mapping[str, object]) -> dict[str, object]:
    return {key: item for key, item in script.items() if item is not None and not str(item).startswith(_OMITTED)}


def _complete(script: Mapping[str, object]) -> Mapping[str, object]:
    if not script.get("src") and "content" not in script:
        raise schema.Invalid(InvalidValue("a script needs src or content", "src: a file on the controller"))
    if not script.get("src") and "dest" not in script:
        raise schema.Invalid(InvalidValue("a script with content needs dest", "dest: its path on the director"))
    if script.get("src") and script.get("content"):
        raise schema.Invalid(InvalidValue("a script has both src and content", "remove one of them"))
    return script


def _target(script: Mapping[str, object]) -> tuple[str, dict[str, object]]:
    """The path on the director, and what decides the state of that file, in a form that can be compared."""
    options = {**DEFAULTS, **script}
    src = posixpath.normpath(str(options["src"])) if options.get("src") else None
    dest = options.get("dest") or f"/etc/keepalived/{posixpath.basename(src or '')}"
    return posixpath.normpath(str(dest)), {
        "src": src,
        "content": None if src else str(options["content"]),
        "mode": int(str(options["mode"]), 8),
        **{key: "root" if options[key] == "0" else options[key] for key in ("owner", "group")},
    }


def _one_for_each_file(scripts: Sequence[Mapping[str, object]]) -> Sequence[Mapping[str, object]]:
    earliest: dict[str, tuple[int, dict[str, object]]] = {}
    conflicts: list[vol.Invalid] = []
    for index, (dest, state) in enumerate(map(_target, scripts)):
        first, other = earliest.setdefault(dest, (index, state))
        if differing := ", ".join(key for key in state if state[key] != other[key]):
            message = f"the scripts [{first}] and [{index}] both go to {dest}, and differ in {differing}"
            conflicts.append(schema.Invalid(InvalidValue(message, "remove one, or give it another dest"), index))
    if conflicts:
        raise vol.MultipleInvalid(conflicts)
    return scripts


_FIELDS: Mapping[str, object] = {
    "src": _text("the path of a file on the controller"),
    "content": _content,
    "dest": vol.All(
        _text("the path on the director"),
        schema.expect(  # Ansible expands ~ and $ on the director
            vol.Match(r"[/~$]"),
            lambda dest: InvalidValue(f"'{dest}' is not an absolute path", "a path such as /etc/keepalived/check.sh"),
        ),
        _names_file,
    ),
    "owner": _text("the name or number of a user"),
    "group": _text("the name or number of a group"),
    "mode": vol.All(
        _unambiguous_mode,
        _text(_MODE_HELP),
        schema.expect(
            vol.Match(r"(0o)?0*[0-7]{1,4}\Z"),
            lambda mode: InvalidValue(f"'{mode}' is not a valid file mode", _MODE_HELP),
        ),
    ),
}
KEYS = tuple(_FIELDS)
_SCRIPT = vol.All(
    schema.expect_type(dict, "a mapping, such as src: check.sh"),
    _without_unset,
    schema.keys(_FIELDS, lambda key: unknown_key(key, _FIELDS)),
    _complete,
)
_SCRIPTS = vol.All(
    schema.expect_type(list, "a list of scripts, such as - src: check.sh"), schema.each(_SCRIPT), _one_for_each_file
)
