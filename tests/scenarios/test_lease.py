# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A lease goes to one director, and lasts only while that one is the better one."""

import errno

import pytest

from lvs_agent.link.state import Route

from . import linked_site as faults
from .directors import files
from .directors.files import GATEWAY, R1, R2, R3, R4
from .linked_site import BOUND, MAIL, PAIR, SERVICES, THREE, WEB, lose, read_instance, start

PREEMPTION = pytest.mark.parametrize("line", ["", "nopreempt", "preempt_delay 60"])


@PREEMPTION
def test_a_broken_director_without_a_link_does_not_get_the_vip(line):
    with start(line, priorities=THREE, link="eth1") as site:
        d1, d2, d3 = site.directors
        faults.cut_back_end(d2)
        site.run(BOUND)
        lose(d1, R2)
        site.run(70)
        d3.cut_power()
        site.run(10)
        assert site.list_masters() == ["d3", "d1"]


def test_a_lease_does_not_keep_out_a_preferred_director_without_a_link():
    with start(priorities=THREE) as site:
        d1, d2, d3 = site.directors
        d1.stop()
        site.run(5)
        lose(d2, R2)
        site.run(BOUND)
        site.cut_link(d1, d2)
        site.cut_link(d1, d3)
        d1.start()
        site.run(10)
        assert site.list_masters() == ["d2", "d3", "d1"]


@PREEMPTION
@pytest.mark.parametrize("priorities", [PAIR, (100, 100)], ids=str)
def test_a_lease_does_not_outlast_the_link(line, priorities):
    with start(line, priorities=priorities, link="eth1") as site:
        d1, d2 = site.directors
        lose(d1, R2)
        site.run(BOUND)
        faults.cut_back_end(d2)
        site.run(12)
        assert site.list_served() == [WEB]
        site.run(30)
        assert site.list_masters() == ["d2", "d1"]


@PREEMPTION
@pytest.mark.parametrize(
    ("mishap", "victim"), [(None, 0), (faults.restart, 0), (faults.restart, 1), (faults.kill_peers, 1)]
)
def test_the_file_decides_where_neither_is_better(line, mishap, victim):
    with start(line) as site:
        d1, d2 = site.directors
        lose(d1, R2)
        site.run(BOUND)
        if mishap:
            mishap(site.directors[victim])
            site.run(5)
        lose(d2, R1, R3)
        site.run(BOUND + 1)
        assert site.list_served() == [WEB]
        site.run(60)
        assert site.list_masters() == ["d2", "d1"]
        assert "192.0.2.2 could serve [192.0.2.80]:tcp:25, but it fails another service" in read_instance(d1)["why"]


def test_the_file_decides_where_both_fail_alike():
    with start() as site:
        lose(site.directors[0], R2)
        site.run(BOUND)
        site.dead_servers.add(R2)
        site.run(30)
        assert site.list_masters() == ["d2", "d1"]
        site.dead_servers.clear()
        site.run(BOUND)
        assert site.list_served() == [MAIL, WEB]


@pytest.mark.parametrize("seed", range(3))
def test_the_failure_of_another_service_on_both_does_not_end_a_lease(seed):
    with start(seed=seed) as site:
        lose(site.directors[0], R2)
        site.run(BOUND)
        for seconds in (6.3, 7.9, 9.4):  # so that each director is sometimes the first to notice
            for dead in ({R1, R3}, set()):
                site.dead_servers = dead
                site.run(seconds)
        assert site.list_masters() == ["d2"]


@pytest.mark.parametrize("mishap", [faults.restart, faults.kill_peers, faults.kill_vrrp, faults.kill_checker])
@pytest.mark.parametrize("victim", [0, 2], ids=["grantor", "holder"])
def test_a_new_process_keeps_the_lease(mishap, victim):
    with start(priorities=THREE, link="eth1") as site:
        d1, d2, _d3 = site.directors
        faults.cut_back_end(d2)
        lose(d1, R2)
        site.run(BOUND + 3)
        mishap(site.directors[victim])
        site.run(30)
        assert site.list_masters() == ["d3"]


def test_a_reload_that_renames_the_instance_keeps_the_lease():
    with start() as site:
        lose(site.directors[0], R2)
        site.run(BOUND)
        for director in site.directors:
            director.reload(director.text.replace("vrrp_instance V", "vrrp_instance W"))
            site.run(15)
        assert site.list_masters() == ["d2"]


@pytest.mark.parametrize(("line", "priorities", "most"), [("", PAIR, 4), ("nopreempt", PAIR, 4), ("", THREE, 8)])
def test_the_moves_stop_if_the_fault_follows_the_vip(line, priorities, most):
    with start(line, priorities=priorities) as site:
        site.fails_with_vip[R2] = files.VIP
        site.run(300)
        assert 2 <= len(site.list_masters()) <= most
        (master,) = site.list_holders()
        assert "the last move did not help" in read_instance(master)["why"]
        faults.cut_back_end(master)
        site.run(BOUND)
        assert WEB in site.list_served()


@pytest.mark.parametrize("weight", ["", "weight -20"])
def test_the_moves_stop_if_a_script_fails_only_while_its_director_is_master(weight):
    with start(faults.TRACK, rest=SERVICES + files.script("app", weight)) as site:
        d1, d2 = site.directors
        d2.run_script = lambda _job: (0.01, int(d2.holds(files.VIP)), "")
        lose(d1, R2)
        site.run(120)
        assert site.list_masters() == ["d2", "d1", "d2", "d1"]


def test_the_moves_slow_down_if_the_holder_fails_another_script_only_as_master():
    scripts = files.script("app", "weight -20") + files.script("other", "weight -20")
    with start("nopreempt", files.block("track_script", "app", "other"), rest=SERVICES + scripts) as site:
        d1, d2 = site.directors
        d1.failing_scripts.add("app")
        d2.run_script = lambda job: (0.01, int("other" in str(job) and d2.holds(files.VIP)), "")
        faults.cut_back_end(d1)
        site.run(60)
        assert site.list_masters().count("d2") == 3


@pytest.mark.parametrize("is_linked", [True, False])
def test_a_script_of_another_instance_does_not_return_the_vip(is_linked):
    scripts = files.script("app", "weight -20") + files.script("other", "weight -20")
    second = files.instance(100, files.block("track_script", "other"), name="W", address="192.0.2.81")
    services = files.service(80, [R1]) + files.service(25, [R2])  # by DR, so that W cannot be their gateway
    with start("nopreempt", faults.TRACK, rest=services + scripts + second) as site:
        d1, d2 = site.directors
        for director in site.directors:
            director.failing_scripts.add("app")
        lose(d1, R2)
        site.run(BOUND)
        if not is_linked:
            site.cut_link(d1, d2)
        d2.failing_scripts.add("other")
        site.run(30)
        assert site.list_served() == [MAIL, WEB]


def test_a_director_whose_kernel_refuses_the_vip_gives_it_back():
    with start() as site:
        d1, d2 = site.directors
        d2.kernel.add = lambda _address: errno.EINVAL
        lose(d1, R2)
        site.run(120)
        assert site.list_served() == [WEB]
        assert site.list_masters() == ["d1", "d1"]


def test_the_filter_is_set_before_the_vip_comes():
    with start() as site:
        d1, d2 = site.directors
        site.run(10)
        d2.nft_seconds = 4.0
        lose(d1, R2)
        site.run(BOUND + 4)
        assert [arrival.has_filter for arrival in site.list_arrivals(since=site.began_at)] == [True]


def test_a_nat_gateway_moves_with_the_vip_both_ways():
    with start(rest=lambda priority: SERVICES + files.instance(priority, name="GW", address=GATEWAY)) as site:
        site.gateways = dict.fromkeys((R1, R2, R3), GATEWAY)
        repair = lose(site.directors[0], R2)
        site.run(BOUND)
        assert site.list_served() == [MAIL, WEB]
        repair()
        site.run(20)
        assert site.list_masters() == ["d2", "d1"]
        for vip, gateway in zip(site.list_arrivals(), site.list_arrivals(GATEWAY)):
            assert gateway.time == pytest.approx(vip.time, abs=0.01)


@pytest.mark.parametrize(
    ("old", "new", "obstacle"),
    [
        ("192.0.2.80/24\n", "192.0.2.80/24\n192.0.2.81/24\n", "its file has other VIPs"),
        (SERVICES, SERVICES + files.service(81, [R4]), "it fails another service"),
    ],
    ids=["a VIP", "a service"],
)
def test_nothing_moves_to_a_director_whose_file_lacks_something(old, new, obstacle):
    with start() as site:
        d1, _d2 = site.directors
        d1.reload(d1.text.replace(old, new))
        lose(d1, R2)
        site.run(20)
        assert site.list_masters() == []
        assert obstacle in read_instance(d1)["why"]


@pytest.mark.parametrize("command", ["reload", "restart"])
def test_a_rolling_change_gives_nothing_to_a_director_without_services(command):
    with start() as site:
        d1, _d2 = site.directors
        faults.cut_back_end(d1)
        site.run(BOUND)
        getattr(d1, command)(d1.text.replace("80/24\n", "80/24\n192.0.2.81/24\n") + files.service(81, [R4]))
        site.run(80)
        assert site.list_masters() == ["d2"]


@pytest.mark.parametrize("fault", [faults.stop, faults.cut_power])
def test_a_holder_that_reboots_gets_the_lease_again(fault):
    with start() as site:
        d1, d2 = site.directors
        faults.cut_back_end(d1)
        site.run(BOUND)
        for _reboot in range(2):
            boot = fault(d2)
            site.run(5)
            boot()
            site.run(6)
            assert site.list_served() == [MAIL, WEB]


def test_a_refused_route_gives_nothing_to_a_director_without_services():
    with start(files.block("virtual_routes", "198.51.100.0/24 via 192.0.2.254")) as site:
        d1, d2 = site.directors
        add = d2.kernel.add
        d2.kernel.add = lambda thing: errno.EINVAL if isinstance(thing, Route) else add(thing)
        faults.cut_back_end(d1)
        site.run(20)
        assert "vrrp-kernel-differs" in d2.list_problems()
        assert site.list_masters() == ["d2"]


@PREEMPTION
def test_the_vip_goes_back_when_the_tracking_of_the_holder_fails(line):
    with start(line, faults.TRACK, rest=SERVICES + files.script("app", "weight -60")) as site:
        d1, d2 = site.directors
        lose(d1, R2)
        site.run(BOUND)
        d2.failing_scripts.add("app")
        site.run(4)
        assert site.list_holders() == [d1]
        site.run(40)
        assert site.list_masters() == ["d2", "d1"]


@pytest.mark.parametrize(("seconds", "masters"), [(15, ["d3"]), (30, ["d3", "d1"])])
def test_a_holder_that_serves_all_waits_longer_for_a_silent_grantor(seconds, masters):
    with start(priorities=THREE) as site:
        d1, d2, d3 = site.directors
        for director in (d2, d1):
            faults.cut_back_end(director)
            site.run(BOUND)
        site.cut_link(d1, d3)
        site.run(seconds)
        assert site.list_masters() == masters


def test_a_master_that_serves_nothing_hands_over_amid_a_rolling_change():
    with start() as site:
        d1, d2 = site.directors
        d2.reload(d2.text.replace("80/24\n", "80/24\n192.0.2.81/24\n"))
        faults.cut_back_end(d1)
        site.run(BOUND)
        assert site.list_served() == [MAIL, WEB]


def test_the_status_says_why():
    with start() as site:
        d1, d2 = site.directors
        assert read_instance(d1)["why"] == "no director preempts its priority 200"
        assert read_instance(d2)["why"] == "192.0.2.1 has priority 200, and this one 100"
        lose(d1, R2)
        site.run(BOUND)
        assert read_instance(d1)["why"].endswith(
            "192.0.2.2 could serve [192.0.2.80]:tcp:25, and this director could not"
        )
        assert "priority 201: it has a lease from 192.0.2.1" in read_instance(d2)["why"]
        assert read_instance(d2)["priority_reasons"] == ["serves-more"]


@pytest.mark.parametrize(("fails_on_backup", "masters"), [("app", ["d2"]), ("other", [])])
def test_a_lease_goes_only_to_a_director_whose_failed_scripts_fail_here_too(fails_on_backup, masters):
    scripts = files.script("app", "weight -10") + files.script("other", "weight -10")
    with start(files.block("track_script", "app", "other"), rest=SERVICES + scripts) as site:
        d1, d2 = site.directors
        d1.failing_scripts.add("app")
        d2.failing_scripts.add(fails_on_backup)
        lose(d1, R2)
        site.run(2 * BOUND)
        assert site.list_masters() == masters
