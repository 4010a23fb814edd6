# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The processes that report events to others: SNMP and D-Bus. They get events and the status and serve no traffic, so
no start, reload, watchdog or status waits for them. They end last, because the end is an event too.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from ..monitoring.http_io import Listener
    from .child import Child


def _running(children: Iterable[Child]) -> list[Child]:
    return [child for child in children if child.kind.observes and child.pid]


def watchers(children: Iterable[Child], exposition: Listener, pid_file: str | None) -> dict[str, dict[str, str]]:
    """The monitoring interfaces of this host for the status: the state, place and error of each."""
    states = {child.name: dict(child.states) for child in _running(children)}
    if exposition.place is not None:
        state = "listening" if exposition.sock is not None else "away"
        states["metrics"] = {"state": state, "where": "{} port {}".format(*exposition.place)}
        if exposition.trouble:
            states["metrics"]["trouble"] = exposition.trouble
    if pid_file:
        states["signals"] = {"state": "ready", "where": pid_file}
    return states


def stop_if_alone(children: Iterable[Child]) -> None:
    """During a stop: stop the observers once no other child runs."""
    running = [child for child in children if child.pid]
    if all(child.kind.observes for child in running):
        for child in running:
            if child.needed:
                child.stop()
