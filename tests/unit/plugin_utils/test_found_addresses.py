# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The addresses of hosts of which the inventory has only the name."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check, derive, found_addresses
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import FOUND, Inventory

from .inventories import CLUSTER, GROUPS, ROUTER, make_facts

SERVICES = [{"type": "http", "real_servers": "real_servers"}]
DIRECT = {"vip": "192.0.2.80", "services": SERVICES}
NAT = {**DIRECT, "gateway": "10.0.0.1"}
TUNNEL = {**DIRECT, "services": [{**SERVICES[0], "lvs_method": "TUN"}]}
IPV6 = {**DIRECT, "vip": "2001:db8::80"}
DUAL = {**DIRECT, "vip": ["192.0.2.80", "2001:db8::80"]}


def make_inventory(description, **variables):
    hosts = {host: {"lvs_cluster": description, **variables.get(host, {})} for host in GROUPS["all"]}
    return Inventory(GROUPS, hosts.__getitem__)


def list_users(known):
    configs = {host: derive.expand(known.description(host), host, known).config for host in known.every_director()}
    return found_addresses.select_unaddressed(configs, known)


def find(description, host, **interfaces):
    configs = list_users(make_inventory(description))[host]
    vips = found_addresses.list_vips(configs)
    return found_addresses.find_in_facts(host, make_facts(**interfaces), configs, vips, is_director=host[0] == "d")


@pytest.mark.parametrize(
    ("description", "host", "interfaces", "addresses"),
    [
        pytest.param(
            DIRECT, "r1", {"mgmt": ["172.16.0.5/24"], "eth1": ["192.0.2.11/24"]}, ["192.0.2.11"], id="two links"
        ),
        pytest.param(
            DIRECT, "r1", {"eth0": ["192.0.2.11/24"], "lvs0": ["192.0.2.80/32"]}, ["192.0.2.11"], id="prepared"
        ),
        pytest.param(DIRECT, "d1", {"eth0": ["192.0.2.80/24", "192.0.2.1/24"]}, ["192.0.2.1"], id="master"),
        pytest.param(DIRECT, "d1", {"eth0": ["192.0.2.1/24", "192.0.2.99/24"]}, ["192.0.2.1"], id="another's VIP"),
        pytest.param(DIRECT, "r1", {"eth0": ["198.51.100.7/24"]}, ["198.51.100.7"], id="behind a router"),
        pytest.param(NAT, "r1", {"eth0": ["192.0.2.11/24"], "eth1": ["10.0.0.11/24"]}, ["10.0.0.11"], id="NAT server"),
        pytest.param(
            NAT, "d1", {"eth0": ["10.0.0.2/24"], "eth1": ["192.0.2.1/24"]}, ["192.0.2.1", "10.0.0.2"], id="NAT director"
        ),
        pytest.param(
            DUAL,
            "r1",
            {"eth0": ["192.0.2.11/24", "2001:db8::11/64", "fe80::1/64"]},
            ["192.0.2.11", "2001:db8::11"],
            id="dual",
        ),
    ],
)
def test_the_address_in_the_network_of_the_vip_is_taken(description, host, interfaces, addresses):
    assert find(description, host, **interfaces) == found_addresses.Found(addresses)


@pytest.mark.parametrize(
    ("interfaces", "reason"),
    [
        ({"eth0": ["192.0.2.11/24"], "eth1": ["192.0.2.12/24"]}, "192.0.2.11, 192.0.2.12 in 192.0.2.0/24"),
        ({"eth0": ["10.1.0.5/24"], "docker0": ["172.17.0.1/16"]}, "none in the network of a VIP"),
    ],
)
def test_an_ambiguous_address_is_refused_with_the_line_to_add(interfaces, reason):
    found = {host: {FOUND: find(DIRECT, host, **interfaces)._asdict()} for host in GROUPS["all"]}
    errors = "\n".join(check.check_all(make_inventory(DIRECT, **found)).errors)
    assert reason in errors
    lines = [f"`lvs_address: {address.partition('/')[0]}`" for each in interfaces.values() for address in each]
    assert f"{' or '.join(lines)} to host_vars/r1.yml" in errors


@pytest.mark.parametrize(
    ("description", "hosts"),
    [
        (DIRECT, {"d1", "d2", "r2"}),
        (CLUSTER, {"r2"}),
        ({"vrrp_instances": [{**ROUTER, "unicast_peer": "directors"}]}, {"d1", "d2", "r2"}),
    ],
)
def test_only_an_address_that_is_needed_and_not_stated_is_looked_for(description, hosts):
    assert set(list_users(make_inventory(description, r1={"ansible_host": "192.0.2.11"}))) == hosts


@pytest.mark.parametrize("description", [DIRECT, NAT, DUAL])
def test_assumed_addresses_are_valid_and_the_file_records_them(description):
    assumed = found_addresses.assume(list_users(make_inventory(description)), make_inventory(description))
    outcome = check.check_all(
        make_inventory(description, **{host: {FOUND: one._asdict()} for host, one in assumed.items()})
    )
    assert outcome.errors == []
    assert found_addresses.parse_records([outcome.texts["d1"]]) == assumed


def test_a_stated_address_wins_and_is_not_recorded():
    variables = {host: {"lvs_address": f"192.0.2.{number}"} for number, host in enumerate(GROUPS["all"], 1)}
    variables["r1"][FOUND] = {"addresses": ["192.0.2.99"]}
    text = check.check_all(make_inventory(DIRECT, **variables)).texts["d1"]
    assert "192.0.2.99" not in text
    assert "# lvs_address" not in text


@pytest.mark.parametrize(
    ("description", "interfaces", "recorded", "chosen"),
    [
        pytest.param(DIRECT, {"mgmt": ["172.16.0.5/24"]}, "192.0.2.11", "192.0.2.11", id="lost its address"),
        pytest.param(DIRECT, {"eth0": ["192.0.2.12/24"]}, "192.0.2.11", "192.0.2.12", id="renumbered"),
        pytest.param(DIRECT, {"eth0": ["172.16.0.6/24"]}, "172.16.0.5", "172.16.0.6", id="renumbered, routed VIP"),
        pytest.param(TUNNEL, {"eth0": ["172.16.0.6/24"]}, "172.16.0.5", "172.16.0.6", id="renumbered behind a router"),
        pytest.param(
            IPV6, {"eth0": ["2001:db8::70/64", "2001:db8::11/64"]}, "2001:db8::11", "2001:db8::11", id="old VIP"
        ),
    ],
)
def test_an_earlier_address_counts_only_where_the_facts_leave_a_doubt(description, interfaces, recorded, chosen):
    found, facts = find(description, "r1", **interfaces), make_facts(**interfaces)
    configs = list_users(make_inventory(description))["r1"]
    if found_addresses.is_doubtful(found, facts, configs):
        found = found_addresses.prefer_record(
            found, found_addresses.Found([recorded]), facts, found_addresses.list_vips(configs)
        )
    assert found.addresses == [chosen]


def test_a_server_without_an_address_in_the_network_is_not_advised_to_name_one():
    found = {host: {FOUND: {"addresses": [f"192.0.2.{number}"]}} for number, host in enumerate(GROUPS["all"], 1)}
    found["r1"] = {FOUND: {"addresses": ["198.51.100.11"]}}
    warnings = "\n".join(check.fold_warnings(check.check_all(make_inventory(CLUSTER, **found))))
    assert "give r1 an address in that network" in warnings
    assert "lvs_address" not in warnings


def test_a_misspelt_group_gets_the_name_that_was_meant():
    description = {**DIRECT, "services": [{"type": "http", "real_servers": "realservers"}]}
    found = {host: {FOUND: {"addresses": [f"192.0.2.{number}"]}} for number, host in enumerate(GROUPS["all"], 1)}
    assert "did you mean the group real_servers?" in "".join(
        check.check_all(make_inventory(description, **found)).errors
    )
