# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs every check of a document once against its real servers."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..checker_process.notices import default_user
from ..checks.runner_io import Runner
from ..checks.scheduler import Schedule
from ..loop import Loop
from ..plan import checks as plan_checks

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..checks.outcome import Outcome
    from ..plan.checkers import CheckKey

_ONCE = Schedule(delay_loop=3600.0, warmup=0.0, retry=0)


def run_checks_once(document: model.Document) -> dict[CheckKey, Outcome]:
    """Run all checks and return their results, at the latest after the longest time limit among them."""
    loop = Loop()
    outcomes: dict[CheckKey, Outcome] = {}

    def on_result(key: CheckKey, _before: object, _after: object, outcome: Outcome) -> None:
        outcomes.setdefault(key, outcome)
        if len(outcomes) == len(scheduled):
            loop.stop()

    runner = Runner(loop, on_result, lambda: 0.0, merge=True)
    runner.context.needs_verdicts = True
    checks = plan_checks.plan(document, default_user(document)).checks
    scheduled = {key: (_ONCE, check) for key, (_schedule, check) in checks.items()}
    if scheduled:
        runner.load(scheduled, lambda _key: None)
        loop.run()
    runner.stop()
    loop.close()
    return outcomes
