# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Drains and weights of linked directors in the simulator. `LVS_DRAIN_SEEDS=1000` runs more seeds."""

from __future__ import annotations

import contextlib
import os
import random

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.drain import ledger, ledger_io

from .cluster import defects, faults
from .cluster.site import SERVERS
from .cluster.world import World
from .directors.files import VIP

ONE, TWO, _THREE = SERVERS
DRAINED = {("drain", ONE): "uncut"}
SETTLE = 8.0


@pytest.fixture
def start():
    def start_cluster(count=2, seed=0, **options):
        cluster = stack.enter_context(World(seed, count, **options))
        wait(cluster)
        return cluster

    with contextlib.ExitStack() as stack:
        yield start_cluster


def replace_checker(director, servers=SERVERS):
    director.edit_file(servers=tuple(servers))
    director.cluster.run(0.1)
    director.kill("checker")
    director.cluster.run_until(lambda: director.peek("checker"), 5)


def wait(cluster, seconds=SETTLE):
    cluster.run(seconds)


def assert_all_have(cluster, settings):
    wait(cluster)
    assert cluster.read_settings() == dict.fromkeys(cluster.machines, settings)


def test_a_returning_director_takes_over_only_when_its_checker_has_applied_the_drains(start):
    cluster = start()
    cluster.nodes["d1"].cut_power()
    cluster.machines["d2"].request("drain", server=ONE)
    wait(cluster)
    d1 = cluster.nodes["d1"]
    restore_link = faults.link_cut(cluster, "d1", "")
    d1.edit_file(check="TCP_CHECK {\nwarmup 0\n}")
    d1.start()
    wait(cluster, 0.9)
    resume = d1.find_process("checker").hang()
    restore_link()
    wait(cluster)
    assert d1.state == "BACKUP"
    assert "the drains and weights of 192.0.2.2" in d1.peek("peers")["waits_for"]
    d1.kill("checker")
    resume()
    cluster.run_until(lambda: d1.holds(VIP), SETTLE, step=0.001)
    assert d1.read_settings() == DRAINED


def test_a_director_that_hears_nobody_serves_and_takes_commands(start):
    cluster = start(started=False)
    cluster.nodes["d2"].cut_power()
    cluster.nodes["d1"].start()
    wait(cluster, 0.2)
    assert cluster.machines["d1"].request("drain", server=ONE)["ok"]
    assert_all_have(cluster, DRAINED)
    assert cluster.list_masters() == ["d1"]


def test_a_director_without_a_ledger_is_not_waited_for(start):
    cluster = start()
    with defects.send_no_ledger():
        cluster.reinstall("d1")
        wait(cluster)
    assert cluster.list_masters() == ["d1"]


def test_a_drain_reaches_a_director_through_a_third(start):
    cluster = start(3)
    faults.one_link_cut(cluster, "d1", "d3")
    cluster.machines["d1"].request("drain", server=ONE)
    assert_all_have(cluster, DRAINED)


def test_a_server_that_leaves_the_file_and_returns_is_still_drained(start):
    cluster = start()
    d1, d2 = cluster.machines.values()
    replace_checker(d2, [TWO])
    d1.request("drain", server=ONE)
    wait(cluster)
    replace_checker(d2)
    assert_all_have(cluster, DRAINED)


def test_each_director_accepts_the_reset_of_a_server_that_has_left_the_file(start):
    cluster = start()
    cluster.machines["d1"].request("weight", server=ONE, weight=5)
    for machine in cluster.machines.values():
        replace_checker(machine, [TWO])
        assert machine.request("weight", server=ONE, weight=None)["ok"]
        assert_all_have(cluster, {})
    assert not machine.request("weight", server="10.9.9.9", weight=None)["ok"]


def test_a_director_that_cannot_store_a_drain_applies_it_and_says_so(start):
    cluster = start()
    d1, d2 = cluster.machines.values()
    d2.is_disk_read_only = True
    d1.request("drain", server=ONE)
    assert_all_have(cluster, DRAINED)
    replace_checker(d2)
    assert_all_have(cluster, DRAINED)
    assert d2.list_codes("checker") == ["state-not-saved"]
    d2.is_disk_read_only = False
    wait(cluster, 11)
    assert not d2.list_codes("checker")
    assert ledger_io.read(d2.disk) == ledger_io.read(d1.disk)


def test_a_ledger_of_several_parts_arrives_whole(start, monkeypatch):
    monkeypatch.setattr(ledger, "RECORDS_PER_PART", 2)
    cluster = start()
    for server in SERVERS:
        cluster.machines["d2"].request("weight", server=server, weight=5)
    cluster.reinstall("d1")
    assert_all_have(cluster, {("weight", server): 5 for server in SERVERS})


def give_commands(rng, machine):
    """Return the last setting of each key; None if it was ended."""
    given = {}
    for _command in range(rng.randint(1, 4)):
        kind, server, number = rng.choice(("drain", "weight")), rng.choice(SERVERS), rng.choice((None, None, 30, 60))
        if kind == "weight":
            response = machine.request("weight", server=server, weight=number)
        elif rng.random() < 0.5:
            response, number = machine.request("undrain", server=server), None
        else:
            response, number = machine.request("drain", server=server, deadline=number, floor=0), number or "uncut"
        assert response["ok"], response
        given[kind, server] = number
    return given


def run_round(rng, cluster, before):
    """Give commands during one fault, and end it. Return what each side has asked for."""
    name, other = rng.sample(list(cluster.nodes), 2)
    fault = rng.choice(("down", "reinstalled", "partition", "process", "play"))
    if fault == "down":
        cluster.nodes[name].cut_power()
        sides = [give_commands(rng, cluster.machines[other])]
        wait(cluster)
        cluster.nodes[name].start()
    elif fault == "reinstalled":
        older = give_commands(rng, cluster.machines[other])
        faults.link_cut(cluster, name, "")
        cluster.reinstall(name)
        wait(cluster, rng.uniform(1, 5))
        sides = [{**before, **older}, give_commands(rng, cluster.machines[name])]
    elif fault == "partition":
        cluster.nodes[name].is_cut_off, cluster.split_until = True, cluster.now + 2 * SETTLE
        sides = [give_commands(rng, cluster.machines[each]) for each in (name, other)]
        wait(cluster, rng.uniform(0, 8))
    elif fault == "process":
        sides = [give_commands(rng, cluster.machines[other])]
        wait(cluster, rng.uniform(0, 0.005))
        machine = cluster.machines[rng.choice((name, other))]
        machine.kill(rng.choice(("checker", "peers")))
    else:
        seed = rng.random()
        for machine in cluster.machines.values():
            sides = [give_commands(random.Random(seed), machine)]
            wait(cluster, rng.uniform(0, 0.005))
    cluster.nodes[name].is_cut_off = False
    cluster.restore_links()
    return sides


@pytest.mark.parametrize("seed", range(int(os.environ.get("LVS_DRAIN_SEEDS", "6"))))
def test_all_directors_end_with_the_latest_commands(start, seed):
    rng = random.Random(seed)
    cluster, before = start(2 + seed % 2, seed, shared=seed % 3 == 0), {}
    for _round in range(6):
        sides = run_round(rng, cluster, before)
        wait(cluster)
        after, *others = cluster.read_settings().values()
        assert others == [after] * len(others)
        for key in {*before, *after, *sides[0], *sides[-1]}:
            assert after.get(key) in ([side[key] for side in sides if key in side] or [before.get(key)]), key
        before = after


def test_every_director_knows_who_has_drained_and_why_also_after_a_restart(start):
    cluster = start()
    d1, d2 = cluster.machines.values()
    assert not d2.request("drain", server=ONE, reason="x" * 201)["ok"]
    assert d2.request("drain", server=ONE, user="alice", reason="100%s")["ok"]
    assert d2.request("weight", server=TWO, weight=5, user="bob")["ok"]
    wait(cluster)
    assert d1.request("drain", server=ONE, user="carol")["ok"], "a repetition keeps the reason"
    replace_checker(cluster.nodes["d1"])
    for director in (d1, d2):
        checker = director.peek("checker")
        askers = [row["asked_by"] for row in (*checker["drains"], *checker["weights"])]
        assert [(each["user"], each["reason"]) for each in askers] == [("alice", "100%s"), ("bob", "")]


def test_a_standby_names_its_user_also_after_its_process_has_died(start):
    cluster = start()
    d1 = cluster.machines["d1"]
    assert d1.request("standby", user="alice", reason="fan")["ok"]
    cluster.nodes["d1"].kill("vrrp")
    wait(cluster)
    assert d1.peek("vrrp")["mastership"]["V"]["asked_by"]["reason"] == "fan"
