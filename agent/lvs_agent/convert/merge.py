# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Merges the mappings of all directors into one description, with by_director where they differ. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.directors import BY_DIRECTOR

if TYPE_CHECKING:
    from .yaml_types import Settings, Value

_IDENTITY = ("name", "address", "port", "fwmark", "group", "protocol")


def merge(values: Mapping[str, Any]) -> Any:
    """One value from which each director gets its own. values: by director, None where a director has none."""
    first, *others = values.values()
    if all(other == first for other in others):
        return first
    if all(isinstance(value, dict) for value in values.values()):
        keys = dict.fromkeys(key for value in values.values() for key in value)
        return {key: merge({name: value.get(key) for name, value in values.items()}) for key in keys}
    if all(value is None or _is_list_of_blocks(value) for value in values.values()):
        return _merge_blocks({name: value or [] for name, value in values.items()})
    return {BY_DIRECTOR: values}


def _is_list_of_blocks(value: object) -> bool:
    return isinstance(value, list) and bool(value) and all(isinstance(item, dict) for item in value)


def _identity(block: Settings) -> tuple[str, ...]:
    """The key that identifies a block in its list. For a check it is its kind, which is its only key."""
    return tuple(str(block[key]) for key in _IDENTITY if key in block) or tuple(block)[:1]


def _merge_blocks(lists: dict[str, list[Settings]]) -> list[Value]:
    """One list in which the blocks of each director keep their order. Blocks with the same identity are merged."""
    rows: list[tuple[tuple[str, ...], Settings]] = []
    for name, blocks in lists.items():
        position = 0
        for block in blocks:
            identity = _identity(block)
            match = next((at for at in range(position, len(rows)) if rows[at][0] == identity), None)
            if match is None:
                match = position
                rows.insert(match, (identity, dict.fromkeys(lists)))
            rows[match][1][name] = block
            position = match + 1
    return [merge(row) for _key, row in rows]
