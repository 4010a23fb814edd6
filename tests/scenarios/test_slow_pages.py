# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""With max_delay_loop, the checks of a slow page leave the server's workers to its clients."""

import contextlib

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from lvs_agent.checks.outcome import Outcome

from . import linked_site
from .directors import files
from .directors.files import R1, R2
from .test_client_watch import DONE, OPEN, Traffic, list_serving

LONGEST = 10
PAGE = "HTTP_GET {\nurl {\npath /\n}"
PASSED = Outcome(True, "")


@contextlib.contextmanager
def start(check=PAGE, keyword=f"max_delay_loop {LONGEST}"):
    """Yield the site. R1 gives `response`, a duration and an outcome, and `asked` has the times of its checks."""
    service = files.service(80, [R1, R2], "inhibit_on_failure", files.own(keyword))
    service = service.replace("delay_loop 2", "delay_loop 1").replace("TCP_CHECK {", check)
    with linked_site.start(rest=service, priorities=(200,), link=None) as site:
        site.response, site.asked = (0.01, PASSED), []

        def respond(check):
            if check.endpoint.address != R1:
                return 0.01, PASSED
            site.asked.append(site.now)
            return site.response

        site.directors[0].run_check = respond
        yield site


def measure_pause(site, seconds, outcome=PASSED):
    """Return the time from the end of a check to the next one, once the response has been the same for a while."""
    site.response = (seconds, outcome)
    site.run(4 * LONGEST)
    return site.asked[-1] - site.asked[-2] - seconds


@pytest.mark.parametrize(("seconds", "pause"), [(0.01, 1), (0.05, 1), (0.1, 2), (0.3, 6), (2, LONGEST)])
def test_the_pause_is_twenty_times_the_response_time_within_its_bounds(seconds, pause):
    with start() as site:
        assert measure_pause(site, seconds) == pytest.approx(pause, abs=0.05)


def test_several_urls_share_the_longest_pause():
    with start(check=f"{PAGE}\nurl {{\npath /health\n}}") as site:
        assert measure_pause(site, 2) == pytest.approx(LONGEST / 2, abs=0.05)


def test_one_quick_response_ends_the_long_pauses():
    with start() as site:
        measure_pause(site, 2)
        site.response, site.asked = (0.01, PASSED), []
        site.run_until(lambda: len(site.asked) == 2, step=0.1)
        assert site.asked[1] - site.asked[0] == pytest.approx(1, abs=0.05)


def test_a_server_that_is_down_is_asked_as_often_as_ever():
    with start() as site:
        assert measure_pause(site, 2, Outcome(False, "", kind=FailureKind.BAD_RESPONSE)) == pytest.approx(1, abs=0.05)


@pytest.mark.parametrize(
    "settings",
    [{"check": "TCP_CHECK {"}, {"check": f"{PAGE}\ndelay_loop 1"}, {"keyword": "fail_open"}],
    ids=["a check of the host", "its own delay_loop", "without the keyword"],
)
def test_other_checks_keep_their_interval(settings):
    with start(**settings) as site:
        assert measure_pause(site, 0.5) == pytest.approx(1, abs=0.05)


def serve_clients(site, traffic, first, second):
    """Each second, R1 and R2 get new connections in these states. Return the checks of R1 in the last 8 s."""
    for elapsed in range(LONGEST + 2):
        if elapsed == 4:
            site.asked = []
        traffic.connect(R1, *first)
        traffic.connect(R2, *second)
        site.run(1)
    return len(site.asked)


@contextlib.contextmanager
def start_busy(monkeypatch, *, has_open=True):
    """Yield the site and its traffic just after a slow response of R1."""
    traffic = Traffic(monkeypatch)
    traffic.connect(R1, *[OPEN] * has_open)
    traffic.connect(R2, OPEN)
    with start(keyword=f"redispatch\nmax_delay_loop {LONGEST}") as site:
        site.response, site.asked = (0.5, PASSED), []
        site.run_until(lambda: site.asked, step=0.1)
        yield site, traffic


@pytest.mark.parametrize(("first", "second"), [(4, 4), (8, 4), (2, 4), (0, 0)])
def test_a_server_that_is_busy_like_the_others_keeps_its_pause(monkeypatch, first, second):
    with start_busy(monkeypatch) as (site, traffic):
        assert serve_clients(site, traffic, [DONE] * first, [DONE] * second) <= 1


@pytest.mark.parametrize(
    ("has_open", "first", "second"),
    [(True, [DONE] * 8, [DONE]), (True, [OPEN] * 4, [DONE] * 4), (False, [DONE] * 4, [DONE] * 4)],
    ids=["it attracts the clients", "it finishes nothing", "it has workers to spare"],
)
def test_the_clients_of_a_server_end_its_pause(monkeypatch, has_open, first, second):
    with start_busy(monkeypatch, has_open=has_open) as (site, traffic):
        assert serve_clients(site, traffic, first, second) >= 4


def test_a_server_does_not_return_from_a_drain_on_a_result_from_before_its_restart(monkeypatch):
    with start_busy(monkeypatch) as (site, _traffic):
        assert site.directors[0].request("drain", server=R1)["ok"]
        site.run(1)
        site.response = (0.01, Outcome(False, "", kind=FailureKind.BAD_RESPONSE))
        site.run(4)
        assert site.directors[0].request("undrain", server=R1)["ok"]
        assert list_serving(site) == [R2]
