# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Gives a line to findings about a document that name their blocks and keyword, but have no position."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from .syntax.expand import Expander, Opener
from .syntax.positions import Positions
from .syntax.tree import Builder

if TYPE_CHECKING:
    from .findings import Finding
    from .syntax.tree import Node

_MAX_PLACED = 50
"""Each finding needs a pass over the whole file, so further ones stay without a line."""


def place(
    findings: Sequence[Finding],
    text: str,
    file: str,
    opener: Opener | None = None,
    config_id: str | None = None,
    *,
    quote: bool = True,
) -> list[Finding]:
    """The findings, those without a column moved to the line that their message names best.

    quote: show the line, with its secrets masked.
    """
    unplaced = [number for number, finding in enumerate(findings) if not finding.column][:_MAX_PLACED]
    placed = list(findings)
    if not unplaced:
        return placed
    positions = Positions()
    builder = Builder(positions)
    Expander(builder, positions, opener, config_id, None).file(file, text)
    for number in unplaced:
        words = {word.rstrip(":") for word in re.split(r"[\s,]+", placed[number].message)}
        score, node = max(_scores(builder.top, words, 0), key=lambda one: one[0], default=(0, ("", 0, None)))
        if score:
            name, line, source = positions.line(node[1])
            column = positions.column(node[1], 0, node[0])
            placed[number] = replace(placed[number], file=name, line=line, column=column)
            if quote:
                from .masking import without_secrets  # noqa: PLC0415 - a check of a valid file does not wait for it

                (placed[number],) = without_secrets([replace(placed[number], source_line=source)])
    return placed


def _scores(nodes: list[Node], words: set[str], outer: int) -> Iterator[tuple[int, Node]]:
    """Each line that begins with one of the words, and how many of them it and the blocks around it have."""
    for node in nodes:
        first = [word.partition("/")[0] for word in node[0].split()[:3]]
        own = sum(word in words for word in first) if first and first[0] in words else 0
        if own:
            yield outer + own, node
        yield from _scores(node[2] or [], words, outer + own)
