# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns the results of checks into verdicts, and applies them to the pools and the table in batches."""

from __future__ import annotations

import logging
from collections.abc import Iterable
from typing import TYPE_CHECKING, Callable, cast

from ..checks.protocols.upstream import UpstreamCheck
from ..control import events
from ..plan import mail as plan_mail
from ..pool import state as pool_state
from .history import FailedCheck
from .notices import CheckChange
from .observations import Observations, is_hurt_by_false_alarms
from .records import list_checks

if TYPE_CHECKING:
    from ..checks import scheduler
    from ..checks.outcome import AgentAnswer, Outcome
    from ..loop import Loop
    from ..plan.checkers import CheckKey
    from .checks import Checks
    from .drains import Drains
    from .pools import Pools
    from .table_writer import TableWriter

log = logging.getLogger("checker")


class Verdicts:
    """The verdicts that wait for the next update of the table."""

    def __init__(
        self,
        loop: Loop,
        checks: Checks,
        pools: Pools,
        writer: TableWriter,
        *,
        drains: Drains,
        observed: Observations,
        on_applied: Callable[[], None],
        on_verdicts: Callable[[Iterable[str]], None],
    ) -> None:
        """on_applied: called when the pools are up to date. on_verdicts: gets those with new verdicts."""
        self._loop, self._checks, self._pools, self._writer, self._drains = loop, checks, pools, writer, drains
        self._observed, self._on_applied, self._on_verdicts = observed, on_applied, on_verdicts
        self.waiting: dict[str, list[pool_state.Verdict]] = {}
        """By virtual server. An empty list has its pool evaluated again."""
        self._changes: dict[str, list[CheckChange]] = {}
        self._load_changed: set[str] = set()
        """Virtual servers in which an agent's answer changed a weight since the last `apply_all`."""

    def record_result(self, key: CheckKey, before: scheduler.State, after: scheduler.State, outcome: Outcome) -> None:
        """Record a check's result. All verdicts of one loop iteration are applied together."""
        if key.server in self._pools.plan.services[key.service].leaving:  # the review of such servers reads the result
            if before.up and not after.up:
                log.info(events.CHECK, key.check.name, key.server, key.service, "failed", outcome.text)
            return
        first = after.has_run is not before.has_run and outcome.ok is after.up
        if outcome.answer is not None and self._apply_load(
            key, outcome.answer, verdict_unchanged=after.up is before.up and not first
        ):
            return
        if after.up is not before.up or first:
            word = "succeeded" if after.up else "failed"
            log.info(events.CHECK, key.check.name, key.server, key.service, word, outcome.text)
        elif not outcome.ok:
            log.info(events.CHECK_FAILED_ONCE, key.check.name, key.server, key.service, outcome.text)
        if not after.up and not outcome.ok:
            failure = FailedCheck(self._loop.now(), key.check.name, outcome.text)
            self._pools.history.record_failure(key.service, key.server, failure, was_up=before.up)
        if before.has_run and after.up is not before.up:
            self._allow_for_outage(key, has_passed=after.up)
        is_news = first and key not in self._checks.inherited
        if not after.up and not before.has_run:
            self._pools.unsaved.add(key.service)
        if after.up is not before.up or (is_news and key.check.name in plan_mail.MAILED_AT_FIRST):
            change = CheckChange(key.server, key.check.name, outcome, after.up)
            self._changes.setdefault(key.service, []).append(change)
        # keepalived notifies of a server that is down from the start once its retries are used up, never for HTTP_GET
        is_initial = is_news and not after.failures
        verdict = pool_state.Verdict(key.server, key, after.up, is_initial, outcome.weight, outcome.delta)
        self.waiting.setdefault(key.service, []).append(verdict)
        self._loop.wake("verdicts", max(self._loop.now(), self._writer.next_update), self.apply_certain)

    def _allow_for_outage(self, key: CheckKey, *, has_passed: bool) -> None:
        """Doubt a new failure, or repeat checks after a recovery: this director may have lost its network."""
        service = self._pools.plan.services[key.service]
        if not has_passed:
            if self._pools.states[key.service].server_states[key.server].up:
                self._observed.note_failure(key.service, self._loop.now())
            return
        # This check is rare, and has probably failed with the other one. It must not keep a restarted server out.
        server_checks = list_checks(service.pool.by_key[key.server])
        rare = [each for each in server_checks if isinstance(each.check, UpstreamCheck) and each != key]
        self._checks.runner.restart_attempts(rare)
        self._checks.runner.repeat_failed(rare)
        if is_hurt_by_false_alarms(service):  # a slower check would time out only now
            self._checks.runner.restart_attempts(server_checks)
        if key.service in self._observed.list_doubts(self._loop.now()):
            waiting = self.waiting.get(key.service, ())
            self._checks.runner.repeat_failed(cast("CheckKey", verdict.check) for verdict in waiting)

    def _apply_load(self, key: CheckKey, answer: AgentAnswer | tuple[()], *, verdict_unchanged: bool) -> bool:
        """Apply a load agent's answer; return whether nothing else is to be done with the result."""
        state = self._pools.loads.apply_answer(
            self._pools.plan.services[key.service],
            self._pools.states[key.service],
            key.server,
            answer,
            self._loop.now(),
        )
        if state is not None:
            self._pools.states[key.service] = state
            self._load_changed.add(key.service)
            self._pools.unsaved.add(key.service)
            if self._pools.plan.services[key.service].pool.has_fallback:
                self.waiting.setdefault(key.service, [])  # an agent can drain the last server of a pool
            self._loop.wake("verdicts", max(self._loop.now(), self._writer.next_update), self.apply_certain)
        return verdict_unchanged

    def review(self, names: Iterable[str]) -> None:
        """Evaluate these pools again, although no verdict has changed."""
        for name in names:
            self.waiting.setdefault(name, [])
        self.apply_certain(self._loop.now())

    def end_backoff(self, now: float) -> None:
        """Apply the next verdicts at once, however long the last update of the table took."""
        self._writer.next_update = now
        self.apply_certain(now)

    def apply_certain(self, _now: float) -> None:
        """Apply the verdicts that are not in doubt. Linked directors are compared by the others too."""
        doubts = self._observed.list_doubts(self._loop.now())
        verdicts = {name: self.waiting.pop(name) for name in doubts if name in self.waiting}
        changes = {name: self._changes.pop(name) for name in doubts if name in self._changes}
        self.apply_all()
        if verdicts:
            self.waiting.update(verdicts)
            self._changes.update(changes)
            self._loop.wake("doubts", min(doubts.values()), self.apply_certain)
            self._on_verdicts(verdicts)

    def apply_all(self) -> None:
        """Update the pools with the new verdicts, and the table for pools that changed."""
        new, self.waiting = self.waiting, {}
        changes, self._changes = self._changes, {}
        changed, self._load_changed = list(self._load_changed), set()
        for name, verdicts in new.items():
            has_changed = self._pools.apply_verdicts(name, verdicts, changes.get(name, ()), self._drains)
            if has_changed and name not in changed:
                changed.append(name)
        self._pools.save()  # before the table changes, so that the next process never takes a change back
        if changed:
            self._writer.update_weights(changed)
        self._on_applied()
        self._on_verdicts(new)
