# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of director_scripts: reads the scripts, and writes the configuration that uses them."""

from __future__ import annotations

import pathlib
import typing as t

from ansible.errors import AnsibleError
from ansible_collections.lvs.cluster.plugins.action.keepalived_config import ActionModule as KeepalivedConfig

if t.TYPE_CHECKING:
    from ansible.plugins.action import ActionBase


class ActionModule(KeepalivedConfig):
    """Puts the content of each `src` into the module's options."""

    def run(self, tmp: t.Any = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        """See the documentation of the module."""
        result: dict[str, t.Any] = super(KeepalivedConfig, self).run(tmp, task_vars)
        args = dict(self._task.args)
        if args.get("description") is not None:
            made = self._described(args, task_vars or {})
            if made.text:  # the task that writes the file reports its mistakes
                args["config"] = self._bring(made.text)
        args.pop("description", None)
        try:
            args["scripts"] = with_content(self, args.get("scripts"), task_vars or {})
        except (AnsibleError, OSError) as error:
            result.update(failed=True, msg=f"scripts: {error}")
            return result
        result.update(self._execute_module(module_args=args, task_vars=task_vars))
        result.pop("invocation", None)
        return result


def with_content(action: ActionBase, scripts: t.Any, variables: t.Mapping[str, t.Any]) -> list[t.Any]:
    """The scripts with the content of their `src`, and with their `dest`. Raises AnsibleError and OSError."""
    found = []
    for said in scripts or ():
        if isinstance(said, dict) and said.get("src"):
            path = _find(action, str(said["src"]), variables.get("inventory_dir"))
            text = path.read_bytes().decode("utf-8", "surrogateescape")
            found.append({"dest": f"/etc/keepalived/{path.name}", **said, "content": text})
        else:
            found.append(said)
    return found


def _find(action: ActionBase, src: str, inventory_dir: str | None) -> pathlib.Path:
    """Search like `copy`, then beside the inventory: the collection's playbooks are not in the user's folder."""
    try:
        return pathlib.Path(action._find_needle("files", src))  # type: ignore[no-untyped-call]  # noqa: SLF001
    except AnsibleError as error:
        if not inventory_dir:
            raise
        path = pathlib.Path(str(inventory_dir), "files", src)
        if not path.is_file():
            raise AnsibleError(f"{path} does not exist. {error}") from None
        return path
