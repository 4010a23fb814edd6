# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each row of docs/limits.md has a trial in the lab, and each trial a row. The trials are read here, not run."""

from __future__ import annotations

import ast
from pathlib import Path

ROOT = Path(__file__).parents[3]


def rows():
    """(heading, first cell) of each row of the page."""
    for section in (ROOT / "docs" / "limits.md").read_text(encoding="utf-8").split("\n## ")[1:]:
        heading, *lines = section.splitlines()
        for line in [line for line in lines if line.startswith("|")][2:]:
            yield heading, line.split("|")[1].strip()


def trials():
    """The arguments of each `Row(...)` of tests/lab/support/limit_trials.py."""
    for path in (ROOT / "tests" / "lab").rglob("*.py"):
        text = path.read_text(encoding="utf-8")
        if "from limit_trials import" in text:
            for node in ast.walk(ast.parse(text)):
                if isinstance(node, ast.Call) and getattr(node.func, "id", "") == "Row":
                    yield tuple(ast.literal_eval(one) for one in node.args)


def test_no_row_of_the_page_is_left_out():
    page, tried = set(rows()), set()
    for section, what in trials():
        matches = {row for row in page if section in row[0] and what == row[1]}
        assert len(matches) == 1, f"docs/limits.md has {len(matches)} rows {what!r} under {section!r}"
        tried |= matches
    assert page
    assert sorted(page - tried) == []
