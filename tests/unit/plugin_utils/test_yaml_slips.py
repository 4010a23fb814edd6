# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Empty keys, keys at the wrong level, and secrets that YAML has read as something else."""

from __future__ import annotations

import copy

import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.module_utils.conf import mapping, model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.shorthand import expand_without_inventory
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model.spec import spec
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.render import of_host

from .inventories import CLUSTER, ROUTER, SERVICE, inventory

SERVICES = [{**SERVICE, "real_servers": [{"host": "r1"}]}]
LINKED = {"peer_link": True, "vrrp_instances": [{**ROUTER, "unicast_peer": "directors"}], "virtual_servers": SERVICES}
ROUTED = {"announce": {"as": 65001, "routers": [{"address": "192.0.2.254", "as": 65000}]}, "virtual_servers": SERVICES}


def render(description, **variables):
    return of_host(description, "d1", inventory(**variables), "lvs_cluster")


@pytest.mark.parametrize(
    ("description", "steps", "block"),
    [
        (LINKED, (), model.Document),
        (ROUTED, (), model.Document),
        ({**LINKED, "global_defs": {}}, ("global_defs",), model.GlobalDefs),
        ({**ROUTED, "global_defs": {}}, ("global_defs",), model.GlobalDefs),
        (LINKED, ("vrrp_instances", 0), model.VrrpInstance),
        (ROUTED, ("virtual_servers", 0), model.VirtualServer),
        (LINKED, ("virtual_servers", 0, "real_servers", 0), model.RealServer),
    ],
)
def test_every_empty_key_is_like_a_missing_one(description, steps, block):
    expected = render(description)
    assert expected.errors == []
    keys = [keyword.attribute.rstrip("_") for keyword in spec(block).keywords if not keyword.guard]
    for key in [*keys, "port"] if block is model.RealServer else keys:
        inner = slipped = copy.deepcopy(description)
        for step in steps:
            inner = inner[step]
        if inner.setdefault(key) is None:
            rendering = render(slipped)
            assert rendering.text == expected.text, key
            assert f"{key}: warning[empty-value]" in "".join(rendering.notes)


def test_global_defs_that_are_switched_off_keep_the_peer_link():
    assert render({**LINKED, "global_defs": False}).text == render(LINKED).text


def test_an_empty_key_in_the_variable_of_a_server_keeps_its_checks():
    assert render(CLUSTER, r1={"lvs_real_server": {"checks": None}}).text == render(CLUSTER).text


@pytest.mark.parametrize("keys", [{"name": False}, {"snmp_name": False}, {"checks": None}])
def test_keys_without_effect_on_a_server_with_an_address(keys):
    service = {**SERVICE, "real_servers": [{"address": "192.0.2.11", "port": 80, **keys}]}
    expansion = expand_without_inventory({"virtual_servers": [service]}, None, "lvs_cluster")
    (server,) = mapping.from_mapping(expansion.config)[0].virtual_servers[0].real_servers
    assert server.snmp_name is None
    assert len(server.checks) == 1


@pytest.mark.parametrize(
    ("key", "warns"), [("peer_link", True), ("global_defs", True), ("virtual_servers", False), ("instance", False)]
)
def test_a_key_one_level_too_far_out(key, warns):
    warnings = check.fold_warnings(check.check_all(inventory(CLUSTER, d1={key: True}, d2={key: True})))
    assert (f"d1, d2: {key}: warning[misplaced-keyword]" in "".join(warnings)) == warns


@pytest.mark.parametrize("slip", [", {}=Zebra7x", ", {}:Zebra7x", ", {} Zebra7x", " {}=Zebra7x", ", {}: a,Zebra7x"])
@pytest.mark.parametrize(
    ("text", "key"),
    [
        ("vrrp_instances: [{name: V, authentication: {auth_type: PASS%s}}]", "auth_pass"),
        ("global_defs: {vrrp_version: 3%s}", "peer_key"),
        ("virtual_servers: [{fwmark: 1, real_servers: r1, MYSQL_CHECK: {connect_port: 1%s}}]", "passwd"),
        ("vrrp_instances: [{name: V, auth_hmac: {keys: [{id: 1%s}]}}]", "value"),
        ("announce: {as: 1%s}", "password"),
    ],
)
def test_a_mistyped_line_shows_no_secret(text, key, slip):
    rendering = render(yaml.safe_load(text % slip.format(key)))
    assert rendering.errors
    assert "Zebra7x" not in "\n".join([*rendering.errors, *rendering.notes])
