# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares JSON with the typed dictionaries that declare it: the checker writes its services as text, unseen by mypy."""

from __future__ import annotations

import types
import typing
from collections.abc import Iterator


def find_mismatches(value: object, hint: typing.Any, path: str = "") -> Iterator[str]:
    """The places at which the value is not of that type."""
    origin, arguments = typing.get_origin(hint), typing.get_args(hint)
    if origin is types.UnionType:
        yield from min((list(find_mismatches(value, each, path)) for each in arguments), key=len)
    elif typing.is_typeddict(hint) and isinstance(value, dict):
        hints = typing.get_type_hints(hint)
        yield from (f"{path}.{key} is missing" for key in hint.__required_keys__ - value.keys())
        yield from (f"{path}.{key} is not declared" for key in value.keys() - hints.keys())
        for key in value.keys() & hints.keys():
            yield from find_mismatches(value[key], hints[key], f"{path}.{key}")
    elif typing.is_typeddict(hint) or not isinstance(value, (int, float) if hint is float else origin or hint):
        yield f"{path} is {value!r}, not {hint}"
    elif origin is not None:
        for key, item in value.items() if isinstance(value, dict) else enumerate(value):
            yield from find_mismatches(item, arguments[-1], f"{path}[{key}]")
