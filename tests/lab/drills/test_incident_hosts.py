# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The five faults of test_incident_log.py on whole hosts that site.yml has set up, told from the logs alone."""

from __future__ import annotations

import json
import re
import time

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.network import PEER_PORT
from netns import wait
from test_drill import VIP, Lab

pytestmark = pytest.mark.hosts

CONF = "/etc/keepalived/keepalived.conf"
KEEP_JOURNAL = "mkdir -p /var/log/journal; systemctl unmask systemd-journal-flush; journalctl --flush"
DEAF = [f"INPUT {match} -j DROP" for match in ("-p 112", f"-p tcp --dport {PEER_PORT}", f"-p tcp --sport {PEER_PORT}")]
"""The peer link would carry the adverts."""
FLAPS = 3
FAULTS = (
    ("d2", "d2 became master", "d1's adverts stopped reaching d2"),
    ("d2", "d2 is no longer master", "d2 heard d1, which has higher priority, and stepped down"),
    ("d2", "d2's clock was set forward by 40", ""),
    ("d2", f"192.168.140.137:80 of TCP {VIP}:80 went down {FLAPS} times", "TCP_CHECK failed"),
    ("d2", "d2 became master", "d1 went down without a shutdown"),
    ("d1", "d1 started", "without a shutdown before"),
    ("d2", "d2 is no longer master", "d2 heard d1, which has higher priority, and stepped down"),
)
WRONG = {
    "agent": ("d1", "is refused, the running configuration stays", "virtual_router_id: 999 is out of range"),
    "keepalived": ("d1", "exited with permanent error CONFIG", "number '999' outside range"),
}


@pytest.fixture(scope="module")
def lab(tmp_path_factory):
    lab = Lab(tmp_path_factory.mktemp("incident"))
    for name in ("d1", "d2"):
        lab.cluster.ssh(name, KEEP_JOURNAL)
    yield lab
    lab.down()


def cause_faults(cluster, unit):
    """One-way loss, a clock 40 s ahead, a server that flaps, a power cut, a wrong reload."""

    def until(name, condition):
        assert wait(lambda: cluster.ssh(name, condition, check=False).returncode == 0, 60, 1) is not None, condition

    master, served = f"ip -o address | grep -q ' {VIP}/'", "grep -q C0A88C89 /proc/net/ip_vs"
    cluster.ssh("d2", "; ".join(f"iptables-legacy -I {rule}" for rule in DEAF))
    until("d2", master)
    cluster.ssh("d2", "; ".join(f"iptables-legacy -D {rule}" for rule in DEAF))
    until("d2", f"! {master}")
    cluster.ssh("d2", "date -s '+40 seconds'")
    for order, condition in (("stop", f"! {served}"), ("start", served)) * FLAPS:
        cluster.ssh("r1", f"systemctl {order} web")
        until("d1", condition)
        until("d2", condition)
    cluster.ssh("d1", "journalctl --sync; sync")  # as the kernel does by itself within half a minute
    cluster.kill("d1")
    until("d2", master)
    cluster.boot("d1")
    until("d2", f"! {master}")
    cluster.ssh("d1", f"sed -i 's/_id 51/_id 999/' {CONF}; systemctl reload {unit}", check=False)
    until("d1", f"journalctl -b -u {unit} -o cat | grep -q '999.*range'")


@pytest.mark.parametrize(("engine", "unit"), [("agent", "lvs-agent"), ("keepalived", "keepalived")])
def test_each_fault_is_told_with_its_cause(lab, engine, unit, tmp_path):
    lab.site(engine)
    since = time.time()
    cause_faults(lab.cluster, unit)
    done = lab.play("incident.yml", since=str(since), incident_dest=str(tmp_path))
    lab.cluster.ssh("d1", f"sed -i 's/_id 999/_id 51/' {CONF}; systemctl reload-or-restart {unit}")
    lab.cluster.ssh("d2", "date -s '-40 seconds'")
    assert done.returncode == 0, done.stdout
    assert set(re.findall(r"changed=(\d+)", done.stdout)) == {"0"}
    report = json.loads((tmp_path / "incident.json").read_text())
    print(
        *report["summary"], *((row["at"], row["host"], row["what"], row["cause"]) for row in report["events"]), sep="\n"
    )
    assert [one["clock"]["offset"] for one in report["directors"]] == pytest.approx([0, 40], abs=2)
    rows = iter(report["events"])
    for name, what, cause in (*FAULTS, WRONG[engine]):
        assert any(row["host"] == name and what in row["what"] and cause in row["cause"] for row in rows), what
