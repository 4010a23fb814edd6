# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`one_primary`: what counts as a promotion, by which a stale primary is told from a successor or half of a pair."""

import json
import shutil
from pathlib import Path

import pytest

from lvs_agent.checks.outcome import Outcome
from lvs_agent.failure_kind import FailureKind

from . import linked_site
from .directors import files
from .test_one_primary import (
    EXPIRED,
    FAILOVER_TIME,
    MYSQL,
    PRIMARY,
    SERVICE,
    SILENT,
    STANDBY,
    TIMEOUT,
    UNREACHABLE,
    start,
)

STARTING = Outcome(False, "the database system is starting up", kind=FailureKind.BAD_RESPONSE)
WITH_STANDBY_SIGN = SERVICE.replace("one_primary", "one_primary\n" + files.own("no_row_is_standby"))


@pytest.mark.parametrize("event", ["restart", "stop", "cut_power"])
@pytest.mark.parametrize("is_floating", [False, True])
def test_a_promotion_is_remembered_when_all_agents_start_again(is_floating, event):
    with start(is_floating=is_floating, db1=MYSQL) as databases:
        site = databases.site
        databases.responses = {1: UNREACHABLE, 2: MYSQL}
        databases.measure_until(2)
        site.run(5)
        site.directors[0].cut_power()
        shutil.rmtree(site.directors[0].disk)
        if event == "restart":
            linked_site.restart(site.directors[1])
        else:
            getattr(site.directors[1], event)()
            site.run(20)
            site.directors[1].start()
        site.run(30)
        databases.responses[1] = MYSQL
        site.directors[0].start()
        assert databases.watch(30) == {2}
        assert databases.list_severities() == {"critical"}
        databases.responses[2] = SILENT
        assert databases.watch(TIMEOUT - 2) == {2}


@pytest.mark.parametrize("first", [1, 2])
def test_a_pair_stays_one_when_both_servers_were_read_only_together(first):
    with start(is_floating=False, db1=MYSQL, db2=MYSQL) as databases:
        databases.responses = {1: STANDBY, 2: STANDBY}
        databases.site.run(10)
        for number in (first, 3 - first):
            databases.responses[number] = MYSQL
            databases.site.run(10)
        assert databases.find_receiver() == first
        assert "critical" not in databases.list_severities()


def test_a_former_pair_has_a_stale_primary_after_a_failover_to_its_replica():
    with start(is_floating=False, db1=MYSQL, db2=MYSQL) as databases:
        for responses in ({1: MYSQL, 2: STANDBY}, {1: UNREACHABLE, 2: MYSQL}, {1: MYSQL, 2: MYSQL}):
            databases.responses = responses
            databases.site.run(10)
        assert databases.list_severities() == {"critical"}


def test_a_damaged_record_of_promotions_is_reported_and_stops_no_client():
    with start(is_floating=False, db1=MYSQL, db2=MYSQL) as databases:
        databases.site.run(5)
        path = Path(databases.site.directors[0].disk, "pairs.json")
        path.write_text("[")
        databases.reboot(1)
        assert databases.watch(20) == {1}
        assert databases.list_problems() == {"state-damaged"}
        assert list(json.loads(path.read_text())["services"].values()) == [True]


@pytest.mark.parametrize("hiccup", [SILENT, EXPIRED], ids=["silence", "refused login"])
def test_the_crash_recovery_of_a_former_primary_is_no_promotion(hiccup):
    with start(is_floating=False, service=WITH_STANDBY_SIGN, db1=UNREACHABLE, db2=PRIMARY) as databases:
        for response in (STARTING, PRIMARY):
            databases.responses[1] = response
            assert databases.watch(10) == {2}
        databases.responses[2] = hiccup
        assert databases.watch(TIMEOUT - 2) == {2}


def test_a_replica_that_is_promoted_by_a_restart_follows_a_primary_that_stops_afterwards():
    with start(is_floating=False, service=WITH_STANDBY_SIGN) as databases:
        for response in (STARTING, PRIMARY):
            databases.responses[2] = response
            assert databases.watch(5) == {1}
        databases.responses[1] = UNREACHABLE
        assert databases.measure_until(2) < FAILOVER_TIME


@pytest.mark.parametrize("is_lasting", [False, True])
def test_a_restart_of_the_primary_is_a_hiccup_from_which_a_stale_one_does_not_profit(is_lasting):
    with start(is_floating=False, service=WITH_STANDBY_SIGN, db1=UNREACHABLE, db2=PRIMARY) as databases:
        databases.responses[1] = PRIMARY
        databases.site.run(10)
        for response in (STARTING, UNREACHABLE, STARTING):
            databases.responses[2] = response
            assert databases.watch(4) == {2}
        databases.responses[2] = STARTING if is_lasting else PRIMARY
        databases.site.run(5)
        assert databases.watch(10) == {1 if is_lasting else 2}


def test_a_replica_that_was_promoted_first_follows_a_primary_that_shuts_down():
    with start(is_floating=False, service=WITH_STANDBY_SIGN) as databases:
        databases.responses[2] = PRIMARY
        assert databases.watch(10) == {1}
        databases.responses[1] = STARTING
        assert databases.measure_until(2) < FAILOVER_TIME
