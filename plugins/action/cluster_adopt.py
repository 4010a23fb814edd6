# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole of cluster_adopt: it runs on the controller only."""

from __future__ import annotations

import pathlib
from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.lvs.cluster.plugins.module_utils.atomic_io import replace_file
from ansible_collections.lvs.cluster.plugins.plugin_utils import adopt

SPEC: dict[str, dict[str, object]] = {
    "views": {"type": "dict", "required": True},
    "dest": {"type": "path", "required": True},
    "force": {"type": "bool", "default": False},
}


class ActionModule(ActionBase):
    """Writes an inventory."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, object]:
        """See the documentation of the module."""
        result: dict[str, object] = super().run(tmp, task_vars)
        _validated, args = self.validate_argument_spec(SPEC)  # type: ignore[no-untyped-call]
        hostvars = (task_vars or {})["hostvars"]
        try:
            adopted = adopt.adopt(args["views"], lambda host: hostvars[host])
            folder = pathlib.Path(args["dest"]).absolute()
            before = {path: _text(folder / path) for path in adopted.files}
            changed = [path for path, text in adopted.files.items() if before[path] != text]
            others = [path for path in changed if before[path] is not None]
            if others and not args["force"]:
                raise ValueError(
                    f"{folder} already has a different {', '.join(others)}: name another directory,"
                    " or set force to replace them"
                )
            if not self._task.check_mode:
                for path in changed:
                    _write(folder / path, adopted.files[path])
        except (OSError, ValueError) as error:
            result.update(failed=True, msg=str(error))
            return result
        result.update(
            changed=bool(changed),
            dest=str(folder),
            files=[str(folder / path) for path in adopted.files],
            findings=adopted.findings,
            tables=adopted.tables,
            directors=adopted.directors,
            real_servers=adopted.real_servers,
            diff=[
                {
                    "before_header": str(folder / path),
                    "after_header": str(folder / path),
                    "before": before[path] or "",
                    "after": adopted.files[path],
                }
                for path in changed
                if not path.startswith(("host_vars/", "files/"))  # a director's own files may have passwords
            ],
        )
        return result


def _text(path: pathlib.Path) -> str | None:
    try:
        return path.read_bytes().decode("utf-8", "replace")
    except FileNotFoundError:
        return None


def _write(path: pathlib.Path, text: str) -> None:
    """For its owner alone."""
    path.parent.mkdir(parents=True, exist_ok=True)
    replace_file(str(path), text.encode("utf-8"))
