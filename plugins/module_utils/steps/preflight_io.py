# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of cluster_health_info and director_drift_info in one ssh command. It changes nothing.

Only a director that has the code runs it. plugin_utils/change/inspection.py is the controller's side.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from . import look_ahead_io, probe_io
from .task import Task

if TYPE_CHECKING:
    from .task import Values

OPTIONS = probe_io.OPTIONS


def run(task: Task) -> Values:
    """The result of cluster_health_info. The option and the result `inspection` are those of director_drift_info."""
    result = probe_io.run(task)
    if result.get("failed") or result["report"]["director"] is None:
        return result
    warnings: list[str] = []
    inspection = look_ahead_io.run(Task(task.options["inspection"], task.check_mode, warnings.append))
    if inspection.get("failed") or inspection["standing"] is None or "change" in inspection["differs"]:
        return result  # director_drift_info reports the error, and a pending change may end at any moment
    return {**result, "inspection": {**inspection, "warnings": warnings}}
