# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Links between the pages lead to files and headings that exist, so that the manual can be read on GitHub too."""

from __future__ import annotations

import os
import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[3]
GENERATED = "docs/collection/index"
"""Made by `make docs` from the modules and roles."""
PAGES = sorted([*ROOT.glob("*.md"), *(ROOT / "docs").rglob("*.md"), *(ROOT / "roles").glob("*/README.md")])


def headings(path):
    """The anchors that GitHub and the built manual give the headings of a page."""
    titles = re.findall(r"^#+ (.*)$", path.read_text(), re.MULTILINE)
    return {re.sub(r"[^\w\- ]", "", title.lower()).replace(" ", "-") for title in titles}


def broken(path):
    """The links of a page to places in this repository that are not there."""
    text = re.sub(r"```.*?```", "", path.read_text(), flags=re.DOTALL)
    for link in re.findall(r"\]\(([^)\s]+)\)", text) + re.findall(r"^\[[^\]]+\]: (\S+)", text, re.MULTILINE):
        if "://" in link:
            continue
        name, _hash, heading = link.partition("#")
        target = Path(os.path.normpath(path.parent / name)) if name else path
        if target == ROOT / GENERATED:
            continue
        if not target.exists() or (heading and heading not in headings(target)):
            yield link


@pytest.mark.parametrize("path", PAGES, ids=lambda path: str(path.relative_to(ROOT)))
def test_links_lead_somewhere(path):
    assert list(broken(path)) == []


def test_a_broken_link_is_found(tmp_path):
    page = tmp_path / "page.md"
    page.write_text("# One place\n[a](#one-place) [b](#another) [c](gone.md) [d](page.md)\n\n[e]: no.md\n")
    assert list(broken(page)) == ["#another", "gone.md", "no.md"]
