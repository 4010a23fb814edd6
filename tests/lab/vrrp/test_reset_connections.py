# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`reset_connections`: a client that waits on a floating IP learns that it has moved, with and without SOCK_DESTROY."""

from __future__ import annotations

import contextlib
import select
import socket
import time

import pytest
from netns import SLOWER, wait
from vrrp_segment import VIP, segment

VIP6 = "fd00::100"
STRICT_FIREWALL = """add table inet client
add chain inet client input { type filter hook input priority 0; }
add rule inet client input meta l4proto tcp ct state != established drop"""


def write_file(priority, lines="@lvs_agent reset_connections"):
    return (
        f"vrrp_instance VI_1 {{\ninterface eth0\nvirtual_router_id 51\nversion 3\nadvert_int 0.2\npriority {priority}\n"
        f"track_interface {{\neth1\n}}\n{lines}\nvirtual_ipaddress {{\n{VIP}/24\n}}\n"
        f"virtual_ipaddress_excluded {{\n{VIP6}/64\nfe80::100/64\n}}\n}}\n"
    )


class Sessions(contextlib.ExitStack):
    """Connections to d1, as pairs of the client's and the server's socket."""

    def __init__(self, hosts):
        super().__init__()
        self.hosts = hosts
        hosts.client.batch("addr add fd00::9/64 dev eth0 nodad")
        for number, director in enumerate((hosts.d1, hosts.d2), 1):
            director.batch(f"addr add fd00::{number}/64 dev eth0 nodad")
        with hosts.d1:
            both = socket.create_server(("::", 5432), family=socket.AF_INET6, dualstack_ipv6=True)
            self.listeners = {
                5432: self.enter_context(both),
                5433: self.enter_context(socket.create_server(("", 5433))),
            }

    def open(self, address, port=5432):
        with self.hosts.client:
            client = self.enter_context(socket.create_connection((address, port), 5 * SLOWER))
        return client, self.enter_context(self.listeners[port].accept()[0])

    def open_each_kind(self):
        return [self.open(VIP), self.open(VIP, 5433), self.open(VIP6), self.open("fe80::100%eth0")]


def await_end(sock):
    """Return the name of the error with which a waiting program wakes up."""
    sock.settimeout(3 * SLOWER)
    try:
        return repr(sock.recv(1))
    except OSError as error:
        return type(error).__name__


def start(hosts, *wrapper, **options):
    hosts.d1.serve(write_file(200, **options), *wrapper)
    assert wait(lambda: hosts.holders() == ["d1"], 5) is not None


def start_backup(hosts):
    hosts.d2.serve(write_file(100))
    assert wait(lambda: hosts.d2.status()["instances"]["VI_1"]["heard_from"], 5) is not None


def stand_by(director):
    director.run(*director.agent("standby"))


@pytest.fixture
def sessions():
    with segment() as hosts, Sessions(hosts) as sessions:
        yield sessions


@pytest.mark.netns(limit=120)
@pytest.mark.parametrize(
    "move",
    [stand_by, lambda d1: d1.batch("link set eth1 down"), lambda d1: d1.program.terminate()],
    ids=["standby", "fault", "stop"],
)
def test_waiting_clients_behind_a_firewall_are_reset_and_no_others(sessions, move):
    hosts = sessions.hosts
    hosts.client.run("nft", STRICT_FIREWALL)
    start(hosts)
    start_backup(hosts)
    moving, staying = sessions.open_each_kind(), [sessions.open("10.0.0.1"), sessions.open("fd00::1")]
    move(hosts.d1)
    since = time.monotonic()
    assert [await_end(client) for client, _server in moving] == ["ConnectionResetError"] * 4
    print(f"reset after {time.monotonic() - since:.2f} s")
    for _client, server in moving:
        end = await_end(server)
        if "has no SOCK_DESTROY" in hosts.d1.log():  # logged only after the clients have been reset
            break
        assert end == "ConnectionAbortedError"
    for client, server in staying:
        server.send(b"x")
        assert await_end(client) == "b'x'"


@pytest.mark.netns(limit=120)
def test_clients_are_reset_by_a_master_that_comes_later(sessions):
    hosts = sessions.hosts
    start(hosts)
    clients = [sessions.open(VIP)[0] for _number in range(400)]  # more than the kernel lists in one datagram
    hosts.d1.batch("link set eth1 down")
    assert wait(lambda: "resets 400 connections" in hosts.d1.log(), 5) is not None
    hosts.d2.serve(write_file(100))
    assert wait(lambda: len(select.select(clients, [], [], 0)[0]) == len(clients), 10) is not None
    assert {await_end(client) for client in clients} == {"ConnectionResetError"}


@pytest.mark.netns(limit=120)
def test_without_the_keyword_a_connection_outlasts_a_short_fault(sessions):
    hosts = sessions.hosts
    start(hosts, lines="")
    client, server = sessions.open(VIP)
    for state, holders in (("down", []), ("up", ["d1"])):
        hosts.d1.batch(f"link set eth1 {state}")
        assert wait(lambda holders=holders: hosts.holders() == holders, 5) is not None
    server.send(b"x")
    assert await_end(client) == "b'x'"


@pytest.mark.uml(limit=120)
def test_a_kernel_without_sock_destroy_tells_the_clients_too(sessions):
    hosts = sessions.hosts
    start(hosts)
    start_backup(hosts)
    moving = sessions.open_each_kind()
    hosts.d1.batch("link set eth1 down")
    assert [await_end(client) for client, _server in moving] == ["ConnectionResetError"] * 4
    assert wait(lambda: "this kernel has no SOCK_DESTROY" in hosts.d1.log(), 5) is not None
