# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The report of a game day: one row for each drill of its plan, and the differences from the previous game day; pure.

The document for JSON contains the whole report of each drill. It is written anew when a drill begins and when it ends,
so a controller that fails leaves the rows of all drills until then.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, TypedDict

from ansible_collections.lvs.cluster.plugins.plugin_utils.drill import compare
from ansible_collections.lvs.cluster.plugins.plugin_utils.drill import page as drill_page

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.drill.report_types import Report

FORMAT = "lvs.cluster game day report"
VERSION = 1
NOT_PLAYED, UNFINISHED = "not played", "unfinished"
"""The verdicts of drills without a report: those that have not begun, and one that has not ended."""


class Drill(TypedDict):
    """The row of one drill. page: the path of its HTML page."""

    verdict: str
    reasons: list[str]
    page: str
    report: Report | None
    comparison: compare.Comparison | None
    scenario: str
    title: str


class Document(TypedDict):
    """The whole report. previous: `started`, `verdict` and `page` of the game day that it is compared with."""

    format: str
    version: int
    name: str
    started: str
    verdict: str
    previous: dict[str, str] | None
    drills: list[Drill]


def begin(name: str, started: str, scenarios: Iterable[Mapping[str, str]]) -> Document:
    """The report before the first drill. scenarios: `scenario` and `title` of each drill."""
    drills: list[Drill] = [
        {
            "verdict": NOT_PLAYED,
            "reasons": [],
            "page": "",
            "report": None,
            "comparison": None,
            "scenario": one["scenario"],
            "title": one["title"],
        }
        for one in scenarios
    ]
    return {"format": FORMAT, "version": VERSION, "name": name, "started": started, "verdict": UNFINISHED,
            "previous": None, "drills": drills}  # fmt: skip


def enter(document: Document, number: int, report: Report | None, page: str = "", failure: str = "") -> None:
    """Enter what is known of drill `number`, counted from 0.

    report: the drill's own report. page: the path of its HTML page. failure: why the drill did not end as it should.
    Without a report and a failure, the drill has begun.
    """
    row = document["drills"][number]
    reasons = list(report["reasons"]) if report else []
    verdict = report["verdict"] if report else UNFINISHED
    if failure and verdict != "failed":
        verdict, reasons = "failed", [failure, *reasons]
    row.update({"verdict": verdict, "reasons": reasons, "page": page, "report": report})
    verdicts = [one["verdict"] for one in document["drills"]]
    order = ("failed", NOT_PLAYED, UNFINISHED, "unmeasured", "passed")
    worst = next(one for one in order if one in verdicts)
    document["verdict"] = UNFINISHED if worst == NOT_PLAYED else worst


def is_previous(document: Document, other: object) -> bool:
    """Whether `other` is the report of an earlier game day with the same plan."""
    return (
        isinstance(other, dict)
        and (other.get("format"), other.get("version")) == (FORMAT, VERSION)
        and other.get("name") == document["name"]
        and str(other.get("started")) < document["started"]
    )


def compare_with(document: Document, previous: Document, page: str) -> None:
    """Enter the differences from an earlier game day. page: the path of its HTML page.

    A drill is compared with the one of the same scenario, address and port. If there are several, their order decides.
    """
    document["previous"] = {"started": previous["started"], "verdict": previous["verdict"], "page": page}
    earlier = [one["report"] for one in previous["drills"] if one["report"]]
    for row in document["drills"]:
        if row["report"]:
            same = next((one for one in earlier if _subject(one) == _subject(row["report"])), None)
            if same is not None:
                earlier.remove(same)
                row["comparison"] = compare.compare(same, row["report"])


def _subject(report: Report) -> tuple[object, ...]:
    return report["scenario"]["name"], report["probe"]["address"], report["probe"]["port"]


def summary(document: Document) -> list[str]:
    """One line for each drill, for a terminal."""
    return [f"{number}. {_line(row)}" for number, row in enumerate(document["drills"], 1)]


def _line(row: Drill) -> str:
    report = row["report"]
    if not report:
        return f"{row['scenario']}: {row['verdict']}" + (f" ({'; '.join(row['reasons'])})" if row["reasons"] else "")
    measured = report["measured"]
    where = report["scenario"]["target"]
    text = (
        f"{row['scenario']} on {where}: {row['verdict']}, {measured['blackout']:.2f} s without a response,"
        f" {measured['lost']} of {measured['requests']} requests lost"
    )
    change = changed(row, "blackout")
    if change:
        text += f"; last time {change['old']:.2f} s ({change['judgement']})"
    return text + (f" ({'; '.join(row['reasons'])})" if row["reasons"] else "")


def changed(row: Drill, name: str) -> compare.Row | None:
    """How a measured value differs from the previous game day. None if there is nothing to compare."""
    rows = row["comparison"]["rows"] if row["comparison"] else []
    return next((one for one in rows if one["name"] == name and one["old"] is not None), None)


def page(document: Document) -> str:
    """The HTML page. It needs no other files, and links to the pages of the drills."""
    template = drill_page.template("game_day.html.j2")
    return template.render(day=document, changed=changed, longest=_longest(document))


def _longest(document: Document) -> float:
    """The time in seconds at the end of the page's bars, a little more than the largest one that they show."""
    values = [0.0]
    for report in (row["report"] for row in document["drills"] if row["report"]):
        durations = (report["measured"]["blackout"], report["theory"]["seconds"], report["limits"]["max_blackout"])
        values += [value for value in durations if value is not None]
    return 1.02 * max(values)
