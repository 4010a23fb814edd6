# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The interface and the prefix length that a director's facts give a VIP."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check, segment_interface
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.derive import derive

from .inventories import inventory, make_facts, with_networks

FLOATING = {"vip": "192.0.2.80"}


def derive_with(interfaces, **keywords):
    known = inventory(d1={"ansible_facts": make_facts(**interfaces)})
    return derive({**FLOATING, **keywords}, "d1", known, "lvs_cluster")


@pytest.mark.parametrize(
    ("interfaces", "keywords", "expected"),
    [
        ({"ens3": ["10.9.0.1/24"], "ens4": ["192.0.2.1/25"]}, {}, "ens4 192.0.2.80/25"),
        ({"br-lan": ["10.9.0.1/24", "192.0.2.1/24"]}, {}, "br-lan 192.0.2.80/24"),
        ({"docker0": ["192.0.0.1/16"], "bond0.7": ["192.0.2.1/24"]}, {}, "bond0.7 192.0.2.80/24"),
        ({"ens3": ["192.0.2.1/24", "192.0.2.80/32"]}, {}, "ens3 192.0.2.80/24"),
        ({"ens3": ["192.0.2.1/24"], "vrrp.80": ["192.0.2.80/24"]}, {}, "ens3 192.0.2.80/24"),
        ({"ens3": ["192.0.2.1/24"]}, {"vip": "192.0.2.80/32"}, "ens3 192.0.2.80/32"),
        ({"a": ["192.0.2.1/24"], "b": ["192.0.2.3/24"]}, {"interface": "b"}, "b 192.0.2.80/24"),
        ({"ens3": ["10.9.0.1/24"]}, {"interface": "ens3"}, "ens3 192.0.2.80/32"),
        ({"a": ["fe80::1/64"], "b": ["fd00::1/48"]}, {"vip": "fd00::80"}, "b fd00::80/48 preferred_lft 0"),
    ],
)
def test_the_network_that_holds_the_vip(interfaces, keywords, expected):
    derived = derive_with(interfaces, **keywords)
    assert derived.findings == []
    (instance,) = derived.config["vrrp_instances"]
    assert f"{instance['interface']} {instance['virtual_ipaddress'][-1]}" == expected


@pytest.mark.parametrize(
    "interfaces",
    [{"a": ["192.0.2.1/24"], "b": ["192.0.2.3/24"]}, {"a": ["10.9.0.1/24"]}, {"a": ["10.9.0.1/24", "192.0.2.80/24"]}],
)
def test_a_doubt_names_the_line_to_add(interfaces):
    (error,) = derive_with(interfaces).findings
    assert "add `interface: a`" in error.help


def test_a_dead_director_does_not_change_the_file_of_the_other():
    known = with_networks(FLOATING)
    before = check.check_cluster(["d1", "d2"], known).texts["d1"]
    del known.variables("d2")["ansible_facts"]
    assert check.check_cluster(["d1", "d2"], known, skipped=["d2"]).texts["d1"] == before


@pytest.mark.parametrize(("keywords", "lacks"), [({}, True), ({"vip": "192.0.2.80/24", "interface": "a"}, False)])
def test_a_guess_is_marked(keywords, lacks):
    assert derive({**FLOATING, **keywords}, "d1", inventory(), "lvs_cluster").lacks_facts is lacks


def test_unicast_adverts_go_to_the_addresses_in_the_network_of_the_vip():
    description = {"vip": "10.0.0.80", "unicast_peer": "directors"}
    known = with_networks(description)
    assert "add it to lvs_address of d2" in derive(description, "d1", known, "lvs_cluster").findings[0].help
    for last in (1, 2):
        known.variables(f"d{last}")["lvs_address"] = [f"192.0.2.{last}", f"10.0.0.10{last}"]
    assert derive(description, "d1", known, "lvs_cluster").config["vrrp_instances"][0]["unicast_peer"] == ["10.0.0.102"]


def test_a_drill_does_not_cut_a_guessed_interface():
    assert segment_interface.place("d1", ["192.0.2.80"], inventory(FLOATING)) == ("", ["192.0.2.80"])


def test_a_real_server_finds_its_gateway_without_the_facts_of_the_directors():
    description = {**FLOATING, "gateway": "10.0.0.1", "services": [{"type": "http", "real_servers": "r1"}]}
    (membership,) = check.memberships("r1", inventory(description, r1={"lvs_address": "10.0.7.11"}))
    assert membership["services"][0]["gateway"] == "10.0.0.1"
