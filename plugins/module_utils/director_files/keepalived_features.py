# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds a keyword that the host's keepalived lacks, and without which it must not run a file; pure.

keepalived skips an unknown keyword after one line in its log. Its version and its build decide which it knows.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import NamedTuple

from ..conf import model
from ..conf.kinds.fields import Declared
from ..conf.model.spec import LINE, spec


def parse_version(text: str) -> tuple[int, ...]:
    """Return the first version in a text, or ()."""
    found = re.search(r"(\d+)\.(\d+)\.(\d+)", text)
    return tuple(map(int, found.groups())) if found else ()


class Lack(NamedTuple):
    """A keyword that matters if keepalived skips it. since: the first version that has it."""

    word: str
    since: tuple[int, ...]
    reason: str
    is_refused: bool


def list_unknown(document: model.Document, output: str) -> list[Lack]:
    """Return those that keepalived reports, in the order of the file. output: that of --config-test."""
    unknown = re.findall(r"Unknown keyword '([^']+)'", output)
    lacks = {lack.word: lack for lack in _list_essential(document)} if unknown else {}
    return [lacks[word] for word in unknown if word in lacks]


def list_too_new(document: model.Document, version: tuple[int, ...]) -> list[Lack]:
    """The same by keepalived's version, for a test without a result."""
    return [lack for lack in _list_essential(document) if version and lack.since > version]


def _list_essential(block: Declared) -> Iterator[Lack]:
    """Yield each such keyword in a block and its inner blocks."""
    block_type: type = type(block)
    table = spec(block_type)
    declarations = {keyword.attribute: keyword for keyword in table.keywords}
    for word, entry in table.words.items():
        keyword = declarations[entry.attribute]
        if entry.agent or not getattr(block, entry.attribute):
            continue
        is_refused = True
        if keyword.guard:
            harm = "would run without that protection"
        elif entry.mode != LINE and not isinstance(block, model.Document):
            harm = "would skip that block, and can misread the lines after it"
        elif keyword.joint:
            harm = "would not understand a director that has it"
            is_refused = False  # directors of one version skip it alike
        else:
            continue
        needed = f"keepalived {keyword.since} or newer" if keyword.since else "a keepalived that has it"
        reason = f"does not know {word}, and {harm}\n  help: remove it, install {needed}, or use the engine agent"
        yield Lack(word, parse_version(keyword.since or ""), reason, is_refused)
    for attribute, keyword in declarations.items():
        value = getattr(block, attribute)
        inner_values = value if isinstance(value, tuple) else (value,)
        for inner in inner_values:
            if isinstance(inner, Declared) and not keyword.agent:
                yield from _list_essential(inner)
