# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lock of a cluster: its commands in a real shell, and the process that renews it."""

from __future__ import annotations

import os
import subprocess
import time

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import lock_keeper_io, play_lock
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory


@pytest.fixture
def run(tmp_path, monkeypatch):
    monkeypatch.setattr(play_lock, "RUN", str(tmp_path / "run"))
    monkeypatch.setattr(play_lock, "_SYSTEMD", str(tmp_path))
    return tmp_path / "run"


def execute(command):
    """ansible-core 2.19 and older append a command."""
    return subprocess.run(["/bin/sh", "-c", f"{command} && sleep 0"], capture_output=True, text=True, check=True).stdout


def request(token, holder="someone"):
    output = execute(play_lock.format_request(token, holder))
    return "taken" if play_lock.TAKEN in output else play_lock.find_holder(output)


def test_only_the_holder_renews_or_releases_the_lock(run):
    holder = "o'brien $(touch x) `id` \\n *"
    assert [request("a1", holder), request("b2"), request("a1", holder)] == ["taken", holder, "taken"]
    execute(play_lock.format_release("b2"))
    assert request("b2") == holder
    execute(play_lock.format_release("a1"))
    assert (list(run.iterdir()), request("b2")) == ([], "taken")


def test_a_lock_that_nobody_renews_ends(run, monkeypatch):
    monkeypatch.setattr(play_lock, "LEASE_TIME", 0)
    assert [request("a1"), request("b2")] == ["taken", "taken"]


def test_a_host_without_systemd_gets_no_lock(run, monkeypatch):
    monkeypatch.setattr(play_lock, "_SYSTEMD", str(run))
    assert (request("a1"), run.exists()) == ("", False)


@pytest.mark.parametrize(
    ("play_hosts", "locked"),
    [(["a1", "a2", "b1", "r1"], {"a1": ["a1", "a2"], "b1": ["b1"]}), (["a2"], {"a2": ["a1", "a2"]}), (["r1"], {})],
)
def test_one_host_locks_all_directors_of_its_cluster(play_hosts, locked):
    inventory = Inventory({"directors": ["a1", "a2", "b1"]}, lambda host: {"lvs_cluster_name": host[0]})
    found = {host: play_lock.list_directors(inventory, host, play_hosts) for host in play_hosts}
    assert {host: directors for host, directors in found.items() if directors} == locked


def appears(path):
    deadline = time.monotonic() + 60
    while not path.exists() and time.monotonic() < deadline:
        time.sleep(0.01)
    return path.exists()


@pytest.mark.parametrize("end", ["the playbook ends", "Ansible is killed"])
def test_the_keeper_outlasts_a_lost_director_but_not_its_play(tmp_path, monkeypatch, end):
    def renew():
        (tmp_path / ("renewed" if (tmp_path / "lost").exists() else "lost")).touch()
        raise OSError

    monkeypatch.setattr(lock_keeper_io, "RENEWAL_INTERVAL", 0)
    marker, (reader, writer) = tmp_path / "marker", os.pipe()
    marker.touch()
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE) as play:
        lock_keeper_io.start(play.pid, marker, renew, (tmp_path / "released").touch)
        os.close(writer)
        with open(reader, "rb") as output:
            assert output.read() == b"", "it keeps no pipe of the play open"
        assert (appears(tmp_path / "renewed"), (tmp_path / "released").exists()) == (True, False)
        if end == "the playbook ends":
            marker.unlink()
        else:
            play.kill()
            play.wait()
        assert appears(tmp_path / "released")


def roll_back(token):
    return play_lock.find_holder(execute(play_lock.format_request(token, "rollback", is_urgent=True)))


@pytest.mark.usefixtures("run")
def test_a_rollback_takes_the_lock_only_from_a_play_that_waits():
    assert (request("a1", "site"), roll_back("b2")) == ("taken", "site")
    execute(play_lock.format_pause("a1"))
    assert play_lock.KEPT in execute(play_lock.format_resumption("a1"))
    assert roll_back("b2") == "site"
    execute(play_lock.format_pause("a1"))
    assert (request("c3"), roll_back("b2"), request("a1"), roll_back("d4")) == ("site", "", "rollback", "rollback")
    execute(play_lock.format_release("b2"))
    assert request("a1") == "taken", "its keeper goes on"
    assert play_lock.LOST in execute(play_lock.format_resumption("a1"))
