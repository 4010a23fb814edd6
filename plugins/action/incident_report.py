# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole of incident_report: it runs on the controller only."""

from __future__ import annotations

import json
import pathlib
from collections.abc import Mapping
from typing import Any

from ansible.plugins.action import ActionBase
from ansible_collections.lvs.cluster.plugins.plugin_utils.incident import captures_io, page, report

SPEC: dict[str, dict[str, object]] = {
    "logs": {"type": "dict", "required": True},
    "dest": {"type": "path", "required": True},
    "captures": {"type": "path"},
}


class ActionModule(ActionBase):
    """Reads the directors' logs, writes a page."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, object]:
        """See the documentation of the module."""
        result: dict[str, object] = super().run(tmp, task_vars)
        _validated, args = self.validate_argument_spec(SPEC)  # type: ignore[no-untyped-call]
        try:
            document = report.of_answers(args["logs"], _captures(args["captures"], args["logs"]))
        except ValueError as error:
            result.update(failed=True, msg=str(error))
            return result
        folder = pathlib.Path(args["dest"])
        files = {"incident.html": page.page(document), "incident.json": json.dumps(document, indent=1) + "\n"}
        if not self._task.check_mode:
            try:
                folder.mkdir(parents=True, exist_ok=True)
                for name, text in files.items():
                    (folder / name).write_text(text, encoding="utf-8")
            except OSError as error:
                result.update(failed=True, msg=f"dest: {error}")
                return result
        result.update(changed=True, files=[str(folder / name) for name in files], summary=document["summary"])
        return result


def _captures(place: str | None, logs: Mapping[str, object]) -> list[report.CaptureFile]:
    """The captures on the controller that may have something of the requested time."""
    if not place or not pathlib.Path(place).exists():
        return []
    since = min((float(log["since"]) for log in logs.values() if isinstance(log, dict) and "since" in log), default=0.0)
    return captures_io.list_captures(pathlib.Path(place), since)
