# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derives the Health of a virtual service from its checks, for the comparison with linked directors. Pure.

It reads the checks and not the table, so floor and the sorry server hide no failure.
"""

from __future__ import annotations

import enum
import math
from collections.abc import Callable, Iterable
from typing import TYPE_CHECKING, NamedTuple

from ..peers.ability import FAILED, Health, Reach
from ..pool.state import has_weight

if TYPE_CHECKING:
    from ..checks import scheduler
    from ..pool.state import Pool, Server, State

FLAP_WINDOW = 30.0
"""Seconds within which two recoveries make a service count as flapping."""


class Sign(enum.IntEnum):
    """What is known of a check or a real server. A server has the lowest sign of its checks."""

    BLOCKED = 0
    DOWN = 1
    CHANGING = 2
    UNKNOWN = 3
    UP = 4
    UNCHECKED = 5


class Recoveries(NamedTuple):
    """When a service last recovered, and when before that. is_failing: the next time that it serves is a recovery."""

    last: float = -math.inf
    previous: float = -math.inf
    is_failing: bool = False


def read_check(state: scheduler.State, *, passed: bool) -> Sign:
    """Return the sign of a check. passed: whether its last attempt succeeded, or there was none."""
    if not state.has_run:
        return Sign.UNKNOWN if passed else Sign.CHANGING
    if state.up is not passed:
        return Sign.CHANGING
    return Sign.UP if passed else Sign.DOWN


def assess(pool: Pool, state: State, read: Callable[[Server], Sign], is_drained: Callable[[Server], bool]) -> Health:
    """Return the health of a service. A server that is drained or has weight 0 is neither a failure nor a help."""
    needed, signs, total = _find_threshold(pool), [], 0
    is_open = not state.sorry_in
    for server in pool.servers:
        sign = read(server)
        signs.append((server, sign))
        if sign is Sign.UP and is_open:
            total += _weigh(pool, state, server, is_drained)
            if total >= needed:
                return Health.SERVES
    working = sum(_weigh(pool, state, server, is_drained) for server, sign in signs if sign >= Sign.UP)
    if working >= needed and is_open:
        return Health.UNCHECKED
    if all(sign >= Sign.UP for _server, sign in signs) and _could_serve(pool, pool.servers):  # DNS may list too few
        return Health.DRAINED
    undrained = [(server, sign) for server, sign in signs if _weigh(pool, state, server, is_drained)]
    if not working and _could_serve(pool, (server for server, _sign in undrained)):
        signs = undrained  # that drained servers pass their checks does nothing for the clients
    return _classify_shortage(pool, signs)


def _classify_shortage(pool: Pool, signs: list[tuple[Server, Sign]]) -> Health:
    """Return the health of a service that has too few working servers."""

    def has_enough(lowest: Sign) -> bool:
        return _could_serve(pool, (server for server, sign in signs if sign >= lowest))

    worst = min((sign for _server, sign in signs), default=Sign.UNKNOWN)
    if has_enough(Sign.UP):
        return Health.DRAINED
    if has_enough(Sign.CHANGING):
        return Health.CHANGING if worst <= Sign.CHANGING else Health.UNKNOWN
    if worst is Sign.BLOCKED and not has_enough(Sign.DOWN):
        return Health.BLOCKED
    return Health.DOWN


def measure_reach(
    pool: Pool, state: State, read: Callable[[Server], Sign], is_drained: Callable[[Server], bool]
) -> Reach | None:
    """Return how much of the primary servers' weight works. A server in doubt counts for neither result."""
    total = working = failed = 0
    for server in pool.servers:
        if weight := 0 if server.backup else _weigh(pool, state, server, is_drained):
            sign = read(server)
            total += weight
            working += weight if sign is Sign.UP else 0
            failed += weight if sign <= Sign.DOWN else 0
    if not working or state.backup_in:
        return None
    if 2 * failed >= total:
        return Reach.THIN
    return Reach.FULL if 3 * working >= 2 * total else None


def mark_flapping(health: Health, recoveries: Recoveries, now: float) -> tuple[Health, Recoveries]:
    """Count the recoveries of a service, and replace SERVES by FLAPPING while there are too many."""
    if health in FAILED or health is Health.CHANGING:
        return health, recoveries._replace(is_failing=True)
    if health is not Health.SERVES:
        return health, recoveries
    if recoveries.is_failing:
        recoveries = Recoveries(now, recoveries.last)
    return Health.FLAPPING if now - recoveries.previous < FLAP_WINDOW else health, recoveries


def _find_threshold(pool: Pool) -> int:
    return max(1, pool.quorum - pool.hysteresis)


def _weigh(pool: Pool, state: State, server: Server, is_drained: Callable[[Server], bool]) -> int:
    """Return what a working server adds to the quorum. One backup server is enough."""
    server_state, load = state.server_states[server.key], state.loads.get(server.key)
    if is_drained(server) or not has_weight(server, server_state, load):
        return 0
    return _find_threshold(pool) if server.backup else max(1, server_state.weight(server))


def _could_serve(pool: Pool, servers: Iterable[Server]) -> bool:
    """Return whether these servers would be enough if none were drained or had weight 0."""
    needed = _find_threshold(pool)
    return sum(needed if server.backup else max(1, server.weight) for server in servers) >= needed
