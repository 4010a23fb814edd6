# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A master repeats its announcements, but two masters do not take the clients from each other."""

from __future__ import annotations

import pytest

from lvs_agent.vrrp_process.refresh import INTERVAL

from .cluster import faults
from .cluster.world import World
from .directors import sockets
from .directors.files import VIP, block


@pytest.fixture
def world():
    with World(1, 2, linked=False) as cluster:
        cluster.run(20)
        yield cluster


def mislead_gateway(world):
    world.neighbours[VIP] = world.nodes["d2"].macs["eth0"]


def drop_adverts(world):
    for director in world.directors:
        director.dropped.add("adverts")


def watch_neighbour(world, seconds):
    seen = set()
    for _step in range(4 * seconds):
        world.run(0.25)
        seen.add(world.neighbour)
    return seen


def test_a_wrong_entry_is_corrected(world):
    mislead_gateway(world)
    world.run(INTERVAL)
    assert world.neighbour == "d1"


def test_of_two_masters_behind_a_firewall_the_later_one_keeps_the_clients(world):
    drop_adverts(world)
    world.run(10)
    assert world.list_masters() == ["d1", "d2"]
    assert watch_neighbour(world, 120) == {"d2"}
    faults.power_cut(world, "d2", "")
    world.run(8)
    assert world.neighbour == "d1"


class MostProbes(set):
    """Four of five probes are dropped too."""

    count = -1

    def __contains__(self, kind):
        self.count += kind == "probes"
        return self.count % 5 > 0 if kind == "probes" else super().__contains__(kind)


@pytest.mark.parametrize("loss", ["nothing", "announcements", "most probes"])
def test_a_cut_off_master_leaves_the_clients_to_one_that_never_repeats(world, loss):
    """As keepalived, d2 announces only at its takeover."""
    d1, d2 = world.directors
    d2.edit_file(instance_lines="garp_master_refresh 0\ngarp_master_delay 0")
    drop_adverts(world)
    if loss == "announcements":
        d1.dropped.add("announcements")
    if loss == "most probes":
        d2.dropped = MostProbes(d2.dropped)
    world.run(5)
    assert watch_neighbour(world, 120) == {"d2"}


def test_a_master_that_cannot_hear_announcements_does_not_repeat_its_own(world, monkeypatch):
    monkeypatch.setattr(sockets.ArpListener, "listen", lambda *_arguments: False)
    mislead_gateway(world)
    assert watch_neighbour(world, 20) == {"d2"}


def test_thousands_of_addresses_are_announced_less_often(world):
    addresses = [f"198.18.{number // 250}.{number % 250 + 1}" for number in range(2998)]
    world.nodes["d1"].edit_file(instance_lines=block("virtual_ipaddress_excluded", *addresses))
    world.run(10)
    sent = []
    world.announce = lambda _sender, _interface, address, _mac: address == VIP and sent.append(world.now)
    world.run(90)
    assert [round(later - earlier) for earlier, later in zip(sent, sent[1:])] == [30, 30]


def test_a_second_master_that_receives_nothing_has_the_clients_only_for_moments(world):
    faults.one_way_loss(world, "d2", "")
    world.run(10)
    entries = []
    for _step in range(3000):
        world.run(0.01)
        entries.append(world.neighbour)
    assert 0 < entries.count("d2") <= 12
