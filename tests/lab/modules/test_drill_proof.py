# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A probe sends no packet to a virtual address before a director of the cluster is known to answer there.

Two clients: `near` on the segment of the address, `far` behind a router. Each counts what it sends to the address.
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest
from netns import Host, bridge, plug, wait
from one_module import ROOT, play

pytestmark = pytest.mark.netns(limit=400)

VIP, PORT, TOKEN = "10.1.0.100", 8749, "word"
COUNT = (
    f"add table ip seen; add chain ip seen out {{ type filter hook output priority 0; }};"
    f" add rule ip seen out ip daddr {VIP} tcp flags syn counter"
)


class Net:
    """A director with the address on eth0, a stranger without it, a router, and the clients."""

    def __init__(self) -> None:
        bridge("br0")
        bridge("br1")
        self.hosts = {name: Host(name) for name in ("director", "stranger", "router", "near", "far")}
        for number, name in enumerate(("director", "stranger", "near", "router"), 1):
            plug(self[name], "eth0", "br0", f"10.1.0.{number}/24")
        plug(self["router"], "eth1", "br1", "10.2.0.4/24")
        plug(self["far"], "eth0", "br1", "10.2.0.10/24")
        self["far"].batch("route add default via 10.2.0.4")
        for name in ("director", "stranger"):
            self[name].batch("route add default via 10.1.0.4")
            self[name].web()
        self["router"].sysctl(**{"net/ipv4/ip_forward": 1})
        for name in ("near", "far"):
            self[name].run("nft", COUNT)

    def __getitem__(self, name: str) -> Host:
        return self.hosts[name]

    def sent(self, client: str) -> int:
        """Connections that a client began to the address so far."""
        return int(re.search(r"packets (\d+)", self[client].run("nft", "list", "table", "ip", "seen"))[1])

    def mac(self, name: str) -> str:
        return json.loads(self[name].run("ip", "-j", "link", "show", "eth0"))[0]["address"]

    def probe(self, client: str, **options):
        asked = {"log": f"/run/{client}.jsonl", "address": VIP, "limit": 300, "director_mac": [self.mac("director")]}
        return play(self[client], "drill_probe", **{**asked, **options})[0]

    def end(self, client: str) -> None:
        result = play(self[client], "drill_probe", log=f"/run/{client}.jsonl", state="stopped")[0]
        assert result["changed"], result


@pytest.fixture(scope="module")
def net():
    net = Net()
    yield net
    for host in net.hosts.values():
        host.close()


@pytest.fixture(params=["director", "stranger", None])
def holder(net, request):
    if request.param:
        net[request.param].batch(f"addr add {VIP}/24 dev eth0")
    yield request.param
    if request.param:
        net[request.param].batch(f"addr del {VIP}/24 dev eth0")


def test_on_the_segment_the_director_s_mac_address_counts(net, holder):
    before = net.sent("near")
    result = net.probe("near")
    if holder == "director":
        assert result["waits"] is False, result
        assert wait(lambda: net.sent("near") > before + 10, 20) is not None
        net.end("near")
        return
    reason = "nobody answers" if holder is None else f"{net.mac('stranger')} answers"
    assert f"nothing was sent: {reason} for {VIP} on eth0" in result["msg"]
    assert net.sent("near") == before


def test_behind_a_router_a_director_proves_it(net):
    """A stranger with the address does not know the token; a host without the address cannot send from it."""
    before = net.sent("far")
    assert net.probe("far", mark_port=PORT, mark_token=TOKEN)["waits"] is True
    proof = {"name": "d", "state": "proved", "address": VIP, "probes": [f"10.2.0.10:{PORT}"], "limit": 1}
    net["stranger"].batch(f"addr add {VIP}/24 dev eth0")
    assert "does not reply" in play(net["stranger"], "drill_fault", token="x", **proof)[0]["msg"]
    net["stranger"].batch(f"addr del {VIP}/24 dev eth0")
    assert f"this host does not have {VIP}" in play(net["director"], "drill_fault", token=TOKEN, **proof)[0]["msg"]
    assert net.sent("far") == before
    net["director"].batch(f"addr add {VIP}/24 dev eth0")
    fault_result = play(net["director"], "drill_fault", token=TOKEN, **{**proof, "limit": 20})[0]
    assert "msg" not in fault_result, fault_result
    assert wait(lambda: net.sent("far") > before + 10, 20) is not None
    net["director"].batch(f"addr del {VIP}/24 dev eth0")
    net.end("far")


def test_behind_a_router_without_a_place_for_the_proof(net):
    before = net.sent("far")
    result = net.probe("far")
    assert "nothing was sent" in result["msg"]
    assert "drill_probe_address" in result["msg"]
    assert net.sent("far") == before


@pytest.mark.parametrize(
    ("variables", "words"),
    [
        ({"drill_probe_host": None}, "drill_probe_host is not set: name the host that asks"),
        ({"drill_probe_host": "nobody"}, "nobody is not a host of the inventory"),
        ({"drill_scenario": "stpo"}, "there is no scenario stpo"),
        ({"drill_confirm": "kill"}, "confirm it with -e drill_confirm=stop"),
        (
            {"drill_scenario": "standby", "drill_confirm": "standby", "drill_engine": "keepalived"},
            "needs the engine agent",
        ),
        ({"drill_window": "02:00-04:00", "lvs_drill_now": "04:00"}, "outside drill_window"),
        ({"drill_window": "22:00-04:00", "lvs_drill_now": "12:00"}, "outside drill_window"),
        ({"drill_window": "9am-5pm", "lvs_drill_now": "03:00"}, "outside drill_window"),
        ({"drill_window": "02:00", "lvs_drill_now": "03:00"}, "outside drill_window"),
        ({"drill_window": "02:00-4:00", "lvs_drill_now": "12:00"}, "outside drill_window"),
        ({"drill_window": "29:00-04:00", "lvs_drill_now": "03:00"}, "outside drill_window"),
        # The number of directors is checked last, so these times are inside their windows.
        (
            {"drill_window": "02:00-04:00", "lvs_drill_now": "02:00", "drill_directors": ["d1"]},
            "at least two directors",
        ),
        (
            {"drill_window": "22:00-04:00", "lvs_drill_now": "23:00", "drill_directors": ["d1"]},
            "at least two directors",
        ),
        (
            {"drill_window": "22:00-04:00", "lvs_drill_now": "03:00", "drill_directors": ["d1"]},
            "at least two directors",
        ),
        (
            {"drill_window": "22:00 - 4:00", "lvs_drill_now": "03:00", "drill_directors": ["d1"]},
            "at least two directors",
        ),
        ({"drill_window": "9:00-17:00", "lvs_drill_now": "12:00", "drill_directors": ["d1"]}, "at least two directors"),
    ],
)
def test_a_refusal_gives_its_reason_before_any_host_is_asked(tmp_path, variables, words):
    """The hosts' Python would leave a trace."""
    python = tmp_path / "python"
    python.write_text(f"#!/bin/sh\ntouch {tmp_path}/asked\nexit 1\n")
    python.chmod(0o755)
    host = {"ansible_connection": "local", "ansible_python_interpreter": str(python)}
    groups = {"directors": {"hosts": {"d1": host, "d2": host}}, "real_servers": {"hosts": {"r1": host}}}
    (tmp_path / "inventory.yml").write_text(json.dumps({"all": {"children": groups}}))
    asked = {"drill_scenario": "stop", "drill_confirm": "stop", "drill_address": VIP, "drill_probe_host": "r1"}
    asked = {name: value for name, value in {**asked, **variables}.items() if value is not None}
    command = [str(Path(sys.executable).parent / "ansible-playbook"), "-i", str(tmp_path / "inventory.yml")]
    done = subprocess.run(
        [*command, str(ROOT / "playbooks/drill.yml"), "-e", json.dumps(asked)],
        cwd=ROOT, env=dict(os.environ, ANSIBLE_NOCOLOR="1"), capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert done.returncode != 0
    assert words in " ".join(done.stdout.split()), done.stdout + done.stderr
    assert not (tmp_path / "asked").exists()
