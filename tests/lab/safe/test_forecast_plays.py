# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The forecast beside what clients count, and lvs_strict. The tests follow one another."""

import contextlib
import json
import subprocess

import pytest
from cluster import Cluster
from director_plays import VIP
from failover_pair import HELD_PROGRAM
from netns import becomes
from topology import DEMO
from transactions import Site

pytestmark = pytest.mark.hosts

DOWNLOADS, PORT, FLOATING = 4, 8080, "192.168.140.150"


def describe(*directors):
    vips = [{"address": VIP}, {"address": FLOATING, "reset_connections": True}]
    return {
        "vip": [{**vip, "directors": list(directors)} for vip in vips],
        "advert_int": 1,
        "services": [{"type": "tcp", "vip": VIP, "port": PORT, "real_servers": ["r1", "r2"]}],
    }


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    cluster = Cluster.up(tmp_path_factory.mktemp("forecast") / "lab", DEMO)
    try:
        for name in ("d1", "d2", "r1", "r2"):
            copy = ["scp", "-q", "-F", f"{cluster.folder}/ssh_config", HELD_PROGRAM, f"{name}:/root/held.py"]
            subprocess.run(copy, check=True)
            cluster.ssh(name, f"systemd-run python3 /root/held.py serve 0.0.0.0 {PORT}")
        site = Site(cluster, lvs_strict=True)
        site.change(lvs_cluster=describe("d1", "d2"))
        becomes(site.holders, ["d1"])
        yield site
    finally:
        cluster.down()


@contextlib.contextmanager
def downloading(site, address, path):
    """Yield a function that counts the open downloads. They never end by themselves."""
    command = site.cluster.inside(["python3", HELD_PROGRAM, str(DOWNLOADS), address, str(PORT), str(path)])

    def count_open():
        return path.exists() and json.loads(path.read_text())["open"]

    with subprocess.Popen(command) as downloads:
        try:
            becomes(count_open, DOWNLOADS)
            yield count_open
        finally:
            downloads.terminate()


def test_a_move_breaks_what_was_forecast_and_only_once_that_is_accepted(site, tmp_path):
    reset = f"VIP {FLOATING} will move from d1 to d2; its {DOWNLOADS} open connections will be reset"
    with downloading(site, VIP, tmp_path / "a") as balanced, downloading(site, FLOATING, tmp_path / "b") as floating:
        refused = site.start(lvs_cluster=describe("d2", "d1"))
        print(refused.output[-1500:])
        assert not refused.good
        assert reset in refused.output
        assert floating() == DOWNLOADS
        output = site.change(lvs_cluster=describe("d2", "d1"), lvs_accept_forecast=True)
        print(output[output.index("Forecast") :][:600], output[-2500:])
        becomes(floating, 0)
        assert balanced() == DOWNLOADS
    output = " ".join(output.split())  # Ansible folds long lines
    assert reset in output
    assert f"VIP {VIP} will move from d1 to d2; through the director, its" in output
    assert "has moved from d1 to d2, as forecast" in output
    assert "NOT AS FORECAST" not in output


def test_verify_fails_with_a_forgotten_standby(site):
    site.cluster.ssh("d1", "lvs-agent standby --for forever")
    play = site.start("verify")
    print(play.output[-1500:])
    assert not play.good
    assert "in-standby: d1: " in play.output
    site.cluster.ssh("d1", "lvs-agent standby --end")
    play = site.start("verify")
    assert play.good, play.output


def test_check_mode_fails_on_drift(site):
    play = site.start("site", "--check", lvs_cluster=describe("d1", "d2"))
    print(play.output[-1500:])
    assert not play.good
    assert "lvs_strict: these hosts differ from the configuration: d1, d2" in play.output
    play = site.start("site", "--check")
    assert play.good, play.output


def test_maintenance_is_forecast_and_stopped(site):
    play = site.start("maintain", lvs_accept_forecast=False)
    print(play.output[-2500:])
    assert not play.good
    assert f"VIP {FLOATING} will move from d2 to d1, then back to d2" in play.output
    assert "Put the director into standby" not in play.output
