# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Writes a document as text, with its keywords in the order of their declaration. read(write(document)) == document."""

from __future__ import annotations

from functools import lru_cache
from typing import TYPE_CHECKING, Any, Callable

from .kinds.blocks import Block, Checks, GroupBlocks
from .kinds.items import MemberLines
from .model.spec import spec
from .syntax.expand import AGENT
from .syntax.tree import MAX_LINE_LENGTH

if TYPE_CHECKING:
    from .kinds.fields import Keyword
    from .model import Document

_INDENT = "    "
_MEMBERS = MemberLines()
_PREFIX = f"@{AGENT} "
_block_kind: Callable[[type], Block] = lru_cache(maxsize=None)(Block)


def write(document: Document) -> str:
    """The text of a document. Raises ValueError with the keyword if a value cannot be written in the file."""
    lines: list[str] = []
    _block(document, "", lines)
    text = "\n".join(lines)
    return text + "\n" if text else ""


@lru_cache(maxsize=256)
def _keywords(block: type, attributes: tuple[str, ...]) -> tuple[Keyword, ...]:
    """The keywords for these attributes, in the order of their declaration."""
    return tuple(keyword for keyword in spec(block).keywords if keyword.attribute in attributes)


def _block(value: object, indent: str, lines: list[str]) -> None:
    own = vars(value)
    block: type = type(value)
    grows = spec(block).grows
    for keyword in _keywords(block, tuple(own)):
        item = own[keyword.attribute]
        if item is None or (item == () and keyword.attribute in grows):
            continue
        try:
            _keyword(keyword, item, indent, lines)
        except (ValueError, TypeError, AttributeError) as wrong:
            text = str(wrong)
            raise ValueError(text if text.startswith(f"{keyword.word}: ") else f"{keyword.word}: {text}") from None


def _keyword(keyword: Keyword, item: Any, indent: str, lines: list[str]) -> None:
    kind, start = keyword.kind, len(lines)
    occurrences = item if keyword.many else (item,)
    if isinstance(kind, Checks):
        for check in item:
            start = len(lines)
            _nested(_block_kind(type(check)), check.keyword, check, indent, lines)
            if check.agent:
                _agent(indent, lines, start)
    elif isinstance(kind, Block):
        for one in occurrences:
            _nested(kind, keyword.word, one, indent, lines)
    elif kind.listed:
        _braces(keyword.word, [kind.write(one) for one in item], indent, lines)
    elif kind.names:
        _braces(keyword.word, kind.write(item).split("\n") if item else [], indent, lines)
    else:
        for one in occurrences:
            _line(f"{keyword.word} {kind.write(one)}".rstrip(), indent, lines)
    if keyword.agent:
        _agent(indent, lines, start)


def _agent(indent: str, lines: list[str], start: int) -> None:
    """Add the prefix @lvs_agent to the lines from `start` on, so that keepalived skips them. A line gets only one
    prefix."""
    own, lines[start:] = lines[start:], []
    for line in own:
        if line:
            _line(line[len(indent) :].replace(_PREFIX, "", line.lstrip().startswith(_PREFIX)), indent + _PREFIX, lines)
        else:
            lines.append(line)


def _nested(kind: Block, word: str, value: Any, indent: str, lines: list[str]) -> None:
    if not indent and lines:
        lines.append("")
    _line(" ".join([word, kind.write(value), "{"]).replace("  {", " {"), indent, lines)
    if isinstance(kind, GroupBlocks):
        for member in value.members:
            _line(_MEMBERS.write(member), indent + _INDENT, lines)
    else:
        _block(value, indent + _INDENT, lines)
    lines.append(f"{indent}}}")


def _braces(word: str, items: list[str], indent: str, lines: list[str]) -> None:
    if not indent and lines:
        lines.append("")
    lines.append(f"{indent}{word} {{")
    for item in items:
        _line(item, indent + _INDENT, lines)
    lines.append(f"{indent}}}")


def _line(text: str, indent: str, lines: list[str]) -> None:
    line = indent + text
    if len(line if line.isascii() else line.encode("utf-8", "replace")) > MAX_LINE_LENGTH:
        raise ValueError(f"the line would be longer than the {MAX_LINE_LENGTH} characters that keepalived accepts")
    lines.append(line)
