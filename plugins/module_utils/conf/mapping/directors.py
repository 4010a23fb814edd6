# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""What differs between the directors of one description: values given for each director, and the defaults that follow
from a director's position.

Any value or list item can be `{by_director: {d1: VALUE, d2: VALUE}}`. `others` stands for every director that is not
named, and null leaves the keyword or item out.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ...quoting import format_name
from ..findings import ERROR, WARNING, Finding
from ..model.effective import FIRST_DIRECTOR_PRIORITY
from .blocks import join
from .habits import truth

BY_DIRECTOR, OTHERS = "by_director", "others"
PRIORITY_STEP = 10
_LEFT_OUT = object()


def select(
    description: object, host: str, path: str = "", directors: Sequence[str] = ()
) -> tuple[Any, list[Finding], dict[str, str]]:
    """(the description with the values of `host`, findings, the original path of each list item that moved).

    directors: all of the cluster, if they are known.
    """
    selection = _Selection(host, directors)
    selected = selection.value(description, path, path)
    return ({} if selected is _LEFT_OUT else selected), selection.findings, selection.places


def router_defaults(router: dict[str, object], position: int) -> dict[str, object]:
    """The state and priority of a virtual router on the director at this position, counted from 0.

    nopreempt and preempt_delay have no effect with state MASTER, so all directors start as BACKUP with them.
    """
    nopreempt, delay = router.get("nopreempt"), router.get("preempt_delay")
    waits = position or truth(nopreempt) or nopreempt in (1, "1", "") or delay not in (None, 0, "0")
    return {
        "state": "BACKUP" if waits else "MASTER",
        "priority": max(1, FIRST_DIRECTOR_PRIORITY - PRIORITY_STEP * position),
    }


class _Selection:
    def __init__(self, host: str, directors: Sequence[str]) -> None:
        self.host, self.directors = host, directors
        self.findings: list[Finding] = []
        self.places: dict[str, str] = {}

    def value(self, item: object, path: str, new_path: str) -> object:
        """The item for this host. path: its place in the description. new_path: its place in the result."""
        if isinstance(item, dict):
            if BY_DIRECTOR in item:
                return self._own(item, path, new_path)
            values = {
                key: self.value(part, join(path, str(key)), join(new_path, str(key)))
                if isinstance(part, (dict, list, tuple))
                else part
                for key, part in item.items()
            }
            return {key: part for key, part in values.items() if part is not _LEFT_OUT}
        if not isinstance(item, (list, tuple)):
            return item
        remaining: list[object] = []
        for number, part in enumerate(item):
            old, new = f"{path}[{number}]", f"{new_path}[{len(remaining)}]"
            selected = self.value(part, old, new)
            if selected is not _LEFT_OUT:
                remaining.append(selected)
                if old != new:
                    self.places.setdefault(new, old)
        return remaining

    def _own(self, item: dict[str, object], path: str, new_path: str) -> object:
        values, path = item[BY_DIRECTOR], join(path, BY_DIRECTOR)
        if len(item) > 1 or not isinstance(values, dict):
            message = f"{BY_DIRECTOR} must be the only key here, with a mapping of directors to values"
            self.findings.append(Finding(ERROR, "bad-value", message, "{by_director: {d1: 150, d2: 100}}", path=path))
            return _LEFT_OUT
        values = {format_name(name): value for name, value in values.items()}
        name = next((name for name in (self.host, self.host.partition(".")[0], OTHERS) if name in values), None)
        if name is None:
            message = f"there is no value for {self.host}, only for {', '.join(values) or 'nobody'}"
            help_text = f"add {self.host}: VALUE, or {OTHERS}: VALUE; null leaves it out"
            self.findings.append(Finding(ERROR, "missing-value", message, help_text, path=path))
            return _LEFT_OUT
        if name == OTHERS and self.directors:
            self._report_unknown(list(values), path)
        self.places[new_path] = join(path, name)
        return _LEFT_OUT if values[name] is None else self.value(values[name], join(path, name), new_path)

    def _report_unknown(self, names: list[str], path: str) -> None:
        """A mistyped name would give its director the value of the others."""
        valid_names = {OTHERS, *self.directors, *(name.partition(".")[0] for name in self.directors)}
        for name in (name for name in names if name not in valid_names):
            message = f"{name} is not a director of this cluster, so its value is not used"
            help_text = f"one of {', '.join(self.directors)}"
            self.findings.append(Finding(WARNING, "unknown-director", message, help_text, path=join(path, name)))
