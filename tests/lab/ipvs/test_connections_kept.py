# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Slow downloads through a real ip_vs while a director fails, returns, and the other one fails: none breaks.

The director that returns knows nothing: it takes the address when the other one has given it all connections.
`make connections` does the same with all methods, more connections, and keepalived beside it.
"""

from __future__ import annotations

import pytest
from failover_pair import Lab, take_turns

pytestmark = pytest.mark.uml(limit=150)


def test_nobody_is_lost():
    lab = Lab()
    try:
        found = take_turns(lab, "DR", "agent", held=30, rate=20)
    finally:
        lab.close()
    assert [row["lost"] for row in found] == [0] * len(found)
    assert found[1]["failed"] == {}
