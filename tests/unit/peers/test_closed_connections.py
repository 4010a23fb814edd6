# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A connection that has ended does not stay established on the director that has fetched from another."""

from __future__ import annotations

import pytest
from linked_pair import TABLE, line, until

from lvs_agent.ipvs import sync, transfer
from lvs_agent.peers_process import exchange

PEER = "127.0.0.1"


class Site:
    """`passed` has the records that the fetching director gives its kernel."""

    def __init__(self, pair, monkeypatch):
        self.loop, (giver, _outbox, self.there, plan), (self.taker, _other, self.here, other_plan) = pair(0)
        giver.on_states({"VI_1": "MASTER"})
        giver.configure(plan)
        self.taker.configure(other_plan)
        until(self.loop, lambda: getattr(self.taker.host.streams.find_stream(PEER), "proved", False))
        self.exchange, self.passed = self.taker.host.exchange, []
        self.exchange.find_daemon()
        monkeypatch.setattr(self.exchange.receiver, "take", lambda data, *_: self.passed.extend(sync.split(data)[1]))

    def fetch(self):
        self.exchange.ask(PEER, self.taker.host.streams.find_stream(PEER), last=False, whole=False)
        until(self.loop, lambda: not self.exchange.transfers[PEER].asking)

    def has_passed(self, text):
        return next(transfer.encode([text], transfer.Ways(TABLE))) in self.passed


@pytest.fixture
def site(pair, monkeypatch):
    return Site(pair, monkeypatch)


def in_state(number, state):
    return line(number).replace("ESTABLISHED     899", state)


def test_a_connection_that_a_late_sync_record_revives_is_closed_again(site, monkeypatch):
    monkeypatch.setattr(transfer, "SYNC_DELAY", 0)
    monkeypatch.setattr(exchange, "REVIEW_DELAY", 1.1)
    closed = in_state(1, "FIN_WAIT 119")
    site.there.lines[:] = site.here.lines[:] = [closed]
    site.fetch()
    assert site.passed == []
    site.here.lines[:] = [in_state(1, "ESTABLISHED 890")]
    until(site.loop, lambda: site.has_passed(closed))


def test_a_return_retires_the_connections_that_have_ended_elsewhere(site):
    site.there.lines[:] = [line(1)]
    site.here.lines[:] = [in_state(number, "ESTABLISHED 600") for number in (1, 2)]
    site.taker.on_returning()
    until(site.loop, lambda: site.has_passed(in_state(2, "NONE 600")))
    assert not site.has_passed(in_state(1, "NONE 600"))
