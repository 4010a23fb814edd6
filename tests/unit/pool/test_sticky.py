# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a drained server keeps its sticky clients."""

from __future__ import annotations

import pytest

from lvs_agent.pool.sticky import Holder, choose_method

DRAINED = Holder("drained", has_weight=False, may_keep=True)
SERVING = Holder("serving", has_weight=True, may_keep=False)
FAILED = Holder("failed", has_weight=False, may_keep=False)


@pytest.mark.parametrize(
    ("holders", "may_switch", "expires", "limited"),
    [
        ([SERVING], True, True, set()),
        ([SERVING, FAILED], True, True, set()),
        ([SERVING, DRAINED], True, False, set()),
        ([SERVING, DRAINED], False, True, {"drained"}),
        ([SERVING, DRAINED, FAILED], True, True, {"drained"}),
    ],
)
def test_the_switch_is_off_only_while_no_client_has_to_leave(holders, may_switch, expires, limited):
    assert choose_method(holders, may_switch=may_switch) == (expires, limited)
