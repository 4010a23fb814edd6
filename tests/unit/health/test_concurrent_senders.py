# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The hosts of a play retry their requests at the same moment, and take turns at the master's scheduler."""

from __future__ import annotations

import itertools

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe import rounds_io
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import (
    EXCHANGE,
    SERVED,
    make_request,
)

KINDS = {"silent": "unreachable", "refuses": "refused", "hangs": "silent", "closes": "bad-response"}
"""By the fault: what the first round has found."""


class RoundRobin:
    """A transport and a clock. All servers but the broken one respond after `delay` seconds."""

    def __init__(self, servers, broken, fault, delay):
        self.turns, self.broken, self.fault, self.delay = itertools.cycle(range(servers)), broken, fault, delay
        self.now, self.responses = 0.0, []

    def monotonic(self):
        return self.now

    def find_source(self, _target):
        return "192.0.2.2/24"

    def start(self, target, dialogue):
        works = next(self.turns) != self.broken
        if works or target["protocol"] == "UDP" or self.fault in ("hangs", "closes"):
            dialogue.on_connected()
        if works:
            self.responses.append((self.now + self.delay, dialogue))
        elif self.fault in ("refuses", "closes"):
            dialogue.on_closed()

    def wait(self, seconds):
        self.now += seconds
        while self.responses and self.responses[0][0] <= self.now:
            self.responses.pop(0)[1].on_data(b"ok")

    def close(self):
        pass


@pytest.mark.parametrize("senders", [1, 2, 3, 4])
@pytest.mark.parametrize("servers", [2, 3, 4, 5])
@pytest.mark.parametrize(
    ("protocol", "fault", "delay"),
    [
        ("TCP", "silent", 0),
        ("TCP", "silent", 1),
        ("TCP", "refuses", 0),
        ("TCP", "hangs", 0),
        ("TCP", "closes", 0),
        ("UDP", "silent", 0),
    ],
)
def test_every_sender_meets_both_the_broken_server_and_another(monkeypatch, senders, servers, protocol, fault, delay):
    target = {"cluster": "", "service": "", "protocol": protocol, "address": "192.0.2.80", "port": 80}
    target.update(count=3 * servers, parallel=8, request=make_request(EXCHANGE))
    for broken in range(servers):
        master = RoundRobin(servers, broken, fault, delay)
        monkeypatch.setattr(rounds_io, "time", master)
        first_round = {"service": "", "served": 1, "kind": KINDS[fault]}
        retries = [rounds_io._plan_retry(target, first_round, rounds_io.Patience()) for _sender in range(senders)]
        for measurement in rounds_io._run_round(retries, lambda *_round, master=master: master, 4):
            assert measurement["result"] != SERVED
            assert measurement["served"]
