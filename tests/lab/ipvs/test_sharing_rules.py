# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules of active_active with a real ip_vs and its sync daemons: three directors divide the clients of one address,
and when one is gone the others continue its connections.
"""

from __future__ import annotations

import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from netns import Host, bridge, plug, wait
from sharing import CLIENTS, VIP, front, guest_interface

from lvs_agent.peers_process.sharing_io import receive_too
from lvs_agent.shares import lease, lease_io
from lvs_agent.shares.agreement import divide
from lvs_agent.shares.rules import Rules, shared_mac

pytestmark = pytest.mark.uml(limit=240)

HELD = 120
SILENT = 30.0
"""Seconds without a byte after which a connection counts as broken; the servers send one every half second."""
RULES = Rules(51, "eth0", (VIP,))
TABLE = f"-A -t {VIP}:80 -s rr\n" + "".join(f"-a -t {VIP}:80 -r 10.0.0.{last}:80 -g -w 1\n" for last in (11, 12))


class Director(Host):
    """A host with the address, the rules, the table and both sync daemons, set by hand."""

    def __init__(self, last: int) -> None:
        super().__init__(f"d{last}")
        self.address = f"10.0.0.{last}"
        guest_interface(self, f"{self.address}/24")
        self.batch(f"route add {CLIENTS} via 10.0.0.9")
        with self:
            _run("nft", "-f", "-", text=RULES.commands())
            with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, 12) as netlink:
                netlink.send(lease.renewal(RULES.table, "served", [socket.inet_aton(VIP)], 900))
                assert lease.outcome(netlink.recv(65536)) == (0,)
            self.receiver = receive_too("eth0", shared_mac(51))
        self.batch(f"addr add {VIP}/24 dev eth0")
        with self:
            _run("ipvsadm", "-R", text=TABLE)
            for role in ("master", "backup"):
                _run("ipvsadm", "--start-daemon", role, "--mcast-interface", "eth0", "--syncid", "7")

    def accept(self, weights: dict[str, int]) -> None:
        with self:
            assert not lease_io.send_batch(RULES.accept(divide(weights)[self.address]))

    def close(self) -> None:
        self.receiver.close()
        super().close()

    def connections(self) -> int:
        """All that this kernel knows, its own and those of the others."""
        return len(self.read("/proc/thread-self/net/ip_vs_conn").splitlines()) - 1

    def began(self) -> int:
        """Those that began here."""
        return int(self.run("ipvsadm", "-Ln", "--stats").splitlines()[3].split()[2])


def _run(*words: str, text: str = "") -> None:
    program = "/run/front/nft" if words[0] == "nft" else words[0]
    done = subprocess.run([program, *words[1:]], input=text, text=True, capture_output=True, check=False)
    assert not done.returncode, done.stderr


@pytest.fixture
def directors(monkeypatch: pytest.MonkeyPatch) -> Iterator[list[Director]]:
    monkeypatch.setattr(lease, "FAMILY", 7)
    subprocess.run(["modprobe", "-a", "ip_vs", "ip_vs_rr"], check=True)
    front()
    bridge("br0")
    directors = [Director(last) for last in (1, 2, 3)]
    yield directors
    for director in directors:
        director.close()


@pytest.fixture
def client(directors: list[Director]) -> Iterator[Host]:
    host = Host("client")
    plug(host, "eth0", "br0", "10.0.0.9/24")
    host.batch(f"route add local {CLIENTS} dev lo")
    servers = [Host("r11"), Host("r12")]
    for server in servers:
        plug(server, "eth0", "br0", f"10.0.0.{server.name[1:]}/24")
        server.sysctl(**{"net/ipv4/conf/all/arp_ignore": 1, "net/ipv4/conf/all/arp_announce": 2})
        server.batch(f"addr add {VIP}/32 dev lo", f"route add {CLIENTS} via 10.0.0.9")
        program = str(Path(__file__).parents[1] / "support" / "held_connections.py")
        server.start(sys.executable, program, "serve", "0.0.0.0", "80", log=f"/run/{server.name}.log")
        with server:
            assert wait(listens, 30, 0.5) is not None
    yield host
    for each in (host, *servers):
        each.close()


def listens() -> bool:
    """Whether this host's server takes connections."""
    with socket.socket() as one:
        return one.connect_ex(("127.0.0.1", 80)) == 0


def alive(connections: list[socket.socket]) -> int:
    """How many get a byte that was sent after now."""
    for one in connections:
        one.setblocking(False)
        try:
            while one.recv(4096):
                pass
        except OSError:
            continue
    end, count = time.monotonic() + SILENT, 0
    for one in connections:
        one.settimeout(max(0.1, end - time.monotonic()))
        try:
            count += bool(one.recv(10))
        except OSError:
            continue
    return count


def test_the_others_continue_the_connections_of_one_that_is_gone(directors: list[Director], client: Host) -> None:
    weights = {director.address: 1 for director in directors}
    for director in directors:
        director.accept(weights)
    with client:
        held = [socket.create_connection((VIP, 80), 20, (f"10.64.{n // 250}.{n % 250 + 1}", 0)) for n in range(HELD)]
    # The kernel adds its counters up every two seconds. Each client is accepted by one director.
    assert wait(lambda: sum(director.began() for director in directors) == HELD, 60, 1.0) is not None
    began = [director.began() for director in directors]
    print(began)
    assert all(abs(count - HELD / 3) <= HELD / 10 for count in began)
    assert wait(lambda: {director.connections() for director in directors} == {HELD}, 60, 0.5) is not None
    assert alive(held) == HELD

    gone, *others = directors
    gone.batch("link set port down")
    del weights[gone.address]
    for director in others:
        director.accept(weights)
    assert alive(held) == HELD
    assert [director.began() for director in others] == began[1:]
    for one in held:
        one.close()
