# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook maintain, on the two clusters of test_change_plays.py. a1 and b1 are master."""

from __future__ import annotations

import pytest
from test_change_plays import VERSIONS, Site

TASKS = """
- name: Patch
  ansible.builtin.assert:
    that: inventory_hostname != failing | default('')
- name: Use the host
  lvs.cluster.agent_package:
"""
SECRET_TASKS = """
- name: Log in
  ansible.builtin.fail:
    msg: "{{ 'sesame' | upper }} is the wrong password"
  when: inventory_hostname == 'b2'
  no_log: true
"""
TURN = ["standby", "tasks", "ready", "serving"]


def list_steps(site, cluster):
    steps = [(host, "tasks" if module == "agent_package" else state) for host, module, state in site.calls]
    return [f"{host} {step}" for host, step in steps if host.startswith(cluster) and step in TURN]


def take_turns(*hosts):
    return [f"{host} {step}" for host in hosts for step in TURN]


@pytest.mark.parametrize("oldest", VERSIONS)
def test_failing_tasks_stop_only_their_cluster(tmp_path, oldest):
    site = Site(tmp_path, oldest=oldest)
    (tmp_path / "patch.yml").write_text(TASKS)
    assert site.play("maintain", "-e", f"maintain_tasks={tmp_path}/patch.yml failing=a2") == 2
    assert list_steps(site, "a") == ["a2 standby", "a2 standby"]
    assert list_steps(site, "b") == take_turns("b2", "b1")
    assert "It stays in standby" in site.output
    assert "a1 was left alone, because the maintenance of a2 has failed" in site.output


def test_the_last_director_is_left_alone(tmp_path, monkeypatch):
    site = Site(tmp_path)
    (tmp_path / "patch.yml").write_text(TASKS)
    monkeypatch.setenv("PWD", "/")  # as ansible-runner leaves it: not the working directory
    site.set("a2", stand_in_fault="dead")
    assert site.play("maintain", "-e", "maintain_tasks=patch.yml", "--limit", "a,b1") != 0
    assert (list_steps(site, "a"), list_steps(site, "b")) == ([], take_turns("b1"))
    assert "a1 was left alone: it is the last" in site.output


@pytest.mark.parametrize("oldest", VERSIONS)
def test_no_reboot_of_a_director_that_serves_again_and_no_secret_of_a_failed_task(tmp_path, oldest):
    site = Site(tmp_path, oldest=oldest)
    (tmp_path / "patch.yml").write_text(SECRET_TASKS)
    site.set("a2", stand_in_fault="serves-again")
    assert site.play("maintain", "--check", "-e", f"maintain_tasks={tmp_path}/patch.yml maintain_reboot=true") == 2
    assert ("Reboot the director" in site.output, '"Log in": SESAME' in site.output) == (False, False)
    assert "it is MASTER of V. It stays in standby" in site.output
    assert "no_log hides the reason. It stays in standby" in site.output


def test_a_missing_file_changes_nothing(tmp_path):
    site = Site(tmp_path)
    assert site.play("maintain", "-e", "maintain_tasks=nowhere.yml") == 2
    assert (site.calls, "nowhere.yml. Nothing was changed" in site.output) == ([], True)


@pytest.mark.parametrize("oldest", VERSIONS)
def test_a_master_takes_its_clients_back_from_a_backup_that_fails_them(tmp_path, oldest):
    site = Site(tmp_path, oldest=oldest)
    (tmp_path / "patch.yml").write_text(TASKS)
    site.set("a1", stand_in_fault="is-needed")
    assert site.play("maintain", "-e", f"maintain_tasks={tmp_path}/patch.yml", "--limit", "a1") == 2
    assert list_steps(site, "a") == ["a1 standby", "a1 serving"]
    assert site.read("a1")["reclaimed"] == ["V"]
    assert "It has taken them back" in site.output


def test_an_outage_that_was_there_before_does_not_stop_the_maintenance(tmp_path):
    site = Site(tmp_path)
    site.set("a1", stand_in_fault="old-outage")
    assert site.play("maintain", "--limit", "a1") == 0
    assert list_steps(site, "a") == ["a1 standby", "a1 ready", "a1 serving"]


def test_a_director_that_cannot_stand_by_is_left_alone(tmp_path):
    site = Site(tmp_path)
    (tmp_path / "patch.yml").write_text(TASKS)
    site.set("a1", stand_in_fault="cannot-move")
    assert site.play("maintain", "-e", f"maintain_tasks={tmp_path}/patch.yml", "--limit", "a1") == 2
    assert list_steps(site, "a") == ["a1 standby"]
    assert "a1 was left alone: no director took over {{ 1 + 1 }}" in site.output
