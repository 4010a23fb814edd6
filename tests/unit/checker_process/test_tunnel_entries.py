# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which copied connections are repaired when a TUN server is added, and what happens if the repair fails."""

from __future__ import annotations

import errno
from socket import AF_INET, IPPROTO_TCP
from types import SimpleNamespace

import pytest
from scenarios.directors.processes import LoneLoop
from sync_records import read_datagram

from lvs_agent.checker_process import tunnel_entries_io
from lvs_agent.ipvs.connections import Connection
from lvs_agent.ipvs.diff import Change, Verb
from lvs_agent.ipvs.stats import STATE_BACKUP, Daemon
from lvs_agent.ipvs.table import Destination, Entry, Forward, Service, ServiceKey

SERVICE = Service(ServiceKey(AF_INET, IPPROTO_TCP, "192.0.2.1", 80), "rr")
FIRST, SECOND = "10.0.0.1", "10.0.0.2"
DAEMONS = (Daemon(STATE_BACKUP, "eth0", 51, 1472),)
STEPS = ("dump", "list", "send", "receive")


class Kernel:
    """The table and the backup daemon of a director that has copied one connection to each server."""

    def __init__(self):
        self.addition_observers, self.destinations, self.repaired = [], [], []
        self.failing_step = self.access_error = ""
        self.sync = SimpleNamespace(running=DAEMONS)

    def add(self, address, forward=Forward.TUN):
        self.destinations.append(Destination(address, 80, forward, 1))
        for observe in self.addition_observers:
            observe([Change(Verb.NEW_DEST, SERVICE, self.destinations[-1])])

    def dump(self, _keys):
        self.access_error = "No buffer space" if self.failing_step == "dump" else ""
        return None if self.access_error else {SERVICE.key: Entry(SERVICE, tuple(self.destinations))}

    def list_connections_without_gaps(self):
        self._fail_at("list")
        for port, server in enumerate((FIRST, SECOND), 40000):
            yield [Connection("TCP", "198.51.100.1", port, "192.0.2.1", 80, server, 80, "ESTABLISHED", 900)]

    def sendto(self, datagram, _place):
        self._fail_at("send")
        if self.has_passed_filter():
            self.repaired += [record.destination for record in read_datagram(datagram)[1]]

    def has_passed_filter(self):
        return self.failing_step != "receive"

    def close(self):
        return None

    def _fail_at(self, step):
        if step == self.failing_step:
            raise OSError(errno.ENOBUFS, "No buffer space")

    def __enter__(self):
        return self

    def __exit__(self, *_error):
        return None


@pytest.fixture
def kernel(monkeypatch):
    kernel = Kernel()
    monkeypatch.setattr(tunnel_entries_io, "open_local_sender", lambda _daemon: (kernel, ()))
    monkeypatch.setattr(tunnel_entries_io, "Delivery", lambda *_arguments: kernel)
    return kernel


@pytest.fixture
def loop():
    return LoneLoop()


@pytest.fixture(autouse=True)
def entries(kernel, loop):
    document = SimpleNamespace(net_namespace_ipvs=None)
    return tunnel_entries_io.TunnelEntries(SimpleNamespace(loop=loop, table=kernel, settings=kernel, document=document))


def test_only_the_connections_of_an_added_tunnel_are_repaired(kernel, loop):
    kernel.add(FIRST)
    kernel.add(SECOND, Forward.DR)
    loop.advance(1)
    assert kernel.repaired == [FIRST]
    assert not loop.deadlines


def test_a_server_that_is_added_during_a_search_does_not_wait(kernel, loop):
    kernel.add(FIRST)
    loop.turn()
    assert kernel.repaired == [FIRST]
    assert loop.deadlines
    kernel.add(SECOND)
    loop.advance(0.1)
    assert kernel.repaired == [FIRST, SECOND]


@pytest.mark.parametrize("step", STEPS)
def test_a_failed_repair_is_reported_until_a_retry_succeeds(kernel, loop, entries, step):
    kernel.failing_step = step
    kernel.add(FIRST)
    loop.advance(60)
    (problem,) = entries.list_problems()
    assert problem.code == "connections-missing"
    assert ("drops its own multicast" if step == "receive" else "No buffer space") in problem.cause
    kernel.failing_step = ""
    loop.advance(tunnel_entries_io.RETRY_DELAY + 1)
    assert kernel.repaired == [FIRST]
    assert not list(entries.list_problems())
    assert not loop.deadlines


def test_a_lasting_failure_is_logged_once_and_ends_with_the_daemon(kernel, loop, entries, caplog):
    kernel.failing_step = "send"
    kernel.add(FIRST)
    loop.advance(60)
    assert len(caplog.records) == 1
    kernel.sync.running = ()
    loop.advance(tunnel_entries_io.RETRY_DELAY + 1)
    assert not list(entries.list_problems())
    assert not loop.deadlines
