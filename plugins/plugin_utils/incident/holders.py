# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out which director was master of each virtual router at which time; pure.

Virtual routers are identified by their addresses, because their names can differ between the hosts.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

if TYPE_CHECKING:
    from .events import Event, Log


class Member(NamedTuple):
    """A virtual router in the file of one host. patience: the time in seconds without an advert before it takes
    over."""

    router: str
    instance: str
    addresses: tuple[str, ...] = ()
    interface: str = ""
    priority: int | None = None
    preempt: bool = True
    patience: float | None = None


class Move(NamedTuple):
    """A change of state of a virtual router on a host."""

    at: float
    host: str
    router: str
    before: str
    after: str
    reason: str


class Span(NamedTuple):
    """A time in which a host was master of a router. begin and end are None if they are outside the log."""

    router: str
    host: str
    begin: float | None
    end: float | None

    def covers(self, at: float) -> bool:
        """Whether the host was master at that time."""
        return (self.begin is None or self.begin <= at) and (self.end is None or at < self.end)

    def within(self, begin: float, end: float) -> bool:
        """Whether it was master at any time between these."""
        return (self.begin is None or self.begin < end) and (self.end is None or self.end > begin)


class Routers:
    """The virtual routers in the files of all hosts."""

    def __init__(self, reported: Mapping[str, Iterable[Mapping[str, Any]]]) -> None:
        self._members: dict[tuple[str, str], Member] = {}
        self._names: dict[str, str] = {}
        self._by_address: dict[str, str] = {}
        for host, rows in reported.items():
            for row in rows:
                addresses = tuple(row["addresses"])
                known = self.having(addresses)
                router = known or (addresses[0] if addresses else row["instance"])
                self._by_address.update(dict.fromkeys(addresses, router))
                self._names.setdefault(row["instance"], router)
                self._members[host, row["instance"]] = Member(
                    router,
                    row["instance"],
                    addresses,
                    row["interface"] or "",
                    row["priority"],
                    row["preempt"],
                    row["patience"],
                )

    def member(self, host: str, instance: str) -> Member:
        """The router with this instance name on a host. If it is no longer in the host's file, that of another host is
        used."""
        entry = self._members.get((host, instance))
        if entry:
            return entry
        router = self._names.get(instance, instance)
        others = self.of(router).values()
        return Member(router, instance, patience=next((one.patience for one in others), None))

    def of(self, router: str) -> dict[str, Member]:
        """The members of a router, by host."""
        return {host: one for (host, _name), one in self._members.items() if one.router == router}

    def having(self, addresses: Iterable[str]) -> str:
        """The router with one of these virtual addresses, '' if there is none."""
        return next((self._by_address[one] for one in addresses if one in self._by_address), "")

    def on(self, host: str) -> list[str]:
        """The routers in the file of a host."""
        return [one.router for (name, _instance), one in self._members.items() if name == host]

    def addresses(self, router: str) -> tuple[str, ...]:
        """The virtual addresses of a router, if they are known."""
        return next((one.addresses for one in self._members.values() if one.router == router and one.addresses), ())


def move(one: Event, routers: Routers) -> Move:
    """The change of state in an event of the kind vrrp-state."""
    fields = one.fields
    router = routers.member(one.host, fields.get("vrrp_instance", "")).router
    return Move(one.at, one.host, router, fields.get("from", ""), fields.get("to", ""), fields.get("reason", ""))


def spans(log: Log, routers: Routers) -> list[Span]:
    """The times in which one host was master of each router, in order. They end when the host goes down."""
    held: dict[str, float | None] = {}
    result: list[Span] = []
    starts = [one for one in log.happened if one.kind == "start"]
    for one in log.before:
        known = move(one, routers)
        if known.after == "MASTER":
            held[known.router] = None
        else:
            held.pop(known.router, None)
    seen: set[str] = set(held)
    for one in log.happened:
        if one in starts:
            last = one.fields["last"]
            result += [
                Span(router, one.host, begin, last if last is not None else one.at) for router, begin in held.items()
            ]
            held.clear()
        if one.kind != "vrrp-state":
            continue
        moved = move(one, routers)
        if moved.before == "MASTER" and moved.router not in seen:
            held.setdefault(moved.router, None)
        seen.add(moved.router)
        if moved.after == "MASTER":
            held.setdefault(moved.router, one.at)
        elif moved.router in held:
            result.append(Span(moved.router, one.host, held.pop(moved.router), one.at))
    host = next((one.host for one in (*log.happened, *log.before)), "")
    return [*result, *(Span(router, host, begin, None) for router, begin in held.items())]


def lived(span: Span, start: float, moves: Iterable[Move], spans: Iterable[Span], routers: Routers) -> Span:
    """The span of a host that went down without a shutdown, until when the others prove that it was master.

    span: it ends with the host's journal, which may be long before: a master with nothing to report writes nothing.
    start: when the host started again; moves: the others', in order; spans: all hosts' spans of this router.
    """
    alive = silent = span.end or 0.0
    taken = False
    for one in moves:
        if one.router != span.router or one.host == span.host or not alive < one.at < start:
            continue
        if one.after == "MASTER" and one.reason in ("down timer expired", "") and not taken:
            member = routers.of(span.router).get(one.host)
            silent, taken = one.at - ((member and member.patience) or 0.0), True
        elif one.before == "MASTER" and one.reason.startswith("advert with"):
            others = [each for each in spans if each.host not in (span.host, one.host) and each.covers(one.at)]
            if not others:
                alive, taken = one.at, False
    return span._replace(end=max(alive, silent) if taken else alive)


class Together(NamedTuple):
    """A time without exactly one master. hosts: the masters at that time, empty if there was none."""

    router: str
    hosts: tuple[str, ...]
    begin: float
    end: float


def known(host: str, log: Log, routers: Routers) -> dict[str, float]:
    """The time since which the state of each router on a host is known. The first line also contains the state before
    it."""
    lost = max(
        (one.at for one in log.happened if one.kind == "start" and one.fields["last"] is None), default=-math.inf
    )
    since = dict.fromkeys(routers.on(host), math.inf)
    since.update({move(one, routers).router: lost for one in log.before})
    for one in log.happened:
        if one.kind == "vrrp-state":
            moved = move(one, routers)
            if since.get(moved.router, math.inf) == math.inf:
                since[moved.router] = lost if moved.before else one.at
    return since


def odd(
    all_spans: Sequence[Span], begin: float, end: float, least: float, since: Mapping[str, float]
) -> list[Together]:
    """The times in which a router had no master or several ones for longer than `least` seconds.

    since: the time since which the states of a router are known on all its directors. Only then is it certain that
    there was no master.
    """
    rows: list[Together] = []
    by_router: dict[str, list[Span]] = {}
    for one in all_spans:
        by_router.setdefault(one.router, []).append(one)
    for router, mine in by_router.items():
        changes: list[tuple[float, int, str]] = []
        for one in mine:
            changes.append((begin if one.begin is None else max(begin, one.begin), 1, one.host))
            changes.append((end if one.end is None else min(end, one.end), -1, one.host))
        holders: list[str] = []
        last = begin
        for at, sign, host in [*sorted(changes, key=lambda each: (each[0], -each[1])), (end, 0, "")]:
            first = last if holders else max(last, since.get(router, math.inf))
            if at - first > least and len(holders) != 1:
                rows.append(Together(router, tuple(sorted(holders)), first, at))
            last = max(at, last)
            if sign > 0:
                holders.append(host)
            elif sign < 0 and host in holders:
                holders.remove(host)
    return sorted(rows, key=lambda row: row.begin)
