# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What needs only one director: a power cut right after the play, a damaged agent, a rollback's verdict. `make safe`."""

from __future__ import annotations

import json

import pytest
from cluster import Cluster
from topology import HostSpec, Topology
from transactions import Site

pytestmark = pytest.mark.hosts

HOSTS = Topology(hosts=(HostSpec("d1", (("lan", "10.8.0.1/24"),)),), client=(("lan", "10.8.0.10/24"),))
INSTANCE = {"name": "V", "interface": "eth0", "virtual_router_id": 51, "virtual_ipaddress": ["10.8.0.80/24"]}


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("installed")
    hosts = {"d1": {"lvs_cluster": {"vrrp_instances": [INSTANCE]}}}
    (folder / "inventory.json").write_text(json.dumps({"directors": {"hosts": hosts}}))
    cluster = Cluster.up(folder / "lab", HOSTS)
    try:
        # Only what a program syncs is on the disk, as in the first half minute on any host.
        cluster.ssh("d1", "systemctl enable --now web; sync; sysctl vm.dirty_writeback_centisecs=0")
        cluster.ssh("d1", "sysctl vm.dirty_ratio=90 vm.dirty_background_ratio=80")
        site = Site(cluster, folder / "inventory.json", "10.8.0.80")
        site.change()
        yield site
    finally:
        cluster.down()


def test_the_agent_starts_after_a_power_cut(site):
    site.cluster.kill("d1")
    site.cluster.boot("d1")
    site.wait_for_holder("d1")


def test_verify_judges_what_runs_if_the_description_was_not_applied(site):
    assert "not-applied" not in site.start("verify").output
    run = site.start("verify", lvs_cluster={"vrrp_instances": [{**INSTANCE, "virtual_ipaddress": ["10.8.0.90/24"]}]})
    assert run.good, run.output
    assert "10.8.0.80: master: d1" in run.output
    assert "d1: warning[not-applied]" in run.output


def test_a_play_replaces_an_agent_that_cannot_start(site):
    site.cluster.ssh("d1", "systemctl stop lvs-agent; rm -r /usr/local/lib/lvs-agent/current/lvs_agent/parent")
    site.change()
    site.wait_for_holder("d1")


def test_neither_a_change_nor_a_rollback_is_green_on_a_dark_site(site):
    closed = {"lvs_verify_ports": [81], "lvs_require_serving": True}
    for play in ("site", "rollback"):
        site.run("systemctl stop lvs-agent" if play == "rollback" else "true")
        run = site.start(play, director_sysctls={"net.ipv4.ip_nonlocal_bind": 1}, **closed)
        assert not run.good, run.output
        assert "the cluster DOES NOT SERVE: d1: error[no-listener]" in run.output, run.output
        assert ("lvs.cluster.rollback undoes it" in run.output) == (play == "site")
    assert site.read("/proc/sys/net/ipv4/ip_nonlocal_bind") == ["0\n"]
