# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The jobs that tests/tiers.yml gives, and which of them run at the same time."""

from __future__ import annotations

import pytest

from testrun import ROOT
from testrun.jobs import Job, assign_kernel, choose_next, plan_jobs, select_tier
from testrun.tiers import Part, Suite, is_within, read_suite

FILES = sorted(str(path.relative_to(ROOT)) for path in ROOT.glob("tests/**/test_*.py"))


@pytest.mark.parametrize(
    ("file", "test", "tier"),
    [
        ("tests/unit/test_a.py", "test_seed[1]", "quick"),
        ("tests/laboratory/test_a.py", "test_other", "quick"),
        ("tests/lab/test_a.py", "test_other", "ci"),
        ("tests/lab/test_a.py", "test_seeds", "ci"),
        ("tests/lab/test_a.py", "test_seed[10]", "all"),
        ("tests/lab/test_a.py", "test_seed[1]", "quick"),
    ],
)
def test_the_longest_path_and_the_last_pattern_decide(file, test, tier):
    suite = Suite({}, {"tests/lab/test_a.py": {"test_seed": "all", "test_seed[?]": "quick"}, "tests/lab": {"*": "ci"}})
    assert suite.find_tier(file, test) == tier


def test_the_last_tier_runs_every_test_once():
    suite = read_suite()
    jobs = [job for job in plan_jobs(suite, FILES, "soak", []) if job.environment == ".venv"]
    for file in FILES:
        tiers = []
        for job in jobs:
            if is_within(file, job.path) and not any(is_within(file, path) for path in job.excluded):
                tiers += job.tiers
        assert {tiers.count(tier) for tier in suite.list_tiers(file)} == {1}, file


def test_the_soaks_are_what_make_test_all_leaves_out():
    whole, before = (plan_jobs(read_suite(), FILES, tier, []) for tier in ("soak", "all"))
    soaks = select_tier(whole, "soak")
    assert {job.tiers for job in soaks} == {("soak",)}
    assert {job.path for job in soaks} == {job.path for job in whole if job not in before}


def test_a_directory_gets_no_job_for_a_tier_that_only_another_job_in_it_has():
    part = Part("", ["tests/unit", "tests/unit/slow"], "pure")
    suite = Suite({"unit": part}, {"tests/unit/slow": {"*": "soak"}})
    jobs = plan_jobs(suite, ["tests/unit/test_a.py", "tests/unit/slow/test_b.py"], "soak", [])
    assert [job.title for job in jobs] == ["tests/unit (quick)", "tests/unit/slow (soak)"]


def test_a_file_of_no_part_is_refused():
    with pytest.raises(ValueError, match=r"tests/new/test_a\.py belongs to no part"):
        plan_jobs(read_suite(), [*FILES, "tests/new/test_a.py"], "quick", [])


def test_the_quick_tier_sets_up_no_servers_no_second_python_and_no_kernel():
    jobs = assign_kernel(read_suite(), plan_jobs(read_suite(), FILES, "quick", []), "new")
    assert {step for job in jobs for step in job.setup} == {"packages", "image12"}


def test_ci_can_continue_after_every_job_of_make_test():
    quick, ci = (plan_jobs(read_suite(), FILES, tier, []) for tier in ("quick", "ci"))
    assert [job.title for job in quick if job not in ci] == [], "these tests would run twice in CI"


def test_the_jobs_that_run_alone_come_first():
    lanes = [job.lane for job in plan_jobs(read_suite(), FILES, "all", [])]
    assert set(lanes[: lanes.count("alone")]) == {"alone"}


def make_jobs(words):
    """Each word is a lane, with `:new` for that kernel."""
    pairs = {word: word.partition(":")[::2] for word in words.split()}
    return [Job(word, ("all",), ".venv", Part("", [], pairs[word][0]), pairs[word][1]) for word in words.split()]


@pytest.mark.parametrize(
    ("waiting", "running", "expected"),
    [
        ("timed", "hosts timed timed", "timed"),
        ("timed pure", "hosts timed timed timed", "pure"),
        ("hosts timed", "hosts hosts", None),
        ("hosts timed", "timed timed timed timed", None),
        ("hosts:new", "hosts:new hosts:new", "hosts:new"),
        ("hosts:new", "hosts hosts:new", None),
        ("timed", "timed pure background", "timed"),
        ("alone", "pure", None),
        ("alone", "timed", None),
        ("pure timed background", "alone", "background"),
        ("alone", "background", "alone"),
    ],
)
def test_which_lanes_run_together(waiting, running, expected):
    job = choose_next(make_jobs(waiting), make_jobs(running))
    assert (job and job.path) == expected


@pytest.mark.parametrize(("processors", "clusters"), [(1, 1), (2, 3), (4, 6)])
def test_more_processors_run_more_clusters(processors, clusters):
    waiting, running = make_jobs("hosts:new " * 10), []
    while job := choose_next(waiting, running, processors):
        running.append(job)
    assert len(running) == clusters
