# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The director that can serve is master: who has the VIP after faults of the back end, and how soon."""

import random

import pytest

from lvs_agent.checks.outcome import Outcome
from lvs_agent.peers.yielding import HOLD_DOWN

from . import linked_site as faults
from .directors import files
from .directors.files import R1, R2, R3
from .linked_site import BOUND, DELAY_LOOP, MAIL, PAIR, THREE, WEB, explain_yield, lose, read_instance, start

PREEMPTION = pytest.mark.parametrize("line", ["", "nopreempt"])


@pytest.mark.parametrize(
    ("line", "priorities"), [("", PAIR), ("nopreempt", PAIR), ("", THREE), ("", (254, 254)), ("", (2, 1))], ids=str
)
@pytest.mark.parametrize(
    ("fault", "bound", "reason"),
    [(faults.cut_back_end, BOUND, "fail their checks from here"), (faults.stop_forwarding, 3.0, "forwarding is off")],
)
def test_a_master_that_cannot_serve_hands_over(line, priorities, fault, bound, reason):
    with start(line, priorities=priorities) as site:
        d1, d2, *_d3 = site.directors
        fault(d1)
        site.run(bound)
        assert site.list_holders() == [d2]
        assert site.list_served() == [MAIL, WEB]
        site.run(20)
        assert site.list_masters() == ["d2"]
        assert reason in explain_yield(d1)
        assert "[192.0.2.80]:tcp:80" in explain_yield(d1)
        assert not explain_yield(d2)


@pytest.mark.parametrize(("line", "masters"), [("", ["d2", "d1"]), ("nopreempt", ["d2"])])
def test_it_fails_back_after_the_hold_down(line, masters):
    with start(line) as site:
        d1, d2 = site.directors
        repair = faults.cut_back_end(d1)
        site.run(BOUND)
        repair()
        site.run(HOLD_DOWN)
        assert site.list_masters() == ["d2"]
        assert "gets its priority back in" in explain_yield(d1)
        site.run(DELAY_LOOP + 3)
        assert site.list_masters() == masters
        assert site.arrivals[-1].has_filter
        assert not explain_yield(d1)
        assert read_instance(d2)["effective_priority"] == 100


def test_preempt_delay_comes_on_top_of_the_failback_only():
    with start("preempt_delay 30") as site:
        repair = faults.cut_back_end(site.directors[0])
        site.run(BOUND)
        repair()
        site.run(HOLD_DOWN + 29)
        assert site.list_masters() == ["d2"]
        site.run(DELAY_LOOP + 4)
        assert site.list_masters() == ["d2", "d1"]


@pytest.mark.parametrize("fault", [faults.cut_back_end, faults.stop_forwarding])
@pytest.mark.parametrize("restart", [faults.cut_power, faults.stop, faults.unplug, faults.restart, faults.kill_peers])
def test_the_worse_director_does_not_preempt(fault, restart):
    with start() as site:
        d1, _d2 = site.directors
        fault(d1)
        site.run(BOUND)
        end = restart(d1)
        site.run(5)
        end()
        site.run(70)
        assert site.list_masters() == ["d2"]


@pytest.mark.parametrize("seed", range(5))
@pytest.mark.parametrize("outages", [[(20, 5), (7, 5)], [(3.7, 1.3)] * 8], ids=["dead", "flapping"])
def test_a_failure_of_the_servers_moves_nothing(outages, seed):
    with start(seed=seed) as site:
        for down, up in outages:
            site.dead_servers = {R1, R2, R3}
            site.run(down)
            site.dead_servers = set()
            site.run(up)
        assert site.list_masters() == []
        assert not [line for line in site.log if "yields" in line]


@pytest.mark.parametrize("fault", [faults.cut_back_end, faults.stop_forwarding])
def test_the_same_fault_on_both_moves_nothing(fault):
    with start() as site:
        for director in site.directors:
            fault(director)
        site.run(30)
        assert site.list_masters() == []


def test_the_last_director_serves_what_it_can():
    with start() as site:
        d1, d2 = site.directors
        lose(d1, R2)
        site.run(BOUND)
        d2.cut_power()
        site.run(4.1)
        assert site.list_served() == [WEB]
        assert read_instance(d1)["effective_priority"] == 200


@pytest.mark.parametrize(("priorities", "masters"), [(PAIR, []), (THREE, ["d3"])])
def test_a_director_that_is_worse_for_another_service_is_passed_over(priorities, masters):
    with start(priorities=priorities) as site:
        d1, d2, *_d3 = site.directors
        lose(d2, R1, R3)
        site.run(BOUND)
        lose(d1, R2)
        site.run(30)
        assert site.list_masters() == masters


@PREEMPTION
def test_a_yielding_director_takes_over_when_it_is_the_better_one(line):
    with start(line) as site:
        d1, d2 = site.directors
        lose(d1, R2)
        site.run(BOUND)
        faults.cut_back_end(d2)
        site.run(BOUND + 1)
        assert site.list_masters() == ["d2", "d1"]


def test_one_of_three_servers_out_of_reach_moves_nothing():
    with start(rest=files.service(80, [R1, R2, R3], method="NAT")) as site:
        lose(site.directors[0], R1)
        site.run(20)
        assert site.list_masters() == []


def test_a_server_that_fails_at_random_moves_nothing():
    """Sooner or later chance lets the backup pass a trial."""
    chance = random.Random(2)
    with start(seed=2) as site:
        for director in site.directors:
            director.run_check = lambda check: (
                0.01,
                Outcome(check.endpoint.address != R2 or chance.random() >= 0.5, ""),
            )
        site.run(600)
        assert site.list_masters() == []


def test_a_path_that_keeps_failing_is_trusted_later_each_time():
    with start() as site:
        for _round in range(8):
            repair = faults.cut_back_end(site.directors[0])
            site.run(BOUND)
            repair()
            site.run(HOLD_DOWN + DELAY_LOOP + 3)
        assert site.list_masters() == ["d2", "d1", "d2"]


@pytest.mark.parametrize("lacking", ["link", "comparison"])
def test_without_a_comparison_the_master_stays(lacking):
    with start() as site:
        d1, d2 = site.directors
        if lacking == "link":
            site.cut_link(d1, d2)
        else:
            d2.reload(d2.text.replace("{\n", "{\n" + files.own("peer_compare off"), 1))
        faults.cut_back_end(d1)
        site.run(30)
        assert site.list_masters() == []
        assert read_instance(d1)["effective_priority"] == 200


def test_the_operator_overrides_the_comparison():
    with start() as site:
        d1, d2 = site.directors
        assert d2.request("standby")["ok"]
        lose(d1, R2)
        site.run(20)
        assert site.list_masters() == []
        assert "could serve [192.0.2.80]:tcp:25, but it is in standby" in read_instance(d1)["why"]
        d2.request("end")
        site.run(3)
        assert d1.request("takeover")["ok"]
        site.run(30)
        assert site.list_masters() == ["d2", "d1"]


@pytest.mark.parametrize(
    ("fault", "reason"),
    [
        (faults.remove_ipvs, "192.0.2.2 is impaired"),
        (faults.cut_back_end, "192.0.2.2 cannot serve [192.0.2.80]:tcp:25"),
        (lambda director: director.request("standby"), "192.0.2.2 is in standby"),
        (lambda director: lose(director, "192.0.2.254"), "192.0.2.2 reaches fewer ping nodes"),
    ],
)
def test_standby_is_refused_if_the_other_director_serves_less(fault, reason):
    with start(defs=files.own("ping_node 192.0.2.254")) as site:
        d1, d2 = site.directors
        fault(d2)
        site.run(10)
        assert reason in d1.request("standby")["error"]
        assert site.list_masters() == []
        assert d2.request("takeover")["ok"]
        assert d1.request("standby")["ok"]


@pytest.mark.parametrize(("broken", "leaving", "masters"), [(1, 0, ["d3"]), (0, 1, ["d2", "d3"])])
def test_standby_goes_to_the_able_one_of_three(broken, leaving, masters):
    with start(priorities=THREE) as site:
        faults.cut_back_end(site.directors[broken])
        site.run(BOUND + 3)
        assert site.directors[leaving].request("standby")["ok"]
        site.run(20)
        assert site.list_masters() == masters


@PREEMPTION
@pytest.mark.parametrize("fault", [faults.remove_ipvs, lambda director: director.request("standby")])
def test_standby_without_the_link_fails_when_the_last_resort_gives_the_vip_back(line, fault):
    with start(line, link=None) as site:
        d1, d2 = site.directors
        fault(d2)
        assert "is impaired or in standby" in d1.request("standby")["error"]
        site.run(10)
        assert site.list_holders() == [d1]
        assert read_instance(d1)["effective_priority"] == 200
        assert "in-standby" not in d1.list_problems()


def test_a_handover_to_a_director_that_is_just_returning_is_not_taken_back():
    with start() as site:
        d1, d2 = site.directors
        repair = faults.stop_forwarding(d1)
        site.run(3)
        repair()
        site.delay = 0.02
        faults.cut_back_end(d2)
        site.run(BOUND + 5)
        assert site.list_masters() == ["d2", "d1"]
        assert sum("d2 peers: (V) yields" in line for line in site.log) == 1


@pytest.mark.parametrize("link", ["eth0", None])
def test_a_master_in_standby_hands_over_to_a_director_that_returns_with_nopreempt(link):
    with start("nopreempt", link=link) as site:
        d1, d2 = site.directors
        assert d1.request("standby")["ok"]
        d2.stop()
        site.run(30)
        d2.start()
        site.run(20)
        assert site.list_masters() == ["d2", "d1", "d2"]
