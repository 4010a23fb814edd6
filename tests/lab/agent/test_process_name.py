# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`process_name keepalived`: programs that search for keepalived among the processes find the agent's parent, also after a
restart of the program, and a new parent starts beside the children of one that died.
"""

from __future__ import annotations

import os
import signal
import subprocess
import sys
from collections.abc import Iterator

import pytest
from netns import Host, bridge, plug, wait
from speaker import ENVIRONMENT

pytestmark = pytest.mark.netns(limit=150)

CONF, SOCKET = "/run/k.conf", "/run/c.sock"
AGENT = ("env", ENVIRONMENT, sys.executable, "-m", "lvs_agent")
TEXT = """global_defs {
    process_name keepalived
}
vrrp_instance V {
    interface eth0
    virtual_router_id 51
    version 3
    advert_int 0.1
    virtual_ipaddress {
        10.0.0.80
    }
}
"""


def keepalived_pids() -> list[int]:
    """Processes whose first word in ps is keepalived, as gen2brain/keepalived_exporter searches for them."""
    lines = subprocess.run(["ps", "-axwwo", "pid,args"], capture_output=True, text=True, check=True).stdout.splitlines()
    return [int(line.split()[0]) for line in lines[1:] if os.path.basename(line.split()[1]) == "keepalived"]


@pytest.fixture
def director() -> Iterator[Host]:
    bridge("lan")
    host = Host("director")
    plug(host, "eth0", "lan", "10.0.0.1/24")
    with open(CONF, "w", encoding="ascii") as file:
        file.write(TEXT)
    yield host
    host.close()


def test_the_parent_is_found_by_its_name(director) -> None:
    command = [*AGENT, "run", "-n", "-l", "-f", CONF, "--socket", SOCKET]
    parent = director.start(*command, log="/run/log")
    assert wait(lambda: director.has("10.0.0.80"), 60) is not None
    assert keepalived_pids()[0] == parent.pid
    assert str(parent.pid) in director.run("pidof", "keepalived").split()

    director.run(*AGENT, "restart", "--socket", SOCKET)
    assert (
        wait(
            lambda: (
                keepalived_pids()[:1] == [parent.pid]
                and "ready" in director.run(*AGENT, "status", "--json", "--socket", SOCKET, check=False)
            ),
            60,
        )
        is not None
    )

    parent.send_signal(signal.SIGKILL)
    parent.wait()
    director.programs.remove(parent)
    assert keepalived_pids() != []  # its children serve on
    following = director.start(*command, log="/run/log")
    assert wait(lambda: following.pid in keepalived_pids() or following.poll() is not None, 60) is not None
    with open("/run/log", encoding="utf-8") as file:
        assert following.poll() is None, file.read()
