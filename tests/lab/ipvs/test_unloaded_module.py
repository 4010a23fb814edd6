# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What also runs on the host of a floating IP does not make the kernel load ip_vs."""

import subprocess
from pathlib import Path

import pytest

from lvs_agent.ipvs.netlink_io import Ipvs
from lvs_agent.loop import Loop
from lvs_agent.monitoring.traffic_io import Statistics
from lvs_agent.peers_process.exchange import Exchange

pytestmark = pytest.mark.uml(limit=60)

TABLE = Path("/proc/net/ip_vs")


@pytest.fixture(autouse=True)
def _unload_module():
    subprocess.run(["modprobe", "-r", "ip_vs"], check=True)


def test_the_peer_link_loads_nothing():
    assert Exchange(Loop()).find_daemon() == -1
    assert not TABLE.exists()


def test_the_counters_load_nothing():
    Statistics().read_counters(None)
    assert not TABLE.exists()


def test_any_other_request_loads_it():
    Ipvs().close()
    assert TABLE.exists()
