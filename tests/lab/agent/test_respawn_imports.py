# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A VRRP process that is started again has the peer's down timer against it, so it finds its modules loaded."""

from __future__ import annotations

import os
import signal

import pytest
from netns import bridge, plug, wait
from speaker import Speaker

pytestmark = pytest.mark.netns

CONF = """vrrp_instance VI_1 {
    state MASTER
    interface eth0
    virtual_router_id 51
    priority 100
    virtual_ipaddress {
        10.0.0.100/24
    }
}
"""


def test_it_imports_nothing_before_it_advertises(monkeypatch) -> None:
    bridge("br0")
    director = Speaker("d1", "lvs-agent")
    try:
        plug(director, "eth0", "br0", "10.0.0.1/24")
        director.conf.write_text(CONF)
        with monkeypatch.context() as patch:
            patch.setenv("PYTHONPROFILEIMPORTTIME", "1")
            director.up()
        assert wait(lambda: "-> MASTER" in director.log(), 30, 0.1) is not None
        child = director.child()
        assert child
        before = director.log()
        assert "import time:" in before
        os.kill(child, signal.SIGKILL)
        assert wait(lambda: "MASTER: resumed" in director.log(), 30, 0.1) is not None
        assert [line for line in director.log()[len(before) :].splitlines() if "import time:" in line] == []
    finally:
        director.close()
