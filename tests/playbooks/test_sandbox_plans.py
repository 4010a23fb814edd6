# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the sandbox derives from an inventory: networks, substitutes and ports."""

from __future__ import annotations

import re

import pages
import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox import blueprint
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.client_io import History, Sample
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.cluster import Cluster, select_masters
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.layout import Layout

ADDRESSES = {"d1": "192.0.2.1", "d2": "192.0.2.2", "r1": "192.0.2.11", "r2": "192.0.2.12"}
ROUTER = {"name": "V", "interface": "bond0", "virtual_router_id": 51, "virtual_ipaddress": ["192.0.2.80/24"]}
SERVICE = {"address": "192.0.2.80", "port": 80, "protocol": "TCP", "lvs_method": "DR", "real_servers": "real_servers"}


def make_inventory(variables, **addresses):
    groups = {"all": list(ADDRESSES), "directors": ["d1", "d2"], "real_servers": ["r1", "r2"]}
    return Inventory(groups, lambda host: {**variables, "lvs_address": {**ADDRESSES, **addresses}[host]})


def plan(known, stated=None):
    described = blueprint.describe_inventory(known, [], [], {})
    cluster = Cluster("default", described)
    return cluster, Layout([cluster], described, blueprint.read_stated_hosts(stated or {}))


def describe(router=(), service=(), **blocks):
    return {
        "lvs_cluster": {
            "vrrp_instances": [{**ROUTER, **dict(router)}],
            "virtual_servers": [{**SERVICE, **dict(service)}],
            **blocks,
        }
    }


@pytest.mark.parametrize(
    ("variables", "addresses", "line"),
    [
        (describe(), {}, "d1: bond0 192.0.2.1/24"),
        (describe({"virtual_ipaddress": ["192.0.2.80/22"]}), {"r1": "192.0.3.11"}, "r1: eth0 192.0.3.11/22"),
        (describe(), {"d1": "10.1.0.1"}, "d1: bond0 192.0.2.253/24; eth0 10.1.0.1/24"),
        (describe({"virtual_ipaddress": ["192.0.2.80"]}), {"d1": "10.1.0.1"}, "d1: bond0 10.1.0.1/24 192.0.2.253/24"),
        (describe({"track_interface": ["eth5"]}), {}, "d1: bond0 192.0.2.1/24; eth5 198.19.0.253/24"),
        (describe((), {"lvs_method": "TUN", "real_servers": ["10.2.0.5"]}), {}, "server-10.2.0.5: eth0 10.2.0.5/24"),
    ],
)
def test_a_host_gets_its_interfaces(variables, addresses, line):
    assert line in plan(make_inventory(variables, **addresses))[1].describe()


def test_a_network_that_cannot_be_derived_is_asked_for():
    known = make_inventory(describe(), r1="10.0.0.11")
    with pytest.raises(blueprint.SandboxError, match="state it in lvs_sandbox_hosts"):
        plan(known)
    hosts = plan(known, {f"d{number}": {"interfaces": {"eth1": f"10.0.0.{number}/16"}} for number in (1, 2)})[1].hosts
    assert hosts["r1"]["eth0"].switch == hosts["d2"]["eth1"].switch
    assert hosts["r2"]["eth0"].switch != hosts["d2"]["eth1"].switch


@pytest.mark.parametrize(
    "stated",
    [{"d9": {}}, {"d1": []}, {"d1": {"port": 1}}, {"d1": {"ports": [0]}}, {"d1": {"interfaces": {"a": "1.2.3/8"}}}],
)
def test_a_wrong_statement_is_refused_with_its_place(stated):
    with pytest.raises(blueprint.SandboxError, match=r"lvs_sandbox_hosts\.d"):
        plan(make_inventory(describe()), stated)


def test_a_vip_without_a_request_is_named():
    variables = describe({"virtual_ipaddress": ["192.0.2.80/24", "192.0.2.81/24"]})
    assert plan(make_inventory(variables))[0].list_unasked_addresses() == ["192.0.2.81"]
    assert plan(make_inventory({**variables, "lvs_verify_ports": [25]}))[0].list_unasked_addresses() == []


def test_the_gateway_of_nat_servers_needs_no_request():
    variables = yaml.safe_load(pages.shown("forwarding#nat", "lvs_cluster:"))
    assert plan(make_inventory(variables, r1="10.0.0.11", r2="10.0.0.12"))[0].list_unasked_addresses() == []


@pytest.mark.parametrize(
    ("first", "second", "masters"),
    [("a", "b", ["d1", "d2"]), ("", "ab", ["d2"]), ("ab", "ab", ["d1"]), ("", "", ["d1"])],
)
def test_each_vip_s_master_gets_the_faults(first, second, masters):
    assert select_masters({"d1": set(first), "d2": set(second)}, {"a", "b"}) == masters


def test_no_script_of_the_user_is_left_and_no_argument_is_shown():
    script = ["/opt/own", "sesame"]
    variables = describe(
        {"notify_master": script, "acquire": script, "track_script": ["s"], "track_process": ["p"]},
        {"quorum_up": script, "MISC_CHECK": {"misc_path": script}},
        vrrp_scripts=[{"name": "s", "script": script}],
        vrrp_track_processes=[{"name": "p", "process": ["haproxy"]}],
        global_defs={"startup_script": script},
    )
    cluster = plan(make_inventory(variables))[0]
    text = conf.write(cluster.documents["d1"])
    assert not conf.read(text, "d1").errors
    assert "/opt/own" not in text
    assert len(set(cluster.replaced)) == 7
    assert "sesame" not in str(cluster.replaced)


def test_the_examples_of_the_manual_stay_valid_with_substitutes():
    tried = 0
    for page in sorted(pages.SITE.glob("*.md")):
        for block in re.findall(r"^lvs_cluster:\n.*?(?=```)", page.read_text(), re.DOTALL | re.MULTILINE):
            known = make_inventory(yaml.safe_load(re.sub(r"\{\{.*?\}\}", "sesame12", block)))
            if check.check_all(known).errors:  # it needs another inventory
                continue
            cluster = plan(known)[0]
            assert bool(cluster.list_modules()) == (cluster.is_balancing or "conntrack_sync: true" in block)
            cluster.remove_balancing()
            for document in (cluster.documents["d1"], cluster.running["d1"]):
                assert not conf.read(conf.write(document), page.name).errors
            tried += 1
    assert tried >= 15


@pytest.mark.parametrize(("hosts", "is_served"), [("---abab", True), ("a-a-a-a", False), ("abababa-", False)])
def test_a_target_is_served_only_when_every_server_has_had_its_turn(hosts, is_served):
    history = History({"count": 4})
    for second, host in enumerate(hosts):
        history.add(Sample(second, host.strip("-"), ""), 0)
    assert history.is_served == is_served
