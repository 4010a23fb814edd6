# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Puts results into the text of page.md, in the place of each line `<!-- NAME -->`. Pure.

NAME is that of a section, or `headlines` or `machine`.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING

from . import figures
from .figures import Headline, format_number

if TYPE_CHECKING:
    from .runs import Result

CHART = "_static/benchmarks.svg"
PLACE = re.compile(r"^<!-- ([a-z-]+) -->$", re.MULTILINE)
_HEADING = re.compile(r"^(#+) (.*)$", re.MULTILINE)
_NOTE = re.compile(r"^<!-- The text .* -->$", re.MULTILINE)
_WRITTEN = "<!-- Written by `make bench`; the text is in tests/bench/page.md. -->"
Results = Mapping[str, "Result | None"]
"""By the name of each section; None if it was not measured."""


def write(text: str, results: Results) -> str:
    links = {place[1]: link(_HEADING.findall(text, 0, place.start())[-1][1]) for place in PLACE.finditer(text)}
    parts = {name: _write_section(result) for name, result in results.items()}
    parts["headlines"] = _write_headlines(results, links)
    parts["machine"] = _write_machine([result for result in results.values() if result])
    text = _NOTE.sub(_WRITTEN, text.replace("](../../docs/", "]("))
    return PLACE.sub(lambda place: parts[place[1]], text)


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


def _write_headlines(results: Results, links: Mapping[str, str]) -> str:
    rows = [
        (
            f"[{what}]({links[name]})",
            f"{format_number(ours)} {unit}",
            f"{format_number(theirs)} {unit}" + ("" if other == "keepalived" else f" ({other})"),
            format_number(ours / theirs, 2) if theirs else "",
        )
        for name, (what, ours, theirs, unit, other) in collect(Headline, results)
    ]
    table = _table(("less is better", "lvs.cluster", "keepalived", "ratio"), *rows)
    return f"![The ratios of the following table, as bars]({CHART})\n\n{table}"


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
