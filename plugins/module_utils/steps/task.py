# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a step gets and returns. A step is the work of a module, without Ansible, so that it can also run from the
agent's folder on a director (see program_io.py)."""

from __future__ import annotations

from typing import Any, Callable, NamedTuple, NoReturn

Values = dict[str, Any]
"""Options or a result, as JSON has them."""
STARTED = "lvs-step: started"
"""The line that program_io.py prints before it runs a step. Without it, nothing was done."""
RESULT = "lvs_step_result"
"""The only key of the JSON object that program_io.py prints afterwards."""


class Task(NamedTuple):
    """options: validated by the step's OPTIONS, with their defaults. warn: shows a warning to the operator."""

    options: Values
    check_mode: bool
    warn: Callable[[str], None]


def run_as_module(module: Any, step: Callable[[Task], Values]) -> NoReturn:
    """Run a step for an AnsibleModule, and exit with its result."""
    result = step(Task(module.params, module.check_mode, module.warn))
    (module.fail_json if result.pop("failed", False) else module.exit_json)(**result)
    raise SystemExit
