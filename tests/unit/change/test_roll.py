# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan of a rolling deploy. The cluster `a` has a1, a2 and all servers but r4, and `b` has b1 and r3."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.roll import Options, plan_roll
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

GROUPS = {"directors": ["a1", "a2", "b1"], "web": ["r1", "r2", "r3"], "all": ["a1", "a2", "b1", "r1", "r2", "r3", "r4"]}
INVENTORY = Inventory(GROUPS, lambda host: {"lvs_cluster_name": host[0], "lvs_address": f"2001:DB8::{host[1]}"})
VIP = "192.0.2.80"
CONFIGURED = {"b": {"directors": {"b1": {"services": [{"servers": [{"address": "2001:db8::3"}]}]}}}}
DEAD = {"lost": True}


def describe(servers, *, holds=(), engine="agent", routed=False, services=(), **states):
    rows = [{"name": f"[2001:db8::{n}]:tcp:80", "alive": True, **states.get(f"r{n}", {})} for n in servers]
    status = {"checker": {"services": [{"servers": rows}]}} if engine == "agent" else {}
    expected = {"routers": [{"addresses": [{"address": VIP}]}], "routed": routed, "services": services}
    return {"director": {"engine": engine, "holds": holds, "status": status}, "expected": expected}


def plan(servers="web", *, directors=None, numbers=None, **options):
    results = {"a1": describe("123", holds=[VIP]), "a2": describe("123"), "b1": describe("3"), **(directors or {})}
    options = {"hosts": GROUPS["all"], "numbers": {"maintain_batch": "1", **(numbers or {})}, **options}
    return plan_roll(INVENTORY, Options(servers=[] if servers is None else [servers], **options), results, CONFIGURED)


@pytest.mark.parametrize(
    ("arguments", "turns"),
    [
        ({}, "r1 a1 a2, r2 a1 a2, r3 a1 a2 b1"),
        ({"servers": None}, ""),
        ({"servers": "r2, r1,r2"}, "r2 a1 a2, r1 a1 a2"),
        ({"hosts": ["r2"]}, "r2 a1 a2"),
        ({"clusters": "b"}, "r3 a1 a2 b1"),
        ({"servers": ["r1", "r2"], "directors": {"a2": describe("12", r2={"drained": True})}}, "r2 a1 a2, r1 a1 a2"),
        ({"servers": ["r1", "r2"], "directors": {"a2": describe("12", r2={"alive": False})}}, "r2 a1 a2, r1 a1 a2"),
        ({"servers": "r1", "directors": {"a2": DEAD, "b1": DEAD}}, "r1 a1"),
        ({"servers": "r1", "directors": {"a1": DEAD}, "force": True}, "r1 a2"),
    ],
)
def test_the_order_and_the_directors(arguments, turns):
    planned = plan(**arguments)
    assert planned["refusal"] == ""
    assert ", ".join(" ".join([host, *planned["servers"][host]["directors"]]) for host in planned["order"]) == turns


@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        ({"servers": "wbe"}, "no group or host 'wbe'"),
        ({"servers": ""}, "no server is left"),
        ({"hosts": ["a1"]}, "no server is left"),
        ({"servers": None, "has_singular": True}, "write maintain_servers"),
        ({"servers": "r4"}, "r4 (2001:db8::4) is a real server of no director"),
        ({"clusters": "c"}, "no cluster 'c'"),
        ({"numbers": {"maintain_batch": 0}}, "maintain_batch: 0 is not valid"),
        ({"servers": None, "numbers": {"drain_timeout": "5m"}}, "drain_timeout: '5m' is not valid"),
        ({"directors": {"a1": DEAD}}, "r1 cannot be drained: the agent of a1 does not respond"),
        ({"directors": {"b1": DEAD}, "force": True}, "r3 cannot be drained: the agent of b1 does not respond"),
        ({"directors": {"a1": describe("1", holds=[VIP], routed=True), "a2": DEAD}}, "a2 does not respond"),
        ({"directors": {"a2": describe("1", engine="keepalived")}}, "a2 runs keepalived"),
    ],
)
def test_refusals(arguments, words):
    planned = plan(**arguments)
    assert words in planned["refusal"]
    assert planned["order"] == []


def serve(port, method="DR", protocol="TCP", ports=(), server="2001:db8::1"):
    return {"protocol": protocol, "port": port, "ports": ports, "servers": [{"address": server, "method": method}]}


@pytest.mark.parametrize(
    ("services", "ports"),
    [
        ([serve(443), serve(80, "TUN"), serve(53, protocol="UDP"), serve(25, server="2001:db8::2")], [80, 443]),
        ([serve(0, ports=[(80, 81), (443, 443)])], [80, 81, 443]),
        ([serve(443), serve(80, "NAT")], []),
        ([serve(443), serve(0, protocol="")], []),
        ([serve(443), {**serve(80, server=""), "dns_pool": {}}], []),
    ],
)
def test_a_server_counts_its_clients_only_if_it_can_tell_all_of_them(services, ports):
    assert plan("r1", directors={"a2": describe("1", services=services)})["servers"]["r1"]["ports"] == ports


def test_the_forecast_counts_each_connection_once():
    directors = {"a1": describe("123", holds=[VIP]), "a2": describe("123")}
    for result, active in zip(directors.values(), (7, 6)):
        result["director"]["connections"] = {f"TCP {VIP}:80 -> [2001:db8::1]:80": [active, 9]}
    assert plan("r1", directors=directors, numbers={"drain_timeout": "30"})["forecast"][1:] == [
        "  r1 will be drained; its 7 open connections may finish for 30 s, and your tasks may cut the rest"
    ]
