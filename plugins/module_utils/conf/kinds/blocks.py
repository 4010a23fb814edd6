# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The kinds of keywords that start a block of other keywords, and the values on the first line of the block."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ..findings import InvalidValue
from ..syntax.words import quoted
from .fields import head_names
from .lines import read_address_port, write_address_port
from .scalars import Kind, check_extra, first_word, integer


class Block(Kind):
    """A block of keywords that can occur once. Its value is a dataclass. There are no values before the brace."""

    shape = "{ ... }"

    def __init__(self, block: type) -> None:
        self.block = block
        self.head = tuple(item for item in head_names(block) if item != "members")

    def read(self, words: Sequence[str]) -> dict[str, object]:
        """The attributes that the first line of the block sets. Raises InvalidValue."""
        if self.head == ():
            return check_extra(words, 0, {})
        if self.head == ("name",):
            name = _name(words)
            if len(words) > 1:
                message = f"unexpected '{words[1]}' after the name: keepalived skips the block"
                raise InvalidValue(
                    message, f'use one word, or "{" ".join(words)}" in quotes', code="extra-name", word=2
                )
            return {"name": name}
        if self.head == ("address", "port"):
            address, port = read_address_port(words)
            return check_extra(words, 2, {"address": address, "port": port})
        return _read_virtual_server(words)

    def write(self, value: Any) -> str:
        """The words of the first line, before the brace. Raises ValueError."""
        if self.head == ():
            return ""
        if self.head == ("name",):
            if not value.name:
                raise ValueError("the name is empty")
            return quoted(value.name)
        if self.head == ("address", "port"):
            return write_address_port(value.address, value.port)
        if value.group is not None:
            return f"group {quoted(value.group)}"
        if value.fwmark is not None:
            return f"fwmark {value.fwmark}"
        return write_address_port(value.address or "", value.port)


class Blocks(Block):
    """A block of keywords that can occur several times. Its value is a tuple of dataclasses."""


class GroupBlocks(Blocks):
    """virtual_server_group NAME, which has one member in each line instead of keywords."""


class Checks(Kind):
    """The health checks of a real server. Each kind is a block with its own keywords. They stay in the order of the
    file."""


def _name(words: Sequence[str]) -> str:
    word = first_word(words, "a name")
    if not word:
        raise InvalidValue("the name is empty", code="empty-value")
    return word


def _read_virtual_server(words: Sequence[str]) -> dict[str, object]:
    first = first_word(words, "an address and a port, fwmark MARK, or group NAME")
    if first not in ("fwmark", "group"):
        return check_extra(words, 2, dict(zip(("address", "port"), read_address_port(words))))
    if len(words) < 2:
        raise InvalidValue(f"{first} needs a value", code="missing-value", word=1)
    if first == "group":
        return check_extra(words, 2, {"group": words[1]})
    try:
        return check_extra(words, 2, {"fwmark": integer(words[1], 0, 0x7FFFFFFF)})
    except InvalidValue as bad:
        bad.word = 2
        raise
