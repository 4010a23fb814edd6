# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A signal that comes while the agent ends does not change its exit status."""

from __future__ import annotations

import signal
import sys

import pytest
from netns import Host, bridge, plug, wait
from speaker import ENVIRONMENT

pytestmark = pytest.mark.netns(limit=120)

CONF = """vrrp_instance V {
    interface eth0
    virtual_router_id 5
    priority 255
    virtual_ipaddress {
        10.0.0.5/24
    }
}
"""


@pytest.fixture(scope="module")
def host():
    bridge("br0")
    director = Host("d1")
    plug(director, "eth0", "br0", "10.0.0.1/24")
    yield director
    director.close()


@pytest.mark.parametrize("name", ["SIGTERM", "SIGINT", "SIGHUP"])
def test_the_exit_status_stays_0(host, tmp_path, name):
    conf, log = tmp_path / "keepalived.conf", tmp_path / "log"
    conf.write_text(CONF)
    words = (sys.executable, "-m", "lvs_agent", "run", "-n", "-l", "-f", str(conf))
    program = host.start("env", ENVIRONMENT, *words, log=str(log))
    assert wait(lambda: host.has("10.0.0.5"), 40) is not None, log.read_text()

    def signal_again():
        program.send_signal(signal.Signals[name])
        return program.poll() is not None

    program.terminate()
    assert wait(signal_again, 30, 0.001) is not None
    assert (program.returncode, host.has("10.0.0.5")) == (0, False), log.read_text()
