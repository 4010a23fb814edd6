# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A short form that version 1.3 deployed with mh moves to wlc under load. The play says so, and no client notices."""

import json
import subprocess

import previous_release
import pytest
from cluster import Cluster
from director_plays import ROOT, VIP, serve, table
from failover_pair import HELD_PROGRAM
from netns import becomes
from topology import DEMO
from transactions import Site

pytestmark = [pytest.mark.hosts, pytest.mark.needs("history")]

DOWNLOADS, PORT = 30, 8080
SERVICES = [
    {"type": "http", "real_servers": "real_servers"},
    {"type": "tcp", "port": PORT, "real_servers": "real_servers"},
]


def serve_downloads(cluster, name):
    copy = ["scp", "-q", "-F", f"{cluster.folder}/ssh_config", HELD_PROGRAM, f"{name}:/root/held.py"]
    subprocess.run(copy, check=True)
    cluster.ssh(name, f"systemd-run python3 /root/held.py serve 0.0.0.0 {PORT}")


def list_schedulers(site):
    lines = [line.split() for name in site.directors for line in table(site.cluster, name).splitlines()]
    return {words[words.index("-s") + 1] for words in lines if words[0] == "-A"}


def test_nothing_is_lost(tmp_path):
    cluster, figures = Cluster.up(tmp_path / "lab", DEMO), tmp_path / "downloads.json"
    try:
        for name in ("r1", "r2"):
            serve(cluster, name)
            serve_downloads(cluster, name)
        site = Site(cluster)
        site.root = previous_release.checkout(tmp_path / "earlier", previous_release.WITH_HASH)
        site.change(lvs_cluster={"vip": VIP, "services": SERVICES})
        site.wait_for_holder("d1")
        assert list_schedulers(site) == {"mh"}
        site.root = ROOT
        command = cluster.inside(["python3", HELD_PROGRAM, str(DOWNLOADS), VIP, str(PORT), str(figures)])
        with subprocess.Popen(command) as downloads:
            try:
                becomes(lambda: figures.exists() and json.loads(figures.read_text())["open"], DOWNLOADS)
                # With adverts every 0.2 s, a busy machine causes failovers. They must cost nothing either.
                with site.undisturbed(has_election=True):
                    output = site.change()
                assert json.loads(figures.read_text())["open"] == DOWNLOADS
            finally:
                downloads.kill()
        assert "changes from mh to wlc" in " ".join(output.split())
        assert list_schedulers(site) == {"wlc"}
        assert site.read("/proc/sys/net/ipv4/vs/sloppy_tcp") == ["0\n"] * 2
    finally:
        cluster.down()
