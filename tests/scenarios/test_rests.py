# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A healthy application is asked less often, and one that dies or hangs is found as soon as without the rests."""

import pytest

from lvs_agent.plan.track_checks import TrackCheck

from .directors.files import VIP
from .directors.servers import Attempts
from .test_best_host import DEAD, HANGS, HEALTH, PASSES, ROLE, start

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
    attempts, begin = [], Attempts.start
    with start(track, count=1, link=False) as (site, _host):
        monkeypatch.setattr(Attempts, "start", lambda task, now: (attempts.append(now), begin(task, now)))
        site.run(60)
    assert len(attempts) == pytest.approx(a_minute, rel=0.05, abs=1)


def find_latest_move(track, fault):
    """The fault begins at moments all over a rest."""
    seconds = []
    for delay in (0.0, 0.07, 0.14, 0.21, 0.28, 0.35, 0.42):
        with start(track, link=False) as (site, master, backup):
            site.run(delay)
            site.change(fault, master)
            seconds.append(site.run_until(lambda: backup.holds(VIP), step=0.01))
    return max(seconds)


@pytest.mark.parametrize(("track", "fault"), [("25", DEAD), (HEALTH, DEAD), (HEALTH, HANGS), (RESOLVER, HANGS)])
def test_a_rest_delays_no_failover(monkeypatch, track, fault):
    with_rests = find_latest_move(track, fault)
    monkeypatch.setattr(TrackCheck, "find_pause", lambda *_arguments: 0.0)
    assert with_rests < find_latest_move(track, fault) + 0.07


def test_a_rest_does_not_come_off_yield_after():
    with start("25") as (site, master, _backup):
        for _round in range(3):
            site.change("is rejected by the firewall", master)
            site.run(2.5)
            site.change(PASSES, master)
            site.run(14)
        assert site.list_masters() == []
