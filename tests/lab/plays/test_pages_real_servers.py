# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deploys, and adding and removing servers, as pasted, while a client counts lost requests: `make plays`.

The user's ansible.cfg has `strategy = free`. The tests follow one another.
"""

from __future__ import annotations

import contextlib
import dataclasses
import re

import pages
import pytest
import yaml
from cluster import Cluster
from director_plays import VIP, Load, serve, table
from pages import shown, typed
from topology import DEMO, HostSpec

from testrun.oldest_ansible import OLDEST_PROGRAMS, needs_oldest_ansible

pytestmark = pytest.mark.hosts

HOSTS = dataclasses.replace(DEMO, hosts=(*DEMO.hosts, HostSpec("r3", (("lan", "192.168.140.138/24"),))))
SITE = "ansible-playbook -i inventory.yml lvs.cluster.site"
RATE = 20  # requests a second


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    cluster = Cluster.up(tmp_path_factory.mktemp("servers") / "lab", HOSTS)
    for name in ("r1", "r2", "r3"):
        serve(cluster, name)
    yield cluster
    cluster.down()


@pytest.fixture(scope="module")
def user(cluster, tmp_path_factory):
    user = pages.installed(cluster, tmp_path_factory.mktemp("user"), "")
    user.environment["ANSIBLE_STRATEGY"] = "free"
    user.paste(pages.QUICK_START)
    user.type(SITE)
    return user


@contextlib.contextmanager
def losing_nothing(user):
    load = Load(user.cluster, user.home / "load.json", RATE)
    try:
        yield
    finally:
        figures = load.stop()
        print({name: figures[name] for name in ("asked", "failed", "slow", "longest")})
    assert figures["asked"] > RATE
    assert not any(figures["failed"].values())


def edit(path, change):
    content = yaml.safe_load(path.read_text())
    change(content)
    path.write_text(yaml.safe_dump(content))


def test_a_rolling_deploy_loses_no_request(cluster, user):
    def list_pids():
        return {cluster.ssh(name, "hostname; systemctl show -p MainPID load").stdout for name in ("r1", "r2")}

    files = {name: shown("deploys#a-rolling-deploy", f"# {name}") for name in ("deploy.yml", "release.yml")}
    for name, text in files.items():
        (user.folder / name).write_text(text.replace("name: web", "name: load"))
    before = list_pids()
    with losing_nothing(user):
        user.type("ansible-playbook -i inventory.yml deploy.yml")
    assert not list_pids() & before
    assert all(table(cluster, name).count("-w 1") == 2 for name in ("d1", "d2"))


def test_a_drain_below_the_floor_changes_no_director(cluster, user):
    output = user.type(f"! {typed('deploys#drain-a-server', 'drain_timeout')[0]} -e drain_floor=2")
    assert "nothing was changed" in " ".join(output.split())
    assert all(table(cluster, name).count("-w 1") == 2 for name in ("d1", "d2"))


def test_a_server_is_added_and_another_removed(cluster, user):
    inventory, variables = user.folder / "inventory.yml", user.folder / "group_vars/all.yml"
    staying = yaml.safe_load(shown("changes#remove-a-server", "real_servers: ["))
    with losing_nothing(user):
        added = yaml.safe_load(shown("changes#add-a-server", "real_servers:\n"))
        edit(inventory, lambda groups: groups.update(added))
        assert "3 of 3 servers up" in user.type(SITE)
        edit(variables, lambda content: content["lvs_cluster"]["services"][0].update(staying))
        assert "2 of 2 servers up" in user.type(SITE)
    assert f" {VIP}/" not in cluster.ssh("r2", "ip -o address").stdout
    assert all("192.168.140.139" not in cluster.ssh(name, "lvs-agent drain").stdout for name in ("d1", "d2"))


@needs_oldest_ansible
def test_ansible_runner_plays_the_site_and_keeps_its_events(user):
    user.environment["ANSIBLE_PYTHON_INTERPRETER"] = "/usr/bin/python3"  # 2.16 finds none behind a noisy login
    command = f"PATH={user.home}/bin:{OLDEST_PROGRAMS}:$PATH ansible-runner run . --ident site"
    output = user.type(f"{command} --inventory {user.folder}/inventory.yml -p lvs.cluster.site")
    assert set(pages.changes(re.sub(r"\x1b\[[0-9;]*m", "", output)).values()) == {0}
    events = (user.folder / "artifacts/site/job_events").glob("*.json")
    assert any("2 of 2 servers up" in path.read_text() for path in events)


def test_a_stopped_director_does_not_block_a_weight(cluster, user):
    cluster.ssh("d2", "systemctl stop lvs-agent")
    assert "no engine runs" in user.type(f"! {typed('deploys#change-a-weight', 'weight_value')[0]}")
    assert cluster.ssh("d1", "lvs-agent weight").stdout.startswith("192.168.140.137  weight 5  by ")
