# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Python package from the checkout and from a git URL checks a file and serves an address, outside any checkout."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pages
import pytest
from netns import Host, bridge, get, plug, wait

pytestmark = pytest.mark.netns(limit=300)

VIP = "10.7.0.100"
CONF = f"""\
@lvs_agent vrrp_track_check web {{
@lvs_agent     TCP_CHECK {{
@lvs_agent         connect_port 80
@lvs_agent     }}
@lvs_agent }}
vrrp_instance VI_1 {{
    interface eth0
    virtual_router_id 51
    priority 150
    virtual_ipaddress {{
        {VIP}/24
    }}
    @lvs_agent track_check {{
    @lvs_agent     web
    @lvs_agent }}
}}
"""


@pytest.fixture(scope="module")
def switch():
    bridge("br0")
    return "br0"


@pytest.fixture
def hosts(switch):
    director, client = Host("d1"), Host("client")
    plug(director, "eth0", switch, "10.7.0.1/24")
    plug(client, "eth0", switch, "10.7.0.10/24")
    director.web()
    yield director, client
    director.close()
    client.close()


def install(source, folder):
    """Build the wheel and install it into an empty environment; the words that run its `lvs-agent`."""

    def run(*words):
        subprocess.run([sys.executable, "-m", *map(str, words)], cwd=folder, check=True)

    run("venv", "--without-pip", "venv")
    run("pip", "wheel", "-q", "--no-index", "--no-deps", "--no-build-isolation", "--no-cache-dir", source)
    (wheel,) = folder.glob("lvs_agent-*.whl")
    run("pip", "--python", "venv", "install", "-q", "--no-compile", "--no-index", "-f", pages.ROOT / "agent", wheel)
    return "env", "-i", "-C", str(folder), "PATH=/usr/sbin:/usr/bin", str(folder / "venv/bin/lvs-agent")


@pytest.mark.parametrize(
    "source",
    [pages.ROOT, pytest.param(f"git+file://{pages.ROOT}", marks=pytest.mark.needs("git"))],
    ids=["checkout", "git"],
)
def test_it_checks_a_file_and_serves_its_address(hosts, tmp_path, source):
    director, client = hosts
    agent = install(source, tmp_path)
    (tmp_path / "good.conf").write_text(CONF)
    (tmp_path / "bad.conf").write_text(CONF.replace("priority", "prioirty"))
    director.run(*agent, "check", "good.conf")
    with pytest.raises(RuntimeError, match=r"-> 2: bad.conf:9:5: error\[unknown-keyword\]"):
        director.run(*agent, "check", "bad.conf")

    def answer():
        with client:
            return (get(VIP) or "").strip()

    log = Path(tmp_path, "agent.log")
    program = director.start(*agent, "run", "-n", "-l", "-f", "good.conf", log=str(log))
    assert wait(lambda: answer() == "d1", 20) is not None, log.read_text()
    director.run(*agent, "restart")
    assert "VI_1  MASTER" in director.run(*agent, "status")
    assert answer() == "d1"
    assert director.stop(program) == 0
    assert not director.has(VIP)
    assert "Traceback" not in log.read_text()
