# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides for each server of a pool whether it is in the table, with which weight and limit, and why. Pure.

Every server begins with its configured weight, and `RULES` changes that in its order. The kernel's table and the status
are both made from the result. A new reason needs a member of `ServerReason` and its rule.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Hashable, Iterable, Iterator, Mapping
from types import MappingProxyType
from typing import TYPE_CHECKING, Callable, NamedTuple, Union

from ansible_collections.lvs.cluster.plugins.module_utils.server_reason import ServerReason

from .drain import DrainState
from .state import MAX_WEIGHT
from .weights import SLOW_START_STEPS, slow_start_share

if TYPE_CHECKING:
    from .state import Pool, Server, State

SORRY_SERVER = "sorry_server"
"""The sorry server's key among the decisions. Its name will not do, because a real server may have the same."""


class Decision(NamedTuple):
    """What one server gets."""

    weight: int | None
    """None: it is not in the table."""
    limit: int | None = None
    """The most connections, if the file allows as many. 0 lifts the file's limit too."""
    reasons: tuple[ServerReason, ...] = ()


Decisions = dict[Hashable, Decision]
"""By server."""


class Pin(NamedTuple):
    """On a backup that is one of the servers, that server has to get whatever arrives."""

    server: Hashable
    removes_others: bool = False
    """Weight 0 would not keep clients from the others."""
    needs_weight: bool = False
    """The packets may come from clients instead of the master, so a server without weight must not get them."""


class Circumstances(NamedTuple):
    """What a pool's state does not know."""

    drains: Mapping[str, DrainState] = MappingProxyType({})
    left_dns: Collection[str] = ()
    """They keep their connections for a while. Most of them have left the pool too."""
    broken_paths: Collection[str] = ()
    stalled: Collection[str] = ()
    with_threshold: Collection[str] = ()
    """The servers whose connections the file limits. Only needed beside stalled ones."""
    has_errors: bool = False
    """The stalled servers respond with errors, and are not merely late. Any other server is then the better choice."""
    giving_errors: Collection[str] = ()
    """Their time to finish is over (errors.py)."""
    moves_flows: bool = False
    """The service has UDP flows, and the kernel ends those of a server that leaves the table."""
    pin: Pin | None = None
    removed: Collection[str] = ()
    """They have left the file, and keep their connections for a while."""
    keeps_sessions: bool = False
    """The service has sticky clients, and they stay with a server of weight 0."""
    sticky: Collection[str] = ()
    """Drained servers that would lose their sticky clients with a weight of 0 (sticky.py)."""


class _Case(NamedTuple):
    """A pool while it is decided."""

    pool: Pool
    state: State
    now: float
    circumstances: Circumstances
    decisions: Decisions

    def list_chosen(self, keys: Iterable[Hashable]) -> Iterator[tuple[Hashable, int]]:
        """List those of these servers that the pool uses, with their weights so far."""
        for key in keys:
            weight, _limit, reasons = self.decisions.get(key, _ABSENT)
            if weight is not None and _UNUSED.isdisjoint(reasons):
                yield key, weight


class _Limit(NamedTuple):
    weight: int | None
    connections: int


_Changes = Iterator[tuple[Hashable, Union[int, _Limit, None]]]
"""The servers to which a rule applies, each with its new weight, or with that and a limit."""
_ABSENT, _ORDINARY = Decision(None), Circumstances()
_FINE_WEIGHT = 10
"""From this weight on, a slow start has enough steps."""
_UNUSED = frozenset((ServerReason.DOWN, ServerReason.NO_QUORUM, ServerReason.WAITS, ServerReason.NOT_PRIMARY))


def decide(pool: Pool, state: State, now: float = 0.0, circumstances: Circumstances = _ORDINARY) -> Decisions:
    """Return the decisions by server, in the order of the configuration."""
    plain = {weight: Decision(weight) for weight in {server.weight for server in pool.servers}}
    decisions = {server.key: plain[server.weight] for server in pool.servers}
    if pool.sorry is not None:
        decisions[SORRY_SERVER] = Decision(1)
    case = _Case(pool, state, now, circumstances, decisions)
    for reason, rule in RULES:
        for key, change in list(rule(case)):
            before = decisions.get(key, _ABSENT)
            weight, limit = change if isinstance(change, _Limit) else (change, before.limit)
            decisions[key] = Decision(weight, limit, (*before.reasons, reason))
    return decisions


def _find_idle_weight(case: _Case, server: Server) -> int | None:
    """Return 0 if an unused server stays in the table, and so keeps its connections."""
    pool, state = case.pool, case.state
    if state.sorry_in and server.key == pool.sorry:
        return None  # it is there as the sorry server
    load = state.loads.get(server.key)
    # Its own drain may be what has made the other pool take over, and a drain cuts no connection.
    is_draining = state.server_states[server.key].up and (server.drained or (load is not None and load.drain))
    return 0 if server.inhibit or (pool.failover_threshold is not None and is_draining) else None


def _take_out_failed(case: _Case) -> _Changes:
    held = set(case.state.held)
    for key, server_state in case.state.server_states.items():
        if server_state.failed and key not in held:
            yield key, _find_idle_weight(case, case.pool.by_key[key])


def _keep_held(case: _Case) -> _Changes:
    return case.list_chosen(case.state.held)


def _give_way_to_sorry_server(case: _Case) -> _Changes:
    for key, _weight in case.list_chosen(case.pool.by_key if case.state.sorry_in else ()):
        yield key, _find_idle_weight(case, case.pool.by_key[key])


def _give_way_to_other_pool(case: _Case) -> _Changes:
    backup_in = case.state.backup_in
    for key, _weight in case.list_chosen(server.key for server in case.pool.servers if server.backup is not backup_in):
        yield key, _find_idle_weight(case, case.pool.by_key[key])


def _give_way_to_primary(case: _Case) -> _Changes:
    """Beside a primary, open connections would make a second writer. Only a drain lets them finish."""
    for key, _weight in case.list_chosen(case.pool.by_key if case.pool.has_one_primary else ()):
        if key != case.state.primary:
            yield key, None if case.state.primary and not case.pool.by_key[key].drained else 0


def _rest_sorry_server(case: _Case) -> _Changes:
    pool = case.pool
    if pool.sorry is not None and not case.state.sorry_in:
        is_real_server = case.decisions.get(pool.sorry, _ABSENT).weight is not None
        yield SORRY_SERVER, 0 if pool.sorry_inhibit and not is_real_server else None


def _follow_dynamic_checks(case: _Case) -> _Changes:
    states = case.state.server_states
    for key, _weight in case.list_chosen(key for key, server_state in states.items() if server_state.deltas):
        yield key, states[key].weight(case.pool.by_key[key])


def _follow_operator(case: _Case) -> _Changes:
    for key, _weight in case.list_chosen(server.key for server in case.pool.servers if server.override is not None):
        yield key, case.state.server_states[key].table_weight(case.pool.by_key[key])


def _follow_load(case: _Case) -> _Changes:
    for key, weight in case.list_chosen(case.state.loads):
        load = case.state.loads[key]
        if not load.drain and load.weight(weight) != weight:
            yield key, load.weight(weight)


def _follow_load_drain(case: _Case) -> _Changes:
    for key, load in case.state.loads.items():
        if load.drain and key in case.decisions:
            yield key, None if case.decisions[key].weight is None else 0


def _follow_load_limit(case: _Case) -> _Changes:
    for key, weight in case.list_chosen(case.state.loads):
        if connections := case.state.loads[key].max_connections:
            yield key, _Limit(weight, connections)


def _list_starting(case: _Case) -> Iterator[tuple[Hashable, int]]:
    ends = {key: since + case.pool.slow_start for key, since in case.state.slow_starts.items()}
    return case.list_chosen(key for key, end in ends.items() if case.now < end)


def _scale_for_slow_start(case: _Case) -> _Changes:
    """Weights are whole numbers, so one of 1 has no smaller part. Multiplying all of them leaves their shares alone."""
    smallest = min((weight for _key, weight in _list_starting(case) if weight), default=_FINE_WEIGHT)
    if smallest < _FINE_WEIGHT and case.pool.has_relative_weights:
        weights = {key: weight for key, weight in case.list_chosen(case.pool.by_key) if weight}
        factor = min(math.ceil(SLOW_START_STEPS / smallest), MAX_WEIGHT // max(weights.values()))
        yield from ((key, weight * factor) for key, weight in weights.items())


def _start_slowly(case: _Case) -> _Changes:
    for key, weight in _list_starting(case):
        yield key, slow_start_share(case.pool.slow_start, weight, case.state.slow_starts[key], case.now)


def _let_dns_members_finish(case: _Case) -> _Changes:
    return ((key, 0) for key in case.circumstances.left_dns if case.decisions.get(key, _ABSENT).weight is None)


def _let_removed_finish(case: _Case) -> _Changes:
    return ((key, 0) for key in case.circumstances.removed)


def _drain(case: _Case) -> _Changes:
    for key in case.circumstances.drains:
        yield key, None if case.decisions[key].weight is None else 0


def _cut_off(case: _Case) -> _Changes:
    return ((key, None) for key, drain in case.circumstances.drains.items() if drain is DrainState.CUT_OFF)


def _avoid_broken_paths(case: _Case) -> _Changes:
    """The evidence is a comparison, so it never costs the last server that has a weight."""
    broken = case.circumstances.broken_paths
    if broken and any(decision.weight for key, decision in case.decisions.items() if key not in broken):
        yield from ((key, 0) for key, _weight in case.list_chosen(broken))


def _limit_stalled(case: _Case) -> _Changes:
    """A server at its limit gets no new clients. Unlike a weight of 0, that moves no persistent client.

    The other servers have to take those clients, so they must have no limit. Late servers may just be busy, and would
    overload the others, so they are limited only if those have at least half of the weight.
    """
    stalled, with_threshold = case.circumstances.stalled, case.circumstances.with_threshold
    if not stalled:
        return
    total = spare = 0
    for key, (weight, limit, _reasons) in case.decisions.items():
        total += weight or 0
        if not (key in stalled or limit or key in with_threshold):
            spare += weight or 0
    if 2 * spare >= total or (spare and case.circumstances.has_errors):
        yield from ((key, _Limit(weight, 1)) for key, weight in case.list_chosen(stalled))


def _move_flows(case: _Case) -> _Changes:
    """UDP clients stay with a server of weight 0 for as long as they send. Remove it if another one can take them."""
    if case.circumstances.moves_flows and any(decision.weight for decision in case.decisions.values()):
        for key, server_state in case.state.server_states.items():
            if server_state.failed and case.decisions[key].weight == 0:
                yield key, None


def _move_sessions(case: _Case) -> _Changes:
    """IPVS cannot tell a failed server of weight 0 from a drained one. Where sessions stay, a failed one has to go."""
    if case.circumstances.keeps_sessions and any(decision.weight for decision in case.decisions.values()):
        for key, server_state in case.state.server_states.items():
            if (server_state.failed or key in case.circumstances.broken_paths) and case.decisions[key].weight == 0:
                yield key, None


def _move_clients(case: _Case) -> _Changes:
    """A client that reuses its connection stays with a server of weight 0."""
    return ((key, None) for key in case.circumstances.giving_errors if case.decisions.get(key, _ABSENT).weight == 0)


def _keep_sessions(case: _Case) -> _Changes:
    for key, _weight in case.list_chosen(case.circumstances.sticky):
        if key in case.circumstances.drains:
            yield key, _Limit(case.pool.by_key[key].full_weight, 1)


def _pin_to_local_server(case: _Case) -> _Changes:
    """The local server gets all new connections, whatever its state is here, because the master has chosen it."""
    pin = case.circumstances.pin
    if pin is None or (pin.needs_weight and not case.decisions[pin.server].weight):
        return
    for key, decision in case.decisions.items():
        if key == pin.server:
            yield key, _Limit(case.pool.by_key[key].full_weight or 1, 0)
        elif decision.weight is not None:
            yield key, None if pin.removes_others else 0


RULES: tuple[tuple[ServerReason, Callable[[_Case], _Changes]], ...] = (
    # Which servers the pool uses
    (ServerReason.DOWN, _take_out_failed),
    (ServerReason.KEPT, _keep_held),
    (ServerReason.NO_QUORUM, _give_way_to_sorry_server),
    (ServerReason.WAITS, _give_way_to_other_pool),
    (ServerReason.NOT_PRIMARY, _give_way_to_primary),
    (ServerReason.WAITS, _rest_sorry_server),
    # Their shares
    (ServerReason.CHECK_WEIGHT, _follow_dynamic_checks),
    (ServerReason.RUNTIME_WEIGHT, _follow_operator),
    (ServerReason.LOAD, _follow_load),
    (ServerReason.LOAD_DRAIN, _follow_load_drain),
    (ServerReason.LOAD_LIMIT, _follow_load_limit),
    (ServerReason.SCALED, _scale_for_slow_start),
    (ServerReason.SLOW_START, _start_slowly),
    # The circumstances
    (ServerReason.LEFT_DNS, _let_dns_members_finish),
    (ServerReason.REMOVED, _let_removed_finish),
    (ServerReason.DRAINED, _drain),
    (ServerReason.CUT_OFF, _cut_off),
    (ServerReason.BROKEN_PATH, _avoid_broken_paths),
    (ServerReason.STALLED, _limit_stalled),
    (ServerReason.FLOWS_MOVED, _move_flows),
    (ServerReason.SESSIONS_MOVED, _move_sessions),
    (ServerReason.CLIENTS_MOVED, _move_clients),
    (ServerReason.SESSIONS_KEPT, _keep_sessions),
    (ServerReason.LOCAL_NODE, _pin_to_local_server),
)
