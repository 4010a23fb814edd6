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
        return Member(router, instance, down_interval=next((other.down_interval for other in others), None))

    def of(self, router: str) -> dict[str, Member]:
        """The members of a router, by host."""
        return {host: member for (host, _name), member in self._members.items() if member.router == router}

    def having(self, addresses: Iterable[str]) -> str:
        """The router with one of these virtual addresses, '' if there is none."""
        return next((self._by_address[address] for address in addresses if address in self._by_address), "")

    def on(self, host: str) -> list[str]:
        """The routers in the file of a host."""
        return [member.router for (name, _instance), member in self._members.items() if name == host]

    def addresses(self, router: str) -> tuple[str, ...]:
        """The virtual addresses of a router, if they are known."""
        return next(
            (member.addresses for member in self._members.values() if member.router == router and member.addresses), ()
        )


def move(event: Event, routers: Routers) -> Move:
    """The change of state in an event of the kind vrrp-state."""
    fields = event.fields
    router = routers.member(event.host, fields.get("vrrp_instance", "")).router
    return Move(event.at, event.host, router, fields.get("from", ""), fields.get("to", ""), fields.get("reason", ""))


def spans(log: Log, routers: Routers) -> list[Span]:
    """The times in which one host was master of each router, in order. They end when the host goes down."""
    master_since: dict[str, float | None] = {}
    result: list[Span] = []
    for event in log.before:
        earlier_move = move(event, routers)
        if earlier_move.after == "MASTER":
            master_since[earlier_move.router] = None
        else:
            master_since.pop(earlier_move.router, None)
    logged_routers: set[str] = set(master_since)
    for event in log.events:
        if event.kind == "start":
            last = event.fields["last"]
            result += [
                Span(router, event.host, begin, last if last is not None else event.at)
                for router, begin in master_since.items()
            ]
            master_since.clear()
        if event.kind != "vrrp-state":
            continue
        change = move(event, routers)
        if change.before == "MASTER" and change.router not in logged_routers:
            master_since.setdefault(change.router, None)
        logged_routers.add(change.router)
        if change.after == "MASTER":
            master_since.setdefault(change.router, event.at)
        elif change.router in master_since:
            result.append(Span(change.router, event.host, master_since.pop(change.router), event.at))
    host = next((event.host for event in (*log.events, *log.before)), "")
    return [*result, *(Span(router, host, begin, None) for router, begin in master_since.items())]


def extend_span(span: Span, start: float, moves: Iterable[Move], spans: Iterable[Span], routers: Routers) -> Span:
    """The span of a host that went down without a shutdown, until when the others prove that it was master.

    span: it ends with the host's journal, which may be long before: a master with nothing to report writes nothing.
    start: when the host started again; moves: the others', in order; spans: all hosts' spans of this router.
    """
    alive = silent = span.end or 0.0
    taken_over = False
    for change in moves:
        if change.router != span.router or change.host == span.host or not alive < change.at < start:
            continue
        if change.after == "MASTER" and change.reason in ("down timer expired", "") and not taken_over:
            member = routers.of(span.router).get(change.host)
            silent, taken_over = change.at - ((member and member.down_interval) or 0.0), True
        elif change.before == "MASTER" and change.reason.startswith("advert with"):
            others = [
                other for other in spans if other.host not in (span.host, change.host) and other.covers(change.at)
            ]
            if not others:
                alive, taken_over = change.at, False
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
    journal_begin = max(
        (event.at for event in log.events if event.kind == "start" and event.fields["last"] is None), default=-math.inf
    )
    since = dict.fromkeys(routers.on(host), math.inf)
    since.update({move(event, routers).router: journal_begin for event in log.before})
    for event in log.events:
        if event.kind == "vrrp-state":
            change = move(event, routers)
            if since.get(change.router, math.inf) == math.inf:
                since[change.router] = journal_begin if change.before else event.at
    return since


class _Edge(NamedTuple):
    """The beginning or the end of a span."""

    at: float
    host: str
    is_end: bool


def find_anomalies(
    all_spans: Sequence[Span], begin: float, end: float, min_seconds: float, since: Mapping[str, float]
) -> list[Anomaly]:
    """Return the times in which a router had no master or several ones for longer than `min_seconds` seconds.

    all_spans: also those without a host, in which a router needed no master.
    since: the time since which the states of a router are known on all its directors. Only then is it certain that
    there was no master.
    """
    edges: dict[str, list[_Edge]] = {}
    for span in all_spans:
        edges.setdefault(span.router, []).extend(
            (
                _Edge(begin if span.begin is None else max(begin, span.begin), span.host, is_end=False),
                _Edge(end if span.end is None else min(end, span.end), span.host, is_end=True),
            )
        )
    anomalies: list[Anomaly] = []
    for router, router_edges in edges.items():
        router_edges.sort(key=lambda edge: (edge.at, edge.is_end))
        open_hosts: list[str] = []
        previous_at = begin
        for at, host, is_end in (*router_edges, _Edge(end, "", is_end=True)):
            masters = tuple(sorted(filter(None, open_hosts)))
            is_wrong = not open_hosts or len(masters) > 1
            wrong_since = previous_at if open_hosts else max(previous_at, since.get(router, math.inf))
            if is_wrong and at - wrong_since > min_seconds:
                anomalies.append(Anomaly(router, masters, wrong_since, at))
            previous_at = max(at, previous_at)
            if not is_end:
                open_hosts.append(host)
            elif host in open_hosts:
                open_hosts.remove(host)
    return sorted(anomalies, key=lambda anomaly: anomaly.begin)
