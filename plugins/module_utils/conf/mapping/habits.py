# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The habits of people who write YAML, by the kind of a keyword's value: truth values, empty values, one value for a
list, ADDRESS:PORT, and texts that YAML has read as numbers."""

from __future__ import annotations

import json
import re
from functools import cache
from typing import Callable

from ...quoting import format_name
from ..findings import ERROR, WARNING, InvalidValue
from ..kinds import scalars
from ..kinds.blocks import Block, Checks
from ..kinds.expressions import ExpressionWord
from ..kinds.fields import head_names
from ..kinds.items import MemberLines
from ..kinds.lines import AddressPortLine, HostPortLine, ScriptLine
from ..kinds.vrrp_lines import PeerKeyLine
from ..model.spec import spec

TRUE = ("true", "on", "yes")
FALSE = ("false", "off", "no")
WITH_PORT = (AddressPortLine, HostPortLine, MemberLines)
"""The kinds whose words are an address and a port."""
_TEXTS = (scalars.Word, scalars.Words, scalars.HexBytes, PeerKeyLine, ExpressionWord)
_LIKE_TRUTH = ("y", "n", "none", "null", "enable", "enabled", "disable", "disabled")
_SEPARATOR = re.compile(r"\s*[,\n]\s*")
_ADDRESS_START = re.compile(r"\d+\.\d+\.|.*:.*:")
_ENDPOINT = re.compile(r"(?:\[([0-9A-Fa-f:.]+)\]|([^\s:\[\]]+))(?::([0-9]+))?|(\S+)\s+([0-9]+)")


def truth(item: object) -> bool | None:
    """The truth value of true, "yes", "Off" and the like. None for anything else."""
    if isinstance(item, str):
        word = item.strip().lower()
        return True if word in TRUE else False if word in FALSE else None
    return item if isinstance(item, bool) else None


@cache
def stands_alone(kind: scalars.Kind) -> bool:
    """Whether the keyword is valid without a value, so that true switches it on."""
    if isinstance(kind, (Block, Checks)) or kind.listed or kind.names:
        return False
    try:
        kind.read([""] if kind.raw else [])
    except InvalidValue:
        return False
    return True


def switch(kind: scalars.Kind, item: object) -> bool | None:
    """Whether the item switches the keyword on or off. None if the item is a value of the keyword."""
    if stands_alone(kind):
        if not isinstance(kind, (scalars.Int, scalars.HexBytes)) and not isinstance(item, float) and item in _DIGITS:
            return str(item) in ("1", "True")
        return truth(item)
    if isinstance(kind, ScriptLine):  # "false" is a command
        return False if item is False else None
    optional = isinstance(kind, (Block, Checks, *WITH_PORT)) or kind.listed or kind.names
    return False if optional and truth(item) is False else None


_DIGITS = (0, 1, "0", "1")


def is_bracketed_name(kind: scalars.Kind, item: object) -> bool:
    """Whether the item is a name such as ["off"], which without the list would be a switch."""
    if not (isinstance(kind, scalars.OptionalWord) and isinstance(item, list) and len(item) == 1):
        return False
    return isinstance(item[0], str) and switch(kind, item[0]) is not None


def is_blank(item: object) -> bool:
    """Whether the item is a text without any word, as a template gives for a variable without a value."""
    return isinstance(item, str) and not item.strip()


def empty_value(kind: scalars.Kind | None, *, guard: bool = False) -> InvalidValue:
    """The finding for a key without a value. It is an error if the keyword protects something."""
    expected = "true or false" if kind is not None and stands_alone(kind) else "its value"
    warning = InvalidValue(
        "it has no value, so it is left out", f"write {expected}, or remove the key", code="empty-value"
    )
    warning.level = ERROR if guard else WARNING
    return warning


def blank_switch() -> InvalidValue:
    """The warning for an empty text that switches a keyword on."""
    return _warning("an empty string turns this option on", "write true or false", "empty-value")


def empty_checks() -> InvalidValue:
    """The warning for an empty list as the value of a check."""
    return _warning(
        "an empty list does not define a check", "write {} for a check without options, or false", "empty-value"
    )


def false_default(word: str, opposite: str) -> InvalidValue:
    """The warning for false where another keyword switches the behaviour off."""
    return _warning(f"false only leaves {word} out, which does not switch it off", f"write {opposite}: true")


def misleading(kind: scalars.Kind, item: object, accepts: Callable[[object], bool]) -> InvalidValue | None:
    """The warning for a text that does not mean what it seems to say, or None. accepts: whether a value is valid."""
    if not isinstance(item, str):
        return None
    if isinstance(kind, ScriptLine):
        if "\n" in item.strip():
            help_text = "several commands need a shell: [/bin/sh, -c, TEXT]; for one command use a single line"
            return _warning("all lines are one command: the later ones are its arguments", help_text)
    elif kind.listed or kind.names or isinstance(kind, scalars.Words):
        parts = [part for part in _SEPARATOR.split(item.strip()) if part]
        if len(parts) > 1 and not item.startswith("["):
            help_text = f"write {json.dumps(parts)}" if accepts(parts) else "a list has one item for each value"
            return _warning("this is a single string, not a list", help_text)
    elif item.strip().lower() in _LIKE_TRUTH and stands_alone(kind) and _is_valid(kind, item.strip()):
        return _warning(f"'{item.strip()}' is taken as a name, which turns this option on", "write true or false")
    return None


def advise_on_several(item: object) -> str:
    """Return the help for a text with several words where a list is taken, or ''."""
    parts = re.split(r"[\s,;]+", item.strip(" [],;\n")) if isinstance(item, str) else []
    if len(parts) < 2 or not all(re.fullmatch(r"[\w.:/-]+", part) for part in parts) or format_name(item) != item:
        return ""
    return f"write several values as a list: [{', '.join(parts)}]"


def _is_valid(kind: scalars.Kind, word: str) -> bool:
    try:
        return not isinstance(kind, (scalars.Flag, scalars.OnOff, scalars.Choice)) and kind.read([word]) is not None
    except InvalidValue:
        return False


def _warning(message: str, help_text: str, code: str = "misleading-value") -> InvalidValue:
    warning = InvalidValue(message, help_text, code=code)
    warning.level = WARNING
    return warning


def is_number(item: object) -> bool:
    """Whether YAML has read the item as a number."""
    return isinstance(item, (int, float)) and not isinstance(item, bool)


def has_number_for_text(kind: scalars.Kind, item: object) -> bool:
    """Whether a number stands where each character counts."""
    items = item if isinstance(item, (list, tuple)) else [item]
    return isinstance(kind, _TEXTS) and switch(kind, item) is None and any(map(is_number, items))


def number_for_text() -> InvalidValue:
    """The warning for such a number. It does not show the number, which may be a password."""
    message = "YAML has read this as a number and may have changed it: it reads 051 as 41, and 1.10 as 1.1"
    return _warning(message, "put it in quotes", "read-as-number")


def split_endpoint(text: str) -> tuple[str, str | None]:
    """(host, port or None) of HOST, HOST:PORT, [IPV6]:PORT or HOST PORT. Any other text is returned as the host."""
    match = _ENDPOINT.fullmatch(text.strip())
    return (match[1] or match[2] or match[4], match[3] or match[5]) if match else (text, None)


def with_port_apart(block: dict[str, object]) -> dict[str, object]:
    """The block with the port of its `address` as `port`. It is unchanged if it has another port already."""
    address = block.get("address")
    if not isinstance(address, str):
        return block
    host, port = split_endpoint(address)
    if port is None:
        return block if host == address else {**block, "address": host}
    if block.get("port") is not None and str(block["port"]) != port:
        return block
    return {**block, "address": host, "port": int(port)}


def is_by_name(block: type, item: object) -> bool:
    """Whether the item is a mapping of names to blocks, as other roles have them, and not one block."""
    if not isinstance(item, dict) or not item:
        return False
    of = spec(block)
    keys = {*head_names(block), *of.words, *(keyword.attribute for keyword in of.keywords), "group", "host"}
    return keys.isdisjoint(item) and all(part is None or isinstance(part, dict) for part in item.values())


def by_name(block: type, item: dict[object, object]) -> InvalidValue:
    """The error for such a mapping."""
    examples = []
    for name in map(format_name, list(item)[:2]):
        key = _key_for_name(head_names(block), name)
        examples.append(f"{{{key}: {json.dumps(name)}, ...}}" if key else "{...}")
    more = ", ..." if len(item) > len(examples) else ""
    return InvalidValue(
        "a list is expected here, not a mapping with names as keys", f"write [{', '.join(examples)}{more}]"
    )


def _key_for_name(heads: tuple[str, ...], name: str) -> str:
    """The key under which a block has this name. Empty if the name is only a label."""
    if "address" not in heads:
        return "name" if "name" in heads else ""
    if _ADDRESS_START.match(name):
        return "address"
    return "" if "fwmark" in heads else "host"


def as_list(item: object) -> list[object]:
    """The items of a list. One value stands for a list of it."""
    return list(item) if isinstance(item, (list, tuple)) else [] if item is None else [item]
