# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Frees the clients of the servers that go on giving errors (pool/errors.py).

Such a server leaves the table, and its clients are reset. With a hash it stays, because it would return in another
place, and the directors would then choose differently. Its clients are then only reset, again and again.

All directors count the time, but only one that has clients acts. So a backup's false alarm loses no copied connection.
"""

from __future__ import annotations

import logging
from typing import TYPE_CHECKING, Any

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..checks.protocols.track_file import FileCheck
from ..failure_kind import FailureKind
from ..plan.checks import FALLBACK_SCHEDULERS, destination_in
from ..pool.errors import Errors, follow_errors
from ..server_reason import ServerReason
from .records import list_checks

if TYPE_CHECKING:
    from ..checks.task import Task
    from ..plan.checks import Plan, Service
    from ..pool.decision import Decision
    from .checker import Checker
    from .resets_io import Resets

log = logging.getLogger("checker")

INTERVAL = 0.5
"""Seconds between two looks."""


class ErrorWatch:
    """Keeps `Checker.writer.errors` up to date."""

    def __init__(self, checker: Checker, resets: Resets) -> None:
        self._checker, self._resets = checker, resets
        self._plan: Plan | None = None
        self._timeouts: dict[str, float] = {}
        """Of the services of that plan which have one."""
        checker.loop.wake(self, checker.loop.now() + INTERVAL, self._examine)

    def _examine(self, now: float) -> None:
        checker, found, changed = self._checker, {}, []
        if checker.plan is not self._plan:
            self._plan = checker.plan
            timeouts = (
                (name, effective.bad_response_timeout(each.block)) for name, each in checker.plan.services.items()
            )
            self._timeouts = {name: timeout for name, timeout in timeouts if timeout}
        for name in self._timeouts.keys() | (checker.writer.errors.keys() & checker.plan.services.keys()):
            service, before = checker.plan.services[name], checker.writer.errors.get(name, Errors())
            errors = Errors()
            if name in self._timeouts and (down := self._list_down(service, before)):
                errors = self._free_clients(
                    service, before, follow_errors(before, down, self._timeouts[name], now), now
                )
            if errors.since:
                found[name] = errors
            if errors.overdue != before.overdue:
                changed.append(name)
        if found != checker.writer.errors:
            checker.writer.errors = found
            checker.send_inheritance()
        if changed:
            checker.writer.write_services(changed)
        checker.loop.wake(self, checker.loop.now() + INTERVAL, self._examine)

    def _list_down(self, service: Service, before: Errors) -> dict[str, bool]:
        """Return `down` for `follow_errors`.

        A server that has left the file or DNS counts only if its errors began before. Otherwise it is being stopped.
        """
        states, tasks = self._checker.states[service.name].server_states, self._checker.runner.context.tasks
        suspects = {str(key): service.pool.by_key[key] for key, state in states.items() if state.failed}
        suspects.update((name, server) for name, server in service.leaving.items() if name in before.since)
        down = {}
        for name, server in suspects.items():
            if server.full_weight and (failed := [key for key in list_checks(server) if not tasks[key].state.up]):
                down[name] = any(_shows_error(tasks[key]) for key in failed if not isinstance(key.check, FileCheck))
        if not down:
            return {}
        decisions = self._checker.writer.decide_servers(service, as_master=True)
        serving = (service.pool.by_key[key] for key, state in states.items() if state.up and decisions[key].weight)
        # Under overload, the server that has got all clients is up only while its retries last.
        if not any(all(_has_passed(tasks[key]) for key in list_checks(server)) for server in serving):
            return {}
        return {name: down[name] for name in down if name in decisions and _may_be_reset(decisions[name])}

    def _free_clients(self, service: Service, before: Errors, errors: Errors, now: float) -> Errors:
        """Reset the clients of the servers that have just become overdue; return what the table has to follow."""
        if not self._checker.is_serving():
            return errors._replace(overdue=frozenset())
        due = errors.overdue - before.overdue
        if due:
            self._reset_clients(service, due)
        if service.block.lvs_sched in FALLBACK_SCHEDULERS:
            return Errors({**errors.since, **dict.fromkeys(due, now)})
        return errors

    def _reset_clients(self, service: Service, names: frozenset[str]) -> None:
        """The kernel's list of connections takes long to read, so only servers that have some are worth it."""
        with_leaving = self._checker.writer.add_leaving(service)
        in_use = {}
        for stats in self._checker.table.read_stats({place.key for place in service.services}) or ():
            key = stats.service.key
            wanted = {destination_in(with_leaving, key, name).key for name in names}
            if rows := [row for row in stats.destinations if row.active and row.destination.key in wanted]:
                in_use[key] = [row.destination for row in rows]
        if in_use:
            log.warning(
                "%s: the clients of %s are moved, because it still gives errors", service.name, ", ".join(sorted(names))
            )
            self._resets.free_clients(service, in_use)


def _may_be_reset(decision: Decision) -> bool:
    """A drained server finishes its connections, because a graceful stop makes its health page fail."""
    return not decision.weight and {ServerReason.DRAINED, ServerReason.LOAD_DRAIN}.isdisjoint(decision.reasons)


def _has_passed(task: Task[Any]) -> bool:
    return task.last is None or task.last.outcome.ok


def _shows_error(task: Task[Any]) -> bool:
    """A load agent that takes its server out gives an answer, and no error."""
    outcome = task.last.outcome if task.last else None
    if outcome is None or outcome.ok or outcome.answer is not None:
        return False
    return outcome.kind in (FailureKind.BAD_RESPONSE, FailureKind.REPLICA)
