# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A standby through a reboot, on the simulator's linked directors."""

from __future__ import annotations

import pytest

from lvs_agent.vrrp.router import State

from .cluster import faults
from .cluster.world import STEP, Cluster, simulated_sockets


def run(world, seconds):
    until = world.now + seconds
    while world.now < until:
        world.run(world.now + STEP)
        world.use_connections()


def list_masters(world):
    return [name for name in world.machines if world.routers[name].state is State.MASTER]


@pytest.fixture
def world():
    with simulated_sockets():
        world = Cluster(1, 2)
        for name in world.nodes:
            world.boot(name)
        run(world, 10)
        yield world


def test_a_rebooted_director_stays_in_standby_and_serves_if_it_is_the_last(world):
    before = world.machines["d1"]
    faults.maintenance(world, "d1", "d2")
    run(world, 90)
    assert world.machines["d1"] is not before
    assert list_masters(world) == ["d2"]
    assert world.machines["d1"].mastership.status() == {"d1": {"asked": "standby", "seconds_left": None}}
    boot = faults.stop(world, "d2", "d1")
    run(world, 5)
    assert list_masters(world) == ["d1"]
    boot()
    run(world, 15)
    assert list_masters(world) == ["d2"]
    assert not world.lost


def test_a_rebooted_director_fetches_the_connections_during_its_standby(world):
    older = set(world.connections)
    faults.maintenance(world, "d1", "d2")
    run(world, 10)
    assert older
    assert older <= set(world.machines["d1"].kernel.connections)


def test_the_end_of_a_standby_waits_for_the_checks(world):
    end = faults.maintenance(world, "d1", "d2")
    world.run(world.now + faults.REBOOT_DELAY + 0.01)
    world.machines["d1"].settled_at = world.now + 20
    run(world, 5)
    end()
    run(world, 10)
    assert list_masters(world) == ["d2"]
    assert world.machines["d1"].peers.handover.waits == ("the first results of all checks",)
    run(world, 10)
    assert list_masters(world) == ["d1"]
    assert not world.lost
