# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters as handbooks make them, adopted and switched to the agent while clients ask: `make plays`.

A pair with heartbeat, ipfail and ldirectord by NAT; a table of ipvsadm by DR with scripts for lo:0. The steps are those of
the manual's pages.
"""

from __future__ import annotations

import old_tools
import plays
import pytest
from netns import wait

pytestmark = pytest.mark.hosts


def lines(cluster, name="d1"):
    return sorted(old_tools.table(cluster, name).splitlines())


def test_a_table_of_ipvsadm_by_direct_routing(tmp_path):
    cluster = plays.up(tmp_path / "lab", 1500, ("d1", "r1", "r2"))
    try:
        old_tools.direct_routing(cluster)
        assert wait(lambda: cluster.run(old_tools.GET_DR, check=False).stdout in ("r1", "r2"), old_tools.READY, 0.5)
        before = lines(cluster)
        assert before == sorted(old_tools.TABLE.splitlines())

        told, good, folder = old_tools.adopt(cluster, tmp_path / "adopted")
        assert good, told
        assert "r1: /etc/rc.local:2 has 10.9.0.80, which is on lo" in told
        assert lines(cluster) == before

        with old_tools.Asked(cluster, "10.9.0.80", tmp_path / "load.json") as asked:
            told, good = old_tools.site(cluster, folder)
            assert good, told
        print(f"ipvsadm by DR: {asked.figures}")
        assert asked.figures["failed"] == {}
        assert lines(cluster) == before
        assert cluster.ssh("d1", "systemctl is-active lvs-agent").stdout == "active\n"
        assert "10.9.0.80" in cluster.ssh("d1", "lvs-agent status --json").stdout
    finally:
        cluster.down()


def test_heartbeat_ipfail_and_ldirectord_by_nat(tmp_path):
    cluster = plays.up(tmp_path / "lab", 2400)
    try:
        old_tools.heartbeat_pair(cluster)
        assert wait(lambda: lines(cluster)[1:] and old_tools.served(cluster) == {"r1", "r2"}, 2 * old_tools.READY, 1)
        before = lines(cluster)

        told, good, folder = old_tools.adopt(cluster, tmp_path / "adopted")
        assert good, told
        assert lines(cluster) == before

        with old_tools.Asked(cluster, "10.9.0.81", tmp_path / "load.json") as asked:
            cluster.ssh("d2", "systemctl disable --now heartbeat")
            for address in ("10.9.0.81", "10.9.1.254"):
                cluster.ssh("d1", f"ip address add {address}/32 dev lo")
            cluster.ssh("d1", "systemctl disable heartbeat; systemctl kill --signal=KILL heartbeat")
            told, good = old_tools.site(cluster, folder, "--limit", "d1,real_servers")
            assert good, told
            told, good = old_tools.site(cluster, folder)
            assert good, told
            for address in ("10.9.0.81", "10.9.1.254"):
                cluster.ssh("d1", f"ip address delete {address}/32 dev lo")
        print(f"heartbeat, ipfail and ldirectord by NAT: {asked.figures}")
        assert asked.figures["failed"] == {}
        assert lines(cluster) == before
        assert old_tools.served(cluster) == {"r1", "r2"}

        for name in ("r1", "r2"):
            cluster.ssh(name, "systemctl stop lab-web")
        assert wait(lambda: old_tools.served(cluster) == {"d1"}, old_tools.READY, 1), old_tools.table(cluster)
    finally:
        cluster.down()
