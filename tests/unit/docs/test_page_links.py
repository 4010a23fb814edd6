# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Links between the pages lead to files and headings that exist, so that the manual can be read on GitHub too."""

from __future__ import annotations

from pathlib import Path

import pytest

from .links import broken

ROOT = Path(__file__).parents[3]
PAGES = sorted(
    [*ROOT.glob("*.md"), *(path for folder in ("docs", "roles", "tests") for path in (ROOT / folder).rglob("*.md"))]
)


@pytest.mark.parametrize("path", PAGES, ids=lambda path: str(path.relative_to(ROOT)))
def test_links_lead_somewhere(path):
    assert list(broken(path)) == []


def test_a_broken_link_is_found(tmp_path):
    page = tmp_path / "page.md"
    page.write_text("# One place\n[a](#one-place) [b](#another) [c](gone.md) [d](page.md)\n\n[e]: no.md\n")
    assert list(broken(page)) == ["#another", "gone.md", "no.md"]
