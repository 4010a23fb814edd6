# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restart neither loses an operator's request nor brings an ended one back."""

import math

import pytest

from lvs_agent.control import events

from .directors import files
from .directors.cluster import Cluster
from .directors.files import R1, VIP
from .test_directors import write_pair


@pytest.fixture
def cluster():
    with Cluster(*write_pair()) as cluster:
        cluster.run(15)
        yield cluster
        print("\n".join(cluster.log))


REQUESTS = {"standby": (0, {"seconds": None}), "takeover": (1, {"seconds": 600})}


@pytest.mark.parametrize("command", REQUESTS)
def test_a_restart_waits_for_a_switch(cluster, command):
    number, fields = REQUESTS[command]
    director, d2 = cluster.directors[number], cluster.directors[1]
    d2.nft_seconds = 3
    responses = director.send_request(command, **fields)
    assert director.restart()["ok"]
    cluster.run(20)
    assert responses[0]["ok"]
    assert cluster.list_holders() == [d2]


@pytest.mark.parametrize("delay", [0, 0.1])
@pytest.mark.parametrize("command", [*REQUESTS, "end"])
def test_a_request_to_the_new_agent_holds(cluster, command, delay):
    number, fields = REQUESTS.get(command, (0, {}))
    director = cluster.directors[number]
    if command == "end":
        director.request("standby", names=["V"], seconds=None)
    before, control = cluster.list_holders(), director.control
    director.restart()
    cluster.run_until(lambda: director.control is not control, step=0.001)
    cluster.run(delay)
    response = director.request(command, **fields)
    cluster.run(20)
    assert response["ok"]
    assert cluster.list_holders() != before


def test_a_drain_survives(cluster):
    d1 = cluster.directors[0]
    responses = d1.send_request("drain", server=R1, floor=0)
    d1.restart()
    cluster.run(5)
    assert responses[0]["ok"]
    assert f"{VIP}:80" not in cluster.list_served()


def test_a_standby_survives_a_restart_before_its_instance_has_begun():
    texts = [files.global_defs([], "vrrp_startup_delay 5") + files.instance(priority) for priority in (200, 100)]
    with Cluster(*texts) as cluster:
        d1, d2 = cluster.directors
        cluster.run(15)
        assert d1.request("standby", names=["V"], seconds=None)["ok"]
        d1.cut_power()
        d1.start()
        cluster.run(2)
        assert d1.restart()["ok"]
        cluster.run(20)
        assert cluster.list_holders() == [d2]


@pytest.mark.parametrize("is_ended", [False, True])
def test_a_read_only_disk_undoes_no_request(cluster, is_ended):
    d1 = cluster.directors[0]
    d1.is_disk_read_only = not is_ended
    assert d1.request("standby", seconds=None)["ok"]
    d1.is_disk_read_only = True
    if is_ended:
        assert d1.request("end")["ok"]
    for _restart in range(2):
        d1.restart()
        cluster.run(10)
        assert d1.holds(VIP) is is_ended
        assert "state-not-saved" in d1.list_problems()
    d1.is_disk_read_only = False
    cluster.run(3)
    assert "state-not-saved" not in d1.list_problems()
    d1.cut_power()
    d1.start()
    cluster.run(15)
    assert d1.holds(VIP) is is_ended


def test_the_log_of_an_unlimited_standby(cluster):
    cluster.directors[1].request("standby", seconds=None)
    assert any(line.endswith("(V) standby without a time limit, as asked") for line in cluster.log)
    arguments = ("V", "standby", math.inf)
    assert events.UNLIMITED_REQUEST.journal_fields(arguments) == events.REQUEST.journal_fields(arguments)
