# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out which director was master of each virtual router at which time; pure.

Virtual routers are identified by their addresses, because their names can differ between the hosts.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from ...module_utils.incident.changes_io import Router
    from .events import Event, Log


class Member(NamedTuple):
    """A virtual router in the file of one host. down_interval: the time in seconds without an advert before it takes
    over."""

    router: str
    instance: str
    addresses: tuple[str, ...] = ()
    interface: str = ""
    priority: int | None = None
    preempt: bool = True
    down_interval: float | None = None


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

    def __init__(self, reported: Mapping[str, Iterable[Router]]) -> None:
        self._members: dict[tuple[str, str], Member] = {}
        self._names: dict[str, str] = {}
        self._by_address: dict[str, str] = {}
        for host, rows in reported.items():
            for row in rows:
                addresses = tuple(row["addresses"])
                router_name = self.having(addresses)
                router = router_name or (addresses[0] if addresses else row["instance"])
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
        return Member(router, instance, down_interval=next((one.down_interval for one in others), None))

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
    starts = [one for one in log.events if one.kind == "start"]
    for one in log.before:
        earlier_move = move(one, routers)
        if earlier_move.after == "MASTER":
            held[earlier_move.router] = None
        else:
            held.pop(earlier_move.router, None)
    seen: set[str] = set(held)
    for one in log.events:
        if one in starts:
            last = one.fields["last"]
            result += [
                Span(router, one.host, begin, last if last is not None else one.at) for router, begin in held.items()
            ]
            held.clear()
        if one.kind != "vrrp-state":
            continue
        change = move(one, routers)
        if change.before == "MASTER" and change.router not in seen:
            held.setdefault(change.router, None)
        seen.add(change.router)
        if change.after == "MASTER":
            held.setdefault(change.router, one.at)
        elif change.router in held:
            result.append(Span(change.router, one.host, held.pop(change.router), one.at))
    host = next((one.host for one in (*log.events, *log.before)), "")
    return [*result, *(Span(router, host, begin, None) for router, begin in held.items())]


def extend_span(span: Span, start: float, moves: Iterable[Move], spans: Iterable[Span], routers: Routers) -> Span:
    """The span of a host that went down without a shutdown, until when the others prove that it was master.

    span: it ends with the host's journal, which may be long before: a master with nothing to report writes nothing.
    start: when the host started again; moves: the others', in order; spans: all hosts' spans of this router.
    """
    alive = silent = span.end or 0.0
    taken_over = False
    for one in moves:
        if one.router != span.router or one.host == span.host or not alive < one.at < start:
            continue
        if one.after == "MASTER" and one.reason in ("down timer expired", "") and not taken_over:
            member = routers.of(span.router).get(one.host)
            silent, taken_over = one.at - ((member and member.down_interval) or 0.0), True
        elif one.before == "MASTER" and one.reason.startswith("advert with"):
            others = [each for each in spans if each.host not in (span.host, one.host) and each.covers(one.at)]
            if not others:
                alive, taken_over = one.at, False
    return span._replace(end=max(alive, silent) if taken_over else alive)


class Anomaly(NamedTuple):
    """A time without exactly one master. hosts: the masters at that time, empty if there was none."""

    router: str
    hosts: tuple[str, ...]
    begin: float
    end: float


def known_since(host: str, log: Log, routers: Routers) -> dict[str, float]:
    """The time since which the state of each router on a host is known. The first line also contains the state before
    it."""
    lost = max((one.at for one in log.events if one.kind == "start" and one.fields["last"] is None), default=-math.inf)
    since = dict.fromkeys(routers.on(host), math.inf)
    since.update({move(one, routers).router: lost for one in log.before})
    for one in log.events:
        if one.kind == "vrrp-state":
            change = move(one, routers)
            if since.get(change.router, math.inf) == math.inf:
                since[change.router] = lost if change.before else one.at
    return since


def find_anomalies(
    all_spans: Sequence[Span], begin: float, end: float, min_seconds: float, since: Mapping[str, float]
) -> list[Anomaly]:
    """The times in which a router had no master or several ones for longer than `min_seconds` seconds.

    all_spans: also those without a host, in which a router needed no master.
    since: the time since which the states of a router are known on all its directors. Only then is it certain that
    there was no master.
    """
    rows: list[Anomaly] = []
    by_router: dict[str, list[Span]] = {}
    for one in all_spans:
        by_router.setdefault(one.router, []).append(one)
    for router, router_spans in by_router.items():
        changes: list[tuple[float, int, str]] = []
        for one in router_spans:
            changes.append((begin if one.begin is None else max(begin, one.begin), 1, one.host))
            changes.append((end if one.end is None else min(end, one.end), -1, one.host))
        holders: list[str] = []
        last = begin
        for at, sign, host in [*sorted(changes, key=lambda each: (each[0], -each[1])), (end, 0, "")]:
            first = last if holders else max(last, since.get(router, math.inf))
            masters = tuple(sorted(filter(None, holders)))
            if at - first > min_seconds and (not holders or len(masters) > 1):
                rows.append(Anomaly(router, masters, first, at))
            last = max(at, last)
            if sign > 0:
                holders.append(host)
            elif sign < 0 and host in holders:
                holders.remove(host)
    return sorted(rows, key=lambda row: row.begin)
