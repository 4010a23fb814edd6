# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the parts of tools/run-tests have reported, and which tests are flaky."""

from __future__ import annotations

import xml.etree.ElementTree as ET
from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from pathlib import Path

PASSED, SKIPPED, FAILED = "passed", "skipped", "failed"
RUN = "the run itself"
"""Names a failure that belongs to no test: pytest died, ran nothing, or its exit status contradicts its report."""


@dataclass(frozen=True)
class Result:
    """How one test ended. file: relative to the checkout; empty for RUN. log: the text of a failure."""

    outcome: str
    file: str = ""
    log: str = ""


def read_results(path: Path, status: int) -> dict[str, Result]:
    """The tests of a junit file (family xunit1) by name, given the exit status of the pytest that wrote it."""
    results: dict[str, Result] = {}
    for case in ET.parse(path).getroot().iter("testcase") if path.exists() else ():
        name, file = f"{case.get('classname')}::{case.get('name')}", case.get("file", "")
        failure = next((child for child in case if child.tag in ("failure", "error")), None)
        if failure is not None:
            results[name] = Result(FAILED, file, failure.text or failure.get("message", ""))
        else:  # a test can stand there twice: once for its call, and once for a failed teardown
            results.setdefault(name, Result(PASSED if case.find("skipped") is None else SKIPPED, file))
    if not results or status != (1 if failed_tests(results) else 0):
        results[RUN] = Result(FAILED, log=f"pytest ended with status {status} after {len(results)} tests")
    return results


def failed_tests(results: Mapping[str, Result]) -> dict[str, Result]:
    """Those that failed."""
    return {name: result for name, result in results.items() if result.outcome == FAILED}


def merge_rerun(first: Mapping[str, Result], rerun: Mapping[str, Result]) -> tuple[dict[str, Result], dict[str, str]]:
    """The results after some tests have run again, and the failure's log of each that passed once and failed once."""
    results, flaky = dict(first), {}
    for name, second in rerun.items() if RUN not in rerun else ():
        before = first.get(name, second)
        if {before.outcome, second.outcome} == {PASSED, FAILED}:
            results[name], flaky[name] = Result(PASSED, second.file), before.log or second.log
    return results, flaky


def summarize(results: Iterable[Result]) -> str:
    """`N passed, N failed, N skipped`."""
    counts = Counter(result.outcome for result in results)
    return ", ".join(f"{counts[outcome]} {outcome}" for outcome in (PASSED, FAILED, SKIPPED))
