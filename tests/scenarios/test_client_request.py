# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A floating IP follows the client's request, whatever the health page says."""

import pytest

from lvs_agent.checks.outcome import MISDIRECTED, Outcome
from lvs_agent.checks.protocols.http import evaluate_response
from lvs_agent.failure_kind import FailureKind
from lvs_agent.peers_process import moves
from lvs_agent.tracker_process import child as tracker

from .directors.files import VIP
from .directors.processes import running
from .directors.servers import RESPONSE_TIME
from .test_best_host import ERRORS, HEALTH, PASSES, WHOLE_OFFER, Host, start

NAMED = "{path: /health, probe: {path: /shop}}"
HANGS, CLOSES = 0, 444
"""In place of a status."""


@pytest.fixture(autouse=True)
def _pages(monkeypatch):
    """Each host's real pages have the status `page_status`."""
    run_check = Host.run_check

    def ask_page(host, check):
        url = check.urls[0] if hasattr(check, "urls") else None
        if url is None or url.path == "/health":
            return run_check(host, check)
        others = (other for other in host.cluster.directors if other.addresses["eth0"] == check.endpoint.address)
        host = next(others, host)
        if host.page_status == HANGS:
            return check.endpoint.timeout, Outcome(False, "timeout", kind=FailureKind.SILENT)
        if host.page_status == CLOSES:
            return RESPONSE_TIME, Outcome(False, "closed without a response")
        if host.page_status == MISDIRECTED:
            return RESPONSE_TIME, Outcome(False, "a TLS alert", status=MISDIRECTED)
        return RESPONSE_TIME, evaluate_response(url, host.page_status, "", b"")

    monkeypatch.setattr(
        tracker, "list_addresses", lambda: {VIP: {"eth0"}} if running.process.director.holds(VIP) else {}
    )
    monkeypatch.setattr(Host, "run_check", ask_page)


def list_critical(host):
    return [row["code"] for row in host.read_status()["problems"] if row["severity"] == "critical"]


@pytest.mark.parametrize(
    ("track", "status", "limit"),
    [
        (HEALTH, 503, 15),
        (HEALTH, HANGS, 52),
        (HEALTH, 404, 17),
        (NAMED, 404, 15),
        ("80", 502, 15),
        ("{port: 8404, path: /health, client_port: 443}", 503, 15),
    ],
)
def test_the_vip_leaves_a_host_whose_site_fails(track, status, limit):
    with start(track) as (site, master, backup):
        master.page_status = status
        site.run_until(lambda: site.list_holders() == [backup], timeout=limit, step=0.5)
        assert "(a client's request: " in str(master.read_status()["problems"])


@pytest.mark.parametrize("seconds", [9, 11, 12, 13, 14, 15, 30])
def test_a_site_that_fails_on_all_hosts_moves_nothing(seconds):
    with start() as (site, master, backup):
        master.page_status = backup.page_status = 503
        site.run(seconds)
        assert list_critical(master) or seconds < 15
        backup.page_status = 200
        site.run(1)
        master.page_status = 200
        site.run(WHOLE_OFFER)
        assert (site.list_masters(), list_critical(master)) == ([], [])


@pytest.mark.parametrize(
    ("before", "after"), [(200, 302), (200, 401), (200, 403), (200, MISDIRECTED), (404, 404), (503, 503)]
)
def test_a_site_without_a_plain_front_page_raises_nothing(monkeypatch, before, after):
    monkeypatch.setattr(Host, "page_status", before)
    with start() as (site, master, backup):
        master.page_status = after
        site.run(70)
        assert master.list_problems() == backup.list_problems() == []
        master.kill("tracker")
        site.run(20)
        assert site.list_masters() == list_critical(master) == []


@pytest.mark.parametrize(("status", "moves_vip"), [(200, True), (403, False)])
def test_a_master_that_has_never_served_the_page_yields_to_a_host_that_does(monkeypatch, status, moves_vip):
    monkeypatch.setattr(Host, "page_status", 502)
    with start() as (site, master, backup):
        backup.page_status = status
        site.run(25)
        assert site.list_holders() == [backup if moves_vip else master]


def test_a_backup_whose_application_starts_only_with_the_vip_raises_nothing(monkeypatch):
    monkeypatch.setattr(Host, "page_status", 502)
    with start(notify_master="/bin/true") as (site, master, backup):
        master.page_status = 200
        site.run(40)
        assert master.list_problems() == backup.list_problems() == []


def test_a_backup_that_has_never_served_the_page_is_reported_and_gets_no_vip(monkeypatch):
    monkeypatch.setattr(Host, "page_status", 502)
    with start() as (site, master, backup):
        master.page_status = 200
        site.run(20)
        assert "HTTP status code 502" in str(backup.read_status()["problems"])
        master.page_status = 502
        site.run(30)
        assert site.list_masters() == []


def test_a_page_that_all_hosts_have_given_up_is_forgotten():
    """A host that is installed anew shows the web server's welcome page, where the site has none."""
    with start() as (site, master, backup):
        master.page_status = backup.page_status = 404
        site.run(30)
        backup.page_status = 200
        site.run(30)
        assert site.list_masters() == master.list_problems() == backup.list_problems() == []


@pytest.mark.parametrize("event", [lambda host: host.kill("tracker"), lambda host: host.reload(host.text + "\n#")])
def test_a_lost_page_stays_a_fault_through_a_new_tracker_and_a_reload(event):
    with start() as (site, master, backup):
        master.page_status = 404
        site.await_holder(backup)
        event(master)
        for _second in range(15):
            site.run(1)
            assert "last-resort" in master.list_problems()


def test_a_lost_page_stays_a_fault_after_the_partner_has_not_admitted_this_host():
    with start() as (site, master, backup):
        master.page_status, backup.page_status = 404, 403
        site.run(20)
        backup.page_status = 200
        site.await_holder(backup)


def test_a_site_that_admits_only_other_hosts_raises_nothing(monkeypatch):
    monkeypatch.setattr(Host, "page_status", CLOSES)
    with start() as (site, master, backup):
        backup.page_status = 200
        site.run(30)
        assert site.list_masters() == master.list_problems() == []


def test_a_rate_limit_moves_nothing_until_no_request_gets_through():
    with start() as (site, master, backup):
        for seconds in (4, 20, 50):
            master.page_status = 503
            site.run(seconds)
            master.page_status = 200
            site.run(2.5)
        assert site.list_masters() == []
        master.page_status = 503
        site.run_until(lambda: site.list_holders() == [backup], timeout=80, step=1)


def test_a_named_page_counts_although_it_has_never_passed(monkeypatch):
    monkeypatch.setattr(Host, "page_status", 503)
    with start(NAMED) as (site, master, backup):
        site.run(5)
        assert list_critical(master)
        backup.page_status = 200
        site.await_holder(backup)


@pytest.mark.parametrize("seconds", [1, 20])
def test_a_new_tracker_knows_that_the_page_has_passed(seconds):
    with start() as (site, master, backup):
        master.page_status = backup.page_status = 503
        site.run(seconds)
        backup.kill("tracker")
        site.run(30)
        assert site.list_masters() == []


def test_a_host_that_recovers_together_with_its_health_page_soon_gets_the_vip():
    with start() as (site, master, backup):
        master.page_status = backup.page_status = 503
        site.change(ERRORS, master, backup)
        site.run(20)
        backup.page_status = 200
        site.change(PASSES, backup)
        assert site.await_holder(backup) < 19


def test_a_check_of_a_role_keeps_the_vip_and_the_probe_reports_its_site():
    with start("{path: /health, fail_open: false}") as (site, master, backup):
        site.run(10)
        master.page_status = 503
        site.run_until(lambda: list_critical(master) == list_critical(backup) == ["not-served"], timeout=70, step=1)
        assert site.list_masters() == []


@pytest.mark.parametrize(("status", "gives_errors"), [(200, False), (404, False), (503, True)])
def test_clients_get_errors_only_if_their_request_does(monkeypatch, status, gives_errors):
    """That makes a former master reset its busy connections at once."""
    situations, make = [], moves.Situation
    monkeypatch.setattr(moves, "Situation", lambda *some, **more: situations.append(more) or make(*some, **more))
    with start() as (site, master, backup):
        master.page_status = status
        site.change(ERRORS, master)
        site.await_holder(backup)
        site.run(2)
        assert situations
        assert any(one["gives_errors"] for one in situations) is gives_errors
