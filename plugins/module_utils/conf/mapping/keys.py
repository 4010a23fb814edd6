# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The keys that a mapping may have for each block of the model."""

from __future__ import annotations

from functools import cache

from ..kinds.blocks import Checks
from ..kinds.fields import Keyword, head_names
from ..kinds.scalars import Flag
from ..model.spec import Entry, spec
from .values import key_of


class Keys:
    """The possible keys of a block: the values of its first line, its keywords, and the names of health checks."""

    def __init__(self, block: type) -> None:
        self.heads = {key_of(name): name for name in head_names(block)}
        self.by_name: dict[str, tuple[Keyword, Entry | None, bool]] = {}
        of = spec(block)
        by_attribute = {keyword.attribute: keyword for keyword in of.keywords}
        for word, entry in of.words.items():
            keyword = by_attribute[entry.attribute]
            key_entry = (keyword, entry if isinstance(keyword.kind, Checks) else None, word in keyword.legacy)
            self.by_name[word] = key_entry
            self.by_name[word.replace("-", "_")] = key_entry
        for keyword in of.keywords:
            for name in filter(None, (key_of(keyword.attribute), keyword.short)):
                self.by_name[name] = (keyword, None, False)
        flags = [keyword.word for keyword in of.keywords if isinstance(keyword.kind, Flag)]
        self.opposites = {word: other for word in flags for other in (f"no{word}", f"no_{word}") if other in flags}
        self.display_names = (*self.heads, *(key_of(keyword.attribute) for keyword in of.keywords))


@cache
def find_keys(block: type) -> Keys:
    """Return the keys of a class of the model."""
    return Keys(block)
