# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The search of the built manual puts the right page first for the terms that operators use.

This follows Sphinx' ranking without a build: a page whose title is the query wins. Then come the pages that have all
words and one of them in a heading, in the order of their titles. The pages of modules have their summary as a title.
"""

from __future__ import annotations

import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[3]
STEM_LENGTH = 6


def read_pages():
    """By the name of each page of the site: its headings and its text, in lower case."""
    pages = {}
    for path in (ROOT / "docs").rglob("*.md"):
        text = path.read_text(encoding="utf-8").lower()
        prose = re.sub(r"```.*?```", "", text, flags=re.DOTALL)
        pages[path.stem] = (re.findall(r"^#+ (.*)$", prose, re.MULTILINE), text)
    del pages["DESIGN"]
    for path in (ROOT / "plugins" / "modules").glob("*.py"):
        text = path.read_text(encoding="utf-8").lower()
        for summary in re.findall(r"^short_description: (.*)$", text, re.MULTILINE):
            pages[path.stem] = ([f"lvs.cluster.{path.stem} module - {summary}"], text)
    return pages


def find_first(query):
    stems = [re.compile(rf"\b{word[:STEM_LENGTH]}") for word in query.split()]
    ranks = []
    for name, (headings, text) in read_pages().items():
        if all(stem.search(text) for stem in stems) and any(stem.search("\n".join(headings)) for stem in stems):
            ranks.append((headings[0] != query, headings[0], name))
    return min(ranks)[-1] if ranks else None


@pytest.mark.parametrize(
    ("query", "page"),
    [
        ("load balancer", "concepts"),
        ("VIP", "concepts"),
        ("floating IP", "floating-address"),
        ("DSR", "dr"),
        ("sticky sessions", "services"),
        ("split brain", "connections"),
        ("failback", "connections"),
        ("maintenance", "maintenance"),
        ("uninstall", "quickstart"),
        ("troubleshooting", "at-night"),
        ("BGP", "routers"),
    ],
)
def test_the_first_result(query, page):
    assert find_first(query.lower()) == page
