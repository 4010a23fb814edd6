# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Molecule's hosts and the lab neither kill nor enter a stranger that has got a stored process or namespace number."""

from __future__ import annotations

import json
import os
import subprocess
from pathlib import Path

import pytest
from cluster import Cluster
from program import Program
from topology import Topology

pytestmark = pytest.mark.netns(limit=60)
HOSTS = Path(__file__).parents[3] / "extensions/molecule/default/hosts.sh"
START_DAEMON = """from subprocess import *
print(Popen(['/bin/sleep', '99'], env={}, start_new_session=True, stdout=DEVNULL, stderr=DEVNULL).pid)"""


def run(*words, check=True):
    return subprocess.run(words, capture_output=True, text=True, check=check)


def find_keeper(host):
    return Program.of(int((host / "pid").read_text()))


def give_numbers(host, stranger):
    (host / "pid").write_text(f"{stranger.pid}\n")
    (host / "space").write_text(os.readlink(f"/proc/{stranger.pid}/ns/net") + "\n")


@pytest.fixture
def stranger():
    words = ["unshare", "--net", "--mount", "--uts", "--ipc", "sh", "-c", "echo; exec sleep 99"]
    with subprocess.Popen(words, stdout=subprocess.PIPE) as process:
        process.stdout.readline()
        yield Program.of(process.pid)
        process.kill()


@pytest.fixture
def host(tmp_path):
    run(HOSTS, "up", tmp_path / "a folder", "d1=10.99.0.1/24")
    yield tmp_path / "a folder/d1"
    run(HOSTS, "down", tmp_path / "a folder")


def test_destroy_spares_a_stranger(host, stranger):
    find_keeper(host).kill()
    give_numbers(host, stranger)
    run(HOSTS, "down", host.parent)
    assert stranger.runs()
    assert not host.exists()


def test_destroy_spares_a_host_of_another_scenario(host, tmp_path):
    stale = tmp_path / "stale/d1"
    (stale / "files").mkdir(parents=True)
    (stale / "log").touch()
    keeper = find_keeper(host)
    give_numbers(stale, keeper)
    run(HOSTS, "down", stale.parent)
    assert keeper.runs()


@pytest.mark.parametrize("has_expired", [False, True])
def test_destroy_ends_all_its_own_processes(host, has_expired):
    daemon = Program.of(int(run(host / "python", "-c", START_DAEMON).stdout))
    keeper, switch = find_keeper(host), find_keeper(host.parent / "switch")
    if has_expired:
        keeper.kill()
    run(HOSTS, "down", host.parent)
    assert not daemon.runs()
    assert not keeper.runs()
    assert not switch.runs()


def test_python_enters_only_its_host(host, stranger):
    words = (host / "python3", "-c", "import os; print(os.uname().nodename)")
    assert run(*words).stdout == "d1\n"
    find_keeper(host).kill()
    give_numbers(host, stranger)
    refused = run(*words, check=False)
    assert refused.returncode == 1
    assert "this host has ended" in refused.stderr


def test_a_lab_of_an_earlier_boot_neither_enters_nor_kills_a_stranger(tmp_path_factory, stranger):
    folder = tmp_path_factory.mktemp("l")
    Cluster.up(folder, Topology(hosts=(), client=())).down()
    state = json.loads((folder / "cluster.json").read_text())
    state["keeper"] = [stranger.pid, stranger.began, "an-earlier-boot"]
    (folder / "cluster.json").write_text(json.dumps(state))
    assert Cluster(folder).run(["true"], check=False).returncode != 0
    Cluster(folder).down()
    assert stranger.runs()
