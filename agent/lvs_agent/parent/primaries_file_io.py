# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the elections of `one_primary` on disk.

A former primary often returns after the same power cut that has made all agents start again, and passes its check.
"""

from __future__ import annotations

import contextlib
import os
from collections.abc import Iterator
from typing import Any

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding
from ansible_collections.lvs.cluster.plugins.module_utils.state_file_io import StateFile

from ..damaged_state import list_damage
from ..ipc import messages
from ..succession_json import dump_record, dump_report, load_record, load_report

POSITION_INTERVAL = 10.0
"""Seconds between two writes for which only a position has changed, as it does with each check of a busy database."""
_POSITION_KEYS = ("position", "settled")

Facts = tuple[messages.OwnPrimaries, messages.TrackedPrimaries]


class PrimariesFile:
    """The records by service and by instance. There is no file while there are none."""

    def __init__(self, state_directory: str) -> None:
        self._file = StateFile(os.path.join(state_directory, "primaries.json"), _load_facts)
        self.facts = self._file.read() or (messages.OwnPrimaries({}), messages.TrackedPrimaries({}))
        """What the checker and the VRRP process have last reported, for their successors."""
        self._is_outdated, self._due = False, 0.0
        if self._file.damage:
            self._store()

    def keep(self, message: messages.OwnPrimaries | messages.TrackedPrimaries) -> None:
        """Replace the records of the process that has sent this message. Write now, unless only positions differ."""
        before = _dump_facts(self.facts)
        services, instances = self.facts
        self.facts = (message, instances) if isinstance(message, messages.OwnPrimaries) else (services, message)
        after = _dump_facts(self.facts)
        self._is_outdated |= after != before
        if _omit_positions(after) != _omit_positions(before):
            self._store()

    def maintain(self, now: float) -> None:
        """Write the file if that has failed, or if new positions are due."""
        if self._file.write_error or (self._is_outdated and now >= self._due):
            self._due = now + POSITION_INTERVAL
            self._store()

    def list_problems(self) -> Iterator[Finding]:
        """List why an election may have been forgotten, or would be."""
        yield from list_damage(self._file)
        if self._file.write_error:
            yield make_finding("state-not-saved", self._file.path, self._file.write_error)

    def _store(self) -> None:
        document, self._is_outdated = _dump_facts(self.facts), False
        with contextlib.suppress(OSError):  # it is a problem, and is tried again
            self._file.write(document if any(document.values()) else None)


def _dump_facts(facts: Facts) -> dict[str, dict[str, Any]]:
    """Return the file's content. It omits the witnesses, because a database has to be asked again after a start."""
    services, instances = facts
    return {
        "services": {name: dump_record(record) for name, record in services.records.items()},
        "instances": {name: dump_report(report._replace(witness=None)) for name, report in instances.reports.items()},
    }


def _omit_positions(value: Any) -> Any:
    """Return a part of the file's content without the positions, at any depth."""
    if not isinstance(value, dict):
        return value
    return {key: _omit_positions(part) for key, part in value.items() if key not in _POSITION_KEYS}


def _load_facts(document: Any) -> Facts:
    return (
        messages.OwnPrimaries({}, {name: load_record(row) for name, row in document["services"].items()}),
        messages.TrackedPrimaries({name: load_report(row) for name, row in document["instances"].items()}),
    )
