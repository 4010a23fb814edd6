# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The master is cut off with its carrier up, or paused. Connections made on the other director survive its return."""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import time

import pytest
from failover_pair import VIP, Lab, Steps, established
from netns import wait

from lvs_agent.peers.partition_guard import DELAY

pytestmark = pytest.mark.uml(limit=200)
HELD = 20


@pytest.fixture(scope="module")
def lab():
    made = Lab()
    yield made
    made.close()


@contextlib.contextmanager
def cut_off(director):
    for number in (0, 1):
        subprocess.run(["ip", "link", "set", f"{director.name}-eth{number}", "nomaster"], check=True)
    yield
    for number in (1, 0):
        subprocess.run(["ip", "link", "set", f"{director.name}-eth{number}", "master", f"br{number}"], check=True)


@contextlib.contextmanager
def paused(director):
    """As a virtual machine: its kernel gets no packets either."""
    status = director.status()
    pids = [status["pid"], *(process["pid"] for process in status["processes"].values())]
    assert min(pids) > 1
    for pid in pids:
        os.kill(pid, signal.SIGSTOP)
    with cut_off(director):
        yield
    for pid in pids:
        os.kill(pid, signal.SIGCONT)


@pytest.mark.parametrize(("method", "fault"), [("DR", cut_off), ("NAT", cut_off), ("DR", paused)])
def test_connections_made_meanwhile_are_kept(lab, method, fault):
    with lab.pair(method, "agent") as (d1, d2):
        assert wait(lambda: "are here" in d2.log() and d1.has(VIP) and not d2.has(VIP), 60, 0.2) is not None
        with fault(d1):
            assert wait(lambda: d2.has(VIP), 20) is not None
            steps = Steps(lab, HELD, 0)
            assert wait(lambda: established(d2) >= HELD, 30, 0.2) is not None
            assert established(d1) == 0
            time.sleep(2)  # the partition lasts
        assert wait(lambda: d1.has(VIP) and not d2.has(VIP) and established(d1) >= HELD, 30, 0.2) is not None
        time.sleep(DELAY + 1)  # a reset would come at the latest now
        assert steps.held()["open"] == HELD
