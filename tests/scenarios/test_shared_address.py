# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""active_active in the simulator: what each director accepts, and reports, under one fault at a time."""

from __future__ import annotations

import pytest

from lvs_agent.shares.agreement import CELLS

from .cluster import faults
from .cluster.site import DETECTION_TIME
from .cluster.world import CLIENTS, SHARED_MAC, World
from .directors.files import VIP, block, script


@pytest.fixture
def world():
    with World(1, 3, shared=True) as cluster:
        cluster.run(15)
        yield cluster


def find_serving(world):
    answers = [world.find_answering(cell, world.neighbour) for cell in CLIENTS]
    assert {len(names) for names in answers} == {1}
    return {names[0] for names in answers}


def test_each_gets_a_third(world):
    assert all(0.3 < one.peek("peers")["shares"][VIP]["share"] < 0.37 for one in world.machines.values())
    assert sum(len(one.accepted) for one in world.machines.values()) == CELLS


@pytest.mark.parametrize(
    ("fault", "name", "serving", "mac", "trouble"),
    [
        ("power_cut", "d1", "d2 d3", SHARED_MAC, None),
        ("cable", "d1", "d2 d3", SHARED_MAC, ""),
        ("standby", "d2", "d1 d3", SHARED_MAC, ""),
        ("flushed_rules", "d2", "d1 d2 d3", SHARED_MAC, ""),
        ("one_link_cut", "d2", "d1 d2 d3", SHARED_MAC, ""),
        ("stuck_parent", "d1", "d1 d2 d3", SHARED_MAC, ""),
        (
            "no_flooding_to_one",
            "d3",
            "d1 d2",
            SHARED_MAC,
            "the switch does not send frames for 02:4c:56:53:04:33 to eth0",
        ),
        ("no_flooding", "d1", "d1", "d1", "the switch does not send frames"),
        ("link_cut", "d1", "d1", SHARED_MAC, ""),
        ("link_cut", "d2", "d1 d3", SHARED_MAC, "there is no agreement with the VRRP master"),
        ("other_key", "d1", "d1", SHARED_MAC, ""),
        ("other_key", "d3", "d1 d2", SHARED_MAC, "there is no agreement with the VRRP master"),
        ("missing_key", "d1", "d2 d3", SHARED_MAC, "there is no agreement with the VRRP master"),
        ("stuck_peers", "d1", "d1", "d1", None),
        ("dead_peers", "d1", "d1", "d1", None),
        ("dead_peers", "d2", "d1 d3", SHARED_MAC, None),
        ("stuck_vrrp", "d1", "d2 d3", SHARED_MAC, "the VRRP process does not report"),
    ],
)
def test_who_serves_while_a_fault_lasts(world, fault, name, serving, mac, trouble):
    end = faults.BY_NAME[fault](world, name, "d3")
    for seconds in (10, 70 if fault == "missing_key" else 0):  # it outlasts peer_wait
        world.run(seconds)
        assert (find_serving(world), world.neighbour) == (set(serving.split()), mac)
    assert bool(world.machines["d1"].peek("vrrp")["fallback"]) is (mac == "d1") if "d1" in world.machines else True
    if trouble is not None:
        shown = world.machines[name].peek("peers")["shares"][VIP]["trouble"]
        assert shown.startswith(trouble) if trouble else not shown
    (end or tuple)()
    world.run(15)
    assert (find_serving(world), world.neighbour) == ({"d1", "d2", "d3"}, SHARED_MAC)


@pytest.mark.parametrize(("names", "serving"), [(["d2"], {"d1", "d3"}), (["d1"], {"d1"}), (["d1", "d2", "d3"], {"d1"})])
def test_without_nft(world, names, serving):
    for name in names:
        faults.no_nft(world, name, "")
        faults.flushed_rules(world, name, "")
    world.run(5)
    assert find_serving(world) == serving
    assert world.machines[names[0]].peek("peers")["shares"][VIP]["trouble"].startswith("nft")


@pytest.mark.parametrize(
    ("fault", "name"), [("power_cut", "d1"), ("power_cut", "d2"), ("stop", "d1"), ("restart", "d1")]
)
def test_the_clients_of_the_others_notice_nothing(world, fault, name):
    before = world.machines["d3"].accepted
    faults.BY_NAME[fault](world, name, "")
    for _step in range(500):
        world.run(0.02)
        assert world.neighbour == SHARED_MAC
        assert before <= world.machines["d3"].accepted


@pytest.mark.parametrize(
    ("name", "in_standby", "has_rules"),
    [("d1", (), True), ("d2", (), True), ("d1", ("d2", "d3"), True), ("d1", (), False)],
    ids=["master", "backup", "the others stand by", "the master serves alone"],
)
def test_a_director_that_stops_hands_over_its_youngest_connections(world, name, in_standby, has_rules):
    if not has_rules:
        faults.no_nft(world, name, "")
        faults.flushed_rules(world, name, "")
    for other in in_standby:
        faults.standby(world, other, "")
    world.run(12)
    stopping, opened = world.machines[name], set()
    faults.stop(world, name, "")
    for number in range(60):
        if name in world.find_serving():
            stopping.kernel.connections.add(number)
            opened.add(number)
        world.run(0.03)
    world.run(4)
    assert opened
    assert not stopping.is_running
    for other in find_serving(world):
        assert opened <= world.machines[other].kernel.connections


def test_a_director_that_cannot_forward_gets_clients_only_as_the_last_one(world):
    for name, serving in (("d2", {"d1", "d3"}), ("d1", {"d3"}), ("d3", {"d1"})):
        faults.no_ipvs(world, name, "")
        world.run(1)
        assert find_serving(world) == serving


@pytest.mark.parametrize("seconds", [0.4, 0.7, 1.2, 3.5, 8.0])
def test_all_share_although_nft_is_slow_everywhere(world, seconds):
    for name, one in world.machines.items():
        one.nft_seconds = seconds
        faults.flushed_rules(world, name, "")
    world.run(5 + 3 * seconds)
    assert (find_serving(world), world.neighbour) == ({"d1", "d2", "d3"}, SHARED_MAC)


@pytest.mark.parametrize(("name", "serving"), [("d1", {"d1"}), ("d2", {"d1", "d3"})])
def test_clients_do_not_wait_for_a_slow_nft(world, name, serving):
    world.machines[name].nft_seconds = 8.0
    faults.flushed_rules(world, name, "")
    world.run(3)
    assert find_serving(world) == serving


def test_a_stop_leaves_nothing(world):
    for one in world.machines.values():
        one.stop()
        world.run_until(lambda one=one: not one.is_running, 5)
        assert not one.holds(VIP)
        assert one.kernel.share_table is None
        assert not one.kernel.beacon_socket.is_open


def test_the_clients_of_a_stopping_director_do_not_wait_although_its_last_beacon_overtakes_a_report(world):
    world.delay = 0.1
    world.nodes["d3"].edit_file()  # a reload sends a report
    world.run(0.001)
    world.delay = 0.05
    faults.stop(world, "d3", "")
    world.run(1)
    assert find_serving(world) == {"d1", "d2"}


def reload_shares(world, name, **changes):
    world.nodes[name].edit_file(**changes)
    world.run(5)


def test_another_vrid_is_named(world):
    reload_shares(world, "d2", vrid=52)
    troubles = [world.machines[name].peek("peers")["shares"][VIP]["trouble"] for name in ("d1", "d2")]
    assert troubles == [
        "the director 192.0.2.2 has it with virtual_router_id 52, this one with 51",
        "the director 192.0.2.1 has it with virtual_router_id 51, this one with 52",
    ]


def test_a_director_without_active_active_is_reported_but_not_one_that_stops(world):
    def list_subjects():
        return [problem.subject for problem in world.nodes["d1"].peek("peers", "problems")]

    faults.stop(world, "d3", "")
    for _step in range(50):
        world.run(0.1)
        assert not list_subjects()
    reload_shares(world, "d2", shared=False)
    assert list_subjects() == [f"192.0.2.2 {VIP}"]


def test_two_linked_masters_share_and_are_reported(world):
    world.nodes["d2"].dropped.add("adverts")
    world.run(10)
    assert find_serving(world) == {"d1", "d2", "d3"}
    rows = [one.read_status()["problems"] for one in world.machines.values()]
    reports = [[row["severity"] for row in problems if row["code"] == "two-masters"] for problems in rows]
    assert reports == [["warning"], ["warning"], []]


@pytest.mark.parametrize("delay", [0.0, 0.2, 0.4, 0.6, 0.8])
@pytest.mark.parametrize("fault", ["power_cut", "missing_key", "standby"])
def test_a_new_master_waits_for_directors_that_it_cannot_see(world, fault, delay):
    """At no moment would a client be answered twice if the switch flooded again."""
    world.run(delay)
    faults.one_link_cut(world, "d2", "d3")
    world.run(3)
    for director in world.directors:
        director.dropped.add("beacons")
    world.run(2 * (fault == "standby"))
    faults.BY_NAME[fault](world, "d1", "")
    world.run(10)
    assert find_serving(world)


@pytest.mark.parametrize("delay", [0.5, 1.0, 1.5, 2.0, 2.5])
@pytest.mark.parametrize("fault", ["link_cut", "other_key"])
def test_the_leader_waits_for_the_last_lease_of_a_director_that_it_cannot_see(world, fault, delay):
    """At no moment would a client be answered twice if the switch flooded again."""
    for director in world.directors:
        director.dropped.add("beacons")
    world.run(2)
    faults.BY_NAME[fault](world, "d1", "")
    world.run(delay)
    faults.stuck_peers(world, "d2", "")
    world.run(6)
    assert find_serving(world) == {"d1"}


def test_a_return_is_not_logged_as_the_end_of_a_standby(world):
    boot = faults.power_cut(world, "d1", "")
    world.run(10)
    boot()
    world.run(10)
    assert world.nodes["d1"].instance["reason"] == "it no longer waits for the other directors"


@pytest.fixture
def pair():
    with World(1, 2, shared=True, services=True) as cluster:
        cluster.run(20)
        yield cluster


def test_a_director_that_cannot_serve_hands_over(pair):
    d1, d2 = pair.directors
    faults.dead_back_end(pair, "d1", "")
    pair.run(DETECTION_TIME + 2)
    assert find_serving(pair) == {"d2"}
    for _second in range(40):
        pair.run(1)
        assert pair.list_masters() == ["d2"]
    (problem,) = d1.peek("peers", "problems")
    assert "fail their checks from here" in problem.text
    assert f"[{VIP}]:tcp:80" in problem.text
    assert not d2.list_codes("peers")


def test_standby_is_refused_if_the_other_director_is_in_standby(pair):
    d1, d2 = pair.directors
    assert d2.request("standby")["ok"]
    pair.run(8)
    assert "192.0.2.2 is in standby" in d1.request("standby")["error"]
    pair.run(8)
    assert pair.list_masters() == ["d1"]
    assert find_serving(pair) == {"d1"}


def test_a_tracked_weight_moves_no_clients_and_so_keeps_none(pair):
    d2 = pair.nodes["d2"]
    d2.reload(script("app") + d2.text.replace("priority", block("track_script", "app weight -10") + "priority"))
    d2.failing_scripts.add("app")
    pair.run_until(lambda: d2.instance["effective_priority"] == 130, 5)
    faults.dead_back_end(pair, "d1", "")
    pair.run(DETECTION_TIME + 2)
    assert find_serving(pair) == {"d2"}
