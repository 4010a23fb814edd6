# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the times in which no director had a virtual router in its file, so that it needed no master; pure.

A router comes or goes by a reload, which reloads.py marks, or by an edit while the engine is stopped. An engine logs a
state for each of its routers when it starts, and the agent also when it stops, so a restart shows such an edit.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING

from . import holders
from .holders import Move, Span
from .reloads import ADDED, ADDITIONS, ENGINE_START, RELOAD_TIME, REMOVED, ROUTER_TIME

if TYPE_CHECKING:
    from .addresses import AddressHistory
    from .events import Event, Log

FIRST_ELECTION = 10.0
"""The time in seconds that a new virtual router may take to get its first master."""


def find_absences(logs: Mapping[str, Log], history: AddressHistory) -> list[Span]:
    """Return the times in which the logs prove that no director had a router, as spans without a host."""
    routers = history.routers
    first_logged: dict[str, float] = {}
    for log in logs.values():
        for move in _list_moves(log.events, history):
            first_logged[move.router] = min(move.at, first_logged.get(move.router, math.inf))
    moves = [move for host, log in logs.items() for move in _list_moves_with_edits(host, log, history, first_logged)]
    moves.sort(key=lambda move: move.at)
    earlier_moves = [holders.move(event, routers) for log in logs.values() for event in log.before]
    absences: list[Span] = []
    for router in dict.fromkeys(move.router for move in moves if move.reason.endswith((*ADDITIONS, REMOVED))):
        earlier_hosts = {move.host for move in earlier_moves if move.router == router}
        absences += _follow_router(router, moves, earlier_hosts, present_hosts=routers.of(router))
    return absences


def _follow_router(
    router: str, all_moves: Sequence[Move], earlier_hosts: Collection[str], present_hosts: Collection[str]
) -> Iterator[Span]:
    """Yield the absences of one router.

    earlier_hosts: those that logged it before the requested time. present_hosts: those whose files have it now.
    """
    moves = [move for move in all_moves if move.router == router]
    # A director whose engine is down logs no removal. If its file lacks the router now, its last line counts as one.
    kept_until = {move.host: move.at for move in moves} | dict.fromkeys(present_hosts, math.inf)
    first_moves = {move.host: move for move in reversed(moves)}
    hosts = {host for host in kept_until if _had_router(first_moves.get(host), host in earlier_hosts)}
    is_new = not hosts and moves[0].reason.endswith(ADDITIONS)
    absent_since = -math.inf if is_new else None
    for move in moves:
        if move.reason == REMOVED:
            hosts = {host for host in hosts if host != move.host and kept_until[host] > move.at}
            if not hosts and absent_since is None:
                absent_since = move.at
        else:
            hosts.add(move.host)
            if absent_since is not None:
                yield Span(router, "", absent_since, _find_due_time(move, all_moves))
                absent_since = None
    if absent_since is not None:
        yield Span(router, "", absent_since, None)


def _had_router(first: Move | None, has_earlier_lines: bool) -> bool:
    """Return whether a host had a router when the requested time began. first: its first move in that time."""
    if first is None:
        return has_earlier_lines
    return not first.reason.endswith(ADDITIONS) and (has_earlier_lines or first.before != "INIT")


def _find_due_time(start: Move, moves: Sequence[Move]) -> float:
    """Return since when a new router should have had a master: its election if that was prompt, else its start."""
    may_replace_another = any(move.reason == REMOVED and 0 <= start.at - move.at <= RELOAD_TIME for move in moves)
    if may_replace_another:
        return start.at
    later = [move for move in moves if move.router == start.router and move.at >= start.at]
    elected_at = next((move.at for move in later if move.after == "MASTER"), math.inf)
    # The backups get the router first, and in a sync group they wait until the play has reached the master.
    additions = [move for move in later if move.reason in ADDITIONS] if start.after == "BACKUP" else [start]
    is_prompt = any(0 <= elected_at - addition.at <= FIRST_ELECTION for addition in additions)
    return elected_at if is_prompt else start.at


def _list_moves_with_edits(
    host: str, log: Log, history: AddressHistory, first_logged: Mapping[str, float]
) -> list[Move]:
    """Return the moves of a host, in which the routers that a restart has added or removed look as after a reload.

    first_logged: by router, the time of its first move on any host.
    """
    moves: list[Move] = []
    last_moves = {move.router: move for move in _list_moves(log.before, history)}
    # Without a clean stop, a router that seems new may only have logged nothing for a long time.
    has_stopped_cleanly = bool(log.before) and _is_agent_stop(log.before[-1])
    first_run, *later_runs = _split_at_starts(log.events)
    for run in (first_run, *later_runs):
        run_moves = _list_moves(run, history)
        if run is not first_run:
            old = _select_last_run(last_moves)
            started = _select_started(run_moves)
            added = [move for router, move in started.items() if router not in old] if has_stopped_cleanly else []
            gone = [move for router, move in old.items() if router not in started]
            if not run_moves:  # the start may have failed, so only the present file can tell
                gone = [move for move in gone if move.router not in history.routers.on(host)]
            removals = [_make_removal(move, added, history, first_logged) for move in gone]
            run_moves = [*removals, *(move._replace(reason=ADDED) if move in added else move for move in run_moves)]
        moves += run_moves
        last_moves.update((move.router, move) for move in run_moves)
        has_stopped_cleanly = any(map(_is_agent_stop, run)) or (has_stopped_cleanly and not run_moves)
    return moves


def _list_moves(events: Sequence[Event], history: AddressHistory) -> list[Move]:
    return [holders.move(event, history.routers) for event in events if event.kind == "vrrp-state"]


def _split_at_starts(events: Sequence[Event]) -> list[list[Event]]:
    """Return the events before the first start of an engine, and then those of each of its runs."""
    runs: list[list[Event]] = [[]]
    for event in events:
        if ENGINE_START.match(event.text):
            runs.append([])
        runs[-1].append(event)
    return runs


def _is_agent_stop(event: Event) -> bool:
    """Return whether an event belongs to a clean stop of the agent, which logs the end of each router."""
    is_stop = event.kind == "stopped" or event.fields.get("reason") == "shutdown"
    return is_stop and event.fields.get("engine") != "keepalived"


def _select_last_run(last_moves: Mapping[str, Move]) -> dict[str, Move]:
    """Return the last move of each router that the engine still had when it ended."""
    ended_at = max((move.at for move in last_moves.values()), default=0.0)

    def had_left(move: Move) -> bool:
        return move.reason == REMOVED or (move.reason == "shutdown" and ended_at - move.at > ROUTER_TIME)

    return {router: move for router, move in last_moves.items() if not had_left(move)}


def _select_started(moves: Sequence[Move]) -> dict[str, Move]:
    """Return the first move of each router with which a run began. Reloads have added the others."""
    first_moves = {move.router: move for move in reversed(moves)}
    return {router: move for router, move in first_moves.items() if not move.reason.endswith(ADDED)}


def _make_removal(
    last: Move, added: Sequence[Move], history: AddressHistory, first_logged: Mapping[str, float]
) -> Move:
    """Return the removal of a router that a restart has left out. last: its last move. added: the new routers.

    The time of the edit is not logged, so the router counts as removed when it stopped. If a new router may have its
    VIPs, as after a renaming, they have lacked a master until a host first logged that router.
    """
    vips = set(history.find(last.host, last.router, last.at).addresses)
    for start in added:
        if not vips or vips.intersection(history.find(start.host, start.router, start.at).addresses):
            return last._replace(at=max(last.at, first_logged[start.router]), reason=REMOVED)
    return last._replace(reason=REMOVED)
