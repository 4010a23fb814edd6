# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Namespaces as hosts on this machine's kernel, for what needs no ip_vs; the machine is not touched."""

from __future__ import annotations

import os
import socket
import subprocess
import time

import pytest
from netns import SOURCE_PORTS, Host, KeepOpen, Poller, bridge, connect, get, plug, wait

pytestmark = pytest.mark.netns(limit=60)


@pytest.fixture
def pair():
    bridge("br0")
    hosts = [Host("client"), Host("server")]
    for number, host in enumerate(hosts, 1):
        plug(host, "eth0", "br0", f"10.1.0.{number}/24", f"fd00::{number}/64 nodad")
    yield hosts
    for host in hosts:
        host.close()
    subprocess.run(["ip", "link", "del", "br0"], check=True)


def test_nothing_of_the_machine_is_in_reach():
    assert os.listdir("/sys/class/net") == ["lo"]
    assert os.listdir("/run/netns") == []
    assert os.getpid() < 20


def test_two_hosts_talk(pair):
    client, server = pair
    server.web("0.0.0.0", 80, 8080)
    with client:
        assert get("10.1.0.2") == "server"
        assert get("10.1.0.2", 8080) == "server"
        assert get("10.1.0.2", 81) is None
    assert client.has("10.1.0.1")
    assert not client.has("10.1.0.2")


def test_a_client_takes_a_new_port_for_each_request_and_skips_those_in_use(pair):
    client, _server = pair
    ports = []
    with client, socket.create_server(("127.0.0.1", 80)) as listener, socket.socket() as other:
        for number in range(1000):
            with connect("127.0.0.1", 80, 60) as connection:
                listener.accept()[0].close()
                assert connection.recv(1) == b""  # the server closes first, so the client's port is free at once
                ports.append(connection.getsockname()[1])
            if number == 0:
                other.bind(("", SOURCE_PORTS[(SOURCE_PORTS.index(ports[0]) + 1) % len(SOURCE_PORTS)]))
    assert len(set(ports)) == len(ports)


def test_ipv6(pair):
    client, server = pair
    server.web("::")
    with client:
        assert get("fd00::2") == "server"


def test_blackout_is_seen(pair):
    client, server = pair
    server.web()
    poller = Poller(client, "10.1.0.2")
    assert wait(lambda: poller.log and poller.log[-1][2], 5) is not None
    connection = KeepOpen(client, "10.1.0.2")
    assert wait(lambda: connection.count, 5) is not None
    last = max(end for _start, end, body in poller.log if body)
    server.batch("link set eth0 down")
    down = time.monotonic()
    assert wait(lambda: poller.failed(down), 5) is not None
    dark = time.monotonic()
    time.sleep(0.5)
    mended = time.monotonic()
    server.batch("link set eth0 up")
    assert wait(lambda: any(body for _start, _end, body in poller.since(mended)), 5) is not None
    poller.stop()
    connection.stop()
    assert mended - dark <= poller.blackout(last) <= time.monotonic() - last
    assert connection.names == {"server"}
    assert connection.dead is None


def test_a_stopped_program_is_gone(pair):
    client, server = pair
    web = server.web()
    with client:
        assert get("10.1.0.2") == "server"
    server.stop(web)
    with client:
        assert get("10.1.0.2") is None
