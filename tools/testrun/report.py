# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The last lines of a run."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING

from .results import FAILED, FLAKY, MACHINE, NOT_RUN, PASSED, RUN, SKIPPED, Results, summarize
from .tiers import FILE, TIERS

if TYPE_CHECKING:
    from .jobs import Job

FLAKY_LOG_LINES = 40
RULE = "!" * 100
PRECEDENCE = (NOT_RUN, PASSED, FLAKY, SKIPPED, FAILED)
"""A test that belongs to two jobs, as on two Pythons, counts once: with the later of these outcomes."""


def format_report(jobs: Mapping[Job, Results]) -> Iterator[str]:
    """Name the tests that were slow, were flaky, did not run or failed. The last line counts all tests."""
    yield from _format_slow(jobs)
    yield from _format_flaky(jobs)
    yield from _format_not_run(jobs)
    distinct: Results = {}
    for job, results in jobs.items():
        for name, result in results.items():
            if result.outcome in (FAILED, SKIPPED):
                yield f"{result.outcome} in {job.title}: {name}"
            if name in (RUN, MACHINE) or result.outcome == SKIPPED:
                yield from (f"    {line}" for line in result.log.splitlines())
            distinct[name] = max(result, distinct.get(name, result), key=lambda other: PRECEDENCE.index(other.outcome))
    yield summarize(distinct.values())


def _format_slow(jobs: Mapping[Job, Results]) -> Iterator[str]:
    seconds = {
        name: result.slow_seconds
        for job, results in jobs.items()
        if job.tiers == TIERS[:1] and not job.is_lab
        for name, result in results.items()
        if result.slow_seconds
    }
    if seconds:
        yield f"=== slow for the tier quick, in seconds of processor time; speed them up, or move them in {FILE}"
        yield from (f"{seconds[name]:6.1f} {name}" for name in sorted(seconds, key=lambda name: -seconds[name]))


def _format_flaky(jobs: Mapping[Job, Results]) -> Iterator[str]:
    names = []
    for results in jobs.values():
        for name, result in results.items():
            if result.outcome == FLAKY:
                names.append(name)
                yield f"=== flaky: {name}"
                yield from (f"    {line}" for line in result.log.splitlines()[-FLAKY_LOG_LINES:])
    if names:
        yield f"flaky, to be fixed: {', '.join(names)}"


def _format_not_run(jobs: Mapping[Job, Results]) -> Iterator[str]:
    parts_by_reason: dict[str, Counter[str]] = defaultdict(Counter)
    for job, results in jobs.items():
        for result in results.values():
            if result.outcome == NOT_RUN:
                parts_by_reason[result.log][job.part.title] += 1
    if not parts_by_reason:
        return
    yield RULE
    yield "NOT RUN on this machine:"
    for reason, parts in sorted(parts_by_reason.items()):
        yield f"  {reason}"
        yield from (f"  {count:7} of: {title}" for title, count in sorted(parts.items()))
    yield RULE
