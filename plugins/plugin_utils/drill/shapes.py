# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The types of a diagram, as the template picture.svg.j2 reads them. Coordinates are in SVG units."""

from __future__ import annotations

from typing import TypedDict

Shape = TypedDict(
    "Shape", {"kind": str, "x": float, "y": float, "w": float, "h": float, "class": str, "title": str}, total=False
)
"""kind: rect, flag or cross. Only a rect has a size and a class, which is its colour."""
Flag = TypedDict("Flag", {"x": float, "label": str, "class": str, "level": int, "left": bool})
"""A vertical line. level: the line of text above the diagram that has its label."""


class _Lane(TypedDict):
    label: str
    height: float
    shapes: list[Shape]


class Lane(_Lane, total=False):
    """One row. last: False if the next row is of the same kind, and so is drawn close to it."""

    note: str
    last: bool
    y: float


class Tick(TypedDict):
    """A label on the time axis."""

    x: float
    label: str


class Band(TypedDict):
    """A shaded area across all rows."""

    x: float
    w: float
    label: str


class LegendEntry(TypedDict):
    """A symbol of the diagram and its meaning. symbol: the CSS class of the shapes that it stands for."""

    x: float
    symbol: str
    label: str
