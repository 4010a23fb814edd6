# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the guard of a change makes of active_active."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.change import judge, observer, views

SHARED, STRANGER = "02:4c:56:53:04:33", "02:00:00:00:00:09"


@pytest.mark.parametrize(("others", "count"), [({SHARED}, 0), ({SHARED, STRANGER}, 1), ({STRANGER}, 1)])
def test_only_a_stranger_is_a_second_holder(others, count):
    before, after = (
        views.View(holders={"192.0.2.80 eth0": frozenset({views.SELF, *who})}) for who in ({SHARED}, others)
    )
    for earlier in (views.View(), before):
        assert len(judge.complaints(earlier, after, after, views.ExpectedState(addresses=("192.0.2.80",)))) == count


@pytest.mark.parametrize(("trouble", "count"), [("not supported", 1), ("", 0), ("the switch does not send", 0)])
def test_rules_that_the_kernel_refuses_revert_the_change(monkeypatch, trouble, count):
    status = {"peers": {"shares": {"192.0.2.80": {"trouble": trouble, "broken": bool(count)}}}}
    monkeypatch.setattr(observer, "_unit", lambda: ("agent", 0, 0))
    monkeypatch.setattr(observer, "ask_agent", lambda _command: {"ok": True, "status": status})
    assert len(observer.read_engine(ask_keepalived=False).stuck) == count
