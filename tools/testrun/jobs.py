# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Divides the chosen tests into jobs, and decides which jobs may run at the same time."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from fractions import Fraction

from .tiers import TIERS, Part, Suite, is_within, list_tiers_up_to

LAB = "tests/lab"
FAST_KERNEL = "new"
JOBS_AT_ONCE = {"pure": 3, "background": 2, "hosts": 2, "timed": 6, "alone": 1}
"""By lane, on two processors. Tests with protocol timers wait two thirds of the time, and pure ones a third."""
FAST_HOSTS_AT_ONCE = 3
"""Instead, if whole hosts boot FAST_KERNEL."""
SHARING_LANES = ("hosts", "timed")
"""Their jobs suffer from one another's load, so together they get no more than either would get by itself."""


@dataclass(frozen=True)
class Job:
    """One pytest process, for the tests of these tiers in a directory or file."""

    path: str
    tiers: tuple[str, ...]
    environment: str
    part: Part = field(compare=False)
    kernel: str = ""
    """What its guests boot: a folder in .cache/kernels, or "" for Debian's kernel."""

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
    def lane(self) -> str:
        """Decides which jobs run beside this one."""
        return "alone" if self.path.rpartition("/")[2] in self.part.alone else self.part.lane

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
        """The steps of tools/setup. The quick tier does without servers, an older Ansible and Debian 13."""
        steps = list(self.part.setup)
        if self.is_lab:
            steps = ["packages", "servers", *steps]
        if self.kernel == FAST_KERNEL:
            steps.append("newkernel")
        if self.tiers == TIERS[:1]:
            return ["image12" if step == "image" else step for step in steps if step not in ("servers", "venv216")]
        return steps

    @property
    def share(self) -> Fraction:
        """How much of its lane the job takes."""
        is_fast = self.lane == "hosts" and self.kernel == FAST_KERNEL
        return Fraction(1, FAST_HOSTS_AT_ONCE if is_fast else JOBS_AT_ONCE[self.lane])


def plan_jobs(suite: Suite, files: Sequence[str], tier: str, names: Sequence[str]) -> list[Job]:
    """Return the jobs of a tier, in the order of the parts.

    Those that run alone come first, because only then is there work in the background for the time that they leave.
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
    return sorted(dict.fromkeys(jobs), key=lambda job: (job.lane != "alone", parts.index(job.part)))


def select_tier(jobs: Sequence[Job], tier: str) -> list[Job]:
    """Return the jobs for the tests of this tier, without those of the tiers that it includes."""
    return [replace(job, tiers=(tier,)) for job in jobs if tier in job.tiers]


def assign_kernel(suite: Suite, jobs: Sequence[Job], kernel: str) -> list[Job]:
    """Let the guests boot this kernel where tests/tiers.yml allows it. The quick tier is the same on every machine."""
    return [
        replace(job, kernel=kernel) if job.tiers != TIERS[:1] and suite.allows_fast_kernel(job.path) else job
        for job in jobs
    ]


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
    """Pure tests get a job for each tier. A lab test may build on those before it, so its file runs in one job.

    But CI runs `make test` first. Unless they share whole hosts, the tests of the tier ci therefore get their own job.
    """
    if tier not in part.runs:
        return []
    wanted = list_tiers_up_to(part.runs[tier])
    excluded = Job(path, wanted, part.environment, part).excluded
    present = tuple(other for other in suite.list_tiers(path, excluded) if other in wanted)
    if present and is_within(path, LAB) and (present != TIERS[:2] or "hosts" in part.needs):
        return [Job(path, present, part.environment, part)]
    return [Job(path, (other,), part.environment, part) for other in present]


def choose_next(waiting: Sequence[Job], running: Sequence[Job], processors: int = 2) -> Job | None:
    """Return the first waiting job that may start now.

    A job that does not fit yet keeps its place: no later one of its lane starts, or small jobs would pass it for ever.
    """
    foreground = {job.lane for job in running} - {"background"}
    full: set[str] = set()
    for job in waiting:
        lane = job.lane
        lanes = SHARING_LANES if lane in SHARING_LANES else (lane,)
        if lane != "background" and "alone" in {lane, *foreground}:
            fits = not foreground
        else:
            shares = [other.share for other in running if other.lane in lanes]
            fits = not shares or sum(shares) + job.share <= Fraction(processors, 2)
        if fits and lane not in full:
            return job
        full.update(lanes)
    return None
