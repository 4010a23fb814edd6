# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who is told of a fault at the start: each row as keepalived 2.2.7 runs its notify scripts."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import Cause, CauseKind

from lvs_agent.vrrp import group
from lvs_agent.vrrp.events import FaultCleared, FaultRaised, Notify, Startup
from lvs_agent.vrrp.router import Router, Settings, State, create

LINK = Cause(CauseKind.INTERFACE_DOWN, "eth0")

ALONE = Settings("a", 3, 1, 100, 1.0, b"\n\0\0\1", ())
SCRIPT = Cause(CauseKind.SCRIPT, "s")
PENDING = SCRIPT._replace(is_pending=True)


def notices_of(members: dict[str, Router], *events: tuple[str, object]) -> tuple[list[str], list[str]]:
    """What members tell, and the states of the whole as it tells them."""
    notices, states = [], []
    for name, event in events:
        before = group.state(members)
        members, done = group.step(members, name, event, 0.0)
        notices += [f"{who} {effect.notice.value}" for who, effect in done if isinstance(effect, Notify)]
        if group.state(members) is not before:
            states.append(group.state(members).value)
    return notices, states


def start(*faults: Cause | None) -> dict[str, Router]:
    """Members named a, b, ... with the fault that each has before it starts."""
    names = "abc"[: len(faults)]
    members = {name: create(replace(ALONE, name=name, sync=len(names) > 1)) for name in names}
    for name, fault in zip(names, faults):
        members = group.step(members, name, FaultRaised(fault), 0.0)[0] if fault else members
    return members


SUCCESS = ("a", FaultCleared(PENDING))
FAILURE = (("a", FaultRaised(SCRIPT)), SUCCESS)
BOTH = (("a", Startup()), ("b", Startup()))


@pytest.mark.parametrize(
    ("members", "events", "expected"),
    [
        pytest.param([PENDING], [BOTH[0], SUCCESS], (["a BACKUP"], ["BACKUP"]), id="a clean start"),
        pytest.param([PENDING], [BOTH[0], *FAILURE], (["a FAULT"], ["FAULT"]), id="the first run fails"),
        pytest.param([LINK], [BOTH[0]], (["a FAULT"], ["FAULT"]), id="no link"),
        pytest.param([PENDING, None], [*BOTH, *FAILURE], (["a FAULT"], ["FAULT"]), id="in a group"),
        pytest.param(
            [PENDING, None], [*BOTH, SUCCESS], (["a BACKUP", "b BACKUP"], ["BACKUP"]), id="a group's clean start"
        ),
        pytest.param(
            [PENDING] * 2,
            [*BOTH, *FAILURE, ("b", FaultRaised(SCRIPT)), ("b", FaultRaised(LINK))],
            (["a FAULT", "b FAULT"], ["FAULT"]),
            id="the script of a whole group",
        ),
        pytest.param([None, LINK], [*BOTH], (["a FAULT", "b FAULT"], ["FAULT"]), id="a group without a link"),
    ],
)
def test_first_faults(members: list[Cause | None], events: list, expected: tuple[list[str], list[str]]) -> None:
    assert notices_of(start(*members), *events) == expected


@pytest.mark.parametrize(
    ("cause", "reason"), [(PENDING, "script s has its first result"), (SCRIPT, "script s recovered")]
)
def test_only_what_has_failed_recovers(cause: Cause, reason: str) -> None:
    members, _ = group.step(start(cause), "a", Startup(), 0.0)
    members, _ = group.step(members, "a", FaultCleared(cause), 0.0)
    assert members["a"].reason == reason


def test_a_running_group_tells_all_of_a_fault() -> None:
    members = start("", "")
    for event in BOTH:
        members, _ = group.step(members, *event, 0.0)
    assert notices_of(members, ("a", FaultRaised(SCRIPT))) == (["a FAULT", "b FAULT"], ["FAULT"])
    assert all(router.state is State.BACKUP for router in members.values())
