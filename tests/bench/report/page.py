# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renews the figures in tests/bench/results.md, and leaves its text alone. Pure.

A *place* is what stands between the lines `<!-- NAME -->` and `<!-- end -->`. NAME is that of a section, or `headlines`
or `machine`.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING

from . import figures
from .figures import Headline, format_number

if TYPE_CHECKING:
    from .runs import Result

FOLDER, NAME, CHART = "tests/bench", "results.md", "benchmarks.svg"
PLACE = re.compile(r"^<!-- ([a-z-]+) -->$.*?^<!-- end -->$", re.MULTILINE | re.DOTALL)
_HEADING = re.compile(r"^#+ (.*)$", re.MULTILINE)
_HEADLINE = re.compile(r"^\| \[(.*)\]\((#.*)\) \| (\S+) (.*) \| (\S+) \4(?: \((.*)\))? \|.*\|$", re.MULTILINE)
Results = Mapping[str, "Result | None"]
"""By the name of each section; None if it was not measured."""


def renew_sections(text: str, results: Results) -> str:
    """The page with the tables and headlines of these sections. Those of the others stay."""
    parts = {name: _write_section(result) for name, result in results.items()}
    return _fill(text, {**parts, "headlines": _write_headlines(text, results)})


def renew_machine(text: str, results: Results) -> str:
    return _fill(text, {"machine": _write_machine([result for result in results.values() if result])})


def read_headlines(text: str) -> list[Headline]:
    return [
        Headline(what, float(ours.replace(",", "")), float(theirs.replace(",", "")), unit, other or "keepalived")
        for what, _link, ours, unit, theirs, other in _HEADLINE.findall(text)
    ]


def _fill(text: str, parts: Mapping[str, str]) -> str:
    def replace(place: re.Match[str]) -> str:
        name = place[1]
        return f"<!-- {name} -->\n\n{parts[name]}\n\n<!-- end -->" if name in parts else place[0]

    return PLACE.sub(replace, text)


def collect(kind: type, results: Results) -> list[tuple]:
    """(section, figure) for all headlines or targets."""
    return [(name, one) for name, result in results.items() if result for one in figures.find(kind, result.output)]


def link(title: str) -> str:
    return "#" + re.sub(r"[^\w\- ]", "", title.lower()).replace(" ", "-")


def _table(*rows: Iterable[str]) -> str:
    head, *body = map(tuple, rows)
    return "\n".join("| " + " | ".join(row) + " |" for row in (head, ("---",) * len(head), *body))


def _write_section(result: Result | None) -> str:
    if result is None:
        return "*Not measured.*"
    busy = "" if result.is_quiet else f", **while other programs used {result.other_load:.1f} cores**"
    return "\n\n".join((f"`{result.command}`{busy}:", *figures.find_tables(result.output)))


def _write_headlines(text: str, results: Results) -> str:
    """Each row links to the heading above its section, which also identifies the rows that stay."""
    rows: dict[str, list[str]] = {}
    for place in PLACE.finditer(text):
        name, anchor = place[1], link(_HEADING.findall(text, 0, place.start())[-1])
        if name in results:
            new = [_write_headline(one, anchor) for _name, one in collect(Headline, {name: results[name]})]
            rows[anchor] = rows.get(anchor, []) + new
        elif anchor not in rows:
            rows[anchor] = [row[0] for row in _HEADLINE.finditer(text) if row[2] == anchor]
    head = _table(("less is better", "lvs.cluster", "keepalived", "ratio"))
    table = "\n".join((head, *(row for some in rows.values() for row in some)))
    return f"![The figures of the following table, as pairs of bars]({CHART})\n\n{table}"


def _write_headline(headline: Headline, anchor: str) -> str:
    what, ours, theirs, unit, other = headline
    cells = (
        f"[{what}]({anchor})",
        f"{format_number(ours)} {unit}",
        f"{format_number(theirs)} {unit}" + ("" if other == "keepalived" else f" ({other})"),
        format_number(ours / theirs, 2) if theirs else "",
    )
    return f"| {' | '.join(cells)} |"


def _write_machine(results: list[Result]) -> str:
    if not results:
        return "*Not measured.*"
    setting, load = results[0].setting, max(result.other_load for result in results)
    dates = " and ".join(sorted({result.date for result in results}))
    busy = sum(not result.is_quiet for result in results)
    return _table(
        ("machine", setting.machine),
        ("software", setting.software),
        ("run", f"{dates}, {sum(result.seconds for result in results) / 60:.0f} minutes"),
        (
            "other programs",
            f"at most {load:.2f} cores just before and after each section"
            + (f"; **not quiet in {busy} of {len(results)} sections**" if busy else ""),
        ),
    )
