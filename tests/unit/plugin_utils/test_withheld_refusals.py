# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who withholds the refusals of a port while its application restarts: the server, the director, or nobody."""

from __future__ import annotations

import re

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.host.real_server_firewall import HostRules
from ansible_collections.lvs.cluster.plugins.module_utils.host.settings import Kind
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check

from lvs_agent.plan import refusals

from .inventories import inventory

WEB = {"type": "http", "real_servers": "real_servers"}
ON_VIP = [{"address": "192.0.2.80", "port": "80"}]
BEHIND = "ip saddr { 192.0.2.11, 192.0.2.12 }"
REMOVES = {"address": "192.0.2.80", "port": 81, "protocol": "TCP", "real_servers": ["r1"], "TCP_CHECK": {}}
ON_PATH = {"type": "tcp", "port": 80, "TCP_CHECK": {"data_path": True}}


def serve(**keywords):
    return {"services": [{**WEB, **keywords}]}


def list_on_vip(*ports):
    return [f"ip saddr {{ 192.0.2.80 }} tcp sport {port}" for port in ports]


CASES = {
    "DR": (serve(), ON_VIP, [], []),
    "TUN": (serve(lvs_method="TUN"), ON_VIP, [], []),
    "a range": (serve(ports=["80-90"]), [{"address": "192.0.2.80", "port": "80-90"}], [], []),
    "NAT": (serve(lvs_method="NAT"), None, [f"{BEHIND} tcp sport 80"], []),
    "snat": (serve(snat=True), None, [f"{BEHIND} tcp sport 80"], []),
    "switched off": (serve(redispatch=False), None, [], []),
    "UDP": (serve(type="udp", port=514), None, [], []),
    "the check would not see the refusal": (serve(**ON_PATH), None, [], []),
    "the repeated SYN could be dropped": ({**serve(), "virtual_servers": [REMOVES]}, None, [], []),
    "a floating IP": ({"track": "haproxy"}, None, [], ["ip saddr { 192.0.2.80 }"]),
    "a tracked port": ({"track": {"port": 25}}, None, [], list_on_vip(25)),
    "a port for the check": ({"track": {"port": 2500, "client_port": 25}}, None, [], list_on_vip(25, 2500)),
    "a web site": ({"track": {"unit": "nginx", "port": 80, "path": "/health"}}, None, [], list_on_vip(443, 80)),
    "a health page": ({"track": {"port": 8404, "path": "/health"}}, None, [], list_on_vip(443, 80, 8404)),
    "a unit beside a port": ({"track": ["haproxy", {"port": 25}]}, None, [], ["ip saddr { 192.0.2.80 }"]),
    "a floating IP that refuses": ({"track": "haproxy", "redispatch": False}, None, [], []),
}


def list_sources(table):
    return (
        re.findall(r"== syn \| ack (ip6? saddr {.*) ip6? saddr \. tcp sport !=", "\n".join(table.content))
        if table
        else []
    )


@pytest.mark.parametrize(("cluster", "on_server", "on_director", "on_holder"), CASES.values(), ids=CASES)
def test_who_withholds_a_refusal(cluster, on_server, on_director, on_holder):
    known = inventory({"vip": "192.0.2.80/24", "interface": "eth0", **cluster})
    tables = refusals.plan(check.document(["d1"], known))
    assert next((one.get("redispatch") for one in check.memberships("r1", known)), None) == on_server
    assert (list_sources(tables.nat), list_sources(tables.floating)) == (on_director, on_holder)


def describe(status, ports):
    rules = HostRules(lambda _words, _text: (status, "", ""), "auto", units=False, mtu=None)
    desired = rules.of_cluster("web", {"services": [], "redispatch": ports}, "policy")
    return [setting.name.split()[1] for setting in desired if setting.kind is Kind.TABLE], rules.warnings


def test_a_server_without_nftables_serves_without_the_table():
    assert describe(0, ON_VIP) == (["lvs_server-web_refusals"], [])
    assert describe(127, ON_VIP) == ([], [])


@pytest.mark.parametrize("entry", [{"port": "80; flush ruleset"}, {"port": "65536"}, {"address": "web"}])
def test_a_wrong_entry_is_refused(entry):
    with pytest.raises(ValueError, match=r"is not a port|is not an address"):
        describe(0, [{**ON_VIP[0], **entry}])
