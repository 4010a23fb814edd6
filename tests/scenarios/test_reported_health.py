# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a director tells the others when its checks do not show all: a refusing kernel, lost rules, an old lookup."""

import contextlib
import errno
import itertools

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import make_finding

from lvs_agent.checker_process import host_settings_io
from lvs_agent.checker_process.examiner import Examiner
from lvs_agent.dns_pool.records import Record, Response
from lvs_agent.peers.ability import Health

from .directors import files, kernel, servers
from .directors.cluster import Cluster
from .directors.files import R1, R2, R3, VIP
from .directors.processes import running
from .test_directors import SERVICES, write_pair

NAME = "web.example.com"
POOL = files.service(80, [], files.dns_pool(NAME, "interval 60"))


@pytest.fixture
def start(monkeypatch):
    """Return a function that starts a pair. A director's `reports` are the later changes of its first service."""
    publish = Examiner._publish

    def record(examiner, assessed, reach):
        health = next(iter(assessed.values()))
        if health is not next(iter(examiner._health.values()), None):
            vars(running.process.director).setdefault("reports", []).append(health)
        publish(examiner, assessed, reach)

    def start_pair(services):
        cluster = stack.enter_context(Cluster(*write_pair(services)))
        stack.callback(lambda: print("\n".join(cluster.log)))
        cluster.dns[NAME] = [R1]
        cluster.run(15)
        for director in cluster.directors:
            director.reports = []
        return cluster, *cluster.directors

    monkeypatch.setattr(Examiner, "_publish", record)
    with contextlib.ExitStack() as stack:
        yield start_pair


def test_a_refused_service_is_reported_steadily_while_others_change(start):
    cluster, d1, d2 = start(SERVICES + files.service(81, [R3]))
    d2.refuse_service(f"{VIP}:80")
    cluster.run(11)
    d1.lost_servers.add(R2)
    cluster.dead_servers.add(R3)
    for _second in range(20):
        cluster.run(1)
        assert d2.read_status()["checker"]["refused"]
        assert cluster.list_holders() == [d1]
    cluster.dead_servers.add(R1)
    cluster.run(5)
    cluster.dead_servers.clear()
    cluster.run(5)
    assert d2.reports == [Health.REFUSED]
    d2.refused_services.clear()
    cluster.run(11)
    assert d2.reports == [Health.REFUSED, Health.SERVES]


def test_a_refusal_ends_when_the_service_leaves_the_file(start):
    cluster, _d1, d2 = start(SERVICES)
    d2.refuse_service(f"{VIP}:25")
    cluster.run(11)
    d2.reload(write_pair(files.service(80, [R1]))[1])
    assert d2.read_status()["checker"]["refused"] == []


@pytest.mark.parametrize(("refused", "reports"), [([R1], []), ([R1, R2], [Health.REFUSED])])
def test_refused_servers_count_if_too_few_are_left(start, monkeypatch, refused, reports):
    cluster, _d1, d2 = start(files.service(80, [R1, R2]))
    accept = kernel.Ipvs._change

    def refuse(ipvs, change):
        return errno.ENOMEM if change.destination.address in refused else accept(ipvs, change)

    monkeypatch.setattr(kernel.Ipvs, "_change", refuse)
    d2.kernel.destinations[d2.find_service(f"{VIP}:80")].clear()
    cluster.run(25)
    assert d2.reports == reports


PORTS = files.own(f"ports 80 443\nports_address {VIP}\nports_protocol TCP")
RULES = {
    "lvs_snat": files.service(80, [R1], files.own("snat"), method="NAT"),
    "lvs_ports": files.service(80, [R1], "ip_family inet", PORTS).replace(f"{VIP} 80", "fwmark 5"),
}


@pytest.mark.parametrize("table", RULES)
def test_lost_rules_are_reported(start, table):
    cluster, d1, d2 = start(RULES[table])
    d1.lost_tables.update(RULES.keys() - {table})
    d2.lost_tables.add(table)
    cluster.run(20)
    d2.lost_tables.clear()
    cluster.run(7)
    assert d1.reports == []
    assert d2.reports == [Health.REFUSED, Health.SERVES]


@pytest.mark.parametrize("method", ["DR", "NAT"])
@pytest.mark.parametrize(("code", "broken"), [("conntrack", "DR"), ("answers-blocked", "NAT")])
def test_lost_settings_of_the_firewall_break_one_method(start, monkeypatch, method, code, broken):
    cluster, d1, _d2 = start(files.service(80, [R1], method=method))
    monkeypatch.setattr(host_settings_io, "list_lost_settings", lambda _document: [make_finding(code, "", "")])
    cluster.run(7)
    assert d1.reports == [Health.REFUSED] * (method == broken)


def test_nothing_is_refused_without_ip_vs(start):
    cluster, _d1, d2 = start(RULES["lvs_snat"])
    d2.remove_ipvs()
    cluster.run(11)
    d2.lost_tables.add("lvs_snat")
    cluster.run(11)
    assert d2.reports == []


def set_name_server(monkeypatch, seconds, list_addresses):
    asking = set()

    def look_up(lookups, query):
        def respond(_now):
            asking.remove(lookups)
            records = tuple(map(Record, list_addresses()))
            lookups._on_response(query, Response(records) if records else Response(error="timed out"))

        if lookups not in asking:
            asking.add(lookups)
            lookups._loop.wake(query, lookups._loop.now() + seconds, respond)

    monkeypatch.setattr(servers.Lookups, "start", look_up)


@pytest.mark.parametrize("seconds", [0.01, 0.9])
def test_a_new_server_that_the_backup_finds_first_moves_nothing(start, monkeypatch, seconds):
    cluster, d1, d2 = start(POOL)
    since = cluster.now
    for old, new in ((R1, R2), (R2, R3)):
        cluster.dead_servers.add(old)
        cluster.run(10)
        set_name_server(monkeypatch, seconds, lambda new=new: [new])
        d2.restart()
        cluster.run(35)
        assert d1.reports[-1] is Health.SERVES
    assert not cluster.list_arrivals(VIP, since)


@pytest.mark.parametrize(("seconds", "addresses", "doubts"), [(0.01, [R1], 0), (0.5, [R1], 1), (5, [], 1)])
def test_no_name_server_keeps_a_cut_off_master_undecided(start, monkeypatch, seconds, addresses, doubts):
    cluster, d1, d2 = start(POOL)
    set_name_server(monkeypatch, seconds, lambda: addresses)
    d1.lost_servers.add(R1)
    cluster.run_until(lambda: Health.DOWN in d1.reports)
    cluster.run_until(lambda: d2.holds(VIP), 2 + doubts)
    cluster.run(70)
    assert d1.reports == [Health.CHANGING, Health.DOWN] * (1 + doubts)


def test_nor_do_records_that_rotate(start, monkeypatch):
    cluster, d1, d2 = start(POOL)
    rotation = itertools.cycle([R2, R3])
    set_name_server(monkeypatch, 0.01, lambda: [R1, next(rotation)])
    d1.lost_servers.update([R1, R2, R3])
    cluster.run_until(lambda: d2.holds(VIP), 12)
    assert d1.reports == [Health.CHANGING, Health.DOWN] * 2
