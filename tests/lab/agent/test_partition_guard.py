# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules of a director that may be cut off, on the real nftables: a reset is delayed, a refusal is not."""

from __future__ import annotations

import contextlib
import socket
import time

import pytest
from netns import Host, bridge, plug

from lvs_agent.peers import partition_filter
from lvs_agent.peers.takeover_filter import TakeoverFilter
from lvs_agent.peers.takeover_filter_io import Rules
from lvs_agent.system.nftables_io import lacks_rules

pytestmark = pytest.mark.netns(limit=60)
TCP_REPAIR, INET = 19, 1
GUARD = partition_filter.PartitionFilter(("10.0.0.1", "fd00::1"), (("10.1.0.1", 80), ("fd01::1", 80)), delay=1)


@pytest.mark.parametrize("prefix", ["10.0.0.", "fd00::"])
def test_the_reset_of_an_unknown_connection_comes_late(prefix):
    family, name = (socket.AF_INET6, "6") if ":" in prefix else (socket.AF_INET, "4")
    bridge(f"br{name}")
    director, client = Host(f"d{name}"), Host(f"c{name}")
    for last, host in enumerate((director, client), 1):
        plug(host, "eth0", f"br{name}", f"10.0.0.{last}/24", f"fd00::{last}/64 nodad")
    with director:
        rules = Rules()
        rules.set(GUARD)
        assert not rules.is_lost(GUARD)
        assert not lacks_rules(INET, partition_filter.TABLE, 1)
        server = socket.create_server((f"{prefix}1", 80), family=family)
    with client, server, socket.create_connection((f"{prefix}1", 80), 20) as connection:
        with server.accept()[0] as accepted:
            accepted.setsockopt(socket.IPPROTO_TCP, TCP_REPAIR, 1)  # it is forgotten without a packet
        with pytest.raises(ConnectionRefusedError):
            socket.create_connection((f"{prefix}1", 81), 0.9)
        began = time.monotonic()
        connection.send(b"x")
        with pytest.raises(ConnectionResetError):
            connection.recv(1)
        assert time.monotonic() - began >= 1
    with director:
        Rules().remove_leftovers()
        assert lacks_rules(INET, partition_filter.TABLE, 1)
    assert not director.run("nft", "list", "tables")
    director.close()
    client.close()


@pytest.mark.parametrize("kind", [partition_filter.PartitionFilter, TakeoverFilter])
def test_a_connection_that_is_only_routed_to_a_nat_server_loses_no_packet(kind):
    name = kind.__name__[0]
    with contextlib.ExitStack() as stack:
        director, client, server = (stack.enter_context(contextlib.closing(Host(role + name))) for role in "dcr")
        for number, host in enumerate((client, server)):
            bridge(f"br{name}{number}")
            plug(director, f"eth{number}", f"br{name}{number}", f"10.{number}.0.9/24")
            plug(host, "eth0", f"br{name}{number}", f"10.{number}.0.1/24")
            host.batch(f"route add default via 10.{number}.0.9")
        director.sysctl(**{"net/ipv4/ip_forward": 1})
        with server:
            listener = stack.enter_context(socket.create_server(("10.1.0.1", 80)))
        with client:
            connection = stack.enter_context(socket.create_connection(("10.1.0.1", 80), 20))
        accepted = stack.enter_context(listener.accept()[0])
        with director:
            assert Rules().set(kind((), (("10.1.0.1", 80),)))
        connection.send(b"x")
        accepted.send(accepted.recv(1))
        assert connection.recv(1) == b"x"
        names, counts = (
            line.split() for line in server.read("/proc/thread-self/net/snmp").splitlines() if "Tcp:" in line
        )
        assert counts[names.index("RetransSegs")] == "0"
