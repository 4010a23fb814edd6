# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds keywords of keepalived that lvs-agent ignores. Their declarations contain the reasons."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache
from typing import TYPE_CHECKING

from ..findings import WARNING, Finding
from ..kinds.blocks import Block
from ..kinds.fields import Keyword, head_names
from ..model.spec import BLOCK, spec

if TYPE_CHECKING:
    from ..model import Document


def ignored(document: Document, path: str) -> list[Finding]:
    """One warning for each ignored keyword and reason, even if several blocks have it."""
    findings: dict[str, Finding] = {}
    for where, keyword in _set_keywords(document, ""):
        text = f"{where}{keyword.word} is ignored by lvs-agent: {keyword.ignored}"
        help_text = "remove it, or use keepalived as the engine if you need it"
        findings.setdefault(
            f"{keyword.word} {keyword.ignored}", Finding(WARNING, "unsupported", text, help_text, path, 1, 0, "")
        )
    return list(findings.values())


def _set_keywords(block: object, where: str) -> Iterator[tuple[str, Keyword]]:
    kind: type = type(block)
    own = vars(block)
    for keyword in _list_ignored_keywords(kind):
        value = own.get(keyword.attribute)
        if value not in (None, False, ()) or (value == () and not keyword.many and not keyword.kind.listed):
            yield where, keyword
    for attribute, word in _inside(kind):
        value = own.get(attribute)
        if value is None:
            continue
        inner_blocks = value if isinstance(value, tuple) else (value,)
        for one in inner_blocks:
            yield from _set_keywords(one, f"{' '.join([word, *_title(one)])}: ")


def _title(block: object) -> list[str]:
    kind: type = type(block)
    return [str(value) for name in head_names(kind) if isinstance(value := getattr(block, name), (str, int))]


@cache
def _list_ignored_keywords(kind: type) -> tuple[Keyword, ...]:
    return tuple(keyword for keyword in spec(kind).keywords if keyword.ignored)


@cache
def _inside(kind: type) -> tuple[tuple[str, str], ...]:
    """(attribute, word) of the inner blocks that can contain such keywords, directly or in their own blocks."""
    blocks: dict[str, str] = {}
    for word, entry in spec(kind).words.items():
        inner = entry.kind.block if entry.mode == BLOCK and isinstance(entry.kind, Block) else None
        if inner is not None and (_list_ignored_keywords(inner) or _inside(inner)):
            blocks.setdefault(entry.attribute, word)
    return tuple(blocks.items())
