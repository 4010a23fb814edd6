# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook `check` names wrong values of variables and harmful settings, and still passes."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils import variable_values
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import settings
from plugin_utils.inventories import CLUSTER, inventory
from test_change_plays import VERSIONS
from test_repositories import INVENTORY, run, write


def list_warnings(variables):
    return list(variable_values.warn_of_invalid_values(inventory(CLUSTER, d1=variables, d2=variables, r1=variables)))


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("director_watch", "20s"),
        ("director_firewall", False),
        ("director_conn_tab_bits", 4096),
        ("director_sysctls", ["net.ipv4.ip_forward"]),
        ("lvs_require_serving", "ture"),
        ("real_server_tunnel_mtu", "jumbo"),
        ("real_server_load_agent_settings", {"prot": 3333}),
        ("real_server_load_agent_settings", {"port": "http"}),
        ("real_server_load_agent_settings", {"figures": [{"nmae": "cpu"}]}),
        ("drill_protocol", "https"),
    ],
)
def test_a_wrong_value_gets_one_warning(name, value):
    (warning,) = list_warnings({name: value})
    assert name in warning


def test_values_that_ansible_converts_get_no_warning():
    variables = {"director_watch": "20", "director_force": "no", "lvs_verify_ports": 80, "lvs_clusters": "a,b"}
    assert list_warnings({**variables, "director_conn_tab_bits": "12", "director_sysctls": None}) == []


def test_a_misspelt_variable_of_a_drill_gets_a_warning():
    (warning,) = settings.warn_of_misspelt_names(["drill_max_blakout", "drill_plan", "drill_port", "driver"])
    assert "did you mean drill_max_blackout?" in warning


@pytest.mark.parametrize("oldest", VERSIONS)
def test_the_playbook_shows_them_and_passes(tmp_path, oldest):
    variables = {"lvs_cluster": CLUSTER, "real_server_tunnel_mtu": "jumbo"}
    variables |= {"drill_port": "{{ known_later }}", "drill_hold": "{{ omit }}"}
    write(tmp_path, {"hosts.yml": INVENTORY, "group_vars/all.yml": variables})
    output = run(tmp_path, "-ihosts.yml", "lvs.cluster.check", oldest=oldest)
    assert "r1: real_server_tunnel_mtu: warning[" in output
    assert "lvs_cluster.virtual_servers[0]: note[" in output
    assert "drill_" not in output
