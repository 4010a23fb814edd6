# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides the state in which pools and checks begin: at a start, after a reload, and in a new process. Pure.

A reload and a new process both continue from records (records.py), so they follow the same rules:

- A check keeps its verdict and its effect on the weight, also if it was edited.
- A server that is up stays up when it gets another check.
- A server whose failed check was replaced stays down until the replacement succeeds.
- With check_first, a new server is down until its checks pass, if the others can serve without it.
- A failed server stays down when its virtual server gets another name, address or port.

Without records, as after an older version or keepalived, the kernel's table shows which servers were up.
"""

from __future__ import annotations

from collections.abc import Collection, Hashable, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Callable

from ..checks.protocols.misc import MiscCheck
from ..checks.protocols.track_file import FileCheck
from ..memory import match_predecessors
from ..plan import checks as plan_checks
from ..pool import state as pool_state
from ..pool.decision import decide
from ..pool.events import Effect, ServerDown
from .records import digest_check, list_checks

if TYPE_CHECKING:
    from ..ipvs.table import Table
    from ..plan.checkers import CheckKey
    from ..pool.drain import DrainState
    from .records import PoolRecord, ServerRecord

Beginning = tuple[pool_state.State, tuple[Effect, ...]]
"""A pool's state, and the changes to report."""


class Adoption:
    """The beginning of one plan. Its attributes fill as its pools begin."""

    def __init__(
        self,
        records: Mapping[str, PoolRecord],
        names: Collection[str],
        failing: frozenset[CheckKey],
        observe: Callable[[CheckKey], bool | None],
    ) -> None:
        """records: the earlier pools by name.
        names: the pools of the plan.
        failing: new checks that are known to fail before their first run.
        observe: returns the verdict of a check that runs already, else None.
        """
        self.verdicts: dict[CheckKey, bool] = dict.fromkeys(failing, False)
        """The first verdict of each check of which something is known."""
        self.edited: set[CheckKey] = set()
        """The checks that should run at once: a new server waits for them, or their edit may cure a failure."""
        self.reported_down: set[CheckKey] = set()
        """The checks that continue a failure of which scripts know already."""
        self._records = records
        self._observe = observe
        self._failing = failing
        self._former_pools: dict[str, PoolRecord] = {}
        """By server, a pool that had it and is no longer in the plan."""
        for name, record in records.items():
            if name not in names:
                self._former_pools.update(dict.fromkeys(record.servers, record))

    def begin_pool(self, service: plan_checks.Service) -> Beginning:
        """Continue a pool from its record, or begin it as a new one."""
        record = self._records.get(service.name)
        if record is None:
            return self._begin_new_pool(service, self._former_pools)
        if record.stopped:
            return self._begin_new_pool(service, dict.fromkeys(record.servers, record))
        states = {}
        for server in service.pool.servers:
            states[server.key] = self._begin_server(server, record.servers.get(str(server.key)))
        failed = {key: state.failed for key, state in states.items()}
        old = _restore_state(service, record, states)
        beginning = pool_state.reload(old, service.pool, failed)
        unchecked = self._list_unchecked(service, record) if service.block.check_first else {}
        if not unchecked:
            return beginning
        waiting = {key: failed[key] | checks for key, checks in unchecked.items()}
        cautious = pool_state.reload(old, service.pool, {**failed, **waiting})
        if not _serves_as_well(service.pool, cautious[0], beginning[0]):
            return beginning
        for checks in unchecked.values():
            self.verdicts.update(dict.fromkeys(checks, False))
            self.edited |= checks
        return cautious

    def _list_unchecked(self, service: plan_checks.Service, record: PoolRecord) -> dict[Hashable, frozenset[CheckKey]]:
        """Return the checks without a result, of the servers that are new or still await their first one."""
        unchecked = {}
        for server in service.pool.servers:
            known = record.servers.get(str(server.key))
            if known is None or any(check.up is None for check in known):
                checks = frozenset(key for key in list_checks(server) if key not in self.verdicts)
                if checks:
                    unchecked[server.key] = checks
        return unchecked

    def _begin_new_pool(self, service: plan_checks.Service, former_pools: Mapping[str, PoolRecord]) -> Beginning:
        """Begin as at a first start, but without the servers that failed in their former pools."""
        failed = pool_state.alpha_failed(service.pool.servers, self._failing)
        had_quorum = False
        downs: list[Effect] = []
        for name in sorted(former_pools.keys() & service.real_servers.keys()):
            former = former_pools[name]
            is_down = any(check.up is False for check in former.servers[name])
            if is_down and name not in former.held:  # the floor keeps only a server that fails while it serves
                failed[name] = self._begin_server(service.pool.by_key[name], former.servers[name]).failed
                had_quorum = had_quorum or former.quorum_up
                if failed[name]:
                    downs.append(ServerDown(name))
        state, effects = pool_state.initial_state(service.pool, failed, had_quorum=had_quorum)
        return state, (*downs, *effects)

    def adopt_table(
        self, service: plan_checks.Service, table: Table, find_drain: Callable[[str, int], DrainState]
    ) -> Beginning:
        """Begin a pool with the servers that the kernel's table shows as up."""
        is_up = plan_checks.known_up(service, table, find_drain)
        if is_up is None:
            return self.begin_pool(service)
        for server in service.pool.servers:
            self.verdicts.update(dict.fromkeys(list_checks(server), is_up[str(server.key)]))
            if not is_up[str(server.key)]:
                self.reported_down |= list_checks(server)
        had_quorum = not plan_checks.is_sorry_active(service, table)
        return pool_state.initial_state(service.pool, plan_checks.failed_checks(service, is_up), had_quorum=had_quorum)

    def _begin_server(self, server: pool_state.Server, record: ServerRecord | None) -> pool_state.ServerState:
        checks = list_checks(server)
        deltas: dict[Hashable, int] = {}
        if record is not None and all(check.up for check in record):
            self.verdicts.update(dict.fromkeys(checks, True))
        if record:
            deltas = self._inherit_checks(checks, record)
        failed = []
        for key in checks:
            observed = False if key in self._failing else self._observe(key)
            if observed is not None:
                self.verdicts[key] = observed
            if not self.verdicts.get(key, key not in server.alpha_checks):
                failed.append(key)
        return pool_state.ServerState(frozenset(failed) or pool_state.NO_CHECKS, tuple(deltas.items()))

    def _inherit_checks(self, checks: Collection[CheckKey], record: ServerRecord) -> dict[Hashable, int]:
        """Pass the verdicts of a server's earlier checks on to its present ones; return their effects on the weight."""
        old = {check.digest: check for check in record}
        new = {digest_check(key): key for key in checks}
        predecessors = match_predecessors(
            {digest: old[digest].keyword for digest in sorted(old)},
            {digest: new[digest].check.name for digest in sorted(new)},
        )
        # Of several edited checks, any may be the successor of the failed one.
        lost_failure = any(check.up is False and check.digest not in new for check in record)
        deltas: dict[Hashable, int] = {}
        for digest, key in new.items():
            if digest not in old and lost_failure:
                self.verdicts[key] = False
                self.edited.add(key)
            if digest in predecessors:
                before = old[predecessors[digest]]
                if before.up is not None:
                    self.verdicts.setdefault(key, before.up)
                if before.delta and _sets_weight(key):
                    deltas[key] = before.delta
            if self.verdicts.get(key) is False:
                self.reported_down.add(key)
        return deltas


def _serves_as_well(pool: pool_state.Pool, cautious: pool_state.State, hopeful: pool_state.State) -> bool:
    """Return whether a pool can wait for its new servers. If it cannot, an unchecked server is better than none."""
    if (cautious.quorum_up, cautious.backup_in, cautious.held) != (hopeful.quorum_up, hopeful.backup_in, hopeful.held):
        return False
    decisions = decide(pool, cautious)
    return any(decisions[server.key].weight and not server.drained for server in pool.servers)


def _sets_weight(key: CheckKey) -> bool:
    if isinstance(key.check, MiscCheck):
        return key.check.dynamic
    return isinstance(key.check, FileCheck) and bool(key.check.weight)


def _restore_state(
    service: plan_checks.Service, record: PoolRecord, present: Mapping[Hashable, pool_state.ServerState]
) -> pool_state.State:
    """Return the pool as it was last reported. present: has the weights under the keys of the present checks."""
    server_states: dict[Hashable, pool_state.ServerState] = {}
    for server, checks in record.servers.items():
        failed = frozenset(check for check in checks if not check.up)
        server_states[server] = pool_state.ServerState(failed, present[server].deltas if server in present else ())
    state = pool_state.State(
        server_states,
        quorum_up=record.quorum_up,
        sorry_in=record.sorry == service.pool.sorry,
        held=record.held,
        slow_starts=dict(record.slow_starts.items()),
        backup_in=record.backup_in,
    )
    settings = service.pool.load_settings
    if settings is None or settings.dry_run:
        return state
    return replace(
        state, loads={key: load for key, load in record.loads.items() if plan_checks.has_agent(service, key)}
    )
