# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Drains and weights of linked directors in the simulator. `LVS_DRAIN_SEEDS=1000` runs more seeds."""

from __future__ import annotations

import json
import os
import random
from unittest import mock

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.drain import ledger, ledger_io

from lvs_agent.vrrp.router import State

from .cluster.ledgers import SERVERS, LedgerCluster, unsynced_files
from .cluster.world import simulated_sockets

ONE, TWO, _THREE = SERVERS
DRAINED = {("drain", ONE): "uncut"}
SETTLE = 8.0


@pytest.fixture(autouse=True)
def _simulation():
    with simulated_sockets(), unsynced_files():
        yield


def start(folder, count=2, seed=0, **options):
    cluster = LedgerCluster(seed, count, folder, **options)
    for name in cluster.nodes:
        cluster.boot(name)
    wait(cluster)
    return cluster


def wait(cluster, seconds=SETTLE):
    cluster.run(cluster.now + seconds)


def assert_all_have(cluster, settings):
    wait(cluster)
    assert cluster.read_settings() == dict.fromkeys(cluster.machines, settings)


def test_a_returning_director_takes_over_only_when_its_checker_has_applied_the_drains(tmp_path):
    cluster = start(tmp_path)
    cluster.kill("d1")
    cluster.machines["d2"].command("drain", server=ONE)
    wait(cluster)
    cluster.boot("d1")
    d1 = cluster.machines["d1"]
    d1.pools.loop.stopped = True
    wait(cluster)
    assert (d1.router.state, d1.peers.handover.waits) == (State.BACKUP, ("the drains and weights of d2",))
    d1.start_checker()
    wait(cluster)
    assert (d1.router.state, d1.at_takeover) == (State.MASTER, DRAINED)


def test_a_director_that_hears_nobody_serves_and_takes_commands(tmp_path):
    cluster = LedgerCluster(0, 2, tmp_path)
    cluster.boot("d1")
    assert cluster.machines["d1"].command("drain", server=ONE)["ok"]
    assert_all_have(cluster, DRAINED)
    assert cluster.routers["d1"].state is State.MASTER


def test_a_director_without_a_ledger_is_not_waited_for(tmp_path):
    cluster = start(tmp_path)
    cluster.machines["d2"].keeper.close()
    cluster.reinstall("d1")
    wait(cluster)
    assert cluster.routers["d1"].state is State.MASTER


def test_a_drain_reaches_a_director_through_a_third(tmp_path):
    cluster = start(tmp_path, 3)
    cluster.cut_links = {frozenset(("d1", "d3"))}
    cluster.machines["d1"].command("drain", server=ONE)
    assert_all_have(cluster, DRAINED)


def test_a_server_that_leaves_the_file_and_returns_is_still_drained(tmp_path):
    cluster = start(tmp_path)
    d1, d2 = cluster.machines.values()
    d2.start_checker([TWO])
    d1.command("drain", server=ONE)
    wait(cluster)
    d2.start_checker()
    assert_all_have(cluster, DRAINED)


def test_each_director_accepts_the_reset_of_a_server_that_has_left_the_file(tmp_path):
    cluster = start(tmp_path)
    cluster.machines["d1"].command("weight", server=ONE, weight=5)
    for machine in cluster.machines.values():
        machine.start_checker([TWO])
        assert machine.command("weight", server=ONE, weight=None)["ok"]
        assert_all_have(cluster, {})
    assert not machine.command("weight", server="10.9.9.9", weight=None)["ok"]


def test_a_director_that_cannot_store_a_drain_applies_it_and_says_so(tmp_path):
    cluster = start(tmp_path)
    d1, d2 = cluster.machines.values()
    with mock.patch.object(ledger_io, "replace_file", side_effect=OSError(28, "No space left on device")):
        d1.command("drain", server=ONE)
        assert_all_have(cluster, DRAINED)
        d2.start_checker()
        assert_all_have(cluster, DRAINED)
        assert [problem.code for problem in d2.keeper.list_problems()] == ["ledger-not-stored"]
    wait(cluster, 11)
    assert not list(d2.keeper.list_problems())
    assert ledger_io.read(str(tmp_path / "d2")) == d1.keeper.ledger


def test_a_ledger_of_several_parts_arrives_whole(tmp_path, monkeypatch):
    monkeypatch.setattr(ledger, "RECORDS_PER_PART", 2)
    cluster = start(tmp_path)
    for server in SERVERS:
        cluster.machines["d2"].command("weight", server=server, weight=5)
    cluster.reinstall("d1")
    assert_all_have(cluster, {("weight", server): 5 for server in SERVERS})


def give_commands(rng, machine):
    """Return the last setting of each key; None if it was ended."""
    given = {}
    for _command in range(rng.randint(1, 4)):
        kind, server, number = rng.choice(("drain", "weight")), rng.choice(SERVERS), rng.choice((None, None, 30, 60))
        if kind == "weight":
            response = machine.command("weight", server=server, weight=number)
        elif rng.random() < 0.5:
            response, number = machine.command("undrain", server=server), None
        else:
            response, number = machine.command("drain", server=server, deadline=number, floor=0), number or "uncut"
        assert response["ok"], response
        given[kind, server] = number
    return given


def run_round(rng, cluster):
    """Give commands during one fault, and end it. Return what each side has asked for."""
    name, other = rng.sample(list(cluster.nodes), 2)
    fault = rng.choice(("down", "reinstalled", "partition", "process", "play"))
    if fault == "down":
        cluster.kill(name)
        sides = [give_commands(rng, cluster.machines[other])]
        wait(cluster)
        cluster.boot(name)
    elif fault == "reinstalled":
        older = give_commands(rng, cluster.machines[other])
        cluster.cut_links = {frozenset((name, each)) for each in cluster.nodes}
        cluster.reinstall(name)
        wait(cluster, rng.uniform(1, 5))
        sides = [{**older, **give_commands(rng, cluster.machines[name])}]
    elif fault == "partition":
        cluster.cut_off, cluster.split_until = {name}, cluster.now + 2 * SETTLE
        sides = [give_commands(rng, cluster.machines[each]) for each in (name, other)]
        wait(cluster, rng.uniform(0, 8))
    elif fault == "process":
        sides = [give_commands(rng, cluster.machines[other])]
        wait(cluster, rng.uniform(0, 0.005))
        machine = cluster.machines[rng.choice((name, other))]
        rng.choice((machine.start_checker, machine.start_peers))()
    else:
        seed = rng.random()
        for machine in cluster.machines.values():
            sides = [give_commands(random.Random(seed), machine)]
            wait(cluster, rng.uniform(0, 0.005))
    cluster.cut_off, cluster.cut_links = set(), set()
    return sides


@pytest.mark.parametrize("seed", range(int(os.environ.get("LVS_DRAIN_SEEDS", "6"))))
def test_all_directors_end_with_the_latest_commands(tmp_path, seed):
    rng = random.Random(seed)
    cluster, before = start(tmp_path, 2 + seed % 2, seed, shared=seed % 3 == 0), {}
    for _round in range(6):
        sides = run_round(rng, cluster)
        wait(cluster)
        after, *others = cluster.read_settings().values()
        assert others == [after] * len(others)
        for key in {*before, *after, *sides[0], *sides[-1]}:
            assert after.get(key) in ([side[key] for side in sides if key in side] or [before.get(key)]), key
        before = after


def test_an_upgrade_does_not_spread_the_drains_of_an_earlier_version(tmp_path):
    """d2 has missed an undrain. Together the two drains could leave no server."""
    for name, address in (("d1", ONE), ("d2", TWO)):
        (tmp_path / name).mkdir()
        row = {"address": address, "port": None, "since": 1.0, "deadline": None}
        (tmp_path / name / "drains.json").write_text(json.dumps([row]))
    cluster = start(tmp_path)
    assert cluster.read_settings() == {"d1": DRAINED, "d2": {("drain", TWO): "uncut"}}
    assert cluster.machines["d1"].command("undrain", server=TWO)["ok"]
    assert cluster.machines["d1"].command("drain", server=ONE)["ok"]
    assert_all_have(cluster, DRAINED)
