# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A hand-written pair is adopted, switched to the agent and back under load, and fails over under both engines."""

from __future__ import annotations

import json
import subprocess
import tempfile
from pathlib import Path

import pytest
from cluster import Cluster
from director_plays import LOAD, engine, serve
from existing_pair import FILES, PAIR, VIP, holders, run, write
from netns import wait
from open_at_move import find_open_at_move, list_connections, read_capture, start_capture

pytestmark = pytest.mark.hosts

NO_SHARED_CONNECTION = "ansible_ssh_args=-o BatchMode=yes\n"  # by default the preview would use that of `adopt`


@pytest.fixture(scope="module")
def cluster():
    with tempfile.TemporaryDirectory(prefix="pair") as folder:
        cluster = Cluster.up(Path(folder, "lab"), PAIR)
        try:
            for name, priority in (("d1", "110"), ("d2", "100")):
                serve(cluster, name)
                write(cluster, name, {path: text.replace("PRIORITY", priority) for path, text in FILES.items()})
                cluster.ssh(name, "systemctl enable --now keepalived")
            assert wait(lambda: holders(cluster) == ["d1"], 30, 0.5) is not None
            yield cluster
        finally:
            cluster.down()


def test_adopt_fails_if_its_preview_reaches_no_host(cluster):
    """The preview does not get the options of the command, and without this one ssh fails."""
    folder = cluster.folder.parent
    inventory = (folder / "lab/inventory.ini").read_text()
    (folder / "closed.ini").write_text(inventory.partition("ansible_ssh_args=")[0] + NO_SHARED_CONNECTION)
    options = f"-e adopt_dest=unseen --ssh-extra-args='-F {cluster.folder}/ssh_config'"
    done = run(cluster, folder, f"ansible-playbook -i closed.ini lvs.cluster.adopt {options}")
    assert done.returncode == 2, done.stdout
    assert "did not reach every host (d" in " ".join(done.stdout.split())
    assert "would change no service" not in " ".join(done.stdout.split())


def test_adopt_carries_everything_and_its_preview_runs(cluster):
    folder = cluster.folder.parent
    done = run(cluster, folder, "ansible-playbook -i lab/inventory.ini lvs.cluster.adopt -e adopt_dest=adopted")
    assert done.returncode == 0, done.stdout
    assert "The play would have this result" in done.stdout
    assert done.stdout.count("PLAY RECAP") == 1
    assert "Could not match" not in done.stdout
    assert "madeup12" not in done.stdout
    assert "vrrp_instance VI_1" in (folder / "adopted/host_vars/d2.yml").read_text()
    for path in [path for path in FILES if not path.endswith(("keepalived.conf", "web.conf"))]:
        assert (folder / f"adopted/files/d1{path}").read_text() == FILES[path]


@pytest.mark.parametrize("name", ["agent", "keepalived"])
def test_a_switch_breaks_only_open_requests_and_the_check_moves_the_address(cluster, name):
    folder = cluster.folder.parent
    capture = start_capture(cluster, VIP, folder / "capture")
    load = subprocess.Popen(cluster.inside(["python3", str(LOAD), "20", VIP, "80", str(folder / "load")]))
    try:
        done = run(
            cluster, folder, f"ansible-playbook -i adopted/inventory.yml lvs.cluster.site -e director_engine={name}"
        )
    finally:
        load.terminate()
        load.wait(30)
        capture.terminate()
        capture.communicate(timeout=30)
    assert done.returncode == 0, done.stdout
    assert "Could not match" not in done.stdout
    requests = json.loads((folder / "load").read_text())
    print(name, requests)
    broken = find_open_at_move(list_connections(read_capture(folder / "capture", f"tcp and src host {VIP}")))
    for connection in broken:
        print("open at a move:", *read_capture(folder / "capture", f"port {connection.port}"), sep="\n")
    assert requests["asked"] > 0
    assert sum(requests["failed"].values()) <= len(broken), requests["failed"]
    assert [engine(cluster, host) for host in cluster.hosts] == [name, name]
    assert wait(lambda: holders(cluster) == ["d1"], 30, 0.5) is not None
    assert wait(lambda: cluster.ssh("d1", "cat /run/vip.state").stdout == "MASTER east\n", 10, 0.5) is not None
    if name == "agent":
        assert "ip_vs" not in cluster.ssh("d1", "cat /proc/modules").stdout

    cluster.ssh("d1", "systemctl stop load")
    assert wait(lambda: holders(cluster) == ["d2"], 20, 0.3) is not None
    assert cluster.run(["curl", "-s", "-m", "10", f"http://{VIP}/"]).stdout.strip() == "d2"
    cluster.ssh("d1", "systemctl start load; systemctl start keepalived")
    assert wait(lambda: holders(cluster) == ["d1"], 30, 0.5) is not None
