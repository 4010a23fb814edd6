# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Acts on servers that have just fallen silent, in the services that `is_watched` names (pool/stalls.py).

With mh, a stalled server is limited to one connection, so that the fallback chooses another. Unlike a weight of 0, that
moves no persistent client, and no other program takes it for a failure. With any scheduler, the same
holds for a server that is up only because of bad_response_grace.

If all fall silent together, their verdicts wait. After a short partition this director then still hashes as the others
do. After a longer loss of its servers, it can yield before it resets connections that another director could continue.
"""

from __future__ import annotations

import logging
from collections.abc import Iterable
from typing import TYPE_CHECKING, Callable

from ..checks.scheduler import is_in_grace
from ..plan.services import avoids_limited_servers, hashes_idle_servers
from ..pool.stalls import Progress, Stalls, find_stalls
from .records import list_checks

if TYPE_CHECKING:
    from ..checks.context_io import Context
    from ..loop import Loop
    from ..plan.checks import Service
    from ..pool.state import Server

log = logging.getLogger("checker")

INTERVAL, MAX_INTERVAL = 0.25, 2.0
"""Seconds between two looks."""
DOUBT_TIME = 3.0
"""Seconds for which those verdicts wait, and for which the silence of all servers casts doubt on a failure."""
REST_FACTOR = 50
"""With thousands of checks, the next look waits so many times the duration of the last."""


def is_watched(service: Service) -> bool:
    """Return whether a false alarm would move or reset clients of this service."""
    block = service.block
    return bool(block.sloppy_tcp or block.reset_connections or block.redispatch or block.bad_response_grace)


class StallWatch:
    """`on_changed` gets the virtual servers whose limits have changed."""

    def __init__(self, loop: Loop, context: Context, on_changed: Callable[[list[str]], None]) -> None:
        self._loop, self._tasks, self._on_changed = loop, context.tasks, on_changed
        self._services: list[Service] = []
        self._stalls: dict[str, Stalls] = {}
        self._avoided: dict[str, frozenset[str]] = {}
        self._doubts: dict[str, float] = {}
        """By virtual server: until when its verdicts wait."""

    def configure(self, services: Iterable[Service]) -> None:
        """Take the services of a plan whose checks run."""
        self._services = [each for each in services if is_watched(each)]
        self._stalls = {each.name: self._stalls.get(each.name, Stalls()) for each in self._services}
        self._avoided = {each.name: self._find_avoided(each) for each in self._services}
        self._loop.wake(self, self._loop.now() + INTERVAL if self._services else None, self._examine)

    def note_failure(self, name: str) -> None:
        """Take the news that a server of this virtual server, which was up, has failed."""
        now = self._loop.now()
        if now < self._stalls.get(name, Stalls()).all_silent_at + DOUBT_TIME:
            self._doubts[name] = self.list_doubts().get(name, now + DOUBT_TIME)

    def may_be_cut_off(self, name: str) -> bool:
        """Return whether the verdicts of a virtual server have just had to wait."""
        return name in self._doubts and self._loop.now() < self._doubts[name] + DOUBT_TIME

    def list_doubts(self) -> dict[str, float]:
        """Return the virtual servers whose verdicts wait, and until when."""
        return {name: until for name, until in self._doubts.items() if self._loop.now() < until}

    def list_stalled(self, service: Service) -> frozenset[str]:
        """Return the servers that should get no new clients for the moment."""
        return self._avoided.get(service.name, frozenset())

    def _examine(self, _now: float) -> None:
        began, changed = self._loop.now(), []
        for service in self._services:
            servers = {str(each.key): checks for each in service.pool.servers if (checks := self._read_checks(each))}
            self._stalls[service.name] = find_stalls(self._stalls[service.name], servers, began)
            avoided = self._find_avoided(service)
            if avoided != self.list_stalled(service):
                self._avoided[service.name] = avoided
                changed.append(service.name)
                names = ", ".join(sorted(avoided)) or "none"
                log.info("%s: servers that get no new clients while their check is overdue: %s", service.name, names)
        rest = min(MAX_INTERVAL, max(INTERVAL, REST_FACTOR * (self._loop.now() - began)))
        self._loop.wake(self, self._loop.now() + rest, self._examine)
        if changed:
            self._on_changed(changed)

    def _find_avoided(self, service: Service) -> frozenset[str]:
        """Only a hash needs help with a silent server. wlc even prefers one that ends each request with an error."""
        avoided = self._stalls[service.name].stalled if hashes_idle_servers(service.block) else frozenset()
        if service.block.bad_response_grace and avoids_limited_servers(service.block):
            tasks = ((key, self._tasks[key]) for server in service.pool.servers for key in list_checks(server))
            avoided |= {key.server for key, task in tasks if is_in_grace(task.schedule, task.state)}
        return avoided

    def _read_checks(self, server: Server) -> list[Progress]:
        checks = []
        for key in list_checks(server):
            task = self._tasks[key]
            if task.state.up and task.last is not None:
                outcome, ended, duration = task.last
                checks.append(Progress(task.started, ended - duration, duration, outcome.ok))
        return checks
