# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A standby through a reboot, on the simulator's linked directors."""

from __future__ import annotations

import pytest

from .cluster import faults
from .cluster.site import SERVERS
from .cluster.world import STEP, World


def run(world, seconds):
    until = world.now + seconds
    while world.now < until:
        world.run(STEP)
        world.use_connections()


@pytest.fixture
def world():
    with World(1, 2) as world:
        run(world, 10)
        yield world


def test_a_rebooted_director_stays_in_standby_and_serves_if_it_is_the_last(world):
    before = world.machines["d1"].kernel
    faults.maintenance(world, "d1", "d2")
    run(world, 90)
    assert world.machines["d1"].kernel is not before
    assert world.list_masters() == ["d2"]
    assert world.machines["d1"].peek("vrrp")["mastership"] == {"V": {"asked": "standby", "seconds_left": None}}
    boot = faults.stop(world, "d2", "d1")
    run(world, 5)
    assert world.list_masters() == ["d1"]
    boot()
    run(world, 15)
    assert world.list_masters() == ["d2"]
    assert not world.lost


def test_a_rebooted_director_fetches_the_connections_during_its_standby(world):
    older = set(world.connections)
    faults.maintenance(world, "d1", "d2")
    run(world, 10)
    assert older
    assert older <= set(world.machines["d1"].kernel.connections)


def test_the_end_of_a_standby_waits_for_the_checks(world):
    end = faults.maintenance(world, "d1", "d2")
    world.run(faults.REBOOT_DELAY - 0.1)
    d1 = world.nodes["d1"]
    d1.edit_file(check="TCP_CHECK {\nconnect_timeout 20\nwarmup 0\n}")
    d1.lost_servers.add(SERVERS[0])
    run(world, 5)
    end()
    run(world, 10)
    assert world.list_masters() == ["d2"]
    assert d1.peek("peers")["waits_for"] == ["the first results of all checks"]
    d1.lost_servers.clear()
    run(world, 10)
    assert world.list_masters() == ["d1"]
    assert not world.lost
