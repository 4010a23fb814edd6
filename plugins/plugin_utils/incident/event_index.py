# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Indexes the events of all hosts by time and subject, so that causes are found quickly; pure."""

from __future__ import annotations

import bisect
from collections.abc import Collection, Mapping, Sequence
from typing import TYPE_CHECKING

from . import holders

if TYPE_CHECKING:
    from .addresses import AddressHistory
    from .capture_events import Capture
    from .clocks import Clock
    from .events import Event, Log

_SUBJECTS: Mapping[str, tuple[str, ...]] = {
    "check": ("virtual_server", "real_server"),
    "advert-refused": ("vrrp_instance",),
    "timer-late": ("vrrp_instance",),
    "mastership-request": ("vrrp_instance",),
    "vrrp-priority": ("vrrp_instance",),
    "script": ("name",),
    "start": (),
    "kernel": (),
    "drain": (),
    "reloaded": (),
    "change": (),
    "reload-refused": (),
    "child-died": (),
    "vrrp-state": (),
    "line": (),
}
"""The kinds of events that can be a cause, each with the fields that identify its subject."""


class EventIndex:
    """The events of all hosts. missing: the hosts whose logs could not be read. captures: what was captured."""

    def __init__(
        self,
        logs: Mapping[str, Log],
        clocks: Mapping[str, Clock],
        addresses: AddressHistory,
        missing: Collection[str],
        captures: Sequence[Capture] = (),
    ) -> None:
        routers = addresses.routers
        self.routers, self.addresses, self.missing = routers, addresses, tuple(missing)
        self.clocks, self.captures = clocks, captures
        sources = [*(log.events for log in logs.values()), *(one.events for one in captures)]
        self.events = sorted((one for source in sources for one in source), key=lambda one: one.at)
        self.crashed: dict[holders.Span, Event] = {}
        """The spans that ended as their host went down, each with the host's next start."""
        self.spans = self._spans([span for log in logs.values() for span in holders.spans(log, routers)])
        self.known_since: dict[str, float] = {}
        """The time since which the states of each router are known on all its hosts. Empty if a host's log is
        missing."""
        if not missing:
            for host, log in logs.items():
                for router, at in holders.known_since(host, log, routers).items():
                    self.known_since[router] = max(at, self.known_since.get(router, at))
        self._by: dict[tuple[str, ...], tuple[list[float], list[Event]]] = {}
        for one in self.events:
            subject = _SUBJECTS.get(one.kind)
            if subject is not None:
                key = (one.host, one.kind, *(str(one.fields.get(name, "")) for name in subject))
                times, indexed = self._by.setdefault(key, ([], []))
                times.append(one.at)
                indexed.append(one)
        self._masters: dict[str, list[holders.Span]] = {}
        for span in self.spans:
            self._masters.setdefault(span.router, []).append(span)
        self._ended: dict[str, tuple[list[float], list[holders.Span]]] = {}
        for end, span in sorted(
            ((one.end, one) for one in self.spans if one.end is not None), key=lambda each: each[0]
        ):
            ends, ended = self._ended.setdefault(span.router, ([], []))
            ends.append(end)
            ended.append(span)

    def _spans(self, periods: list[holders.Span]) -> list[holders.Span]:
        """The spans, those that a host's end cut short as long as the others prove."""
        starts = {(one.host, one.fields["last"]): one for one in self.events if one.kind == "start"}
        moves = [holders.move(one, self.routers) for one in self.events if one.kind == "vrrp-state"] if starts else []
        spans = []
        for span in periods:
            start = starts.get((span.host, span.end)) if span.end is not None else None
            proved = span
            if start is not None:
                router_periods = [one for one in periods if one.router == span.router]
                if not start.fields["stopped"]:
                    proved = holders.extend_span(span, start.at, moves, router_periods, self.routers)
                self.crashed[proved] = start
            spans.append(proved)
        return spans

    def last(self, host: str, kind: str, *subject: str, at: float, within: float) -> Event | None:
        """The last event of this kind and subject, at most `within` seconds before `at`."""
        times, indexed = self._by.get((host, kind, *subject), ([], []))
        place = bisect.bisect_right(times, at) - 1
        return indexed[place] if place >= 0 and at - times[place] <= within else None

    def between(self, host: str, kind: str, begin: float, end: float) -> list[Event]:
        """All events of a kind without a subject on a host, between two times."""
        times, indexed = self._by.get((host, kind), ([], []))
        return indexed[bisect.bisect_left(times, begin) : bisect.bisect_right(times, end)]

    def masters(self, router: str, at: float, but: str = "", around: float = 0.0) -> list[str]:
        """The hosts that were master of a router at that time, or at most `around` seconds from it, except `but`."""
        spans = [span for span in self._masters.get(router, ()) if span.host != but]
        return [one.host for one in spans if one.covers(at) or (around and one.within(at - around, at + around))]

    def ended(self, router: str, begin: float, end: float, but: str) -> list[holders.Span]:
        """The spans of other masters that ended between these times, the latest first."""
        ends, spans = self._ended.get(router, ([], []))
        inside = spans[bisect.bisect_left(ends, begin) : bisect.bisect_right(ends, end)]
        return [span for span in reversed(inside) if span.host != but]

    def captured(self, host: str, sender: str, router: str, begin: float, end: float) -> bool | None:
        """Whether a host's capture has adverts of a sender between two times.

        One advert proves that they came. Only a capture of the whole time proves that none did; otherwise it is None.
        """
        captures = [one for one in self.captures if one.host == host]
        for capture in captures:
            for run in capture.advert_runs:
                if (run.sender, run.router) == (sender, router) and run.begin <= end and begin <= run.end:
                    return True
        if any(one.begin <= begin and end <= one.end for one in captures):
            return False
        return None

    def doubt(self, *hosts: str) -> float:
        """The possible error in seconds when comparing times of these hosts."""
        return 0.05 + sum(self.clocks[host].uncertainty for host in hosts if host in self.clocks)
