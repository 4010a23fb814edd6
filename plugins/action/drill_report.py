# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole of drill_report: it runs on the controller only."""

from __future__ import annotations

import json
import pathlib
from typing import Any

from ansible_collections.lvs.cluster.plugins.module_utils.drill import records
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import inventory, routers
from ansible_collections.lvs.cluster.plugins.plugin_utils.drill import compare, failover_time, junit, page, report
from ansible_collections.lvs.cluster.plugins.plugin_utils.drill.bounds import KINDS, Bound
from ansible_collections.lvs.cluster.plugins.plugin_utils.drill.timeline import Timeline, timeline
from ansible_collections.lvs.cluster.plugins.plugin_utils.scope import ScopedAction

SPEC: dict[str, dict[str, object]] = {
    "log": {"type": "path", "required": True},
    "dest": {"type": "path", "required": True},
    "scenario": {"type": "str", "required": True},
    "title": {"type": "str", "default": ""},
    "kind": {"type": "str", "choices": list(KINDS), "required": True},
    "target": {"type": "str", "default": ""},
    "engine": {"type": "str", "default": ""},
    "directors": {"type": "list", "elements": "str", "default": []},
    "max_blackout": {"type": "float"},
    "max_lost": {"type": "int"},
    "names": {"type": "dict", "default": {}},
    "previous": {"type": "path"},
}


class ActionModule(ScopedAction):
    """Reads the log of a probe and writes the report."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, object]:
        """See the documentation of the module."""
        result: dict[str, object] = super().run(tmp, task_vars)
        _validated, args = self.validate_argument_spec(SPEC)  # type: ignore[no-untyped-call]
        names = {str(key): str(value) for key, value in args["names"].items()}
        texts: dict[str, str] = {}
        hold_time = None
        if args["directors"]:
            known = inventory.of_task(task_vars or {})
            texts = failover_time.texts(args["directors"], known)
            hold_time = max((each.hold_time for each in routers.routers(args["directors"], known)), default=None)
        try:
            with open(args["log"], encoding="utf-8") as lines:
                parsed, broken = records.parse(lines)
            seen = timeline(parsed)
            document = report.report(seen, *_read_request(args, seen, texts, hold_time), names)
            comparison = None
            if args["previous"]:
                with open(args["previous"], encoding="utf-8") as file:
                    result["comparison"] = comparison = compare.compare(json.load(file), document)
            files = {
                "report.json": json.dumps(document, indent=1) + "\n",
                "junit.xml": junit.junit(document),
                "report.html": page.page(seen, document, names, comparison),
            }
            if comparison is not None:
                files["comparison.json"] = json.dumps(comparison, indent=1) + "\n"
                files["comparison.txt"] = compare.text(comparison)
        except (OSError, ValueError, KeyError) as error:
            result.update(failed=True, msg=f"{args['log']}: {error}")
            return result
        if broken:
            result["warnings"] = [f"{args['log']}: {broken} lines could not be read"]
        folder = pathlib.Path(args["dest"])
        if not self._task.check_mode:
            folder.mkdir(parents=True, exist_ok=True)
            for name, text in files.items():
                (folder / name).write_text(text, encoding="utf-8")
        result.update(changed=True, files=[str(folder / name) for name in files], report=document)
        result.update(verdict=document["verdict"], reasons=document["reasons"])
        return result


def _read_request(
    args: dict[str, Any], seen: Timeline, texts: dict[str, str], hold_time: float | None
) -> tuple[report.Scenario, Bound, report.Limits]:
    scenario = report.Scenario(
        args["scenario"], args["title"] or args["scenario"], args["kind"], args["target"], args["engine"]
    )
    return (
        scenario,
        failover_time.bound(args["kind"], texts, args["target"], str(seen.settings.get("address")), hold_time),
        report.Limits(args["max_blackout"], args["max_lost"]),
    )
