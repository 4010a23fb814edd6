# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which histories of new connections make a pile. Each look is (new, still open) of one server, and of the others."""

from __future__ import annotations

import pytest

from lvs_agent.pool.piles import LOOKS, Turnover, count_looks

QUICK = (80, 0)
HISTORIES = {
    "a hung server under wlc": ([((2, 1), QUICK)] * 3, True),
    "a hung server under a hash": ([((27, 13), (54, 1))] * 3, True),
    "wlc sends it nobody for a while": ([((1, 1), QUICK), ((0, 0), QUICK), ((2, 1), QUICK), ((1, 1), QUICK)], True),
    "a pause of twenty seconds": ([((2, 1), QUICK)] * 2, False),
    "it has recovered": ([((2, 1), QUICK)] * 3 + [((25, 0), QUICK)], False),
    "four times slower": ([((10, 4), (70, 7))] * 3, False),
    "long sessions on all servers": ([((10, 10), (20, 20))] * 3, False),
    "a download among many short requests": ([((40, 1), QUICK)] * 3, False),
    "too few clients to compare": ([((1, 1), (3, 0))] * 3, False),
}


@pytest.mark.parametrize(("history", "is_pile"), HISTORIES.values(), ids=HISTORIES)
def test_only_a_lasting_difference_is_a_pile(history, is_pile):
    looks = {}
    for own, others in history:
        looks = count_looks(looks, {"server": Turnover(*own), "others": Turnover(*others)})
    assert [name for name, count in looks.items() if count >= LOOKS] == (["server"] if is_pile else [])
