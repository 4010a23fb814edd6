# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A change is one transaction of the cluster: on whole hosts, with a client whose ARP entries last four hours.

The tests follow one another.
"""

from __future__ import annotations

import json

import pytest
from cluster import Cluster
from director_plays import serve
from topology import DEMO
from transactions import Site

from testrun.oldest_ansible import needs_oldest_ansible

pytestmark = pytest.mark.hosts

JOINT = {"virtual_router_id": 52, "authentication": {"auth_type": "PASS", "auth_pass": "s3cr3t"}}
IN_FLIGHT = 10
"""Requests that may be lost because their real server leaves the table: those that are open at that moment."""


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    cluster = Cluster.up(tmp_path_factory.mktemp("change") / "lab", DEMO)
    for name in ("r1", "r2"):
        serve(cluster, name)
    yield Site(cluster)
    cluster.down()


def test_a_first_install_reports_a_fault_and_goes_on(site):
    output = site.change(check="test -e /run/up", servers=["r1"])
    assert "vrrp_instance V is in FAULT" in output
    for name in ("d1", "d2"):
        site.cluster.ssh(name, "touch /run/up")
        status = json.loads(site.cluster.ssh(name, "lvs-agent status --json").stdout)
        assert status["config"]["revision"] == site.revision()
    assert not any("made-up-key" in text for text in (output, *site.run("journalctl --no-pager --all")))


def test_a_joint_change_loses_no_request(site):
    with site.undisturbed():
        output = site.change(instance=JOINT, servers=["r1", "r2"])
    assert "d2 (held), then d1" in output
    assert "s3cr3t" not in output
    assert "an earlier change" not in output
    assert all("virtual_router_id 52" in text for text in site.read("/etc/keepalived/keepalived.conf"))
    site.revision()


def test_a_rollback_is_joint_too_and_includes_the_real_servers(site):
    before = site.revision()
    assert site.prepared() == ["r1", "r2"]
    with site.undisturbed(lost=IN_FLIGHT):
        play = site.start("rollback")
        assert play.good, play.output + site.journals()
    assert "1 of 1 servers up; data path OK on r1" in play.output, play.output
    site.variables.update(instance={}, servers=["r1"])
    assert site.revision() != before
    assert site.prepared() == ["r1"]
    assert all("virtual_router_id 51" in text for text in site.read("/etc/keepalived/keepalived.conf"))


@needs_oldest_ansible
def test_a_script_that_only_the_master_rejects_is_reverted_everywhere(site):
    before = site.revision(), site.read("/etc/keepalived/check.sh")
    play = site.start(check='test "$(hostname)" != d1', oldest_ansible=True)
    assert not play.good, play.output
    assert f"d2: revision {before[0]} (reverted)" in play.output, play.output
    assert (site.revision(), site.read("/etc/keepalived/check.sh")) == before


def test_a_change_that_only_requests_show_to_be_harmful_is_reverted_everywhere(site):
    """The new port works from the backup's own table, so neither guard rejects it."""
    before = site.revision()
    site.cluster.ssh("r1", "systemd-run web r1 0.0.0.0 8080")
    site.cluster.ssh("d1", "iptables-legacy -A OUTPUT -d 192.168.140.140 -p tcp --dport 8080 -j DROP")
    site.wait_for_holder("d1")
    play = site.start(service_port=8080)
    assert not play.good, play.output
    assert "error[probe-failed]: TCP 192.168.140.140:8080" in " ".join(play.output.split()), play.output
    assert site.revision() == before
    assert site.serves()


def test_an_edit_by_hand_is_shown_and_can_be_restored(site):
    path = "/etc/keepalived/keepalived.conf"
    site.cluster.ssh("d2", f"sed -i 's/weight 1$/weight 0/' {path} && lvs-agent reload")
    edited = site.read(path)
    output = " ".join(site.change().split())
    assert "weight = 0 (was 1)" in output, output
    assert "`lvs.cluster.rollback --limit d2` restores it" in output, output
    play = site.start("rollback", "--limit", "d2")
    assert play.good, play.output
    assert site.read(path) == edited, play.output
    site.change()


def test_a_rerun_after_an_interruption_ends_on_one_revision(site):
    with site.undisturbed(lost=2 * IN_FLIGHT):
        play = site.start(servers=["r2"])
        site.wait_for_state("d1", "watching")
        play.kill()
        assert site.cluster.ssh("d1", "find /root /home/ops -type f -name sent").stdout == ""
        assert "an earlier change was not confirmed: it was finished first" in site.change(servers=["r2"])
    site.revision()
    assert site.prepared() == ["r2"]
    assert not any("192.168.140.137" in text for text in site.read("/etc/keepalived/keepalived.conf"))


def test_a_master_that_cannot_install_a_script_keeps_the_vip_in_a_joint_change(site):
    before = site.revision()
    site.cluster.ssh("d2", "useradd checker")
    scripts = [  # the inspection stops at the first script that differs
        {"dest": "/usr/local/bin/owned.sh", "content": "#!/bin/sh\n", "owner": "checker"},
        {"dest": "/etc/keepalived/check.sh", "content": "#!/bin/sh\ntrue\n"},
    ]
    with site.undisturbed():
        play = site.start(instance=JOINT, director_scripts=scripts)
        assert not play.good, play.output
    assert "d2 (held), then d1" in play.output, play.output
    assert site.revision() == before


def test_directors_that_have_lost_their_file_are_not_taken_for_new_hosts(site):
    with site.undisturbed():
        site.run("rm /etc/keepalived/keepalived.conf")
        play = site.start("site", "--tags", "real_servers", real_server_state="absent")
        assert not play.good, play.output
        assert "d1 runs a file that no play has confirmed" in " ".join(play.output.split()), play.output
        assert "d2 (held), then d1" in site.change(instance=JOINT)
    assert all("virtual_router_id 52" in text for text in site.read("/etc/keepalived/keepalived.conf"))


def test_directors_that_have_lost_their_file_get_it_back_from_a_revert(site):
    path = "/etc/keepalived/keepalived.conf"
    before = site.read(path)
    site.cluster.ssh("d1", f": >{path}")
    site.cluster.ssh("d2", f"rm {path}")
    play = site.start(instance={}, check='test "$(hostname)" != d1')
    assert not play.good, play.output
    site.wait_for_holder("d1")
    assert site.read(path) == before, play.output
    assert all("vrid 52" in text and "FAULT" not in text for text in site.run("lvs-agent status -v")), site.journals()
