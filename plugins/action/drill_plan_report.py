# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole of drill_plan_report: it runs on the controller only."""

from __future__ import annotations

import json
import os
import pathlib
from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.lvs.cluster.plugins.plugin_utils.drill import game_day

SPEC: dict[str, dict[str, object]] = {
    "plan": {"type": "dict", "required": True},
    "dest": {"type": "path", "required": True},
    "number": {"type": "int", "required": True},
    "report": {"type": "dict", "default": {}},
    "page": {"type": "path", "default": ""},
    "failure": {"type": "str", "default": ""},
}


class ActionModule(ActionBase):
    """Adds one drill to the report of a game day."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, object]:
        """See the documentation of the module."""
        result: dict[str, object] = super().run(tmp, task_vars)
        _validated, args = self.validate_argument_spec(SPEC)  # type: ignore[no-untyped-call]
        plan, folder = args["plan"], pathlib.Path(args["dest"]) / args["plan"]["id"]
        page = os.path.relpath(args["page"], folder) if args["page"] else ""
        try:
            document = _load(folder / "report.json") or game_day.begin(
                plan["name"],
                plan["started"],
                [{"scenario": one["options"]["drill_scenario"], "title": one["title"]} for one in plan["drills"]],
            )
            game_day.enter(document, args["number"], args["report"] or None, page, args["failure"])
            _compare(document, folder)
            files = {"report.html": game_day.page(document), "report.json": json.dumps(document, indent=1) + "\n"}
            if not self._task.check_mode:
                folder.mkdir(parents=True, exist_ok=True)
                for name, text in files.items():
                    (folder / name).write_text(text, encoding="utf-8")
        except OSError as error:
            result.update(failed=True, msg=f"dest: {error}")
            return result
        result.update(changed=True, files=[str(folder / name) for name in files], verdict=document["verdict"])
        result.update(summary=game_day.summary(document))
        return result


def _load(path: pathlib.Path) -> Any:
    """The content of a JSON file. None if there is none, or if it is something else."""
    try:
        return json.loads(path.read_text(encoding="utf-8"))
    except (FileNotFoundError, ValueError):
        return None


def _compare(document: game_day.Document, folder: pathlib.Path) -> None:
    """Compare with the latest report of the same plan in the folders beside this one."""
    for path in sorted(folder.parent.glob("game-day-*/report.json"), reverse=True):
        previous = _load(path)
        if game_day.is_previous(document, previous):
            game_day.compare_with(document, previous, f"../{path.parent.name}/report.html")
            return
