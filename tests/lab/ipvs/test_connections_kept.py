# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Slow downloads through a real ip_vs while a director fails, returns, and the other one fails: none breaks.

The director that returns knows nothing: it takes the address when the other one has given it all connections.
`make connections` does the same with all methods, more connections, and keepalived beside it.
"""

from __future__ import annotations

import contextlib
import os
import signal
import socket

import pytest
from failover_pair import VIP, Director, Lab, established, take_turns
from netns import SLOWER, wait
from open_downloads import Downloads

pytestmark = pytest.mark.uml(limit=300)


@pytest.fixture(scope="module")
def lab():
    with contextlib.closing(Lab()) as lab:
        yield lab


def test_nobody_is_lost(lab: Lab):
    rows = take_turns(lab, "DR", "agent", held=30, rate=20)
    assert [row["lost"] for row in rows] == [0] * len(rows)
    assert rows[1]["failed"] == {}


@pytest.mark.parametrize("engine", ["agent", "keepalived"])
def test_the_backup_gets_the_connections_and_no_other_host_does(lab: Lab, engine: str):
    """keepalived does not tell its MAC address."""
    with lab.pair("DR", "agent") as booted:
        d1, d2 = booted
        if engine == "keepalived":
            lab.cut("d2")
            d1.stop(d1.program, limit=20 * SLOWER)
            d1.up("DR", "agent", lab.advert_int, 1)
            lab.engine = engine
            d2 = lab.boot("d2")
            assert wait(lambda: len(d2.real_servers()) == 4, 60) is not None
        await_master(d1, d2)
        assert wait(lambda: "02:00:00:00:00:02" in d1.run("ip", "neigh", "show", "224.0.0.81"), 30, 0.2) is not None
        lab.client.batch("neigh flush dev eth0")
        with lab.servers[0]:
            bystander = socket.socket(type=socket.SOCK_DGRAM | socket.SOCK_NONBLOCK)
        with bystander:
            bystander.bind(("", 8848))
            membership = socket.inet_aton("224.0.0.81") + socket.inet_aton("10.0.0.11")
            bystander.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, membership)
            with contextlib.closing(Downloads(lab.client, VIP, ["10.0.0.9"] * 20)):
                assert wait(lambda: established(d2) >= 20, 30, 0.2) is not None
            with pytest.raises(BlockingIOError):
                bystander.recv(2000)
        d1.stop(d1.program, limit=20 * SLOWER)
        assert d1.run("ip", "neigh", "show", "nud", "permanent") == ""


def await_master(master: Director, backup: Director) -> None:
    def has_settled() -> bool:
        return master.has(VIP) and not backup.has(VIP) and "backup" in backup.run("ipvsadm", "-l", "--daemon")

    assert wait(has_settled, 60, 0.2) is not None


def await_holder(lab: Lab, director: Director) -> None:
    """Until the client sends to this director."""
    mac = director.run("ip", "-br", "link", "show", "eth0").split()[2]
    assert wait(lambda: director.has(VIP) and mac in lab.client.run("ip", "neigh", "show", VIP), 30, 0.2) is not None


def test_connections_of_a_partition_survive_its_end(lab: Lab):
    """They began on the other director, whose sync daemon could not reach the master."""
    with lab.pair("DR", "agent") as (d1, d2):
        assert wait(lambda: "are here" in d2.log(), 30, 0.2) is not None
        lab.client.run("ping", "-c", "1", "-w", "60", VIP)
        d1.connect_switches(connected=False)
        await_holder(lab, d2)
        with contextlib.closing(Downloads(lab.client, VIP, ["10.0.0.9"] * 20)) as downloads:
            assert wait(d1.has_partition_filter, 30, 0.5) is not None
            assert downloads.find_broken() == {}
            assert d1.has(VIP)
            assert " 0A000009 " not in d1.read("/proc/thread-self/net/ip_vs_conn")  # the client; d2 may have probed
            d1.connect_switches(connected=True)
            await_holder(lab, d1)
            assert downloads.find_broken() == {}
            assert wait(lambda: not d2.has(VIP), 30, 0.2) is not None
            lab.cut("d2")
            assert downloads.find_broken() == {}


def test_connections_that_only_the_link_carries_survive_a_stop(lab: Lab):
    with lab.pair("DR", "agent") as (d1, d2):
        assert wait(lambda: "are here" in d2.log() and not d2.status()["vrrp"]["returning"], 30, 0.2) is not None
        lab.client.batch("neigh flush dev eth0")
        d1.run("iptables-legacy", "-A", "OUTPUT", "-p", "udp", "--dport", "8848", "-j", "DROP")
        with contextlib.closing(Downloads(lab.client, VIP, ["10.0.0.9"] * 20)) as downloads:
            d1.program.terminate()
            assert wait(lambda: d1.program.poll() == 0, 20) is not None
            await_holder(lab, d2)
            assert downloads.find_broken() == {}


def test_a_signal_to_all_processes_gives_the_address_up_at_once(lab: Lab):
    """The checker removes the table, so a master that served on would refuse its clients."""
    with lab.pair("DR", "agent") as (d1, d2):
        assert wait(lambda: "are here" in d2.log(), 30, 0.2) is not None
        processes = d1.status()["processes"]
        for pid in (*(processes[name]["pid"] for name in ("vrrp", "peers", "checker")), d1.program.pid):
            os.kill(pid, signal.SIGTERM)
        assert wait(lambda: d1.program.poll() == 0 and d2.has(VIP), 20) is not None
        assert "MASTER -> INIT: shutdown" in d1.log()
