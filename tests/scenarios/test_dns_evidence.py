# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What one DNS response proves, and what happens to the clients of a server that DNS has dropped."""

from __future__ import annotations

import contextlib

import pytest

from lvs_agent.dns_pool.records import Record, Response

from .directors import files
from .directors.cluster import Cluster
from .directors.files import R1, R2, R3
from .pools.drain_properties import read_weights

NAME = "web.example"


@pytest.fixture
def start():
    def start_director(listed, *pool_lines, line="", protocol="TCP"):
        text = files.service(80, (), line, files.dns_pool(NAME, "interval 1", *pool_lines))
        cluster = stack.enter_context(Cluster(text.replace("protocol TCP", f"protocol {protocol}")))
        (director,) = cluster.directors
        publish(director, listed, 5)
        director.kernel.busy_servers |= {R1, R2}
        return director

    with contextlib.ExitStack() as stack:
        yield start_director


def publish(director, listed, seconds):
    director.cluster.dns[NAME] = listed
    director.cluster.run(seconds)
    return read_weights(director)


def list_serving(weights):
    return sorted(server for server, weight in weights.items() if weight)


def let_responses_differ(director):
    publish(director, [R1], 1)
    publish(director, [R1, R2], 5)


@pytest.mark.parametrize(("line", "seconds"), [("", 30), ("hold_time 8", 8)])
def test_a_record_is_gone_after_the_hold_time_in_which_dns_worked(start, line, seconds):
    director = start([R1, R2], line)
    let_responses_differ(director)
    publish(director, [R1], 2)
    publish(director, Response(error="timeout"), seconds)
    assert publish(director, [R1], seconds - 4) == {R1: 1, R2: 1}
    assert publish(director, [R1], 5) == {R1: 1, R2: 0}


@pytest.mark.parametrize("count", [8, 1])
def test_partial_responses_drain_nobody_once_they_are_known(start, count):
    servers = [f"10.1.0.{number}" for number in range(11, 23)]
    director = start(servers)
    for _lookup in range(80):
        publish(director, director.random.sample(servers, count), 1)
    director.restart()
    for _lookup in range(80):
        assert publish(director, director.random.sample(servers, count), 1) == dict.fromkeys(servers, 1)
    assert director.list_problems() == []


def test_a_response_without_the_primary_servers_promotes_no_backup(start):
    records = Record(R1, 0, 1, 80, "one"), Record(R2, 1, 1, 80, "two")
    director = start(Response(records), "type SRV", "hold_time 30")
    assert publish(director, Response(records[1:]), 10) == {R1: 1}
    assert publish(director, Response(records[1:]), 25) == {R1: 0, R2: 1}


def test_partial_responses_are_not_inferred_from_restarts(start):
    director = start([R1, R2])
    for _restart in range(3):
        director.cluster.dead_servers = {R2}
        publish(director, [R1], 6)
        director.cluster.dead_servers = set()
        publish(director, [R1, R2], 6)
    director.kernel.busy_servers.add(R2)
    assert publish(director, [R1], 2) == {R1: 1, R2: 0}


def test_held_servers_leave_room_for_new_ones(start):
    assert publish(start([R1, R2], "max_servers 2", "hold_time 30"), [R1, R3], 5) == {R1: 1, R2: 0, R3: 1}


@pytest.mark.parametrize("hold", ["", "hold_time 30"])
@pytest.mark.parametrize(
    ("protocol", "line", "fault", "weights"),
    [
        ("UDP", "", "refuses", {R1: 1}),
        ("UDP", "inhibit_on_failure", "silent", {R1: 1}),
        ("TCP", "", "silent", {R1: 1}),
        ("TCP", "persistence_timeout 60", "refuses", {R1: 1}),
        ("TCP", "", "refuses", {R1: 1, R2: 0}),
        ("TCP", files.own("floor 100%"), "refuses", {R1: 1, R2: 0}),
    ],
)
def test_a_dropped_server_loses_its_clients_unless_it_can_finish_them(start, hold, protocol, line, fault, weights):
    director = start([R1, R2], hold, line=line, protocol=protocol)
    publish(director, [R1], 3)
    (director.lost_servers if fault == "silent" else director.cluster.dead_servers).add(R2)
    for _step in range(80):
        assert publish(director, [R1], 0.1).keys() >= weights.keys()
    assert read_weights(director) == weights


@pytest.mark.parametrize("step", [400, -400])
def test_a_step_of_the_clock_does_not_change_a_drain(start, step):
    director = start([R1, R2], "hold_time 0", "drain_timeout 20")
    publish(director, [R1], 3)
    director.epoch += step
    publish(director, [R1], 3)
    director.restart()
    assert publish(director, [R1], 10) == {R1: 1, R2: 0}
    assert publish(director, [R1], 8) == {R1: 1}


def test_a_missing_server_that_dies_loses_its_flows_although_dns_has_died_too(start):
    director = start([R1, R2], "hold_time 30", protocol="UDP")
    publish(director, [R1], 3)
    director.lost_servers.add(R2)
    assert publish(director, Response(error="timeout"), 8) == {R1: 1}


BLUE, GREEN = [R1, R2, R3], ["10.1.0.21", "10.1.0.22", "10.1.0.23"]


DEPLOYS = {
    "one server": ([R1, R2], BLUE),
    "switch back": (GREEN, BLUE),
    "overlap": (GREEN, BLUE + GREEN, BLUE),
    "rolling": ([R1, R2], BLUE, [R1, R3], BLUE, [R2, R3], BLUE),
    "rolling without a pause": ([R1, R2], [R1, R3], [R2, R3], BLUE),
}


@pytest.mark.parametrize("name", DEPLOYS)
def test_no_server_is_held_in_repeated_deploys(start, name):
    director = start(BLUE)
    for listed in DEPLOYS[name] * 4:
        assert list_serving(publish(director, listed, 6)) == listed


@pytest.mark.parametrize("lookups", [1, 2])
def test_name_servers_that_differ_drain_nobody_once_that_is_known(start, lookups):
    director = start([R1, R2])
    for listed in ([R1], [R1, R2]) * 2:
        publish(director, listed, lookups)
    for listed in ([R1], [R1, R2]) * 5:
        assert publish(director, listed, lookups) == {R1: 1, R2: 1}


def test_partial_responses_are_recognised_behind_a_cache(start):
    director = start(BLUE)
    for listed in ([R1, R2], [R2, R3], [R1, R3]) * 3:
        publish(director, listed, 10)
    assert list_serving(publish(director, [R1, R2], 40)) == BLUE


def test_a_difference_is_forgotten(start):
    director = start([R1, R2])
    let_responses_differ(director)
    publish(director, [R1, R2], 600)
    assert publish(director, [R1], 2) == {R1: 1, R2: 0}


def test_the_floor_does_not_keep_a_dead_server_for_the_long_hold_time(start):
    director = start(BLUE, line=files.own("floor 100%"))
    for listed in ([R1, R2], [R2, R3], [R1, R3]) * 3:
        publish(director, listed, 2)
    director.lost_servers.add(R3)
    assert publish(director, [R1, R2], 36) == {R1: 1, R2: 1}
