# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`one_primary`: the writes go only to a server that has the data of the last primary, by what the databases say.

Long because each way in which a server can be stale has its test here.
"""

import dataclasses
import json
import shutil
from pathlib import Path

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.change import judge, observer
from ansible_collections.lvs.cluster.plugins.module_utils.change.views import ExpectedState
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind
from ansible_collections.lvs.cluster.plugins.module_utils.health import engine_state
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.verdict import judge_cluster
from unit.health.clusters import Cluster

from lvs_agent.checks.outcome import Outcome
from lvs_agent.primary_evidence import Lineage

from . import linked_site
from .directors.files import R1, R2
from .test_one_primary import EXPIRED, FAILOVER_TIME, PRIMARY, SILENT, STANDBY, TIMEOUT, UNREACHABLE, start

pytestmark = pytest.mark.parametrize("is_floating", [False, True], ids=["service", "floating"])

STARTING = Outcome(False, "the database system is starting up", kind=FailureKind.BAD_RESPONSE)


def postgresql(timeline, system="7"):
    return PRIMARY._replace(lineage=Lineage(f"{system}/{timeline}", system=system, timeline=timeline))


def redis(name, parent=""):
    return PRIMARY._replace(lineage=Lineage(name, parent=parent))


def replica_of(primary):
    return STANDBY._replace(lineage=Lineage(sources=(primary.lineage.name,)))


def mysql(number, *sources, base=PRIMARY, **more):
    return base._replace(lineage=Lineage(str(number), tuple(map(str, sources)), **more))


def ungranted(number, base=PRIMARY):
    return mysql(number, base=base, hides_sources=True, grant="SLAVE MONITOR")


FAILOVERS = {  # the primary, its replica, that after its promotion, and the primary as it returns
    "PostgreSQL": (postgresql(1), replica_of(postgresql(1)), postgresql(2), postgresql(1)),
    "Redis": (redis("a"), replica_of(redis("a")), redis("b", "a"), redis("c")),
    "MySQL": (mysql(1), mysql(2, 1), mysql(2), mysql(1)),
    "MySQL without the grant": (ungranted(1), ungranted(2, STANDBY), ungranted(2), ungranted(1)),
    "any other check": (PRIMARY, STANDBY, PRIMARY, PRIMARY),
}


def cut_all_power(databases, **responses):
    for director in databases.site.directors:
        director.cut_power()
    databases.site.run(10)
    databases.responses.update({int(name[-1]): outcome for name, outcome in responses.items()})


def overrule(databases, number):
    """Say that this server is right, as `status` advises."""
    if databases.is_floating:
        return databases.site.directors[number - 1].request("takeover")
    return databases.site.find_receiver().request("elect", server=(R1, R2)[number - 1])


@pytest.mark.parametrize("database", FAILOVERS)
def test_a_former_primary_gets_no_write_however_long_its_successor_is_away(is_floating, database):
    first, replica, promoted, returned = FAILOVERS[database]
    with start(is_floating=is_floating, keyword="no_row_is_standby", db1=first, db2=replica) as databases:
        assert databases.list_problems() == ({"role-unchecked"} if first == ungranted(1) else set())
        databases.responses = {1: UNREACHABLE, 2: promoted}
        assert databases.measure_until(2) < FAILOVER_TIME
        for response in (STARTING, returned):
            databases.responses[1] = response
            assert databases.watch(8) == {2}
        assert databases.list_severities() == {"critical"}
        databases.responses[2] = UNREACHABLE
        assert databases.watch(2 * TIMEOUT) == {2, None}
        assert "primary-unknown" in databases.list_problems()
        databases.responses[2] = promoted
        assert databases.measure_until(2) < 2 * FAILOVER_TIME


@pytest.mark.parametrize("is_late", [False, True], ids=["together", "successor late"])
@pytest.mark.parametrize("database", FAILOVERS)
def test_the_election_survives_a_power_cut_of_all_directors(is_floating, database, is_late):
    first, replica, promoted, returned = FAILOVERS[database]
    with start(is_floating=is_floating, db1=first, db2=replica) as databases:
        databases.responses = {1: UNREACHABLE, 2: promoted}
        databases.measure_until(2)
        databases.site.run(2)
        cut_all_power(databases, db1=returned, db2=UNREACHABLE if is_late else promoted)
        for director in databases.site.directors:
            director.start()
        assert 1 not in databases.watch(20)
        databases.responses[2] = promoted
        databases.measure_until(2)


@pytest.mark.parametrize("database", ["PostgreSQL", "MySQL"])
def test_a_director_that_has_missed_the_failover_learns_of_it(is_floating, database):
    first, replica, promoted, returned = FAILOVERS[database]
    with start(is_floating=is_floating, db1=first, db2=replica) as databases:
        one, other = databases.site.directors
        one.cut_power()
        databases.responses = {1: UNREACHABLE, 2: promoted}
        databases.measure_until(2)
        databases.site.run(2)
        other.cut_power()
        databases.responses[1] = returned
        one.start()
        if is_floating:  # this host cannot ask the other database, so it waits for that host
            assert databases.watch(30) == {None}
            assert "primary-unknown" in one.list_problems()
        other.start()
        assert 1 not in databases.watch(20)
        assert databases.find_receiver() == 2


def test_a_new_director_learns_of_the_former_primary(is_floating):
    with start(is_floating=is_floating, db1=ungranted(1), db2=ungranted(2, STANDBY)) as databases:
        databases.responses = {1: UNREACHABLE, 2: ungranted(2)}
        databases.measure_until(2)
        databases.site.directors[0].cut_power()
        shutil.rmtree(databases.site.directors[0].disk)
        databases.responses[1] = ungranted(1)
        databases.site.run(5)
        databases.site.directors[0].start()
        assert databases.watch(20) == {2}
        databases.responses[2] = SILENT
        assert 1 not in databases.watch(2 * TIMEOUT)


def test_a_primary_starts_alone_if_the_other_director_was_down_before(is_floating):
    with start(is_floating=is_floating, db1=postgresql(1)) as databases:
        databases.site.directors[1].cut_power()
        databases.site.run(15)
        databases.reboot(1)
        assert databases.measure_until(1) < TIMEOUT


IMPOSTORS = {  # the primary, what the other server is at first, and what it is then
    "a writable MySQL replica": (mysql(1), mysql(2, 1), mysql(2, 1)),
    "the same without the grant": (ungranted(1), ungranted(2), ungranted(2)),
    "half of a pair whose replication is broken": (mysql(1, 2), mysql(2, 1), mysql(2, 1, is_stopped=True)),
    "a replica that has lost read_only by a restart": (ungranted(1), ungranted(2, STANDBY), ungranted(2)),
    "a Redis that has lost replicaof by a restart": (redis("a"), replica_of(redis("a")), redis("b")),
    "an empty PostgreSQL": (postgresql(1), replica_of(postgresql(1)), postgresql(1, system="8")),
}


@pytest.mark.parametrize("impostor", IMPOSTORS)
def test_a_restart_of_the_primary_sends_no_write_elsewhere(is_floating, impostor):
    primary, first, later = IMPOSTORS[impostor]
    with start(is_floating=is_floating, db1=primary, db2=first) as databases:
        assert databases.watch(10) == {1}
        assert databases.list_problems() == ({"role-unchecked"} if primary == ungranted(1) else set())
        databases.responses[2] = UNREACHABLE
        databases.site.run(3)
        databases.responses = {1: UNREACHABLE, 2: later}
        assert 2 not in databases.watch(2 * TIMEOUT)
        databases.responses[1] = primary
        assert databases.measure_until(1) < FAILOVER_TIME


@pytest.mark.parametrize("replica", [STANDBY, PRIMARY], ids=["read-only", "writable"])
def test_the_verdict_of_a_play_names_a_missing_grant_before_a_failover_needs_it(is_floating, replica):
    with start(is_floating=is_floating, db1=mysql(1), db2=ungranted(2, replica)) as databases:
        cluster = Cluster()
        for name, director in zip(("d1", "d2"), databases.site.directors, strict=True):
            cluster.director(name)["findings"] = engine_state.list_problems(director.read_status())
        verdict = judge_cluster(cluster.survey(), after_change=True)
        assert verdict.serves
        assert {problem.code for problem in verdict.problems} == {"role-unchecked"}
        assert "GRANT SLAVE MONITOR ON *.* TO" in verdict.problems[0].render()
        databases.responses[2] = mysql(2, 1, base=STANDBY)
        databases.site.run(3)
        assert databases.list_problems() == set()


@pytest.mark.parametrize("event", [linked_site.restart, lambda director: director.reload()], ids=["restart", "reload"])
def test_no_event_of_the_agent_elects_a_replica(is_floating, event):
    with start(is_floating=is_floating, db1=mysql(1), db2=mysql(2, 1)) as databases:
        databases.responses[1] = UNREACHABLE
        databases.measure_until(None)
        for director in databases.site.directors:
            event(director)
            assert databases.watch(10) == {None}


@pytest.mark.parametrize("second", [mysql(2, 1), ungranted(2)], ids=["granted", "not granted"])
def test_the_first_election_does_not_take_a_replica_whose_primary_is_down(is_floating, second):
    with start(is_floating=is_floating, db1=UNREACHABLE, db2=second, is_started=False) as databases:
        databases.site.directors[1].start()
        assert databases.watch(20) == {None}
        assert "primary-unknown" in databases.site.directors[1].list_problems()


def test_the_first_director_serves_the_first_server_without_waiting_for_another(is_floating):
    with start(is_floating=is_floating, db1=ungranted(1), db2=ungranted(2), is_started=False) as databases:
        databases.site.directors[0].start()
        assert databases.measure_until(1) < TIMEOUT


@pytest.mark.parametrize("database", ["PostgreSQL", "Redis"])
def test_a_descendant_gets_the_writes_while_its_predecessor_still_passes(is_floating, database):
    first, replica, promoted, _returned = FAILOVERS[database]
    with start(is_floating=is_floating, db1=first, db2=replica) as databases:
        databases.responses[2] = promoted
        assert databases.measure_until(2) < 1.2
        assert is_floating or databases.list_table() == [R2]
        assert databases.watch(10) == {2}


def test_sentinel_s_choice_wins_over_a_primary_that_has_just_restarted(is_floating):
    with start(is_floating=is_floating, db1=redis("a"), db2=replica_of(redis("a"))) as databases:
        databases.responses[1] = redis("c")
        assert databases.watch(3) == {1}
        databases.responses[2] = redis("b", "a")
        assert databases.measure_until(2) < FAILOVER_TIME


def test_of_two_claimants_at_the_first_start_the_descendant_wins(is_floating):
    with start(is_floating=is_floating, db1=postgresql(1), db2=postgresql(2)) as databases:
        assert databases.watch(5) == {2}


PAIRS = {
    "by their replication": (mysql(1, 2), mysql(2, 1), ""),
    "by same_data": (ungranted(1), ungranted(2), "same_data"),
}


@pytest.mark.parametrize("pair", PAIRS)
def test_a_pair_fails_over_at_once_in_both_directions_and_raises_no_alarm(is_floating, pair):
    first, second, keyword = PAIRS[pair]
    with start(is_floating=is_floating, keyword=keyword, db1=first, db2=second) as databases:
        databases.site.run(5)
        for present, other in ((1, 2), (2, 1)):
            assert databases.watch(10) == {present}
            assert databases.list_problems() == set()
            databases.responses[present] = SILENT
            assert databases.measure_until(other) < FAILOVER_TIME
            databases.responses = {1: first, 2: second}


def test_the_survivor_of_a_pair_stays_through_its_restart_and_the_other_s_rebuild(is_floating):
    with start(is_floating=is_floating, db1=mysql(1, 2), db2=mysql(2, 1)) as databases:
        databases.site.run(5)
        databases.responses[1] = UNREACHABLE
        databases.measure_until(2)
        for responses in ({2: mysql(2, 0)}, {1: mysql(1), 2: mysql(2, 1)}):
            databases.responses.update(responses)
            assert databases.watch(10) == {2}


def test_half_of_a_pair_that_returns_as_a_mere_replica_is_not_the_primary(is_floating):
    with start(is_floating=is_floating, db1=mysql(1, 2), db2=mysql(2, 1)) as databases:
        databases.site.run(5)
        databases.responses = {1: UNREACHABLE, 2: mysql(2, 1, is_stopped=True)}
        databases.site.run(2 * TIMEOUT)
        databases.responses[2] = UNREACHABLE
        databases.site.run(3)
        databases.responses = {1: mysql(1, 2), 2: mysql(2, base=STANDBY)}
        databases.site.run(2)
        assert databases.watch(10) == {None}


def test_a_switchover_between_writable_mysql_servers_is_followed(is_floating):
    with start(is_floating=is_floating, db1=mysql(1), db2=mysql(2, 1)) as databases:
        for former, promoted in ((1, 2), (2, 1)):
            databases.responses = {former: mysql(former, promoted), promoted: mysql(promoted)}
            assert databases.measure_until(promoted) < FAILOVER_TIME
            assert databases.watch(10) == {promoted}
            assert databases.list_problems() == set()


def test_a_promotion_beside_a_working_primary_expires(is_floating):
    with start(is_floating=is_floating) as databases:
        databases.responses[2] = PRIMARY
        assert databases.watch(35) == {1}
        databases.responses[1] = UNREACHABLE
        assert 2 not in databases.watch(2 * TIMEOUT)


def test_a_former_primary_serves_when_its_successor_has_become_its_replica(is_floating):
    first, replica, promoted, _returned = FAILOVERS["PostgreSQL"]
    with start(is_floating=is_floating, db1=first, db2=replica) as databases:
        databases.responses[2] = promoted
        databases.measure_until(2)
        databases.site.run(5)
        databases.responses[2] = replica
        assert databases.measure_until(1) < 2 * FAILOVER_TIME


@pytest.mark.parametrize(("second", "receiver"), [(ungranted(2), 2), (mysql(2, 1), None)], ids=["unknown", "replica"])
def test_an_operator_can_choose_any_server_but_a_known_replica(is_floating, second, receiver):
    with start(is_floating=is_floating, db1=mysql(1), db2=second) as databases:
        databases.responses[1] = UNREACHABLE
        databases.measure_until(None)
        databases.site.run(5)
        overrule(databases, 2)
        databases.site.run(5)
        assert databases.find_receiver() == receiver


def test_an_ordinary_command_sends_no_write_to_a_server_that_may_be_a_replica(is_floating):
    with start(is_floating=is_floating, db1=ungranted(1), db2=ungranted(2)) as databases:
        one, other = databases.site.directors
        response = other.request("takeover") if is_floating else one.request("drain", server=R1)
        assert not response["ok"]
        one.request("standby")
        assert databases.watch(10) == {1}
        if not is_floating:
            assert one.request("drain", server=R1, floor=0)["ok"]
            databases.responses[1] = UNREACHABLE
            assert 2 not in databases.watch(2 * TIMEOUT)


def test_a_descendant_does_not_undo_an_operator_s_choice(is_floating):
    first, replica, promoted, _returned = FAILOVERS["PostgreSQL"]
    with start(is_floating=is_floating, db1=first, db2=replica) as databases:
        databases.responses[2] = promoted
        databases.measure_until(2)
        databases.site.run(2)
        databases.responses[2] = UNREACHABLE
        databases.measure_until(None)
        assert overrule(databases, 1)["ok"]
        databases.site.run(2)
        databases.responses[2] = promoted
        assert databases.watch(10) == {1}


def test_a_master_that_was_cut_off_learns_of_the_promotion(is_floating):
    with start(is_floating=is_floating, db1=mysql(1), db2=mysql(2, 1)) as databases:
        one = databases.site.directors[0]
        run_check = one.run_check
        one.run_check = run_check if is_floating else lambda _check: (0.01, UNREACHABLE)
        one.is_cut_off = True
        databases.responses = {1: UNREACHABLE, 2: mysql(2)}
        databases.site.run(2 * TIMEOUT)
        one.run_check, databases.responses[1] = run_check, mysql(1)
        databases.site.run(2)
        one.is_cut_off = False
        databases.site.run(5)
        assert databases.watch(10) == {2}


def test_a_primary_that_was_away_does_not_return_without_being_asked(is_floating):
    with start(is_floating=is_floating, db1=postgresql(1)) as databases:
        for response, seconds in ((EXPIRED, TIMEOUT), (UNREACHABLE, 4), (EXPIRED, 0)):
            databases.responses = {1: response, 2: EXPIRED}
            databases.site.run(seconds)
        assert databases.watch(10) == {None}


@pytest.mark.parametrize(("seconds", "receiver"), [(3, 1), (2 * TIMEOUT, None)], ids=["restart", "crash"])
def test_a_refused_login_hides_no_failover_from_a_primary_that_returns(is_floating, seconds, receiver):
    with start(is_floating=is_floating, db1=postgresql(1), db2=EXPIRED) as databases:
        databases.responses[1] = UNREACHABLE
        databases.site.run(seconds)
        databases.responses[1] = postgresql(1)
        assert databases.watch(10) <= {None, receiver}
        assert databases.find_receiver() == receiver
        assert ("primary-unknown" in databases.list_problems()) is (receiver is None)
        assert overrule(databases, 1)["ok"]
        databases.measure_until(1)


def test_a_replica_that_refuses_the_check_does_not_keep_the_agents_from_starting_again(is_floating):
    with start(is_floating=is_floating, db1=postgresql(1), db2=EXPIRED) as databases:
        cut_all_power(databases)
        for director in databases.site.directors:
            director.start()
        assert databases.measure_until(1) < TIMEOUT


def test_the_guard_takes_the_fault_of_a_writable_replica_for_no_regression(is_floating):
    with start(is_floating=is_floating, db1=mysql(1), db2=mysql(2, 1)) as databases:
        for response, is_excused in ((mysql(2, 1), is_floating), (UNREACHABLE, False)):
            databases.responses[2] = response
            databases.site.run(3)
            view = observer.parse_status(databases.site.directors[1].read_status())
            assert view.replicas == (set(view.instances) if is_excused else set())
            before = dataclasses.replace(view, instances=dict.fromkeys(view.instances, "BACKUP"))
            codes = [one.code for one in judge.complaints(before, view, view, ExpectedState("agent"))]
            assert ("vrrp-fault" in codes) is (is_floating and not is_excused)


def test_a_damaged_record_is_reported_and_the_pairs_of_1_4_are_left_for_a_rollback(is_floating):
    with start(is_floating=is_floating, db1=mysql(1), db2=mysql(2, 1)) as databases:
        disk, pairs = Path(databases.site.directors[0].disk), '{"services": {"db": true}, "instances": {"VI": true}}'
        databases.site.directors[0].cut_power()
        (disk / "primaries.json").write_text("[")
        (disk / "pairs.json").write_text(pairs)
        databases.site.directors[0].start()
        assert 2 not in databases.watch(20)
        assert databases.find_receiver() == 1
        assert databases.list_problems() == {"state-damaged"}
        assert any(json.loads((disk / "primaries.json").read_text()).values())
        assert (disk / "pairs.json").read_text() == pairs
