# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs every check of a document once against its real servers."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import TYPE_CHECKING

from ..checker_process.notices import default_user
from ..checks.runner_io import Runner
from ..checks.scheduler import Schedule
from ..loop import Loop
from ..plan import checks as plan_checks

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..checks.outcome import Outcome
    from ..checks.runner_io import Check
    from ..plan.checkers import CheckKey

POLL_INTERVAL = 0.2
_ONCE = Schedule(delay_loop=3600.0, warmup=0.0, retry=0, fast_recovery=True)


def run_checks_once(document: model.Document) -> dict[CheckKey, Outcome]:
    """Run all checks and return their results, at the latest after the longest time limit among them."""
    return run_checks(plan_checks.plan(document, default_user(document)).checks, None)


def run_checks(checks: Mapping[CheckKey, tuple[Schedule, Check]], timeout: float | None) -> dict[CheckKey, Outcome]:
    """Run each check once, with all its URLs.

    timeout: in seconds. A check that takes longer, or that this host cannot make, has no result. With None, every
    check gets one.
    """
    loop = Loop()
    started = loop.now()
    outcomes: dict[CheckKey, Outcome] = {}

    def on_result(key: CheckKey, _before: object, _after: object, outcome: Outcome) -> None:
        outcomes.setdefault(key, outcome)
        if len(outcomes) == len(scheduled):
            loop.stop()

    def stop_if_done(now: float) -> None:
        is_late = timeout is not None and now > started + timeout
        if is_late or len(outcomes) + len(runner.context.failing) >= len(scheduled):
            loop.stop()
        loop.wake("done", now + POLL_INTERVAL, stop_if_done)

    runner = Runner(loop, on_result, lambda: 0.0, merge=True)
    runner.context.needs_verdicts = timeout is None
    scheduled = {key: (replace(_ONCE, urls=schedule.urls), check) for key, (schedule, check) in checks.items()}
    if scheduled:
        runner.load(scheduled, lambda _key: None)
        loop.wake("done", started + POLL_INTERVAL, stop_if_done)
        loop.run()
    runner.stop()
    loop.close()
    return outcomes
