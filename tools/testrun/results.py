# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of one job: read from its JUnit file, and merged with those of a second attempt."""

from __future__ import annotations

import xml.etree.ElementTree as ET
from collections import Counter
from collections.abc import Iterable
from typing import TYPE_CHECKING, NamedTuple

from .needs import UNMET, is_strict

if TYPE_CHECKING:
    from pathlib import Path

PASSED, FLAKY, NOT_RUN, SKIPPED, FAILED = "passed", "flaky", "not run", "skipped", "failed"
RUN = "the run itself"
"""Names a failure that belongs to no test: pytest died, ran nothing, or its exit status contradicts its report."""
MACHINE = "the machine was changed"
"""Names the failure of a job that did not leave the machine as it found it."""


class Result(NamedTuple):
    """How one test ended. log: the text of a failure, or why the test did not run."""

    outcome: str
    log: str = ""
    slow_seconds: float = 0.0
    """The processor time of a test that has passed, if plugin.py found it slow."""


Results = dict[str, Result]
"""By the name of the test."""


def read_results(path: Path, status: int) -> Results:
    """Read a JUnit file (family xunit1), given the exit status of the pytest that wrote it."""
    results: Results = {}
    try:
        cases = list(ET.parse(path).getroot().iter("testcase"))
    except (FileNotFoundError, ET.ParseError):
        cases = []
    has_failure = False
    for case in cases:
        name = f"{case.get('classname')}::{case.get('name')}"
        failure = next((child for child in case if child.tag in ("failure", "error")), None)
        if failure is not None:
            results[name] = Result(FAILED, failure.text or failure.get("message", ""))
            has_failure = True
        elif (skip := case.find("skipped")) is not None:
            results.setdefault(name, _judge_skip(skip.get("message", "")))
        else:  # a test can stand there twice: once for its call, and once for a failed teardown
            slow = case.find("properties/property[@name='processor_seconds']")
            results.setdefault(name, Result(PASSED, slow_seconds=0.0 if slow is None else float(slow.attrib["value"])))
    if not results or status != int(has_failure):
        results[RUN] = Result(FAILED, f"pytest exited with status {status} after {len(results)} tests")
    return results


def _judge_skip(reason: str) -> Result:
    if reason.startswith(UNMET) and not is_strict():
        return Result(NOT_RUN, reason.removeprefix(UNMET))
    return Result(SKIPPED, reason)


def is_green(results: Results) -> bool:
    """True if no result fails the run."""
    return not any(result.outcome in (FAILED, SKIPPED) for result in results.values())


def deserves_rerun(results: Results) -> bool:
    """True if a test failed, and a second attempt could make the job green."""
    if RUN in results or MACHINE in results:
        return False
    return any(result.outcome == FAILED for result in results.values())


def merge_rerun(first: Results, second: Results) -> Results:
    """Return the results of the second attempt. A test that failed first and passed then is flaky."""
    results = {**first, **second}
    for name, before in first.items():
        if (before.outcome, results[name].outcome) == (FAILED, PASSED):
            results[name] = Result(FLAKY, before.log)
    return results


def summarize(results: Iterable[Result]) -> str:
    """Format `N passed, N failed, N skipped`."""
    counts = Counter(result.outcome for result in results)
    passed = counts[PASSED] + counts[FLAKY]
    return f"{passed} passed, {counts[FAILED]} failed, {counts[SKIPPED] + counts[NOT_RUN]} skipped"
