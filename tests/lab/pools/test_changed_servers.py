# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The short form's servers are added, removed and drained on a pair of directors, while clients count their losses."""

from __future__ import annotations

import contextlib
import socket
import threading

import pytest
from netns import KeepOpen, Poller, becomes, wait
from quick_start import Cluster, Site

from lvs_agent.control import unix

pytestmark = pytest.mark.uml(limit=400, mem="768M")

SERVERS = {"r1": 11, "r2": 12, "r3": 13}
OPEN, UDP_PORT = 8, 5300


class Pair:
    """A cluster with one service, which first has r1 and r2."""

    def __init__(self, site, settings=None, **service):
        self.site, self.cluster = site, Cluster(site, "agent")
        self.vip, (self.master, self.backup) = self.cluster.vip, self.cluster.directors
        self._service, self._settings = {"type": "http", **service}, settings or {}
        self._install(["r1", "r2"])
        self.cluster.start(self.master)
        becomes(lambda: self.master.has(self.vip), expected=True, limit=20)
        self.cluster.start(self.backup)
        becomes(lambda: len(self.backup.real_servers()), 2, limit=20)

    def _install(self, servers):
        # Slow adverts, because a busy machine must not cause a failover.
        instance = {"name": "V", "interface": "eth0", "virtual_router_id": 9, "virtual_ipaddress": [self.vip]}
        service = {**self._service, "vip": self.vip, "real_servers": servers}
        description = {"vrrp_instances": [instance], "peer_link": True, "services": [service]}
        self.cluster.install({**description, "global_defs": self._settings})

    def edit(self, *servers):
        """As a play does: the backup first."""
        self._install(list(servers))
        for director in (self.backup, self.master):
            assert ask(director, "reload")["ok"]
            becomes(lambda director=director: count_servers(director), len(servers))

    def read_weights(self, director=None):
        """Any weight counts as 1, because the agent may correct those of wlc."""
        names = {address: name for name, address in self.site.addresses.items()}
        (pool,) = (director or self.master).ipvs().values()
        return {names[server.partition(":")[0]]: min(weight, 1) for server, weight in pool.items()}

    def open_connections(self):
        clients = [KeepOpen(self.site.client, self.vip, every=0.2) for _ in range(OPEN)]
        assert wait(lambda: all(client.count for client in clients), 10) is not None
        assert any(client.names == {"r2"} for client in clients)
        return clients


def ask(director, command, **fields):
    return unix.ask({"command": command, **fields}, f"{director.folder}/control.sock", 30)


def count_servers(director):
    return len(director.status()["checker"]["services"][0]["servers"])


def list_removed(director):
    return [(row["connections"], row["cut_by"]) for row in director.status()["checker"].get("removed", ())]


def await_more(clients, requests=25):
    """Five seconds' worth, which is longer than a server without clients would stay."""
    counts = [client.count + requests for client in clients]
    assert wait(lambda: all(one.dead or one.count >= count for one, count in zip(clients, counts)), 20) is not None


@pytest.fixture
def make_pair():
    made = []

    def make(**options):
        made.append(Pair(Site("DR", SERVERS), **options))
        return made[0]

    yield make
    for pair in made:
        for director in pair.cluster.directors:
            if director.program.poll() is None:
                director.cut()
        pair.site.close()


def test_a_replaced_server_finishes_its_connections_across_a_failover(make_pair):
    pair = make_pair()
    clients, requests = pair.open_connections(), Poller(pair.site.client, pair.vip, every=0.05, timeout=5)
    pair.edit("r1", "r3")
    await_more(clients)
    assert pair.read_weights() == {"r1": 1, "r2": 0, "r3": 1}
    requests.stop()
    print(f"{requests.failed(0)} of {len(requests.log)} requests lost")
    assert not requests.failed(0)
    assert {body for _start, _end, body in requests.log[-20:]} - {"r1"} == {"r3"}
    pair.master.cut()
    await_more(clients)
    assert [client.stop().dead for client in clients] == [None] * OPEN
    becomes(lambda: pair.read_weights(pair.backup), {"r1": 1, "r3": 1})
    assert not list_removed(pair.backup)


def test_endless_connections_are_cut_at_the_bound_and_counted(make_pair):
    pair = make_pair(drain_timeout=8)
    clients = pair.open_connections()
    on_removed = [client for client in clients if client.names == {"r2"}]
    pair.edit("r1")
    becomes(lambda: list_removed(pair.master), [(len(on_removed), "timeout")], limit=10)
    await_more(clients, 5)
    assert [client for client in clients if client.stop().dead] == on_removed


def test_a_new_server_that_does_not_work_gets_no_request(make_pair):
    pair = make_pair()
    pair.site.servers["r3"].kill()
    requests = Poller(pair.site.client, pair.vip, every=0.01, timeout=5)
    pair.edit("r1", "r2", "r3")
    pair.site.servers["r3"].web()
    assert wait(lambda: any(body == "r3" for _start, _end, body in requests.log), 10) is not None
    requests.stop()
    print(f"{requests.failed(0)} of {len(requests.log)} requests lost")
    assert not requests.failed(0)


def answer_datagrams(server, address):
    with server:
        listener = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    listener.bind((address, UDP_PORT))
    listener.settimeout(60)

    def respond():
        with listener, contextlib.suppress(OSError):
            while True:
                listener.sendto(server.name.encode(), listener.recvfrom(100)[1])

    threading.Thread(target=respond, daemon=True).start()


def test_a_udp_flow_stays_while_it_sends(make_pair):
    pair = make_pair(type="udp", port=UDP_PORT, UDP_CHECK=False)
    for server in pair.site.servers.values():
        answer_datagrams(server, pair.vip)

    def ask_flow(flow):
        flow.sendto(b"?", (pair.vip, UDP_PORT))
        return flow.recv(10).decode()

    with pair.site.client:
        flows = [socket.socket(socket.AF_INET, socket.SOCK_DGRAM) for _ in range(20)]
    for flow in flows:
        flow.settimeout(5)
    before = list(map(ask_flow, flows))
    pair.edit("r1")
    assert "r2" in before

    def has_outlasted_quiet_time():
        assert list(map(ask_flow, flows)) == before
        return pair.master.status()["checker"]["removed"][0]["seconds_left"] < 294

    assert wait(has_outlasted_quiet_time, 10, 0.3) is not None
    becomes(pair.read_weights, {"r1": 1})
    assert set(map(ask_flow, flows)) == {"r1"}
    for flow in flows:
        flow.close()


def get_from(pair, number):
    """Return who serves the client with this number."""
    with pair.site.client, socket.create_connection((pair.vip, 80), 5, (f"10.2.20.{number}", 0)) as connection:
        connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
        return connection.recv(4096).rpartition(b"\r\n\r\n")[2].decode()


@pytest.mark.parametrize("stays", [False, True])
def test_sticky_clients_stay_with_a_drained_server_only_with_sticky_drain(make_pair, stays):
    pair = make_pair(settings={"sticky_drain": stays}, persistence_timeout=600)
    sticky = [number for number in range(1, 11) if get_from(pair, number) == "r2"]
    assert sticky
    address = pair.site.addresses["r2"]
    becomes(lambda: ask(pair.master, "drain", server=address)["ok"], expected=True)
    assert {get_from(pair, number) for number in range(11, 21)} == {"r1"}
    assert {get_from(pair, number) for number in sticky} == {"r2" if stays else "r1"}
    assert ask(pair.master, "drains")["drains"][0].get("sessions") == (len(sticky) if stays else None)
    pair.site.servers["r2"].kill()
    becomes(pair.read_weights, {"r1": 1} if stays else {"r1": 1, "r2": 0})
    assert {get_from(pair, number) for number in sticky} == {"r1"}


def try_from(pair, number):
    try:
        return get_from(pair, number)
    except OSError:
        return ""


def test_sticky_clients_stay_while_a_drain_waits_and_leave_a_failed_server(make_pair):
    pair = make_pair(persistence_timeout=600)
    sticky = [number for number in range(1, 11) if get_from(pair, number) == "r2"]
    address = pair.site.addresses["r2"]
    becomes(lambda: ask(pair.master, "drain", server=address, sticky=600)["ok"], expected=True)
    assert {get_from(pair, number) for number in range(11, 21)} == {"r1"}
    assert {get_from(pair, number) for number in sticky} == {"r2"}
    assert ask(pair.master, "drains")["drains"][0]["sessions"] == len(sticky)
    assert ask(pair.master, "drain", server=address)["ok"]
    assert get_from(pair, sticky.pop()) == "r1"
    assert ask(pair.master, "drain", server=address, sticky=1)["ok"]
    becomes(lambda: get_from(pair, sticky[0]), "r1")
    assert ask(pair.master, "drain", server=address, sticky=600)["ok"]
    assert get_from(pair, sticky[1]) == "r2"
    pair.site.servers["r2"].kill()
    becomes(lambda: try_from(pair, sticky[1]), "r1")
    assert pair.read_weights() == {"r1": 1, "r2": 0}
