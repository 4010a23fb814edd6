# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules of no_accept where nft fails: tried again, ever more seldom and at a reload, and said once."""

from __future__ import annotations

import logging

from lvs_agent.link.no_accept import NoAcceptFilter
from lvs_agent.notify.scripts import NOT_STARTED
from lvs_agent.vrrp_process.packet_filter import Filter

FILTER = NoAcceptFilter(frozenset({object()}), "t", -1, False)


def test_a_missing_nft_is_tried_again(monkeypatch, caplog):
    monkeypatch.setattr(NoAcceptFilter, "commands", lambda _self: "rules")
    jobs, verdicts, waits = [], [], []
    packet_filter = Filter(jobs.append, lambda *words: verdicts.append(words[2]), lambda *words: waits.append(words))
    packet_filter.configure(FILTER, presumed=False)
    with caplog.at_level(logging.ERROR):
        for _time in range(3):
            assert packet_filter.ended([(jobs[-1].ident, NOT_STARTED), ("other", 0)]) == [("other", 0)]
            waits[-1][1]()
    assert [seconds for seconds, _call in waits] == [1.0, 2.0, 4.0]
    assert (len(jobs), len(caplog.records), verdicts[-1]) == (4, 1, 0)
    packet_filter.ended([(jobs[-1].ident, NOT_STARTED)])
    packet_filter.configure(FILTER, presumed=True)
    assert len(jobs) == 5, "a reload tries at once"
    packet_filter.ended([(jobs[-1].ident, 0)])
    assert verdicts[-1] == 1
    waits[-1][1]()
    packet_filter.configure(FILTER, presumed=True)
    assert len(jobs) == 5, "the rules are there"
