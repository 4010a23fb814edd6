# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A linked cluster of 1.1 or 1.2 with a drain, a weight, a standby and two revisions is upgraded and rolled back."""

import json

import previous_release
import pytest
import yaml
from cluster import Cluster
from director_plays import ROOT, VIP, serve, table
from netns import becomes
from topology import DEMO
from transactions import Site

pytestmark = [pytest.mark.hosts, pytest.mark.needs("history")]

RELEASES = {"1.1.0": previous_release.WITH_COMPARISON, "1.2.0": previous_release.WITH_LEASES}
CURRENT = yaml.safe_load((ROOT / "galaxy.yml").read_text())["version"]
ROUTER = {"name": "V", "interface": "eth0", "virtual_router_id": 51, "virtual_ipaddress": [f"{VIP}/24"]}
SERVICE = {"address": VIP, "port": 80, "protocol": "TCP", "lvs_method": "DR", "real_servers": "real_servers"}


def describe_cluster(scheduler):
    service = {**SERVICE, "lvs_sched": scheduler, "delay_loop": 5, "TCP_CHECK": {"connect_timeout": 10}}
    return {"peer_link": True, "vrrp_instances": [ROUTER], "virtual_servers": [service]}


def read_weights(site):
    tables = [sorted(table(site.cluster, name).splitlines()) for name in site.directors]
    return [[line.split()[-1] for line in lines if line.startswith("-a ")] for lines in tables]


def assert_state_is_kept(site, revisions, version):
    assert read_weights(site) == [["7", "0"]] * 2
    statuses = site.run("lvs-agent status --json")
    assert [json.loads(status)["version"] for status in statuses] == [version] * 2
    assert "in-standby" in [problem["code"] for problem in json.loads(statuses[1])["problems"]]
    for revision in revisions:
        assert all(site.run(f"grep -l {revision} /var/lib/lvs-cluster/confirmed/revisions.json"))


@pytest.mark.parametrize("earlier", RELEASES)
def test_nothing_is_lost(tmp_path, earlier):
    cluster = Cluster.up(tmp_path / "lab", DEMO)
    try:
        for name in ("r1", "r2"):
            serve(cluster, name)
        site, revisions = Site(cluster), []
        site.root = previous_release.checkout(tmp_path / "earlier", RELEASES[earlier])
        for scheduler in ("wlc", "wrr"):
            site.change(lvs_cluster=describe_cluster(scheduler))
            revisions.append(site.revision())
        site.wait_for_holder("d1")
        cluster.ssh("d1", "lvs-agent weight 192.168.140.137 7 && lvs-agent drain 192.168.140.139")
        cluster.ssh("d2", "lvs-agent standby --for forever")
        becomes(lambda: read_weights(site), [["7", "0"]] * 2)
        assert_state_is_kept(site, revisions, earlier)
        site.root = ROOT
        with site.undisturbed():
            for playbook, version in (("upgrade", CURRENT), ("rollback", earlier)):
                play = site.start(playbook)
                assert play.good, play.output + site.journals()
                assert_state_is_kept(site, revisions, version)
        assert site.revision() == revisions[-1]
    finally:
        cluster.down()
