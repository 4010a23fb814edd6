# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""active_active in the simulator: what each director accepts, and reports, under one fault at a time."""

from __future__ import annotations

from dataclasses import replace

import pytest

from lvs_agent.peers_process import status
from lvs_agent.shares.agreement import CELLS

from .cluster import faults
from .cluster.machine import SHARED_MAC, VIP
from .cluster.world import CLIENTS, Cluster, simulated_sockets


@pytest.fixture
def world():
    with simulated_sockets():
        cluster = Cluster(1, 3, shared=True)
        for name in cluster.nodes:
            cluster.boot(name)
        cluster.run(15)
        yield cluster


def find_serving(world):
    answers = [world.find_answering(cell, world.neighbour) for cell in CLIENTS]
    assert {len(names) for names in answers} == {1}
    return {names[0] for names in answers}


def test_each_gets_a_third(world):
    assert all(0.3 < one.peers.sharing.status()[VIP]["share"] < 0.37 for one in world.machines.values())
    assert sum(len(one.kernel.accepted) for one in world.machines.values()) == CELLS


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
        world.run(world.now + seconds)
        assert (find_serving(world), world.neighbour) == (set(serving.split()), mac)
    assert bool(world.machines["d1"].shared.status()) is (mac == "d1") if "d1" in world.machines else True
    if trouble is not None:
        shown = world.machines[name].peers.sharing.status()[VIP]["trouble"]
        assert shown.startswith(trouble) if trouble else not shown
    (end or tuple)()
    world.run(world.now + 15)
    assert (find_serving(world), world.neighbour) == ({"d1", "d2", "d3"}, SHARED_MAC)


@pytest.mark.parametrize(("names", "serving"), [(["d2"], {"d1", "d3"}), (["d1"], {"d1"}), (["d1", "d2", "d3"], {"d1"})])
def test_without_nft(world, names, serving):
    for name in names:
        faults.no_nft(world, name, "")
        faults.flushed_rules(world, name, "")
    world.run(world.now + 5)
    assert find_serving(world) == serving
    assert world.machines[names[0]].peers.sharing.status()[VIP]["trouble"].startswith("nft")


@pytest.mark.parametrize(
    ("fault", "name"), [("power_cut", "d1"), ("power_cut", "d2"), ("stop", "d1"), ("restart", "d1")]
)
def test_the_clients_of_the_others_notice_nothing(world, fault, name):
    before = world.machines["d3"].kernel.accepted
    faults.BY_NAME[fault](world, name, "")
    for _step in range(500):
        world.run(world.now + 0.02)
        assert world.neighbour == SHARED_MAC
        assert before <= world.machines["d3"].kernel.accepted


def test_a_director_that_cannot_forward_gets_clients_only_as_the_last_one(world):
    for name, serving in (("d2", {"d1", "d3"}), ("d1", {"d3"}), ("d3", {"d1"})):
        world.machines[name].peers.sharing.on_impaired("no ip_vs")
        world.run(world.now + 1)
        assert find_serving(world) == serving


@pytest.mark.parametrize("seconds", [0.4, 0.7, 1.2, 3.5, 8.0])
def test_all_share_although_nft_is_slow_everywhere(world, seconds):
    for name, one in world.machines.items():
        one.kernel.nft_seconds = seconds
        faults.flushed_rules(world, name, "")
    world.run(world.now + 5 + 3 * seconds)
    assert (find_serving(world), world.neighbour) == ({"d1", "d2", "d3"}, SHARED_MAC)


@pytest.mark.parametrize(("name", "serving"), [("d1", {"d1"}), ("d2", {"d1", "d3"})])
def test_clients_do_not_wait_for_a_slow_nft(world, name, serving):
    world.machines[name].kernel.nft_seconds = 8.0
    faults.flushed_rules(world, name, "")
    world.run(world.now + 3)
    assert find_serving(world) == serving


def test_a_stop_leaves_nothing(world):
    for one in world.machines.values():
        one.stop()
        assert (one.kernel.has_address, one.kernel.cells, one.kernel.listener) == (False, None, None)


def test_the_clients_of_a_stopping_director_do_not_wait_although_its_last_beacon_overtakes_a_report(world):
    world.delay = 0.1
    world.machines["d3"].peers._send_reports()
    faults.stop(world, "d3", "")
    world.run(world.now + 1)
    assert find_serving(world) == {"d1", "d2"}


def reload_shares(world, name, change):
    machine = world.machines[name]
    plan = machine.peers.cluster.plan
    machine.peers.configure(replace(plan, shared=change(*plan.shared)))
    world.run(world.now + 5)


def test_another_vrid_is_named(world):
    reload_shares(world, "d2", lambda one: (replace(one, rules=replace(one.rules, vrid=52)),))
    troubles = [world.machines[name].peers.sharing.status()[VIP]["trouble"] for name in ("d1", "d2")]
    assert troubles == [
        "the director d2 has it with virtual_router_id 52, this one with 51",
        "the director d1 has it with virtual_router_id 51, this one with 52",
    ]


def test_a_director_without_active_active_is_reported_but_not_one_that_stops(world):
    def list_subjects():
        return [problem.subject for problem in status.list_problems(world.machines["d1"].peers)]

    faults.stop(world, "d3", "")
    for _step in range(50):
        world.run(world.now + 0.1)
        assert not list_subjects()
    reload_shares(world, "d2", lambda _one: ())
    assert list_subjects() == [f"d2 {VIP}"]


def test_two_linked_masters_share_and_are_reported(world):
    world._parse = lambda name, advert: None if name == "d2" else advert
    world.run(world.now + 10)
    assert find_serving(world) == {"d1", "d2", "d3"}
    assert [[each.code for each in status.list_problems(one.peers)] for one in world.machines.values()] == [
        ["two-masters"],
        ["two-masters"],
        [],
    ]


@pytest.mark.parametrize("delay", [0.0, 0.2, 0.4, 0.6, 0.8])
@pytest.mark.parametrize("fault", ["power_cut", "missing_key", "standby"])
def test_a_new_master_waits_for_directors_that_it_cannot_see(world, fault, delay):
    """At no moment would a client be answered twice if the switch flooded again."""
    world.run(world.now + delay)
    faults.one_link_cut(world, "d2", "d3")
    world.run(world.now + 3)
    world.send_beacon = lambda _sender, _beacon: None
    world.run(world.now + 2 * (fault == "standby"))
    faults.BY_NAME[fault](world, "d1", "")
    world.run(world.now + 10)
    assert find_serving(world)


@pytest.mark.parametrize("delay", [0.5, 1.0, 1.5, 2.0, 2.5])
@pytest.mark.parametrize("fault", ["link_cut", "other_key"])
def test_the_leader_waits_for_the_last_lease_of_a_director_that_it_cannot_see(world, fault, delay):
    """At no moment would a client be answered twice if the switch flooded again."""
    world.send_beacon = lambda _sender, _beacon: None
    world.run(world.now + 2)
    faults.BY_NAME[fault](world, "d1", "")
    world.run(world.now + delay)
    faults.stuck_peers(world, "d2", "")
    world.run(world.now + 6)
    assert find_serving(world) == {"d1"}


def test_a_return_is_not_logged_as_the_end_of_a_standby(world):
    boot = faults.power_cut(world, "d1", "")
    world.run(world.now + 10)
    boot()
    world.run(world.now + 10)
    assert world.routers["d1"].reason == "it no longer waits for the other directors"
