# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a process has learned about servers, scripts and other subjects, keyed by their identity. Pure.

Knowledge belongs to the subject and not to its settings. So it survives an edit (`match_predecessors`), and the process
that learned it (`Memory`). A subject that was down stays down until a success is seen.
"""

from __future__ import annotations

import json
import logging
from collections.abc import Hashable, Mapping
from typing import Any, Callable, TypeVar

log = logging.getLogger("lvs-agent")

Name = TypeVar("Name", bound=Hashable)
Record = TypeVar("Record")


def match_predecessors(old: Mapping[Name, Hashable], new: Mapping[Name, Hashable]) -> dict[Name, Name]:
    """Return the old name of each subject that continues after an edit, by its new name.

    old, new: by name, a trait by which a renamed subject is recognised, such as the command of a script.
    """
    removed: dict[Hashable, list[Name]] = {}
    for name, trait in old.items():
        if name not in new:
            removed.setdefault(trait, []).append(name)
    predecessors = {}
    for name, trait in new.items():
        if name in old:
            predecessors[name] = name
        elif removed.get(trait):
            predecessors[name] = removed[trait].pop(0)
    return predecessors


class Memory:
    """The records that the next process of this kind continues from. Each is one line of JSON."""

    def __init__(self, text: str = "", write: Callable[[str], None] = lambda _text: None) -> None:
        """text: what the previous process saved.
        write: stores such a text.
        """
        self._inherited = text
        self._write = write
        self._lines: dict[str, str] = {}
        self._is_saved = False

    def recall(self, parse: Callable[[Any], Record]) -> dict[str, Record]:
        """Return the previous process's records by subject, once. Damaged records are left out."""
        records = {}
        for line in self._inherited.splitlines():
            try:
                subject, value = json.loads(line)
                records[str(subject)] = parse(value)
            except (ValueError, TypeError, LookupError, AttributeError, OverflowError, RecursionError) as error:
                log.warning("a record of the previous process is not used: %s", error)
        self._inherited = ""
        return records

    def take(self, subject: str, parse: Callable[[Any], Record]) -> Record | None:
        """As `recall`, for one subject whose record has a form of its own. Call it before `recall`."""
        start = f"[{json.dumps(subject)},"
        lines = self._inherited.splitlines()
        self._inherited = "\n".join(line for line in lines if not line.startswith(start))
        return Memory("\n".join(line for line in lines if line.startswith(start))).recall(parse).get(subject)

    def keep(self, subject: str, record: object) -> None:
        """Replace the record of a subject."""
        line = json.dumps((subject, record), separators=(",", ":"))
        if self._lines.get(subject) != line:
            self._lines[subject] = line
            self._is_saved = False

    def forget(self, subject: str) -> None:
        """Remove the record of a subject, if it has one."""
        if self._lines.pop(subject, None) is not None:
            self._is_saved = False

    def save(self) -> None:
        """Store all records, if any has changed."""
        if not self._is_saved:
            self._is_saved = True
            self._write("\n".join(self._lines.values()))
