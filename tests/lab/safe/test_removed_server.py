# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One play removes a server that has downloads: they finish, or the play says that it cut them. The tests follow one another."""

import contextlib
import json
import re
import subprocess

import pytest
from cluster import Cluster
from director_plays import VIP, serve, table
from failover_pair import HELD_PROGRAM
from netns import becomes, wait
from topology import DEMO
from transactions import Site

pytestmark = pytest.mark.hosts

DOWNLOADS, PORT, R2 = 10, 8080, "192.168.140.139"
WAITING = f"the removed server {R2}:{PORT} of [{VIP}]:tcp:{PORT} still has"


def describe(*servers, **keywords):
    services = [{"type": "http"}, {"type": "tcp", "port": PORT}]
    services = [{**service, "real_servers": list(servers), **keywords} for service in services]
    return {"vip": VIP, "advert_int": 1, "services": services}


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    cluster = Cluster.up(tmp_path_factory.mktemp("removed") / "lab", DEMO)
    try:
        for name in ("r1", "r2"):
            serve(cluster, name)
            copy = ["scp", "-q", "-F", f"{cluster.folder}/ssh_config", HELD_PROGRAM, f"{name}:/root/held.py"]
            subprocess.run(copy, check=True)
            cluster.ssh(name, f"systemd-run python3 /root/held.py serve 0.0.0.0 {PORT}")
        site = Site(cluster)
        site.change(lvs_cluster=describe("r1", "r2"))
        site.wait_for_holder("d1")
        yield site
    finally:
        cluster.down()


@contextlib.contextmanager
def downloading(site, path):
    """Yield a function that counts the open downloads. They never end by themselves."""
    command = site.cluster.inside(["python3", HELD_PROGRAM, str(DOWNLOADS), VIP, str(PORT), str(path)])

    def count_open():
        return path.exists() and json.loads(path.read_text())["open"]

    with subprocess.Popen(command) as downloads:
        try:
            becomes(count_open, DOWNLOADS)
            yield count_open
        finally:
            downloads.terminate()


def read_until(play, text):
    lines = []
    for line in play.process.stdout:
        lines.append(line)
        if text in line:
            return
    pytest.fail("".join(lines))


def test_the_server_keeps_its_vip_until_its_downloads_end_even_if_a_play_is_interrupted(site, tmp_path):
    with site.undisturbed():
        with downloading(site, tmp_path / "downloads") as count_open:
            checked = site.start("site", "--check", lvs_cluster=describe("r1"))
            assert "would wait up to 300 s" in checked.output
            assert "are cut" not in checked.output
            play = site.start(lvs_cluster=describe("r1"))
            read_until(play, WAITING)
            play.kill()
            play = site.start(lvs_cluster=describe("r1"))
            read_until(play, WAITING)
            assert site.prepared() == ["r1", "r2"]
            assert count_open() == DOWNLOADS
        assert play.good, play.output
    print(play.output[-1500:])
    assert ": cut " not in play.output
    assert site.prepared() == ["r1"]
    assert all(R2 not in table(site.cluster, name) for name in site.directors)
    assert site.run("lvs-agent drain") == ["", ""]


def test_the_play_says_what_it_has_cut(site, tmp_path):
    site.change(lvs_cluster=describe("r1", "r2"))
    with downloading(site, tmp_path / "downloads") as count_open:
        output = site.change(lvs_cluster=describe("r1", drain_timeout=5))
        print(output[-2500:])
        ((director, count),) = re.findall(r"(\w+): cut (\d+) connections of the removed server", output)
        assert director == "d1"
        becomes(count_open, DOWNLOADS - int(count), limit=20)


def test_the_play_ends_if_the_master_dies_while_it_waits(site, tmp_path):
    site.change(lvs_cluster=describe("r1", "r2"))
    with downloading(site, tmp_path / "downloads") as count_open:
        play = site.start(lvs_cluster=describe("r1", drain_timeout=60), ansible_timeout=10)
        read_until(play, "Wait for the clients of the removed servers")
        site.cluster.kill("d1")
        assert wait(site.serves, 10) is not None
        assert site.prepared() == ["r1", "r2"]
        assert count_open() == DOWNLOADS
        print(play.output[-4000:])
        assert re.search(r"d2: cut \d+ connections", play.output)
    assert site.prepared() == ["r1"]
