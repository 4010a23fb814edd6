# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts the timeline to the shapes of a diagram: rectangles in rows, ticks and lines, with their coordinates. Pure.

The template of the page writes them as SVG. Coordinates are in SVG units. Colours are names of CSS classes: `good`,
`bad`, and `n0` to `n5` for the hosts in the order of their names.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from .report import Names, moments

if TYPE_CHECKING:
    from .report_types import Report
    from .shapes import Band, Flag, Lane, LegendEntry, Shape, Tick
    from .timeline import Attempt, Connection, Timeline

WIDTH, LEFT, RIGHT, TOP, GAP = 1200.0, 210.0, 24.0, 30.0, 10.0
LEVEL = 15.0
"""The height of a line of text above the diagram."""
COLUMN = 2.5
"""The smallest width of a histogram column."""
MAX_LABEL_LENGTH = 25
"""The number of characters of a row's label that fit into LEFT."""
MAX_LANES = 8
"""The largest number of rows of one kind."""
LEGEND = {
    "good": "served",
    "bad": "lost, or an advert with priority 0",
    "server": "responses of a real server",
    "flag": "gratuitous ARP",
    "cross": "broken connection",
}
"""The meaning of each symbol. The colours of hosts need none: each row names its host."""


@dataclass(frozen=True)
class Scale:
    """Converts times to horizontal positions in the diagram. `begin` and `end` are in seconds relative to the fault."""

    zero: float
    begin: float
    end: float

    def __call__(self, t: float) -> float:
        """The position of a time of the probe's clock, limited to the diagram."""
        share = (t - self.zero - self.begin) / (self.end - self.begin)
        return round(LEFT + min(max(share, 0.0), 1.0) * (WIDTH - LEFT - RIGHT), 2)

    def column(self, interval: float) -> float:
        """The width of a histogram column. It is slightly wider than the time between two requests."""
        return max(COLUMN, 1.25 * interval / (self.end - self.begin) * (WIDTH - LEFT - RIGHT))

    def shows(self, begin: float, end: float) -> bool:
        """Whether the time from `begin` to `end` (by the probe's clock) is in the diagram."""
        return end - self.zero >= self.begin and begin - self.zero <= self.end


def pictures(timeline: Timeline, report: Report, names: Mapping[str, str]) -> list[dict[str, object]]:
    """A diagram of the whole time. If the interruption is only a small part of it, a diagram of that part comes
    first."""
    fault, _undo = moments(timeline)
    zero = fault if fault is not None else timeline.begin
    full_range = (timeline.begin - zero, timeline.end - zero)
    diagrams = []
    measured = report["measured"]
    bound = report["theory"]["seconds"] or 0.0
    length = max(measured["blackout_end"], bound, measured["detection"] or 0.0, 20 * report["probe"]["resolution"])
    near = (max(-0.25 * length, full_range[0]), min(1.35 * length, full_range[1]))
    if near[1] - near[0] < 0.6 * (full_range[1] - full_range[0]):
        diagrams.append(_picture("The fault and what followed", timeline, report, Names(names), Scale(zero, *near)))
    diagrams.append(_picture("The whole observation", timeline, report, Names(names), Scale(zero, *full_range)))
    return diagrams


def _picture(title: str, timeline: Timeline, report: Report, name: Names, scale: Scale) -> dict[str, object]:
    hosts = sorted({row["host"] for row in report["holders"]} | {row["host"] for row in report["speakers"]})
    colours = {host: f"n{index % 6}" for index, host in enumerate(hosts)}
    column = scale.column(float(timeline.settings.get("interval") or 0.01))
    lanes = [_histogram("New connections", timeline.new, scale, 64.0, column)]
    lanes += _server_lanes(timeline.new, scale, column)
    lanes += _holder_lanes(timeline, report, name, colours, scale)
    lanes += _speaker_lanes(timeline, name, colours, scale)
    lanes += _held_lanes(timeline.held, timeline, scale)
    if timeline.datagrams:
        column = scale.column(float(timeline.settings.get("udp_interval") or 0.02))
        lanes.append(_histogram("Datagrams", timeline.datagrams, scale, 24.0, column))
    flags = _flags(timeline, report, scale)
    y = top = TOP + LEVEL * max((flag["level"] for flag in flags), default=0)
    for lane in lanes:
        lane["y"] = y
        y += lane["height"] + (GAP if lane.get("last", True) else 3.0)
    return {
        "title": title,
        "width": WIDTH,
        "height": round(y + 54, 1),
        "left": LEFT,
        "right": WIDTH - RIGHT,
        "top": top - 6,
        "level": LEVEL,
        "middle": top + 32.0,
        "bottom": round(y - GAP + 4, 1),
        "lanes": lanes,
        "ticks": _ticks(scale),
        "bands": _bands(report, scale),
        "flags": flags,
        "legend": _legend({shape.get("class", shape["kind"]) for lane in lanes for shape in lane["shapes"]}),
    }


def _legend(symbols: Collection[str]) -> list[LegendEntry]:
    """One line that explains these symbols. symbols: the classes of rectangles, and the kinds of other shapes."""
    entries: list[LegendEntry] = []
    x = LEFT
    for symbol, label in LEGEND.items():
        if symbol in symbols:
            entries.append({"x": x, "symbol": symbol, "label": label})
            x += 36 + 6.5 * len(label)
    return entries


def _histogram(label: str, attempts: Sequence[Attempt], scale: Scale, height: float, width: float) -> Lane:
    """Columns by the time of the request, with the answered share at the bottom and the lost share above it."""
    good: dict[int, int] = {}
    bad: dict[int, int] = {}
    for attempt in attempts:
        if attempt.open or not scale.shows(attempt.started_at, attempt.started_at):
            continue
        column = int((scale(attempt.started_at) - LEFT) / width)
        side = bad if attempt.answered is None else good
        side[column] = side.get(column, 0) + 1
    shapes: list[Shape] = []
    for column in sorted({*good, *bad}):
        share = good.get(column, 0) / (good.get(column, 0) + bad.get(column, 0))
        x = round(LEFT + column * width, 2)
        if share < 1:
            shapes.append(_rectangle(x, 0, width, height * (1 - share), "bad"))
        if share > 0:
            shapes.append(_rectangle(x, height * (1 - share), width, height * share, "good"))
    lost = sum(bad.values())
    note = f"{lost} of {lost + sum(good.values())} lost" if lost else f"{sum(good.values())}, none lost"
    return {"label": label, "note": note, "height": height, "shapes": _merge_columns(shapes)}


def _rectangle(x: float, y: float, width: float, height: float, colour: str, words: str = "") -> Shape:
    shape: Shape = {
        "kind": "rect",
        "x": x,
        "y": round(y, 2),
        "w": round(width, 2),
        "h": round(height, 2),
        "class": colour,
    }
    if words:
        shape["title"] = words
    return shape


def _merge_columns(shapes: Sequence[Shape]) -> list[Shape]:
    """Join neighbouring columns of the same height and colour to one rectangle, to keep the page small."""
    merged: list[Shape] = []
    last: dict[str, Shape] = {}
    for shape in shapes:
        before = last.get(shape["class"])
        same = before and all(before[key] == shape[key] for key in ("y", "h"))
        if before and same and abs(before["x"] + before["w"] - shape["x"]) < 0.02:
            before["w"] = round(before["w"] + shape["w"], 2)
        else:
            last[shape["class"]] = shape
            merged.append(shape)
    return merged


def _server_lanes(attempts: Sequence[Attempt], scale: Scale, width: float) -> list[Lane]:
    columns: dict[str, dict[int, int]] = {}
    for attempt in attempts:
        if attempt.answered is not None and attempt.server and scale.shows(attempt.answered, attempt.answered):
            column = int((scale(attempt.answered) - LEFT) / width)
            counts = columns.setdefault(attempt.server, {})
            counts[column] = counts.get(column, 0) + 1
    lanes: list[Lane] = []
    for server in sorted(columns)[:MAX_LANES]:
        shapes = [_rectangle(round(LEFT + c * width, 2), 0, width, 13, "server") for c in sorted(columns[server])]
        note = str(sum(columns[server].values()))
        lanes.append(
            {"label": _label("served by", server), "note": note, "height": 13.0, "shapes": _merge_columns(shapes)}
        )
    return _group_lanes(lanes)


def _label(prefix: str, name: str) -> str:
    """A label that fits. If it is too long, the prefix is left out first, then the beginning of the name."""
    for text in (f"{prefix} {name}", name):
        if len(text) <= MAX_LABEL_LENGTH:
            return text
    return f"…{name[1 - MAX_LABEL_LENGTH :]}"


def _group_lanes(lanes: list[Lane]) -> list[Lane]:
    """Mark rows of one kind, so that they are drawn close together."""
    for lane in lanes[:-1]:
        lane["last"] = False
    return lanes


def _holder_lanes(
    timeline: Timeline, report: Report, name: Names, colours: Mapping[str, str], scale: Scale
) -> list[Lane]:
    lanes: list[Lane] = []
    for host in sorted({row["host"] for row in report["holders"] if row["address"] == report["probe"]["address"]}):
        shapes: list[Shape] = []
        for row in report["holders"]:
            begin, end = row["begin"] + scale.zero, row["end"] + scale.zero
            is_holder = row["host"] == host and row["address"] == report["probe"]["address"]
            if is_holder and scale.shows(begin, end):
                words = f"{row['mac']} from {row['begin']:.3f} s to {row['end']:.3f} s"
                x = scale(begin)
                shapes.append(_rectangle(x, 0, max(scale(end) - x, 2), 16, colours[host], words))
        for t, mac, address in timeline.announcements:
            if address == report["probe"]["address"] and name(mac) == host and scale.shows(t, t):
                shapes.append({"kind": "flag", "x": scale(t), "y": 16, "title": f"announced at {t - scale.zero:.3f} s"})
        lanes.append({"label": _label("address at", host), "height": 16.0, "shapes": shapes})
    return _group_lanes(lanes)


def _speaker_lanes(timeline: Timeline, name: Names, colours: Mapping[str, str], scale: Scale) -> list[Lane]:
    lanes: list[Lane] = []
    for speaker in timeline.speakers[:MAX_LANES]:
        host = name(speaker.source, speaker.mac)
        places: dict[float, str] = {}
        for t, priority in speaker.adverts:
            if scale.shows(t, t):
                places[round(scale(t) * 2) / 2] = colours[host] if priority else "bad"
        shapes = [_rectangle(x - 0.75, 0, 1.5, 12, colour) for x, colour in sorted(places.items())]
        label = _label("adverts of", f"{host}, VRID {speaker.vrid}")
        lanes.append({"label": label, "height": 12.0, "shapes": shapes})
    return _group_lanes(lanes)


def _held_lanes(held: Sequence[Connection], timeline: Timeline, scale: Scale) -> list[Lane]:
    """One thin row for each slot with its connections in order: a line while answers arrive, and a cross at a loss."""
    allowed = 3.5 * float(timeline.settings.get("held_interval") or 0.05)
    rows: list[list[Connection]] = []
    for connection in held:
        free = next((row for row in rows if (row[-1].ended or math.inf) <= connection.opened), None)
        if free is None:
            rows.append([connection])
        else:
            free.append(connection)
    lanes: list[Lane] = []
    for row in rows[:MAX_LANES]:
        shapes = [shape for connection in row for shape in _connection_shapes(connection, allowed, scale)]
        lanes.append({"label": "", "height": 6.0, "shapes": shapes})
    if lanes:
        lanes[0]["label"] = "held connections"
    return _group_lanes(lanes)


def _connection_shapes(connection: Connection, allowed: float, scale: Scale) -> list[Shape]:
    shapes: list[Shape] = []
    begin = last = connection.opened
    times = [r.answered for r in connection.requests if r.answered is not None]
    for t in [*times, math.inf]:
        if t - last > allowed:
            if scale.shows(begin, last):
                shapes.append(_rectangle(scale(begin), 1, max(scale(last) - scale(begin), 1), 4, "good"))
            begin = t
        last = t
    if connection.lost and connection.ended is not None and scale.shows(connection.ended, connection.ended):
        shapes.append({"kind": "cross", "x": scale(connection.ended), "y": 3, "title": connection.end_reason})
    return shapes


def _ticks(scale: Scale) -> list[Tick]:
    """About ten ticks at round numbers of seconds."""
    step = nice((scale.end - scale.begin) / 10)
    first = math.ceil(scale.begin / step)
    digits = max(0, -math.floor(math.log10(step) + 1e-9))
    rows: list[Tick] = []
    for number in range(first, math.floor(scale.end / step) + 1):
        value = number * step
        label = f"{value:.{digits}f}" if number else "0"
        rows.append({"x": scale(value + scale.zero), "label": label})
    return rows


def nice(step: float) -> float:
    """`step` rounded up to 1, 2 or 5 times a power of ten."""
    power = float(10 ** math.floor(math.log10(step)))
    return next(factor * power for factor in (1, 2, 5, 10) if factor * power >= step * 0.999)


def _bands(report: Report, scale: Scale) -> list[Band]:
    """The shaded area of the interruption across all rows, if there was one."""
    measured = report["measured"]
    if measured["blackout"] <= 5 * report["probe"]["resolution"]:
        return []
    begin, end = measured["blackout_begin"] + scale.zero, measured["blackout_end"] + scale.zero
    if not scale.shows(begin, end):
        return []
    x = scale(begin)
    width = max(round(scale(end) - x, 2), 2)
    label = f"{measured['blackout']:.2f} s" + (" without a response" if width > 260 else "")
    return [{"x": x, "w": width, "label": label}]


WORDS: Mapping[str, str] = {"fault": "fault", "done": "", "undo": "put back", "undone": ""}


def _flags(timeline: Timeline, report: Report, scale: Scale) -> list[Flag]:
    """Vertical lines for the marks, and for the longest interruption that the protocol allows."""
    rows: list[tuple[float, str, str]] = []
    for mark in timeline.marks:
        words = WORDS.get(mark.label, mark.label)
        if words:
            rows.append((mark.at, words, "moment"))
    bound = report["theory"]["seconds"]
    if bound:
        rows.append((scale.zero + bound, f"allowed {bound:.2f} s", "bound"))
    rows = [row for row in sorted(rows) if scale.shows(row[0], row[0])]
    placed: list[Flag] = []
    for t, words, colour in rows:
        x = scale(t)
        # If two lines are close together, the text of the later one is placed higher.
        level = 0
        while any(p["level"] == level and x - p["x"] < 7.5 * len(p["label"]) + 8 for p in placed):
            level += 1
        placed.append({"x": x, "label": words, "class": colour, "level": level, "left": x > WIDTH - 120})
    return placed
