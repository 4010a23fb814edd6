# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's load generator reports faults of the servers, not those of its own machine."""

from __future__ import annotations

import os
import resource
import signal
import time
from pathlib import Path

import pytest
from agent_cluster import LOAD, Load
from netns import Host, get, wait

pytestmark = pytest.mark.netns(limit=120)

OPEN_FILES = 256


def test_a_generator_without_a_free_file_waits_for_answers():
    host = Host("alone")
    try:
        web = host.start(str(LOAD), "serve", "alone", "127.0.0.1", "80", log="/run/alone-web.log")
        with host:
            assert wait(lambda: get("127.0.0.1"), 10) is not None
        load = Load(host, "127.0.0.1", rate=1000)
        resource.prlimit(load.program.pid, resource.RLIMIT_NOFILE, (OPEN_FILES, OPEN_FILES))
        web.send_signal(signal.SIGSTOP)  # nothing is answered, so every request keeps its file
        files = Path(f"/proc/{load.program.pid}/fd")
        assert wait(lambda: load.program.poll() is not None or len(os.listdir(files)) >= OPEN_FILES, 20) is not None
        time.sleep(0.1)  # a hundred more become due
        web.send_signal(signal.SIGCONT)
        wait(lambda: load.program.poll() is not None or count_connections(host) > 2000, 20)
        figures = load.stop()
        host.stop(web)
    finally:
        host.close()
    assert figures["failed"] == {}
    assert figures["asked"] >= 1000


def count_connections(host):
    names, values = (line.split() for line in host.read("/proc/thread-self/net/snmp").splitlines() if "Tcp:" in line)
    return int(values[names.index("ActiveOpens")])
