# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""With the README's example, a dead server costs no request that has not reached it, and a false alarm no connection."""

from __future__ import annotations

import contextlib
import socket

import pytest
from netns import SLOWER, becomes, connect
from quick_start import SERVERS, Site, read_example, set_cables

pytestmark = pytest.mark.uml(limit=300)

PATIENCE = 10 * SLOWER
DESTINATIONS = {name: f"10.0.0.{last}:80" for name, last in SERVERS.items()}


@pytest.fixture(scope="module")
def site():
    with contextlib.closing(Site()) as site:
        yield site


@contextlib.contextmanager
def run_director(site, engine, **settings):
    """fo sends every client to r2 while that serves."""
    description = read_example()
    del description["peer_link"], description["global_defs"]
    servers = [{"address": f"10.0.0.{last}", "port": 80, "weight": last} for last in SERVERS.values()]
    description["virtual_servers"][0].update({"lvs_sched": "fo", "real_servers": servers, **settings})
    site.client.run("modprobe", "ip_vs_fo")
    vip, (director,) = site.start_cluster(description, engine, count=1)
    try:
        becomes(lambda: director.has(vip) and DESTINATIONS["r2"] in director.real_servers(), True, 60)
        yield vip, director
    finally:
        set_cables([site.servers["r2"]], connected=True)
        print(director.log())
        director.cut()


def ask(connection, patience=PATIENCE):
    connection.settimeout(patience)
    connection.sendall(b"GET / HTTP/1.1\r\n\r\n")
    return connection.recv(4096).rpartition(b"\r\n")[2].decode()


def begin_connection(site, vip):
    with site.client:
        connection = socket.socket()
    connection.setblocking(False)
    connection.connect_ex((vip, 80))
    return connection


def connect_to_dead_server(site, vip, director):
    set_cables([site.servers["r2"]], connected=False)
    connection = begin_connection(site, vip)
    becomes(lambda: "0A00000C 0050 SYN_RECV" in director.read("/proc/thread-self/net/ip_vs_conn"), True)
    return connection


@pytest.mark.parametrize(
    ("engine", "settings"),
    [
        ("agent", {}),
        ("keepalived", {}),
        ("agent", {"persistence_timeout": 300}),
        ("agent", {"real_servers": ["10.0.0.12"], "sorry_server": "10.0.0.11 80"}),
    ],
    ids=["agent", "keepalived", "persistence", "sorry server"],
)
def test_a_repeated_syn_moves_and_an_open_connection_stays(site, engine, settings):
    with run_director(site, engine, **settings) as (vip, director):
        with site.client:
            older = connect(vip, 80, PATIENCE)
        with older:
            assert ask(older) == "r2"
            with connect_to_dead_server(site, vip, director) as newer:
                assert ask(newer) == "r1"
            set_cables([site.servers["r2"]], connected=True)
            assert ask(older) == "r2"


def test_without_redispatch_the_client_waits_in_vain(site):
    with (
        run_director(site, "agent", redispatch=False) as (vip, director),
        connect_to_dead_server(site, vip, director) as connection,
    ):
        becomes(director.real_servers, [DESTINATIONS["r1"]])
        with pytest.raises(OSError, match=r"timed out|No route"):
            ask(connection)


def test_the_clients_of_a_server_without_the_vip_reach_another(site):
    """No other server has clients, so it takes three that are stuck."""
    server = site.servers["r2"]
    with run_director(site, "agent") as (vip, _director):

        def ask_new_connections(count):
            with contextlib.ExitStack() as stack:
                connections = [stack.enter_context(begin_connection(site, vip)) for _client in range(count)]
                return {ask(connection, 4 * PATIENCE) for connection in connections}

        server.batch(f"address del {vip}/32 dev lo")
        assert ask_new_connections(3) == {"r1"}
        server.batch(f"address add {vip}/32 dev lo")
        becomes(lambda: ask_new_connections(1), {"r2"}, 15)
