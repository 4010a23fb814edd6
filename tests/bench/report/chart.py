# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Draws the headlines as bars: ratios on a logarithmic scale, wins to the left and losses to the right. Pure."""

from __future__ import annotations

import math
from collections.abc import Sequence
from xml.sax.saxutils import escape

from .figures import Headline, format_number

WIDTH, TOP, ROW = 860, 48, 38
MIDDLE, DECADE, DECADES = 630, 85, 2
"""The place of the ratio 1, the length of a factor of ten, and how many of these fit on each side."""
WIN, LOSS = "#283", "#c33"


def draw(headlines: Sequence[Headline]) -> str:
    height = TOP + ROW * len(headlines) + 8
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" font-family="sans-serif" font-size="13">',
        "<!-- Copyright (c) 2026, lvs.cluster authors; SPDX-License-Identifier: GPL-3.0-or-later -->",
        f'<rect width="{WIDTH}" height="{height}" fill="#fff"/>',
        _write(MIDDLE - 10, 16, "lvs.cluster needs less", "end", WIN),
        _write(MIDDLE + 10, 16, "needs more", "start", LOSS),
    ]
    for power in range(-DECADES, DECADES + 1):
        x, colour = MIDDLE + power * DECADE, "#ddd" if power else "#222"
        parts.append(f'<path d="M{x} {TOP - 6}V{height - 8}" stroke="{colour}"/>')
        parts.append(_write(x, TOP - 12, format_number(10**power), "middle", "#666"))
    for number, headline in enumerate(headlines):
        parts += _draw_bar(headline, TOP + ROW * number)
    return "\n".join((*parts, "</svg>\n"))


def _draw_bar(headline: Headline, top: int) -> list[str]:
    what, ours, theirs, unit, other = headline
    ratio = ours / theirs if theirs else math.inf
    if ours == theirs:  # also if neither has lost anything
        ratio = 1
    length = DECADE * math.log10(max(10**-DECADES, min(10**DECADES, ratio)))
    colour, anchor, gap = (WIN, "end", -5) if ratio <= 1 else (LOSS, "start", 5)
    return [
        _write(8, top + 14, what),
        _write(8, top + 29, f"{format_number(ours)} {unit}; {other} {format_number(theirs)} {unit}", colour="#666"),
        f'<rect x="{MIDDLE + min(0, length):.1f}" y="{top + 8}" width="{abs(length):.1f}" height="18" fill="{colour}"/>',
        _write(MIDDLE + length + gap, top + 22, format_number(ratio, 2), anchor),
    ]


def _write(x: float, y: float, text: str, anchor: str = "start", colour: str = "#222") -> str:
    return f'<text x="{x:.0f}" y="{y}" text-anchor="{anchor}" fill="{colour}">{escape(text)}</text>'
