#!/usr/bin/env python3
# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster that the last release has set up, with two revisions, a drain, a weight and a standby.

previous_release.py FOLDER      set it up on lab hosts, and copy what they store into FOLDER (tests/vectors/state)
"""

from __future__ import annotations

import contextlib
import io
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path

import yaml

sys.path.insert(0, str(Path(__file__).parents[1] / "hosts"))
sys.path.insert(0, str(Path(__file__).parents[3] / "tools"))

from cluster import Cluster
from director_plays import ROOT, VIP, serve, table
from failover_pair import HELD_PROGRAM
from netns import becomes
from topology import DEMO
from transactions import Site

COMMIT = "efb73fad8eea6b6e87d037c080d6c8b4b19e5964"
"""Version 1.5."""
STATE = ("/var/lib/lvs-cluster", "/var/lib/lvs-agent", "/run/lvs-cluster", "/run/lvs-agent")
DOWNLOAD_PORT = 8080
WEIGHTED, DRAINED = (host.address for host in DEMO.hosts[2:])


def checkout(folder: Path) -> Path:
    """The collection of the last release, ready to be played from."""
    archive = subprocess.run(["git", "archive", COMMIT], cwd=ROOT, check=True, capture_output=True).stdout
    with tarfile.open(fileobj=io.BytesIO(archive)) as opened:
        opened.extractall(folder, filter="data")
    subprocess.run([sys.executable, "conftest.py"], cwd=folder, check=True, capture_output=True)
    return folder


@contextlib.contextmanager
def start_site(folder, topology, servers):
    """Hosts for the last release, of which `servers` answer requests and send downloads."""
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
            cluster.ssh(name, f"systemd-run python3 /root/held.py serve 0.0.0.0 {DOWNLOAD_PORT}")
        site = Site(cluster, folder / "inventory.yml")
        site.root = checkout(folder / "earlier")
        yield site
    finally:
        cluster.down()


def deploy(site, *clusters):
    """Deploy these in turn, and put d2 into standby. Returns the revisions. Later plays are those of this checkout."""
    revisions = []
    for cluster in clusters:
        site.change(lvs_cluster=cluster)
        revisions.append(site.revision())
    assert len(set(revisions)) == len(clusters)
    site.cluster.ssh("d2", "lvs-agent standby --for forever")
    site.wait_for_holder("d1")
    site.root = ROOT
    return revisions


def describe_balancer(delay_loop, *further_services):
    common = {"real_servers": "real_servers", "delay_loop": delay_loop}
    services = [{"type": "http", **common}, {"type": "tcp", "port": DOWNLOAD_PORT, **common}]
    return {"vip": VIP, "services": [*services, *further_services]}


def read_weights(site):
    """The pairs of a real server's address in the inventory and its weight, in all services of all directors."""
    lines = [line.split() for name in site.directors for line in table(site.cluster, name).splitlines()]
    servers = [words for words in lines if words[0] == "-a"]
    pairs = {(words[words.index("-r") + 1].partition(":")[0], int(words[words.index("-w") + 1])) for words in servers}
    return {(address, weight) for address, weight in pairs if address in (WEIGHTED, DRAINED)}


def weigh_and_drain(site):
    site.cluster.ssh("d1", f"lvs-agent weight {WEIGHTED} 7 && lvs-agent drain {DRAINED}")
    becomes(lambda: read_weights(site), {(WEIGHTED, 7), (DRAINED, 0)})


def record(cluster, folder: Path) -> None:
    """Keep what the collection remembers on each host, by host and path."""
    for name in cluster.hosts:
        listing = cluster.ssh(name, f"find {' '.join(STATE)} -type f 2>/dev/null | sort", check=False).stdout
        for path in listing.split():
            place = folder / name / path[1:]
            place.parent.mkdir(parents=True, exist_ok=True)
            subprocess.run(["scp", "-q", "-F", f"{cluster.folder}/ssh_config", f"{name}:{path}", place], check=True)


def main() -> None:
    with tempfile.TemporaryDirectory(prefix="earlier") as work, start_site(Path(work), DEMO, ("r1", "r2")) as site:
        deploy(site, describe_balancer(3), describe_balancer(2))
        weigh_and_drain(site)
        record(site.cluster, Path(sys.argv[1]))


if __name__ == "__main__":
    main()
