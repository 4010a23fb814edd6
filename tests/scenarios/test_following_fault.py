# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A fault that follows the VIP, as overload does, moves it once. An application that serves nobody always loses it."""

import itertools

import pytest

from lvs_agent.link.listeners_io import Listener
from lvs_agent.tracker_process import child as tracker
from lvs_agent.tracker_process.hold import MAX_TIME_WITHOUT_SUCCESS, WELL_TIME

from .directors.files import VIP
from .directors.processes import running
from .test_best_host import DEAD, ERRORS, HANGS, PASSES, Host, start

MOSTLY_ERRORS, SHEDDING, SLOW = (*[ERRORS] * 9, PASSES), (ERRORS,), (HANGS,)
"""The responses of the host that has the VIP, in turn."""


@pytest.fixture
def overload(monkeypatch):
    """Gives the function that sets those responses."""
    run_check = Host.run_check

    def begin(responses, *, is_serving=True):
        turns = itertools.cycle(responses)

        def run_loaded(host, check):
            own = host.application
            if host.holds(VIP) and own == PASSES:
                host.application = next(turns)
            result, host.application = run_check(host, check), own
            return result

        monkeypatch.setattr(Host, "run_check", run_loaded)
        monkeypatch.setattr(Host, "responds_to_clients", lambda host: is_serving and host.application == PASSES)

    return begin


def fail_over(site, master, backup):
    site.change(ERRORS, master)
    site.await_holder(backup)
    site.change(PASSES, master)


@pytest.mark.parametrize(
    ("responses", "options"),
    [(MOSTLY_ERRORS, {"count": 3}), (SHEDDING, {"link": False}), (SLOW, {})],
    ids=["errors", "shedding", "slow"],
)
def test_overload_moves_the_vip_once_and_is_critical(overload, responses, options):
    with start(**options) as (site, _master, backup, *_others):
        overload(responses)
        site.run(WELL_TIME + 20)
        assert site.list_masters() == [backup.name]
        (row,) = [row for row in backup.read_status()["problems"] if row["code"] == "fault-follows-vip"]
        assert row["severity"] == "critical"
        assert row["cause"].startswith("check service is down (HTTP_GET")


@pytest.mark.parametrize(("fault", "limit"), [(DEAD, 0.8), (HANGS, 4.75), (ERRORS, 6.6)])
@pytest.mark.parametrize("responses", [(PASSES,), MOSTLY_ERRORS], ids=["idle", "overloaded"])
def test_a_new_master_that_serves_nobody_loses_the_vip(overload, responses, fault, limit):
    with start() as (site, master, backup):
        fail_over(site, master, backup)
        overload(responses)
        site.run(10)
        site.change(fault, backup)
        assert site.await_holder(master) < limit


def test_a_failure_of_its_own_moves_the_vip_again_when_the_new_master_has_been_well(overload):
    with start() as (site, master, backup):
        fail_over(site, master, backup)
        site.run(WELL_TIME + 1)
        overload(MOSTLY_ERRORS)
        assert site.await_holder(master) < 3.6


def test_a_host_that_fails_as_soon_as_an_operator_gives_it_the_vip_gives_it_back():
    with start() as (site, master, backup):
        assert master.request("standby")["ok"]
        site.change(ERRORS, backup)
        assert site.await_holder(master) < 4.5


def test_a_check_that_never_passes_keeps_the_vip_only_for_a_while():
    with start(link=False) as (site, master, backup):
        fail_over(site, master, backup)
        site.change(ERRORS, backup)
        site.run_until(lambda: site.list_holders() == [master], timeout=MAX_TIME_WITHOUT_SUCCESS + 2, step=1)


def test_an_operator_can_move_the_vip_during_a_hold(overload):
    with start() as (site, master, backup):
        overload(SHEDDING)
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
    monkeypatch.setattr(tracker, "list_listeners", lambda _port, **_options: [Listener(VIP)])
    monkeypatch.setattr(
        tracker, "list_addresses", lambda: {VIP: {"eth0"}} if running.process.director.holds(VIP) else {}
    )
    monkeypatch.setattr(Host, "is_bound_to_vip", True)
    with start() as (site, master, backup):
        site.change(ERRORS, master, backup)
        site.run(100)
        assert site.list_masters() == [backup.name]
