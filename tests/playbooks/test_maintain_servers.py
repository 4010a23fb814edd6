# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook maintain on the real servers of test_change_plays.py. r2 is in both clusters; a1 and b1 are master."""

from __future__ import annotations

import pytest
from test_change_plays import ADDRESSES, VERSIONS, Site

TASKS = "- {name: Deploy, lvs.cluster.agent_package: {}}\n"
NAMES = {address: host for host, address in ADDRESSES.items()}


def deploy(site, *variables):
    (site.folder / "release.yml").write_text(TASKS)
    return site.play(
        "maintain", "-e", " ".join(["maintain_servers=real_servers maintain_tasks=release.yml", *variables])
    )


def list_steps(site, server):
    """What happened to a server, and on which director."""
    steps = []
    for host, module, words in site.calls:
        if module == "real_server_state" and NAMES[words.split(":")[1]] == server:
            steps.append(f"{words.split(':')[0]} {host}")
        elif host == server and words != "check":
            steps.append("tasks" if module == "agent_package" else words)
    return ", ".join(steps)


@pytest.mark.parametrize("oldest", VERSIONS)
def test_each_server_has_one_drain_and_a_dead_one_is_skipped(tmp_path, oldest):
    site = Site(tmp_path, oldest=oldest)
    site.set("r1", stand_in_fault="dead")
    assert deploy(site, "drain_reload=nginx drain_timeout=77") == 4
    assert list_steps(site, "r1") == ""
    assert list_steps(site, "r3") == (
        "maintenance b1, maintenance b2, reload, drained b1, tasks, checked b1, checked b2, serving b1, serving b2"
    )
    first, second = (int(words.rpartition(":")[2]) for *_call, words in site.calls if "drained:192.0.2.6" in words)
    assert 0 < second <= first <= 77
    assert "director_standby" not in [module for _host, module, _words in site.calls]


@pytest.mark.parametrize(("batch", "oldest"), [(1, False), (2, False), pytest.param(2, True, marks=VERSIONS[1].marks)])
def test_a_server_that_fails_its_checks_stays_out_and_ends_the_deploy(tmp_path, batch, oldest):
    site = Site(tmp_path, oldest=oldest)
    site.set("r1", stand_in_fault="fails-checks")
    assert deploy(site, f"maintain_batch={batch}") == 2
    assert list_steps(site, "r1").endswith("tasks, checked a1, checked a2")
    assert list_steps(site, "r2").endswith("serving b2") if batch == 2 else not list_steps(site, "r2")
    assert list_steps(site, "r3") == ""
    assert "HTTP_GET fails: {{ 1 + 1 }}. It stays drained" in site.output


def test_a_drain_that_one_director_refuses_is_undone(tmp_path):
    site = Site(tmp_path)
    site.set("a2", stand_in_fault="refuses-drains")
    assert deploy(site) == 2
    assert [list_steps(site, host) for host in ("r1", "r2")] == ["maintenance a1, maintenance a2, serving a1", ""]
    assert "too few would be left. It was left alone" in site.output


@pytest.mark.parametrize(("variable", "words"), [("", "no such unit"), ("maintain_servers=", "no server is left")])
def test_a_mistake_changes_nothing(tmp_path, variable, words):
    site = Site(tmp_path)
    site.set("r3", drain_reload="typo")
    assert deploy(site, variable) == 2
    assert words in site.output
    assert {module for _host, module, _words in site.calls} <= {"director_info", "unit_reload"}


@pytest.mark.parametrize("oldest", VERSIONS)
def test_the_playbook_drain_reloads_between_the_drain_and_the_wait(tmp_path, oldest):
    site = Site(tmp_path, oldest=oldest)
    site.set("r1", drain_reload="nginx")
    assert site.play("drain", "-e", "drain_server=r1 drain_timeout=77", "--limit", "a1") == 0
    assert list_steps(site, "r1") == "drained a1, maintenance a1, reload, drained a1"  # the first is a dry run
    assert ["a1", "real_server_state", "drained:192.0.2.5:77"] in site.calls


@pytest.mark.parametrize("oldest", VERSIONS)
def test_a_switch_returns_the_new_servers_everywhere_before_it_drains(tmp_path, oldest):
    site = Site(tmp_path, oldest=oldest)
    assert site.play("drain", "-e", "drain_server=r1,r2 drain_switch_to=r3", "--limit", "a") == 0
    changes = [words for _host, module, words in site.calls if module == "real_server_state"][2:]
    assert changes == ["serving:192.0.2.7:"] * 2 + ["drained:192.0.2.5:60"] * 2


def test_a_mistyped_member_of_a_list_changes_nothing(tmp_path):
    site = Site(tmp_path)
    assert site.play("drain", "-e", "drain_server=real_servers,r9", "--limit", "a1") == 2
    assert "r9 is a real server of no director" in site.output
    assert len(site.calls) == 1
