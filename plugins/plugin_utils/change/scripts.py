# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the scripts of a play on the controller."""

from __future__ import annotations

import pathlib
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from ansible.errors import AnsibleError
from ansible_collections.lvs.cluster.plugins.plugin_utils import project
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import director_scripts

if TYPE_CHECKING:
    from ansible.plugins.action import ActionBase


def with_content(action: ActionBase, scripts: Any, variables: Mapping[str, Any]) -> list[Any]:
    """The scripts with the content of their `src`, and with their `dest`. Raises AnsibleError and OSError."""
    if errors := director_scripts.list_errors(scripts):
        raise AnsibleError("\n".join(error.render() for error in errors))
    completed = []
    for index, script in enumerate(scripts or ()):
        if isinstance(script, dict) and script.get("src"):
            try:
                path = _find(action, str(script["src"]), variables)
                text = path.read_bytes().decode("utf-8", "surrogateescape")
            except (AnsibleError, OSError) as error:
                help_text = "name a file in files/ beside the inventory or your playbook, or give its absolute path"
                raise AnsibleError(f"director_scripts[{index}].src: {error}\n  help: {help_text}") from None
            completed.append({"dest": f"/etc/keepalived/{path.name}", **script, "content": text})
        else:
            completed.append(script)
    return completed


def _find(action: ActionBase, src: str, variables: Mapping[str, Any]) -> pathlib.Path:
    """Search like `copy`, then beside the inventory and beside the playbook that imports the collection's."""
    try:
        task, loader = action._task, action._loader  # noqa: SLF001 - documented for action plugins
        return pathlib.Path(loader.path_dwim_relative_stack(task.get_search_path(), "files", src))  # type: ignore[no-untyped-call]
    except AnsibleError as error:
        paths = []
        if inventory_dir := variables.get("inventory_dir"):
            paths.append(pathlib.Path(str(inventory_dir), "files", src))
        if playbook_dir := project.find_directory():
            paths += [playbook_dir / "files" / src, playbook_dir / src]
        if not paths:
            raise
        for path in paths:
            if path.is_file():
                return path
        raise AnsibleError(f"{paths[0]} does not exist. {error}") from None
