# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lookup tables for the keywords of each block. They are built once from the declared fields."""

from __future__ import annotations

from functools import cache, lru_cache
from typing import Any

from .. import model
from ..kinds.blocks import Block, Blocks, Checks, GroupBlocks
from ..kinds.fields import Keyword, keywords

LINE = "line"  # words on the line
NAMES = "names"  # names in braces
LISTED = "listed"  # one item in each line, in braces
BLOCK = "block"  # keywords in braces
MEMBERS = "members"  # one member in each line, in braces after a name

# keywords that old releases of keepalived had, or that are often put into the wrong check
GONE = {
    "nat_mask": "keepalived has removed this keyword; NAT real servers do not need a mask",
    "lvs_id": "write router_id",
    "lvs_sync_daemon_inteface": "write lvs_sync_daemon in global_defs",
    "nb_get_retry": "write retry; nb_get_retry was only ever a keyword of HTTP_GET and SSL_GET",
}


class Entry:
    """One name of a keyword in a block.

    many: the keyword can be repeated. legacy: an old name. agent: only lvs-agent has it. guard: it protects something.
    first: of two such lines the first one applies.
    """

    __slots__ = ("agent", "attribute", "first", "guard", "kind", "legacy", "many", "mode", "word")

    def __init__(self, word: str, keyword: Keyword, kind: Any, *, agent: bool) -> None:
        self.word, self.attribute, self.kind = word, keyword.attribute, kind
        self.many, self.agent, self.guard = keyword.many, agent, keyword.guard
        self.first = keyword.first
        self.legacy: str | None = keyword.word if word != keyword.word and not isinstance(kind, Block) else None
        if isinstance(kind, GroupBlocks):
            self.mode = MEMBERS
        elif isinstance(kind, Block):
            self.mode = BLOCK
            self.legacy = keyword.word if word in keyword.legacy else None
        else:
            self.mode = LISTED if kind.listed else NAMES if kind.names else LINE


class Spec:
    """The keywords of a block by name, and the required ones."""

    __slots__ = ("block", "grows", "keywords", "required", "words")

    def __init__(self, block: type) -> None:
        self.block = block
        self.keywords = keywords(block)
        self.words: dict[str, Entry] = {}
        for keyword in self.keywords:
            if isinstance(keyword.kind, Checks):
                for check in model.CHECKS:
                    self.words[check.keyword] = Entry(check.keyword, keyword, Blocks(check), agent=check.agent)
                continue
            for word in (keyword.word, *keyword.legacy):
                self.words[word] = Entry(word, keyword, keyword.kind, agent=keyword.agent)
        self.grows = tuple(keyword.attribute for keyword in self.keywords if keyword.many or keyword.kind.listed)
        self.required = tuple(keyword for keyword in self.keywords if keyword.required)


@cache
def spec(block: type) -> Spec:
    """The lookup table for a block of the model."""
    return Spec(block)


@lru_cache(maxsize=1)
def homes() -> dict[str, tuple[str, ...]]:
    """The blocks that have a keyword, by its name. '' is the top level of the file."""
    by_word: dict[str, list[str]] = {}
    _walk(model.Document, "", by_word, set())
    return {word: tuple(blocks) for word, blocks in by_word.items()}


@lru_cache(maxsize=1)
def _around() -> dict[type, tuple[tuple[str, type], ...]]:
    """The possible outer blocks of each block, each with its keyword. '' is the top level of the file."""
    outer: dict[type, dict[str, type]] = {}
    todo: list[tuple[str, type]] = [("", model.Document)]
    seen = set()
    while todo:
        name, block = todo.pop()
        seen.add((name, block))
        first_words: dict[type, str] = {}  # real_server stands for backup_real_server too
        for word, entry in spec(block).words.items():
            if entry.mode == BLOCK:
                first_words.setdefault(entry.kind.block, word)
        for inner, word in first_words.items():
            if block is not model.DnsPool:  # real_server stands for it too
                outer.setdefault(inner, {})[name] = block
            if (word, inner) not in seen:
                todo.append((word, inner))
    return {block: tuple(names.items()) for block, names in outer.items()}


def home(word: str, block: type) -> str:
    """The block to which a misplaced keyword belongs: preferably an outer block, then an inner one, then any other."""
    level = list(_around().get(block, ()))
    while level:
        for name, around in level:
            if word in spec(around).words:
                return f"in {name}" if name else "at the top of the file"
        level = [one for _name, around in level for one in _around().get(around, ())]
    for name, entry in spec(block).words.items():
        if entry.mode == BLOCK and entry.kind.block is not model.DnsPool and word in spec(entry.kind.block).words:
            return f"in {name}"
    names = tuple(dict.fromkeys(homes()[word]))
    if names == ("url",):
        return "in url, inside HTTP_GET or SSL_GET"
    return " or ".join(f"in {name}" if name else "at the top of the file" for name in names[:2])


def _walk(block: type, name: str, by_word: dict[str, list[str]], seen: set[type]) -> None:
    if block in seen or block is model.DnsPool:  # a stray `port` or `interval` is rarely meant for that
        return
    seen.add(block)
    for word, entry in spec(block).words.items():
        by_word.setdefault(word, []).append(name)
        if entry.mode == BLOCK:
            _walk(entry.kind.block, word, by_word, seen)
