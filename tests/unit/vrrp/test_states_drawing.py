# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The drawing of the VRRP states in docs/DESIGN.md shows what the table does: all that it does, and nothing else."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import Cause, CauseKind

from lvs_agent.vrrp import machine
from lvs_agent.vrrp.events import (
    EVENTS,
    AdvertReceived,
    ConfigChanged,
    FaultCleared,
    FaultRaised,
    PriorityChanged,
)
from lvs_agent.vrrp.router import OWNER, State, create

from .test_machine import HIGH, LOW, V2, V3, T

LINK = Cause(CauseKind.INTERFACE_DOWN, "eth0")

PAGE = Path(__file__).parents[3] / "docs" / "DESIGN.md"
LATER = 60.0


def _events(settings):
    """One or two of each kind, so that every way is open."""
    for kind in EVENTS:
        if kind is AdvertReceived:
            yield from (AdvertReceived(priority, 1.0, source) for priority in (0, 50, 200) for source in (LOW, HIGH))
        elif kind in (FaultRaised, FaultCleared):
            yield kind(LINK)
        elif kind is PriorityChanged:
            yield kind(150)
        elif kind is ConfigChanged:
            yield kind(settings, settings.priority)
        else:
            yield kind()


def drawing() -> str:
    """A state diagram in Mermaid's language, each arrow with the events that take it."""
    arrows: dict[tuple[State, State], set[str]] = {}
    for settings in (V2, V3, replace(V2, priority=OWNER), replace(V2, sync=True)):
        fresh = create(settings)
        seen, waiting = (
            {fresh.state},
            [(fresh, T), (machine.step(fresh, FaultRaised(LINK), T)[0], T)],
        )
        while waiting:
            router, now = waiting.pop()
            for event in _events(settings):
                after = machine.step(router, event, now)[0]
                if after.state is not router.state:
                    arrows.setdefault((router.state, after.state), set()).add(type(event).__name__)
                if after.state not in seen:
                    seen.add(after.state)
                    waiting.append((after, now + LATER))
    order = list(State)
    lines = [
        f"    {a.value} --> {b.value}: {', '.join(sorted(arrows[a, b]))}"
        for a, b in sorted(arrows, key=lambda pair: (order.index(pair[0]), order.index(pair[1])))
    ]
    return "\n".join(["stateDiagram-v2", "    [*] --> INIT", *lines])


def test_the_drawing_is_the_table():
    assert f"```mermaid\n{drawing()}\n```" in PAGE.read_text(), f"docs/DESIGN.md should say:\n{drawing()}"
