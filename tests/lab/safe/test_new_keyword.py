# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One play upgrades the agent from 1.0, and uses a keyword that only the new version knows."""

from __future__ import annotations

import previous_release
import pytest
from cluster import Cluster
from director_plays import ROOT, VIP, serve
from topology import DEMO
from transactions import Site

pytestmark = [pytest.mark.hosts, pytest.mark.needs("history")]

RELEASE = "c9fb5f58"
ROUTER = {"name": "V", "interface": "eth0", "virtual_router_id": 51, "virtual_ipaddress": [f"{VIP}/24"]}
SERVICE = {"address": VIP, "protocol": "TCP", "lvs_method": "DR", "TCP_CHECK": {"connect_timeout": 10}}
POOL = {"name": "web.example.com", "networks": ["192.168.140.128/25"], "nameservers": ["192.168.140.10"]}


def test_the_new_agent_loads_the_file_that_the_old_one_refuses(tmp_path):
    cluster = Cluster.up(tmp_path / "lab", DEMO)
    try:
        for name in ("r1", "r2"):
            serve(cluster, name)
        services = [{**SERVICE, "port": 80, "real_servers": "real_servers"}]
        site = Site(cluster, lvs_cluster={"vrrp_instances": [ROUTER], "virtual_servers": services})
        site.root = previous_release.checkout(tmp_path / "earlier", RELEASE)
        site.change()
        site.root = ROOT
        services.append({**SERVICE, "port": 85, "dns_pool": POOL})
        with site.undisturbed():
            site.change(lvs_protect_services=True)
        assert all("web.example.com" in status for status in site.run("lvs-agent status --json"))
    finally:
        cluster.down()
