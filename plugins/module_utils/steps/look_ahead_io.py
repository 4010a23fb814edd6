# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step of director_drift_info, with the preview of director_commit if only the file differs. It changes nothing.

The directors run this at the same time, so that each turn is one ssh command shorter. The turn checks that the preview
still holds. Only a director that has the code runs it: as a module it would be several times as large as look_io.py.
"""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from . import look_io
from .task import Task

if TYPE_CHECKING:
    from .task import Values

OPTIONS = look_io.OPTIONS


def run(task: Task) -> Values:
    """The result of director_drift_info, and `preview` if there is one. The option `reads_table` is for --diff."""
    result, director = look_io.examine(task)
    options = task.options
    if director is None or not options["revision"] or options["service_manager"] != "systemd":
        return result
    if "file" not in result["differs"] or set(result["differs"]) - {"file", "revision", "service"}:
        return result
    from ..change import install_io, state_io  # noqa: PLC0415 - a play without changes needs none of them
    from ..change.messages import PreviewRequest, Target  # noqa: PLC0415
    from . import commit_io  # noqa: PLC0415

    commit_options = {
        **{name: option.get("default") for name, option in commit_io.OPTIONS.items()},
        **{name: options[name] for name in ("path", "engine")},
        "host": {name: options[name] for name in commit_io.OPTIONS["host"]["options"]},
        "change": {"revision": options["revision"]},
    }
    request = PreviewRequest(Target(options["digest"], options["version"], options["needs"]), options["reads_table"])
    warnings: list[str] = []
    try:
        preview = commit_io.preview_change(Task(commit_options, True, warnings.append), request, director)
    except (*install_io.ERRORS, state_io.ChangeError):
        return result  # the turn reports the error
    return {**result, "preview": replace(preview, warnings=warnings).dump()}
