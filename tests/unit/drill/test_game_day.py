# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The report of a game day: a row for each drill, its verdict, and the differences from the game day before."""

from __future__ import annotations

import re

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.drill import bounds, game_day, report
from ansible_collections.lvs.cluster.plugins.plugin_utils.drill.timeline import timeline

from .logs import log

DRILLS = [{"scenario": "kill", "title": "The engine is killed"}, {"scenario": "stop", "title": "<b>Stop</b>"}]


def drill(scenario="kill", limit=None, **how):
    named = report.Scenario(scenario, "", "silent", "d1", "agent")
    limits = report.Limits(limit, None)
    return report.report(timeline(log(**how)), named, bounds.bound("silent", bounds.Vrrp(2, 1, 100)), limits)


def day(*results, started="2026-12-21T08:00:00Z", drills=DRILLS):
    """A game day; each result is a drill's report, a failure, or None for a drill that has begun."""
    record = game_day.begin("Release", started, drills)
    for number, result in enumerate(results):
        failure = result if isinstance(result, str) else ""
        game_day.enter(record, number, None if failure else result, "../kill-1/report.html", failure)
    return record


@pytest.mark.parametrize(
    ("results", "rows", "verdict"),
    [
        ((), ["not played", "not played"], "unfinished"),
        ((None,), ["unfinished", "not played"], "unfinished"),
        ((drill(),), ["passed", "not played"], "unfinished"),
        ((drill(), drill("stop")), ["passed", "passed"], "passed"),
        ((drill(fault=None), drill("stop")), ["unmeasured", "passed"], "unmeasured"),
        ((drill(limit=3),), ["failed", "not played"], "failed"),
        ((drill(), "no route"), ["passed", "failed"], "failed"),
    ],
)
def test_verdicts(results, rows, verdict):
    record = day(*results)
    assert [row["verdict"] for row in record["drills"]] == rows
    assert record["verdict"] == verdict


def test_a_drill_that_was_broken_off_has_failed_without_a_limit():
    record = day(None)
    game_day.enter(record, 0, drill(), "", "broken off")
    assert (record["drills"][0]["verdict"], record["drills"][0]["reasons"]) == ("failed", ["broken off"])


def test_differences():
    """The second drill of a scenario is compared with the second one of then, in whatever order the others are."""
    twice = [DRILLS[0], DRILLS[1], DRILLS[0]]
    short, long = drill(dark=(1003.0, 1003.4)), drill()
    before = day(short, drill("stop"), long, started="2026-06-20T08:00:00Z", drills=twice)
    now = day(long, long, drill("reboot"), drills=twice)
    game_day.compare_with(now, before, "../before/report.html")
    assert game_day.changed(now["drills"][0], "blackout")["judgement"] == "worse"
    assert game_day.changed(now["drills"][1], "blackout")["judgement"] == "same"
    assert now["drills"][2]["comparison"] is None
    assert game_day.summary(now)[0] == (
        "1. kill on d1: passed, 3.51 s without a response, 350 of 1000 requests lost; last time 0.41 s (worse)"
    )


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ({}, True),
        ({"name": "Other"}, False),
        ({"started": "2026-12-21T08:00:00Z"}, False),
        ({"format": "lvs.cluster drill report"}, False),
    ],
)
def test_which_report_is_the_previous_one(change, expected):
    assert game_day.is_previous(day(), {**day(started="2026-06-20T08:00:00Z"), **change}) is expected
    assert game_day.is_previous(day(), ["no report"]) is False


def test_the_page():
    now = day(drill(limit=3), "<script>")
    game_day.compare_with(now, day(drill(dark=(1003.0, 1003.4)), started="2026-06-20T08:00:00Z"), "../b/report.html")
    text = game_day.page(now)
    assert not re.search(r"<script|<b>Stop|url\(|@import", text)
    assert re.findall(r'href="([^"]*)"', text) == ["../b/report.html", "../kill-1/report.html", "../kill-1/report.html"]
    words = re.sub(r"\s+", " ", re.sub(r"<style>.*</style>|<[^>]*>", " ", text, flags=re.DOTALL))
    assert "3.51 s limit 3.00 s, theory allows 3.61 s last time 0.41 s, worse" in words
    assert "350 of 1000 last time 40, worse" in words
    assert "blackout 3.510 s is above max_blackout 3 s" in words
    assert text.count("<tr>") == text.count("</tr>") == 3
