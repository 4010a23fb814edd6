# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes plain values as YAML for group_vars, because directors have no YAML library. Pure."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from .yaml_types import Value

_PLAIN = re.compile(r"[A-Za-z_/][\w./-]*(?: [\w./][\w./-]*)*|\d+(?:\.\d+){3}(?:/\d+)?(?: dev [\w.]+)?", re.ASCII)
_RESERVED_WORDS = {"true", "false", "yes", "no", "on", "off", "null", "y", "n", "none"}
MAX_FLOW_LENGTH = 100


def write(value: Value) -> str:
    """Write a value in block style; texts are quoted if YAML would otherwise read another value."""
    return "\n".join(_lines(value, "")) + "\n"


def _scalar(value: Value) -> str:
    if isinstance(value, str):
        return value if _PLAIN.fullmatch(value) and value.lower() not in _RESERVED_WORDS else _quoted(value)
    text = json.dumps(value)
    return f"{value:.6f}" if isinstance(value, float) and "e" in text else text


def _quoted(text: str) -> str:
    """The text in quotes. YAML does not join JSON's pairs of surrogates, so it gets its own escape for them."""
    return '"' + "".join(f"\\U{ord(char):08x}" if ord(char) > 0xFFFF else json.dumps(char)[1:-1] for char in text) + '"'


def _flow(value: Value) -> str:
    """The value in flow style on one line, or '' if that would be hard to read."""
    if isinstance(value, list) and all(not isinstance(item, (dict, list)) for item in value):
        text = f"[{', '.join(map(_scalar, value))}]"
    elif isinstance(value, dict) and value and all(not isinstance(item, (dict, list)) for item in value.values()):
        text = "{" + ", ".join(f"{_scalar(key)}: {_scalar(item)}" for key, item in value.items()) + "}"
    elif isinstance(value, dict) and list(value) == ["by_director"]:
        inner = _flow(value["by_director"])
        text = f"{{by_director: {inner}}}" if inner else ""
    elif not isinstance(value, (dict, list)):
        return _scalar(value)
    else:
        text = "{}" if value == {} else ""
    return text if len(text) <= MAX_FLOW_LENGTH else ""


def _lines(value: Value, indent: str) -> Iterator[str]:
    if isinstance(value, dict):
        for key, item in value.items():
            flow = _flow(item) if not isinstance(item, dict) or not item or indent else ""
            if flow:
                yield f"{indent}{_scalar(key)}: {flow}"
            else:
                yield f"{indent}{_scalar(key)}:"
                yield from _lines(item, indent + "  ")
    elif isinstance(value, list):
        for item in value:
            if isinstance(item, dict) and item:
                first, *rest = _lines(item, indent + "  ")
                yield f"{indent}- {first.lstrip()}"
                yield from rest
            else:
                yield f"{indent}- {_scalar(item)}"
    else:
        yield f"{indent}{_scalar(value)}"
