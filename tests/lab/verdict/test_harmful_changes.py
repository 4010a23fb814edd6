# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes that stop service are reverted, with a client that measures the outage. The tests follow one another."""

from __future__ import annotations

import re
import statistics
import time

import pytest
from cluster import Cluster
from director_plays import VIP, Load, serve
from netns import wait
from topology import DEMO
from transactions import RATE, Site

pytestmark = pytest.mark.hosts

BLOCKED_PORT = 8080
"""The servers listen on it, and only the master's firewall drops it, where no rule of the verdict looks."""
DELAY_LOOP = 60  # s, the default
TYPOS = {
    "port": {"service_port": 81},
    "port-with-a-passing-check": {"service_port": 81, "service_check": {"connect_port": 80}},
    "address": {"service_address": "192.168.140.14"},
}


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    cluster = Cluster.up(tmp_path_factory.mktemp("harmful") / "lab", DEMO)
    for name in ("r1", "r2"):
        serve(cluster, name)
        cluster.ssh(name, f"systemd-run web {name} 0.0.0.0 {BLOCKED_PORT}")
    cluster.ssh("d1", f"iptables-legacy -A OUTPUT -d {VIP} -p tcp --dport {BLOCKED_PORT} -j DROP")
    site = Site(cluster)
    site.change()
    yield site
    cluster.down()


def reject(site, **change):
    """Play a change that must be reverted. Return the output."""
    before = site.revision()
    play = site.start(**change)
    assert not play.good, play.output
    assert "lvs_accept_regressions" in play.output, play.output
    assert site.revision() == before, play.output
    site.wait_for_holder("d1")
    return play.output


@pytest.mark.parametrize("typo", TYPOS)
def test_a_typo_never_reaches_the_master(site, typo):
    with site.undisturbed():
        output = reject(site, **TYPOS[typo])
    assert "d2 rejected the change" in output, output


@pytest.mark.parametrize(
    ("change", "code", "restored"),
    [
        ({"service_port": BLOCKED_PORT}, "probe-failed", ["d2"]),
        ({"service_method": "NAT"}, "no-way-back", ["d1", "d2"]),
    ],
)
def test_the_failing_master_is_reverted_first(site, tmp_path, change, code, restored):
    """A master whose witness fails reverts in its own turn."""
    load = Load(site.cluster, tmp_path / "load.json", RATE)
    try:
        output = reject(site, **change)
    finally:
        print(f"{change}: outage of {load.stop()['pause']:.1f} s")
    assert f"error[{code}]" in output, output
    reverts = output[output.index("Restore the previous revision") :]
    assert re.findall(r"^changed: \[(d\d)\]", reverts, re.MULTILINE)[:2] == restored


def test_an_accepted_regression_stays_until_a_rollback_that_begins_with_the_master(site):
    play = site.start(service_port=BLOCKED_PORT, lvs_accept_regressions=[f"TCP {VIP}:{BLOCKED_PORT}"])
    assert play.good, play.output
    assert "the cluster DOES NOT SERVE" in play.output
    rollback = site.start("rollback")
    assert rollback.good, rollback.output
    assert re.search(r"d1 to revision \w+, then d2", rollback.output), rollback.output
    assert site.serves()


@pytest.mark.parametrize("settings", [(False, True), (True, False, False, True) * 2], ids=["once", "timed"])
def test_the_probe_can_be_turned_off(site, settings):
    """It also prints what the probe adds to an unchanged play."""
    seconds = {True: [], False: []}
    for is_on in settings:
        began = time.monotonic()
        play = site.start(lvs_probe=is_on)
        assert play.good, play.output
        seconds[is_on].append(round(time.monotonic() - began, 2))
        assert ("measured from d2" in play.output) == is_on, play.output
    print(seconds, f"with the probe: {statistics.median(seconds[True]) / statistics.median(seconds[False]):.2f}")


def test_keepalived_is_measured_and_protected_too(site):
    assert "measured from d" in site.change(director_engine="keepalived")
    with site.undisturbed():
        reject(site, **TYPOS["port"])


def test_a_drained_server_is_not_left_alone_while_the_backup_is_dead(site):
    site.change(director_engine="agent")
    site.wait_for_holder("d1")
    site.cluster.kill("d2")
    site.directors = ["d1"]
    # The drain is refused until the other server has had its first check.
    drain = "lvs-agent drain 192.168.140.139"
    assert wait(lambda: site.cluster.ssh("d1", drain, check=False).returncode == 0, 2 * DELAY_LOOP, 1) is not None
    assert "no server" in " ".join(reject(site, servers=["r2"]).split())
