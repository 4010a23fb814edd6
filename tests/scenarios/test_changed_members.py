# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A reload adds and removes servers: check_first, drain_timeout and sticky_drain."""

import contextlib

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from lvs_agent.checker_process.removed_servers import QUIET_TIME
from lvs_agent.checks.outcome import Outcome

from . import linked_site
from .directors import files
from .directors.files import R1, R2, R3

TIMEOUT = 60
DRAIN, CHECK_FIRST = files.own(f"drain_timeout {TIMEOUT}"), files.own("check_first")
STICKY = "persistence_timeout 300"


class Site:
    """faults: the kind of failure by server. weighted: the servers that have ever had a weight in port 80."""

    def __init__(self, cluster, lines):
        self.cluster, self.master, self.faults, self.weighted = cluster, cluster.directors[0], {}, set()
        self._lines, self._first = lines, write_services([R1, R2], lines)
        self._texts = [director.text for director in cluster.directors]
        for director in cluster.directors:
            director.run_check = self._respond
        self.master.on_kernel_changed = lambda: self.weighted.update(key for key, one in self.read().items() if one)

    def _respond(self, check):
        kind = self.faults.get(check.endpoint.address)
        return 0.01, Outcome(False, "nonsense", kind=kind) if kind else Outcome(True, "")

    def write(self, servers, number=0):
        return self._texts[number].replace(self._first, write_services(servers, self._lines))

    def edit(self, *servers):
        for number, director in reversed(list(enumerate(self.cluster.directors))):
            assert director.reload(self.write(servers, number))["ok"]

    def read(self, port=80, number=0):
        pools = self.cluster.directors[number].kernel.destinations.items()
        return {one.address: one.weight for key, pool in pools if key.port == port for one in pool.values()}

    def connect(self, server):
        for director in self.cluster.directors:
            director.kernel.busy_servers.add(server)

    def list_removed(self, number=0):
        rows = self.cluster.directors[number].peek("checker").get("removed", ())
        return [(row["connections"], row["cut_by"]) for row in rows]


def write_services(servers, lines):
    return files.service(80, servers, "inhibit_on_failure", *lines) + files.service(25, [R1, R2], *lines)


@contextlib.contextmanager
def start(*lines, priorities=(200,), defs=""):
    with linked_site.start(
        rest=write_services([R1, R2], lines), priorities=priorities, link=None, defs=defs
    ) as cluster:
        yield Site(cluster, lines)


def test_a_removed_server_stays_until_its_connections_end_and_serves_its_other_service():
    with start(DRAIN) as site:
        site.connect(R2)
        site.edit(R1)
        site.cluster.run(TIMEOUT / 2)
        assert site.read() == {R1: 1, R2: 0}
        assert site.read(25) == {R1: 1, R2: 1}
        site.master.kernel.busy_servers.clear()
        site.cluster.run(1)
        assert site.read() == {R1: 1}
        assert not site.list_removed()
        assert not site.master.peek("checker")["drains"]


def test_an_idle_server_leaves_after_the_quiet_time():
    with start(DRAIN) as site:
        site.edit(R1)
        site.cluster.run(QUIET_TIME + 1)
        assert site.read() == {R1: 1}


@pytest.mark.parametrize("lines", [(), (DRAIN, "lvs_sched dh")], ids=["as in keepalived", "dh refuses its clients"])
def test_a_server_that_cannot_drain_leaves_at_once(lines):
    with start(*lines) as site:
        site.connect(R2)
        site.edit(R1)
        site.cluster.run(0.1)
        assert site.read() == {R1: 1}


def test_an_endless_connection_is_cut_at_the_bound_whatever_is_reloaded_and_only_the_master_says_so():
    with start(DRAIN, priorities=linked_site.PAIR) as site:
        site.connect(R2)
        site.edit(R1)
        site.cluster.run(TIMEOUT - 10)
        site.edit(R1, R3)
        site.cluster.run(5)
        assert site.list_removed() == [(1, "")]
        site.cluster.run(6)
        assert site.read() == site.read(number=1) == {R1: 1, R3: 1}
        assert site.list_removed() == [(1, "timeout")]
        assert not site.list_removed(1)


def test_the_backup_goes_on_after_a_failover():
    with start(DRAIN, priorities=linked_site.PAIR) as site:
        site.connect(R2)
        site.edit(R1)
        site.master.cut_power()
        site.cluster.run(TIMEOUT - 5)
        assert site.read(number=1) == {R1: 1, R2: 0}
        site.cluster.run(6)
        assert site.list_removed(1) == [(1, "timeout")]


def test_a_revert_returns_the_server_with_its_connections():
    with start(DRAIN, CHECK_FIRST) as site:
        site.connect(R2)
        site.edit(R1)
        site.cluster.run(5)
        site.edit(R1, R2)
        site.cluster.run(0.1)
        assert site.read() == {R1: 1, R2: 1}
        site.cluster.run(2 * TIMEOUT)
        assert site.read() == {R1: 1, R2: 1}
        assert not site.list_removed()


def test_the_drain_of_an_operator_outlasts_a_removal_and_its_revert():
    with start(DRAIN) as site:
        site.connect(R2)
        assert site.master.request("drain", server=R2)["ok"]
        site.edit(R1)
        site.edit(R1, R2)
        site.cluster.run(2 * TIMEOUT)
        assert site.read() == {R1: 1, R2: 0}


@pytest.mark.parametrize("event", [linked_site.kill_checker, linked_site.restart])
def test_a_new_process_goes_on(event):
    with start(DRAIN) as site:
        site.connect(R2)
        site.edit(R1)
        event(site.master)
        site.cluster.run(TIMEOUT / 2)
        assert site.read() == {R1: 1, R2: 0}
        site.cluster.run(TIMEOUT)
        assert site.read() == {R1: 1}


def test_an_upgrade_may_bring_the_keyword_and_the_removal_together():
    with start() as site:
        site.connect(R2)
        assert site.master.restart(site.write([R1]).replace("inhibit_on_failure", DRAIN))["ok"]
        site.cluster.run(TIMEOUT / 2)
        assert site.read() == {R1: 1, R2: 0}


@pytest.mark.parametrize(
    ("lines", "kind", "stays"),
    [
        ((), FailureKind.UNREACHABLE, False),
        ((), FailureKind.REFUSED, True),  # an application that shuts down closes its port first
        ((STICKY,), FailureKind.REFUSED, False),
    ],
)
@pytest.mark.parametrize("fails_first", [True, False])
def test_nobody_waits_for_a_dead_server(lines, kind, stays, fails_first):
    with start(DRAIN, *lines) as site:
        site.connect(R2)
        site.faults[R2] = kind
        site.cluster.run(10 * fails_first)
        site.edit(R1)
        site.cluster.run(1 if fails_first else 10)
        assert site.list_removed() == [(1, "" if stays else "failure")]
        assert (R2 in site.read()) is stays


@pytest.mark.parametrize("event", [id, linked_site.kill_checker])
def test_a_new_server_gets_clients_only_after_its_check(event):
    with start(CHECK_FIRST) as site:
        site.faults[R3] = FailureKind.REFUSED
        site.edit(R1, R2, R3)
        event(site.master)
        site.cluster.run(10)
        assert R3 not in site.weighted
        site.faults.clear()
        site.cluster.run(3)
        assert site.read()[R3] == 1


def test_a_new_server_is_checked_at_once_and_starts_slowly():
    with start(CHECK_FIRST, files.own("slow_start 60")) as site:
        site.edit(R1, R2, R3)
        site.cluster.run(0.1)
        assert 0 < site.read()[R3] < site.read()[R1] / 10


@pytest.mark.parametrize(
    ("lines", "servers"),
    [((), [R3]), (("quorum 2", "sorry_server 10.1.0.9 80"), [R1, R3])],
    ids=["the last servers are replaced", "the quorum needs it"],
)
def test_a_service_that_needs_the_new_server_does_not_wait_for_it(lines, servers):
    with start(CHECK_FIRST, DRAIN, *lines) as site:
        site.master.run_check = lambda _check: (0.9, Outcome(True, ""))
        site.edit(*servers)
        site.cluster.run(0.1)
        assert [server for server, weight in site.read().items() if weight] == servers


def test_with_sticky_drain_a_drained_server_stays_in_the_table_and_a_failed_one_leaves():
    with start(STICKY, defs=files.own("sticky_drain")) as site:
        assert site.master.request("drain", server=R2)["ok"]
        assert site.read() == {R1: 1, R2: 0}
        site.faults[R2] = FailureKind.REFUSED
        site.cluster.run(10)
        assert site.read() == {R1: 1}
