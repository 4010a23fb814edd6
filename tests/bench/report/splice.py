# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Puts a few new sections into the published page, whose other results may no longer be stored. Pure."""

from __future__ import annotations

import re

from . import page
from .figures import Headline

_BEFORE_HEADING = re.compile(r"^(?=#+ )", re.MULTILINE)
_HEADLINE = re.compile(r"^\| \[(.*)\]\((#.*)\) \| (\S+) (.*) \| (\S+) \4(?: \((.*)\))? \|.*\|\n", re.MULTILINE)
_BEFORE_HEADLINES = re.compile(r"^\| less is better .*\n.*\n", re.MULTILINE)


def splice(published: str, text: str, results: page.Results) -> str:
    """Renew all under the headings of these results, and their headlines. text: of page.md."""
    written = page.write(text, {**dict.fromkeys(page.PLACE.findall(text)), **results})
    old, new = _split(published), _split(written)
    blocks, rows = [], []
    for heading, source in _split(text).items():
        is_new = heading not in old or any(name in results for name in page.PLACE.findall(source))
        blocks.append(new[heading] if is_new else old[heading])
        link = page.link(heading.lstrip("# "))
        rows += [row[0] for row in _HEADLINE.finditer(written if is_new else published) if row[2] == link]
    return _BEFORE_HEADLINES.sub(lambda head: head[0] + "".join(rows), _HEADLINE.sub("", "".join(blocks)))


def read_headlines(published: str) -> list[Headline]:
    return [
        Headline(what, float(ours.replace(",", "")), float(theirs.replace(",", "")), unit, other or "keepalived")
        for what, _link, ours, unit, theirs, other in _HEADLINE.findall(published)
    ]


def _split(text: str) -> dict[str, str]:
    return {block.partition("\n")[0]: block for block in _BEFORE_HEADING.split(text)}
