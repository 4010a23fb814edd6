# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What test_connections_kept.py does, by every method, with more connections, and with keepalived beside it."""

from __future__ import annotations

import socket
import time

import pytest
from failover_pair import VIP, Lab, Steps, add_idle_connections, established, processor_time, take_turns
from netns import wait

pytestmark = pytest.mark.uml(limit=1500, mem="1024M")

HELD, RATE, IDLE = 1000, 200, 100_000


@pytest.fixture(scope="module")
def lab():
    lab = Lab()
    yield lab
    lab.close()


@pytest.mark.parametrize("method", ["DR", "NAT", "TUN"])
def test_with_the_agent_nobody_is_lost(lab, method):
    rows = take_turns(lab, method, "agent", HELD, RATE, pings=True)
    assert [row["lost"] for row in rows] == [0] * len(rows)
    assert rows[1]["failed"] == {}


def test_with_keepalived_those_who_are_idle_are_lost(lab):
    rows = take_turns(lab, "DR", "keepalived", HELD, RATE, pings=True)
    assert rows[0]["lost"] == 0
    assert sum(row["lost"] for row in rows) > 0


def test_the_newest_connections_survive_a_preemption(lab):
    with lab.pair("DR", "agent") as (d1, d2):
        assert wait(lambda: "are here" in d2.log() and not d2.status()["vrrp"]["returning"], 60, 0.5) is not None
        assert wait(lambda: "LVS-AGENT-RETURN" not in d2.run("iptables-legacy-save"), 60, 0.5) is not None
        with lab.client:
            young = [socket.create_connection((VIP, 80), 20) for _turn in range(10)]
        (d2.folder / "bonus").write_text("100\n")
        assert wait(lambda: d2.has(VIP) and not d1.has(VIP), 60, 0.2) is not None
        for one in young:
            with one:
                one.sendall(b".")
                assert all(one.recv(1) for _byte in range(16))


def test_a_hundred_thousand_idle_connections_are_handed_over(lab):
    with lab.pair("DR", "agent") as (_d1, d2):
        steps = Steps(lab, HELD, RATE)
        assert wait(lambda: established(d2) >= HELD, 30, 0.5) is not None
        lab.cut("d1")
        assert wait(lambda: d2.has(VIP), 20) is not None
        add_idle_connections(d2, range(IDLE))
        used, start = processor_time(d2), time.monotonic()
        steps.begin()
        d1 = lab.boot("d1")
        assert wait(lambda: "-> MASTER" in d1.log() and not d2.has(VIP), 300, 0.5) is not None
        took = time.monotonic() - start
        row = steps.end("it returns to 100,000 idle connections")
        late = [each.status()["vrrp"]["lateness_seconds"] for each in (d1, d2)]
        print(
            f"{took:.1f} s from its start; processor {processor_time(d1):.1f} s and {processor_time(d2) - used:.1f} s"
        )
        print(f"the latest timers of VRRP, s: {late}; {established(d1)} connections")
        assert "-> MASTER: it no longer waits for the other directors" in d1.log()
        assert "waited long enough" not in d1.log()
        assert established(d1) >= IDLE + HELD
        steps.begin()
        lab.cut("d2")
        alone = steps.end("the other one is killed")
        assert [(each["lost"], each["failed"]) for each in (row, alone)] == [(0, {})] * 2
