# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Variables count wherever Ansible lets users put them; `check` and foreign tags contact no host."""

from __future__ import annotations

import json
import os
import subprocess
import sys

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret
from test_change_plays import ROOT, VERSIONS

from testrun.oldest_ansible import build_playbook_command

ROUTER = {
    "name": "V",
    "interface": "{{ uplink | default('eth0') }}",
    "virtual_router_id": 51,
    "virtual_ipaddress": ["192.0.2.80/24"],
    "authentication": {"auth_type": "PASS", "auth_pass": "{{ vault_pass }}"},
}
SERVICE = {
    "address": "192.0.2.80",
    "port": 8443,
    "protocol": "TCP",
    "lvs_sched": "rr",
    "lvs_method": "DR",
    "real_servers": "real_servers",
    "TCP_CHECK": {"connect_timeout": 3},
}
CLUSTER = {"vrrp_instances": [ROUTER], "virtual_servers": [SERVICE]}
# A module runs only where a play sets an interpreter.
SHARED = {"lvs_cluster": CLUSTER, "ansible_connection": "local", "ansible_python_interpreter": "/nowhere"}
SHARED["lvs_lock"] = False  # it needs no Python, and would be taken on this machine


def run(folder, plays, *arguments, group="directors", oldest=False, **variables):
    directors = {"d1": {"lvs_address": "192.0.2.1"}, "d2": {"lvs_address": "192.0.2.2"}}
    children = {group: {"hosts": directors}, "real_servers": {"hosts": {"r1": {"lvs_address": "192.0.2.11"}}}}
    (folder / "inventory.json").write_text(json.dumps({"all": {"vars": {**SHARED, **variables}, "children": children}}))
    (folder / "play.yml").write_text(json.dumps(plays))
    (folder / "password").write_text("test")
    (folder / "vault.yml").write_bytes(VaultLib().encrypt("vault_pass: sesame12", VaultSecret(b"test")))
    settings = {"ANSIBLE_COLLECTIONS_PATH": f"{ROOT}/.ansible/collections", "ANSIBLE_GATHERING": "explicit"}
    done = subprocess.run(
        [*build_playbook_command(oldest=oldest), "-i", "inventory.json", "play.yml", *arguments],
        cwd=folder,
        env={**os.environ, **settings, "PYTHONPATH": "", "ANSIBLE_VAULT_PASSWORD_FILE": "password"},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    print(done.stdout)
    return done.returncode, " ".join(done.stdout.split())


@pytest.mark.parametrize("oldest", VERSIONS)
def test_a_play_s_variables_and_its_vault_count_for_all_hosts(tmp_path, oldest):
    own = {"lvs_directors_group": "{{ 'lbs' }}", "lvs_open_ports": True, "ansible_python_interpreter": sys.executable}
    shared = {"vars": own, "vars_files": ["vault.yml"]}
    on_directors = [
        {
            "lvs.cluster.keepalived_config": {"description": "{{ lvs_cluster }}", "path": f"{tmp_path}/conf"},
            "register": "written",
        },
        {"lvs.cluster.cluster_check": {"peers": True}, "register": "found", "vars": {"lvs_cluster_name": "web"}},
        {"assert": {"that": ["written.needs.firewall.open_ports | length == 1", "found.peers == ['d1', 'd2']"]}},
    ]
    on_servers = [
        {"lvs.cluster.cluster_check": {}, "register": "found", "vars": {"lvs_address": "192.0.2.12"}},
        {
            "assert": {
                "that": [
                    "found.real_servers.r1[0].open_ports[0].arrives_at == '192.0.2.12'",
                    "found.expected.default.addresses.d1 == ['192.0.2.1']",
                ]
            }
        },
    ]
    plays = [{"hosts": "lbs", "tasks": on_directors, **shared}, {"hosts": "r1", "tasks": on_servers, **shared}]
    assert run(tmp_path, plays, "--check", "--limit=d1,r1", group="lbs", oldest=oldest)[0] == 0


@pytest.mark.parametrize("oldest", VERSIONS)
def test_a_variable_that_other_directors_cannot_see_is_ignored_with_a_warning(tmp_path, oldest):
    task = {"lvs.cluster.keepalived_config": {"description": "{{ lvs_cluster }}", "path": f"{tmp_path}/conf"}}
    own = {"lvs_real_server": {"weight": 77}, "ansible_python_interpreter": sys.executable}
    play = {"hosts": "d1,r1", "vars": own, "tasks": [{**task, "run_once": True}]}
    status, output = run(tmp_path, [play], "--check", "--diff", oldest=oldest, vault_pass="sesame12")
    assert status == 0
    assert "so it is ignored. Move it to the inventory" in output
    assert "real_server 192.0.2.11" in output
    assert "weight 77" not in output


def test_the_sandbox_refuses_a_variable_that_its_plays_cannot_see(tmp_path):
    play = {"import_playbook": "lvs.cluster.sandbox", "vars": {"director_engine": "keepalived"}}
    status, output = run(tmp_path, [play], vault_pass="sesame12")
    assert status == 2
    assert "Move it to the inventory" in output


@pytest.mark.parametrize("name", ["site", "rollback", "drain"])
@pytest.mark.parametrize("oldest", VERSIONS)
def test_the_variables_of_an_import_choose_the_hosts(tmp_path, name, oldest):
    own = {"lvs_directors_group": "lbs", "lvs_cluster_name": "web", "lvs_clusters": "web", "drain_server": "r1"}
    play = {"import_playbook": f"lvs.cluster.{name}", "vars": own}
    output = run(tmp_path, [play], "--check", "--limit=d2", group="lbs", oldest=oldest, vault_pass="sesame12")[1]
    assert "/nowhere" in output  # a module was sent to d2


@pytest.mark.parametrize("name", ["check", "site"])
def test_check_and_site_find_the_same_mistakes_in_variables(tmp_path, name):
    mistakes = {"director_engine": "keepalive", "lvs_protect_service": True, "real_server_route": "polcy"}
    status, output = run(tmp_path, [{"import_playbook": f"lvs.cluster.{name}"}], vault_pass="sesame12", **mistakes)
    assert status == 2
    assert "director_engine: 'keepalive' is not a valid value" in output
    assert "real_server_route: 'polcy' is not a valid value" in output
    assert "did you mean lvs_protect_services?" in output


@pytest.mark.parametrize("name", ["check", "site"])
def test_a_block_under_the_wrong_variable_is_refused_before_ansible_prints_it(tmp_path, name):
    block = {"password": "{{ 'open' ~ 'sesame' }}"}
    mistakes = {"director_engine": block, "director_watch": [block], "real_server_tunnel_mtu": block}
    play = {"import_playbook": f"lvs.cluster.{name}"}
    status, output = run(tmp_path, [play], vault_pass="sesame12", director_force="{{ known_later }}", **mistakes)
    assert status == 2
    assert "director_engine: a mapping does not belong here" in output
    assert "director_watch: a list does not belong here" in output
    assert "real_server_tunnel_mtu: a mapping does not belong here" in output
    assert "opensesame" not in output
    assert "known_later" not in output


@pytest.mark.parametrize("oldest", VERSIONS)
def test_a_template_of_the_inventory_may_be_undefined_on_a_host_that_does_not_need_it(tmp_path, oldest):
    play = {"hosts": "d1", "tasks": [{"lvs.cluster.cluster_check": {}}]}
    server = {"weight": "{{ {'r1': 4}[inventory_hostname] }}"}
    assert run(tmp_path, [play], oldest=oldest, vault_pass="sesame12", lvs_real_server=server)[0] == 0


def test_foreign_tags_contact_no_host(tmp_path):
    plays = [{"import_playbook": f"lvs.cluster.{name}", "tags": "lb"} for name in ("site", "upgrade", "rollback")]
    plays.append({"hosts": "r1", "tags": "shop", "tasks": [{"debug": {"msg": "the shop is installed"}}]})
    status, output = run(tmp_path, plays, "--tags=shop")
    assert status == 0
    assert "/nowhere" not in output
    assert "the shop is installed" in output


@pytest.mark.parametrize("oldest", VERSIONS)
def test_check_writes_the_files_without_hosts_facts_or_secrets(tmp_path, oldest):
    play = {"import_playbook": "lvs.cluster.check", "vars": {"check_dest": "review"}}
    variables = {"uplink": "{{ ansible_facts.default_ipv4.interface }}.7", "ansible_connection": "not.installed.here"}
    router = {**ROUTER, "interface": "{{ uplink }}"}
    status, output = run(
        tmp_path,
        [play],
        "-e@vault.yml",
        oldest=oldest,
        lvs_cluster={**CLUSTER, "vrrp_instances": [router]},
        **variables,
    )
    assert status == 0
    assert "d1, d2: no facts are gathered" in output
    text = (tmp_path / "review/d2/etc/keepalived/keepalived.conf").read_text()
    assert "interface eth0.7" in text
    assert "sesame12" not in text


@pytest.mark.parametrize("oldest", VERSIONS)
def test_check_fails_for_an_undefined_variable(tmp_path, oldest):
    status, output = run(tmp_path, [{"import_playbook": "lvs.cluster.check"}], oldest=oldest)
    assert status == 2
    assert "vault_pass" in output


@pytest.mark.parametrize("oldest", VERSIONS)
def test_check_asks_for_an_address_that_comes_from_facts(tmp_path, oldest):
    play = {"import_playbook": "lvs.cluster.check", "vars": {"lvs_address": "{{ ansible_default_ipv4.address }}"}}
    status, output = run(tmp_path, [play], oldest=oldest, vault_pass="sesame12")
    assert status == 2
    assert "write the address in the inventory" in output
