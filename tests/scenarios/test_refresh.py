# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A master repeats its announcements, but two masters do not take the clients from each other."""

from __future__ import annotations

import itertools

import pytest

from lvs_agent.vrrp.router import State
from lvs_agent.vrrp_process.refresh import INTERVAL

from .cluster import faults
from .cluster.world import Cluster, simulated_sockets


@pytest.fixture
def world():
    with simulated_sockets():
        cluster = Cluster(1, 2, linked=False)
        for name in cluster.nodes:
            cluster.boot(name)
        cluster.run(20)
        yield cluster


def watch_neighbour(world, seconds):
    seen = set()
    for _step in range(4 * seconds):
        world.run(world.now + 0.25)
        seen.add(world.neighbour)
    return seen


def test_a_wrong_entry_is_corrected(world):
    world.neighbour = "d2"
    world.run(world.now + INTERVAL)
    assert world.neighbour == "d1"


def test_of_two_masters_behind_a_firewall_the_later_one_keeps_the_clients(world):
    world._parse = lambda _name, _datagram: None
    world.run(world.now + 10)
    assert {router.state for router in world.routers.values()} == {State.MASTER}
    assert watch_neighbour(world, 120) == {"d2"}
    faults.power_cut(world, "d2", "")
    world.run(world.now + 8)
    assert world.neighbour == "d1"


@pytest.mark.parametrize("loss", ["nothing", "announcements", "most probes"])
def test_a_cut_off_master_leaves_the_clients_to_one_that_never_repeats(world, loss):
    """As keepalived, d2 announces only at its takeover."""
    world.machines["d2"].plan.refreshes = False
    world._parse = lambda _name, _datagram: None
    if loss == "announcements":
        world.announce = lambda _name, mac, _repeat=1: setattr(world, "neighbour", mac)
    if loss == "most probes":
        probe, numbers = world.probe, itertools.count()
        world.probe = lambda name: next(numbers) % 5 or probe(name)
    world.run(world.now + 5)
    assert watch_neighbour(world, 120) == {"d2"}


def test_a_master_that_cannot_hear_announcements_does_not_repeat_its_own(world):
    world.machines["d1"].listen = lambda _family, _on_announcement: False
    world.neighbour = "d2"
    assert watch_neighbour(world, 20) == {"d2"}


def test_thousands_of_addresses_are_announced_less_often(world):
    world.machines["d1"].announcements.macs.update(dict.fromkeys(range(2999), "d1"))
    sent = []
    world.announce = lambda _name, _mac: sent.append(world.now)
    world.run(world.now + 90)
    assert [round(later - earlier) for earlier, later in zip(sent, sent[1:])] == [30, 30]


def test_a_second_master_that_receives_nothing_has_the_clients_only_for_moments(world):
    faults.one_way_loss(world, "d2", "")
    world.run(world.now + 10)
    entries = []
    for _step in range(3000):
        world.run(world.now + 0.01)
        entries.append(world.neighbour)
    assert 0 < entries.count("d2") <= 12
