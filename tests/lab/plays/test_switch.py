# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters as handbooks make them, adopted and switched to the agent while clients ask: `make plays`.

A pair with heartbeat, ipfail and ldirectord by NAT; ldirectord alone, and a table of ipvsadm, by DR with scripts for lo:0.
The commands are read from the manual's pages, and typed by a user who has installed the collection.
"""

from __future__ import annotations

import old_tools
import pages
import plays
import pytest
from netns import becomes, wait
from pages import typed

pytestmark = pytest.mark.hosts

HEARTBEAT = "from-other-tools#heartbeat"
IPVSADM = "from-other-tools#ipvsadm"
LDIRECTORD = "from-other-tools#ldirectord"


def lines(cluster, name="d1"):
    return sorted(old_tools.table(cluster, name).splitlines())


def adopt(cluster, home):
    """(a user who has adopted the cluster, what the play printed)."""
    user = pages.installed(cluster, home, "")
    (user.folder / "hosts").write_text((cluster.folder / "inventory.ini").read_text())
    (line,) = typed("from-keepalived#adopt-a-running-cluster", "ansible-playbook")
    output = user.type(line)
    user.type("cp -n group_vars/directors.yml adopted/group_vars/")
    return user, output


def test_a_table_of_ipvsadm_by_direct_routing(tmp_path):
    cluster = plays.up(tmp_path / "lab", ("d1", "r1", "r2"))
    try:
        old_tools.direct_routing(cluster)
        assert wait(lambda: cluster.run(old_tools.GET_DR, check=False).stdout in ("r1", "r2"), old_tools.READY, 0.5)
        before = lines(cluster)
        assert before == sorted(old_tools.TABLE.splitlines())

        user, output = adopt(cluster, tmp_path / "user")
        assert "r1: /etc/rc.local:2 has 10.9.0.80, which is on lo" in output
        assert lines(cluster) == before

        with old_tools.Asked(cluster, "10.9.0.80", tmp_path / "load.json") as asked:
            user.type(*typed(IPVSADM, "ansible-playbook"))
            cluster.ssh("d1", *typed(IPVSADM, "systemctl"))
        print(f"ipvsadm by DR: {asked.figures}")
        assert asked.figures["failed"] == {}
        assert lines(cluster) == before
        assert cluster.ssh("d1", "systemctl is-active lvs-agent").stdout == "active\n"
        assert "10.9.0.80" in cluster.ssh("d1", "lvs-agent status --json").stdout
    finally:
        cluster.down()


def test_ldirectord_alone_and_the_way_back(tmp_path):
    cluster = plays.up(tmp_path / "lab", ("d1", "r1", "r2"))
    try:
        old_tools.ldirectord_alone(cluster)
        before = sorted(old_tools.TABLE.splitlines())
        becomes(lambda: lines(cluster), before, old_tools.READY)
        user, _output = adopt(cluster, tmp_path / "user")

        with old_tools.Asked(cluster, "10.9.0.80", tmp_path / "load.json") as asked:
            for line in typed(LDIRECTORD, "systemctl"):
                cluster.ssh("d1", line)
            user.type(*typed(LDIRECTORD, "ansible-playbook"))
        print(f"ldirectord by DR: {asked.figures}")
        assert asked.figures["failed"] == {}
        assert lines(cluster) == before
        proof = cluster.ssh("d1", *typed(LDIRECTORD, "--prove")).stdout
        assert "the kernel's table already matches the converted configuration" in proof

        user.type(typed(LDIRECTORD, "ansible-playbook")[0] + " -e director_state=absent")
        cluster.ssh("d1", "systemctl enable --now ldirectord")
        becomes(lambda: lines(cluster), before, old_tools.READY)
        assert cluster.run(old_tools.GET_DR).stdout in ("r1", "r2")
    finally:
        cluster.down()


def test_heartbeat_ipfail_and_ldirectord_by_nat(tmp_path):
    cluster = plays.up(tmp_path / "lab")
    try:
        old_tools.heartbeat_pair(cluster)
        assert wait(lambda: lines(cluster)[1:] and old_tools.served(cluster) == {"r1", "r2"}, 2 * old_tools.READY, 1)
        before = lines(cluster)

        user, _output = adopt(cluster, tmp_path / "user")
        assert lines(cluster) == before

        with old_tools.Asked(cluster, "10.9.0.81", tmp_path / "load.json") as asked:
            for line in typed(HEARTBEAT)[1:]:
                for own in dict.fromkeys(line.replace("192.0.2.80", each) for each in ("10.9.0.81", "10.9.1.254")):
                    user.type(own)
        print(f"heartbeat, ipfail and ldirectord by NAT: {asked.figures}")
        assert asked.figures["failed"] == {}
        assert lines(cluster) == before
        assert old_tools.served(cluster) == {"r1", "r2"}

        conversions = [*typed(HEARTBEAT, "convert"), *typed(LDIRECTORD, "convert", ">")]
        for line in conversions:  # their exit status is 1: with differences
            result = cluster.ssh(
                "d1", f"cd $(mktemp -d); mkdir group_vars; {line}; grep -r --exclude=saved .", check=False
            )
            assert "real_server" in result.stdout, f"{line}: {result.stderr}"

        for name in ("r1", "r2"):
            cluster.ssh(name, "systemctl stop lab-web")
        assert wait(lambda: old_tools.served(cluster) == {"d1"}, old_tools.READY, 1), old_tools.table(cluster)
    finally:
        cluster.down()
