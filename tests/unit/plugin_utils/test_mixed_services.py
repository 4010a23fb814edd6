# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real servers with several methods and firewall marks, and the ports that firewalls open for them."""

from __future__ import annotations

import re

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import director_needs
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.check import all_memberships, check_all, memberships
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

ADDRESSES = {"d1": ["10.9.0.1"], "d2": ["10.9.0.2"], "r1": ["10.9.0.11", "10.9.1.11", "fd00:9::11", "fd00:91::11"]}
CHECK = {"TCP_CHECK": {"connect_port": 8000}}
NAT = {"address": "10.9.0.81", "port": 80, "protocol": "TCP", "lvs_method": "NAT",
       "real_servers": [{"address": "10.9.1.11", "port": 8080, **CHECK}]}  # fmt: skip
MARK = {"fwmark": 1, "lvs_method": "DR", "real_servers": [{"address": "10.9.0.11", **CHECK}]}
TWO_NETWORKS = ["10.9.0.81/24", "10.9.0.83/24", "10.9.1.254/24 dev eth1"]
ONE_NETWORK = ["10.9.0.81/16", "10.9.0.83/16", "10.9.1.254/16"]
STATED = [{"fwmark": 1, "addresses": ["10.9.0.83"], "ports": [80, "10000-20000"]}]
BACK = {"lvs_method": "NAT", "address": "10.9.1.11", "port": 8080, "protocol": "tcp", "gateway": "10.9.1.254"}


def inventory(held, services, addresses=ADDRESSES, router=None, **variables):
    router = {"name": "V", "interface": "eth0", "virtual_router_id": 51, "virtual_ipaddress": held, **(router or {})}
    shared = {"lvs_cluster": {"vrrp_instances": [router], "virtual_servers": services}, **variables}
    groups = {"all": list(addresses), "directors": ["d1", "d2"], "real_servers": ["r1"]}
    return Inventory(groups, lambda host: {**shared, "lvs_address": addresses[host]})


def codes(known):
    outcome = check_all(known)
    assert outcome.errors == []
    return re.findall(r"^\S+(?: \d+)?: warning\[([a-z-]+)\]", "\n".join(outcome.cluster_warnings), re.MULTILINE)


def firewall(known):
    return director_needs.all_needs(check_all(known).documents["d1"], "d1", known)["firewall"]


@pytest.mark.parametrize(
    ("held", "marks", "warnings"),
    [(TWO_NETWORKS, None, ["fwmark-addresses"]), (TWO_NETWORKS, STATED, []), (ONE_NETWORK, STATED, [])],
)
def test_a_mark_beside_nat_never_gets_the_gateway(held, marks, warnings):
    known = inventory(held, [NAT, MARK], lvs_fwmarks=marks)
    assert memberships("r1", known)[0]["services"] == [{"lvs_method": "DR", "virtual_ipaddress": ["10.9.0.83"]}, BACK]
    assert codes(known) == warnings


def test_a_mark_whose_address_could_be_the_gateway_is_refused():
    known = inventory(ONE_NETWORK[1:], [{**NAT, "address": "10.9.0.99"}, MARK])
    (error,) = all_memberships(check_all(known).documents, known)[1]
    assert "error[fwmark-addresses]" in error
    assert "lvs_fwmarks: [{fwmark: 1, addresses: [ADDRESS]}]" in error


def test_a_mark_has_the_family_of_its_servers():
    mark = {**MARK, "real_servers": [{"address": "fd00:9::11", **CHECK}]}
    nat = {**NAT, "address": "fd00:9::81", "real_servers": [{"address": "fd00:91::11", **CHECK}]}
    known = inventory(["fd00:9::81/64", "fd00:9::83/64", "fd00:91::254/64 dev eth1"], [nat, mark])
    direct, back = memberships("r1", known)[0]["services"]
    assert (direct["virtual_ipaddress"], back["gateway"]) == (["fd00:9::83"], "fd00:91::254")


@pytest.mark.parametrize(
    ("value", "place"),
    [
        ({"fwmark": 1}, "lvs_fwmarks: "),
        ([{"addresses": []}], "lvs_fwmarks[0].fwmark: "),
        ([{"fwmark": 1}], "lvs_fwmarks[0].addresses: "),
        ([{"fwmark": 1, "address": "10.9.0.83"}], "lvs_fwmarks[0].address: "),
        ([{"fwmark": 1, "addresses": ["www"]}], "lvs_fwmarks[0].addresses: "),
        ([{"fwmark": 1, "addresses": [], "ports": ["90-80"]}], "lvs_fwmarks[0].ports: "),
        ([{"fwmark": 1, "addresses": [], "ports": ["80; flush ruleset"]}], "lvs_fwmarks[0].ports: "),
    ],
)
def test_a_wrong_lvs_fwmarks_is_refused_with_its_place(value, place):
    (error,) = check_all(inventory(TWO_NETWORKS, [MARK], lvs_fwmarks=value)).errors
    assert error.startswith(place)


UDP = {**NAT, "protocol": "UDP", "sorry_server": "127.0.0.1 53"}
CHECKED = {**NAT, "port": 81, "TCP_CHECK": {}}


@pytest.mark.parametrize(
    ("known", "warnings"),
    [
        (inventory(TWO_NETWORKS, [NAT], {**ADDRESSES, "r1": ["10.9.0.11"]}), ["unknown-real-server"]),
        (inventory(TWO_NETWORKS, [UDP]), []),
        (inventory(TWO_NETWORKS, [UDP, CHECKED]), ["udp-weakens-tcp"]),
        (inventory(TWO_NETWORKS, [UDP, {**CHECKED, "inhibit_on_failure": True}]), []),
        (inventory(TWO_NETWORKS, [UDP, CHECKED], director_sysctls={"net.ipv4.vs.expire_nodest_conn": 1}), []),
        (inventory(TWO_NETWORKS, [{**UDP, "inhibit_on_failure": True}]), []),
        (inventory(TWO_NETWORKS, [{**UDP, "inhibit_on_failure": True}], director_engine="keepalived"), ["udp-clients-stay"]),
        (inventory(TWO_NETWORKS, [UDP], director_sysctls={"net.ipv4.vs.expire_nodest_conn": 0}), ["udp-clients-stay"]),
        (inventory(TWO_NETWORKS[:1], [MARK], lvs_open_ports=True), ["unknown-ports"]),
    ],
)  # fmt: skip
def test_what_a_play_cannot_prepare_is_reported(known, warnings):
    assert codes(known) == warnings


def test_each_encapsulation_is_a_service_of_its_own():
    methods = {81: "TUN", 82: "TUN type gue port 6080 remcsum", 83: "TUN type gre csum"}
    services = [{**NAT, "address": f"10.9.0.{n}", "lvs_method": method, "real_servers": MARK["real_servers"]} for n, method in methods.items()]  # fmt: skip
    entries = memberships("r1", inventory(TWO_NETWORKS, services))[0]["services"]
    assert [[one.get(f"tunnel_{key}") for key in ("type", "port", "checksum")] for one in entries] == [
        [None, None, None],
        ["gue", 6080, "remcsum"],
        ["gre", None, "csum"],
    ]


def test_ports_are_opened_only_on_request():
    closed = inventory(TWO_NETWORKS, [NAT, MARK], lvs_fwmarks=STATED)
    assert "open_ports" not in {*firewall(closed), *memberships("r1", closed)[0]}
    known = inventory(TWO_NETWORKS, [NAT, MARK], lvs_fwmarks=STATED, lvs_open_ports=True)
    assert [(one["address"], one["port"]) for one in firewall(known)["open_ports"]] == [
        ("10.9.0.81", "80"), ("10.9.0.83", "80"), ("10.9.0.83", "10000-20000"),
    ]  # fmt: skip
    assert [(one["address"], one["port"], one["clients"]) for one in memberships("r1", known)[0]["open_ports"]] == [
        ("10.9.1.11", "8080", True), ("10.9.1.11", "8000", False),
        ("10.9.0.83", "80", True), ("10.9.0.83", "10000-20000", True), ("10.9.0.11", "8000", False),
    ]  # fmt: skip


def test_a_director_tracks_nat_and_its_gateway_but_not_a_mark():
    needs = firewall(inventory(TWO_NETWORKS, [NAT, MARK], router={"use_vmac": True}))
    assert [one["address"] for one in needs["direct"]] == ["10.9.0.81", "10.9.0.83"]
    assert needs["nat"] == [{"address": "10.9.0.81", "protocol": "tcp", "port": "80"}]
    assert needs["nat_servers"] == [{"address": "10.9.1.11", "protocol": "tcp", "port": "8080"}]
    assert needs["routers"][0]["devices"] == ["vrrp.51"]


def test_a_director_accepts_its_bfd_neighbours():
    known = inventory(TWO_NETWORKS, [NAT], router={"track_bfd": ["gate"]})
    known.variables("d1")["lvs_cluster"]["bfd_instances"] = [{"name": "gate", "neighbor_ip": "10.9.0.254"}]
    assert firewall(known)["neighbors"] == [{"address": "10.9.0.254", "protocol": "udp", "port": "3784"}]
