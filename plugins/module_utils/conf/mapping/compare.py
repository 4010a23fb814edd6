# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Compares the meaning of two documents, with which a conversion proves that its result is equivalent to its input."""

from __future__ import annotations

import json
from collections.abc import Collection, Iterator
from typing import TYPE_CHECKING, Any, NamedTuple

from ..model import effective
from . import to_mapping
from .blocks import join

if TYPE_CHECKING:
    from ..model import Document

DERIVED = ("priority", "state", "router_id", "unicast_src_ip", "unicast_peer")
"""The keywords that the roles can derive from the inventory."""


class Difference(NamedTuple):
    """One value that differs. before and after are None for a missing keyword. Secrets are masked."""

    steps: tuple[str | int, ...]
    before: object
    after: object

    @property
    def path(self) -> str:
        """The place in the description, such as vrrp_instances[0].priority."""
        path = ""
        for step in self.steps:
            path = f"{path}[{step}]" if isinstance(step, int) else join(path, step)
        return path

    def render(self) -> str:
        """The difference in one line."""
        return f"{self.path}: {_format_value(self.before)} becomes {_format_value(self.after)}"


def meaning(document: Document, *, mask: bool = False) -> dict[str, Any]:
    """The document as a mapping, in which each virtual router has its effective state and priority."""
    mapping = to_mapping(document, mask=mask)
    mapping.setdefault("global_defs", {})
    for router, instance in zip(mapping.get("vrrp_instances", ()), document.vrrp_instances):
        router.update(state=effective.state(instance), priority=effective.priority(instance))
    return mapping


def differences(before: Document, after: Document, ignore: Collection[str] = ()) -> list[Difference]:
    """All values that differ, except those of the keywords in `ignore`."""
    paths = [steps for steps in list_paths(meaning(before), meaning(after)) if not set(steps) & set(ignore)]
    if not paths:
        return []
    old, new = meaning(before, mask=True), meaning(after, mask=True)
    return [Difference(steps, value_at(old, steps), value_at(new, steps)) for steps in paths]


def list_paths(before: object, after: object, steps: tuple[str | int, ...] = ()) -> Iterator[tuple[str | int, ...]]:
    """The paths of the values that differ between two mappings."""
    if before == after:
        return
    if isinstance(before, dict) and isinstance(after, dict):
        for key in {**before, **after}:
            yield from list_paths(before.get(key), after.get(key), (*steps, key))
    elif isinstance(before, list) and isinstance(after, list) and len(before) == len(after):
        for number, (one, other) in enumerate(zip(before, after)):
            yield from list_paths(one, other, (*steps, number))
    else:
        yield steps


def value_at(value: Any, steps: tuple[str | int, ...]) -> object:
    """The value at a path; None if its keyword is missing."""
    for step in steps:
        value = value.get(step) if isinstance(value, dict) else value[step]
    return value


def _format_value(value: object) -> str:
    return "nothing" if value is None else value if isinstance(value, str) else json.dumps(value)[:200]
