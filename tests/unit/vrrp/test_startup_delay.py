# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""vrrp_startup_delay, as keepalived 2.2.7 has it."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import Cause, CauseKind

from lvs_agent.vrrp import machine
from lvs_agent.vrrp.events import FaultCleared, FaultRaised, Startup
from lvs_agent.vrrp.router import State, create

from .test_machine import NOPREEMPT, V2, T, heard

LINK = Cause(CauseKind.INTERFACE_DOWN, "eth0")


def test_a_startup_delay_counts_for_all_that_comes_before_its_end() -> None:
    """As keepalived 2.2.7: adverts are passed over, and so is the end of a fault."""
    whole = T + 10 + 3 + 156 / 256
    router, _ = machine.step(create(V2), Startup(10.0), T)
    assert router.deadline == pytest.approx(whole)
    for event in (heard(101), heard(0)):
        assert machine.step(router, event, T + 2)[0] == router
    assert machine.step(router, heard(101), T + 10)[0].deadline == pytest.approx(whole)
    for before in (Startup(10.0), FaultRaised(Cause(CauseKind.SCRIPT, "s"))):
        router, _ = machine.step(router, before, T + 2)
    router, _ = machine.step(router, FaultCleared(Cause(CauseKind.SCRIPT, "s")), T + 3)
    assert (router.state, router.deadline) == (State.BACKUP, pytest.approx(whole))


def test_the_owner_waits_for_the_end_of_the_startup_delay() -> None:
    owner = replace(NOPREEMPT, priority=255)
    router, _ = machine.step(create(owner), Startup(60.0), T)
    assert (router.state, router.deadline) == (State.BACKUP, T + 60)
    assert machine.step(router, heard(254), T + 61)[0].deadline == T + 60, "S10: it preempts whatever it says"
    router, _ = machine.step(router, FaultRaised(LINK), T + 2)
    assert machine.step(router, FaultCleared(LINK), T + 3)[0].state is State.BACKUP
    assert machine.step(router, FaultCleared(LINK), T + 61)[0].state is State.MASTER
