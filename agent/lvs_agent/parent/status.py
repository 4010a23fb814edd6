# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's status as JSON: the parent's configuration and processes, and the parts of its children."""

from __future__ import annotations

import json
import os
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Callable, cast

from .. import __file__ as package
from .. import __version__
from ..ipc.messages import AskStatusPart
from ..monitoring import problems

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Config, Own, Status

    from ..loop import Loop
    from .child import Child

PROGRAM = os.path.dirname(os.path.dirname(os.path.realpath(package)))
"""The folder of the running version."""
ANSWER_TIMEOUT = 3.0
"""Seconds that the parent waits for a child's part."""


def report(config: Config, children: Iterable[Child], watchers: Mapping[str, Mapping[str, str]], now: float) -> Own:
    """The parent's own part of the status."""
    processes: dict[str, dict[str, float | None]] = {
        c.name: {
            "pid": c.pid or None,
            "ready": c.ready,
            "deaths": c.record.total,
            "uptime": round(now - c.started, 3) if c.pid else None,
        }
        for c in children
        if c.needed
    }
    return {
        "version": __version__,
        "program": PROGRAM,
        "pid": os.getpid(),
        "config": config,
        "processes": processes,
        "watchers": watchers,
    }


@dataclass
class _Pending:
    """A status request that waits for the children's parts."""

    status: Own
    parts: dict[str, object]
    missing: set[str]
    on_status: Callable[[str], None]
    problems: list[Finding]

    def mark_silent(self, name: str) -> None:
        """Record that a child gave no part, so that the status does not look clean without its problems."""
        self.parts[name] = None
        self.status["processes"].setdefault(name, {"pid": None, "deaths": 0})["silent"] = True


class Statuses:
    """Requests the children's parts and combines them."""

    def __init__(
        self,
        loop: Loop,
        children: Mapping[str, Child],
        own: Callable[[], Own],
        own_problems: Callable[[], Iterable[Finding]] = tuple,
    ) -> None:
        """own: gives the parent's part."""
        self._own_problems = own_problems
        self._loop, self._children, self._own = loop, children, own
        self._pending: dict[int, _Pending] = {}
        self._last = 0

    def request(self, on_status: Callable[[str], None], only: str = "", timeout: float = ANSWER_TIMEOUT) -> None:
        """Ask every child, or only the one with this name, for its part and pass the status as JSON to `on_status`. A
        child that does not answer within `timeout` seconds is marked `silent`.
        """
        self._last += 1
        number, children = self._last, [c for c in self._children.values() if only in ("", c.name)]
        asked = {c.name: c for c in children if c.channel and c.needed and not c.kind.observes}
        self._pending[number] = _Pending(self._own(), {}, set(asked), on_status, list(self._own_problems()))
        for child in asked.values():
            child.send(AskStatusPart(number))
        self._loop.wake(("status", number), self._loop.now() + timeout, lambda _now: self._finish(number))
        if not asked:
            self._finish(number)

    def collect(self, number: int, name: str, part: object, reported: Iterable[Finding] = ()) -> None:
        """Take one child's part."""
        pending = self._pending.get(number)
        if pending is None:
            return
        pending.parts[name] = part
        pending.problems += reported
        pending.missing.discard(name)
        if not pending.missing:
            self._finish(number)

    def on_child_end(self, name: str) -> None:
        """Stop waiting for the parts of a child that has ended. Unless it was told to stop, that is a problem."""
        for number, pending in list(self._pending.items()):
            if name in pending.missing:
                if self._children[name].needed:
                    pending.mark_silent(name)
                self.collect(number, name, None)

    def _finish(self, number: int) -> None:
        pending = self._pending.pop(number, None)
        self._loop.cancel(("status", number))
        if pending is not None:
            for name in pending.missing:
                pending.mark_silent(name)
            status = cast("Status", {**pending.status, **pending.parts})
            status["problems"] = problems.list_rows(status, pending.problems)
            pending.on_status(json.dumps(status, separators=(",", ":")))
