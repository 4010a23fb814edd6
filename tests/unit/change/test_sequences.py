# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Random sequences of plays on simulated clusters, with limits, tags, dead hosts, bad changes and interruptions.

At every step no director sends clients to a server that lacks the VIP, and no cluster has two masters (`World.wait`).
This file checks after each play that clusters are independent, and that a dead host prevents no repair.
"""

from __future__ import annotations

import random
from collections import Counter
from dataclasses import replace

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import (
    admission,
    commits,
    preparation,
    real_servers,
    stages,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Kind
from simulated_plays import SERVERS, Command, InterruptError, Playbook, World, list_addresses, make_revision


def pick(rng, choices, chance):
    return frozenset(choice for choice in choices if rng.random() < chance)


def draw_revision(world, cluster, number):
    rng, present = world.rng, world.directors[world.holders[cluster]].history[0]
    if rng.random() < 0.25:
        return present
    used = [host for host in SERVERS if present.real_servers[host]]
    ((_cluster, vip),) = list_addresses(present.real_servers[used[0]])
    vrid = present.routers[0].values["virtual_router_id"] if rng.random() < 0.6 else number + 2
    servers = used if rng.random() < 0.3 else rng.sample(SERVERS, rng.randint(1, 3))
    return make_revision(
        cluster, f"{cluster}-{number}", vrid, rng.choice((vip, vip, f"vip{number}")), servers, world.now
    )


def draw_command(world, number):
    rng, names = world.rng, list(world.holders)
    hosts = [*world.directors, *SERVERS]
    kind = rng.choice((Kind.SITE, Kind.SITE, Kind.SITE, Kind.UPGRADE, Kind.ROLLBACK))
    wanted = {name: draw_revision(world, name, number) for name in names if rng.random() < 0.93}
    left_out = pick(rng, hosts, rng.choice((0, 0, 0, 0.2, 0.7)))
    if rng.random() < 0.2:
        left_out = frozenset(world.list_directors(rng.choice(names)))
    return Command(
        kind,
        wanted,
        left_out=left_out,
        tags=rng.choice([("directors", "real_servers")] * 8 + [("directors",), ("real_servers",)]),
        named=(rng.choice(names),) if rng.random() < (0.5 if kind is Kind.ROLLBACK else 0.1) else (),
        dead=pick(rng, hosts, rng.choice((0, 0, 0.2))),
        failing=pick(rng, SERVERS, 0.03),
        absent=pick(rng, SERVERS, 0.05),
        rejecters=pick(rng, world.directors, rng.choice((0, 0, 0.25))),
        harmed=pick(rng, names, 0.1),
    )


def list_runs(world, cluster):
    return {host: world.directors[host].runs for host in world.list_directors(cluster)}


def list_prepared(world, cluster):
    return {(host, item) for host, items in world.servers.items() for item in items if item[0] == cluster}


def list_needed(revision):
    return {(host, item) for host, memberships in revision.real_servers.items() for item in list_addresses(memberships)}


def check_cluster(world, command, cluster, before, can_roll_back):
    """What a play owes one cluster depends only on that cluster. before: its revisions before the play."""
    directors, after = set(before), list_runs(world, cluster)
    played = directors - command.left_out - command.dead
    is_named = not command.named or cluster in command.named
    if not played or not is_named or "directors" not in command.tags:
        assert after == before, "a cluster that the play is not meant for has changed"
        return
    was_uniform = len({revision.id for revision in before.values()}) == 1
    is_bad = played & command.rejecters or cluster in command.harmed
    blocked = (command.left_out | command.dead | command.failing | command.absent) & set(SERVERS)
    if command.kind is Kind.UPGRADE or "real_servers" not in command.tags:
        blocked = set(SERVERS)
    if command.kind is Kind.ROLLBACK:
        if len(can_roll_back) > 1 and not command.named:
            assert after == before, "the operator has not said which cluster to roll back"
        elif can_roll_back == [cluster] and command.named and was_uniform and played == directors and not blocked:
            assert is_bad or not world.orphans.isdisjoint(world.holders.values()) or after != before, "no rollback"
        return
    wanted = command.wanted.get(cluster)
    if wanted is None:
        assert after == before
        return
    if not was_uniform or world.holders[cluster] in world.orphans:
        return
    present = next(iter(before.values()))
    is_possible = all(host not in blocked for host, _item in list_needed(wanted) - list_needed(present))
    is_possible = is_possible and (played == directors or wanted.routers == present.routers)
    if played & command.rejecters:
        assert after == before, "a rejected change was not reverted"
    elif is_possible and not is_bad:
        assert all(after[host].id == wanted.id for host in played), "a change was blocked"
        world.seen["changed beside a dead host"] += bool(command.dead)
    if played == directors and not blocked:
        assert list_prepared(world, cluster) == list_needed(after[world.holders[cluster]]), "a cluster is half-finished"


def run_play(world, command):
    before = {name: list_runs(world, name) for name in world.holders}
    can_roll_back = [
        name
        for name in world.holders
        if (not command.named or name in command.named)
        and set(before[name]) - command.left_out
        and all(len(world.directors[host].history) > 1 for host in before[name])
        and len({tuple(one.id for one in world.directors[host].history[:2]) for host in before[name]}) == 1
    ]
    failure = Playbook(world, command).run()
    assert not any(host.pending for host in world.directors.values())
    for name in world.holders:
        check_cluster(world, command, name, before[name], can_roll_back)
    for words in ("not prepared for them", "absent is refused", "could each be meant"):
        world.seen[words] += words in failure


def interrupt_and_repeat(world, command):
    """An interrupted play ends like an undisturbed one if it is run again."""
    rng, before = world.rng, {name: world.directors[host].runs for name, host in world.holders.items()}
    for _attempt in range(rng.choice((1, 1, 2))):
        power_cut = rng.choice(("", "", *world.directors))
        try:
            Playbook(world, replace(command, steps=rng.randrange(18), power_cut=power_cut)).run()
            break
        except InterruptError:
            world.seen["interrupted"] += 1
            world.wait(rng.choice((1, 1, 40, 1000)))
    else:
        failure = Playbook(world, command).run()
        if command.kind is Kind.SITE:
            assert bool(failure) == bool(command.rejecters), failure
    world.had_power_cut = False
    world.wait(1000)
    for name in world.holders:
        (revision,) = {revision.id: revision for revision in list_runs(world, name).values()}.values()
        if command.kind is Kind.SITE:
            is_rejected = not command.rejecters.isdisjoint(world.list_directors(name))
            assert revision.id == (before[name] if is_rejected else command.wanted[name]).id, "a change was blocked"
            assert list_prepared(world, name) == list_needed(revision)


def repair(world):
    """With all hosts back, one play brings every cluster to one revision."""
    wanted = {name: world.directors[host].runs for name, host in world.holders.items()}
    assert not Playbook(world, Command(Kind.SITE, wanted)).run()
    for name, revision in wanted.items():
        assert {one.id for one in list_runs(world, name).values()} == {revision.id}
        assert list_prepared(world, name) == list_needed(revision)
    return wanted


def run_sequence(seed):
    rng = random.Random(seed)
    world = World(rng, rng.choice(("a", "ab", "ab")))
    for number in range(rng.randint(1, 5)):
        command = draw_command(world, number)
        if rng.random() < 0.35:
            present = repair(world)
            wanted = {name: draw_revision(world, name, number) for name in world.holders}
            changed = [host for name in wanted if wanted[name] != present[name] for host in world.list_directors(name)]
            rejecters = frozenset(rng.sample(changed, 1) if changed and rng.random() < 0.35 else ())
            rollback = Command(Kind.ROLLBACK, {}, named=(rng.choice(list(wanted)),))
            interrupt_and_repeat(
                world, rollback if rng.random() < 0.25 else Command(Kind.SITE, wanted, rejecters=rejecters)
            )
        elif rng.random() < 0.1 and all(
            one.routers == repair(world)[name].routers for name, one in command.wanted.items()
        ):
            world.orphans = {world.holders["a"]}
            world.seen["unknown master"] += 1
            Playbook(world, replace(command, kind=Kind.SITE)).run()
            world.orphans = set()
        else:
            run_play(world, command)
    repair(world)
    return world.seen


SITUATIONS = (
    "held",
    "finished",
    "followed",
    "timed out",
    "interrupted",
    "revert",
    "reread",
    "ask_directors",
    "ask_servers",
    "ask_users",
    "unknown master",
    "changed beside a dead host",
    "not prepared for them",
    "absent is refused",
    "could each be meant",
)


@pytest.mark.parametrize(("first", "end"), [(0, 300), (300, 1500), (1500, 10_000)])
def test_every_sequence_keeps_the_invariants(first, end):
    seen = Counter()
    for seed in range(first, end):
        try:
            seen += run_sequence(seed)
        except Exception as error:
            raise AssertionError(f"seed {seed}") from error
    assert [name for name in SITUATIONS if not seen[name]] == []


def test_a_few_more_sequences_keep_them():
    """Too few to meet every situation, and so fast enough for each commit."""
    for seed in range(10_000, 10_020):
        run_sequence(seed)


def prepare_no_server_unless_all_clusters_are_known(change, plan=preparation.plan_new_settings):
    return {host: request for host, request in plan(change).items() if request.only is None}


def stop_all_clusters_at_a_rejection(change):
    return {} if any(one.list_rejections() for one in change.clusters.values()) else commits.plan_turns(change)


def replace_stage(monkeypatch, play, old, new):
    rows = [row._replace(plan=new) if row.plan is old else row for row in stages.PLAYS[play]]
    monkeypatch.setitem(stages.PLAYS, play, rows)


FAULTS = {
    "an unreachable server gets clients": (
        lambda patch: patch.setattr(real_servers, "list_doubtful", lambda *_arguments: []),
        "a real server lacks the address",
    ),
    "a server in use is restored": (
        lambda patch: patch.setattr(real_servers, "find_remaining_use", lambda *_arguments: None),
        "a real server lacks the address",
    ),
    "an unknown master loses its servers": (
        lambda patch: patch.setattr(real_servers, "_find_unknown_master", lambda _cluster: None),
        "a real server lacks the address",
    ),
    "a rollback takes every cluster": (
        lambda patch: patch.setattr(admission, "_select_rollback", lambda _change, decision: decision),
        "has not said which cluster",
    ),
    "servers wait for all clusters": (
        lambda patch: replace_stage(
            patch, stages.Play.ADD, preparation.plan_new_settings, prepare_no_server_unless_all_clusters_are_known
        ),
        "a change was blocked|no rollback|half-finished",
    ),
    "a rejection stops the other cluster": (
        lambda patch: replace_stage(patch, stages.Play.TURNS, commits.plan_turns, stop_all_clusters_at_a_rejection),
        "a change was blocked",
    ),
}


@pytest.mark.parametrize("fault", FAULTS)
def test_the_sequences_find_a_fault_that_is_put_back(monkeypatch, fault):
    put_back, symptom = FAULTS[fault]
    put_back(monkeypatch)
    with pytest.raises(AssertionError, match=symptom):
        list(map(run_sequence, range(1000)))


@pytest.mark.parametrize("seed", range(4))
def test_a_held_director_that_restarts_unnoticed_fails_the_play_and_all_return(seed):
    world = World(random.Random(seed), "a")
    held = next(name for name in world.directors if name != world.holders["a"])

    class Restarting(Playbook):
        def turn(self, name, *arguments):
            outcomes = super().turn(name, *arguments)
            if name == world.holders["a"]:
                world.directors[held].revert()
                world.had_power_cut = True
            return outcomes

    failure = Restarting(world, Command(Kind.SITE, {"a": make_revision("a", "joint", 2, "vip", SERVERS)})).run()
    assert failure.startswith(f"{held} rejected the change: it left the new revision")
    assert {host.runs.id for host in world.directors.values()} == {"a-first"}
