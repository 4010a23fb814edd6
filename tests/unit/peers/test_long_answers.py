# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A returning director reads a long list of connections only if its sync daemon may lack some.

The daemon is simulated, but its socket is a real one, which gets multicast on the loopback interface.
"""

from __future__ import annotations

import contextlib
import select
import socket
from types import SimpleNamespace
from unittest import mock

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.network import SYNC_GROUP
from linked_pair import TABLE, Kernel, line, until

from lvs_agent.ipvs import sync, transfer
from lvs_agent.ipvs.stats import STATE_BACKUP, Daemon
from lvs_agent.loop import Loop
from lvs_agent.peers_process import exchange, transfer_io

COUNT = 2000
DATAGRAMS = list(sync.join(7, transfer.encode(map(line, range(COUNT)), transfer.Ways(TABLE)), transfer_io.LENGTH))


class MulticastKernel(Kernel):
    def __init__(self):
        self.lines, self.loses = [], 0
        self.sock = socket.socket(socket.AF_INET, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK)
        self.sock.bind((SYNC_GROUP, 0))
        self.sock.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        membership = socket.inet_aton(SYNC_GROUP) + socket.inet_aton("127.0.0.1")
        self.sock.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, membership)

    def daemons(self):
        return (Daemon(STATE_BACKUP, "lo", 7, port=self.sock.getsockname()[1]),)

    def stats(self):
        return [SimpleNamespace(destinations=[SimpleNamespace(active=len(self.lines), inactive=0, persistent=0)])]


@pytest.fixture
def director(monkeypatch):
    kernel = MulticastKernel()
    readings = mock.Mock(side_effect=kernel.connections)
    monkeypatch.setattr(exchange, "Ipvs", lambda **_options: kernel)
    monkeypatch.setattr(exchange, "is_deaf", lambda _daemon: False)
    monkeypatch.setattr(exchange, "MAX_QUICK_LINES", COUNT - 1, raising=False)
    monkeypatch.setattr(exchange.Exchange, "connections", readings)
    with kernel.sock, contextlib.closing(Loop()) as loop, contextlib.closing(exchange.Exchange(loop)) as transfers:
        loop.watch(kernel.sock.fileno(), select.EPOLLIN, lambda _events: kernel.connections())
        assert transfers.find_daemon() == 7
        yield SimpleNamespace(loop=loop, kernel=kernel, transfers=transfers, readings=readings)


def answer(director, *, before_return=0):
    """Give it all connections, the first datagrams before its return begins; return how many its kernel has then."""
    transfers = director.transfers
    transfers.ask("d2", mock.Mock(), last=False, whole=True)
    for number, datagram in enumerate(DATAGRAMS):
        transfers.receive("d2", datagram, returning=number >= before_return)
    transfers.complete("d2", COUNT, returning=True)
    until(director.loop, lambda: not transfers.transfers["d2"].asking)
    director.kernel.connections()
    return len(set(director.kernel.lines))


def test_the_list_is_not_read_if_the_daemon_has_read_all(director, monkeypatch):
    monkeypatch.setattr(transfer_io, "DELIVERY_TIMEOUT", 60, raising=False)
    assert answer(director) == COUNT
    assert not director.readings.called


def test_a_slow_daemon_gets_no_more_than_it_has_room_for(director, monkeypatch):
    monkeypatch.setattr(transfer_io, "DELIVERY_TIMEOUT", 60, raising=False)
    loop, kernel = director.loop, director.kernel
    kernel.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 32768)  # for fewer than 32 datagrams
    loop.forget(kernel.sock.fileno())

    def read_queue(now):
        kernel.connections()
        loop.wake(kernel, now + 0.05, read_queue)

    read_queue(loop.now())
    assert answer(director) == COUNT
    assert director.transfers.receiver.resent_count == 0


def overflow_once(director):
    sock = director.kernel.sock
    sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 16384)  # for all but one or two of a burst

    def enlarge(_events):
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 100_000)
        director.kernel.connections()

    director.loop.watch(sock.fileno(), select.EPOLLIN, enlarge)


def filter_one(director):
    receiver, filtered = director.transfers.receiver, [DATAGRAMS[20]]
    sock = receiver._socket

    def send(datagram, place):
        if datagram in filtered:
            filtered.clear()
        else:
            sock.sendto(datagram, place)

    receiver._socket = SimpleNamespace(sendto=send, close=sock.close)


def refuse_many(director):
    director.kernel.loses = len(DATAGRAMS) // 5


def stall(director):
    director.loop.forget(director.kernel.sock.fileno())


def hide_socket(director):
    director.kernel.sock.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 0)


@pytest.mark.parametrize("fault", [overflow_once, filter_one, refuse_many, stall, hide_socket])
def test_the_list_is_read_and_none_is_lost_after_a_fault(director, fault):
    fault(director)
    assert answer(director) == COUNT
    assert director.readings.called


def test_a_datagram_from_before_the_return_is_not_taken_for_delivered(director):
    assert answer(director, before_return=1) == COUNT
