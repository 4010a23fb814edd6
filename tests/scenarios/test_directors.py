# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whole simulated directors do what real ones do."""

import signal

import pytest

from .directors import files
from .directors.cluster import Cluster
from .directors.files import GATEWAY, R1, R2, R3, VIP

WEB, MAIL = f"{VIP}:80", f"{VIP}:25"
SERVICES = files.service(80, [R1]) + files.service(25, [R2])


def write_pair(rest=SERVICES, *lines):
    return [
        files.global_defs([other]) + rest + files.instance(priority, *lines) for other, priority in ((2, 200), (1, 100))
    ]


@pytest.fixture
def cluster():
    with Cluster(*write_pair()) as cluster:
        cluster.run(15)
        yield cluster
        print("\n".join(cluster.log))


def test_the_preferred_director_serves(cluster):
    d1, d2 = cluster.directors
    assert cluster.list_holders() == [d1]
    assert cluster.list_served() == [MAIL, WEB]
    assert d1.list_problems() == []
    assert d2.list_problems() == []


def test_a_failback_after_a_power_cut_has_the_filter_and_the_connections(cluster):
    d1, d2 = cluster.directors
    d1.cut_power()
    assert 2.6 < cluster.run_until(lambda: d2.holds(VIP)) < 3.7
    connections = cluster.open_connections(5)
    cluster.run(3)
    d1.start()
    cluster.run_until(lambda: d1.holds(VIP), 15)
    assert cluster.arrivals[-1].has_filter
    assert d1.kernel.connections == connections


def test_a_stop_hands_over_and_leaves_nothing(cluster):
    d1, d2 = cluster.directors
    d1.stop()
    cluster.run_until(lambda: not d1.is_running or not cluster.is_served(WEB), 5)
    assert cluster.list_holders() == [d2]
    assert d1.kernel.services == {}


@pytest.mark.parametrize("number", [signal.SIGKILL, signal.SIGSTOP])
@pytest.mark.parametrize("name", ["vrrp", "checker", "peers"])
def test_a_dead_or_stuck_child_is_replaced_without_a_move(cluster, name, number):
    d1 = cluster.directors[0]
    d1.kill(name, number)
    cluster.run(8)
    assert d1.read_status()["processes"][name]["deaths"] == 1
    assert cluster.list_arrivals(since=15) == []


def test_a_restart_applies_the_file_without_a_move(cluster):
    d1 = cluster.directors[0]
    before = d1.find_process("vrrp")
    assert d1.restart(d1.text + files.service(81, [R3]))["ok"]
    cluster.run(8)
    assert not before.is_alive
    assert cluster.is_served(f"{VIP}:81")
    assert cluster.list_arrivals(since=15) == []


def test_a_standby_and_a_drain_outlast_a_power_cut(cluster):
    d1, d2 = cluster.directors
    assert d1.request("standby", seconds=None)["ok"]
    assert d2.request("drain", server=R2, floor=0)["ok"]
    for director in (d1, d2):
        director.cut_power()
        director.start()
    cluster.run(15)
    assert cluster.list_holders() == [d2]
    assert cluster.list_served() == [WEB]


def test_a_lost_path_moves_the_vip_only_with_the_link(cluster):
    d1, d2 = cluster.directors
    cluster.cut_link(d1, d2)
    d1.lost_servers.add(R2)
    cluster.run(15)
    assert cluster.list_served() == [WEB]
    cluster.restore_links()
    cluster.run_until(lambda: cluster.is_served(MAIL), 15)


def test_a_refused_service_is_reported(cluster):
    d2 = cluster.directors[1]
    d2.refuse_service(WEB)
    cluster.run(11)
    assert d2.read_status()["checker"]["refused"]


def test_nat_needs_the_gateway_on_the_same_director():
    rest = files.script("app") + files.service(80, [R1], method="NAT")
    track = files.block("track_script", "app")
    texts = [rest + files.instance(n, track) + files.instance(n, name="GW", address=GATEWAY) for n in (200, 100)]
    with Cluster(*texts) as cluster:
        d1, d2 = cluster.directors
        cluster.gateways[R1] = GATEWAY
        cluster.run_until(lambda: cluster.is_served(WEB), 10)
        d1.failing_scripts.add("app")
        cluster.run_until(lambda: d2.holds(VIP), 5)
        assert not cluster.is_served(WEB)


def test_a_tracked_quorum_follows_dns():
    check = files.own(files.block("vrrp_track_check pool", f"quorum_of {VIP} 80"))
    rest = check + files.service(80, [], files.dns_pool("web.example"))
    with Cluster(*write_pair(rest, files.own(files.block("track_check", "pool")))) as cluster:
        cluster.run(10)
        assert cluster.list_holders() == []
        cluster.dns["web.example"] = [R1]
        cluster.run_until(lambda: cluster.is_served(WEB), 60)


def test_a_run_is_repeatable():
    adverts = []
    for _run in range(2):
        with Cluster(*write_pair(), seed=3) as cluster:
            cluster.loss = 0.3
            cluster.run(20)
            adverts.append(repr(cluster.adverts))
    assert adverts[0] == adverts[1]


def list_silences(cluster):
    return [line for line in cluster.log if " does not respond" in line or line.endswith(" has stopped")]


def test_a_director_logs_each_silence_of_its_peer_once(cluster):
    _d1, d2 = cluster.directors
    assert list_silences(cluster) == []
    for count in (1, 2):
        d2.cut_power()
        cluster.run(30)
        assert len(list_silences(cluster)) == count
        assert "d1 peers: 192.0.2.2 does not respond" in list_silences(cluster)[-1]
        d2.start()
        cluster.run(15)


def test_a_director_logs_a_planned_stop_of_its_peer_as_such(cluster):
    _d1, d2 = cluster.directors
    d2.stop()
    cluster.run(30)
    (line,) = list_silences(cluster)
    assert line.endswith("d1 peers: 192.0.2.2 has stopped")
