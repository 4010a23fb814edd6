# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A running application is asked less often, and one that dies, hangs or gives errors is found as soon as without the rests."""

import math

import pytest

from lvs_agent.checks.outcome import Outcome
from lvs_agent.plan.track_checks import TrackCheck

from .directors.files import VIP
from .directors.servers import Attempts
from .test_best_host import DEAD, ERRORS, HANGS, HEALTH, PASSES, ROLE, start

RESOLVER = "{type: dns, UPSTREAM_CHECK: false}"


@pytest.mark.parametrize(
    ("track", "a_minute"),
    [
        ("25", 12),
        (HEALTH, 150),
        ("{path: /health, yield_after: 8}", 60),
        ("{path: /health, fall: 1}", 295),
        (ROLE, 225),
        (RESOLVER, 60),
    ],
)
def test_the_attempts_of_an_idle_host(monkeypatch, track, a_minute):
    with start(track, count=1, link=False) as (site, _host):
        attempts = record_attempts(monkeypatch)
        site.run(60)
    assert len(attempts) == pytest.approx(a_minute, rel=0.05, abs=1)


def record_attempts(monkeypatch):
    attempts, begin = [], Attempts.start
    monkeypatch.setattr(Attempts, "start", lambda task, now: (attempts.append(now), begin(task, now)))
    return attempts


@pytest.mark.parametrize("track", [HEALTH, "{path: /health, yield_after: 8}", ROLE, RESOLVER])
@pytest.mark.parametrize("seconds", [0.5, 2, 10], ids="errors for {} s".format)
def test_errors_and_their_end_bring_no_more_requests(monkeypatch, track, seconds):
    with start(track, count=1, link=False) as (site, host):
        attempts = record_attempts(monkeypatch)
        site.run(4 * seconds)
        while_healthy = len(attempts)
        for application in (ERRORS, PASSES, ERRORS, PASSES):
            site.change(application, host)
            site.run(seconds)
    assert len(attempts) - while_healthy <= while_healthy + 2


def test_a_rate_limit_that_admits_a_healthy_check_lets_it_pass_again(monkeypatch):
    """The limit counts the requests that it rejects too."""
    with start(count=1, link=False) as (site, host):
        attempts = record_attempts(monkeypatch)

        def limit(_check):
            before, latest = [-math.inf, -math.inf, *attempts][-2:]
            return 0.002, Outcome(latest - before > 1 / 3, "", status=429)

        site.change(ERRORS, host)
        site.run(5)
        assert "last-resort" in list_problems(host)
        host.run_check = limit
        site.run(10)
        assert "last-resort" not in list_problems(host)


def list_problems(host):
    return [row["code"] for row in host.read_status()["problems"]]


def find_latest_move(track, fault):
    """The fault begins at moments all over a rest."""
    seconds = []
    for delay in (0.0, 0.07, 0.14, 0.21, 0.28, 0.35, 0.42):
        with start(track, link=False) as (site, master, backup):
            site.run(delay)
            site.change(fault, master)
            seconds.append(site.run_until(lambda: backup.holds(VIP), step=0.01))
    return max(seconds)


@pytest.mark.parametrize(
    ("track", "fault"),
    [
        ("25", DEAD),
        (HEALTH, DEAD),
        (HEALTH, HANGS),
        (RESOLVER, HANGS),
        (HEALTH, ERRORS),
        ("{path: /health, fall: 25}", ERRORS),
    ],
)
def test_a_rest_delays_no_failover(monkeypatch, track, fault):
    with_rests = find_latest_move(track, fault)
    monkeypatch.setattr(TrackCheck, "find_pause", lambda *_arguments: 0.0)
    first_error_delay = 0.2 if fault == ERRORS else 0.0  # only a request shows an error
    assert with_rests < find_latest_move(track, fault) + first_error_delay + 0.07


def test_a_rest_does_not_come_off_yield_after():
    with start("25") as (site, master, _backup):
        for _round in range(3):
            site.change("is rejected by the firewall", master)
            site.run(2.5)
            site.change(PASSES, master)
            site.run(14)
        assert site.list_masters() == []
