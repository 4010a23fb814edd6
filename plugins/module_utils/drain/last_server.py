# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps drains from taking the last working server of a service. Pure. Shared with the agent.

A command is refused. A drain that arrives from elsewhere cannot be, so it is unconfirmed until this director has seen
another server work. Meanwhile it spares a server that is the last. A confirmed drain holds whatever fails later: a
server under maintenance may pass its checks, and must get no clients all the same.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from typing import NamedTuple

from .ledger import DRAIN, Key, Ledger


class Candidate(NamedTuple):
    """One server of one service."""

    key: Key
    is_up: bool = True
    """Its checks count as passed, and it has a weight."""
    is_proven: bool = True
    """It is up by its last results, not by presumption or for the time of its retries."""
    is_held: bool = False
    """It fails, and `floor` keeps it in the table."""
    is_idle: bool = False
    """It is a backup server while the primary ones serve, or the reverse."""
    is_retrying: bool = False
    """It is up only until its retries end."""
    is_unchecked: bool = False
    """Its first check after a start is still to come. That delays a new drain of another server, but ends none."""


class Pool(NamedTuple):
    """The servers of one service."""

    name: str
    servers: Sequence[Candidate]
    pins_clients: bool = False
    """Its scheduler, dh, gives the clients of a drained server no other one."""


def is_covered(key: Key, drains: Collection[Key]) -> bool:
    """Return whether one of these drains includes the key."""
    return key in drains or key.whole in drains


def find_refusal(pools: Iterable[Pool], drained: Collection[Key], new: Key, floor: int) -> str:
    """Return why a drain would leave too few servers, or ''. drained: the servers that drains keep out now."""
    shortfalls = []
    doubtful: list[Key] = []
    lowest = floor
    for pool in pools:
        serving = [each for each in pool.servers if each.key not in drained and not each.is_idle]
        working = _select_working(serving, needs_check=True)
        remaining = sum(not is_covered(key, [new]) for key in working)
        if remaining == len(working):
            continue
        if pool.pins_clients and floor:
            text = "the scheduler dh does not send the clients of this server to another one: they would be refused"
            return f"{pool.name}: {text}; {advise_floor(0)}"
        if remaining < floor:
            lowest = min(lowest, remaining)
            shortfalls.append(f"{pool.name} would keep {remaining} of its servers")
            others = [each.key for each in serving if each.is_up and not is_covered(each.key, [new])]
            if len(others) >= floor:
                doubtful += [key for key in others if key not in working]
    if not shortfalls:
        return ""
    remedy = advise_floor(lowest)
    if doubtful:
        remedy = f"try again when {doubtful[0].server} has passed its next check; {remedy}"
    return f"{'; '.join(dict.fromkeys(shortfalls))}: fewer than the floor of {floor}; {remedy}"


def advise_floor(floor: int) -> str:
    """Say how to drain a server although only `floor` others remain."""
    return f"to drain it anyway, use --floor {floor}, or in the playbook -e drain_floor={floor}"


def leaves_none(pools: Iterable[Pool], drained: Collection[Key], new: Key) -> bool:
    """Return whether a service of this server has no other one that is up."""
    for pool in pools:
        others = [each for each in pool.servers if not is_covered(each.key, [new])]
        if len(others) < len(pool.servers) and not any(each.is_up and each.key not in drained for each in others):
            return True
    return False


def list_unconfirmed(before: Ledger, after: Ledger, unconfirmed: Collection[Key]) -> frozenset[Key]:
    """Return the unconfirmed drains after a change of the ledger."""
    old = before.settings
    drains = {key for key in after.settings if key.kind == DRAIN}
    forced = {key for key in drains if after.records[key].is_forced}
    keys = {key for key in drains if not is_covered(key, old) or key.whole in unconfirmed}
    keys.update(key for key in unconfirmed if is_covered(key, drains))
    return frozenset(key for key in keys if not is_covered(key, forced))


def judge_unconfirmed(
    pools: Sequence[Pool], drained: Collection[Key], unconfirmed: Collection[Key], were_spared: Collection[Key]
) -> tuple[frozenset[Key], frozenset[Key]]:
    """Return the servers whose drains stay unconfirmed, and those of them that have to be spared.

    A spared server stays until another has passed its checks: after a start, dead servers count as up for a while.
    """
    places: dict[Key, list[Pool]] = {}
    for pool in pools:
        for server in pool.servers:
            if is_covered(server.key, unconfirmed):
                places.setdefault(server.key, []).append(pool)
    out, remaining, spared = set(drained) - places.keys(), set(), set()
    for key in sorted(places):
        for pool in places[key]:
            if any(each.is_proven and each.key != key and each.key not in out for each in pool.servers):
                continue
            remaining.add(key)
            working = _select_working([each for each in pool.servers if each.key not in out])
            if working == [key] or (key in working and key in were_spared):
                spared.add(key)
        if key not in spared:
            out.add(key)
    return frozenset(remaining), frozenset(spared)


def _select_working(servers: Sequence[Candidate], *, needs_check: bool = False) -> list[Key]:
    """Failing servers count only if there is no better one: then the check may be what is broken."""
    up = [each for each in servers if each.is_up]
    passing = [each for each in up if not each.is_retrying]
    if needs_check:
        passing = [each for each in passing if not each.is_unchecked]
    return [each.key for each in passing or up] or [each.key for each in servers if each.is_held]
