# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Directors with their link and ping nodes under random faults, in virtual time.

No segment is without a master for longer than VRRP alone allows the lowest priority, and after a quiet time the master
is a director that reaches the most ping nodes. `LVS_HOURS=2` makes the twelve seeds a whole day; `LVS_SEED=N` replays one.
"""

from __future__ import annotations

import os
import random

import pytest

from .cluster.shortcuts import take_shortcuts
from .directors import files
from .directors.cluster import Cluster
from .directors.files import R1, VIP, own
from .test_random_faults import SEEDS

HOURS = float(os.environ.get("LVS_HOURS", "0.1"))
PEER_WAIT = 20.0
QUIET = PEER_WAIT + 25
"""Seconds after the last fault in which the right director has to become master."""
NODES = ("10.1.0.253", "10.1.0.254")
STEP = 0.05
BOUNDS = {"no master": 4.1, "two masters": 2.1}


def write_file(number, count, *, preempt):
    others = [other for other in range(1, count + 1) if other != number]
    lines = ["vrrp_version 3", own(f"peer_wait {PEER_WAIT:g}"), *(own(f"ping_node {node}") for node in NODES)]
    instance = files.instance(200 - 40 * number, "" if preempt else "nopreempt")
    return files.global_defs(others, *lines) + instance + files.service(80, [R1], "warmup 10")


def set_reached(directors, count):
    for director in directors:
        director.lost_servers = set(NODES[count:])


class Linked(Cluster):
    """Directors d1, d2, ... with falling priorities, which reach both ping nodes."""

    def __init__(self, seed, count, *, preempt=True):
        super().__init__(*(write_file(number, count, preempt=preempt) for number in range(1, count + 1)), seed=seed)
        self._preempt = preempt

    def list_islands(self):
        """Return the groups of directors that run and hear one another."""
        able = [each for each in self.directors if each.is_running and not each.unplugged]
        able = [each for each in able if each.find_process("vrrp") and each.find_process("vrrp").loop]
        islands = [each for each in able if each.isolated], [each for each in able if not each.isolated]
        return [tuple(island) for island in islands if island]

    def watch(self, seconds):
        """Run, and check the bounds. They count from the last fault."""
        since = {}
        for _step in range(round(seconds / STEP)):
            self.run(STEP)
            before, since = since, {}
            for island in self.list_islands():
                count = sum(each.holds(VIP) for each in island)
                if count != 1:
                    what = "two masters" if count else "no master"
                    since[what, island] = began = before.get((what, island), self.now - STEP)
                    assert self.now - began <= BOUNDS[what], f"{what} since {began:.2f}: {island}"

    def isolate(self, director=None):
        for each in self.directors:
            each.isolated = {"eth0"} if each is director else set()

    def cause_fault(self, rng):
        one = rng.choice(self.directors)
        faults = [self.isolate, self.isolate, lambda: set_reached([one], rng.randrange(3))] * 2
        faults += [lambda: set_reached(self.directors, rng.randrange(3)), lambda: self.isolate(one)]
        if one.find_process("parent") is None:
            faults += [one.start] * 12
        elif one.unplugged:
            faults += [one.plug] * 12
        else:
            faults += [one.cut_power, one.stop, one.unplug, lambda: one.kill("peers")]
        rng.choice(faults)()

    def check_masters(self):
        for island in self.list_islands():
            (master,) = [each for each in island if each.holds(VIP)]
            fewest = min(len(each.lost_servers) for each in island)
            best = [each for each in island if len(each.lost_servers) == fewest]
            assert master in (best[:1] if self._preempt else best)


@pytest.mark.parametrize("seed", SEEDS)
def test_random_faults(seed):
    rng = random.Random(seed)
    with Linked(seed, 2 + seed % 2, preempt=seed % 3 > 0) as cluster, take_shortcuts():
        while cluster.now < HOURS * 3600:
            pause = rng.choice((0.05, 0.5, 2.0, 5.0, 15.0, QUIET))
            cluster.watch(pause)
            if pause == QUIET:
                cluster.check_masters()
            cluster.cause_fault(rng)


def test_a_director_that_returns_without_its_gateway_never_takes_over():
    with Linked(1, 2) as cluster, take_shortcuts():
        d1, d2 = cluster.directors
        d1.cut_power()
        cluster.watch(30)
        set_reached([d1], 1)
        d1.start()
        cluster.watch(90)
        assert [arrival.director for arrival in cluster.arrivals] == [d2]


def test_nobody_moves_when_all_lose_the_gateway():
    with Linked(1, 2) as cluster, take_shortcuts():
        d1, d2 = cluster.directors
        cluster.watch(60)
        set_reached([d1], 0)
        cluster.watch(1)
        set_reached([d2], 0)
        cluster.watch(59)
        assert cluster.list_arrivals(since=60) == []
