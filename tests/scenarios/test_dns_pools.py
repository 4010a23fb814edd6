# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pools that follow DNS, on the real Checker in virtual time: seeds of the property test, and single histories.

DNS_POOL_SEEDS=5000 runs more seeds.
"""

from __future__ import annotations

import json
import os

import pytest

from lvs_agent.checker_process import health
from lvs_agent.dns_pool.records import FailedTarget, Response
from lvs_agent.peers_process.dns_servers import StoredServers
from lvs_agent.plan import table_diff

from .directors.instant import simulation
from .pools import dns_properties
from .pools.dns_director import ADDRESSES, DRAIN_TIMEOUT, SORRY, STATIC, DnsDirector
from .test_pools import replace_values

ONE, TWO, _STATIC, TEN, TWENTY, HUNDRED = ADDRESSES


@pytest.fixture(autouse=True)
def _simulate():
    with simulation():
        yield


@pytest.mark.parametrize("seed", range(int(os.environ.get("DNS_POOL_SEEDS", "40"))))
def test_no_property_is_broken(seed):
    dns_properties.run(seed)


def start(features, *addresses, edits=(), backups=()):
    director = DnsDirector(tuple(features.split()))
    director.edits = frozenset(edits)
    director.publish(*addresses, backups=backups)
    director.start()
    director.settle()
    director.connect()
    director.seen.clear()
    return director


def change(director, *addresses, **options):
    director.publish(*addresses, **options)
    director.settle()
    return director.weights


def test_a_removed_server_goes_with_its_last_connection_or_at_the_timeout():
    director = start("", ONE, TWO, TEN)
    director.faults[TWO] = "fail"  # it closes its port as it shuts down
    director.publish(ONE)
    director.clock.advance(3)
    assert director.weights == {ONE: 10, TWO: 0, TEN: 0}
    director.kernel.busy_servers.remove(TEN)
    director.clock.advance(DRAIN_TIMEOUT - 5)
    assert director.weights == {ONE: 10, TWO: 0}
    director.clock.advance(10)
    assert director.weights == {ONE: 10}


def test_a_server_that_returns_while_it_drains_keeps_its_connections_and_is_checked_first():
    director = start("", ONE, TWO)
    change(director, ONE)
    director.faults[TWO] = "fail"
    director.settle()
    assert change(director, ONE, TWO) == {ONE: 10, TWO: 0}
    director.faults.clear()
    assert change(director, ONE, TWO) == {ONE: 10, TWO: 10}
    assert not director.cut


def test_replaced_servers_serve_until_a_new_one_is_up():
    director = start("sorry_server", ONE, TWO)
    director.faults = {TEN: "fail", TWENTY: "hang"}
    assert change(director, TEN, TWENTY) == {ONE: 10, TWO: 10}
    assert director.list_problems() == ["dns-servers-kept"]
    del director.faults[TEN]
    assert change(director, TEN, TWENTY) == {ONE: 0, TWO: 0, TEN: 10}
    assert not director.list_problems()


def test_removed_servers_stay_for_the_quorum_but_a_draining_one_does_not_count():
    director = start("quorum sorry_server", ONE, TWO, TEN)
    assert change(director, ONE, TWO) == {ONE: 10, TWO: 10, TEN: 0}
    assert change(director, ONE) == {ONE: 10, TWO: 10, TEN: 0}
    director.faults[TWO] = "fail"
    assert change(director, ONE) == {SORRY: 1, TEN: 0}


def test_the_floor_holds_no_new_server_and_counts_no_draining_one():
    director = start("floor", ONE, TWO)
    director.faults[TEN] = "fail"
    change(director, ONE, TEN)
    director.faults[ONE] = "fail"
    assert change(director, ONE, TEN) == {ONE: 10, TWO: 0}


def test_a_floor_in_percent_neither_counts_nor_holds_servers_that_were_never_up():
    director = start("floor%", ONE, TWO)
    director.faults = {TEN: "fail", TWENTY: "fail"}
    change(director, ONE, TWO, TEN, TWENTY)
    director.faults[TWO] = "fail"
    assert change(director, ONE, TWO, TEN, TWENTY) == {ONE: 10}


def test_for_the_peer_link_a_pool_without_servers_is_down():
    checker = start("").checker
    ((name, service),) = checker.plan.services.items()
    assert health.assess(service.pool, checker.states[name], None, None) is health.Health.DOWN


def test_new_servers_that_are_still_down_do_not_make_the_backup_pool_take_over():
    director = start("SRV failover_threshold", ONE, backups=[HUNDRED])
    director.faults = {TWO: "fail", TEN: "fail"}
    director.publish(ONE, TWO, TEN, backups=[HUNDRED])
    director.settle()
    assert not director.seen


def test_a_server_that_becomes_a_backup_drains():
    director = start("SRV", ONE, TWO)
    assert change(director, ONE, backups=[TWO]) == {ONE: 10, TWO: 0}
    director.kernel.busy_servers.clear()
    assert change(director, ONE, backups=[TWO]) == {ONE: 10}


def test_a_draining_backup_server_goes_on_draining_when_it_is_removed():
    director = start("SRV", ONE, TWO)
    change(director, ONE, backups=[TWO])
    assert change(director, ONE) == {ONE: 10, TWO: 0}


def test_a_failed_target_keeps_its_server_while_the_others_follow():
    director = start("SRV", ONE, TWO)
    failed = [FailedTarget(f"host-{ONE}", 0, "SERVFAIL")]
    assert change(director, TEN, failed=failed) == {ONE: 10, TWO: 0, TEN: 10}
    assert director.list_problems() == ["dns-failed"]


def test_a_drain_and_a_weight_outlast_the_absence_of_their_server_and_do_not_revive_it():
    director = start("", ONE, TWO, TEN)
    director.toggle_drain(TWO)
    director.toggle_weight(TEN)
    assert change(director, ONE) == {ONE: 10, TWO: 0, TEN: 0}
    assert change(director, ONE, TWO, TEN) == {ONE: 10, TWO: 0, TEN: 3}


def test_a_removed_server_stays_while_the_others_are_drained():
    director = start("", ONE, TWO)
    director.toggle_drain(ONE)
    assert change(director, ONE) == {ONE: 0, TWO: 10}


def test_a_server_of_the_file_stays_whatever_dns_says():
    director = start("static", ONE, STATIC)
    assert change(director, ONE) == {ONE: 10, STATIC: 10}


@pytest.mark.parametrize("restarts", [False, True])
def test_a_pool_takes_the_place_of_real_servers_without_a_gap(restarts):
    director = start("static", edits=["pool"])
    director.publish(STATIC)
    director.edits = frozenset({"static", "other"})
    if restarts:
        director.start()
    else:
        director.edit("other")
    director.settle()
    assert (director.weights, director.seen) == ({STATIC: 10}, [])


@pytest.mark.parametrize("edit", ["name", "port"])
def test_an_edit_keeps_the_servers_while_dns_fails(edit):
    director = start("", ONE, TWO)
    director.response = Response(error="NXDOMAIN")
    director.edit(edit)
    director.settle()
    assert (director.list_serving(), director.list_problems()) == ([ONE, TWO], ["dns-failed"])


def test_a_server_outside_a_narrowed_network_drains_at_the_reload():
    director = start("", ONE, HUNDRED)
    director.edit("network")
    assert director.weights == {ONE: 10, HUNDRED: 0}


def test_a_removed_pool_leaves_no_server_and_no_list():
    director = start("static", ONE)
    director.edit("pool")
    director.settle()
    assert (director.weights, director.journal.read_text().strip()) == ({STATIC: 10}, "[]")


def test_after_a_reboot_without_dns_only_proven_servers_serve_at_once():
    director = start("", ONE)
    director.faults[TWO] = "fail"
    change(director, ONE, TWO)
    director.response = Response(error="timeout")
    director.reboot()
    assert director.weights == {ONE: 10}


def test_a_reboot_with_alpha_does_not_drop_the_servers_that_are_kept():
    director = start("alpha", ONE)
    director.faults[TWO] = "fail"
    change(director, TWO)
    director.reboot()
    director.settle()
    assert director.weights == {ONE: 10}


def test_a_first_start_without_dns_is_a_problem_and_ends_when_dns_works():
    director = DnsDirector(("sorry_server",))
    director.start()
    assert not director.checker.settled()
    director.settle()
    assert (director.weights, director.list_problems()) == ({SORRY: 1}, ["dns-no-servers"])
    assert change(director, ONE) == {ONE: 10}


def test_a_full_disk_is_a_problem_and_stops_no_change():
    director = start("", ONE)
    director.is_disk_read_only = True
    assert change(director, ONE, TWO) == {ONE: 10, TWO: 10}
    assert director.list_problems() == ["state-not-saved"]
    director.is_disk_read_only = False
    director.settle()
    assert (TWO in director.journal.read_text().strip(), director.list_problems()) == (True, [])


@pytest.mark.parametrize("junk", [None, "x", -1, float("inf"), [], {"x": 1}])
def test_no_damaged_value_of_the_stored_list_crashes_the_checker(junk):
    director = start("SRV", ONE)
    for damaged in replace_values(json.loads(director.journal.read_text().strip()), junk):
        director.journal.write_text(json.dumps(damaged))
        director.replace_process("checker")
        director.settle()
        assert director.list_serving() == [ONE]


def test_diff_shows_no_change_for_servers_that_serve_or_drain():
    director = start("sorry_server", ONE, TWO)
    change(director, ONE)
    running = table_diff.Running.of(table_diff.places(director.document))
    assert table_diff.changes(director.document, director.checker.table.ipvs.dump(), running) == []


def test_the_filter_of_a_switch_has_the_servers_that_serve_or_drain():
    director, filters = start("", ONE, TWO), []
    stored = StoredServers(director.find_process("parent").loop, filters.append)
    stored.configure(director.document)
    stored.open(director.disk)
    change(director, ONE, TEN)
    assert {address for address, _port in filters[-1].servers} == {ONE, TWO, TEN}
