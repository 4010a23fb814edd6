# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a step from the agent's folder on a director, where its code is already compiled.

Ansible would pack, send and compile that code for each task. The request is one JSON document on the standard input,
and the result is another one after STARTED. plugin_utils/steps.py is the controller's side.
"""

from __future__ import annotations

import gc
import importlib
import json
import sys

from .task import RESULT, STARTED, Task


def main() -> None:
    """Run the step that the first argument names."""
    gc.disable()  # imports make no garbage, and searching for it takes time
    step = importlib.import_module(f"{__package__}.{sys.argv[1]}_io")
    gc.freeze()
    gc.enable()
    request = json.loads(sys.stdin.buffer.read())
    sys.stdout.write(f"\n{STARTED}\n")
    sys.stdout.flush()
    warnings: list[str] = []
    try:
        result = step.run(Task(request["options"], request["check_mode"], warnings.append))
    except Exception as error:  # noqa: BLE001 - a bug, for which Ansible shows the traceback with -vvv
        import traceback  # noqa: PLC0415 - this import takes time

        message = f"the step {sys.argv[1]} has failed: {type(error).__name__}: {error}"
        result = {"failed": True, "msg": message, "exception": traceback.format_exc()}
    sys.stdout.write(json.dumps({RESULT: {**result, "warnings": warnings}}) + "\n")
