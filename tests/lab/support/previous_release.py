#!/usr/bin/env python3
# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster that an earlier version of this collection set up, for what later versions have to go on with.

    previous_release.py FOLDER      set it up on lab hosts, and keep in FOLDER what it leaves on each of them (tests/vectors/state)

d1 had a keepalived of its own before; r2 is drained, and the mastership is with d2 because somebody asked for it.
"""

from __future__ import annotations

import io
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parents[1] / "hosts"))

import plays
from netns import wait

COMMITS = {
    "format-1": "3ce421c0cee907a25e26676b0b08260cae0bc986",
    "before-revisions": "2718b369ac8695548e48aec3d126ddbbac6aac14",
}
"""The commits whose clusters later versions must take over."""
WITH_REVISIONS = "c9fb5f587068d653d47cdfbffa5400f015ea3282"
"""The first commit with stored revisions and weights."""
WITH_COMPARISON = "ab65e0fb649f3c201575011615625d7220007541"
"""Version 1.1, whose directors compare their services, but take no leases."""
WITH_LEASES = "a789b83f3a99f56cc84d52f62fd7bdb04dd1835d"
"""Version 1.2."""
WITH_HASH = "011db3be1def12b100d425b99179490bc6186025"
"""Version 1.3, whose short form gives TCP services the scheduler mh."""
METHODS = ("DR", "NAT", "TUN")
SETTLED = 60  # s
STATE = ("/var/lib/lvs-cluster", "/var/lib/lvs-agent", "/run/lvs-cluster", "/run/lvs-agent")
DRAINED = "10.9.0.12"
HAND_WRITTEN = """# by hand \u00e4
vrrp_instance OLD {
    interface eth0
    virtual_router_id 77
    priority 100
    virtual_ipaddress {
        10.9.0.77
    }
}
"""


def checkout(folder: Path, commit: str) -> Path:
    """The collection as it was in that commit, ready to be played from."""
    archive = subprocess.run(["git", "archive", commit], cwd=plays.ROOT, check=True, capture_output=True).stdout
    with tarfile.open(fileobj=io.BytesIO(archive)) as opened:
        opened.extractall(folder, filter="data")
    subprocess.run([sys.executable, "conftest.py"], cwd=folder, check=True, capture_output=True)
    return folder


def up(folder: Path):
    """The hosts before anybody set them up: d1 runs a keepalived with a file of somebody's own."""
    cluster = plays.up(folder)
    cluster.ssh(
        "d1",
        f"printf '%s' {plays.quoted(HAND_WRITTEN)} >/etc/keepalived/keepalived.conf; modprobe ip_vs; "
        "chmod 604 /etc/keepalived/keepalived.conf; systemctl enable --now keepalived",
    )
    assert wait(lambda: " 10.9.0.77/" in cluster.ssh("d1", "ip -o address").stdout, SETTLED, 0.5) is not None
    return cluster


def set_up(cluster, inventory: Path, root: Path):
    """Play the site from the checkout `root`, take a real server out, and ask for the mastership on d2."""
    play = plays.Play(cluster, inventory, root=root)
    assert play.good, play.output
    assert wait(lambda: plays.all_answer(cluster, METHODS), SETTLED, 0.5) is not None
    for name in ("d1", "d2"):
        cluster.ssh(name, f"lvs-agent drain {DRAINED}")
    cluster.ssh("d2", "lvs-agent takeover --for 86400")
    assert wait(lambda: holders(cluster) == ["d2"], SETTLED, 0.5) is not None


def holders(cluster):
    """The directors that have the virtual address of DR."""
    return [n for n in ("d1", "d2") if f" {plays.VIPS['DR'][4]}/" in cluster.ssh(n, "ip -o -4 address").stdout]


def record(cluster, folder: Path) -> None:
    """Keep what the collection remembers on each host, by host and path."""
    for name in cluster.hosts:
        listing = cluster.ssh(name, f"find {' '.join(STATE)} -type f 2>/dev/null | sort", check=False).stdout
        for path in listing.split():
            place = folder / name / path[1:]
            place.parent.mkdir(parents=True, exist_ok=True)
            place.write_text(cluster.ssh(name, f"cat {path}").stdout)


def main() -> None:
    with tempfile.TemporaryDirectory(prefix="earlier") as temporary:
        work = Path(temporary)
        root = checkout(work / "checkout", COMMITS["format-1"])
        cluster = up(work / "lab")
        try:
            (work / "inventory").mkdir()
            set_up(cluster, plays.inventory(work / "inventory", plays.description(METHODS)), root)
            record(cluster, Path(sys.argv[1]))
        finally:
            cluster.down()


if __name__ == "__main__":
    main()
