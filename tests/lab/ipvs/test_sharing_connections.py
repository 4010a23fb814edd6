# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""active_active with a real ip_vs: three directors serve one address, and no connection breaks when one of them is
killed, returns, or is drained.
"""

from __future__ import annotations

import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from failover_pair import established
from netns import Host, plug, wait
from sharing import CLIENTS, NAMES, VIP, Segment

pytestmark = pytest.mark.uml(limit=500)

HELD = 60
SILENT = 20.0
"""Seconds without a byte after which a connection counts as broken; the servers send one every half second."""
SERVICES = """virtual_server 10.0.0.100 80 {
    lvs_sched rr
    lvs_method DR
    protocol TCP
    delay_loop 1
    warmup 0
    real_server 10.0.0.11 80 {
        TCP_CHECK {
            connect_timeout 2
        }
    }
    real_server 10.0.0.12 80 {
        TCP_CHECK {
            connect_timeout 2
        }
    }
}
"""


class Connections:
    """Slow downloads, each by another client address."""

    def __init__(self, client: Host, count: int) -> None:
        with client:
            self.open = [
                socket.create_connection((VIP, 80), 20, (f"10.64.{n // 250}.{n % 250 + 1}", 0)) for n in range(count)
            ]

    def broken(self) -> dict[str, int]:
        """Read from each until a byte comes that was sent after now: why that failed, and how often."""
        found: dict[str, int] = {}
        for one in self.open:
            one.setblocking(False)
            try:
                while one.recv(4096):
                    pass
            except BlockingIOError:
                continue
            except OSError:
                continue  # found again below
        end = time.monotonic() + SILENT
        for one in self.open:
            one.settimeout(max(0.1, end - time.monotonic()))
            try:
                why = "" if one.recv(100) else "ended"
            except OSError as error:
                why = str(error)
            if why:
                found[why] = found.get(why, 0) + 1
        return found


@pytest.fixture(scope="module")
def segment() -> Iterator[Segment]:
    subprocess.run(["modprobe", "-a", "ip_vs", "ip_vs_rr"], check=True)
    made = Segment(SERVICES)
    servers: list[Host] = []
    try:
        for last in (11, 12):
            server = Host(f"r{last}")
            servers.append(server)
            plug(server, "eth0", "br0", f"10.0.0.{last}/24")
            server.sysctl(**{"net/ipv4/conf/all/arp_ignore": 1, "net/ipv4/conf/all/arp_announce": 2})
            server.batch(f"addr add {VIP}/32 dev lo", f"route add {CLIENTS} via 10.0.0.9")
            program = str(Path(__file__).parents[1] / "support" / "held_connections.py")
            server.start(sys.executable, program, "serve", "0.0.0.0", "80", log=f"/run/{server.name}.log")
        for name in NAMES:
            made.boot(name)
        yield made
    finally:
        for host in servers:
            host.close()
        made.close()


def test_no_connection_breaks(segment: Segment) -> None:
    print("began", segment.settle(*NAMES, limit=200))
    connections = Connections(segment.client, HELD)
    for name, director in segment.directors.items():
        print(name, director.run("ipvsadm", "-Ln", "--stats"), director.run("ipvsadm", "-ln", "--daemon"))
        assert wait(lambda director=director: established(director) >= HELD, 30, 0.5) is not None
    assert connections.broken() == {}

    segment.cut("d1")
    print("killed", segment.settle("d2", "d3", limit=100))
    assert connections.broken() == {}

    segment.boot("d1")
    print("returned", segment.settle(*NAMES, limit=200))
    assert connections.broken() == {}

    segment.directors["d2"].run(*segment.directors["d2"].agent("standby", "VI_1"))
    print("drained", segment.settle("d1", "d3", limit=100))
    assert connections.broken() == {}
    for one in connections.open:
        one.close()
