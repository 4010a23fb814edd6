# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters of the last release are upgraded and rolled back under load, and keep what their operators asked for."""

import contextlib
import json
import re
import subprocess
from dataclasses import replace

import pytest
from director_plays import VIP
from failover_pair import HELD_PROGRAM
from netns import becomes
from previous_release import (
    DOWNLOAD_PORT,
    DRAINED,
    WEIGHTED,
    deploy,
    describe_balancer,
    read_weights,
    start_site,
    weigh_and_drain,
)
from topology import DEMO

pytestmark = [pytest.mark.hosts, pytest.mark.needs("history")]

DOWNLOADS = 30
PRIMARIES, PRIMARY_PORT = {"r1": "192.168.140.151", "r2": "192.168.140.152"}, 8081
# What one version may set up on a director, and the other one would not know how to remove.
KERNEL_STATE = "ip rule; ip -o address | cut -d' ' -f2-8; nft list tables; cat /proc/sys/net/ipv4/vs/sloppy_tcp"


@contextlib.contextmanager
def downloading(site, figures):
    """Asserts that no download breaks meanwhile."""
    command = site.cluster.inside(["python3", HELD_PROGRAM, str(DOWNLOADS), VIP, str(DOWNLOAD_PORT), str(figures)])
    with subprocess.Popen(command) as downloads:
        try:
            becomes(lambda: figures.exists() and json.loads(figures.read_text())["open"], DOWNLOADS)
            yield
            print(figures.read_text())
            assert json.loads(figures.read_text())["open"] == DOWNLOADS
        finally:
            downloads.kill()


def read_kernels(site):
    """nft lists its tables in the order in which they were made, which does not matter."""
    return [sorted(text.splitlines()) for text in site.run(KERNEL_STATE)]


def start_primaries(site):
    """Returns a service of two servers that both pass as its primary. They have addresses of their own, which no drain hits."""
    for name, address in PRIMARIES.items():
        site.cluster.ssh(name, f"ip address add {address}/24 dev eth0; systemd-run web {name} 0.0.0.0 {PRIMARY_PORT}")
    return {"type": "tcp", "port": PRIMARY_PORT, "real_servers": list(PRIMARIES.values()), "one_primary": True}


def assert_primary(site, name):
    """Clients reach only this server, and each director would still know it after a power cut."""
    assert {site.cluster.run(["curl", "-sm5", f"http://{VIP}:{PRIMARY_PORT}/"]).stdout for _request in range(6)} == {
        name
    }
    assert read_elected(site) == [[PRIMARIES[name]]] * 2


def read_elected(site):
    return [re.findall(r'"primary": ?"\[([0-9.]+)', text) for text in site.run("cat /var/lib/lvs-agent/primaries.json")]


def elect(site, name):
    site.cluster.ssh("d1", f"lvs-agent elect {PRIMARIES[name]}")
    becomes(lambda: read_elected(site), [[PRIMARIES[name]]] * 2)
    assert_primary(site, name)


def read_programs(site):
    return set(site.run("readlink /usr/local/lib/lvs-agent/current"))


def play_undisturbed(site, playbook, revisions):
    """Play under load. No request may fail, and the standby and the revisions must remain."""
    with site.undisturbed():
        play = site.start(playbook)
        assert play.good, play.output + site.journals()
    status = json.loads(site.run("lvs-agent status --json")[1])
    assert "in-standby" in [problem["code"] for problem in status["problems"]]
    for revision in revisions:
        assert all(site.run(f"grep -l {revision} /var/lib/lvs-cluster/confirmed/revisions.json"))


def test_a_load_balancer_is_upgraded_and_rolled_back_and_a_drain_that_ended_in_between_stays_ended(tmp_path):
    with start_site(tmp_path, DEMO, ("r1", "r2")) as site:
        primaries = start_primaries(site)
        revisions = deploy(site, describe_balancer(3, primaries), describe_balancer(2, primaries))
        earlier, kernels = read_programs(site), read_kernels(site)
        with downloading(site, tmp_path / "downloads.json"):
            weigh_and_drain(site)
            elect(site, "r2")

            play_undisturbed(site, "upgrade", revisions)
            assert read_programs(site).isdisjoint(earlier)
            assert read_weights(site) == {(WEIGHTED, 7), (DRAINED, 0)}
            assert_primary(site, "r2")

            elect(site, "r1")
            site.cluster.ssh("d1", f"lvs-agent undrain {DRAINED} && lvs-agent drain {WEIGHTED}")
            becomes(lambda: read_weights(site), {(WEIGHTED, 0), (DRAINED, 1)})

            play_undisturbed(site, "rollback", revisions)
            assert (read_programs(site), site.revision()) == (earlier, revisions[-1])
            assert read_weights(site) == {(WEIGHTED, 0), (DRAINED, 1)}
            assert_primary(site, "r1")
            becomes(lambda: read_kernels(site), kernels)

            site.cluster.ssh("d1", f"lvs-agent undrain {WEIGHTED}")
            becomes(lambda: read_weights(site), {(WEIGHTED, 7), (DRAINED, 1)})


def test_a_floating_ip_is_upgraded_and_rolled_back(tmp_path):
    tracks = ({"unit": "load", "port": 80, "path": path} for path in ("/", "/health"))
    with start_site(tmp_path, replace(DEMO, hosts=DEMO.hosts[:2]), ("d1", "d2")) as site:
        revisions = deploy(site, *({"vip": VIP, "track": track} for track in tracks))
        earlier, kernels = read_programs(site), read_kernels(site)
        with downloading(site, tmp_path / "downloads.json"):
            play_undisturbed(site, "upgrade", revisions)
            assert read_programs(site).isdisjoint(earlier)

            play_undisturbed(site, "rollback", revisions)
            assert (read_programs(site), site.revision()) == (earlier, revisions[-1])
            becomes(lambda: read_kernels(site), kernels)
