# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`one_primary` with databases that tell their positions. In each test, a lost row raises an error (writes/)."""

import json
from pathlib import Path

import pytest

from lvs_agent import succession_json
from lvs_agent.primary_evidence import Lineage
from lvs_agent.vrrp_process.refresh import Refresh

from . import linked_site
from .directors import files
from .directors.files import R1, R2
from .writes import histories
from .writes.databases import KINDS, Mysql, locate, pass_check
from .writes.histories import History

WITH_PROMOTION = ["PostgreSQL", "Redis", "MySQL"]
both_ways = pytest.mark.parametrize("is_floating", [False, True], ids=["service", "floating"])


def begin(kind, is_floating, count=2):
    return histories.begin(History(kind, is_floating, count, ()), has_agents=True)


def play(world, *events):
    """Each is a verb, the number of its server, and the seconds that follow. Return the number of the writer."""
    for verb, number, seconds in events:
        world.apply(verb, number - 1)
        world.run(seconds)
    return world.writer.number if world.is_served else None


def read_problems(world):
    """Return the texts and remedies of each code."""
    rows = (row for director in world.directors.site.directors for row in director.read_status()["problems"])
    problems = {}
    for row in rows:
        problems[row["code"]] = f"{problems.get(row['code'], '')}{row['text']}; {row['remedy']}\n"
    return problems


def overrule(world, number):
    world.chosen = world.databases[number - 1]
    world.promoted[world.chosen] = -10
    assert world.directors.overrule(number - 1)
    world.run(5)
    return play(world)


@both_ways
@pytest.mark.parametrize("kind", WITH_PROMOTION)
def test_a_restored_backup_gets_no_writes_until_an_operator_says_so(kind, is_floating):
    with begin(kind, is_floating) as world:
        assert play(world, ("restore", 2, 12)) == 1
        advice = read_problems(world)["two-primaries"]
        assert ("192.0.2.1 has more" if is_floating else "[10.1.0.11]:tcp:5432 has more") in advice
        assert "keep the data of both" in advice
        assert play(world, ("restart", 1, 8), ("stop", 1, 0), ("power cut", 1, 15)) == 1
        assert play(world, ("stop", 1, 20)) is None
        assert play(world, ("start", 1, 8)) == 1
        assert overrule(world, 2) == 2


@both_ways
@pytest.mark.parametrize("kind", WITH_PROMOTION)
def test_a_standby_without_replication_is_reported_and_its_promotion_moves_nobody(kind, is_floating):
    with begin(kind, is_floating) as world:
        assert read_problems(world) == {}
        assert play(world, ("break", 2, 15)) == 1
        assert read_problems(world)["replica-behind"].count("no failover") == 2  # each director says so
        assert play(world, ("promote", 2, 8), ("restart", 1, 8)) == 1


@both_ways
@pytest.mark.parametrize("kind", WITH_PROMOTION)
@pytest.mark.parametrize("fault", ["mend", "break"])
def test_a_promotion_after_a_crash_is_followed_and_its_loss_is_told(kind, is_floating, fault):
    with begin(kind, is_floating) as world:
        play(world, (fault, 2, 10), ("break", 1, 0), ("crash", 1, 2), ("restart", 2, 3))
        assert play(world, ("promote", 2, 4)) == 2
        assert fault == "mend" or "without at least" in read_problems(world)["writes-missing"]
        assert play(world, ("start", 1, 8)) == 2


@both_ways
@pytest.mark.parametrize("kind", ["PostgreSQL", "Redis"])
def test_a_switchover_that_begins_with_the_promotion_is_followed_at_once(kind, is_floating):
    with begin(kind, is_floating) as world:
        assert play(world, ("promote", 2, 2)) == 2
        assert world.written_at == world.now


@both_ways
@pytest.mark.parametrize("kind", ["PostgreSQL", "MySQL"])
@pytest.mark.parametrize("is_away", [False, True], ids=["standby runs", "standby is down"])
def test_an_empty_primary_gets_no_writes_and_the_standby_may_be_promoted(kind, is_floating, is_away):
    with begin(kind, is_floating) as world:
        assert play(world, ("stop" if is_away else "mend", 2, 5), ("wipe", 1, 10)) is None
        assert "has lost writes" in read_problems(world)["primary-unknown"]
        assert play(world, ("start", 2, 3), ("promote", 2, 5)) == 2


def test_a_master_that_hears_of_a_promotion_before_it_sees_it_does_not_elect_the_empty_primary():
    with begin("MySQL", is_floating=False) as world:
        play(world, ("wipe", 1, 10))
        master = world.directors.site.directors[0]
        run_check, outcomes = master.run_check, {R1: world.ask(0, 0), R2: world.ask(0, 1)}
        master.run_check = lambda check: (0.01, outcomes[check.endpoint.address])
        assert play(world, ("promote", 2, 3)) is None
        master.run_check = run_check
        assert play(world, ("mend", 2, 3)) == 2


@both_ways
def test_a_deliberate_restore_needs_one_command_and_the_next_promotion_none(is_floating):
    with begin("PostgreSQL", is_floating) as world:
        assert play(world, ("restore", 1, 10)) is None
        assert overrule(world, 1) == 1
        assert play(world, ("rejoin", 2, 5), ("crash", 1, 2), ("promote", 2, 4)) == 2


@both_ways
def test_a_promotion_may_reuse_the_timeline_of_a_rejected_backup(is_floating):
    with begin("PostgreSQL", is_floating) as world:
        assert play(world, ("restore", 2, 8), ("rejoin", 2, 5), ("crash", 1, 2), ("promote", 2, 4)) == 2


@both_ways
@pytest.mark.parametrize("has_restarted", [False, True], ids=["its backlog expires", "it restarts from its log"])
def test_a_redis_that_only_forgets_its_name_keeps_its_clients(is_floating, has_restarted):
    with begin("Redis", is_floating) as world:
        play(world, ("break", 2, 5))
        primary = world.databases[0]
        offset = 0 if has_restarted else len(primary.log)
        lineage = Lineage("new", parent="", position=locate("new", offset), is_durable=has_restarted)
        primary.tell = lambda: pass_check(lineage)
        world.run(5)
        assert play(world) == 1
        assert "writes-missing" not in read_problems(world)


@both_ways
@pytest.mark.parametrize("kind", ["MySQL", "MySQL pair"])
def test_a_mysql_that_only_begins_its_gtids_again_keeps_its_clients(kind, is_floating):
    with begin(kind, is_floating) as world:
        primary, other = world.writer, 3 - world.writer.number
        play(world, ("break", other, 10))
        primary.name, primary.executed = "new", {}  # RESET MASTER, with which many begin to repair a replica
        primary.receive = lambda: None
        assert play(world, ("break", other, 5)) == primary.number
        assert read_problems(world).keys() <= {"replica-behind"}
        assert play(world, ("restart", primary.number, 8)) == primary.number


@both_ways
@pytest.mark.parametrize(("version", "keeps_data"), [(18, True), (18, False), (15, False)])
def test_only_pg_upgrade_serves_another_system_before_its_standby_is_rebuilt(is_floating, version, keeps_data):
    with begin("PostgreSQL", is_floating) as world:
        play(world, ("stop", 1, 1), ("stop", 2, 20))
        first = world.databases[0]
        log = first.log
        first.create()
        first.version = version
        first.log[:0] = log if keeps_data else [entry._replace(row=None) for entry in log]
        world.run(3)
        assert play(world) == (1 if keeps_data else None)


@both_ways
def test_a_new_system_is_served_when_its_standby_is_rebuilt(is_floating):
    with begin("PostgreSQL", is_floating) as world:
        play(world, ("stop", 1, 1), ("stop", 2, 20))
        first, second = world.databases
        first.create()
        second.join(first)
        world.run(5)
        assert (play(world), read_problems(world)) == (1, {})


@both_ways
@pytest.mark.parametrize("has_gtids", [True, False], ids=["GTIDs", "no GTIDs"])
def test_half_of_a_pair_follows_only_if_it_was_keeping_up(is_floating, has_gtids, monkeypatch):
    def tell_no_position(database, tell=Mysql.tell):
        return (outcome := tell(database))._replace(lineage=outcome.lineage._replace(position=None))

    if not has_gtids:
        monkeypatch.setattr(KINDS["MySQL pair"], "tell", tell_no_position)
    with begin("MySQL pair", is_floating) as world:
        first, other = world.writer.number, 3 - world.writer.number
        assert play(world, ("break", other, 15)) == first
        assert "replica-behind" in read_problems(world)
        assert play(world, ("restart", first, 5), ("mend", other, 5)) == first
        assert read_problems(world) == {}
        assert play(world, ("crash", first, 4)) == other


@both_ways
@pytest.mark.parametrize("kind", KINDS)
def test_after_a_partition_the_later_election_wins_before_any_write(kind, is_floating):
    with begin(kind, is_floating) as world:
        play(world, ("partition", 1, 5))
        assert play(world, ("mend" if KINDS[kind].is_pair else "promote", 2, 20)) == 2
        assert play(world, ("break", 1, 0), ("heal", 1, 10)) == 2


@both_ways
@pytest.mark.parametrize("kind", WITH_PROMOTION)
@pytest.mark.parametrize("cut_off", [1, 2], ids=["the preferred director", "the other director"])
def test_a_standby_that_is_promoted_where_no_client_reaches_it_does_not_take_the_clients(kind, is_floating, cut_off):
    with begin(kind, is_floating) as world:
        other = 3 - cut_off
        if cut_off == 1:
            assert play(world, ("crash", 1, 2), ("promote", 2, 4), ("rejoin", 1, 10)) == 2
        assert play(world, ("partition", cut_off, 5), ("promote", cut_off, 12), ("heal", cut_off, 15)) == other
        advice = read_problems(world)["two-primaries"]
        assert "has more" in advice
        assert "keep the data of both" in advice
        assert play(world, ("restart", other, 8), ("power cut", 1, 15)) == other
        assert overrule(world, cut_off) == cut_off


@both_ways
@pytest.mark.parametrize("kind", WITH_PROMOTION)
@pytest.mark.parametrize("is_written", [False, True], ids=["neither gets writes", "both get writes"])
def test_the_later_election_wins_unless_only_the_former_primary_had_writes(kind, is_floating, is_written):
    with begin(kind, is_floating) as world:
        former, promoted = world.databases
        world.apply("partition", 0)
        world.apply("promote", 1)
        for second in range(1, 20):
            world.run(1, is_writing=is_written)
            if is_written:
                former.write(-second)  # by a client on its own side
            elif kind == "PostgreSQL":
                former.write(None)  # a checkpoint
        length = len(former.log)
        assert play(world, ("heal", 1, 10)) == promoted.number
        assert len(former.log) == length


@both_ways
def test_a_mysql_without_a_binary_log_is_not_taken_for_unused(is_floating):
    with begin("MySQL", is_floating) as world:
        former, promoted = world.databases
        play(world, ("partition", 1, 0), ("promote", 2, 0))
        outcome = pass_check(promoted.tell().lineage._replace(is_unlogged=True))
        promoted.tell = lambda: outcome
        for second in range(1, 20):
            world.run(1)
            former.write(-second)
        assert play(world, ("heal", 1, 10)) == 2


@both_ways
@pytest.mark.parametrize("kind", WITH_PROMOTION)
def test_a_primary_that_still_hears_a_third_host_keeps_its_clients_too(kind, is_floating):
    with histories.begin(History(kind, is_floating, count=3, events=())) as world:
        assert play(world, ("partition", 3, 5), ("promote", 3, 12), ("heal", 3, 15)) == 1


@both_ways
@pytest.mark.parametrize("cut_off", [1, 2], ids=["the preferred director", "the other director"])
def test_a_director_that_is_cut_off_with_the_idle_half_of_a_pair_does_not_bring_the_writes_there(is_floating, cut_off):
    with begin("MySQL pair", is_floating) as world:
        other = 3 - cut_off
        assert play(world, ("restart", cut_off, 10), ("partition", cut_off, 25)) == other
        assert play(world, ("break", cut_off, 0), ("heal", cut_off, 15)) == other
        assert play(world, ("mend", cut_off, 10)) == other
        assert read_problems(world) == {}


@both_ways
@pytest.mark.parametrize(
    "events",
    [[("promote", 1, 1), ("partition", 0, 8), ("promote", 0, 20)], [("partition", 1, 8), ("promote", 1, 1)]],
    ids=["after a switchover", "the idle half"],
)
@pytest.mark.parametrize("has_agents", [False, True], ids=["elections", "agents"])
def test_half_of_a_pair_that_is_promoted_where_no_client_reaches_it_gets_no_writes(is_floating, events, has_agents):
    histories.play(History("MySQL pair", is_floating, 2, events), has_agents=has_agents)


@both_ways
def test_a_pair_keeps_its_clients_if_the_half_that_did_not_keep_up_is_promoted(is_floating):
    with begin("MySQL pair", is_floating) as world:
        first, other = world.writer.number, 3 - world.writer.number
        assert play(world, ("break", other, 10), ("promote", other, 10)) == first
        assert "two-primaries" in read_problems(world)
        assert play(world, ("restart", first, 8), ("power cut", 1, 15)) == first


def test_an_unused_election_does_not_count_if_a_third_host_tells_of_it_first(monkeypatch):
    with begin("Redis", is_floating=True, count=3) as world:
        site = world.directors.site
        play(world, ("partition", 3, 8), ("promote", 3, 12))
        first, second, promoted = site.directors
        site.cut_link(first, promoted)
        world.apply("heal", 2)
        with monkeypatch.context() as patch:  # the link to the third host also returns before the next advert
            patch.setattr(site, "list_receivers", lambda sender, _interface: [second] * (sender is first))
            patch.setattr(Refresh, "_send", lambda *_arguments: None)
            promoted.is_cut_off = False
            site.run_until(lambda: "director-silent" not in second.list_problems(), step=0.1)
        assert site.find_receiver() is first
        assert play(world, ("heal", 3, 8)) == 1
        site.restore_links()
        assert play(world, ("heal", 3, 5)) == 1


@both_ways
def test_a_restart_of_the_agent_in_a_partition_keeps_the_clients_where_the_writes_go(is_floating):
    count = 3 if is_floating else 2
    with begin("PostgreSQL", is_floating, count) as world:
        play(world, ("partition", count, 5), ("promote", count, 5))
        assert world.directors.site.directors[0].restart()["ok"]
        world.run(10)
        assert play(world, ("heal", count, 15)) == 1


@both_ways
def test_a_director_that_is_removed_from_the_file_no_longer_raises_the_priority(is_floating):
    with begin("PostgreSQL", is_floating, count=3) as world:
        master, _backup, removed = world.directors.site.directors
        removed.cut_power()
        play(world, ("crash", 2, 10))
        assert "unheard-writes" in str(linked_site.read_instance(master))
        master.reload(master.text.replace(files.own("peer 192.0.2.3"), ""))
        world.run(5)
        assert "unheard-writes" not in str(linked_site.read_instance(master))


@both_ways
def test_a_director_without_the_database_does_not_raise_the_priority(is_floating):
    with begin("PostgreSQL", is_floating) as world:
        master, other = world.directors.site.directors
        other.cut_power()
        other.start(files.global_defs([1], syncs=False) + files.instance(100, address="192.0.2.99"))
        assert master.restart()["ok"]
        world.run(15)
        assert "unheard-writes" not in str(linked_site.read_instance(master))


@both_ways
def test_the_disk_gets_each_election_at_once_and_a_position_every_ten_seconds(is_floating):
    with begin("PostgreSQL", is_floating) as world:
        path, texts = Path(world.directors.site.directors[0].disk) / "primaries.json", set()
        for _second in range(30):
            world.run(1)
            texts.add(path.read_text())
        assert len(texts) in (3, 4)
        play(world, ("promote", 2, 3))
        document = json.loads(path.read_text())
        (row,) = [*document["services"].values(), *(one["record"] for one in document["instances"].values())]
        assert succession_json.load_record(row).term == 2


@pytest.mark.parametrize("first", range(0, 200, 50))
def test_generated_histories_of_the_elections(first):
    faults = {seed: histories.find_fault(histories.generate(seed)) for seed in range(first, first + 50)}
    assert {seed: fault for seed, fault in faults.items() if fault} == {}


@pytest.mark.parametrize("seed", range(6))
def test_generated_histories_of_whole_agents(seed):
    histories.play(histories.generate(seed, count=2), has_agents=True)
