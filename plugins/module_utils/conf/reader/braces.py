# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds the block with a missing or additional closing brace, by its indentation.

After such a mistake, each closing brace closes a different block than intended.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from .. import model
from ..findings import TOLERATED
from ..model.spec import BLOCK, GONE, LINE, homes, spec
from ..syntax.words import split

if TYPE_CHECKING:
    from ..model.spec import Spec
    from ..syntax.positions import Positions
    from ..syntax.tree import Builder, Node

# findings about lines that are in the wrong block because of an additional brace
_FOLLOWS = ("misplaced-keyword", "unknown-keyword", "missing-keyword")
_NOT_BRACES = re.compile(r'"[^"]*"|[#!].*|\\.')


def harmless(builder: Builder, places: Positions) -> bool:
    """Whether all keywords are in the right blocks, although closing braces are missing at the end or there are too
    many.

    keepalived reads such a file as intended, so the finding is tolerated and the braces are ignored.
    """
    stray = next((node for node in builder.top if node[0] == "}"), None)
    nodes = [node for node in builder.top if node[0] != "}"]
    if not _at_home(spec(model.Document), nodes, closed_early=stray is not None):
        return False
    if builder.open:
        place, text = _last_open(builder, places)
        help_text = "write '}' at its end"
        places.find(
            TOLERATED, "unclosed-block", f"the block '{text}' is not closed", place, text=text, help_text=help_text
        )
    if stray is not None:
        places.find(TOLERATED, "extra-brace", "this '}' has no opening brace", stray[1], help_text="remove it")
        builder.top[:] = nodes
    return True


def _at_home(of: Spec, nodes: list[Node], *, closed_early: bool) -> bool:
    """Whether no line in a block or in its inner blocks belongs to another block.

    closed_early: there is a brace too many, so an unknown line behind a block may be an item of that block.
    """
    may_be_item = False
    for text, _place, children in nodes:
        word = split(text)[0] if text else ""
        entry = of.words.get(word)
        if children is not None:
            may_be_item = closed_early
        elif entry is None and (word in GONE or not (may_be_item or word in homes())):
            continue
        if entry is None or (entry.mode == LINE) != (children is None):
            return False
        if entry.mode == BLOCK and not _at_home(spec(entry.kind.block), children or [], closed_early=closed_early):
            return False
    return True


def _last_open(builder: Builder, places: Positions) -> tuple[int, str]:
    """The place and text of the block without a closing brace."""
    level, place = builder.open[-1]
    text = next((node[0] for node in level if node[1] == place), "")
    return _by_indentation(places, places.order(builder.open[0][1])) or (place, text)


def unclosed(builder: Builder, places: Positions) -> None:
    """Record one error at the first line of the block without a closing brace."""
    place, text = _last_open(builder, places)
    message = f"the block '{text}' is not closed" if text else "this '{' is not closed"
    places.find("error", "unclosed-block", message, place, text=text, help_text="write '}' at its end")


def extra(builder: Builder, places: Positions) -> None:
    """Record one error for an additional closing brace, and remove the findings that it caused."""
    place = _too_far_right(places)
    if place is None:
        place = next((node[1] for node in builder.top if node[0] == "}"), 1)
    file, line, _text = places.line(place)
    places.findings[:] = [
        finding
        for finding in places.findings
        if finding.code not in _FOLLOWS or (finding.file, finding.line) < (file, line)
    ]
    places.find("error", "extra-brace", "this '}' has no opening brace", place, help_text="remove it")


def _too_far_right(places: Positions) -> int | None:
    """The place of the first closing brace that is indented more than its block, or that closes no block."""
    open_blocks: list[int] = []
    for file, (_name, lines) in enumerate(places.files):
        for number, line in enumerate(lines, 1):
            text = _NOT_BRACES.sub("", line.expandtabs(8)).rstrip()
            indent = len(text) - len(text.lstrip())
            for char in text:
                if char == "{":
                    open_blocks.append(indent)
                elif char == "}" and (not open_blocks or (text.strip() == "}" and indent > open_blocks[-1])):
                    return places.first(file) + number
                elif char == "}":
                    open_blocks.pop()
    return None


def _by_indentation(places: Positions, start: int) -> tuple[int, str] | None:
    """(place, text) of the first block whose closing brace is indented less than the block itself.

    start: the place of the outermost open block. All blocks before it are closed, however they are indented.
    """
    open_blocks: list[tuple[int, int, str]] = []
    for file, (_name, lines) in enumerate(places.files):
        for number, line in enumerate(lines, 1):
            if places.first(file) + number < start:
                continue
            bare = _NOT_BRACES.sub("", line.expandtabs(8)).rstrip()
            text = bare.strip()
            indent = len(bare) - len(bare.lstrip())
            if open_blocks and text and indent < open_blocks[-1][0]:
                return open_blocks[-1][1], open_blocks[-1][2]
            if open_blocks and text and text[0] not in "{}" and indent == open_blocks[-1][0]:
                return open_blocks[-1][1], open_blocks[-1][2]
            for char in text:
                if char == "{":
                    open_blocks.append((indent, places.first(file) + number, text.rstrip("{ ")))
                elif char == "}" and open_blocks:
                    open_blocks.pop()
    return None
