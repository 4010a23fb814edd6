# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts the records of the log to a timeline: requests, periods and marks. Pure.

Times are in seconds of the probe's CLOCK_MONOTONIC, as in the log. The report converts them to times relative to the
fault.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, TypedDict

if TYPE_CHECKING:
    from ...module_utils.drill.records import Record


@dataclass(frozen=True)
class Attempt:
    """One request on a new or held connection, or one datagram. `answered` is None if there was no answer."""

    started_at: float
    answered: float | None
    error: str = ""
    server: str = ""

    @property
    def open(self) -> bool:
        """Whether the probe ended before the answer or the timeout."""
        return self.error == "open"


@dataclass(frozen=True)
class Span:
    """A period in which something was seen repeatedly, without a pause longer than the tolerance."""

    name: str
    begin: float
    end: float
    count: int


@dataclass(frozen=True)
class Mark:
    """An action on a host of the cluster. `wall` is the time by that host's clock."""

    at: float
    label: str
    host: str
    wall: float


@dataclass(frozen=True)
class Connection:
    """One held connection. `ended` is None if it was still open at the end. `lost`: it did not end regularly."""

    key: int
    opened: float
    ended: float | None
    lost: bool
    end_reason: str
    requests: tuple[Attempt, ...]

    @property
    def last_answer(self) -> float:
        """The time of the last answer, or of the opening if there was no answer."""
        return max((r.answered for r in self.requests if r.answered is not None), default=self.opened)

    @property
    def longest_pause(self) -> float:
        """The longest time in seconds between two answers, or from the last answer to the end of the connection."""
        times = [self.opened, *(r.answered for r in self.requests if r.answered is not None)]
        if self.ended is not None:
            times.append(self.ended)
        return max((later - earlier for earlier, later in zip(times, times[1:])), default=0.0)


class ProbeSettings(TypedDict, total=False):
    """The settings in the log's first record that reports use; module_utils/drill/settings.py describes them."""

    address: str
    port: int
    protocol: str
    interval: float
    timeout: float
    arp_interval: float
    held_interval: float
    udp_interval: float


@dataclass(frozen=True)
class Timeline:
    """Everything that one probe recorded. `holders`: by watched address, the periods in which a MAC address answered
    for it. `speakers`: the senders of adverts."""

    begin: float
    end: float
    wall: float
    settings: ProbeSettings
    host: str
    new: tuple[Attempt, ...]
    skipped: tuple[float, ...]
    datagrams: tuple[Attempt, ...]
    held: tuple[Connection, ...]
    holders: Mapping[str, tuple[Span, ...]]
    announcements: tuple[tuple[float, str, str], ...]
    speakers: tuple[Speaker, ...]
    marks: tuple[Mark, ...]
    lateness: float
    drops: int
    end_reason: str


@dataclass(frozen=True)
class Speaker:
    """One sender of adverts for one virtual router. `adverts` has (time, priority) of each advert."""

    vrid: int
    version: int
    source: str
    mac: str
    interval: float
    adverts: tuple[tuple[float, int], ...]


def timeline(records: Sequence[Record]) -> Timeline:
    """The timeline of a whole log. Raises ValueError if the log has no start record."""
    by_kind: dict[str, list[Record]] = {}
    for record in records:
        by_kind.setdefault(record["e"], []).append(record)
    if "start" not in by_kind:
        raise ValueError("the log has no start record: not a log of a probe, or an empty one")
    first, last = by_kind["start"][0], by_kind.get("end", [{}])[-1]
    settings = first.get("settings", {})
    sightings = by_kind.get("arp", ())
    tolerance = 3.5 * float(settings.get("arp_interval") or 0.1)
    return Timeline(
        begin=first["t"],
        end=last.get("t", max(_latest(record) for record in records)),
        wall=first.get("w", 0.0),
        settings=settings,
        host=first.get("host", ""),
        new=tuple(sorted((_attempt(record) for record in by_kind.get("new", ())), key=lambda a: a.started_at)),
        skipped=tuple(record["t"] for record in by_kind.get("skip", ())),
        datagrams=tuple(_attempt(record) for record in by_kind.get("udp", ())),
        held=tuple(_connections(records)),
        holders={
            address: spans(((r["t"], r["mac"]) for r in sightings if r["ip"] == address), tolerance)
            for address in dict.fromkeys(r["ip"] for r in sightings)
        },
        announcements=tuple((r["t"], r["mac"], r["ip"]) for r in sightings if r["how"] == "announce"),
        speakers=tuple(_speakers(by_kind.get("adv", ()))),
        marks=tuple(_marks(by_kind.get("mark", ()))),
        lateness=max((record["by"] for record in by_kind.get("late", ())), default=0.0),
        drops=last.get("drops", 0),
        end_reason=last.get("why", "no end record: the probe was killed, or still runs"),
    )


def _marks(records: Iterable[Record]) -> Iterable[Mark]:
    """Each mark once, with the time of its first arrival. Hosts repeat marks in case one gets lost."""
    seen = set()
    for record in records:
        key = (record["label"], record.get("host", ""), record.get("w", 0.0))
        if key not in seen:
            seen.add(key)
            yield Mark(record["t"], *key)


def _latest(record: Record) -> float:
    return max(float(record["t"]), float(record.get("a") or 0.0))


def _attempt(record: Record) -> Attempt:
    return Attempt(record["t"], record.get("a"), record.get("x", ""), record.get("by", ""))


def spans(sightings: Iterable[tuple[float, str]], tolerance: float) -> tuple[Span, ...]:
    """The periods in which each name was seen without a pause longer than `tolerance` seconds, in order of their
    start."""
    finished: list[Span] = []
    live: dict[str, Span] = {}
    for t, name in sorted(sightings):
        span = live.get(name)
        if span is None or t - span.end > tolerance:
            if span is not None:
                finished.append(span)
            live[name] = Span(name, t, t, 1)
        else:
            live[name] = Span(name, span.begin, t, span.count + 1)
    return tuple(sorted([*finished, *live.values()], key=lambda span: (span.begin, span.name)))


def _connections(records: Sequence[Record]) -> Iterable[Connection]:
    requests: dict[int, list[Attempt]] = {}
    opened: dict[int, float] = {}
    end_records: dict[int, Record] = {}
    for record in records:
        kind = record["e"]
        if kind == "open":
            opened[record["k"]] = record["t"]
        elif kind == "held":
            requests.setdefault(record["k"], []).append(_attempt(record))
        elif kind == "gone":
            end_records[record["k"]] = record
    for key in sorted(opened):
        end = end_records.get(key)
        yield Connection(
            key,
            opened[key],
            end["t"] if end else None,
            bool(end and end["lost"]),
            end["x"] if end else "",
            tuple(requests.get(key, ())),
        )


def _speakers(adverts: Iterable[Record]) -> Iterable[Speaker]:
    groups: dict[tuple[int, int, str], list[Record]] = {}
    for record in adverts:
        groups.setdefault((record["vrid"], record["v"], record["src"]), []).append(record)
    for (vrid, version, source), rows in sorted(groups.items()):
        times = tuple((row["t"], row["prio"]) for row in rows)
        yield Speaker(vrid, version, source, rows[-1]["mac"], rows[-1]["int"], times)


def gaps(attempts: Sequence[Attempt], begin: float, end: float) -> list[tuple[float, float]]:
    """The times without an answer between `begin` and `end`: from each answer to the next one, and to the end.

    The first gap starts at the last answer before `begin`, if there is one, because an interruption can have started at
    any time after that answer.
    """
    times = sorted(a.answered for a in attempts if a.answered is not None)
    before = [t for t in times if t <= begin]
    inside = [t for t in times if begin < t < end]
    after = [t for t in times if t >= end]
    # The last gap ends at the first answer after `end`, if there is one.
    edges = [before[-1] if before else begin, *inside, after[0] if after else end]
    return list(zip(edges, edges[1:]))


def longest(pairs: Sequence[tuple[float, float]]) -> tuple[float, float]:
    """The longest of the gaps. (0, 0) if there are none."""
    return max(pairs, key=lambda pair: pair[1] - pair[0], default=(0.0, 0.0))
