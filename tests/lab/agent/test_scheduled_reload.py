# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""reload_time_file on a running master. tests/unit/plan/test_life.py has the cases of timing."""

from __future__ import annotations

import subprocess
import sys
import time
from pathlib import Path

import pytest
from netns import Host, becomes, plug, wait
from speaker import ENVIRONMENT

from lvs_agent.control import unix

pytestmark = pytest.mark.netns(limit=200)

FILE, TIME_FILE, LOG = Path("/run/scheduled.conf"), Path("/run/reload-time"), Path("/run/scheduled.log")
VIP, NEW_VIP = "10.0.0.5", "10.0.0.6"
CONF = f"""global_defs {{
    reload_time_file {TIME_FILE}
}}
vrrp_instance V {{
    interface eth0
    virtual_router_id 5
    priority 255
    virtual_ipaddress {{
        {VIP}
    }}
}}
"""


@pytest.fixture
def master():
    subprocess.run(["ip", "link", "add", "br0", "up", "type", "bridge"], check=True)
    host = Host("master")
    try:
        plug(host, "eth0", "br0", "10.0.0.1/24")
        FILE.write_text(CONF)
        command = ("env", ENVIRONMENT, sys.executable, "-m", "lvs_agent", "run", "-n", "-l", "-f", str(FILE))
        host.start(*command, log=str(LOG))
        assert wait(lambda: host.has(VIP), 40) is not None, LOG.read_text()
        yield host
    finally:
        host.close()


def schedule_reload(text):
    FILE.write_text(text)
    TIME_FILE.write_text(time.strftime("%Y-%m-%d %H:%M:%SZ\n", time.gmtime(time.time() + 4)))


def is_refusal_reported():
    problems = unix.ask({"command": "status"}, timeout=30)["status"]["problems"]
    return "reload-refused" in [problem["code"] for problem in problems]


def test_a_refused_reload_keeps_the_vip_and_the_next_one_is_applied(master):
    schedule_reload(CONF.replace("virtual_router_id 5", "virtual_router_id 500"))
    assert wait(is_refusal_reported, 10, 0.2) is not None, LOG.read_text()
    assert master.has(VIP)

    schedule_reload(CONF.replace(VIP, f"{VIP}\n{NEW_VIP}"))
    becomes(lambda: (master.has(VIP), master.has(NEW_VIP)), (True, True), 10)
    assert not is_refusal_reported()
    assert not TIME_FILE.exists()
