# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the guard makes of the members of a sync group, which follow one another into FAULT."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.change import judge, observer

from lvs_agent.vrrp.group import CAUSE

HOLD = f"file {judge.HOLD_NAME}"


@pytest.mark.parametrize(
    ("first", "second", "held", "codes"),
    [
        ([HOLD, CAUSE], [HOLD, CAUSE], ("A", "B"), []),
        ([HOLD], [CAUSE], ("A",), []),
        ([HOLD, CAUSE], ["script db", CAUSE], ("A",), ["fault B"]),
        ([CAUSE], ["script db"], (), ["fault A", "fault B"]),
    ],
)
def test_only_a_fault_of_its_own_counts_during_a_hold(first, second, held, codes, monkeypatch):
    instances = {name: {"state": "FAULT", "faults": faults} for name, faults in (("A", first), ("B", second))}
    monkeypatch.setattr(observer, "ask_agent", lambda _what: {"ok": True, "status": {"vrrp": {"instances": instances}}})
    before = judge.View("agent", instances={"A": "BACKUP", "B": "BACKUP"})
    after = observer.read_engine(ask_keepalived=False, unit=("agent", 0, 1))
    expected = judge.ExpectedState("agent", held=held)
    assert [one.code for one in judge.complaints(before, after, after, expected)] == codes
