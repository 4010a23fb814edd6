# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A fault that follows the VIP, as overload does, moves it once. An application that serves nobody always loses it."""

import itertools

import pytest

from lvs_agent.checks.outcome import Outcome
from lvs_agent.peers_process import moves
from lvs_agent.tracker_process.hold import MAX_HOLD, ONSET_TIME, WELL_TIME

from .directors.files import VIP
from .directors.servers import Attempts
from .test_best_host import DEAD, ERRORS, HANGS, PASSES, Host, bind_to_vip, start

MOSTLY_ERRORS, SHEDDING, SLOW = (*[ERRORS] * 9, PASSES), (ERRORS,), (HANGS,)
"""The responses of the host that has the VIP, in turn."""


@pytest.fixture
def overload(monkeypatch):
    """Gives the function that sets those responses."""
    start_attempt = Attempts.start

    def begin(responses, *, is_serving=True):
        turns = itertools.cycle(responses)

        def start_loaded(task, now):
            host = task.loop.process.director
            own = host.application
            if host.holds(VIP) and own == PASSES:
                host.application = next(turns)
            start_attempt(task, now)
            host.application = own

        monkeypatch.setattr(Attempts, "start", start_loaded)
        monkeypatch.setattr(Host, "responds_to_clients", lambda host: is_serving and host.application == PASSES)

    return begin


def fail_over(site, master, backup):
    site.change(ERRORS, master)
    site.await_holder(backup)
    site.change(PASSES, master)


@pytest.mark.parametrize(
    ("responses", "options"),
    [
        (MOSTLY_ERRORS, {"count": 3}),
        (MOSTLY_ERRORS * 2 + SHEDDING * 16 + MOSTLY_ERRORS, {}),
        (SLOW, {"link": False}),
        ((HANGS, PASSES) * 3 + SLOW * 4, {}),
    ],
    ids=["errors", "25 errors in a row", "slow", "at first half slow"],
)
def test_overload_moves_the_vip_once_and_is_critical(overload, responses, options):
    with start(**options) as (site, _master, backup, *_others):
        overload(responses)
        site.run(WELL_TIME + 20)
        assert site.list_masters() == [backup.name]
        (row,) = [row for row in backup.read_status()["problems"] if row["code"] == "fault-follows-vip"]
        assert row["severity"] == "critical"
        assert row["cause"].startswith("check service is down (HTTP_GET")


@pytest.mark.parametrize("responses", [SHEDDING, (*SHEDDING * 40, PASSES)], ids=["all", "nearly all"])
def test_a_page_that_sheds_its_checks_moves_the_vip_twice(overload, responses):
    with start() as (site, master, backup):
        overload(responses)
        site.run(WELL_TIME + 20)
        assert site.list_masters() == [backup.name, master.name]


def test_an_overload_that_builds_up_slowly_moves_the_vip_twice(overload):
    with start() as (site, master, backup):
        for successor in (backup, master):
            overload(MOSTLY_ERRORS)
            site.await_holder(successor)
            overload((PASSES,))
            site.run(15)
        overload(MOSTLY_ERRORS)
        site.run(30)
        assert site.list_masters() == [backup.name, master.name]


@pytest.mark.parametrize(("fault", "limit"), [(DEAD, 0.8), (HANGS, 4.75), (ERRORS, 6.6)])
@pytest.mark.parametrize("responses", [(PASSES,), MOSTLY_ERRORS], ids=["idle", "overloaded"])
def test_a_new_master_that_serves_nobody_loses_the_vip(overload, responses, fault, limit):
    with start() as (site, master, backup):
        fail_over(site, master, backup)
        overload(responses)
        site.run(10)
        site.change(fault, backup)
        assert site.await_holder(master) < limit


@pytest.mark.parametrize(("delay", "responses"), [(0, SHEDDING), (20, SLOW)], ids=["at once", "later"])
def test_a_deploy_on_the_backup_does_not_excuse_its_failure_as_master(overload, delay, responses):
    with start() as (site, master, backup):
        site.change(ERRORS, backup)
        site.run(6)
        site.change(PASSES, backup)
        site.run(9)
        fail_over(site, master, backup)
        site.run(delay)
        overload(responses)
        assert site.await_holder(master) < 7


def test_a_new_master_whose_backends_are_slow_and_then_hang_loses_the_vip(monkeypatch):
    run_check, late_results = Host.run_check, itertools.chain([True], itertools.repeat(False))

    def respond_late(host, check):
        is_patient = host.application == HANGS and check.endpoint.timeout > 3
        return (3, Outcome(next(late_results), "late")) if is_patient else run_check(host, check)

    monkeypatch.setattr(Host, "run_check", respond_late)
    monkeypatch.setattr(Host, "responds_to_clients", lambda _host: True)
    with start() as (site, master, backup):
        fail_over(site, master, backup)
        site.change(HANGS, backup)
        site.run(20)
        assert site.list_holders() == [master]


def test_a_later_fault_of_the_new_master_moves_the_vip_as_usual(overload):
    with start() as (site, master, backup):
        fail_over(site, master, backup)
        site.run(ONSET_TIME + 1)
        overload(MOSTLY_ERRORS)
        assert site.await_holder(master) < 3.6


def test_so_does_one_after_it_has_been_well(overload):
    with start() as (site, master, backup):
        overload(MOSTLY_ERRORS)
        site.run(20)
        overload((PASSES,))
        site.run(WELL_TIME + 2)
        overload(MOSTLY_ERRORS)
        assert site.list_holders() == [backup]
        assert site.await_holder(master) < 3.6


def test_a_fault_that_reaches_the_hosts_in_turn_leaves_the_vip_to_the_first_that_recovers():
    with start() as (site, master, backup):
        site.change(ERRORS, master, backup, lag=4.5)
        site.run(10)
        assert site.list_holders() == [backup]
        site.change(PASSES, master)
        assert site.await_holder(master) < 7


@pytest.mark.parametrize("is_error", [True, False])
def test_a_late_error_is_no_slowness(monkeypatch, is_error):
    """A proxy whose backends hang gives its clients 504, which the kernel cannot tell from a slow page."""
    situations, make, run_check = [], moves.Situation, Host.run_check

    def respond_late(host, check):
        is_patient = host.application == HANGS and check.endpoint.timeout > 3
        return (3, Outcome(not is_error, "late")) if is_patient else run_check(host, check)

    monkeypatch.setattr(Host, "run_check", respond_late)
    monkeypatch.setattr(Host, "responds_to_clients", lambda _host: True)
    monkeypatch.setattr(moves, "Situation", lambda *some, **more: situations.append(more) or make(*some, **more))
    monkeypatch.setattr(moves.Finisher, "_end", lambda *_some, **_more: None)
    with start() as (site, master, backup):
        site.change(HANGS, master)
        site.await_holder(backup)
        site.change(HANGS, backup)
        site.run(3)
        symptom = situations[-1]["is_slow"], situations[-1]["error_interval"]
        assert symptom == ((False, pytest.approx(3.2, abs=0.05)) if is_error else (True, 0))
        site.change(PASSES, master)
        site.run(10)
        assert site.list_holders() == [master if is_error else backup]


def test_a_host_that_fails_as_soon_as_an_operator_gives_it_the_vip_gives_it_back():
    with start() as (site, master, backup):
        assert master.request("standby")["ok"]
        site.change(ERRORS, backup)
        assert site.await_holder(master) < 4.5


def test_a_hold_has_an_end(overload):
    with start(link=False) as (site, master, backup):
        overload(SLOW)
        site.run(MAX_HOLD + 30)
        assert site.list_masters() == [backup.name, master.name]


def test_an_operator_can_move_the_vip_during_a_hold(overload):
    with start() as (site, master, backup):
        overload(MOSTLY_ERRORS)
        site.run(20)
        assert backup.request("standby")["ok"]
        assert site.list_holders() == [master]


@pytest.mark.parametrize("child", ["tracker", "vrrp", None])
def test_the_hold_outlasts_a_process_and_a_reload(overload, child):
    with start() as (site, _master, backup):
        overload(MOSTLY_ERRORS)
        site.run(20)
        backup.kill(child) if child else backup.reload(backup.text + "\n#")
        site.run(20)
        assert site.list_holders() == [backup]
        assert set(site.list_masters()) == {backup.name}


def test_a_shared_fault_of_proxies_that_are_bound_to_the_vip_moves_it_once(monkeypatch):
    bind_to_vip(monkeypatch)
    with start() as (site, master, backup):
        site.change(ERRORS, master, backup)
        site.run(100)
        assert site.list_masters() == [backup.name]


def test_a_preferred_host_that_has_failed_at_the_vip_does_not_take_it_back_at_once(monkeypatch):
    """Only the master can test its proxy, so the host would otherwise count as healthy as soon as the VIP has left."""
    bind_to_vip(monkeypatch)
    with start(preempt=True) as (site, master, backup):
        site.change(ERRORS, master)
        site.run(100)
        assert site.list_masters() == [backup.name, master.name] * 3  # after pauses of 10, 20 and 40 s
