# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Short forms that version 1.3 deployed are upgraded and rolled back under load, and keep what their operators asked for."""

import contextlib
import json
import subprocess
from dataclasses import replace

import previous_release
import pytest
import yaml
from cluster import Cluster
from director_plays import ROOT, VIP, serve, table
from failover_pair import HELD_PROGRAM
from netns import becomes
from topology import DEMO
from transactions import Site

pytestmark = [pytest.mark.hosts, pytest.mark.needs("history")]

DOWNLOADS, PORT = 30, 8080
WEIGHTED, DRAINED = (host.address for host in DEMO.hosts[2:])
# What one version may set up on a director, and the other one would not know how to remove.
KERNEL_STATE = "ip rule; ip -o address | cut -d' ' -f2-8; nft list tables; cat /proc/sys/net/ipv4/vs/sloppy_tcp"


@contextlib.contextmanager
def start_site(folder, topology, servers):
    """Hosts for the previous release, of which `servers` answer requests and send downloads."""
    inventory = {}
    for host in topology.hosts:
        group = inventory.setdefault("directors" if host.name.startswith("d") else "real_servers", {"hosts": {}})
        group["hosts"][host.name] = {"lvs_address": host.address}
    (folder / "inventory.yml").write_text(yaml.safe_dump(inventory))
    cluster = Cluster.up(folder / "lab", topology)
    try:
        for name in servers:
            serve(cluster, name)
            copy = ["scp", "-q", "-F", f"{cluster.folder}/ssh_config", HELD_PROGRAM, f"{name}:/root/held.py"]
            subprocess.run(copy, check=True)
            cluster.ssh(name, f"systemd-run python3 /root/held.py serve 0.0.0.0 {PORT}")
        site = Site(cluster, folder / "inventory.yml")
        site.root = previous_release.checkout(folder / "earlier", previous_release.WITH_HASH)
        yield site
    finally:
        cluster.down()


def deploy(site, *clusters):
    """Deploy these in turn, and put d2 into standby. Returns the revisions."""
    revisions = []
    for cluster in clusters:
        site.change(lvs_cluster=cluster)
        revisions.append(site.revision())
    assert len(set(revisions)) == len(clusters)
    site.cluster.ssh("d2", "lvs-agent standby --for forever")
    site.wait_for_holder("d1")
    site.root = ROOT
    return revisions


@contextlib.contextmanager
def downloading(site, figures):
    """Asserts that no download breaks meanwhile."""
    command = site.cluster.inside(["python3", HELD_PROGRAM, str(DOWNLOADS), VIP, str(PORT), str(figures)])
    with subprocess.Popen(command) as downloads:
        try:
            becomes(lambda: figures.exists() and json.loads(figures.read_text())["open"], DOWNLOADS)
            yield
            print(figures.read_text())
            assert json.loads(figures.read_text())["open"] == DOWNLOADS
        finally:
            downloads.kill()


def read_programs(site):
    return set(site.run("readlink /usr/local/lib/lvs-agent/current"))


def read_lines(site, option):
    tables = [sorted(table(site.cluster, name).splitlines()) for name in site.directors]
    return [line.split() for lines in tables for line in lines if line.startswith(option)]


def read_schedulers(site):
    return {words[words.index("-s") + 1] for words in read_lines(site, "-A")}


def read_weights(site):
    return {(words[words.index("-r") + 1], words[words.index("-w") + 1]) for words in read_lines(site, "-a")}


def play_undisturbed(site, playbook, revisions):
    """Play under load. No request may fail, and the standby and the revisions must remain. Returns the output."""
    with site.undisturbed():
        play = site.start(playbook)
        assert play.good, play.output + site.journals()
    status = json.loads(site.run("lvs-agent status --json")[1])
    assert "in-standby" in [problem["code"] for problem in status["problems"]]
    for revision in revisions:
        assert all(site.run(f"grep -l {revision} /var/lib/lvs-cluster/confirmed/revisions.json"))
    return " ".join(play.output.split())


def describe_balancer(delay_loop):
    common = {"real_servers": "real_servers", "delay_loop": delay_loop}
    return {"vip": VIP, "services": [{"type": "http", **common}, {"type": "tcp", "port": PORT, **common}]}


def test_a_load_balancer_moves_to_wlc_and_back(tmp_path):
    weights = {(f"{WEIGHTED}:{port}", "7") for port in (80, PORT)} | {(f"{DRAINED}:{port}", "0") for port in (80, PORT)}
    with start_site(tmp_path, DEMO, ("r1", "r2")) as site:
        revisions = deploy(site, describe_balancer(3), describe_balancer(2))
        earlier, kernels = read_programs(site), site.run(KERNEL_STATE)
        assert read_schedulers(site) == {"mh"}
        with downloading(site, tmp_path / "downloads.json"):
            site.cluster.ssh("d1", f"lvs-agent weight {WEIGHTED} 7 && lvs-agent drain {DRAINED}")
            becomes(lambda: read_weights(site), weights)

            assert "changes from mh to wlc" in play_undisturbed(site, "upgrade", revisions)
            assert read_programs(site).isdisjoint(earlier)
            assert (read_schedulers(site), read_weights(site)) == ({"wlc"}, weights)
            assert site.read("/proc/sys/net/ipv4/vs/sloppy_tcp") == ["0\n"] * 2

            play_undisturbed(site, "rollback", revisions)
            assert (read_programs(site), site.revision()) == (earlier, revisions[-1])
            assert (read_schedulers(site), read_weights(site)) == ({"mh"}, weights)
            assert site.run(KERNEL_STATE) == kernels


def test_a_load_balancer_moves_to_wlc_with_both_servers_and_a_ready_backup(tmp_path):
    with start_site(tmp_path, DEMO, ("r1", "r2")) as site:
        site.change(lvs_cluster=describe_balancer(2))
        site.wait_for_holder("d1")
        site.root = ROOT
        # With adverts every 0.2 s, a busy machine causes failovers. They must cost nothing either.
        with downloading(site, tmp_path / "downloads.json"), site.undisturbed(has_election=True):
            output = site.change()
        assert "changes from mh to wlc" in " ".join(output.split())
        assert read_schedulers(site) == {"wlc"}


def test_a_floating_ip_is_upgraded_and_rolled_back(tmp_path):
    tracks = ({"unit": "load", "port": 80, "path": path} for path in ("/", "/health"))
    with start_site(tmp_path, replace(DEMO, hosts=DEMO.hosts[:2]), ("d1", "d2")) as site:
        revisions = deploy(site, *({"vip": VIP, "track": track} for track in tracks))
        earlier, kernels = read_programs(site), site.run(KERNEL_STATE)
        with downloading(site, tmp_path / "downloads.json"):
            play_undisturbed(site, "upgrade", revisions)
            assert read_programs(site).isdisjoint(earlier)

            play_undisturbed(site, "rollback", revisions)
            assert (read_programs(site), site.revision()) == (earlier, revisions[-1])
            assert site.run(KERNEL_STATE) == kernels
