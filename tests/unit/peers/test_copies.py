# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a master without multicast sends to a backup, in virtual time."""

from __future__ import annotations

import contextlib
import io
from types import SimpleNamespace

import pytest
from linked_pair import HEAD, TABLE, line
from sync_records import read_datagram

from lvs_agent.ipvs import sync
from lvs_agent.ipvs.transfer import DEFAULT_TIMEOUTS
from lvs_agent.loop import Loop
from lvs_agent.peers_process import copies, wire

READING_TIME = 0.2
RECORD = sync.Record(6, "10.2.0.1", 4000, "10.1.0.100", 80, "10.1.0.12", 80)
(DATAGRAM,) = sync.datagrams(51, [RECORD], 44)


class Master:
    """Also the tap of its daemon."""

    def __init__(self, loop: Loop) -> None:
        self.loop, self.now, self.sent, self.waiting, self.drops, self.is_open = loop, loop.now(), [], [], 0, True
        loop.now = lambda: self.now
        self.stream = SimpleNamespace(send=lambda *bodies: self.sent.extend(map(wire.decode, bodies)), full=False)
        self.sender = copies.CopySender(loop, self.stream, lambda: self.sender.close())  # noqa: PLW0108 - not made yet
        self.sender.renew(7)
        self.sender.follow("daemon", lambda: self)

    def read(self, most: int) -> list[bytes]:
        datagrams, self.waiting = self.waiting[:most], self.waiting[most:]
        return datagrams

    def count_drops(self) -> int:
        return self.drops

    def close(self) -> None:
        self.is_open = False

    def read_table(self) -> int:
        master = self

        class SlowFile(io.BytesIO):
            def close(self) -> None:
                master.now += READING_TIME * (not self.closed)
                super().close()

        self.sender.give_table(TABLE, DEFAULT_TIMEOUTS, SlowFile((HEAD + line(1)).encode()))
        return len(self.wait(0))

    def wait(self, seconds: float) -> list[tuple[int, tuple[sync.Record, ...]]]:
        self.now += seconds
        for _turn in range(3):
            self.loop.turn(0)
        messages, self.sent = self.sent, []
        return [read_datagram(message.data) for message in messages]


@pytest.fixture
def master():
    with contextlib.closing(Loop()) as loop:
        yield Master(loop)


def test_new_connections_do_not_wait_for_the_next_reading_of_the_table(master: Master) -> None:
    master.read_table()
    master.waiting = [DATAGRAM, DATAGRAM]
    assert master.wait(2 * copies.RELAY_INTERVAL) == [(7, (RECORD, RECORD))]
    assert not master.sender.is_table_due()


@pytest.mark.parametrize(
    ("waiting", "drops", "factor"),
    [
        ([DATAGRAM], 0, copies.RELAYING_REST_FACTOR),
        ([], 0, copies.REST_FACTOR),
        ([DATAGRAM], 1, copies.REST_FACTOR),
        ([DATAGRAM, DATAGRAM[:-1]], 0, copies.REST_FACTOR),
    ],
    ids=["relayed", "the daemon is silent", "the socket was full", "a fragment"],
)
def test_the_table_is_read_sooner_if_the_relay_may_have_missed_something(master, waiting, drops, factor) -> None:
    assert master.sender.is_table_due()
    master.read_table()
    master.waiting, master.drops = waiting, drops
    master.wait(1)
    master.now += 0.9 * factor * READING_TIME - 1
    assert not master.sender.is_table_due()
    master.now += 0.2 * factor * READING_TIME
    assert master.sender.is_table_due()


def test_unchanged_connections_are_sent_again_only_for_a_renewal(master: Master) -> None:
    assert [master.read_table(), master.read_table()] == [1, 0]
    master.now += copies.RENEWAL_INTERVAL + 1
    assert master.read_table() == 1


def test_a_full_link_gets_nothing_and_a_backup_that_stops_asking_ends_the_relay(master: Master) -> None:
    master.waiting, master.stream.full = [DATAGRAM], True
    assert (master.wait(1), master.waiting, master.is_open) == ([], [DATAGRAM], True)
    master.wait(copies.SUBSCRIPTION)
    assert not master.is_open
