# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares two drill reports: which figures are better or worse, and whether they can be compared. Pure."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, TypedDict

if TYPE_CHECKING:
    from .report_types import Report

SECONDS: Final = ("blackout", "return_blackout", "detection", "vip_move", "first_answer", "held_pause")
COUNTS: Final = ("requests", "lost", "held", "kept", "broken", "silent", "datagrams", "datagrams_lost")
GOOD_WHEN_MORE = ("requests", "held", "kept", "datagrams")


class Row(TypedDict):
    """One measured value in both reports."""

    name: str
    old: float | None
    new: float | None
    difference: float | None
    judgement: str


class Comparison(TypedDict):
    """comparison.json. `verdicts` and `started` have the old report's value, then the new one's."""

    format: str
    version: int
    comparable: bool
    why_not: list[str]
    resolution: float
    verdicts: list[str]
    started: list[str]
    rows: list[Row]


def compare(old: Report, new: Report) -> Comparison:
    """The comparison as a document for JSON.

    Times that differ by no more than the coarser resolution of the two probes count as "same".
    """
    resolution = max(old["probe"]["resolution"], new["probe"]["resolution"])
    rows: list[Row] = []
    for name in SECONDS + COUNTS:
        old_value, now = old["measured"][name], new["measured"][name]
        row: Row = {"name": name, "old": old_value, "new": now, "difference": None, "judgement": "unknown"}
        if old_value is not None and now is not None:
            difference = now - old_value
            row["difference"] = round(difference, 6)
            row["judgement"] = _judge(name, difference, resolution)
        elif old_value is None and now is None:
            row["judgement"] = "same"
        rows.append(row)
    return {
        "format": "lvs.cluster drill comparison",
        "version": 1,
        "comparable": not _differences(old, new),
        "why_not": _differences(old, new),
        "resolution": resolution,
        "verdicts": [old["verdict"], new["verdict"]],
        "started": [old["started"], new["started"]],
        "rows": rows,
    }


def _judge(name: str, difference: float, resolution: float) -> str:
    if abs(difference) <= (resolution if name in SECONDS else 0):
        return "same"
    if name in ("requests", "datagrams", "held"):
        return "more" if difference > 0 else "fewer"
    better = difference > 0 if name in GOOD_WHEN_MORE else difference < 0
    return "better" if better else "worse"


def _differences(old: Report, new: Report) -> list[str]:
    """The reasons why the two reports cannot be compared, for example different scenarios."""
    before, now = _list_conditions(old), _list_conditions(new)
    return [f"{name}: {before[name]} and {now[name]}" for name in before if before[name] != now[name]]


def _list_conditions(report: Report) -> dict[str, object]:
    return {
        "scenario name": report["scenario"]["name"],
        "scenario engine": report["scenario"]["engine"],
        "probe address": report["probe"]["address"],
        "probe port": report["probe"]["port"],
        "theory seconds": report["theory"]["seconds"],
    }


def text(comparison: Comparison) -> str:
    """The comparison as a table for a terminal."""
    rows: list[tuple[str, ...]] = [("", comparison["started"][0], comparison["started"][1], "difference", "")]
    rows.append(("verdict", *comparison["verdicts"], "", ""))
    for row in comparison["rows"]:
        unit = " s" if row["name"] in SECONDS else ""
        rows.append(
            (
                row["name"],
                _show(row["old"], unit),
                _show(row["new"], unit),
                _show(row["difference"], unit, sign=True),
                row["judgement"],
            )
        )
    widths = [max(len(row[column]) for row in rows) for column in range(5)]
    lines = ["  ".join(cell.ljust(width) for cell, width in zip(row, widths)).rstrip() for row in rows]
    lines += [f"not comparable: {reason}" for reason in comparison["why_not"]]
    return "\n".join(lines) + "\n"


def _show(value: object, unit: str, sign: bool = False) -> str:
    if value is None:
        return "-"
    if unit:
        return f"{value:+.3f}{unit}" if sign else f"{value:.3f}{unit}"
    return f"{value:+d}" if sign else str(value)
