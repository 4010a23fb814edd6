# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Servers of different speed under one load, whose weights follow what their agents say.

`python tests/unit/pool/load_model.py` draws the picture of docs/internals/balancing.md.
"""

from __future__ import annotations

import pathlib
import sys

ROOT = pathlib.Path(__file__).parents[3]
sys.path.insert(0, str(ROOT / "agent"))

from lvs_agent.pool.weights import Load, LoadSettings, after_answer  # noqa: E402

PICTURE = ROOT / "docs" / "_static" / "load.svg"
INTERVAL = 2  # s
WIDTH, HEIGHT, LEFT, TOP = 640, 240, 40, 16


def shares(speeds, load, delay, lasting, following, answers):
    """The shares after each answer. Agents say how idle their server was `delay` intervals ago, and `lasting` is the part
    of the connections that outlives an interval."""
    loads = [Load() for _server in speeds]
    carried = [load / len(speeds)] * len(speeds)
    idle = [[100.0] * (delay + 1) for _server in speeds]
    history = []
    for _answer in range(answers):
        whole = sum(each.applied for each in loads)
        for number, speed in enumerate(speeds):
            carried[number] = lasting * carried[number] + (1 - lasting) * load * loads[number].applied / whole
            idle[number].append(100 * max(0.0, 1 - carried[number] / speed))
        loads = [
            after_answer(following, each, idle[number][-1 - delay], 0, drain=False, max_connections=None)
            for number, each in enumerate(loads)
        ]
        history.append([each.applied for each in loads])
    return history


def slow_server(damping, answers=100):
    """The share of a server with a third of the others' speed, at half of the load that all can take."""
    return [row[-1] for row in shares((3, 3, 1), 3.5, 2, 0.5, LoadSettings(damping=damping), answers)]


def drawn(lines, title, end, *, low=False):
    """An SVG picture of percentages over time; lines: 100 values by label and colour; end: the time of the last one; low:
    the labels stand at the bottom."""
    right, down, middle = (WIDTH - LEFT) / 100, (HEIGHT - 2 * TOP) / 100, LEFT + (WIDTH - LEFT) / 2
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {HEIGHT}" font-family="sans-serif" font-size="11">',
        f"<title>{title}</title>",
        f'<rect width="{WIDTH}" height="{HEIGHT}" fill="#fff"/>',
    ]
    for percent in (0, 50, 100):
        y = TOP + (100 - percent) * down
        parts.append(f'<path d="M{LEFT} {y:g}H{WIDTH}" stroke="#ccc"/><text x="2" y="{y + 4:g}">{percent} %</text>')
    for number, ((label, colour), values) in enumerate(lines.items()):
        points = " ".join(f"{LEFT + n * right:g},{TOP + (100 - value) * down:g}" for n, value in enumerate(values))
        parts.append(f'<polyline points="{points}" fill="none" stroke="{colour}" stroke-width="2"/>')
        y = (HEIGHT // 2 if low else TOP) + 14 * (number + 1)
        parts.append(f'<text x="{middle:g}" y="{y}" fill="{colour}">{label}</text>')
    parts.append(f'<text x="{WIDTH}" y="{HEIGHT - 2}" text-anchor="end">{end}</text></svg>')
    return "\n".join(parts) + "\n"


def picture():
    """The one of the manual."""
    colours = {0: "#c33", 50: "#b80", 90: "#283"}
    lines = {(f"agent_damping {damping}", colour): slow_server(damping) for damping, colour in colours.items()}
    return drawn(lines, "Share of a slow server's weight over time, by damping", f"{INTERVAL * 100} s")


if __name__ == "__main__":
    PICTURE.write_text(picture())
