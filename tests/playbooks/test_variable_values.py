# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook `check` warns of wrong values of variables, and a role refuses them. Neither prints a password."""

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


@pytest.mark.parametrize("role", ["director", "real_server", "drill"])
def test_a_role_refuses_a_block_in_place_of_any_plain_value(role):
    for name, option in settings.read_options(role).items():
        if option["type"] not in ("raw", "dict") and option.get("elements") != "dict":
            for block in ({"password": "opensesame"}, [{"password": "opensesame"}]):
                (error,) = variable_values.refuse_for_role({name: option}, {name: block})
                assert error.startswith(f"{name}: ")
                assert "opensesame" not in error


BLOCK = {"track": {"password": "opensesame"}}


@pytest.mark.parametrize(
    ("name", "value", "place"),
    [
        ("real_server_load_agent_settings", {"port": BLOCK}, "port"),
        ("real_server_load_agent_settings", {"allow": [BLOCK]}, "allow"),
        ("real_server_load_agent_settings", {"figures": [{"name": "memory"}, {"name": BLOCK}]}, "figures.name"),
        ("real_server_clusters", [{"name": BLOCK, "services": []}], "name"),
        ("real_server_clusters", [{"services": [{"port": BLOCK}]}], "services.port"),
    ],
)
def test_a_block_in_place_of_a_value_within_a_mapping_is_refused_too(name, value, place):
    (of_role,) = variable_values.refuse_for_role({name: settings.read_options("real_server")[name]}, {name: value})
    (of_playbook,) = variable_values.refuse_for_playbook("r1", "real_server", {name: value})
    assert of_playbook == f"r1: {of_role}"
    assert of_role.startswith(f"{name}.{place}: ")
    assert "opensesame" not in of_role


def test_a_sysctl_takes_any_plain_value_but_no_block():
    options = {"director_sysctls": settings.read_options("director")["director_sysctls"]}
    values = {"director_sysctls": {"a.b": 1, "a.c": "1 2", "a.d": True, "a.e": 0.5, "lvs_cluster": BLOCK}}
    (of_role,) = variable_values.refuse_for_role(options, values)
    assert list(variable_values.refuse_for_playbook("d1", "director", values)) == [f"d1: {of_role}"]
    assert of_role.startswith("director_sysctls.lvs_cluster: ")
    assert "opensesame" not in of_role


def test_a_key_may_be_empty_or_omitted_as_ansible_2_16_writes_that():
    name, value = "real_server_load_agent_settings", {"port": "__omit_place_holder__0f", "floor": "5", "allow": None}
    assert not list(variable_values.refuse_for_role(settings.read_options("real_server"), {name: value}))


@pytest.mark.parametrize("oldest", VERSIONS)
def test_a_role_in_a_play_of_the_user_names_the_mistakes_without_a_password(tmp_path, oldest):
    block = {"lvs_cluster": {"track": {"password": "{{ 'open' ~ 'sesame' }}"}}}
    mistakes = {"director_engine": block, "director_watch": [block], "director_force": "password: opensesame"}
    mistakes |= {"real_server_route": block, "drill_scenario": block, "drill_plan": block, "director_sysctls": None}
    mistakes |= {"lvs_cluster": {"password": "opensesame", "vip": "{{ no_such_variable }}"}}
    drill = {"name": "lvs.cluster.drill"}
    plays = [
        {"hosts": "d1", "roles": [{"role": "lvs.cluster.director", "director_engin": "agent"}]},
        {"hosts": "r1", "roles": ["lvs.cluster.real_server"]},
        {"hosts": "d2", "tasks": [{"include_role": drill}]},
        {"hosts": "localhost", "tasks": [{"include_role": {**drill, "tasks_from": "plan"}}]},
    ]
    write(tmp_path, {"hosts.yml": INVENTORY, "group_vars/all.yml": mistakes})
    output = ""
    for play in plays:
        write(tmp_path, {"own.yml": [{**play, "gather_facts": False}]})
        output += run(tmp_path, "-ihosts.yml", "own.yml", "--check", oldest=oldest, status=2)
    assert "opensesame" not in output
    for name in [*mistakes, "director_engin", "drill_address"]:
        assert f"{name}: " in output


def test_a_role_takes_a_variable_from_a_template(tmp_path):
    variables = {"lvs_cluster": "{{ lookup('template', 'keepalived.conf.j2') }}", "director_watch": "soon"}
    play = {"hosts": "d1", "gather_facts": False, "vars": variables, "roles": ["lvs.cluster.director"]}
    write(tmp_path, {"hosts.yml": INVENTORY, "own.yml": [play], "keepalived.conf.j2": "! {{ inventory_hostname }}"})
    assert '"msg": "director_watch: ' in run(tmp_path, "-ihosts.yml", "own.yml", "--check", status=2)


def test_a_block_in_place_of_a_group_is_refused_before_ansible_quotes_its_file(tmp_path):
    variables = {"lvs_cluster": CLUSTER, "lvs_real_servers_group": {"password": "opensesame"}}
    write(tmp_path, {"hosts.yml": INVENTORY, "group_vars/all.yml": variables})
    output = run(tmp_path, "-ihosts.yml", "lvs.cluster.site", "--check", status=2)
    assert "lvs_real_servers_group: a mapping does not belong here" in output
    assert "opensesame" not in output
