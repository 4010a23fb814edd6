# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts a report to JUnit XML, with one test suite for the drill and one test case for each limit. Pure."""

from __future__ import annotations

from typing import TYPE_CHECKING
from xml.sax.saxutils import escape, quoteattr

if TYPE_CHECKING:
    from .report_types import Report


def junit(report: Report) -> str:
    """The XML text."""
    scenario = report["scenario"]["name"]
    cases = _cases(report)
    failures = sum(1 for _name, _time, failure in cases if failure)
    suite = (
        f"<testsuite name={quoteattr('lvs.cluster.drill.' + scenario)} tests="
        f'"{len(cases)}" failures="{failures}" errors="0" skipped="0" time="{report["duration"]}"'
    )
    rows = [
        '<?xml version="1.0" encoding="UTF-8"?>',
        f"{suite} timestamp={quoteattr(report['started'].rstrip('Z'))}>",
        " <properties>",
        *(
            f"  <property name={quoteattr(key)} value={quoteattr(str(value))}/>"
            for key, value in report["measured"].items()
        ),
        " </properties>",
    ]
    for name, time, failure in cases:
        head = f" <testcase classname={quoteattr('drill.' + scenario)} name={quoteattr(name)} time={quoteattr(time)}"
        if failure:
            rows += [head + ">", f"  <failure message={quoteattr(failure)}>{escape(failure)}</failure>", " </testcase>"]
        else:
            rows.append(head + "/>")
    return "\n".join([*rows, "</testsuite>", ""])


def _cases(report: Report) -> list[tuple[str, str, str]]:
    """(name, seconds, reason of the failure or "") for each limit that is set, and for the drill itself."""
    reasons = list(report["reasons"])
    measured = report["measured"]
    rows = []
    for name, limit, time in (
        ("max_blackout", report["limits"]["max_blackout"], measured["blackout"]),
        ("max_lost", report["limits"]["max_lost"], report["duration"]),
    ):
        if limit is not None:
            own_reasons = [reason for reason in reasons if name in reason]
            reasons = [reason for reason in reasons if reason not in own_reasons]
            rows.append((name, str(time), "; ".join(own_reasons)))
    rows.append(("measured", str(report["duration"]), "; ".join(reasons)))
    return rows
