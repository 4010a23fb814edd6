# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters in which each director is the master of one VIP."""

from __future__ import annotations

import pytest
from user_project import Project

pytestmark = pytest.mark.netns(limit=600)


def make_directors(cluster, network, weight):
    """weight: what a dead service costs the master of the second VIP, which leads by 50."""
    check = {"TCP_CHECK": {"connect_port": 80}, "interval": 0.5, "timeout": 2, "fall": 2}
    checks = [{**check, "name": "check1"}, {**check, "name": "check2", "weight": weight}]
    hosts = {}
    for own in (1, 2):
        routers = [
            {
                "name": f"V{number}",
                "state": "BACKUP",
                "interface": "eth0",
                "virtual_router_id": number,
                "priority": 150 if number == own else 100,
                "virtual_ipaddress": [f"{network}.10{number}/24"],
                "track_check": [f"check{number}"],
            }
            for number in (1, 2)
        ]
        hosts[f"{cluster}{own}"] = {
            "ansible_host": f"{network}.{own}",
            "lvs_cluster_name": cluster,
            "lvs_cluster": {"vrrp_track_checks": checks, "vrrp_instances": routers},
        }
    return hosts


def test_each_master_gets_the_faults(tmp_path):
    project = Project(tmp_path, "haproxy")
    hosts = {**make_directors("good", "10.7.0", -60), **make_directors("weak", "10.8.0", -10)}
    project.inventory["directors"]["hosts"] = hosts
    assert project.run() == 2
    assert "disconnect the master good1" in project.output
    assert "kill the master good2" in project.output
    assert "FAILED: kill the service on the master weak2" in project.output
