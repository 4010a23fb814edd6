# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The limits of the link between directors (docs/limits.md) at their edge and ten times beyond, on its listener."""

from __future__ import annotations

import contextlib
import os
import select
import socket
import time
from unittest import mock

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.drain import ledger
from limit_trials import Row, edge_and_beyond, rest, trying
from netns import wait

from lvs_agent.checker_process import dns_doubt
from lvs_agent.finishing import messages as finishing
from lvs_agent.loop import Loop
from lvs_agent.peers import session, stream_io
from lvs_agent.peers.ability import Health
from lvs_agent.peers_process import ledgers, wire
from lvs_agent.plan import peers as plan_peers

pytestmark = pytest.mark.netns(limit=120)

KEY, PORT, PEER = b"k" * 32, 4000, "127.0.0.2"


class Link:
    """A listener that knows PEER. It runs while the test waits."""

    def __init__(self, stack):
        self.stack, self.heard = stack, []
        self.loop = stack.enter_context(contextlib.closing(Loop()))
        self.listener = stream_io.Listener(self.loop, PORT, KEY, b"a" * session.NAME, self.begun)
        self.listener.known[PEER] = []
        stack.callback(self.listener.close)

    def begun(self, stream, _address):
        stream.on_message = lambda _stream, body: self.heard.append(len(body))

    def until(self, condition):
        def holds():
            self.loop.turn(0.01)
            return condition()

        assert wait(holds, 5, 0) is not None

    def connect(self, source=PEER):
        """A connection that the listener has greeted or closed."""
        sock = self.stack.enter_context(socket.create_connection(("127.0.0.1", PORT), 20, (source, 0)))
        self.until(lambda: has(sock, select.POLLIN))
        return sock

    def director(self, *sizes):
        """A connection that has the key, and has sent messages of these sizes."""
        sock, ours = self.connect(), session.opening(b"b" * session.NAME, os.urandom(session.NUMBER))
        side = session.Session(KEY, ours, caller=True)
        side.receive(sock.recv(session.OPENING))
        with mock.patch.object(session, "LONGEST", max(sizes)):  # only the sender is without the limit
            data = ours + b"".join(side.seal(bytes(size)) for size in sizes)
        count = len(self.heard) + len(sizes)
        with contextlib.suppress(ConnectionError):
            for place in range(0, len(data), 4096):
                sock.sendall(data[place : place + 4096])
                self.loop.turn(0)
        self.until(lambda: len(self.heard) == count or closed(sock))
        return sock


def has(sock, event):
    poll = select.poll()
    poll.register(sock, event)
    return bool(poll.poll(0))


def closed(sock):
    return has(sock, select.POLLRDHUP)


@pytest.fixture
def link():
    with contextlib.ExitStack() as stack:
        yield Link(stack)


@edge_and_beyond
def test_strangers(link, times):
    with trying(Row("link", "who may connect"), times):
        for number in range(times):
            assert rest(link.connect(f"127.0.0.{3 + number}")) == b""
        assert link.listener.refused == times
        assert not closed(link.director(1))


@edge_and_beyond
def test_connections(link, times):
    with trying(Row("link", "connections from one director"), times):
        held = [link.director(1) for _one in range(4 * times)]
        assert [closed(sock) for sock in held] == [True] * 4 * (times - 1) + [False] * 4


@edge_and_beyond
def test_directors_that_prove_nothing(link, times):
    """One, and ten at a time. A director that has proved the key outlasts them."""
    sources = [f"127.0.1.{1 + number}" for number in range(times)]
    link.listener.known.update({source: [] for source in sources})
    with trying(Row("link", "time to prove the key"), times):
        proved, begin = link.director(1), time.monotonic()
        held = [link.connect(source) for source in sources]
        link.until(lambda: any(map(closed, held)))
        assert time.monotonic() - begin >= 3
        link.until(lambda: all(map(closed, held)))
        assert not closed(proved)


@pytest.mark.parametrize(("times", "more"), [(1, 0), (1, 1), (10, 0)])
@pytest.mark.parametrize(("before", "limit"), [((), 4096), ((1,), 65536)], ids=["first", "later"])
def test_messages(link, before, limit, times, more):
    size = limit * times + more
    with trying(Row("link", "a message, and the first message"), times):
        assert closed(link.director(*before, size)) is (size > limit)
        assert (size in link.heard) is (size == limit)


def make_records(numbers, setting):
    return {ledger.Key(ledger.WEIGHT, str(number)): ledger.Record(1, setting, number) for number in numbers}


@edge_and_beyond
def test_tombstones(times):
    with trying(Row("link", "ended drains and weights that are remembered"), times):
        merged = ledger.merge(ledger.Ledger({}), ledger.Ledger(make_records(range(2000 * times), None)))
        assert merged.records == make_records(range(2000 * (times - 1), 2000 * times), None)


@edge_and_beyond
def test_records_of_another_director(times):
    passed_on, stream = [], mock.Mock()
    receiver = ledgers.Ledgers(mock.Mock(now=time.monotonic), passed_on.append)
    receiver.on_own(ledger.Ledger({}))
    with trying(Row("link", "drains and weights of another director"), times):
        for start in range(0, 100_000 * times, 250):
            part = wire.LedgerPart(ledger.Ledger(make_records(range(start, start + 250), 1)), is_last=False)
            receiver.on_part(PEER, stream, part, accepted=True)
        receiver.on_part(PEER, stream, wire.LedgerPart(ledger.Ledger({})), accepted=True)
        assert [len(message.ledger.records) for message in passed_on] == ([100_000] if times == 1 else [])


@edge_and_beyond
def test_finished_connections(times):
    vip = bytes([192, 0, 2, 80])
    flows = tuple(finishing.Flow(number.to_bytes(4, "big"), 40000, 443) for number in range(100_000 * times))
    with trying(Row("link", "connections of a floating IP that its former master finishes"), times):
        bodies = map(wire.encode, finishing.split([finishing.Listing(vip, vip, 300, flows)]))
        (listing,) = finishing.join([wire.decode(body).listing for body in bodies][:-1])
        assert listing.flows == flows[:100_000]


@pytest.mark.parametrize("count", [4000, 4001])
def test_compared_services(count):
    text = f"global_defs {{\n@lvs_agent peer {PEER}\n@lvs_agent peer_key {KEY.decode()}\n}}\n"
    text += "vrrp_instance V {\ninterface lo\nvirtual_router_id 51\nvirtual_ipaddress {\n192.0.2.80\n}\n}\n"
    for port in range(1, count - 3):  # the instance counts four times
        text += f"virtual_server 192.0.2.80 {port} {{\nprotocol TCP\nreal_server 10.0.0.1 80 {{\n}}\n}}\n"
    with trying(Row("link", "virtual servers and instances that are compared"), 1):
        compared = plan_peers.plan(conf.read(text, "x").document).compared
        assert len(compared.services) == (count - 4 if count == 4000 else 0)


@pytest.mark.parametrize(("seconds", "expected"), [(0.99, Health.CHANGING), (1.0, Health.DOWN)])
def test_the_wait_for_a_lookup(seconds, expected):
    with trying(Row("link", "a comparison's wait for the lookup of a failed `dns_pool`"), 1):
        doubt = dns_doubt.begin_lookup(dns_doubt.Doubt(), 0.0)
        assert dns_doubt.judge(doubt, Health.DOWN, seconds, responded_at=-1.0, has_newcomer=False)[0] is expected
