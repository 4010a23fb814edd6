# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the user's playbook that imports one of the collection's, and the variables beside it.

Ansible reads group_vars, host_vars and files beside the file that has the play, which is then in the collection.
playbooks/vars_plugins/lvs_project_vars.py adds those of the importing playbook.
"""

from __future__ import annotations

import functools
import os
import re
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any

import yaml
from ansible import context
from ansible.errors import AnsibleError
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import settings

DIRECTORY = "lvs_playbook_dir"
"""The variable in which the vars plugin names the directory that it has read."""
OF_THE_SANDBOX = "LVS_SANDBOX_PLAYBOOK_DIR"
"""The environment variable by which the sandbox names that directory to its own plays."""
_PLAYBOOKS = (Path(__file__).parents[2] / "playbooks").resolve()
_VARIABLE_DIRECTORIES = ("group_vars", "host_vars")


@functools.cache
def is_in_collection(path: str) -> bool:
    """Return whether a path is among the collection's playbooks."""
    return Path(path).resolve().is_relative_to(_PLAYBOOKS)


def find_directory() -> Path | None:
    """Return the directory of the importing playbook. None if there is none, or if it is ambiguous."""
    importers = _list_importing_directories()
    with_variables = select_with_variables(importers)
    if len(with_variables) > 1:
        return None
    return next(iter(with_variables or importers), None)


def check_layout(variables: Mapping[str, Any]) -> list[str]:
    """Return warnings about settings that no play reads. Raises AnsibleError if a play of the user would read them."""
    read = {Path(variables[DIRECTORY])} if DIRECTORY in variables else set()
    for source in map(Path, variables["ansible_inventory_sources"]):
        read.add(source if source.is_dir() else source.parent)
    for path in _find_unread_settings(_list_importing_directories(), read):
        raise AnsibleError(
            f"{path} cannot be read by the collection's playbooks: nothing was changed\n"
            "  help: move group_vars and host_vars beside the inventory, or import all of these playbooks from one"
            " directory"
        )
    usual = [Path.cwd(), Path("playbooks"), *(path.parent for path in _list_started_playbooks())]
    return [
        f"{path}: warning[unread-variables]: it has settings of the cluster, and Ansible does not read it\n"
        "  help: keep group_vars and host_vars beside the inventory, or beside a playbook of your own that imports the"
        " collection's"
        for path in _find_unread_settings(usual, read)
    ]


def read_template(name: str, variables: Mapping[str, Any]) -> str:
    """Return the text of all files that a lookup or an include may mean. name: the literal end of its path."""
    paths = [Path(name)]
    for variable in (DIRECTORY, "inventory_dir"):
        if directory := variables.get(variable):
            paths += [Path(f"{directory}/{name}"), Path(f"{directory}/templates/{name}")]
    return "\n".join(map(_read_file, dict.fromkeys(paths)))


def select_with_variables(directories: Iterable[Path]) -> list[Path]:
    """Return the directories that have group_vars or host_vars. Those that link to the same ones count once."""
    by_target: dict[tuple[Path, ...], Path] = {}
    for directory in directories:
        if targets := _list_variable_directories([directory]):
            by_target.setdefault(tuple(targets), directory)
    return list(by_target.values())


def _list_variable_directories(directories: Iterable[Path]) -> list[Path]:
    paths = [directory / name for directory in directories for name in _VARIABLE_DIRECTORIES]
    return list(dict.fromkeys(path.resolve() for path in paths if os.path.isdir(path)))


def _find_unread_settings(directories: Iterable[Path], read: Iterable[Path]) -> Iterator[Path]:
    known = _list_variable_directories(read)
    for directory in _list_variable_directories(directories):
        if directory in known:
            continue
        linked = {path.resolve() for other in known for path in other.rglob("*")}
        for path in sorted(directory.rglob("*")):
            if linked.intersection([path, *path.parents]):
                continue
            if settings.list_names().intersection(re.findall(r'^[ {"]*(\w+)"?:', _read_file(path), re.MULTILINE)):
                yield path
                break


def _list_started_playbooks() -> list[Path]:
    return [Path(name).absolute() for name in context.CLIARGS.get("args") or ()]


@functools.cache
def _list_importing_directories() -> tuple[Path, ...]:
    """A name with a template may be any playbook, so it counts if no other import is found."""
    if os.environ.get(OF_THE_SANDBOX):
        return (Path(os.environ[OF_THE_SANDBOX]),)
    certain, possible = [], []
    pending, seen = _list_started_playbooks(), set()
    while pending:
        playbook = pending.pop(0)
        if playbook.resolve() in seen or is_in_collection(str(playbook)):
            continue
        seen.add(playbook.resolve())
        for name in _list_imports(playbook):
            if name.startswith("lvs.cluster.") or is_in_collection(str(playbook.parent / name)):
                certain.append(playbook.parent.resolve())
            elif "{{" in name:
                possible.append(playbook.parent.resolve())
            else:
                pending.append(playbook.parent / name)
    return tuple(dict.fromkeys(certain or possible))


def _list_imports(playbook: Path) -> Iterator[str]:
    try:
        plays = yaml.load(_read_file(playbook), yaml.BaseLoader)  # noqa: S506 - it makes only text, also of !vault
    except yaml.YAMLError:
        return
    if not isinstance(plays, list):
        return
    for play in plays:
        if isinstance(play, dict):
            yield from (str(name).strip() for key, name in play.items() if key.endswith("import_playbook"))


def _read_file(path: Path) -> str:
    try:
        return path.read_text(encoding="utf-8", errors="replace") if path.is_file() else ""
    except OSError:
        return ""
