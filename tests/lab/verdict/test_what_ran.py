# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A change is judged by what served before it, while it happens. The tests follow one another."""

from __future__ import annotations

import contextlib

import pytest
from cluster import Cluster
from director_plays import VIP, Load, serve
from topology import DEMO
from transactions import RATE, Site

pytestmark = pytest.mark.hosts

FILE = "/etc/keepalived/keepalived.conf"
DROP = f"POSTROUTING -t mangle -d {VIP} -p tcp --dport {{}} -j DROP"
"""No rule of the verdict looks there."""


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    cluster = Cluster.up(tmp_path_factory.mktemp("ran") / "lab", DEMO)
    for name in ("r1", "r2"):
        serve(cluster, name)
        cluster.ssh(name, f"systemd-run web {name} 0.0.0.0 8080")
    site = Site(cluster)
    site.change()
    yield site
    cluster.down()


@contextlib.contextmanager
def drop_clients(site, director, port):
    site.cluster.ssh(director, f"iptables-legacy -I {DROP.format(port)}")
    try:
        yield
    finally:
        site.cluster.ssh(director, f"iptables-legacy -D {DROP.format(port)}")


def fail(site, folder, *arguments, **change):
    """Run a play that must fail and leave d1 serving. Print the outage, and return the output."""
    site.wait_for_holder("d1")
    load = Load(site.cluster, folder / "load.json", RATE)
    try:
        play = site.start(*arguments, **change)
        assert not play.good, play.output
    finally:
        print(f"{arguments} {change}: outage of {load.stop()['pause']:.1f} s")
    site.wait_for_holder("d1")
    return " ".join(play.output.split())


def test_a_changed_weight_is_watched_by_the_backup(site):
    output = site.change(weight=2, lvs_protect_services=True)
    assert "ok: [d1 -> d2" in output, output
    site.variables["lvs_protect_services"] = False


def test_a_mistyped_vip_is_refused(site, tmp_path):
    typo = {"instance": {"virtual_ipaddress": ["192.168.140.104/24"]}, "service_address": "192.168.140.104"}
    output = fail(site, tmp_path, lvs_protect_services=True, **typo)
    assert f"VIP {VIP}: replaced by VIP 192.168.140.104" in output, output
    assert "changed: [" not in output


def test_a_mistyped_protocol_is_rejected_by_the_backup(site, tmp_path):
    output = fail(site, tmp_path, service_protocol="UDP")
    assert "serves none of its TCP clients" in output, output
    assert "fatal: [d2]" in output


def test_maintain_hands_back_before_the_tasks(site, tmp_path):
    with drop_clients(site, "d2", 80):
        output = fail(site, tmp_path, "maintain", "--limit", "d1")
    assert "It has taken them back" in output, output


@pytest.mark.parametrize(("engine", "other"), [("agent", "keepalived"), ("keepalived", "agent")], scope="class")
class TestEachEngine:
    @pytest.fixture(autouse=True)
    def _run_engine(self, site, engine, other):
        if site.variables.get("director_engine", "agent") == other:
            play = site.start("upgrade", director_engine=engine)
            assert play.good, play.output
            site.variables["director_engine"] = engine

    def test_a_revert_returns_to_the_file_that_was_loaded(self, site, tmp_path):
        before = site.read(FILE)
        site.run(f"sed -i 's/^virtual_server {VIP} 80 /virtual_server {VIP} 8000 /' {FILE}")
        with drop_clients(site, "d1", 8080):
            output = fail(site, tmp_path, service_port=8080)
        assert "error[probe-failed]" in output, output
        assert site.read(FILE) == before
        assert all(f"{VIP} 8000" in text for text in site.read("/var/lib/lvs-cluster/confirmed/revisions.json"))

    def test_a_change_of_engine_hands_back(self, site, tmp_path, other):
        with drop_clients(site, "d2", 80):
            output = fail(site, tmp_path, "upgrade", director_engine=other)
        assert "it keeps its engine" in output, output


def test_a_removal_is_named_and_so_is_its_rollback(site):
    play = site.start("upgrade", director_engine="agent")
    assert play.good, play.output
    site.variables.update(director_engine="agent", lvs_protect_services=True)
    output = site.change(service_port=8080, lvs_accept_regressions=[f"{VIP}:80"])
    assert f"TCP {VIP}:80: replaced by TCP {VIP}:8080" in output, output
    assert not site.start("rollback").good
    play = site.start("rollback", lvs_accept_regressions=[f"{VIP}:8080"])
    assert play.good, play.output
    assert site.serves()
