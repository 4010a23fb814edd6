# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts the report of an incident to the shapes of a diagram, like drill/picture.py for a drill; pure."""

from __future__ import annotations

import datetime as dt
import math
from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.plugin_utils.drill.picture import (
    GAP,
    LEFT,
    LEVEL,
    MAX_LABEL_LENGTH,
    RIGHT,
    TOP,
    WIDTH,
    Scale,
)

from .server_names import add_name
from .times import clock

if TYPE_CHECKING:
    from ..drill.shapes import Band, Flag, Lane, Shape, Tick
    from .report_types import Report, RowLabel

ADDRESSES, SERVERS, SENDERS, MOMENTS = 6, 12, 6, 10
"""The largest number of each in the diagram. The tables contain all of them."""
TURNS = 5
"""The number of times that the text below a diagram gives for one of its rows."""
_STEPS = (0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10800, 21600, 43200)
_DAY = 86400.0
_MOMENTS = {"reloaded": "reload", "change": "change", "start": "start", "killed": "killed", "clock": "clock set"}


def pictures(report: Report) -> list[dict[str, object]]:
    """A diagram of the whole time. If the events are only in a small part of it, a diagram of that part comes first."""
    since, until = report["since"], report["until"]
    times = [event["at"] for event in report["events"] if event["kind"] in ("vrrp-state", "server-down", "start")]
    diagrams = []
    if times:
        room = max(2.0, 0.1 * (times[-1] - times[0]))
        near = (max(since, times[0] - room), min(until, times[-1] + room))
        if near[1] - near[0] < 0.6 * (until - since):
            diagrams.append(_picture("The events in detail", report, Scale(0.0, *near)))
    diagrams.append(_picture("The whole period", report, Scale(0.0, since, until)))
    return diagrams


def _picture(title: str, report: Report, scale: Scale) -> dict[str, object]:
    hosts = [one["host"] for one in report["directors"]]
    colours = {host: f"n{index % 6}" for index, host in enumerate(hosts)}
    lanes = [*_masters(report, colours, scale), *_adverts(report, colours, scale), *_outages(report, scale)]
    flags = _flags(report, scale)
    y = top = TOP + LEVEL * max((flag["level"] for flag in flags), default=0)
    for lane in lanes:
        lane["y"] = y
        y += lane["height"] + (GAP if lane["last"] else 3.0)
    return {
        "title": title,
        "unit": "",
        "width": WIDTH,
        "height": round(y + 30, 1),
        "left": LEFT,
        "right": WIDTH - RIGHT,
        "top": top - 6,
        "level": LEVEL,
        "middle": top + 12.0,
        "bottom": round(y - GAP + 4, 1),
        "lanes": lanes,
        "ticks": _ticks(scale),
        "bands": _bands(report, scale),
        "flags": flags,
        "sentences": [*_describe_masters(report, scale), *_describe_outages(report, scale)],
    }


def _name_addresses(row: RowLabel) -> str:
    """The name of a master's addresses in a diagram: the first of them, if they are known."""
    return row["addresses"][0] if row["addresses"] and not row["assumed"] else row["label"]


def _describe_masters(report: Report, scale: Scale) -> list[str]:
    """For each address of the diagram, who was its master from when to when."""
    turns: dict[str, list[tuple[float, float, str]]] = {}
    for one in report["masters"]:
        begin = report["since"] if one["begin"] is None else one["begin"]
        end = report["until"] if one["end"] is None else one["end"]
        if scale.shows(begin, end):
            turns.setdefault(_name_addresses(one), []).append((begin, end, one["host"]))
    sentences = []
    for router, periods in sorted(turns.items(), key=lambda each: -len(each[1]))[:ADDRESSES]:
        texts = []
        for begin, end, host in sorted(periods)[:TURNS]:
            first = f" from {clock(begin)}" if begin > scale.begin else ""
            last = f" until {clock(end)}" if end < scale.end else ""
            texts.append(f"{host}{first}{last}" if first or last else f"{host} all the time")
        more = f"; {len(periods) - TURNS} more changes" if len(periods) > TURNS else ""
        sentences.append(f"Master of {router}: {'; '.join(texts)}{more}.")
    return sentences


def _describe_outages(report: Report, scale: Scale) -> list[str]:
    """How often each real server of the diagram was down."""
    times: dict[str, list[float]] = {}
    for one in report["outages"]:
        if scale.shows(one["begin"], report["until"] if one["end"] is None else one["end"]):
            times.setdefault(add_name(one["server"], report["names"]), []).append(one["begin"])
    return [
        f"{server} was down {'once' if len(times[server]) == 1 else f'{len(times[server])} times'}, first at"
        f" {clock(min(times[server]))}."
        for server in sorted(times)[:SERVERS]
    ]


def _label(prefix: str, name: str) -> str:
    """A label that fits. If it is too long, the prefix is left out first, then the beginning of the name."""
    text = f"{prefix} {name}".strip() if len(prefix) + len(name) < MAX_LABEL_LENGTH else name
    return text if len(text) <= MAX_LABEL_LENGTH else f"…{text[1 - MAX_LABEL_LENGTH :]}"


def _lane(label: str, spans: Iterable[tuple[float, float]], colour: str, scale: Scale, last: bool) -> Lane:
    """One row of the diagram. Spans that would touch each other are joined."""
    shapes: list[Shape] = []
    for begin, end in sorted(spans):
        if not scale.shows(begin, end):
            continue
        x, right = scale(begin), scale(end)
        before = shapes[-1] if shapes else None
        if before is not None and x - before["x"] - before["w"] < 1:
            before["w"] = round(max(before["w"], right - before["x"]), 2)
        else:
            shapes.append({"kind": "rect", "x": x, "y": 0, "w": max(round(right - x, 2), 2), "h": 14, "class": colour})
    return {"label": label, "height": 14.0, "shapes": shapes, "last": last}


def _masters(report: Report, colours: Mapping[str, str], scale: Scale) -> list[Lane]:
    spans: dict[str, dict[str, list[tuple[float, float]]]] = {}
    for one in report["masters"]:
        begin = report["since"] if one["begin"] is None else one["begin"]
        end = report["until"] if one["end"] is None else one["end"]
        spans.setdefault(_name_addresses(one), {}).setdefault(one["host"], []).append((begin, end))
    lanes: list[Lane] = []
    # addresses with the most changes come first
    for router, by_host in sorted(spans.items(), key=lambda each: -sum(map(len, each[1].values())))[:ADDRESSES]:
        for host in sorted(by_host):
            label = _label("", f"{router} at {host}")
            lanes.append(_lane(label, by_host[host], colours[host], scale, last=host == max(by_host)))
    return lanes


def _adverts(report: Report, colours: Mapping[str, str], scale: Scale) -> list[Lane]:
    """The adverts in captures: one row for each sender and each host that captured them."""
    spans: dict[tuple[str, str], list[tuple[float, float]]] = {}
    for one in report["adverts"]:
        spans.setdefault((one["sender"], one["host"]), []).append((one["begin"], one["end"]))
    return [
        _lane(_label(f"{sender}'s adverts", f"at {host}"), periods, colours.get(sender, "server"), scale, last=False)
        for (sender, host), periods in sorted(spans.items())[:SENDERS]
    ]


def _outages(report: Report, scale: Scale) -> list[Lane]:
    spans: dict[str, list[tuple[float, float]]] = {}
    for one in report["outages"]:
        end = report["until"] if one["end"] is None else one["end"]
        spans.setdefault(one["server"], []).append((one["begin"], end))
    return [
        _lane(_label("down:", report["names"].get(server, server)), spans[server], "bad", scale, last=False)
        for server in sorted(spans)[:SERVERS]
    ]


def _ticks(scale: Scale) -> list[Tick]:
    """At most ten ticks at round times of day."""
    length = scale.end - scale.begin
    step = next((step for step in _STEPS if length / step <= 10), _DAY * max(1, math.ceil(length / (10 * _DAY))))
    utc_offset = dt.datetime.fromtimestamp(scale.begin).astimezone().utcoffset()
    zone = utc_offset.total_seconds() if utc_offset else 0.0
    number = math.ceil((scale.begin + zone) / step)
    rows: list[Tick] = []
    while number * step - zone <= scale.end:
        at = number * step - zone
        form = "%m-%d" if step >= _DAY else "%H:%M" if step >= 60 else "%H:%M:%S"
        label = dt.datetime.fromtimestamp(round(at, 1)).astimezone().strftime(form)
        rows.append({"x": scale(at), "label": label + (f"{at % 1:.1f}"[1:] if step < 1 else "")})
        number += 1
    return rows


def _bands(report: Report, scale: Scale) -> list[Band]:
    """Shaded areas for the times without a master or with more than one. Those that overlap are joined."""
    rows: list[Band] = []
    for one in sorted(report["odd"], key=lambda each: each["begin"]):
        if scale.shows(one["begin"], one["end"]):
            x = scale(one["begin"])
            width = max(round(scale(one["end"]) - x, 2), 2)
            words = " and ".join(one["hosts"]) if one["hosts"] else "nobody"
            if rows and x < rows[-1]["x"] + rows[-1]["w"]:
                rows[-1]["w"] = round(max(rows[-1]["w"], x + width - rows[-1]["x"]), 2)
                continue
            rows.append({"x": x, "w": width, "label": words if width > 10 * len(words) and len(rows) < 3 else ""})
    return rows


def _flags(report: Report, scale: Scale) -> list[Flag]:
    """Vertical lines for single events. If two are close together, the text of the later one is placed higher."""
    flagged = [one for one in report["events"] if one["kind"] in _MOMENTS and scale.shows(one["at"], one["at"])]
    placed: list[Flag] = []
    for one in flagged[:MOMENTS]:
        x, label, level = scale(one["at"]), f"{one['host']}: {_MOMENTS[one['kind']]}", 0
        while any(each["level"] == level and x - each["x"] < 7.5 * len(each["label"]) + 8 for each in placed):
            level += 1
        placed.append({"x": x, "label": label, "class": "moment", "level": level, "left": x > WIDTH - 140})
    return placed
