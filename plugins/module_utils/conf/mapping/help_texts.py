# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Converts help texts from the syntax of keepalived.conf to that of a description in YAML."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from functools import cache

from .. import model
from ..findings import ERROR, InvalidValue
from ..kinds import scalars
from ..kinds.blocks import Checks
from ..model.spec import spec
from ..suggest import NO_SUCH_VARIABLE
from ..syntax.words import quoted, split
from . import habits
from .values import InvalidPart, value_of

_PREFIX = "@lvs_agent "
_KEYWORD = re.compile(r"(?<![\w'/.-])([A-Za-z][\w-]*)(?= \{ ([^}]*) \}| ([\w.-]+)|)")
_BLOCK = re.compile(r"(?<=\w:) \{ ([^}]*) \}")
_BEFORE_SWITCH = re.compile(r"(?:^|\b(?:write|both|and|or|with) |@lvs_agent )\Z")
_VALUE = re.compile(r"[^a-z]+|\w*\d")
"""A word that is not English: a number, an address, a placeholder, or a name such as eth0."""
_WORD_PROPOSAL = re.compile(r"write (?!preference N)([^\[].*?)((?:,| for the) .*)?|did you mean '([^']*)'\?.*")
_QUOTED = re.compile(r"'([^']+)'")
_PLAIN = re.compile(r"[\w/][\w/. -]*")
_DESCRIPTION_WORDING = {
    NO_SUCH_VARIABLE: "lvs_cluster uses Ansible variables, not the variables of keepalived.conf",
    "one address per line": "one address in each item of the list",
    "remove the line": "remove the key",
}


def convert_rule_help(text: str) -> str:
    """The help of a rule with its keywords as keys: `write state BACKUP` becomes `write state: BACKUP`."""
    return _BLOCK.sub(r" [\1]", _KEYWORD.sub(_as_key, text)).replace(_PREFIX, "")


def _as_key(match: re.Match[str]) -> str:
    word, items, following = match.groups()
    kinds, key = _index_kinds().get(word, ()), word.replace("-", "_")
    if not kinds:
        return word
    if items or (following and any(_is_value(kind, following) for kind in kinds)):
        return f"{key}:"
    proposed = _BEFORE_SWITCH.search(match.string, 0, match.start())
    return f"{key}: true" if proposed and all(map(habits.stands_alone, kinds)) else key


def _is_value(kind: scalars.Kind, word: str) -> bool:
    return not kind.block and bool(_VALUE.fullmatch(word) or word in getattr(kind, "choices", ()))


@cache
def _index_kinds() -> dict[str, list[scalars.Kind]]:
    """The kinds that each keyword has, in all blocks."""
    kinds: dict[str, list[scalars.Kind]] = {}
    for block in set(_walk_blocks(model.Document)):
        for keyword in spec(block).keywords:
            kinds.setdefault(keyword.word, []).append(keyword.kind)
    return kinds


def _walk_blocks(block: type) -> Iterator[type]:
    yield block
    for keyword in spec(block).keywords:
        if isinstance(keyword.kind, Checks):
            for check in model.CHECKS:
                yield from _walk_blocks(check)
        elif keyword.kind.block:
            yield from _walk_blocks(keyword.kind.block)


def convert_value_help(kind: scalars.Kind, item: object, error: InvalidValue) -> str:
    """The help for a wrong value. Where it proposes another word, it shows the whole value, if that is accepted."""
    text = error.help
    for of_file, of_description in _DESCRIPTION_WORDING.items():
        text = text.replace(of_file, of_description)
    match = _WORD_PROPOSAL.fullmatch(text)
    corrected = _correct_item(kind, item, error, match[1] or match[3]) if match and isinstance(item, str) else None
    if match is None or corrected is None:
        return text
    try:
        value_of(kind, corrected)
    except InvalidPart:
        return text
    except InvalidValue as second_error:
        if second_error.level == ERROR:
            return f"{corrected} would be wrong too: {second_error.message}"
    if match[3]:
        return text.replace(f"'{match[3]}'", f"'{corrected}'", 1)
    return f"write {corrected if _PLAIN.fullmatch(corrected) else json.dumps(corrected)}{match[2] or ''}"


def _correct_item(kind: scalars.Kind, item: str, error: InvalidValue, proposal: str) -> str | None:
    """The item with the proposal in place of what is wrong. None if the item has no such word."""
    words = [] if kind.raw or isinstance(kind, scalars.Word) else split(item)
    position = error.word if kind.listed else error.word - 1  # the line of a list has no keyword
    if not 0 <= position < len(words):
        return None
    wrong = _QUOTED.search(error.message)
    if proposal.startswith("/"):  # a prefix length
        proposal = words[position].partition("/")[0] + proposal
    elif wrong and wrong[1] in words[position]:
        proposal = words[position].replace(wrong[1], proposal, 1)
    try:
        return " ".join([*map(quoted, words[:position]), proposal, *map(quoted, words[position + 1 :])])
    except ValueError:
        return None
