# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Holds the elections of the services with `one_primary` (pool/primary.py), and shares them with linked directors."""

from __future__ import annotations

import logging
import math
from collections.abc import Callable, Collection, Iterator, Mapping
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..pool.primary import Election, Opinion, Sighting, choose_opinion, elect
from ..problem import Finding, make_finding
from ..server_role import Role, classify_failure

if TYPE_CHECKING:
    from ..checks.context_io import Context
    from ..loop import Loop
    from ..plan.checks import Service
    from ..pool.state import Server

log = logging.getLogger("checker")

INTERVAL = 0.25
"""Seconds between two elections. A changed verdict causes one at once."""
OPINION_LIFETIME = 3.0
"""Seconds. A linked director repeats its opinions every second."""


class Primaries:
    """The owner sets `is_serving`, `find_drained` and the two callbacks."""

    def __init__(self, loop: Loop, context: Context) -> None:
        self._loop, self._tasks = loop, context.tasks
        self.is_serving: Callable[[], bool] = bool
        self.find_drained: Callable[[Service], Collection[str]] = lambda _service: ()
        self.on_changed: Callable[[list[str]], None] = lambda _names: None
        """Gets the services whose pools have to follow a new election."""
        self.on_elected: Callable[[], None] = lambda: None
        """Called when a primary has changed."""
        self.elections: dict[str, Election] = {}
        self._services: Callable[[], Mapping[str, Service]] = dict
        self._told: dict[str, tuple[Mapping[str, Opinion], float]] = {}
        """By linked director: its opinions by service, and when they arrived."""

    def inherit(self, primaries: Mapping[str, tuple[str, float]]) -> None:
        """Continue from the `list_primaries` of the previous process."""
        self.elections = {name: Election(primary, since) for name, (primary, since) in primaries.items()}

    def list_primaries(self) -> dict[str, tuple[str, float]]:
        """Return the primary of each service that has one, and when it was elected."""
        return {name: (one.primary, one.since) for name, one in self.elections.items() if one.primary}

    def configure(self, services: Callable[[], Mapping[str, Service]], primaries: Mapping[str, str]) -> None:
        """services: gives those of the present plan. primaries: those with which the pools with one_primary begin."""
        before, self._services = self.list_primaries(), services
        self.elections = {name: self.elections.get(name, Election()) for name in primaries}
        for name, primary in primaries.items():
            if primary != self.elections[name].primary:
                self.elections[name] = self.elections[name]._replace(primary=primary, since=self._loop.now())
        self._loop.wake(self, self._loop.now() + INTERVAL if primaries else None, self._review)
        if self.list_primaries() != before:
            self.on_elected()

    def on_opinions(self, peer: str, opinions: Mapping[str, Opinion]) -> None:
        """Take those of a linked director, by service."""
        self._told[peer] = (opinions, self._loop.now())
        if self.elections:
            self._review(self._loop.now())

    def elect(self, service: Service) -> str:
        """Hold the election of one service, and return its primary or ""."""
        before, now, drained = self.elections[service.name], self._loop.now(), self.find_drained(service)
        sightings = {str(server.key): self._sight(server, drained) for server in service.pool.servers}
        others = [
            opinion._replace(tenure=opinion.tenure + now - heard_at)
            for opinions, heard_at in self._told.values()
            if now < heard_at + OPINION_LIFETIME and (opinion := opinions.get(service.name))
        ]
        told = choose_opinion(Opinion(before.primary, now - before.since, self.is_serving()), others)
        after = elect(before, sightings, effective.primary_timeout(service.block), now, told)
        self.elections[service.name] = after
        for rival in sorted(after.rivals - before.rivals):
            log.error("%s: %s claims to be the primary too, and gets no clients", service.name, rival)
        if after.primary != before.primary:
            source = ", as on a linked director" if told and after.primary == told else ""
            log.info("%s: the primary is %s%s", service.name, after.primary or "not known", source)
            self.on_elected()
        return after.primary

    def list_problems(self) -> Iterator[Finding]:
        """Report second primaries, and checks that cannot ask."""
        for name, election in self.elections.items():
            if election.rivals:
                rivals = ", ".join(sorted(election.rivals))
                text = f"{name}: {election.primary} is the primary and has the clients, but {rivals} accepts writes too"
                yield make_finding("two-primaries", name, text)
            unasked = [server for server, history in election.histories.items() if history.role is Role.NOT_ASKED]
            if unasked:
                text = f"{name}: the check cannot ask {', '.join(unasked)} for the role, so a failover may go unnoticed"
                yield make_finding("role-unchecked", name, text)

    def _review(self, now: float) -> None:
        changed, services = [], self._services()
        for name, before in list(self.elections.items()):
            self.elect(services[name])
            after = self.elections[name]
            if (after.primary, after.rivals, after.equals) != (before.primary, before.rivals, before.equals):
                changed.append(name)
        self._loop.wake(self, now + INTERVAL, self._review)
        if changed:
            self.on_changed(changed)

    def _sight(self, server: Server, drained: Collection[str]) -> Sighting:
        """A check counts by its verdict, so that its retries apply. Its last attempt says how it has failed."""
        role, passed_at, is_equal, has_failed = Role.CLAIMS, self._loop.now(), False, False
        may_be_paired = False
        for key in server.checks:
            state, last = self._tasks[key].state, self._tasks[key].last
            has_passed = last is not None and last.outcome.ok
            passed_at = min(passed_at, last.at - last.duration if last and has_passed else -math.inf)
            is_equal = is_equal or (last is not None and last.outcome.is_equal)
            may_be_paired = may_be_paired or (last is not None and last.outcome.may_be_paired)
            has_failed = has_failed or (last is not None and not has_passed)
            if not state.up:
                role = max(role, Role.UNKNOWN if last is None or has_passed else classify_failure(last.outcome.kind))
        weight = 0 if server.key in drained else server.full_weight
        return Sighting(role, weight, passed_at, is_equal, has_failed and role is Role.CLAIMS, may_be_paired)
