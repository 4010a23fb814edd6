# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Debounces the state of interfaces: a change counts after a delay (keepalived's interface_up_down_delays). Pure."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace

from .state import IFF_RUNNING, IFF_UP, Links, Snapshot, named


@dataclass(frozen=True)
class Delay:
    """Seconds that an interface has to be down or up before the change counts."""

    down: float
    up: float


@dataclass(frozen=True)
class DebouncedState:
    """The debounced state, and since when the real state has differed."""

    up: bool
    since: float | None = None


DebouncedStates = Mapping[str, DebouncedState]
"""By the interface's name."""
Delays = Mapping[str, Delay]


def debounce(before: DebouncedStates, links: Links, delays: Delays, now: float) -> dict[str, DebouncedState]:
    """The debounced states after an update. A new, re-created or removed interface counts at once."""
    after: dict[str, DebouncedState] = {}
    for name, delay in delays.items():
        interface, old = named(links, name), before.get(name)
        if interface is None:
            continue
        if old is None or old.up is interface.up:
            after[name] = DebouncedState(interface.up)
            continue
        since = now if old.since is None else old.since
        over = now >= since + (delay.up if interface.up else delay.down)
        after[name] = DebouncedState(interface.up) if over else DebouncedState(old.up, since)
    return after


def view(links: Links, states: DebouncedStates) -> Links:
    """The interfaces with their debounced states."""
    if all(steady.since is None for steady in states.values()):
        return links
    snapshot = Snapshot(links)
    for index, interface in links.items():
        steady = states.get(interface.name)
        if steady is not None and steady.up is not interface.up:
            up_flags = IFF_UP | IFF_RUNNING
            snapshot[index] = replace(
                interface, flags=interface.flags | up_flags if steady.up else interface.flags & ~up_flags
            )
    return snapshot


def wake_at(states: DebouncedStates, delays: Delays) -> float | None:
    """When the next pending change counts, or None."""
    moments = [
        steady.since + (delays[name].down if steady.up else delays[name].up)
        for name, steady in states.items()
        if steady.since is not None
    ]
    return min(moments, default=None)
