# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A link that is up and passes nothing, as while a bond negotiates or a switch port learns."""

import contextlib

import pytest

from .directors import files
from .directors.cluster import Cluster
from .directors.files import GATEWAY, VIP, block
from .directors.kernel import BACK, FRONT


def write(number, *, is_linked=True, has_group=False):
    text = files.global_defs([3 - number] if is_linked else (), syncs=False)
    text += block("interface_up_down_delays", "eth0 1.8") + files.instance(240 - 40 * number, "nopreempt")
    if has_group:
        text += files.instance(240 - 40 * number, "nopreempt", name="G", address=GATEWAY)
        text += files.sync_group("both", ("V", "G"))
    return text


@contextlib.contextmanager
def start_pair(*texts):
    with Cluster(*texts) as cluster:
        cluster.run(12)
        assert cluster.list_holders() == cluster.directors[:1]
        yield cluster, *cluster.directors


def replug(cluster, director, seconds):
    interfaces = (FRONT, BACK) if GATEWAY in director.text else (FRONT,)
    for interface in interfaces:
        director.unplug(interface)
    cluster.run(seconds)
    for interface in interfaces:
        director.plug(interface)


def boot(cluster, director, seconds):
    director.cut_power()
    cluster.run(seconds)
    director.start()


def read_priority(director):
    instance = director.read_status()["vrrp"]["instances"]["V"]
    return instance["effective_priority"], instance["priority_reasons"]


@pytest.mark.parametrize(("leave", "seconds"), [(replug, 10), (replug, 0.5), (boot, 10)])
@pytest.mark.parametrize(
    ("variant", "deaf_for"), [("linked", 3.7), ("linked", 6.3), ("plain partner", 6.8), ("group", 30)]
)
def test_the_master_that_serves_stays(leave, seconds, deaf_for, variant):
    has_group = variant == "group"
    texts = write(1, has_group=has_group), write(2, is_linked=variant != "plain partner", has_group=has_group)
    with start_pair(*texts) as (cluster, d1, d2):
        d1.isolated.update((FRONT, BACK))
        leave(cluster, d1, seconds)
        cluster.run(deaf_for)
        assert d2.holds(VIP)
        d1.isolated.clear()
        for _look in range(100):
            cluster.run(0.1)
            assert d2.holds(VIP)
        assert (cluster.list_holders(), cluster.neighbours[VIP]) == ([d2], d2.macs[FRONT])
        assert read_priority(d1) == (200, [])


def test_a_lone_host_serves_as_soon_and_then_defends_its_clients():
    with Cluster(write(1), write(2), started=False) as cluster:
        d1, d2 = cluster.directors
        d2.isolated.add(FRONT)
        d2.start()
        assert cluster.run_until(lambda: d2.holds(VIP)) < 4
        assert read_priority(d2) == (6, ["hears-nobody"])
        d2.isolated.clear()
        cluster.run(4)
        assert read_priority(d2) == (160, [])
        d1.isolated.add(FRONT)
        d1.start()
        cluster.run(10)
        d1.isolated.clear()
        cluster.run(10)
        assert cluster.list_holders() == [d2]


def test_a_short_loss_of_the_carrier_moves_nothing():
    with start_pair(write(1), write(2)) as (cluster, d1, _d2):
        since = cluster.now
        replug(cluster, d1, 0.5)
        cluster.run(10)
        assert (cluster.list_arrivals(since=since), read_priority(d1)) == ([], (200, []))
