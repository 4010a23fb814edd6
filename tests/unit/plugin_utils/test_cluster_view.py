# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""All clusters of an inventory: what is wrong, and what each real server has to be."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import render
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.check import all_memberships, check_all, memberships

from .inventories import CLUSTER, ROUTER, SERVICE, inventory

TEXT = """
vrrp_instance V {
    interface eth0
    virtual_router_id 51
    priority 100
    virtual_ipaddress { 192.0.2.80/24 }
}
virtual_server 192.0.2.80 80 {
    lvs_method TUN
    protocol TCP
    real_server 192.0.2.11 80 { TCP_CHECK { } }
}
"""


def services(cluster, host="r1", **variables):
    clusters = memberships(host, inventory(cluster, **variables))
    assert [one["name"] for one in clusters] == ["default"]
    return clusters[0]["services"]


def nat(*routers, **service):
    groups = [{"name": "G", "group": [router["name"] for router in routers]}] if len(routers) > 1 else []
    return {
        "vrrp_sync_groups": groups,
        "vrrp_instances": list(routers),
        "virtual_servers": [{**SERVICE, "lvs_method": "NAT", **service}],
    }


BACK = {"lvs_method": "NAT", "address": "192.0.2.11", "port": 80, "protocol": "tcp"}
INSIDE = {**ROUTER, "name": "I", "virtual_router_id": 52, "interface": "eth1", "virtual_ipaddress": ["192.0.2.254/24"]}


@pytest.mark.parametrize(
    ("cluster", "expected"),
    [
        (CLUSTER, [{"lvs_method": "DR", "virtual_ipaddress": ["192.0.2.80"]}]),
        (TEXT, [{"lvs_method": "TUN", "virtual_ipaddress": ["192.0.2.80"], "address": "192.0.2.11"}]),
        ({**CLUSTER, "virtual_servers": [SERVICE, {**SERVICE, "address": "192.0.2.81"}, {**SERVICE, "port": 443}]},
         [{"lvs_method": "DR", "virtual_ipaddress": ["192.0.2.80", "192.0.2.81"]}]),
        ({**CLUSTER, "virtual_servers": [{**SERVICE, "address": "2001:db8::80"}]},
         [{"lvs_method": "DR", "virtual_ipaddress": ["2001:db8::80"]}]),
        (nat({**ROUTER, "virtual_ipaddress": ["192.0.2.80/24", "192.0.2.254/24"]}), [{**BACK, "gateway": "192.0.2.254"}]),
        (nat(ROUTER, INSIDE), [{**BACK, "gateway": "192.0.2.254"}]),
        (nat(ROUTER, {**INSIDE, "virtual_ipaddress": ["198.51.100.1/24"]}), [BACK]),
        (nat(ROUTER, INSIDE, real_servers=["r2"], sorry_server="192.0.2.11 8080"),
         [{**BACK, "port": 8080, "gateway": "192.0.2.254"}]),
        ({"vrrp_instances": [ROUTER], "virtual_servers": [
            {"fwmark": 1, "lvs_method": "DR", "real_servers": ["r1"], "PING_CHECK": None}]},
         [{"lvs_method": "DR", "virtual_ipaddress": ["192.0.2.80"]}]),
        ({"virtual_server_groups": [{"name": "g", "members": ["192.0.2.80-82 80"]}], "virtual_servers": [
            {"group": "g", "lvs_method": "DR", "protocol": "TCP", "real_servers": ["r1"], "TCP_CHECK": None}]},
         [{"lvs_method": "DR", "virtual_ipaddress": ["192.0.2.80", "192.0.2.81", "192.0.2.82"]}]),
    ],
)  # fmt: skip
def test_what_a_real_server_has_to_be(cluster, expected):
    assert services(cluster) == expected


def test_two_clusters_on_one_real_server():
    other = {**CLUSTER, "virtual_servers": [{**SERVICE, "address": "192.0.2.90"}]}
    clusters = memberships("r1", inventory(CLUSTER, d2={"lvs_cluster_name": "mail", "lvs_cluster": other}))
    assert [(one["name"], one["services"][0]["virtual_ipaddress"]) for one in clusters] == [
        ("default", ["192.0.2.80"]),
        ("mail", ["192.0.2.90"]),
    ]


def test_nobody_s_real_server():
    assert memberships("d1", inventory(CLUSTER)) == []
    with pytest.raises(ValueError, match="the address of r1 is not known"):
        memberships("r1", inventory(CLUSTER, r1={"lvs_address": []}))


def test_no_errors_in_a_good_cluster():
    out = check_all(inventory(CLUSTER))
    assert (out.errors, out.cluster_warnings) == ([], [])
    assert sorted(out.documents) == ["d1", "d2"]


def test_a_mistake_in_the_shared_description_is_said_once():
    out = check_all(inventory({**CLUSTER, "virtual_servers": [{**SERVICE, "lvs_sched": "wrrr"}]}))
    assert len(out.errors) == 1
    assert out.errors[0].startswith("lvs_cluster.virtual_servers[0].lvs_sched: error[unknown-value]")


def test_a_director_without_anything():
    assert check_all(inventory()).errors[0].startswith("d1: neither lvs_cluster nor director_config")


def local(method, **more):
    service = {**SERVICE, "lvs_method": method, "real_servers": ["d1", "d2"]}
    return {**CLUSTER, "virtual_servers": [service], **more}


@pytest.mark.parametrize(
    ("cluster", "code"),
    [
        (local("DR"), "local-node-loop"),
        (local("DR", global_defs={"lvs_sync_daemon": "eth0"}), "local-node-both-daemons"),
        (local("NAT"), "local-node-nat"),
        (local("DR", global_defs={"lvs_sync_daemon": "eth0 V"}), None),
    ],
)
def test_directors_that_are_real_servers(cluster, code):
    known = inventory(cluster, d1={"director_engine": "keepalived"}, d2={"director_engine": "keepalived"})
    errors = check_all(known).errors
    assert [error.split(": ")[1] for error in errors] == ([f"error[{code}]"] * 2 if code else [])
    (membership,) = memberships("d1", known) if code != "local-node-nat" else ({"director": True},)
    assert membership["director"]


def test_a_server_that_has_left_its_service_may_stay_in_the_group():
    outcome = check_all(inventory({**CLUSTER, "virtual_servers": [{**SERVICE, "real_servers": ["r1"]}]}))
    assert outcome.cluster_warnings == []


NOBODY = {"all": ["d1", "d2", "r1", "r2"], "lbs": ["d1", "d2"], "real_servers": ["r1", "r2"]}


def test_what_is_not_known_is_no_reason_to_remove():
    """An empty answer takes a host's addresses away: only a description that leaves it out may say that."""
    with pytest.raises(ValueError, match="no host in the group directors: nothing was changed"):
        memberships("r1", inventory(CLUSTER, groups=NOBODY))
    with pytest.raises(ValueError, match="neither lvs_cluster nor director_config is set for d1, d2"):
        memberships("r1", inventory())
    assert memberships("r1", inventory({**CLUSTER, "virtual_servers": [{**SERVICE, "real_servers": ["r2"]}]})) == []
    absent = {name: {"director_state": "absent"} for name in ("d1", "d2")}
    assert memberships("r1", inventory(CLUSTER, **absent)) == []


def test_one_cluster_of_two_is_not_known():
    with pytest.raises(ValueError, match="set for d2"):
        memberships("r1", inventory(CLUSTER, d2={"lvs_cluster_name": "mail", "lvs_cluster": None}))


def test_a_group_of_another_name():
    known = replace(inventory(CLUSTER, groups=NOBODY), directors_group="lbs")
    assert memberships("r1", known) == memberships("r1", inventory(CLUSTER))
    assert check_all(known).errors == []


def test_the_file_of_each_director_is_the_one_that_it_gets():
    """The site play compares a director with it, and writes what keepalived_config makes of the same description."""
    known = inventory(CLUSTER)
    texts = check_all(known).texts
    assert list(texts) == known.every_director()
    for host, text in texts.items():
        assert text == render.of_host(known.description(host), host, known, "lvs_cluster").text


def test_what_all_hosts_have_to_be_at_once():
    known = inventory(CLUSTER, r2={"real_server_state": "absent"})
    by_host, unknown = all_memberships(check_all(known).documents, known)
    assert by_host == {"r1": memberships("r1", known), "r2": memberships("r2", known), "d1": [], "d2": []}
    assert by_host["r2"], "the directors still send clients to it"
    assert unknown == []
    known = inventory(CLUSTER, r2={"real_server_virtual_ipaddress": ["192.0.2.9"]})
    assert all_memberships(check_all(known).documents, known) == (by_host, [])


def test_an_address_that_is_not_known_is_told_before_any_host_is_touched():
    only = {**CLUSTER, "virtual_servers": [{**SERVICE, "real_servers": [{"address": "192.0.2.12"}]}]}
    known = inventory(only, r1={"lvs_address": []}, d1={"ansible_host": "d1.example"})
    by_host, unknown = all_memberships(check_all(known).documents, known)
    assert sorted(by_host) == ["d2", "r2"]
    assert [line.split(":")[0] for line in unknown] == ["the address of r1 is not known"]


def test_the_directors_of_the_clusters_that_a_host_serves_are_answered():
    known = inventory(d1={"lvs_cluster_name": "web"}, d2={"lvs_address": ["192.0.2.2/24", "d2.example"]})
    assert known.addresses_of_directors(["web"]) == ["192.0.2.1"]
    assert known.addresses_of_directors([]) == ["192.0.2.1", "192.0.2.2"]
