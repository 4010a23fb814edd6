# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`one_primary`, with the same events for a balanced service and for a floating IP: who gets the writes?

Long because it also has the site, which test_stale_primary.py shares.
"""

import contextlib
import re

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from lvs_agent.checks.outcome import NO_ROW, Outcome

from . import linked_site
from .directors import files
from .directors.files import R1, R2

PRIMARY, EQUAL, STANDBY = Outcome(True, "a row"), Outcome(True, "a row", is_equal=True), NO_ROW
SILENT = Outcome(False, "silence", kind=FailureKind.SILENT)
EXPIRED = Outcome(False, "login refused", kind=FailureKind.NOT_ASKED)
UNREACHABLE = Outcome(False, "no connection", kind=FailureKind.UNREACHABLE)
READ_ONLY = Outcome(True, "a row", is_read_only=True)
TIMEOUT = 15
FAILOVER_TIME = 3
"""Seconds for two checks and a move."""
_CHECK = files.own("PGSQL_CHECK {\nlogin lvs\nrequest q\nconnect_port 5432\n}")
_SERVERS = [
    files.block(f"real_server {server} 5432", f"weight {weight}", _CHECK) for server, weight in ((R1, 100), (R2, 99))
]
_SETTINGS = "protocol TCP\nlvs_sched fo\nlvs_method DR\nalpha\ndelay_loop 1\ndelay_before_retry 1\nwarmup 0"
SERVICE = files.block(f"virtual_server {files.VIP} 5432", _SETTINGS, files.own("one_primary"), *_SERVERS)
WITH_PATRONI = SERVICE.replace(_CHECK, "HTTP_GET {\nconnect_port 8008\nurl {\npath /primary\n}\n}")
TRACKED = files.own(
    files.block("vrrp_track_check db", "interval 0.25\nfall 2\none_primary", _CHECK.replace("@lvs_agent ", ""))
)


class Databases:
    """`responses` is by number: 1 is the first in the file, or the database on the host with the highest priority."""

    def __init__(self, site, *, is_floating):
        self.site, self.is_floating, self.responses = site, is_floating, {1: PRIMARY, 2: STANDBY}
        self.durations, self.attempts = {1: 0.01, 2: 0.01}, 0
        for number, director in enumerate(site.directors, 1):
            director.run_check = lambda check, own=number: self._respond(own, check)

    def _respond(self, own, check):
        number = own if self.is_floating else (R1, R2).index(check.endpoint.address) + 1
        self.attempts += 1
        return self.durations[number], self.responses[number]

    def find_receiver(self):
        """The number of the database that gets new clients, or None."""
        holder = self.site.find_receiver()
        if holder is None or self.is_floating:
            return holder and self.site.directors.index(holder) + 1
        weighted = [one for table in holder.kernel.destinations.values() for one in table.values() if one.weight]
        return (R1, R2).index(max(weighted, key=lambda one: one.weight).address) + 1 if weighted else None

    def list_table(self):
        """The servers that may have connections."""
        (table,) = self.site.find_receiver().kernel.destinations.values()
        return [server.address for server in table.values()]

    def watch(self, seconds):
        """Return all receivers within this time."""
        receivers = set()
        for _step in range(round(seconds * 10)):
            self.site.run(0.1)
            receivers.add(self.find_receiver())
        return receivers

    def measure_until(self, receiver):
        began = self.site.now
        self.site.run_until(lambda: self.find_receiver() == receiver, step=0.1)
        return self.site.now - began

    def list_problems(self):
        return {code for director in self.site.directors for code in director.list_problems()}

    def list_severities(self):
        """Those of `two-primaries`."""
        rows = (row for director in self.site.directors for row in director.read_status()["problems"])
        return {row["severity"] for row in rows if row["code"] == "two-primaries"}

    def reboot(self, number):
        director = self.site.directors[number - 1]
        director.cut_power()
        self.site.run(10)
        director.start()


@contextlib.contextmanager
def start(*, is_floating, durations=(), service=SERVICE, keyword="", is_started=True, count=2, **responses):
    """keyword: stands beside one_primary. count: of the directors."""
    lines = ("nopreempt", files.own(files.block("track_check", "db"))) if is_floating else ()
    texts = [
        files.global_defs(sorted({*range(1, count + 1)} - {number}), syncs=not is_floating)
        + (TRACKED if is_floating else service).replace("one_primary", f"one_primary\n{keyword and files.own(keyword)}")
        + files.instance(priority, *lines)
        for number, priority in enumerate(linked_site.PAIR if count == 2 else linked_site.THREE, 1)
    ]
    with linked_site.Site(*texts, seed=1, started=False) as site:
        databases = Databases(site, is_floating=is_floating)
        databases.responses.update({int(name[-1]): outcome for name, outcome in responses.items()})
        databases.durations.update(durations)
        for director in site.directors if is_started else ():
            director.start()
            site.run(6)
        yield databases


@pytest.fixture(params=["service", "floating IP"])
def databases(request):
    with start(is_floating=request.param != "service") as databases:
        assert databases.find_receiver() == 1
        yield databases


def fail_over(databases):
    databases.responses = {1: SILENT, 2: PRIMARY}
    assert databases.measure_until(2) < FAILOVER_TIME


def test_a_healthy_replica_raises_no_alarm(databases):
    assert databases.list_problems() == set()


def test_a_hiccup_moves_nobody(databases):
    databases.responses[1] = SILENT
    assert databases.watch(TIMEOUT - 2) == {1}
    databases.responses[1] = PRIMARY
    assert databases.watch(TIMEOUT) == {1}
    assert databases.list_problems() == set()


def test_a_lasting_silence_ends_its_service(databases):
    databases.responses[1] = UNREACHABLE
    assert databases.measure_until(None) == pytest.approx(TIMEOUT, abs=1.5)


def test_a_database_that_is_too_slow_for_its_check_keeps_its_clients_until_it_has_a_successor():
    with start(is_floating=False) as databases:
        databases.responses[1] = SILENT
        assert databases.watch(3 * TIMEOUT) == {1}
        assert "all-servers-down" in databases.list_problems()
        databases.responses[2] = PRIMARY
        assert databases.measure_until(2) < FAILOVER_TIME


def test_a_primary_that_denies_its_role_loses_its_clients_although_no_other_has_it(databases):
    databases.responses[1] = STANDBY
    assert databases.measure_until(None) < FAILOVER_TIME


@pytest.mark.parametrize("delay", [0, 2, 3.5, 5, 7, 9, 12])
@pytest.mark.parametrize("response", [SILENT, EXPIRED, STANDBY], ids=lambda outcome: outcome.text)
def test_a_promoted_replica_gets_the_clients_at_once(databases, response, delay):
    databases.responses[1] = response
    databases.site.run(delay)
    databases.responses[2] = PRIMARY
    assert databases.measure_until(2) < FAILOVER_TIME
    assert databases.watch(TIMEOUT) == {2}


def test_a_refused_login_changes_nothing_and_warns(databases):
    databases.responses = {1: EXPIRED, 2: EXPIRED}
    assert databases.watch(3 * TIMEOUT) == {1}
    assert "role-unchecked" in databases.list_problems()


@pytest.mark.parametrize("event", [linked_site.restart, lambda director: director.reload()], ids=["restart", "reload"])
def test_a_primary_that_cannot_be_asked_outlasts_the_processes(databases, event):
    fail_over(databases)
    databases.responses = {1: EXPIRED, 2: EXPIRED}
    databases.site.run(5)
    for director in databases.site.directors:
        event(director)
    assert databases.watch(2 * TIMEOUT) == {2}


def test_a_stale_primary_gets_no_clients_and_is_critical_even_in_a_hiccup(databases):
    fail_over(databases)
    databases.responses[1] = PRIMARY
    assert databases.watch(20) == {2}
    assert "two-primaries" in databases.list_problems()
    databases.responses[2] = SILENT
    assert databases.watch(TIMEOUT - 2) == {2}
    databases.responses = {1: STANDBY, 2: PRIMARY}
    assert databases.watch(10) == {2}
    assert databases.list_problems() == set()


def test_the_second_primary_follows_when_the_first_steps_down(databases):
    databases.responses[2] = PRIMARY
    assert databases.watch(20) == {1}
    databases.responses[1] = STANDBY
    assert databases.measure_until(2) < FAILOVER_TIME


@pytest.mark.parametrize("is_floating", [False, True])
def test_a_cluster_of_equals_raises_no_alarm_and_fails_over_at_once(is_floating):
    with start(is_floating=is_floating, db1=EQUAL, db2=EQUAL) as databases:
        assert databases.watch(20) == {1}
        assert databases.list_problems() == set()
        databases.responses[1] = SILENT
        assert databases.measure_until(2) < FAILOVER_TIME
        databases.responses[1] = EQUAL
        assert databases.watch(20) == {2}
        assert databases.list_problems() == set()
        assert is_floating or databases.list_table() == [R2]


@pytest.mark.parametrize("is_floating", [False, True])
def test_a_donor_gives_way_to_a_node_that_commits_and_serves_if_it_is_the_only_one(is_floating):
    donor = EQUAL._replace(is_read_only=True)
    with start(is_floating=is_floating, db1=EQUAL, db2=EQUAL) as databases:
        databases.site.run(5)
        databases.responses[1] = donor
        assert databases.measure_until(2) < FAILOVER_TIME
        databases.responses[1] = EQUAL
        assert databases.watch(10) == {2}
        databases.responses = {1: UNREACHABLE, 2: donor}
        assert databases.watch(20) == {2}


@pytest.mark.parametrize("second", [STANDBY, READ_ONLY], ids=["replica", "read-only too"])
@pytest.mark.parametrize("is_floating", [False, True])
def test_a_read_only_primary_serves_while_no_server_accepts_writes(is_floating, second):
    with start(is_floating=is_floating, db1=READ_ONLY, db2=second) as databases:
        assert databases.watch(30) == {1}
        assert databases.list_problems() == set()
        databases.responses = {1: STANDBY, 2: READ_ONLY}
        assert databases.measure_until(2) < FAILOVER_TIME


def test_read_only_servers_replace_each_other_at_once():
    with start(is_floating=False, db1=READ_ONLY, db2=READ_ONLY) as databases:
        databases.responses[1] = UNREACHABLE
        assert databases.measure_until(2) < FAILOVER_TIME


@pytest.mark.parametrize("overlap", [0, 10])
def test_a_read_only_former_primary_gives_way_and_does_not_profit_from_a_hiccup(databases, overlap):
    databases.responses[2] = PRIMARY
    databases.site.run(overlap)
    databases.responses[1] = READ_ONLY
    assert databases.measure_until(2) < FAILOVER_TIME
    assert databases.watch(20) == {2}
    assert databases.list_problems() == set()
    databases.responses[2] = SILENT
    assert databases.watch(TIMEOUT - 2) == {2}


def test_a_host_that_has_lost_the_vip_is_not_trusted_again():
    with start(is_floating=True) as databases:
        databases.responses = {1: EXPIRED, 2: PRIMARY}
        databases.measure_until(2)
        databases.site.run(2)
        databases.site.directors[1].cut_power()
        assert databases.watch(20) == {None}


@pytest.mark.parametrize("responses", [{1: PRIMARY, 2: PRIMARY}, {1: EXPIRED, 2: EXPIRED}], ids=["stale", "expired"])
def test_a_director_that_reboots_learns_the_primary_from_the_other(responses):
    with start(is_floating=False) as databases:
        fail_over(databases)
        databases.responses = responses
        databases.site.run(10)
        first = databases.site.directors[0]
        first.cut_power()
        databases.site.run(10)
        first.start()
        assert databases.watch(30) == {2}
        assert databases.site.find_receiver() is first


def test_of_two_primaries_at_the_start_the_first_in_the_file_wins_and_not_the_fastest():
    with start(is_floating=False, durations={1: 0.5}, db2=PRIMARY) as databases:
        assert databases.watch(5) == {1}


def test_a_first_server_that_hangs_at_the_start_does_not_hold_up_the_primary():
    with start(is_floating=False, durations={1: 60}, db1=SILENT, db2=PRIMARY) as databases:
        assert databases.measure_until(2) < FAILOVER_TIME


def test_an_operator_chooses_between_two_primaries_on_the_master():
    with start(is_floating=False, db2=PRIMARY) as databases:
        master, backup = databases.site.directors
        assert "master" in backup.request("elect", server=R2)["error"]
        assert "no virtual_server" in master.request("elect", server="10.9.9.9")["error"]
        assert master.request("elect", server=R2)["ok"]
        assert databases.measure_until(2) < 1
        master.cut_power()
        assert 1 not in databases.watch(10)
        assert databases.find_receiver() == 2


@pytest.mark.parametrize("phase", [0, 0.3, 0.6])
@pytest.mark.parametrize(
    "steps",
    [("demote", 1.5, "promote"), ("promote", 1.5, "demote"), ("promote", 10, "demote")],
    ids=lambda steps: " ".join(map(str, steps)),
)
def test_after_the_first_step_of_a_switchover_the_second_is_followed_at_once(phase, steps):
    with start(is_floating=False) as databases:
        for former, promoted in ((1, 2), (2, 1)):
            changes = {"demote": {former: STANDBY}, "promote": {promoted: PRIMARY}}
            databases.responses.update(changes[steps[0]])
            databases.site.run(steps[1] + phase)
            databases.responses.update(changes[steps[2]])
            assert databases.measure_until(promoted) < 0.35
            assert databases.watch(5) == {promoted}


@pytest.mark.parametrize("phase", [0, 0.3, 0.6])
def test_the_first_server_does_not_wait_for_the_timeout_of_a_primary_without_power(phase):
    with start(is_floating=False, db1=STANDBY, db2=PRIMARY) as databases:
        databases.site.run(phase)
        databases.responses, databases.durations[2] = {1: PRIMARY, 2: UNREACHABLE}, 3
        assert databases.measure_until(1) < 1.4


@pytest.mark.parametrize(("service", "seconds"), [(SERVICE, 2.3), (WITH_PATRONI, 2.5)], ids=["SQL", "Patroni"])
def test_a_promoted_replica_does_not_wait_for_the_timeout_of_a_primary_that_hangs(service, seconds):
    with start(is_floating=False, service=service) as databases:
        databases.responses, databases.durations[1] = {1: SILENT, 2: PRIMARY}, 5
        assert databases.measure_until(2) < seconds
        assert databases.list_table() == [R2]  # so the open connections are reset
        for _second in range(12):  # the former primary still has a retry, but is no second primary
            databases.site.run(1)
            assert databases.list_severities() == set()


@pytest.mark.parametrize("service", [SERVICE, WITH_PATRONI], ids=["SQL", "Patroni"])
def test_a_primary_that_is_only_slow_keeps_its_clients_beside_a_promoted_replica(service):
    with start(is_floating=False, service=service) as databases:
        databases.responses[2], databases.durations[1] = PRIMARY, 0.8
        assert databases.watch(10) == {1}
        databases.durations[1] = 4
        assert databases.watch(10) == {1}


def test_patroni_gets_a_second_to_finish_the_promotion_that_it_has_announced():
    with start(is_floating=False, service=WITH_PATRONI) as databases:
        databases.responses[1] = STANDBY
        databases.site.run(5)
        databases.responses[2] = PRIMARY
        assert 1 <= databases.measure_until(2) < 1.4


def test_the_checks_return_to_their_usual_rate():
    with start(is_floating=False) as databases:
        databases.responses[1] = STANDBY
        databases.site.run(35)
        databases.attempts = 0
        databases.site.run(10)
        assert databases.attempts <= 10 * len(databases.responses) * len(databases.site.directors)


def test_a_late_demotion_moves_a_floating_ip_as_fast_as_an_early_one():
    times = []
    for delay in (2, 10):
        with start(is_floating=True) as databases:
            databases.responses[2] = PRIMARY
            databases.site.run(delay)
            databases.responses[1] = STANDBY
            times.append(databases.measure_until(2))
    assert times[1] == pytest.approx(times[0], abs=0.15)


def test_one_failed_attempt_does_not_help_a_second_primary():
    with start(is_floating=False) as databases:
        databases.responses[2] = PRIMARY
        databases.site.run(10)
        databases.responses[1] = SILENT
        assert databases.watch(1) == {1}
        databases.responses[1] = PRIMARY
        assert databases.watch(5) == {1}


def test_a_host_that_is_promoted_after_the_master_has_resigned_waits_only_for_its_skew_time():
    with start(is_floating=True) as databases:
        databases.responses[1] = STANDBY
        databases.measure_until(None)
        databases.site.run(2)
        databases.responses[2] = PRIMARY
        assert databases.measure_until(2) < 0.25 + (256 - linked_site.PAIR[1]) / 256 + 0.1


@pytest.mark.parametrize("event", ["reload", "restart"])
def test_a_new_vip_keeps_the_election(databases, event):
    fail_over(databases)
    databases.responses[1] = PRIMARY
    databases.site.run(10)
    for director in databases.site.directors:
        text = director.text.replace(f"{files.VIP} 5432", f"{files.VIP} 6432")
        if databases.is_floating:  # the short form derives the name and the VRID from the VIP
            text = re.sub(r"virtual_router_id \d+", "virtual_router_id 99", text.replace("instance V", "instance W"))
        getattr(director, event)(text)
    assert 1 not in databases.watch(20)
    assert databases.find_receiver() == 2
