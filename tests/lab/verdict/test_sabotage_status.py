# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sabotage of test_sabotage.py, judged by `status --check` on linked directors, with no play and the real timers.

Nearly all of it is waiting, so several clusters in one guest share the cases. No client is active while the directors
measure: its connections would help them.
"""

from __future__ import annotations

import queue
import time
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

import pytest
from netns import SLOWER, wait
from routed_site import Site
from sabotage import CASES, YIELDS, apply

pytestmark = pytest.mark.uml(limit=900, mem="1200M")

SITES = 4
WATCH_TIME = 70
DIRECTORS = ("d1", "d2")


class Trial(NamedTuple):
    """seconds: until the master's verdict had reached the backup. checks: the results of `status --check`."""

    seconds: float
    checks: list
    failing: list
    has_moved: bool


def is_master(site, director):
    return site.read_status(director)["vrrp"]["instances"]["V4"]["state"] == "MASTER"


def is_healthy(site):
    return is_master(site, "d1") and all(site.is_served(name) and not site.list_critical(name) for name in DIRECTORS)


def try_case(site, name):
    case = CASES[name]
    assert wait(lambda: is_healthy(site), 60, 3) is not None, site.read_status("d1")
    limit = WATCH_TIME if case.fails and not case.is_hidden else WATCH_TIME / SLOWER
    apply(site, name, is_repair=False)
    try:
        began = time.monotonic()
        wait(lambda: is_master(site, "d2") if name in YIELDS else "not-served" in site.list_critical("d2"), limit, 2)
        seconds = time.monotonic() - began
        checks = [site.run(director, "status", "--check") for director in DIRECTORS]
        return Trial(seconds, checks, site.list_failing(), not is_master(site, "d1"))
    finally:
        apply(site, name, is_repair=True)


@pytest.fixture(scope="module")
def trials(request):
    names = [item.callspec.params["name"] for item in request.session.items]
    sites, idle = [Site(f"s{number}") for number in range(min(SITES, len(names)))], queue.Queue()
    for site in sites:
        site.start_pair()
        idle.put(site)

    def run(name):
        site = idle.get()
        try:
            return try_case(site, name)
        finally:
            idle.put(site)

    with ThreadPoolExecutor(len(sites)) as threads:
        yield {name: threads.submit(run, name) for name in names}
    for site in sites:
        site.close()


@pytest.mark.parametrize("name", CASES)
def test_status_is_critical_for_each_outage_that_the_backup_can_see(trials, name):
    case, trial = CASES[name], trials[name].result()
    statuses = [check.returncode for check in trial.checks]
    print(f"{name}: {statuses} after {trial.seconds:.0f} s; {trial.checks[0].stdout.splitlines()[0]}")
    if name in YIELDS:
        assert trial.has_moved
        assert not trial.failing
        assert statuses[0] == 2
        return
    assert not trial.has_moved
    assert bool(trial.failing) == case.fails
    if case.fails and not case.is_hidden:
        assert statuses == [2, 2]
        assert all("[not-served]" in check.stdout for check in trial.checks)
    else:
        is_backup_unable = name == "harmless-forwarding-of-the-backup"
        assert (statuses[0], "[no-backup]" in trial.checks[0].stdout) == (int(is_backup_unable), is_backup_unable)
        assert "[not-served]" not in trial.checks[1].stdout
