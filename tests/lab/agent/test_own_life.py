# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Words of the file about the daemon itself, beside Debian's keepalived: namespaces, scripts at start and stop."""

from __future__ import annotations

import os
import sys
from pathlib import Path

import pytest
from netns import Host, plug, wait
from speaker import ENVIRONMENT

pytestmark = pytest.mark.netns(limit=200)

CONF = """net_namespace blue
use_pid_dir
global_defs {
    script_user root
    startup_script "/bin/sh -c 'echo start $(ip netns identify) $(ip -o addr show to 10.0.0.5 | wc -l) >> /run/told'"
    shutdown_script "/bin/sh -c 'echo stop $(ip netns identify) $(ip -o addr show to 10.0.0.5 | wc -l) >> /run/told'"
}
vrrp_instance V {
    interface eth0
    virtual_router_id 5
    priority 255
    virtual_ipaddress {
        10.0.0.5/24
    }
}
"""


@pytest.mark.parametrize(
    ("engine", "dumped"),
    [("keepalived", "Virtual Router ID = 5"), ("lvs-agent", '"virtual_router_id": 5')],
    ids=["keepalived", "lvs-agent"],
)
def test_scripts_and_namespace(engine: str, dumped: str) -> None:
    """With -d (--dump-conf) both log the configuration."""
    os.system("ip link add br0 type bridge; ip link set br0 up; ip link set lo up; rm -f /run/told")
    blue, here = Host("blue"), Host("here")
    try:
        plug(blue, "eth0", "br0", "10.0.0.1/24")
        Path("/run/own.conf").write_text(CONF)
        ours = ("env", ENVIRONMENT, sys.executable, "-m", "lvs_agent", "run")
        program = here.start(
            *(ours if engine == "lvs-agent" else (engine,)),
            "-n",
            "-l",
            "-D",
            "-d",
            "-f",
            "/run/own.conf",
            log="/run/own.log",
        )
        assert wait(lambda: blue.has("10.0.0.5"), 40) is not None, Path("/run/own.log").read_text()
        assert wait(lambda: dumped in Path("/run/own.log").read_text(), 10) is not None
        assert not here.has("10.0.0.5")
        assert here.stop(program, limit=30) == 0
        assert not blue.has("10.0.0.5")
        assert Path("/run/told").read_text() == "start blue 0\nstop blue 0\n"
    finally:
        print(Path("/run/own.log").read_text()[-3000:])
        blue.close()
        here.close()
        os.system("ip link del br0")
