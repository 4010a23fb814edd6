# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A delegated task reaches its host, also if the connection's variables are made from inventory_hostname."""

from __future__ import annotations

import importlib
import json
import os
import subprocess
import sys

import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.plugin_utils.delegation import DelegatedAction
from test_change_plays import ROOT, VERSIONS
from test_peer_key import write_script

from testrun.oldest_ansible import build_playbook_command

PLAY = """
- hosts: d1
  gather_facts: false
  tasks:
    - lvs.cluster.delegated: {builtin: command, options: {argv: ["true"]}}
      loop: [d2, d3]
      delegate_to: "{{ item }}"
      become: true
      ignore_unreachable: true
    - lvs.cluster.delegated: {builtin: fetch, options: {src: play.yml, dest: fetched, flat: true}}
      delegate_to: near
    - lvs.cluster.delegated: {builtin: command, options: {argv: [echo, moved]}}
      delegate_to: near
      register: moved
      failed_when: moved.rc != 0 or moved.stdout != "moved"
    - lvs.cluster.delegated: {builtin: setup, options: {gather_subset: ["!all", "!min", user]}}
      loop: [near]
      delegate_to: "{{ item }}"
      delegate_facts: true
    - ansible.builtin.assert: {that: hostvars.near.ansible_facts.user_id is defined}
"""


def find_delegated(tasks):
    for task in tasks:
        if isinstance(task, dict):
            if task.get("delegate_to", "localhost") != "localhost":
                yield from (key for key in task if "." in key)
            for key in ("tasks", "block", "rescue", "always"):
                yield from find_delegated(task.get(key, ()))


def test_every_delegated_task_corrects_its_connection():
    modules = set()
    for path in (*ROOT.glob("playbooks/**/*.yml"), *ROOT.glob("roles/*/tasks/*.yml")):
        modules.update(find_delegated(yaml.safe_load(path.read_text())))
    assert modules
    for module in modules:
        assert module.startswith("lvs.cluster."), "use lvs.cluster.delegated"
        action = importlib.import_module(f"ansible_collections.lvs.cluster.plugins.action.{module.split('.')[-1]}")
        assert issubclass(action.ActionModule, DelegatedAction)


@pytest.mark.parametrize("oldest", VERSIONS)
def test_the_connection_is_that_of_the_delegate(tmp_path, oldest):
    write_script(tmp_path / "near.sh", f'exec {sys.executable} "$@"')
    shared = {
        "ansible_ssh_executable": write_script(tmp_path / "ssh", f'echo "$@" >>{tmp_path}/asked; exit 255'),
        "ansible_pipelining": True,
        "ansible_host": "{{ inventory_hostname }}.invalid",
        "ansible_port": "220{{ inventory_hostname[1] | int }}",
        "ansible_user": "ops-{{ inventory_hostname }}",
        "ansible_ssh_private_key_file": "/keys/{{ inventory_hostname }}",
        "ansible_become_user": "root-{{ inventory_hostname }}",
        "ansible_python_interpreter": str(tmp_path / "{{ inventory_hostname }}.sh"),
    }
    hosts = {"d1": {}, "d2": {}, "d3": {}, "near": {"ansible_connection": "local"}}
    (tmp_path / "inventory.json").write_text(json.dumps({"all": {"hosts": hosts, "vars": shared}}))
    (tmp_path / "play.yml").write_text(PLAY)
    subprocess.run(
        [*build_playbook_command(oldest=oldest), "-i", "inventory.json", "play.yml"],
        cwd=tmp_path,
        env={**os.environ, "ANSIBLE_COLLECTIONS_PATH": f"{ROOT}/.ansible/collections", "PYTHONPATH": ""},
        stdin=subprocess.DEVNULL,
        check=True,
    )
    to_d2, to_d3 = (tmp_path / "asked").read_text().splitlines()
    for word in ("d2.invalid", "Port=2202", "ops-d2", "/keys/d2", "root-d2", "d2.sh"):
        assert word in to_d2
    assert "d3.invalid" in to_d3
    assert (tmp_path / "fetched").read_text() == PLAY


def choose(for_d1, for_others):
    return f"{{{{ {for_d1} if inventory_hostname == 'd1' else {for_others} }}}}"


DELEGATES = {
    "remote": {"ansible_connection": choose("'local'", "'ssh'"), "ansible_port": 23, "ansible_become": True},
    "near": {"ansible_connection": choose("'ssh'", "'local'")},
    "controller": {"ansible_connection": "local"},
    "plain": {"ansible_host": "plain.invalid", "ansible_port": 24},
    "user": {"ansible_become": choose("false", "true")},
    "root": {"ansible_become": choose("true", "false")},
    "sudoer": {"ansible_become": True, "ansible_become_method": choose("'su'", "'sudo'")},
    "usual": {"ansible_port": choose("2201", "omit")},
    "forgotten": {"ansible_host": "{{ {'d1': 'd1.invalid'}[inventory_hostname] }}"},
}
PLAYS = """
- hosts: d1
  gather_facts: false
  ignore_errors: true
  ignore_unreachable: true
  tasks:
    - lvs.cluster.delegated: {builtin: command, options: {argv: [touch, "ran-{{ item }}"]}}
      loop: "{{ groups.delegates }}"
      delegate_to: "{{ item }}"
    - connection: local
      block:
        - lvs.cluster.delegated: {builtin: command, options: {argv: [touch, ran-by-keyword]}}
          loop: [d2]
          delegate_to: "{{ item }}"
    - lvs.cluster.delegated: {builtin: setup, options: {gather_subset: ["!all", "!min", env]}}
      loop: [localhost]
      delegate_to: "{{ item }}"
    - lvs.cluster.delegated: {builtin: command, options: {argv: ["true"]}}
      delegate_to: d2
      vars: {ansible_host: "{{ inventory_hostname }}.invalid"}
"""


@pytest.fixture(scope="module", params=VERSIONS)
def played(request, tmp_path_factory):
    """A folder with the output of PLAYS, and for each address a file `to-ADDRESS` with the arguments of ssh."""
    folder = tmp_path_factory.mktemp("delegates")
    record = f'for word; do host=$last; last=$word; done; echo "$@" >"{folder}/to-$host"; exit 255'
    shared = {
        "ansible_ssh_executable": write_script(folder / "ssh", record),
        "ansible_pipelining": True,
        "ansible_python_interpreter": sys.executable,
        "ansible_remote_tmp": str(folder),
    }
    inventory = {"all": {"hosts": {"d1": {}, "d2": {}}, "vars": shared}, "delegates": {"hosts": DELEGATES}}
    (folder / "inventory.json").write_text(json.dumps(inventory))
    (folder / "play.yml").write_text(PLAYS)
    settings = {"ANSIBLE_COLLECTIONS_PATH": f"{ROOT}/.ansible/collections", "PYTHONPATH": "", "TOKEN": "sesame"}
    output = subprocess.check_output(
        [*build_playbook_command(oldest=request.param), "-v", "-u", "ops", "-i", "inventory.json", "play.yml"],
        cwd=folder,
        env={**os.environ, **settings},
        stdin=subprocess.DEVNULL,
    )
    (folder / "output").write_bytes(output)
    return folder


def test_only_a_local_delegate_runs_on_the_controller(played):
    assert {path.name for path in played.glob("ran-*")} == {"ran-near", "ran-controller", "ran-by-keyword"}


def test_a_delegate_after_a_local_one_has_its_own_connection(played):
    assert "Port=24" in (played / "to-plain.invalid").read_text()


def test_another_type_of_connection_gets_all_settings(played):
    for word in ("Port=23", 'User="ops"', "sudo -H"):
        assert word in (played / "to-remote").read_text()


def test_the_delegate_decides_on_become(played):
    assert "sudo -H" in (played / "to-user").read_text()
    assert "sudo -H" in (played / "to-sudoer").read_text()
    assert "sudo -H" not in (played / "to-root").read_text()


def test_an_omitted_setting_has_its_default(played):
    assert "Port=" not in (played / "to-usual").read_text()


def test_a_delegate_without_an_address_is_not_replaced(played):
    assert not list(played.glob("to-*d1*"))


def test_an_address_in_the_play_counts_for_a_delegate_outside_it(played):
    assert (played / "to-d2.invalid").exists()


def test_verbose_output_has_no_facts(played):
    assert (played / "output").read_text().count("sesame") == 0
