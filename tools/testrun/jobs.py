# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Divides the chosen tests into jobs, and decides which jobs may run at the same time."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field

from .tiers import TIERS, Part, Suite, is_within, list_tiers_up_to

LAB = "tests/lab"
JOBS_AT_ONCE = {"pure": 2, "background": 1, "hosts": 2, "timed": 5, "alone": 1}
"""By lane. Tests with protocol timers wait more than half the time."""


@dataclass(frozen=True)
class Job:
    """One pytest process, for the tests of these tiers in a directory or file."""

    path: str
    tiers: tuple[str, ...]
    environment: str
    part: Part = field(compare=False)

    @property
    def title(self) -> str:
        """The job's name in the output."""
        if self.environment == Part.environment:
            return f"{self.path} ({self.tiers[-1]})"
        return f"{self.path} ({self.tiers[-1]}, {self.environment})"

    @property
    def stem(self) -> str:
        """The name of the job's files, without a suffix."""
        words = self.path.removesuffix(".py").split("/")[1:]
        return "-".join([*words, self.tiers[-1]]) + self.environment.removeprefix(Part.environment)

    @property
    def excluded(self) -> list[str]:
        """The paths below the job's path that have jobs of their own."""
        return [path for path in self.part.paths if path != self.path and is_within(path, self.path)]

    @property
    def is_lab(self) -> bool:
        """True for tests on real kernels."""
        return is_within(self.path, LAB)

    @property
    def needs(self) -> list[str]:
        """What tools/probe must find for any of the job's tests to run."""
        needs = list(self.part.needs)
        if self.is_lab:
            needs.append("netns")
        if "servers" in self.setup:
            needs += ["debian", "apt"]
        return needs

    @property
    def setup(self) -> list[str]:
        """The steps of tools/setup. The quick tier does without servers such as nginx, and without an older Ansible."""
        steps = list(self.part.setup)
        if self.is_lab:
            steps = ["packages", "servers", *steps]
        if self.tiers == TIERS[:1]:
            return [step for step in steps if step not in ("servers", "venv216")]
        return steps


def plan_jobs(suite: Suite, files: Sequence[str], tier: str, names: Sequence[str]) -> list[Job]:
    """Return the jobs of a tier, in the order of the parts.

    files: all test files of the checkout.
    names: the chosen parts, directories and files; all if empty.
    Raises ValueError for a file of no part, and for a name without tests.
    """
    owners = {file: _find_owner(suite, file) for file in files}
    jobs: list[Job] = []
    for name in names or ["tests"]:
        if name not in suite.parts and not any(is_within(file, name) for file in files):
            raise ValueError(f"{name} is neither a part nor a path with tests; --help lists the parts")
        chosen: list[Job] = []
        for part_name, part in suite.parts.items():
            for path in _list_job_paths(part, owners):
                if name == part_name or is_within(path, name):
                    chosen += _make_jobs(suite, part, path, tier)
                elif is_within(name, path):
                    chosen += _make_jobs(suite, part, name, tier)
        if not chosen:
            raise ValueError(f"{name} has no tests in the tier {tier}; choose a higher one")
        jobs += chosen
    parts = list(suite.parts.values())
    return sorted(dict.fromkeys(jobs), key=lambda job: parts.index(job.part))


def _find_owner(suite: Suite, file: str) -> str:
    """Return the longest path of any part that contains the file."""
    paths = [path for part in suite.parts.values() for path in part.paths if is_within(file, path)]
    if not paths:
        raise ValueError(f"{file} belongs to no part; add its directory to tests/tiers.yml")
    return max(paths, key=len)


def _list_job_paths(part: Part, owners: dict[str, str]) -> Iterator[str]:
    """A lab file is a job of its own, because it has its own guest or cluster. Pure tests share their imports."""
    for path in part.paths:
        if is_within(path, LAB):
            yield from (file for file, owner in owners.items() if owner == path)
        else:
            yield path


def _make_jobs(suite: Suite, part: Part, path: str, tier: str) -> list[Job]:
    """Pure tests get a job for each tier. A lab test may build on those before it, so its file runs in one job."""
    if tier not in part.runs:
        return []
    wanted = list_tiers_up_to(part.runs[tier])
    present = tuple(other for other in suite.list_tiers(path) if other in wanted)
    if present and is_within(path, LAB):
        return [Job(path, present, part.environment, part)]
    return [Job(path, (other,), part.environment, part) for other in present]


def _lanes_conflict(lane: str, other: str) -> bool:
    """Whole hosts take all the CPU time that they get, so no test with protocol timers runs beside them."""
    return "alone" in (lane, other) or {lane, other} == {"hosts", "timed"}


def choose_next(waiting: Sequence[Job], running: Sequence[Job]) -> Job | None:
    """Return the first waiting job that may start now."""
    busy = [job.part.lane for job in running]
    for job in waiting:
        lane = job.part.lane
        if busy.count(lane) < JOBS_AT_ONCE[lane] and not any(_lanes_conflict(lane, other) for other in busy):
            return job
    return None
