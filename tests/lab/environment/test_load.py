# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's load generator reports faults of the servers, not those of its own machine."""

from __future__ import annotations

import resource
import signal
import time

import pytest
from agent_cluster import LOAD, Load
from netns import Host, get, wait

pytestmark = pytest.mark.netns(limit=60)

OPEN_FILES = 256


def test_a_generator_that_fell_behind_does_not_run_out_of_files():
    host = Host("alone")
    try:
        web = host.start(str(LOAD), "serve", "alone", "127.0.0.1", "80", log="/run/alone-web.log")
        with host:
            assert wait(lambda: get("127.0.0.1"), 10) is not None
        load = Load(host, "127.0.0.1", rate=1000)
        resource.prlimit(load.program.pid, resource.RLIMIT_NOFILE, (OPEN_FILES, OPEN_FILES))
        load.program.send_signal(signal.SIGSTOP)
        time.sleep(1)  # a thousand requests become due
        load.program.send_signal(signal.SIGCONT)
        wait(lambda: load.program.poll() is not None or count_connections(host) > 1000, 10)
        figures = load.stop()
        host.stop(web)
    finally:
        host.close()
    assert figures["failed"] == {}
    assert figures["asked"] >= 1000


def count_connections(host):
    names, values = (line.split() for line in host.read("/proc/thread-self/net/snmp").splitlines() if "Tcp:" in line)
    return int(values[names.index("ActiveOpens")])
