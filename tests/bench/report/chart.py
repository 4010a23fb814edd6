# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Draws each headline as a pair of bars. The units differ, so each pair has its own scale. Pure."""

from __future__ import annotations

from collections.abc import Sequence
from xml.sax.saxutils import escape

from .figures import Headline, format_number

WIDTH, TOP, ROW = 900, 32, 40
LEFT, LONGEST, SHORTEST = 400, 240, 2
"""Where the bars begin, the length of the greater one of a pair, and the length that stands for 0."""
OURS, THEIRS = "#1f6fb2", "#a6adb5"


def draw(headlines: Sequence[Headline]) -> str:
    height = TOP + ROW * len(headlines)
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" font-family="sans-serif" font-size="13">',
        "<!-- Copyright (c) 2026, lvs.cluster authors; SPDX-License-Identifier: GPL-3.0-or-later -->",
        f'<rect width="{WIDTH}" height="{height}" fill="#fff"/>',
        _write(LEFT, 18, "Shorter is better. Each pair has its own scale.", colour="#666"),
    ]
    for number, headline in enumerate(headlines):
        parts += _draw_pair(headline, TOP + ROW * number)
    return "\n".join((*parts, "</svg>\n"))


def _draw_pair(headline: Headline, top: int) -> list[str]:
    what, ours, theirs, unit, other = headline
    parts = [_write(LEFT - 10, top + 19, what, "end")]
    for y, value, name, colour in ((top, ours, "lvs.cluster", OURS), (top + 15, theirs, other, THEIRS)):
        length = max(SHORTEST, LONGEST * value / (max(ours, theirs) or 1))
        parts.append(f'<rect x="{LEFT}" y="{y}" width="{length:.1f}" height="13" fill="{colour}"/>')
        parts.append(_write(LEFT + length + 6, y + 11, f"{format_number(value)} {unit}: {name}"))
    return parts


def _write(x: float, y: float, text: str, anchor: str = "start", colour: str = "#222") -> str:
    return f'<text x="{x:.0f}" y="{y}" text-anchor="{anchor}" fill="{colour}">{escape(text)}</text>'
