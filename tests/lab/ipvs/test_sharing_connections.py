# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""active_active with a real ip_vs: three directors serve one address, and no connection breaks when one of them is
killed, returns, or is drained.
"""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import status_types
from failover_pair import established
from netns import Host, becomes, plug, wait
from open_downloads import Downloads
from sharing import CLIENTS, NAMES, VIP, Segment
from typed_json import find_mismatches

from lvs_agent.control import unix

pytestmark = pytest.mark.uml(limit=500)

HELD = 60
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


@pytest.fixture(scope="module")
def segment() -> Iterator[Segment]:
    subprocess.run(["modprobe", "-a", "ip_vs", "ip_vs_rr"], check=True)
    segment = Segment(SERVICES)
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
            segment.boot(name)
        yield segment
    finally:
        for host in servers:
            host.close()
        segment.close()


def test_no_connection_breaks(segment: Segment) -> None:
    print("began", segment.settle(*NAMES, limit=200))
    connections = Downloads(segment.client, VIP, (f"10.64.0.{last}" for last in range(1, HELD + 1)))
    for name, director in segment.directors.items():
        print(name, director.run("ipvsadm", "-Ln", "--stats"), director.run("ipvsadm", "-ln", "--daemon"))
        assert wait(lambda director=director: established(director) >= HELD, 30, 0.5) is not None
    assert connections.find_broken() == {}

    segment.cut("d1")
    print("killed", segment.settle("d2", "d3", limit=100))
    assert connections.find_broken() == {}

    segment.boot("d1")
    print("returned", segment.settle(*NAMES, limit=200))
    assert connections.find_broken() == {}

    segment.directors["d2"].run(*segment.directors["d2"].agent("standby", "VI_1"))
    print("drained", segment.settle("d1", "d3", limit=100))
    assert connections.find_broken() == {}
    connections.close()


def test_the_status_is_as_its_types_declare(segment: Segment) -> None:
    director = segment.directors["d3"]

    def compare() -> list[str]:
        status = unix.ask({"command": "status"}, f"{director.folder}/sock", 60)["status"]
        parts = {"checker": status_types.Checker, "peers": status_types.Peers}
        return [text for key, hint in parts.items() for text in find_mismatches(status[key], hint, key)]

    assert unix.ask({"command": "drain", "server": "10.0.0.11"}, f"{director.folder}/sock", 60)["ok"]
    becomes(compare, [])
