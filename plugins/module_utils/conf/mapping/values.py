# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Converts single values from YAML or JSON to values of the model.

A value is converted to the words that the file would have, and these are parsed by the same code. So the ranges and
findings are the same as for a file. A value with several parts can also be a mapping. A string that cannot be written
in the file is an error.
"""

from __future__ import annotations

import json
import math
import re
from collections.abc import Iterable
from dataclasses import MISSING
from functools import cache
from typing import Any, get_type_hints

from ...quoting import format_name, quote_value, shape_of
from .. import model
from ..findings import InvalidValue, SuspectValue
from ..kinds import scalars
from ..kinds.expressions import ExpressionWord
from ..kinds.fields import Declared
from ..kinds.http_lines import HeaderLine
from ..kinds.lines import AddressesLine, ScriptLine
from ..suggest import nearest
from ..syntax.words import split, split_command
from . import habits

_NONE = type(None)
# kinds whose value is always a single word, whatever characters it contains
_SINGLE = (
    scalars.Address,
    scalars.Choice,
    scalars.Flag,
    scalars.GranularityLine,
    scalars.HexBytes,
    scalars.Int,
    scalars.OnOff,
    scalars.Seconds,
    scalars.Word,
)
_SEVERAL = (AddressesLine, scalars.InitFileLine, scalars.Numbers, scalars.Ranges, scalars.Words)


class InvalidPart(Exception):  # noqa: N818 - it is raised for the finding it becomes
    """One part of a value is wrong. part: the rest of its path, for example `.weight`. bad: the mistake."""

    def __init__(self, part: str, bad: InvalidValue) -> None:
        super().__init__(bad.message)
        self.part, self.bad = part, bad


def value_of(kind: scalars.Kind, item: Any) -> Any:
    """The value of an item. None means that the keyword is not set. Raises InvalidValue, SuspectValue and
    InvalidPart."""
    value_class = getattr(kind, "value_class", None)
    switch = habits.switch(kind, item)
    if switch is not None:
        if not switch:
            return False if isinstance(kind, scalars.OnOff) else None
        return kind.read([""] if kind.raw else [])
    if isinstance(kind, scalars.Flag) and not habits.is_blank(item):
        raise InvalidValue(f"{shape_of(item)} is neither true nor false", "true or false", code="not-a-truth-value")
    if isinstance(item, dict):
        if value_class is None:
            each = "put values that differ between directors under by_director"
            raise InvalidValue("a mapping does not belong here", "; ".join(filter(None, [_shape_help(kind), each])))
        return _of_parts(kind, value_class, item)
    if isinstance(item, value_class or ()):
        return item
    if isinstance(kind, ScriptLine):
        return _writable(kind, _script(kind, item))
    if isinstance(kind, ExpressionWord) and isinstance(item, str):  # the expression itself, not as a file has it
        return _writable(kind, str(item))
    if isinstance(kind, HeaderLine):
        return kind.read_field(text_of(item))
    if isinstance(kind, (scalars.Choice, scalars.Int)) and item == kind.bare and not isinstance(item, bool):
        return kind.bare
    words = item if habits.is_bracketed_name(kind, item) else _words(kind, item)
    try:
        if kind.listed and not words:
            raise InvalidValue("the line is empty", _shape_help(kind), code="empty-value")
        return _writable(kind, kind.read(words))
    except SuspectValue as suspect:
        if suspect.value is not None:
            _writable(kind, suspect.value)
        raise


def plain(value: Any, kind: scalars.Kind) -> Any:
    """A value for YAML: a number, a truth value, a string, a list, or a mapping of its parts."""
    if isinstance(value, Declared):
        parts = {}
        for name, field in value.__dataclass_fields__.items():
            item = getattr(value, name)
            if item is not None and item != field.default:
                parts[key_of(name)] = plain(item, kind)
        return parts
    if isinstance(kind, scalars.Ranges):
        return [low if low == high else f"{low}-{high}" for low, high in value]
    if isinstance(kind, scalars.Seconds):
        value = round(value * kind.scale, 6)
    if isinstance(value, float) and value.is_integer():
        return int(value)
    return [plain(item, kind) for item in value] if isinstance(value, tuple) else value


def key_of(attribute: str) -> str:
    """The key for an attribute. It is the name without the `_` that is added to Python's reserved words."""
    return attribute.rstrip("_")


def mask_key(key: str) -> str:
    """Return a key for a message. YAML reads `{auth_pass=X}` and `{auth_pass:X}` as a key that contains the secret."""
    if key.isidentifier():
        return key
    from ..masking import masked  # noqa: PLC0415 - only a mistake needs it

    return format_name(masked(key))


def unknown_key(key: str, valid_keys: Iterable[str]) -> InvalidValue:
    """The error for an unknown key."""
    key = mask_key(key)
    word = re.split(r"[\s:=]", key)[0]
    if word != key and word in valid_keys:
        help_text = f"write a colon and a space between key and value: '{word}: VALUE'"
        return InvalidValue(f"'{key}' is not a valid key here", help_text, code="unknown-option")
    suggestion = nearest(key, tuple(valid_keys))
    help_text = f"did you mean '{suggestion}'?" if suggestion else f"one of {', '.join(valid_keys)}"
    return InvalidValue(f"'{key}' is not a valid key here", help_text, code="unknown-option")


def _shape_help(kind: scalars.Kind) -> str:
    return f"the form is {kind.shape}" if kind.shape and not kind.shape.startswith("{") else ""


def _words(kind: scalars.Kind, item: Any) -> list[str]:
    """The words that the file would have after the keyword."""
    if isinstance(item, bool):
        help_text = "write a number" if isinstance(kind, (scalars.Int, scalars.Seconds)) else _shape_help(kind)
        quotes = "put the word in quotes if you mean a string" if isinstance(kind, scalars.Word) else ""
        raise InvalidValue("a boolean does not belong here", quotes or help_text)
    if isinstance(item, (list, tuple)):
        if not (kind.names or isinstance(kind, _SEVERAL)):
            raise InvalidValue("a list does not belong here", _shape_help(kind))
        return [_range(one) if isinstance(kind, scalars.Ranges) else text_of(one) for one in item]
    text = text_of(item)
    if isinstance(kind, habits.WITH_PORT) and text.strip():
        host, port = habits.split_endpoint(text)
        text = f"{host} {port or ''}"
    if not isinstance(kind, scalars.Word):
        text = text.strip()
    if not text:
        return []
    return [text] if isinstance(kind, _SINGLE) else split(text)


def text_of(item: Any) -> str:
    """The text of a plain value. Raises InvalidValue for a list, a mapping and the like."""
    if isinstance(item, str):
        return str(item)
    if isinstance(item, float):
        text = repr(item)
        return scalars.plain_number(item) if "e" in text and math.isfinite(item) else text
    if isinstance(item, int) and not isinstance(item, bool):
        return str(item)
    if isinstance(item, bool):
        raise InvalidValue("a boolean does not belong here", "put the word in quotes if you mean a string")
    raise InvalidValue(f"{shape_of(item)} does not belong here", "a string or a number")


def _range(item: Any) -> str:
    if isinstance(item, (list, tuple)) and len(item) == 2:
        return f"{text_of(item[0])}-{text_of(item[1])}"
    return text_of(item)


def _script(kind: ScriptLine, item: Any) -> Any:
    """A script from a list of arguments, or from a string as in the file. Without an owner it needs no quotes."""
    if isinstance(item, (list, tuple)):
        return _checked_script(model.Script(tuple(text_of(one) for one in item)))
    text = text_of(item).strip()
    if text.startswith(('"', "'")) or (kind.owner and len(text.split()) < 2):
        return kind.read([text])
    try:
        argv = split_command(text)
    except ValueError as wrong:
        raise InvalidValue(f"{wrong}", code="open-quote") from None
    return _owned_script(kind, text, argv) if kind.owner else _checked_script(model.Script(tuple(argv)))


def _owned_script(kind: ScriptLine, text: str, argv: list[str]) -> Any:
    """A script whose second word is its user, as in the file. YAML removes quotes, so the help proposes a list."""
    help_text = f"write {json.dumps(argv)}; for a user: {{argv: [COMMAND], user: NAME}}"
    try:
        script: Any = kind.read([text])
    except SuspectValue as suspect:
        script = suspect.value
    except InvalidValue as bad:
        raise InvalidValue(bad.message, help_text, code=bad.code) from None
    if script.user in (None, "root") and len(argv) <= 3:
        return script
    message = f"'{script.user}' is taken as the user the script runs as"
    raise SuspectValue(script, message, help_text, code="unquoted-arguments")


def _checked_script(script: model.Script) -> model.Script:
    if not script.argv or not script.argv[0]:
        raise InvalidValue("the command is empty", code="empty-value")
    return script


def _writable(kind: scalars.Kind, value: Any) -> Any:
    try:
        kind.write(value)
    except InvalidValue:
        raise
    except (ValueError, TypeError, AttributeError) as wrong:
        raise InvalidValue(str(wrong), "this cannot be expressed in keepalived.conf") from None
    return value


def _of_parts(kind: scalars.Kind, value_class: type, item: dict[Any, Any]) -> Any:
    """A value from a mapping of its parts. It is written as text and parsed again, so that it gets the same checks."""
    if value_class is model.VirtualAddress and "prefixlen" not in item and "/" in str(item.get("address")):
        # address and prefix length can be one word, as in the file
        address, _slash, length = str(item["address"]).partition("/")
        item = {**item, "address": address, "prefixlen": length}
    if value_class in (model.AddressPort, model.GroupMember):
        item = habits.with_port_apart(item)
    value, sure = _build_value(value_class, item)
    try:
        reparsed, suspect = _round_trip(kind, value)
    except InvalidValue as bad:
        raise InvalidPart(_find_faulty_part(kind, value_class, item), bad) from None
    changed = next((name for name in sure if getattr(reparsed, name) != getattr(value, name)), None)
    if changed is not None:
        original = getattr(value, changed)
        raise InvalidPart(
            f".{key_of(changed)}", InvalidValue(f"{quote_value(original)} is not allowed here", _shape_help(kind))
        )
    if suspect is not None:
        raise InvalidPart(_find_faulty_part(kind, value_class, item, suspect.code), suspect)
    return reparsed


def _round_trip(kind: scalars.Kind, value: Any) -> tuple[Any, SuspectValue | None]:
    """(the value after writing and parsing it, its SuspectValue or None). Raises InvalidValue."""
    try:
        text = kind.write(value)
        words = [text] if kind.raw else split(text)
        if kind.listed and not words:
            raise InvalidValue("the line is empty", _shape_help(kind), code="empty-value")
        return kind.read(words), None
    except SuspectValue as suspect:
        return suspect.value, suspect
    except (ValueError, TypeError, AttributeError, KeyError) as wrong:
        raise InvalidValue(str(wrong), _shape_help(kind)) from None


def _find_faulty_part(kind: scalars.Kind, value_class: type, item: dict[Any, Any], code: str = "") -> str:
    """The part that causes the mistake, because the value is right without it. '' if there is no such part."""
    for key in item:
        rest = {other: part for other, part in item.items() if other != key}
        try:
            suspect = _round_trip(kind, _build_value(value_class, rest)[0])[1]
        except (InvalidValue, InvalidPart):
            continue
        if suspect is None or suspect.code != code:
            return f".{key}"
    fields = value_class.__dataclass_fields__  # type: ignore[attr-defined]
    needed = [key for key in item if key in fields and fields[key].default is MISSING]
    return f".{needed[0]}" if len(needed) == 1 and not code else ""


@cache
def _hints(value_class: type) -> dict[str, Any]:
    return get_type_hints(value_class)


def _build_value(value_class: type, item: dict[Any, Any]) -> tuple[Any, list[str]]:
    """The value from a mapping of its parts, and the names of the parts that have the declared type."""
    fields: dict[str, Any] = {key_of(name): field for name, field in value_class.__dataclass_fields__.items()}  # type: ignore[attr-defined]
    arguments: dict[str, Any] = {}
    sure: list[str] = []
    for key, part in item.items():
        field = fields.get(str(key))
        if field is None:
            raise InvalidPart(f".{mask_key(str(key))}", unknown_key(str(key), fields))
        if part is None:
            continue
        try:
            arguments[field.name] = _part(_hints(value_class)[field.name], part)
        except InvalidPart as bad:
            raise InvalidPart(f".{key}{bad.part}", bad.bad) from None
        except InvalidValue as bad:
            raise InvalidPart(f".{key}", bad) from None
        if not (isinstance(part, str) and "int" in str(field.type)):
            sure.append(field.name)
    for key, field in fields.items():
        if field.name not in arguments and field.default is MISSING and field.default_factory is MISSING:
            raise InvalidPart(f".{key}", InvalidValue("this required key is missing", code="missing-value"))
    return value_class(**arguments), sure


def _part(hint: Any, part: Any) -> Any:
    """One part, converted to its declared type."""
    types = [one for one in getattr(hint, "__args__", ()) if one is not _NONE] or [hint]
    first = types[0]
    if getattr(hint, "__origin__", None) is tuple:
        items = part if isinstance(part, (list, tuple)) else [part]
        return tuple(_part(first, one) for one in items)
    if isinstance(first, type) and issubclass(first, Declared):
        if isinstance(part, dict):
            return _build_value(first, part)[0]
        if first is model.Metric:
            return model.Metric(text_of(part))
        raise InvalidValue(f"{shape_of(part)} does not belong here", "a mapping")
    if first is bool:
        return _truth(part)
    if first is str:
        return text_of(part)
    if isinstance(part, str):
        return _number(part, first is float)
    if isinstance(part, bool) or not isinstance(part, (int, float)):
        raise InvalidValue(f"{shape_of(part)} does not belong here", "a number")
    return part


def _number(part: str, decimal: bool) -> float | str:
    if part == "forever":
        return part
    try:
        return float(part) if decimal else int(part)
    except ValueError:
        raise InvalidValue(f"'{part}' is not a number", code="not-a-number") from None


def _truth(part: Any) -> bool:
    truth = habits.truth(part)
    if truth is None:
        raise InvalidValue(f"{quote_value(part)} is neither true nor false", "true or false", code="not-a-truth-value")
    return truth
