# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The page in `probe` is a check of a floating IP. The request for / that takes its place only reports."""

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from lvs_agent.checks.outcome import Outcome
from lvs_agent.checks.protocols.http import evaluate_response
from lvs_agent.peers_process import moves

from .directors.files import VIP
from .directors.servers import RESPONSE_TIME
from .test_best_host import DEAD, ERRORS, HANGS, HEALTH, PASSES, SCRIPT, WHOLE_OFFER, Host, bind_to_vip, start

NAMED = "{path: /health, probe: {path: /shop}}"
SILENCE = 0
"""In place of a status."""


@pytest.fixture(autouse=True)
def _pages(monkeypatch):
    """Each host's real pages have the status `page_status`."""
    run_check = Host.run_check

    def ask_page(host, check):
        url = check.urls[0] if hasattr(check, "urls") else None
        if url is None or url.path == "/health":
            return run_check(host, check)
        if host.page_status == SILENCE:
            return check.endpoint.timeout, Outcome(False, "timeout", kind=FailureKind.SILENT)
        return RESPONSE_TIME, evaluate_response(url, host.page_status, "", b"")

    monkeypatch.setattr(Host, "run_check", ask_page)


def list_critical(host):
    return [row["code"] for row in host.read_status()["problems"] if row["severity"] == "critical"]


@pytest.mark.parametrize(("status", "limit"), [(503, 6), (404, 6), (403, 6), (SILENCE, 32)])
def test_the_vip_leaves_a_host_whose_named_page_fails(status, limit):
    with start(NAMED) as (site, master, backup):
        master.page_status = status
        site.run_until(lambda: site.list_holders() == [backup], timeout=limit, step=0.5)
        assert "(probe: " in str(master.read_status()["problems"])


def test_an_earlier_error_excuses_no_later_one():
    with start(NAMED) as (site, master, backup):
        for master.page_status in (503, 200):
            site.run(2.5)
        master.page_status = 503
        site.run_until(lambda: site.list_holders() == [backup], timeout=15, step=0.5)


@pytest.mark.parametrize("track", [HEALTH, "80", "{path: /health, fail_open: false}"])
def test_a_page_that_nobody_has_named_is_reported_and_moves_nothing(track):
    with start(track) as (site, master, backup):
        site.run(10)
        master.page_status = 503
        site.run_until(lambda: list_critical(master) == list_critical(backup) == ["not-served"], timeout=70, step=1)
        assert site.list_masters() == []


@pytest.mark.parametrize("status", [503, SILENCE])
def test_a_backup_replaces_a_master_that_hangs_whatever_its_front_page_says(status):
    with start() as (site, master, backup):
        master.page_status = backup.page_status = status
        site.run(55)
        site.change(HANGS, master)
        assert site.await_holder(backup) < 4.75


@pytest.mark.parametrize("seconds", [2.5, 3.5, 4, 4.5, 5, 5.5, 15])
def test_a_named_page_that_fails_on_all_hosts_moves_nothing(seconds):
    with start(NAMED) as (site, master, backup):
        master.page_status = backup.page_status = 503
        site.run(seconds)
        assert list_critical(master) or seconds < 15
        backup.page_status = 200
        site.run(1)
        master.page_status = 200
        site.run(WHOLE_OFFER)
        assert site.list_masters() == []


def test_a_named_page_counts_although_it_has_never_passed(monkeypatch):
    monkeypatch.setattr(Host, "page_status", 503)
    with start(NAMED) as (site, master, backup):
        site.run(5)
        assert list_critical(master)
        backup.page_status = 200
        assert site.await_holder(backup) < 8.5


@pytest.mark.parametrize("seconds", [1, 20])
def test_a_new_tracker_moves_nothing_while_the_page_fails_on_all_hosts(seconds):
    with start(NAMED) as (site, master, backup):
        master.page_status = backup.page_status = 503
        site.run(seconds)
        backup.kill("tracker")
        site.run(30)
        assert site.list_masters() == []


@pytest.mark.parametrize(
    ("track", "application", "page_status", "is_standby", "expected"),
    [
        (HEALTH, ERRORS, 200, False, (True, False, 0.2)),
        (HEALTH, HANGS, 200, False, (True, True, 0)),
        (HEALTH, DEAD, 200, False, (True, False, 0)),
        (SCRIPT, ERRORS, 200, False, (True, False, 1)),
        (NAMED, PASSES, 404, False, (True, False, 1)),
        (HEALTH, ERRORS, 503, True, (False, False, 0)),
        (NAMED, PASSES, 503, True, (False, False, 1)),
    ],
)
def test_a_former_master_knows_how_it_fails(monkeypatch, track, application, page_status, is_standby, expected):
    """finishing/departure.py resets connections by these values."""
    situations, make = [], moves.Situation
    monkeypatch.setattr(moves, "Situation", lambda *some, **more: situations.append(more) or make(*some, **more))
    with start(track) as (site, master, backup):
        if is_standby:
            assert master.request("standby")["ok"]
        master.application, master.page_status = application, page_status
        site.await_holder(backup)
        monkeypatch.setattr(moves.Finisher, "_end", lambda *_some, **_more: None)
        site.run(15)
        assert tuple(situations[-1][key] for key in ("is_failing", "is_slow", "error_interval")) == expected


def test_a_page_that_only_the_master_can_test_resets_nobody_before_the_successor_has_tested_it(monkeypatch):
    situations, make = [], moves.Situation
    monkeypatch.setattr(moves, "Situation", lambda *some, **more: situations.append(more) or make(*some, **more))
    monkeypatch.setattr(moves.Finisher, "_end", lambda *_some, **_more: None)
    bind_to_vip(monkeypatch)
    ask_page = Host.run_check
    refusal = RESPONSE_TIME, Outcome(False, "refused", kind=FailureKind.REFUSED)
    monkeypatch.setattr(
        Host, "run_check", lambda host, one: ask_page(host, one) if one.endpoint.address == VIP else refusal
    )
    with start(NAMED) as (site, master, backup):
        master.page_status = backup.page_status = 503
        site.await_holder(backup)
        site.run(8)
        assert situations[-1]["is_failing"]
        assert not any(one["error_interval"] for one in situations)
