# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One cluster gives the same files in the usual layouts of a repository, and with or without a fact cache."""

from __future__ import annotations

import json
import os
import platform
import subprocess
import sys

import pages
import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret
from test_change_plays import ROOT, VERSIONS
from test_variable_places import CLUSTER, SERVICE

from testrun.oldest_ansible import build_playbook_command

HERE = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
INVENTORY = {
    "all": {"vars": {**HERE, "uplink": "overridden"}},
    "directors": {"hosts": {"d1": {"ansible_host": "192.0.2.1"}, "d2": {"ansible_host": "192.0.2.2"}}},
    "real_servers": {"hosts": {"r1": {"ansible_host": "192.0.2.11"}}},
}
VARIABLES = {
    "group_vars/all/main.yml": {"lvs_cluster": CLUSTER, "uplink": "bond0"},
    "group_vars/all/vault.yml": VaultLib().encrypt("vault_pass: sesame12", VaultSecret(b"test")).decode(),
    "group_vars/directors.yml": {"director_scripts": [{"src": "own.sh"}]},
    "host_vars/r1.yml": {"lvs_real_server": {"weight": 7}},
    "files/own.sh": "#!/bin/sh\n",
}
CHECK = [{"import_playbook": "lvs.cluster.check"}]
CACHE = "[defaults]\nfact_caching = jsonfile\nfact_caching_connection = facts\n"
FIRST_STEPS = {
    "hosts": "all",
    "gather_facts": False,
    "tasks": [
        {"import_tasks": str(ROOT / "playbooks/tasks/check.yml")},
        {"copy": {"content": "{{ lvs_checked | to_json }}", "dest": "{{ playbook_dir }}/checked"}, "run_once": True},
    ],
}
"""The tasks with which `site` begins."""


def write(folder, files):
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(content if isinstance(content, str) else yaml.safe_dump(content))


def run(folder, *arguments, oldest=False, status=0):
    write(folder, {"password": "test"})
    environment = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": f"{ROOT}/.ansible/collections", "PYTHONPATH": ""}
    environment.pop("ANSIBLE_CONFIG", None)
    done = subprocess.run(
        [*build_playbook_command(oldest=oldest), *arguments, "--vault-id=password", f"-echeck_dest={folder}/review"],
        cwd=folder,
        env=environment,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    assert done.returncode == status, done.stdout
    return " ".join(done.stdout.split())


def read_review(folder):
    return {str(path.relative_to(folder)): path.read_text() for path in folder.glob("review/**/*") if path.is_file()}


@pytest.fixture(scope="module")
def expected(tmp_path_factory):
    folder = tmp_path_factory.mktemp("plain")
    write(folder, {**VARIABLES, "hosts.yml": INVENTORY})
    run(folder, "-ihosts.yml", "lvs.cluster.check")
    files = read_review(folder)
    assert "weight 7" in files["review/d1/etc/keepalived/keepalived.conf"]
    return files


@pytest.mark.parametrize(
    ("inventory", "variables", "importer", "started"),
    [
        pytest.param("hosts.yml", ".", "site.yml", "site.yml", id="flat"),
        pytest.param("inventories/a/hosts.yml", "inventories/a", "site.yml", "site.yml", id="in_the_inventory"),
        pytest.param("inventories/a/hosts.yml", ".", "site.yml", "site.yml", id="beside_the_playbook"),
        pytest.param("hosts.yml", "playbooks", "playbooks/lb.yml", "playbooks/lb.yml", id="subdirectory"),
        pytest.param("hosts.yml", "playbooks", "playbooks/lb.yml", "site.yml", id="nested"),
        pytest.param("../inventory/hosts.yml", ".", "site.yml", "site.yml", id="runner"),
    ],
)
@pytest.mark.parametrize("oldest", VERSIONS)
def test_a_layout_gives_the_same_files(tmp_path, expected, inventory, variables, importer, started, oldest):
    folder = tmp_path / "project"
    write(folder / variables, VARIABLES)
    write(folder, {inventory: INVENTORY, started: [{"import_playbook": importer}], importer: CHECK})
    if inventory.startswith(".."):  # ansible-runner always has a fact cache
        write(folder, {"ansible.cfg": CACHE})
    assert "-variable" not in run(folder, "-i", inventory, started, oldest=oldest)
    assert read_review(folder) == expected


def test_a_host_of_the_inventory_overrides_a_group_beside_the_playbook(tmp_path):
    write(tmp_path, {**VARIABLES, "a/hosts.yml": INVENTORY, "a/host_vars/d2.yml": {"uplink": "eth9"}, "lb.yml": CHECK})
    run(tmp_path, "-ia", "lb.yml")
    assert "interface eth9" in read_review(tmp_path)["review/d2/etc/keepalived/keepalived.conf"]


@pytest.mark.parametrize("name", ["check", "site"])
def test_variables_that_ansible_does_not_read_are_named(tmp_path, name):
    write(tmp_path, {**VARIABLES, "a/hosts.yml": INVENTORY})
    assert "main.yml: warning[unread-variables]" in run(tmp_path, "-ia", f"lvs.cluster.{name}", "--check", status=2)


def test_a_setting_beside_two_importing_playbooks_is_named_and_stops_nothing(tmp_path, expected):
    for name in "ab":
        write(tmp_path / name, {"group_vars/all.yml": {"director_engine": "keepalived"}, "lb.yml": CHECK})
    write(tmp_path, {**VARIABLES, "hosts.yml": INVENTORY})
    assert "do not read this file, which sets director_engine" in run(tmp_path, "-ihosts.yml", "a/lb.yml", "b/lb.yml")
    assert read_review(tmp_path) == expected


@pytest.mark.parametrize("oldest", VERSIONS)
def test_the_variables_of_an_application_stop_nothing(tmp_path, oldest):
    application = {
        "group_vars/all/main.yml": {"uplink": "eth8", "shop": 1},
        "group_vars/all/vault.yml": VaultLib().encrypt("shop_key: 1", VaultSecret(b"unknown")).decode(),
        "group_vars/all/broken.yml": "shop_theme: [",
        "lb.yml": CHECK,
    }
    write(tmp_path, {**VARIABLES, "hosts.yml": INVENTORY})
    write(tmp_path / "playbooks", application)
    output = run(tmp_path, "-ihosts.yml", "playbooks/lb.yml", oldest=oldest)
    assert "vault.yml: warning[unread-variables]: it cannot be decrypted" in output
    assert "broken.yml: warning[unread-variables]" in output
    assert "interface eth8" in read_review(tmp_path)["review/d1/etc/keepalived/keepalived.conf"]


def test_a_broken_file_with_a_variable_of_the_cluster_is_refused(tmp_path):
    write(tmp_path, {**VARIABLES, "hosts.yml": INVENTORY})
    write(tmp_path / "playbooks", {"group_vars/all.yml": "uplink: eth8\nshop_theme: [", "lb.yml": CHECK})
    assert "all.yml has uplink, but is not a valid YAML" in run(tmp_path, "-ihosts.yml", "playbooks/lb.yml", status=2)


@pytest.mark.parametrize(
    "cached", [{}, {"other": 1}, {"ansible_kernel": "old", "ansible_hostname": "h", "ansible_interfaces": []}], ids=len
)
@pytest.mark.parametrize("oldest", VERSIONS)
def test_the_facts_of_a_real_server_are_gathered_whatever_the_cache_has(tmp_path, cached, oldest):
    uplink = f"{{{{ 'eth7' if hostvars.r1.ansible_facts.kernel | default('') == '{platform.release()}' else 'eth0' }}}}"
    plays = [FIRST_STEPS]
    if cached:
        write(tmp_path, {"ansible.cfg": CACHE})
        plays.insert(0, {"hosts": "all", "gather_facts": False, "tasks": [{"set_fact": {**cached, "cacheable": True}}]})
    write(tmp_path, {**VARIABLES, "group_vars/all/z.yml": {"uplink": uplink}, "hosts.yml": INVENTORY, "lb.yml": plays})
    run(tmp_path, "-ihosts.yml", "lb.yml", oldest=oldest)
    director = json.loads((tmp_path / "checked").read_text())["expected"]["default"]["directors"]["d2"]
    assert director["routers"][0]["interface"] == "eth7"


@pytest.mark.parametrize("oldest", VERSIONS)
def test_addresses_from_facts_need_neither_a_broken_director_nor_an_unrelated_host(tmp_path, oldest):
    files = {
        "hosts.yml": {**INVENTORY, "others": {"hosts": {"mail": {}}}},
        "group_vars/all/z.yml": {"lvs_address": "{{ ansible_facts.kernel[:0] ~ ansible_host }}"},
        "host_vars/d2.yml": {"ansible_python_interpreter": "/nowhere"},
        "lb.yml": [FIRST_STEPS],
    }
    write(tmp_path, {**VARIABLES, **files})
    assert "-> mail" not in run(tmp_path, "-ihosts.yml", "lb.yml", "--limit=directors", oldest=oldest)
    checked = json.loads((tmp_path / "checked").read_text())
    assert list(checked["left_out"]) == ["d2"]
    assert checked["real_servers"]["r1"]


def test_a_template_file_has_facts_although_it_has_a_default(tmp_path):
    files = {
        "a/hosts.yml": INVENTORY,
        "group_vars/all/z.yml": {"uplink": "{{ lookup('template', lvs_playbook_dir ~ '/templates/uplink.j2') }}"},
        "templates/uplink.j2": "{% include 'part.j2' %}",
        "templates/part.j2": "{{ ansible_facts.default_ipv4.interface | default('bond9') }}",
        "lb.yml": CHECK,
    }
    write(tmp_path, {**VARIABLES, **files})
    run(tmp_path, "-ia", "lb.yml")
    assert "interface eth0" in read_review(tmp_path)["review/d1/etc/keepalived/keepalived.conf"]


@pytest.mark.parametrize("oldest", VERSIONS)
def test_check_assumes_the_facts_of_other_hosts(tmp_path, oldest):
    servers = (
        "{{ groups.real_servers | map('extract', hostvars, ['ansible_facts', 'default_ipv4', 'address']) | list }}"
    )
    own = {"lvs_cluster": {**CLUSTER, "virtual_servers": [{**SERVICE, "real_servers": servers}]}}
    write(tmp_path, {**VARIABLES, "group_vars/all/z.yml": own, "hosts.yml": INVENTORY})
    assert "r1: no facts are gathered" in run(tmp_path, "-ihosts.yml", "lvs.cluster.check", oldest=oldest)
    assert "real_server 192.0.2.11" in read_review(tmp_path)["review/d1/etc/keepalived/keepalived.conf"]


def test_the_manual_installs_the_application_before_the_verdict():
    example = pages.shown("inventory#your-own-playbook", "# site.yml")
    assert yaml.safe_load(example)[-1]["ansible.builtin.import_playbook"] == "lvs.cluster.site"
