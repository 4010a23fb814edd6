# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides when a server from DNS joins its pool, drains and goes. Pure; times are seconds since the epoch.

    listed, not proven -- first passed check --> listed, proven
    listed -- its hold time ends --> removed, still serving -- others can serve --> draining
    draining -- idle, dead or timeout --> gone
    removed, still serving -- DNS lists it again --> listed, as before
    draining -- DNS lists it again --> listed, not proven; it keeps its connections meanwhile

A draining server is no part of the pool: it counts for no quorum, floor or threshold. It stays in the kernel's table
with weight 0, and is still checked, or the UDP flows of a dead one would stay with it.
"""

from __future__ import annotations

import math
from collections.abc import Container, Iterable, Mapping
from ipaddress import ip_address
from typing import Any, NamedTuple

from .records import Listing, Selection, Source

JOIN_WAIT = 5.0
"""Seconds for which removed servers wait for the first checks of new ones, although others could serve."""
MAX_WEIGHT = MAX_PORT = 0xFFFF


class Member(NamedTuple):
    """A server that DNS lists or has listed.

    proven: it has passed its checks once, so it starts like a server of the file.
    removed: when DNS dropped it; None while it is listed.
    draining: since when it stays in the table for its connections, whatever its pool says.
    """

    server: Listing
    proven: bool = False
    removed: float | None = None
    draining: float | None = None

    @property
    def is_in_pool(self) -> bool:
        """Whether it can get new clients."""
        return self.removed is None or self.draining is None


Members = tuple[Member, ...]
"""In the order of their addresses and ports."""


class MemberState(NamedTuple):
    """What the checker knows of one member.

    up: its checks pass. has_result: they have run. in_table: its pool wants it in the kernel's table. serves: it gets
    new clients. share: its part of the quorum's sum. connections: with persistence templates; None if unknown.
    """

    up: bool = False
    has_result: bool = False
    in_table: bool = False
    serves: bool = False
    share: int = 0
    connections: int | None = None
    is_dead: bool = False
    """It drains, and by its checks its clients are better off without it."""


class Observation(NamedTuple):
    """One pool at one time.

    static_serve: a server of the file is up and gets new clients.
    spare_weight: what the pool can lose without losing its quorum; None if it has none to lose.
    """

    member_states: Mapping[Listing, MemberState]
    static_serve: bool = False
    spare_weight: int | None = None


def follow_selection(
    source: Source, members: Members, selection: Selection, now: float, serving: Container[Listing] = ()
) -> tuple[Members, str]:
    """Return the members after a response, and why it is incomplete or not used. Only `advance` begins a drain.

    serving: of the listed members that are draining, those that get new clients all the same.
    """
    if not selection.servers:
        return members, selection.error
    listed = {_identify(source, server): server for server in selection.servers}
    result = []
    for member in members:
        server = listed.pop(_identify(source, member.server), None)
        if server is not None:
            result.append(_list_again(member, server, now))
        elif member.removed is not None or member.server.name in selection.unknown_targets:
            result.append(member)
        else:
            result.append(member._replace(removed=now, draining=None if member.server in serving else member.draining))
    result += map(Member, listed.values())
    count = sum(member.removed is None for member in result)
    if count > source.max_servers:
        return members, f"{count} servers are more than max_servers {source.max_servers}"
    return sort_members(result), selection.error


def add_held(source: Source, members: Members, selection: Selection, held: Container[tuple[str, int]]) -> Selection:
    """Return the selection with the held servers. A response that lacks all primary ones promotes no backup server."""
    known = {_identify(source, member.server): member.server for member in members if member.removed is None}
    kept = [server for identity, server in known.items() if identity in held]
    best = {_identify(source, server) for server in selection.servers if not server.backup}
    were_backups = {known[identity].backup for identity in best & known.keys()} == {True}
    servers = selection.servers
    if were_backups and not all(server.backup for server in kept):
        servers = tuple(server._replace(backup=True) for server in servers)
    return selection._replace(servers=(*servers, *kept))


def shift_times(member: Member, seconds: float) -> Member:
    """Return the member after a step of the clock."""
    removed, draining = (None if moment is None else moment + seconds for moment in (member.removed, member.draining))
    return member._replace(removed=removed, draining=draining)


def _list_again(member: Member, server: Listing, now: float) -> Member:
    if not member.is_in_pool:
        return Member(server, draining=member.draining)
    if server.backup is not member.server.backup:  # its new pool may be the idle one
        return Member(server, member.proven, draining=now)
    return member._replace(server=server, removed=None)


def advance(source: Source, members: Members, seen: Observation, now: float) -> Members:
    """Return the members after what has been observed."""
    needed = _list_needed(members, seen, now)
    result = []
    for member in members:
        state = seen.member_states[member.server]
        if member.removed is None:
            result.append(_advance_listed(source, member, state, now))
        elif member.draining is not None:
            if not state.is_dead and not _has_drained(source, member.draining, state, now):
                result.append(member)
        elif member in needed:
            result.append(member)
        elif state.in_table:
            result.append(member._replace(draining=now))
    return _limit_removed(source, result)


def _advance_listed(source: Source, member: Member, state: MemberState, now: float) -> Member:
    draining = member.draining
    if draining is not None:
        if state.serves:
            is_over = not member.server.backup  # a backup server may have to give way at any time
        else:
            is_over = state.is_dead or (member.proven and not state.up) or _has_drained(source, draining, state, now)
        if is_over:
            draining = None
    return member._replace(proven=member.proven or state.up, draining=draining)


def _has_drained(source: Source, since: float, state: MemberState, now: float) -> bool:
    return state.connections == 0 or abs(now - since) >= source.drain_timeout  # the clock can be set back


def _list_needed(members: Members, seen: Observation, now: float) -> set[Member]:
    """Return the removed servers that have to go on serving, because the others cannot do without them yet."""
    member_states = [seen.member_states[member.server] for member in members if member.proven and member.is_in_pool]
    if any(not state.up and not state.has_result for state in member_states):
        return set(members)  # after a start with alpha it is not known yet who can serve
    removed = set()
    others_serve, is_awaited = seen.static_serve, False
    for member in members:
        state = seen.member_states[member.server]
        if member.removed is None:
            others_serve |= state.serves and state.up
            is_awaited |= not member.proven and not state.has_result
        elif member.draining is None and state.serves:
            removed.add(member)
    lost_weight = sum(seen.member_states[member.server].share for member in removed)
    if not others_serve or (seen.spare_weight is not None and lost_weight > seen.spare_weight):
        return removed
    return {member for member in removed if is_awaited and abs(now - (member.removed or 0.0)) < JOIN_WAIT}


def _limit_removed(source: Source, members: list[Member]) -> Members:
    """Keep at most max_servers removed servers: first those that serve, then the latest."""
    removed = [member for member in members if member.removed is not None]
    removed.sort(key=lambda member: (member.is_in_pool, member.removed or 0.0), reverse=True)
    excess = set(removed[source.max_servers :])
    return tuple(member for member in members if member not in excess)


def reconfigure(source: Source, members: Iterable[Member], now: float) -> Members:
    """Return the members under new settings. They stay until the next response, unless their address is refused."""
    result: dict[tuple[str, int], Member] = {}
    for member in members:
        server = member.server
        if ip_address(server.address).version != source.query.version:
            continue
        if not source.is_nat and (source.required_port or source.query.type != "SRV"):
            server = server._replace(port=source.required_port or source.port)
        if member.is_in_pool and source.explain_refusal(server.address):
            result.setdefault(_identify(source, server), Member(server, member.proven, now, now))
        else:
            result.setdefault(_identify(source, server), member._replace(server=server))
    return sort_members(result.values())


def sort_members(members: Iterable[Member]) -> Members:
    """Return the members in the order that every director uses."""
    return tuple(sorted(members, key=lambda member: (ip_address(member.server.address).packed, member.server.port)))


def _identify(source: Source, server: Listing) -> tuple[str, int]:
    return source.identify(server.address, server.port)


def dump_member(member: Member) -> dict[str, object]:
    """Return the JSON value that `parse_member` reads."""
    return {**member.server._asdict(), "proven": member.proven, "removed": member.removed, "draining": member.draining}


def parse_member(row: Any) -> Member:
    """Read a member from its JSON value. Raises ValueError, TypeError, LookupError or OverflowError."""
    port, weight = int(row["port"]), None if row["weight"] is None else int(row["weight"])
    if not 0 <= port <= MAX_PORT or not 0 <= (weight or 0) <= MAX_WEIGHT:
        raise ValueError(f"the port {port} or the weight {weight} is out of range")
    server = Listing(str(ip_address(str(row["address"]))), port, weight, bool(row["backup"]), str(row["name"]))
    return Member(server, bool(row["proven"]), _parse_time(row["removed"]), _parse_time(row["draining"]))


def _parse_time(value: Any) -> float | None:
    if value is None:
        return None
    if not math.isfinite(value):
        raise ValueError(f"{value} is not a valid time")
    return float(value)
