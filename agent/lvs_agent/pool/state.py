# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of one pool: its servers, sorry server and quorum.

Long because each of the rules below depends on the running sums of one update.

A server is up while none of its checks fails. The quorum is gained when the weights of the servers that are up reach
`quorum + hysteresis`, and lost when they fall below `quorum - hysteresis` or to 0. While it is lost, the table has only
the sorry server or, without one, the servers that are up.

Two options that keepalived does not have, both off by default. floor: the number or percentage of servers that stay in
the table even if their checks fail; such a server is held: it counts as up until enough others are. slow_start: the
seconds in which the weight of a server that recovers or is undrained grows from a small share to the full value.

With fail_open, failed servers are held while no other one can serve; fail_open.py chooses them.

With one_primary, the server that primary.py has elected is held while it fails.

Backup servers count for neither quorum nor floor. While they take over (backup.py), the table has only them.

decision.py turns this state into the weights of the table.
"""

from __future__ import annotations

import math
from collections import OrderedDict
from collections.abc import Hashable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import (
    TYPE_CHECKING,
    Any,
    Callable,
    NamedTuple,
)

from . import backup, fail_open
from . import weights as slow_start
from .events import (
    BackupIn,
    BackupOut,
    Effect,
    QuorumDown,
    QuorumUp,
    ServerDown,
    ServerFree,
    ServerHeld,
    ServerUp,
    SorryIn,
    SorryOut,
    WeightChanged,
)

if TYPE_CHECKING:
    from .weights import LoadEffect, LoadSettings

MAX_WEIGHT = 0x7FFFFFFF
NO_CHECKS: frozenset[Hashable] = frozenset()
"""No checks. A shared object, because each empty set takes 200 bytes."""


@dataclass(frozen=True)
class Server:
    """A server of the pool. inhibit: weight 0 instead of removal when down. alpha_checks: checks that count as failed
    until they succeed. override: the weight that an operator has set at run time. drained:
    only set with a fallback or check_first; decision.py applies the drains themselves. joining: it comes
    from DNS and has never been up, so while it is down it has not failed.
    """

    key: Hashable
    weight: int = 1
    inhibit: bool = False
    checks: frozenset[Hashable] = NO_CHECKS
    alpha_checks: frozenset[Hashable] = NO_CHECKS
    override: int | None = None
    backup: bool = False
    drained: bool = False
    joining: bool = False

    @property
    def full_weight(self) -> int:
        """Its weight in the table, unless checks, a load agent or a slow start change it."""
        return self.weight if self.override is None else self.override


@dataclass(frozen=True)
class Pool:
    """The configuration of one virtual server's pool. sorry: the key of the sorry server."""

    servers: tuple[Server, ...]
    quorum: int = 1
    hysteresis: int = 0
    sorry: Hashable | None = None
    sorry_inhibit: bool = False
    omega: bool = False
    init_notifies: bool = False
    floor: int = 0
    slow_start: float = 0.0
    load_settings: LoadSettings | None = None
    """How weights follow the servers' load agents; None: there are no agents."""
    failover_threshold: int | None = None
    """The percentage of failed primary servers at which the backup servers take over; None: there are none."""
    floor_percent: int = 0
    classify_failure: Callable[[Any], fail_open.Gravity] | None = None
    """Only with fail_open: takes the key of a failed check."""
    has_relative_weights: bool = False
    """Whether the scheduler goes only by the ratios of the weights."""
    has_one_primary: bool = False

    @property
    def chooses_held(self) -> bool:
        """Whether the held servers are chosen anew after each batch of verdicts, and not by the floor."""
        return self.classify_failure is not None or self.has_one_primary

    @property
    def has_fallback(self) -> bool:
        """Whether a drain or a weight of 0 can bring other servers into the table."""
        return self.failover_threshold is not None or self.chooses_held

    @cached_property
    def floor_count(self) -> int:
        """The floor for the present number of primary servers. A percentage is rounded up."""
        if not self.floor_percent:
            return self.floor
        return math.ceil(self.floor_percent * sum(not (each.backup or each.joining) for each in self.servers) / 100)

    @cached_property
    def by_key(self) -> Mapping[Hashable, Server]:
        """The servers by their keys."""
        return {server.key: server for server in self.servers}


class ServerState(NamedTuple):
    """The state of one server: its failed checks, and what dynamic checks add to its weight."""

    failed: frozenset[Hashable] = NO_CHECKS
    deltas: tuple[tuple[Hashable, int], ...] = ()

    @property
    def up(self) -> bool:
        """No check is failed."""
        return not self.failed

    def weight(self, server: Server) -> int:
        """Its present weight while it is up."""
        extra = sum(delta for _check, delta in self.deltas) if self.deltas else 0
        return max(0, min(MAX_WEIGHT, server.weight + extra))

    def table_weight(self, server: Server) -> int:
        """As `weight`, with the override. That does not bring back a server which dynamic checks have set to 0."""
        weight = self.weight(server)
        return weight if server.override is None or (self.deltas and not weight) else server.override


@dataclass(frozen=True)
class State:
    """The state of a pool. server_states: by key. sum: the weights of the servers that are up. held: failed servers
    kept by the floor, the longest held first. slow_starts: when each server's slow start began. loads: the effect of
    the load agents on the weights. backup_in: the backup servers serve.
    """

    server_states: Mapping[Hashable, ServerState] = field(default_factory=dict)
    sum: int = 0
    quorum_up: bool = False
    sorry_in: bool = False
    held: tuple[Hashable, ...] = ()
    slow_starts: Mapping[Hashable, float] = field(default_factory=dict)
    loads: Mapping[Hashable, LoadEffect] = field(default_factory=dict)
    backup_in: bool = False
    primary: Hashable = ""
    """Only with one_primary."""


class Verdict(NamedTuple):
    """A check's result. first: it is the check's first. weight: the one that a dynamic check sets (None: none, -1: the
    configured one). delta: what a check adds to the configured weight.
    """

    server: Hashable
    check: Hashable
    up: bool
    first: bool = False
    weight: int | None = None
    delta: int | None = None


def initial_state(
    pool: Pool, failed: Mapping[Hashable, frozenset[Hashable]], *, had_quorum: bool = False
) -> tuple[State, tuple[Effect, ...]]:
    """The pool at start. failed: by server, the checks that count as failed before any ran (alpha, or from the adopted
    table). had_quorum: the adopted table shows that the quorum was not lost, so it need not be gained again.
    """
    update = _Update(pool, {server.key: ServerState(failed.get(server.key, NO_CHECKS)) for server in pool.servers})
    if pool.init_notifies:
        update.effects += [ServerUp(key) for key, server_state in update.server_states.items() if server_state.up]
    update.choose_held()
    update.update_quorum(at_start=True, had_quorum=had_quorum)
    return update.result()


def step(
    pool: Pool, state: State, verdicts: Iterable[Verdict], now: float = 0.0, primary: Hashable | None = None
) -> tuple[State, tuple[Effect, ...]]:
    """The pool after these verdicts, applied in order. now: seconds of any monotonic clock.

    primary: the elected server, or "". Without an election, the heaviest server that is up follows a failed one.
    """
    update = _Update(pool, state.server_states, state, now)
    for verdict in verdicts:
        update.apply_verdict(verdict)
    if pool.chooses_held:
        update.choose_held(primary)
        update.update_quorum()
    return update.result()


def with_load(state: State, server: Hashable, load: LoadEffect) -> State:
    """The pool after a load agent's answer changed its server's weight or limit. A `step` has to follow if the pool
    has a fallback.
    """
    return replace(state, loads={**state.loads, server: load})


def begin_slow_start(state: State, keys: Iterable[Hashable], now: float) -> State:
    """The pool after these servers were undrained: their slow start begins."""
    slow_starts = {key: now for key in keys if state.server_states[key].up or key in state.held}
    return replace(state, slow_starts={**state.slow_starts, **slow_starts}) if slow_starts else state


def finish_slow_start(pool: Pool, state: State, now: float) -> State:
    """The pool without finished slow starts; with a longer slow_start after a reload they would resume."""
    slow_starts = {key: since for key, since in state.slow_starts.items() if now < since + pool.slow_start}
    return state if len(slow_starts) == len(state.slow_starts) else replace(state, slow_starts=slow_starts)


def next_weight_change(pool: Pool, state: State, now: float) -> float | None:
    """When a slow start next changes a weight; None if there is none in progress."""
    ends = [since + pool.slow_start for since in finish_slow_start(pool, state, now).slow_starts.values()]
    return min(now + slow_start.slow_start_pause(pool.slow_start), max(ends)) if ends else None


def reload(
    old: State, pool: Pool, failed_checks: Mapping[Hashable, frozenset[Hashable]], old_pool: Pool | None = None
) -> tuple[State, tuple[Effect, ...]]:
    """The pool under a new configuration. failed_checks: by server, the checks of the new configuration that fail.
    old_pool: its sorry server may differ. The effects report changed and removed servers and the quorum.
    """
    server_states: dict[Hashable, ServerState] = {}
    for server in pool.servers:
        before = old.server_states.get(server.key, ServerState())
        deltas = tuple(delta for delta in before.deltas if delta[0] in server.checks)
        server_states[server.key] = ServerState(failed_checks.get(server.key, NO_CHECKS), deltas)
    sorry_in = old.sorry_in and pool.sorry is not None and (old_pool is None or old_pool.sorry == pool.sorry)
    can_hold = pool.floor_count or pool.chooses_held
    held = tuple(key for key in old.held if can_hold and key in server_states and not server_states[key].up)
    held = tuple(key for key in held if not pool.by_key[key].backup)
    successors = _choose_successors(old, pool, server_states, held) if pool.floor_percent else ()
    held += successors
    slow_starts = old.slow_starts if pool.slow_start else {}
    loads = old.loads if pool.load_settings is not None else {}
    update = _Update(
        pool, server_states, State({}, 0, old.quorum_up, sorry_in, held, slow_starts, loads, old.backup_in)
    )
    counted_as_up = {key: server_state.up or key in old.held for key, server_state in old.server_states.items()}
    update.effects += [ServerDown(key) for key, was_up in counted_as_up.items() if was_up and key not in server_states]
    counted_as_up = {
        **{key: update.counts_as_up(key) and not pool.init_notifies for key in server_states},
        **counted_as_up,
    }
    changed = {key: update.share(key) for key in server_states if counted_as_up[key] is not update.counts_as_up(key)}
    update.sum -= sum(changed.values())
    for key, share in changed.items():
        update.effects.append(ServerUp(key) if update.counts_as_up(key) else ServerDown(key))
        if share:  # the first servers that are up again may gain the quorum
            update.sum += share
            update.update_quorum()
    update.effects += map(ServerHeld, successors)
    update.release_held()
    update.choose_held(next((key for key in (old.primary, *held) if key in pool.by_key), None))
    update.update_quorum(at_start=pool.sorry is not None)
    return update.result()


def _choose_successors(
    old: State, pool: Pool, server_states: Mapping[Hashable, ServerState], held: Sequence[Hashable]
) -> tuple[Hashable, ...]:
    """The failed servers that the floor holds in place of serving ones which have left the pool."""
    left = sum(state.up or key in old.held for key, state in old.server_states.items() if key not in server_states)
    primaries = [server.key for server in pool.servers if not server.backup]
    missing = pool.floor_count - len(held) - sum(server_states[key].up for key in primaries)
    failed = [key for key in primaries if key in old.server_states and not server_states[key].up and key not in held]
    failed = [key for key in failed if not pool.by_key[key].joining]
    return tuple(failed[: max(0, min(left, missing))])


def is_failing_open(pool: Pool, state: State) -> bool:
    """Whether the pool has its quorum only because of the servers that the floor holds."""
    held_sum = sum(state.server_states[key].weight(pool.by_key[key]) for key in state.held)
    lacks_quorum = state.sum - held_sum < max(1, pool.quorum - pool.hysteresis)
    return state.quorum_up and not state.backup_in and lacks_quorum


def stop(pool: Pool, state: State) -> tuple[Effect, ...]:
    """The changes to report when the daemon stops: none without omega; with omega always the loss of the quorum too."""
    if not pool.omega:
        return ()
    return (*_server_downs(state), QuorumDown(0, pool.quorum - pool.hysteresis, at_stop=True))


def removal_effects(pool: Pool, state: State) -> tuple[Effect, ...]:
    """The changes to report when a reload removes the pool, with or without omega."""
    return (*_server_downs(state), *([QuorumDown(0, pool.quorum - pool.hysteresis)] if state.quorum_up else ()))


def _server_downs(state: State) -> tuple[Effect, ...]:
    up = (key for key, server_state in state.server_states.items() if server_state.up or key in state.held)
    return (*map(ServerDown, up), *([BackupOut()] if state.backup_in else ()))


def has_weight(server: Server, server_state: ServerState, load: LoadEffect | None) -> bool:
    """Whether a server would have a weight if its pool used it and no operator had drained it."""
    return server_state.table_weight(server) > 0 and not (load and load.drain)


def _is_available(server: Server, server_state: ServerState, load: LoadEffect | None) -> bool:
    """Whether a server may get clients, apart from its checks."""
    return has_weight(server, server_state, load) and not server.drained


def alpha_failed(
    servers: Sequence[Server], down: frozenset[Hashable] = NO_CHECKS
) -> dict[Hashable, frozenset[Hashable]]:
    """By server, the checks that count as failed at start: all alpha checks, and those in `down`."""
    if not down:
        return {server.key: server.alpha_checks for server in servers}
    return {server.key: server.alpha_checks | (server.checks & down) for server in servers}


class _Update:
    """A pool while events are applied. It keeps the running sum and counts, so that the cost of a batch is one copy of
    the pool plus its own size.
    """

    def __init__(
        self, pool: Pool, server_states: Mapping[Hashable, ServerState], state: State = State(), now: float = 0.0
    ) -> None:
        self.pool = pool
        self.servers = pool.by_key
        self.server_states = dict(server_states)
        self.quorum_up = state.quorum_up
        self.before = state
        # Until `result`, this is what it would be without backup servers.
        self.sorry_in = state.sorry_in or (state.backup_in and not state.quorum_up and pool.sorry is not None)
        self.now = now
        self.held = OrderedDict.fromkeys(state.held)
        primaries = (server.key for server in pool.servers if not server.backup)
        self.up_count = sum(self.server_states[key].up for key in primaries) if pool.floor_count else 0
        self.slow_starts = dict(finish_slow_start(pool, state, now).slow_starts)
        self.loads, self.primary = state.loads, state.primary
        self.effects: list[Effect] = []
        self.sum = (
            state.sum if server_states is state.server_states else sum(self.share(key) for key in self.server_states)
        )

    def counts_as_up(self, key: Hashable) -> bool:
        """Whether the server counts as up: it is up or held."""
        return self.server_states[key].up or key in self.held

    def share(self, key: Hashable) -> int:
        """Its contribution to the sum of weights."""
        server = self.servers[key]
        return self.server_states[key].weight(server) if self.counts_as_up(key) and not server.backup else 0

    def release_held(self) -> None:
        """Release held servers that the floor no longer needs, the longest held first."""
        if self.pool.chooses_held:
            return
        while self.held and self.up_count + len(self.held) > self.pool.floor_count:
            key = next(iter(self.held))
            self.sum -= self.share(key)
            del self.held[key]
            self.effects.append(ServerDown(key))

    def choose_held(self, primary: Hashable | None = None) -> None:
        """Hold the servers that fail_open or one_primary needs now, and release the others. It reads the whole pool."""
        chosen: OrderedDict[Hashable, None]
        if self.pool.has_one_primary:
            self.primary = self._presume_primary() if primary is None else primary
            is_failing = self.primary in self.servers and not self.server_states[self.primary].up
            chosen = OrderedDict.fromkeys([self.primary] if is_failing else ())
        elif self.pool.classify_failure is not None:
            failures, has_sorry_server = self._list_failures(self.pool.classify_failure), self.pool.sorry is not None
            chosen = OrderedDict.fromkeys(fail_open.choose_servers(failures, has_sorry_server=has_sorry_server))
        else:
            return
        added = [key for key in chosen if key not in self.held]
        released = [key for key in self.held if key not in chosen]
        self.sum -= sum(map(self.share, released))
        self.held = chosen
        self.sum += sum(map(self.share, added))
        downs = {effect.server: at for at, effect in enumerate(self.effects) if isinstance(effect, ServerDown)}
        for key in added:
            if key in downs:  # it has only just failed, and never leaves the table
                self.effects[downs[key]] = ServerHeld(key)
            else:
                self.effects += (ServerUp(key), ServerHeld(key))
        self.effects += map(ServerDown, released)

    def _presume_primary(self) -> Hashable:
        up = [server for server in self.pool.servers if self.server_states[server.key].up]
        best = max(up, key=lambda server: (server.key == self.primary, server.full_weight), default=None)
        return "" if best is None else best.key

    def _list_failures(self, classify: Callable[[Any], fail_open.Gravity]) -> dict[Hashable, fail_open.Gravity]:
        """Return the failure of each primary server that could take clients; nothing if a healthy server does."""
        failures = {}
        for server in self.pool.servers:
            server_state = self.server_states[server.key]
            if not _is_available(server, server_state, self.loads.get(server.key)):
                continue
            if server_state.up:
                return {}
            if not server.backup and not server.joining:
                failures[server.key] = max(map(classify, server_state.failed))
        return failures

    def _apply_floor(self, key: Hashable, before: ServerState, after: ServerState) -> bool:
        """Apply the floor: hold a failing server, or free a held one that is up again. True if either was done."""
        if key in self.held:
            if after.up:
                del self.held[key]
                self.effects.append(ServerFree(key))
            return True
        if before.up and not after.up and self.up_count + len(self.held) < self.pool.floor_count:
            self.held[key] = None
            self.effects.append(ServerHeld(key))
            return True
        return False

    def apply_verdict(self, verdict: Verdict) -> None:
        """Apply one verdict."""
        key, server = verdict.server, self.servers[verdict.server]
        before = self.server_states[key]
        deltas = dict(before.deltas)
        if verdict.weight is not None and verdict.up:
            deltas[verdict.check] = 0 if verdict.weight < 0 else verdict.weight - server.weight
        elif verdict.delta is not None and verdict.up:
            deltas[verdict.check] = verdict.delta
        elif not verdict.up:
            deltas.pop(verdict.check, None)
        failed = before.failed - {verdict.check} or NO_CHECKS if verdict.up else before.failed | {verdict.check}
        after = ServerState(failed, tuple(item for item in deltas.items() if item[1]))
        share = self.share(key)
        self.server_states[key] = after
        self.up_count += 0 if server.backup else after.up - before.up
        has_floor = bool(self.pool.floor_count) and not server.backup
        floor_applied = (has_floor or key in self.held) and self._apply_floor(key, before, after)
        self.sum += self.share(key) - share
        if floor_applied:
            pass
        elif after.up is not before.up:
            if self.pool.slow_start and after.up:
                self.slow_starts[key] = self.now
            self.effects.append(ServerUp(key) if after.up else ServerDown(key))
        elif not verdict.up and verdict.first and verdict.check in server.alpha_checks:
            # keepalived notifies of a server that fails its first check, although its state did not change.
            self.effects.append(ServerDown(key))
        if self.counts_as_up(key) and before.weight(server) != after.weight(server):
            self.effects.append(WeightChanged(key, after.weight(server)))
        if not self.pool.chooses_held:  # else `step` decides after the last verdict
            self.release_held()
            self.update_quorum()

    def update_quorum(self, *, at_start: bool = False, had_quorum: bool = False) -> None:
        """Gain or lose the quorum by the present sum."""
        pool = self.pool
        if not self.quorum_up:
            threshold = pool.quorum - pool.hysteresis if had_quorum else pool.quorum + pool.hysteresis
            if self.sum >= max(1, threshold):
                self.quorum_up = True
                if self.sorry_in:
                    self.sorry_in = False
                    self.effects.append(SorryOut())
                self.effects.append(QuorumUp(self.sum, threshold, at_start))
                return
        threshold = pool.quorum - pool.hysteresis
        lost = self.quorum_up and (not self.sum or self.sum < threshold)
        if lost or (at_start and not self.quorum_up and pool.sorry is not None and not self.sorry_in):
            self.quorum_up = False
            if pool.sorry is not None and not self.sorry_in:
                self.sorry_in = True
                self.effects.append(SorryIn())
            self.effects.append(QuorumDown(self.sum, threshold, at_start))

    def result(self) -> tuple[State, tuple[Effect, ...]]:
        """The resulting state and the changes to report."""
        slow_starts = {
            key: since
            for key, since in self.slow_starts.items()
            if key in self.server_states and self.counts_as_up(key)
        }
        loads = self.loads and {key: load for key, load in self.loads.items() if key in self.server_states}
        state = State(self.server_states, self.sum, self.quorum_up, self.sorry_in, tuple(self.held), slow_starts, loads)
        if self.pool.has_one_primary:
            state = replace(state, primary=self.primary)
        if self.pool.failover_threshold is None and not self.before.backup_in:
            return state, tuple(self.effects)
        return _choose_servers(self.pool, self.before, state, self.effects)


def _choose_servers(
    pool: Pool, before: State, state: State, effects: Iterable[Effect]
) -> tuple[State, tuple[Effect, ...]]:
    """Let the backup servers take over or give way. state, effects: as they would be without backup servers."""
    readiness: dict[bool, list[backup.Readiness]] = {False: [], True: []}
    for server in pool.servers:
        server_state, load = state.server_states[server.key], state.loads.get(server.key)
        if server.joining and not server_state.up:
            continue
        readiness[server.backup].append(backup.Readiness(server_state.up, _is_available(server, server_state, load)))
    threshold = pool.failover_threshold or 100
    backup_in = backup.takes_over(readiness[False], readiness[True], threshold, quorum_up=state.quorum_up)
    after = replace(state, backup_in=backup_in, sorry_in=state.sorry_in and not backup_in)
    changes: list[Effect] = [effect for effect in effects if not isinstance(effect, (SorryIn, SorryOut))]
    if after.backup_in is not before.backup_in:
        changes.append(BackupIn() if after.backup_in else BackupOut())
    if after.sorry_in is not before.sorry_in:
        changes.append(SorryIn() if after.sorry_in else SorryOut())
    return after, tuple(changes)
