# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""In which order playbooks change directors, and who takes their addresses: the playbooks' own words, by Ansible on
hosts that are nowhere. What modules would have found is said in the inventory."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import Standing
from ansible_collections.lvs.cluster.plugins.module_utils.engine import layout

ROOT = Path(__file__).parents[2]
SITE, UPGRADE = (yaml.safe_load((ROOT / "playbooks" / f"{name}.yml").read_text()) for name in ("site", "upgrade"))
# By cluster and director: whom the files make master, and who holds addresses now.
CLUSTERS = {
    "bare": {"b1": "master", "b2": "", "b3": ""},
    "usual": {"u1": "master holds", "u2": ""},
    "taken over": {"t2": "holds", "t1": "master"},
    "active-active": {"a1": "master holds", "a2": "master holds"},
    "one": {"o1": "master holds"},
}
FIRST_AND_LAST = [
    (["b2"], ["b1"]), (["u2"], ["u1"]), (["t1"], ["t2"]), ([], ["a1", "a2"]), ([], ["o1"]), (["x2"], ["x1"])
]  # fmt: skip
LEAVING = {"x1": "holds", "x2": ""}  # director_state: absent


SETTLED = {"bare": "b3"}
"""Directors that are as they are to be: only looked at."""
ANYBODY = {"hosts": "all", "tasks": [{"ansible.builtin.debug": {"msg": "a play before it"}}]}


def director_info(words, host=""):
    """A director that was asked."""
    holds = ["192.0.2.80"] if "holds" in words else []
    return {"settled": host in SETTLED.values(), "director": {"engine": "agent", "holds": holds}}


def asked(variable, checked):
    """The directors, after they and cluster_check were asked."""
    states = {**LEAVING, **{host: words for of in CLUSTERS.values() for host, words in of.items()}}
    return {
        "directors": {
            "hosts": {host: {variable: director_info(words, host), **checked} for host, words in states.items()}
        }
    }


def play(folder, groups, plays):
    """What Ansible says."""
    (folder / "inventory.yml").write_text(json.dumps(groups))
    (folder / "play.yml").write_text(
        json.dumps([{"gather_facts": False, "connection": "local", **one} for one in plays])
    )
    done = subprocess.run(
        [sys.executable, "-m", "ansible", "playbook", "-i", str(folder / "inventory.yml"), str(folder / "play.yml")],
        cwd=ROOT, env=dict(os.environ, ANSIBLE_NOCOLOR="1", ANSIBLE_FORKS="1"), capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def known():
    """What cluster_check would have found."""
    masters = [host for of in CLUSTERS.values() for host, words in of.items() if "master" in words]
    return {"masters": masters, "clusters": {name: list(of) for name, of in CLUSTERS.items()}}


def looked(words, host=""):
    """The result of director_drift_info."""
    standing = Standing("old", "agent", ("192.0.2.80",) if "holds" in words else ()).dump()
    return {**director_info(words, host), "standing": standing, "token": "t", "leaves": host in LEAVING}


def test_site_changes_last_who_holds_addresses_and_else_who_will(tmp_path):
    turns = next(one for one in SITE if "'turns'" in one.get("hosts", ""))
    say = {"ansible.builtin.debug": {"msg": "turn of {{ inventory_hostname }}"}}
    hosts = {
        host: {"director_inspection": looked(words, host), "site_check": known(), "lvs_cluster_name": name}
        for name, of in {**CLUSTERS, "leaving": LEAVING}.items()
        for host, words in of.items()
    }
    plays = [ANYBODY, {"hosts": turns["hosts"], "serial": turns["serial"], "tasks": [say]}]
    sequence = re.findall(r"turn of (\w+)", play(tmp_path, {"directors": {"hosts": hosts}}, plays))
    assert not set(sequence) & set(SETTLED.values())
    for first, last in FIRST_AND_LAST:
        turn = [host for host in sequence if host in first + last]
        assert (sorted(turn[: len(first)]), sorted(turn[len(first) :])) == (first, last)


@pytest.mark.parametrize(("played", "expected"), [({"d1", "d2"}, ["r1", "r2"]), ({"d2"}, ["r2"]), ({}, ["r2"])])
def test_site_takes_from_real_servers_what_no_director_can_send(tmp_path, played, expected):
    """played: the directors that were changed; a --limit or a tag leaves others out."""
    kept = {"real_server_settled": {"kept": ["address 192.0.2.80/32 lo"]}}
    real = {"r1": kept, "r2": {**kept, "real_server_state": "absent"}, "r3": {"real_server_settled": {"kept": []}}}
    directors = {
        host: {
            "director_inspection": looked(""),
            "lvs_turn": {"token": "t" if host in played else "of an earlier play"},
        }
        for host in ("d1", "d2")
    }
    finish = yaml.safe_load((ROOT / "playbooks/plays/finish.yml").read_text())
    removal = next(one for one in finish if one["tasks"][0].get("vars", {}).get("real_server_phase") == "remove")
    say = {"ansible.builtin.debug": {"msg": "taken from {{ inventory_hostname }}"}}
    groups = {"real_servers": {"hosts": real}, "directors": {"hosts": directors}}
    output = play(tmp_path, groups, [ANYBODY, {"hosts": removal["hosts"], "tasks": [say]}])
    assert re.findall(r"taken from (\w+)", output) == expected


def test_upgrade_changes_the_backups_of_the_preflight_first(tmp_path):
    """tests/unit/health/test_handover.py has which directors these are, and who takes the addresses."""
    order = next(task for one in UPGRADE for task in one.get("tasks", ()) if "ansible.builtin.group_by" in task)
    say = {"ansible.builtin.debug": {"msg": "turn of {{ inventory_hostname }}"}}
    turns = [{"hosts": one["hosts"], "serial": 1, "tasks": [say]} for one in UPGRADE if "roles" in one]
    groups = {"directors": {"hosts": {"d1": {}, "d2": {}}, "vars": {"health_preflight": {"backups": ["d2"]}}}}
    output = play(tmp_path, groups, [{"hosts": "directors", "tasks": [order]}, *turns])
    assert re.findall(r"turn of (\w+)", output) == ["d2", "d1"]


def test_upgrade_says_when_the_addresses_did_not_move(tmp_path):
    turns = next(one for one in UPGRADE if one.get("hosts") == "lvs_now_masters")
    agent = str(tmp_path / "lvs-agent")  # not there
    here = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
    groups = {"all": {"vars": here}, "lvs_now_backups": {"hosts": {"d2": {}}}, "lvs_now_masters": {"hosts": {"d1": {}}}}
    moves = [
        {"host": host, "command": command, "instances": ["VI_1"], "successor": "d2"}
        for host, command in (("d2", "takeover"), ("d1", "standby"))
    ]
    variables = {"upgrade_agent": agent, "upgrade_handover": {"moves": moves}}
    output = play(tmp_path, groups, [{"hosts": turns["hosts"], "vars": variables, "tasks": turns["pre_tasks"][-2:]}])
    for words in ("takeover on d2", "standby on d1"):
        assert f"WARNING: {agent} {words} did not move the addresses" in " ".join(output.split())


def test_upgrade_runs_the_agent_that_the_role_installs():
    turns = next(one for one in UPGRADE if one.get("hosts") == "lvs_now_masters")
    assert turns["vars"]["upgrade_agent"] == layout.LAUNCHER
    runs = [task["ansible.builtin.command"]["argv"].split(",")[0] for task in turns["pre_tasks"] + turns["post_tasks"]
            if "ansible.builtin.command" in task]  # fmt: skip
    assert runs == ["{{ [upgrade_agent"] * 2
