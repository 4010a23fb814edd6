# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the report of a drill: the measured values, the longest interruption by the protocol, and the verdict. Pure.

`report` returns the document for JSON. MEANINGS explains the fields of its `measured` part; the HTML page and the
role's documentation show these texts. All times are in seconds, relative to the fault.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from ...module_utils.segment import frames
from .timeline import Attempt, Span, Timeline, gaps, longest

if TYPE_CHECKING:
    from .bounds import Bound
    from .report_types import Holder, Measurements, Moment, Probe, Report

FORMAT = "lvs.cluster drill report"
VERSION = 1

MEANINGS: Mapping[str, str] = {
    "blackout": "longest time between two responses on new connections, from the fault until it was repaired",
    "return_blackout": "the same from the repair until the end",
    "detection": "from the fault until the first advert of another director",
    "vip_move": "from the fault until another MAC address answered for, or announced, the VIP",
    "first_answer": "from the fault until the first response after the blackout, when there was one",
    "requests": "new connections opened",
    "lost": "new connections without a good response in time",
    "held": "connections held open when the fault came",
    "kept": "those of them that were answered again after the blackout, or closed normally",
    "broken": "those of them that were lost",
    "silent": "those of them that were still waiting for a response when the observation ended",
    "held_pause": "longest time without a response on a held connection that was kept",
    "datagrams": "numbered datagrams sent",
    "datagrams_lost": "datagrams without an echo",
}


@dataclass(frozen=True)
class Scenario:
    """The scenario of the drill. `kind` is one of bounds.KINDS, `target` the host, and `engine` agent or keepalived."""

    name: str
    title: str
    kind: str
    target: str = ""
    engine: str = ""


@dataclass(frozen=True)
class Limits:
    """The drill fails above these limits. `max_blackout` is in seconds, `max_lost` in new connections. None: no
    limit."""

    max_blackout: float | None = None
    max_lost: int | None = None


def report(
    timeline: Timeline, scenario: Scenario, limit: Bound, limits: Limits, names: Mapping[str, str] | None = None
) -> Report:
    """The report as a document for JSON. `names`: the host names by MAC and IP address."""
    fault, undo = moments(timeline)
    zero = fault if fault is not None else timeline.begin
    name = Names(names or {})
    measured = _measure_drill(timeline, zero, undo)
    interval = float(timeline.settings.get("interval") or 0.01)
    probe: Probe = {
        "host": timeline.host,
        "address": timeline.settings.get("address"),
        "port": timeline.settings.get("port"),
        "protocol": timeline.settings.get("protocol"),
        "resolution": round(interval, 6),
        "stall": round(stall(timeline), 6),
        "skipped": len(timeline.skipped),
        "drops": timeline.drops,
        "ended": timeline.end_reason,
    }
    outcome, reasons = verdict(measured, limits, probe, fault is not None, _baseline(timeline, zero))
    return {
        "format": FORMAT,
        "version": VERSION,
        "scenario": {
            "name": scenario.name,
            "title": scenario.title,
            "kind": scenario.kind,
            "target": scenario.target,
            "engine": scenario.engine,
        },
        "started": _iso(timeline.wall),
        "duration": round(timeline.end - timeline.begin, 3),
        "probe": probe,
        "measured": measured,
        "theory": {"kind": scenario.kind, "seconds": _round(limit.seconds), "formula": limit.formula},
        "limits": {"max_blackout": limits.max_blackout, "max_lost": limits.max_lost},
        "moments": _moments(timeline, zero, measured),
        "holders": [
            _holder(span, zero, name(span.name), address) for address, held in timeline.holders.items() for span in held
        ],
        "speakers": [
            {
                "host": name(speaker.source, speaker.mac),
                "source": speaker.source,
                "mac": speaker.mac,
                "vrid": speaker.vrid,
                "version": speaker.version,
                "interval": speaker.interval,
                "adverts": len(speaker.adverts),
                "first": round(speaker.adverts[0][0] - zero, 6),
                "last": round(speaker.adverts[-1][0] - zero, 6),
            }
            for speaker in timeline.speakers
        ],
        "servers": _servers(timeline.new),
        "errors": _errors(timeline.new),
        "both_held": [
            {"begin": round(begin - zero, 6), "end": round(end - zero, 6), "hosts": sorted(map(name, macs))}
            for begin, end, macs in both_held(timeline)
        ],
        "verdict": outcome,
        "reasons": reasons,
    }


class Names:
    """Finds host names by MAC or IP address. The MAC address of a virtual router gets a name with its VRID."""

    def __init__(self, names: Mapping[str, str]) -> None:
        self._names = {key.lower(): value for key, value in names.items()}

    def __call__(self, *keys: str) -> str:
        """The name of the first key that has one, or else the first key itself."""
        for key in keys:
            if key.lower() in self._names:
                return self._names[key.lower()]
        for key in keys:
            if key.lower()[:14] in frames.VIRTUAL_MAC:
                return f"virtual router {int(key[15:], 16)}"
        return keys[0]


def moments(timeline: Timeline) -> tuple[float | None, float | None]:
    """The times of the fault and of its repair, from the marks."""
    fault = next((mark.at for mark in timeline.marks if mark.label == "fault"), None)
    undo = next(
        (mark.at for mark in timeline.marks if mark.label == "undo" and (fault is None or mark.at > fault)), None
    )
    return fault, undo


def stall(timeline: Timeline) -> float:
    """The longest time in seconds in which the probe started no request. The results cannot be more precise than
    that."""
    start_times = sorted([*(a.started_at for a in timeline.new), *timeline.skipped])
    return max((later - earlier for earlier, later in zip(start_times, start_times[1:])), default=0.0)


def both_held(timeline: Timeline) -> list[tuple[float, float, tuple[str, str]]]:
    """The times in which two MAC addresses answered for the virtual address, if longer than a normal takeover."""
    periods = []
    tolerance = 2.5 * float(timeline.settings.get("arp_interval") or 0.1)
    held = timeline.holders.get(str(timeline.settings.get("address")), ())
    for index, one in enumerate(held):
        for other in held[index + 1 :]:
            begin, end = max(one.begin, other.begin), min(one.end, other.end)
            if one.name != other.name and end - begin > tolerance:
                periods.append((begin, end, (one.name, other.name)))
    return periods


def _measure_drill(timeline: Timeline, zero: float, undo: float | None) -> Measurements:
    end = timeline.end if undo is None else undo
    interval = float(timeline.settings.get("interval") or 0.01)
    tail = float(timeline.settings.get("timeout") or 1.0)
    first, last = longest(gaps(timeline.new, zero, end)) if timeline.new else (zero, zero)
    return_gap = longest(gaps(timeline.new, undo, timeline.end)) if timeline.new and undo is not None else (0.0, 0.0)
    counted = [a for a in timeline.new if not a.open]
    held = [c for c in timeline.held if c.opened <= zero and (c.ended is None or c.ended > zero)]
    survivors = [c for c in held if not c.lost and (c.ended is not None or c.last_answer >= last)]
    lost = [c for c in held if c.lost]
    return {
        "blackout": round(last - first, 6),
        "blackout_begin": round(first - zero, 6),
        "blackout_end": round(last - zero, 6),
        "blackout_open": bool(timeline.new) and last >= timeline.end - 1e-9 and last - first > tail,
        "return_blackout": round(return_gap[1] - return_gap[0], 6),
        "detection": _detection(timeline, zero),
        "vip_move": _vip_move(timeline, zero),
        "first_answer": round(last - zero, 6) if last - first > 5 * interval else None,
        "requests": len(counted),
        "lost": sum(1 for a in counted if a.answered is None),
        "held": len(held),
        "kept": len(survivors),
        "broken": len(lost),
        "silent": len(held) - len(survivors) - len(lost),
        "held_pause": _round(max((c.longest_pause for c in survivors), default=None)),
        "datagrams": len(timeline.datagrams),
        "datagrams_lost": sum(1 for d in timeline.datagrams if d.answered is None and not d.open),
    }


def _detection(timeline: Timeline, zero: float) -> float | None:
    """The time in seconds until another director than the last one before the fault sent an advert, without priority
    0."""
    times: list[float] = []
    for vrid in {speaker.vrid for speaker in timeline.speakers}:
        adverts = sorted((t, s.source, p) for s in timeline.speakers if s.vrid == vrid for t, p in s.adverts)
        before = [source for t, source, _p in adverts if t <= zero]
        # RFC 9568, 5.2.4: priority 0 is a goodbye.
        after = [t for t, source, p in adverts if t > zero and before and source != before[-1] and p]
        times += after[:1]
    return _round(min(times) - zero) if times else None


def _vip_move(timeline: Timeline, zero: float) -> float | None:
    held = timeline.holders.get(str(timeline.settings.get("address")), ())
    before = [span for span in held if span.begin <= zero]
    if not before:
        return None
    holder = max(before, key=lambda span: span.end).name
    after = [span.begin for span in held if span.begin > zero and span.name != holder]
    return _round(min(after) - zero) if after else None


def _baseline(timeline: Timeline, zero: float) -> tuple[int, int]:
    """The number of new connections before the fault, and how many of them got no answer."""
    quiet = [a for a in timeline.new if a.started_at < zero - float(timeline.settings.get("timeout") or 1.0)]
    return len(quiet), sum(1 for a in quiet if a.answered is None and not a.open)


def verdict(
    measured: Measurements, limits: Limits, probe: Probe, has_fault: bool, baseline: tuple[int, int]
) -> tuple[str, list[str]]:
    """`passed`, `failed` or `unmeasured`, with the reasons."""
    unsure = []
    if not has_fault:
        unsure.append("no mark of the fault in the probe's log: the times are relative to the start of the log")
    if not measured["requests"]:
        unsure.append("no new connections were observed")
    elif has_fault and not baseline[0]:
        unsure.append("the probe had not been running long enough before the fault")
    if baseline[1]:
        unsure.append(
            f"{baseline[1]} of {baseline[0]} new connections failed before the fault: the service was already unhealthy"
        )
    if probe["stall"] > max(5 * probe["resolution"], measured["blackout"] / 2):
        unsure.append(f"the probe itself stood still for {probe['stall']:.3f} s: its times may be wrong by that much")
    broken = []
    worst = max(measured["blackout"], measured["return_blackout"])
    if limits.max_blackout is not None and worst > limits.max_blackout:
        broken.append(f"blackout {worst:.3f} s is above max_blackout {limits.max_blackout:g} s")
    if limits.max_lost is not None and measured["lost"] > limits.max_lost:
        broken.append(f"{measured['lost']} requests were lost, more than max_lost {limits.max_lost}")
    if measured["blackout_open"]:
        broken.append("the service did not come back before the end of the observation")
    if broken:
        return "failed", [*broken, *unsure]
    return ("unmeasured" if unsure else "passed"), unsure


def _moments(timeline: Timeline, zero: float, measured: Measurements) -> list[Moment]:
    rows: list[Moment] = [{"at": round(m.at - zero, 6), "label": m.label, "host": m.host} for m in timeline.marks]
    for label in ("detection", "vip_move", "first_answer"):
        at = measured[label]
        if at is not None:
            rows.append({"at": at, "label": label, "host": ""})
    return sorted(rows, key=lambda row: row["at"])


def _holder(span: Span, zero: float, host: str, address: str) -> Holder:
    begin, end = round(span.begin - zero, 6), round(span.end - zero, 6)
    return {"host": host, "begin": begin, "end": end, "count": span.count, "address": address, "mac": span.name}


def _servers(attempts: Sequence[Attempt]) -> dict[str, int]:
    counts: dict[str, int] = {}
    for attempt in attempts:
        if attempt.answered is not None and attempt.server:
            counts[attempt.server] = counts.get(attempt.server, 0) + 1
    return dict(sorted(counts.items()))


def _errors(attempts: Sequence[Attempt]) -> dict[str, int]:
    counts: dict[str, int] = {}
    for attempt in attempts:
        if attempt.error and not attempt.open:
            counts[attempt.error] = counts.get(attempt.error, 0) + 1
    return dict(sorted(counts.items()))


def _round(value: float | None) -> float | None:
    return None if value is None else round(value, 6)


def _iso(wall: float) -> str:
    moment = dt.datetime.fromtimestamp(wall, dt.timezone.utc)
    return moment.strftime("%Y-%m-%dT%H:%M:%SZ")
