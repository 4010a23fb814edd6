# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the guard makes of the members of a sync group, which follow one another into FAULT."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.change import judge, observer, views
from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import GROUP_FAULT, GROUP_PENDING

HOLD = f"file {views.HOLD_NAME}"


@pytest.mark.parametrize(
    ("first", "second", "held", "faulty"),
    [
        ([HOLD, str(GROUP_FAULT)], [HOLD, str(GROUP_FAULT)], ("A", "B"), []),
        ([HOLD], [str(GROUP_FAULT)], ("A",), []),
        ([f"{HOLD} not known yet"], [str(GROUP_PENDING)], ("A",), []),
        ([HOLD, str(GROUP_FAULT)], ["script db", str(GROUP_FAULT)], ("A",), ["B"]),
        ([str(GROUP_FAULT)], ["script db"], (), ["A", "B"]),
    ],
)
def test_only_a_fault_of_its_own_counts_during_a_hold(first, second, held, faulty, monkeypatch):
    instances = {name: {"state": "FAULT", "faults": faults} for name, faults in (("A", first), ("B", second))}
    monkeypatch.setattr(observer, "ask_agent", lambda _what: {"ok": True, "status": {"vrrp": {"instances": instances}}})
    before = views.View("agent", instances={"A": "BACKUP", "B": "BACKUP"})
    after = observer.read_engine(ask_keepalived=False, unit=("agent", 0, 1))
    expected = views.ExpectedState("agent", held=held)
    assert [fault.subject for fault in judge.complaints(before, after, after, expected)] == faulty
