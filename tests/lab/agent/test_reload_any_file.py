# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whatever a reload reads, a served address stays and no process dies: the examples of all findings, one after the
other, behind a virtual router that serves. CASES=FOLDER takes the files of a folder instead.
"""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import explain
from netns import Host, bridge, plug, wait
from speaker import ENVIRONMENT

from lvs_agent.control import unix

pytestmark = pytest.mark.netns(limit=500)

VIP, SOCKET, CONF = "10.77.0.5", "/run/any/control.sock", "/run/any.conf"
SERVED = f"""vrrp_instance SERVED {{
    interface served
    virtual_router_id 250
    priority 255
    virtual_ipaddress {{
        {VIP}/24
    }}
}}
"""


def texts() -> dict:
    """By name, what is put behind the served instance."""
    if "CASES" in os.environ:
        return {
            path.name: path.read_text(errors="surrogateescape") for path in sorted(Path(os.environ["CASES"]).iterdir())
        }
    texts = {}
    for code in explain.codes():
        one = explain.explain(code)
        if not re.search("<[A-Z]+>", one.bad):
            texts |= {f"{code}, wrong": one.bad, f"{code}, right": one.good}
    return texts


@pytest.fixture
def host():
    bridge("br0")
    host = Host("d1")
    plug(host, "served", "br0", "10.77.0.1/24")
    plug(host, "eth0", "br0", "10.0.0.1/24")
    yield host
    host.close()
    os.system("ip link del br0")


def ask(command: str) -> dict:
    return unix.ask({"command": command}, SOCKET, 60)


def test_no_reload_takes_an_address(host) -> None:
    Path(CONF).write_text(SERVED)
    words = ("run", "-n", "-l", "-f", CONF, "--socket", SOCKET)
    host.start("env", ENVIRONMENT, sys.executable, "-m", "lvs_agent", *words, log="/run/any.log")
    assert wait(lambda: host.has(VIP), 60) is not None, Path("/run/any.log").read_text()
    news, verdicts, lost = Path("/run/any.news"), {}, []
    with host, news.open("a") as output:
        monitor = subprocess.Popen(["ip", "-o", "monitor", "address"], stdout=output)
    for name, text in texts().items():
        Path(CONF).write_text(SERVED + text, errors="surrogateescape")
        verdicts[name] = ask("reload")["ok"]
        dead = {
            each: process["deaths"]
            for each, process in ask("status")["status"]["processes"].items()
            if process["deaths"]
        }
        assert dead == {}, (name, Path("/run/any.log").read_text()[-3000:])
        marker = f"10.78.{len(verdicts) // 250}.{len(verdicts) % 250 + 1}"
        host.batch(f"addr add {marker}/32 dev served")  # until its news comes all others have come
        assert wait(lambda marker=marker: f" {marker}/" in news.read_text(), 20) is not None
        if any("Deleted" in line and f" {VIP}/" in line for line in news.read_text().splitlines()):
            lost.append(name)
        news.write_text("")
    monitor.kill()
    monitor.wait()
    print(f"{len(verdicts)} files, {sum(verdicts.values())} accepted")
    assert lost == []
    assert host.has(VIP)
