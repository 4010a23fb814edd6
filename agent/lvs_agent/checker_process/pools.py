# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The states of all pools: how they begin, follow verdicts and a new plan, and are reported and recorded."""

from __future__ import annotations

import logging
from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Callable

from ..ipc import messages
from ..plan import checks as plan_checks
from ..plan import mail as plan_mail
from ..pool import events as pool_events
from ..pool import state as pool_state
from . import snmp_events
from . import status as checker_status
from .adoption import Adoption
from .history import History
from .loads import Loads
from .notices import CheckChange, Notices
from .records import Recorder, list_checks, parse_pool

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..ipvs.table import Table
    from ..loop import Loop
    from .checks import Checks
    from .drains import Drains, IsRestored
    from .host_io import Host

log = logging.getLogger("checker")


class Pools:
    """The pools of `plan`, which is made from `document`. Call `reload` after a change of its servers or checks."""

    def __init__(
        self,
        loop: Loop,
        host: Host,
        document: model.Document,
        plan: plan_checks.Plan,
        checks: Checks,
        send: messages.Send,
    ) -> None:
        self._loop, self._memory, self._checks, self._send = loop, host.memory, checks, send
        self.document, self.plan = document, plan
        self.states: dict[str, pool_state.State] = {}
        self.loads = Loads()
        self.history = History(host.history)
        self.notices = Notices(host.scripts.start)
        self.notices.configure_services(plan.services.values())
        self.has_snmp = False
        self.slow_starting: set[str] = set()
        """Virtual servers with a slow start in progress."""
        self.unsaved: set[str] = set()
        """Virtual servers whose record in the memory is out of date."""
        self._recorder = Recorder(self._checks.has_result)

    def start(self, table: Table, drains: Drains, write_table: Callable[[], object]) -> None:
        """Begin each pool from the previous checker's record, else from the kernel's table."""
        records = self._memory.recall(parse_pool)
        adoption = Adoption(
            records,
            self.plan.services,
            self._checks.find_failing_files(self.document, self.plan),
            self._checks.read_verdict,
        )
        now = self._loop.now()
        effects: dict[str, tuple[pool_events.Effect, ...]] = {}
        for name, service in self.plan.services.items():
            if name in records:
                self.states[name], effects[name] = adoption.begin_pool(service)
                self.loads.restore(service, self.states[name], now)
            else:
                state, effects[name] = adoption.adopt_table(service, table, drains.find_state)
                self.states[name] = self.loads.resume(service, state, plan_checks.known_shares(service, table), now)
            self._resume_primary(service, effects)
        write_table()
        for name, service in self.plan.services.items():  # after the table is set: logging may take long
            self._report(service, _split_removals(service, effects[name])[1])
        self._checks.inherited = adoption.reported_down
        if records:
            mailed = plan_mail.MAILED_AT_FIRST
            self._checks.inherited |= {key for key, up in adoption.verdicts.items() if up and key.check.name in mailed}
        self.history.adopt_pools(self.states, self.states, now)
        self._checks.load(self.document, self.plan, adoption, continues=bool(records))
        self._follow_primaries()
        self.save(self.states)

    def reload(self, before: Mapping[str, plan_checks.Service], changed: Sequence[str]) -> None:
        """Continue the changed pools. Removals are reported first: a new pool's scripts may manage the same address."""
        services, old = self.plan.services, self.states
        records = {}
        for name, service in before.items():
            if service is not services.get(name):
                records[name] = self._recorder.record_pool(service, old[name])
        adoption = Adoption(
            records, services, self._checks.find_failing_files(self.document, self.plan), self._checks.read_verdict
        )
        begun = {name: adoption.begin_pool(services[name]) for name in changed}
        self.states = {name: begun[name][0] if name in begun else old[name] for name in services}
        resumed = {name: effects for name, (_state, effects) in begun.items()}
        for name in changed:
            self._resume_primary(services[name], resumed)
        begun = {name: (self.states[name], resumed[name]) for name in changed}
        self.history.adopt_pools(self.states, changed, self._loop.now())
        self._checks.inherited = (self._checks.inherited & self.plan.checks.keys()) | adoption.reported_down
        self._recorder = Recorder(self._checks.has_result)
        self._checks.load(self.document, self.plan, adoption, continues=True)
        self._follow_primaries()
        for name in records:
            if name in services:
                self._report_removed(before[name], _split_removals(services[name], begun[name][1])[0])
            else:
                self._report_removed(before[name], pool_state.removal_effects(before[name].pool, old[name]))
                self._memory.forget(name)
        for name, (_state, effects) in begun.items():
            self._report(services[name], _split_removals(services[name], effects)[1])
        self.save(changed)

    def _resume_primary(self, service: plan_checks.Service, effects: dict[str, tuple[pool_events.Effect, ...]]) -> None:
        """A pool alone takes the first server that is up for the primary. effects: by pool; it adds to them."""
        name = service.name
        if service.pool.has_one_primary and (
            election := self._checks.primaries.find_election(service, self.plan.services)
        ):
            primary = election.primary if election.primary in service.pool.by_key else ""
            self.states[name], more = pool_state.step(service.pool, self.states[name], (), self._loop.now(), primary)
            effects[name] += more

    def _follow_primaries(self) -> None:
        names = (name for name, service in self.plan.services.items() if service.pool.has_one_primary)
        primaries = {name: str(self.states[name].primary) for name in names}
        self._checks.primaries.configure(lambda: self.plan.services, primaries)

    def stop(self) -> None:
        """Record the pools for a later start, end their checks, and report their removal."""
        for name, service in self.plan.services.items():
            self._memory.keep(name, self._recorder.record_pool(service, self.states[name])._replace(stopped=True))
        self._memory.save()
        self._checks.stop()
        for name, service in self.plan.services.items():
            effects = pool_state.stop(service.pool, self.states[name])
            self._report(service, effects, stopping=True)
            self.notices.mail_removals(service, effects, stopping=True)

    def apply_verdicts(
        self, name: str, verdicts: list[pool_state.Verdict], changes: Sequence[CheckChange], drains: Drains
    ) -> bool:
        """Update one pool and report what follows; return whether its entries in the table have to change."""
        service, before = self.plan.services[name], self.states[name]
        primary = self._checks.primaries.elect(service) if service.pool.has_one_primary else None
        self.states[name], effects = pool_state.step(service.pool, before, verdicts, self._loop.now(), primary)
        if self.states[name].slow_starts:
            self.slow_starting.add(name)
        if verdicts:
            servers = [str(verdict.server) for verdict in verdicts]
            drained = drains.find_drained(service)
            self.history.record_states(name, self.states[name], servers, drained, self._loop.now())
        if service.block.fail_open:  # the first server to recover should not get all clients for long
            for server in set(before.held).difference(self.states[name].held):
                self._checks.runner.repeat_failed(list_checks(service.pool.by_key[server]))
        self._report(service, effects)
        self.notices.mail_check_changes(service, changes, self.states[name], effects)
        if self.states[name] != before:
            self.unsaved.add(name)
        return bool(effects) or service.pool.has_one_primary

    def report_quorums(self, names: Sequence[str]) -> messages.Quorums:
        """Answer `quorum_of`. Serving backup servers count, or the instance would give up the VIP that they serve."""
        states, services = {name: self.states[name] for name in names if name in self.states}, self.plan.services
        up = {name: name in states and (states[name].quorum_up or states[name].backup_in) for name in names}
        failing_open = (name for name in states if pool_state.is_failing_open(services[name].pool, states[name]))
        return messages.Quorums(up, frozenset(failing_open))

    def begin_slow_starts(self, is_restored: IsRestored) -> None:
        """Begin the slow start of servers that serve again after a drain."""
        now = self._loop.now()
        for name, service in self.plan.services.items():
            if service.pool.slow_start:
                keys = [key for key in service.real_servers if is_restored(*service.destinations[key].key)]
                self.states[name] = pool_state.begin_slow_start(self.states[name], keys, now)
                if self.states[name].slow_starts:
                    self.slow_starting.add(name)
        self.save(self.slow_starting)

    def advance_slow_starts(self, names: Iterable[str], now: float) -> float | None:
        """End the finished slow starts of these pools; return when the next weight of any pool changes."""
        for name in names:
            self.states[name] = pool_state.finish_slow_start(self.plan.services[name].pool, self.states[name], now)
        moments = {
            name: pool_state.next_weight_change(self.plan.services[name].pool, self.states[name], now)
            for name in self.slow_starting & set(self.states)
        }
        self.slow_starting = {name for name, moment in moments.items() if moment is not None}
        return min((moment for moment in moments.values() if moment is not None), default=None)

    def save(self, names: Iterable[str] = ()) -> None:
        """Save the records of these pools, and of all others that have changed."""
        for name in self.unsaved.union(names):
            self._memory.keep(name, self._recorder.record_pool(self.plan.services[name], self.states[name]))
        self.unsaved.clear()
        self._memory.save()
        self.history.save()

    def _report_removed(self, service: plan_checks.Service, effects: tuple[pool_events.Effect, ...]) -> None:
        """Report servers or a whole service that a reload removed, by the notifications of the old configuration."""
        self._report(service, effects)
        self.notices.mail_removals(service, effects, stopping=False)

    def _report(
        self, service: plan_checks.Service, effects: tuple[pool_events.Effect, ...], *, stopping: bool = False
    ) -> None:
        """Log the changes of a pool, run the notify scripts and inform SNMP."""
        kept = {effect.server for effect in effects if isinstance(effect, pool_events.ServerHeld)}
        for effect in effects:
            # A failed server that returns to the table counts as up for the notify scripts, but not for a reader.
            if not (isinstance(effect, pool_events.ServerUp) and effect.server in kept):
                log.info(*checker_status.describe(service, effect))
            self.notices.notify(service, effect)
        if not self.has_snmp:
            return
        state = self.states.get(service.name)
        snmp_changes = (
            snmp_events.stop(service, state) if stopping and state else snmp_events.changes(service, state, effects)
        )
        for each in snmp_changes:
            self._send(messages.Event(each))


def _split_removals(
    service: plan_checks.Service, effects: Iterable[pool_events.Effect]
) -> tuple[tuple[pool_events.Effect, ...], tuple[pool_events.Effect, ...]]:
    """Return the effects about servers that the service no longer has, and the other effects."""
    removals, others = [], []
    for effect in effects:
        if isinstance(effect, pool_events.ServerDown) and effect.server not in service.real_servers:
            removals.append(effect)
        else:
            others.append(effect)
    return tuple(removals), tuple(others)
