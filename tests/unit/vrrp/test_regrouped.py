# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A reload that puts running virtual routers into a sync group, or takes them out of one."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import Cause, CauseKind

from lvs_agent.vrrp import group, machine
from lvs_agent.vrrp.events import AdvertReceived, FaultRaised, Startup, TakeOver
from lvs_agent.vrrp.router import Router, Settings, State, create

LINK = Cause(CauseKind.INTERFACE_DOWN, "eth0")

SETTINGS = Settings("a", 2, 51, 100, 1.0, b"\n\0\0\1", ("192.0.2.100",), sync=True)


def router(name: str, state: State) -> Router:
    running, _ = machine.step(create(replace(SETTINGS, name=name)), Startup(), 0.0)
    change = {State.MASTER: TakeOver(), State.FAULT: FaultRaised(LINK)}.get(state)
    return running if change is None else machine.step(running, change, 0.0)[0]


def regrouped(members: dict[str, Router]) -> dict[str, str]:
    after, done = group.step(members, next(iter(members)), group.Regrouped(), 1.0)
    assert not done or any(each.state is State.FAULT for each in members.values())
    return {name: each.state.value for name, each in after.items()}


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ((State.MASTER, State.MASTER), ("MASTER", "MASTER")),
        ((State.MASTER, State.BACKUP), ("MASTER", "BACKUP")),
        ((State.FAULT, State.MASTER), ("FAULT", "FAULT")),
    ],
)
def test_put_together(before: tuple[State, State], after: tuple[str, str]) -> None:
    states = regrouped({name: router(name, state) for name, state in zip("ab", before)})
    assert tuple(states.values()) == after


@pytest.mark.parametrize(
    ("priority", "preempt", "state"),
    [(150, True, State.BACKUP), (50, False, State.BACKUP), (50, True, State.MASTER), (0, True, State.MASTER)],
)
def test_a_master_yields_if_another_router_keeps_a_member_backup(priority: int, preempt: bool, state: State) -> None:
    backup, _ = machine.step(create(replace(SETTINGS, name="b", preempt=preempt)), Startup(), 0.0)
    members = {"a": router("a", State.MASTER), "b": backup}
    after, _ = group.step(members, "b", AdvertReceived(priority, 1.0, b"\n\0\0\2"), 1.0)
    assert after["a"].state is state


def test_a_member_that_leaves_is_held_by_no_one_s_fault() -> None:
    held = group.step({name: router(name, State.MASTER) for name in "ab"}, "a", FaultRaised(LINK), 0.0)[0]
    assert held["b"].state is State.FAULT
    assert regrouped({"b": held["b"]}) == {"b": "BACKUP"}
    assert regrouped({"a": held["a"]}) == {"a": "FAULT"}
