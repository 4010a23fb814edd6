# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the results of `judge_pair` on disk.

A stale MySQL primary differs from one half of a pair only by a promotion in the past. It often returns after the same
power cut that has made all agents start again, and would then get the writes without an alarm.
"""

from __future__ import annotations

import contextlib
import os
from collections.abc import Iterator, Mapping
from typing import Any

from ..ipc import messages
from ..problem import Finding, make_finding
from ..state_file_io import StateFile, list_damage


class PairsFile:
    """The results by service and by instance. There is no file while there are none."""

    def __init__(self, state_directory: str) -> None:
        self._file = StateFile(os.path.join(state_directory, "pairs.json"), _parse_sections)
        self._sections = self._file.read() or {}
        if self._file.damage:
            self._store()

    def list_facts(self) -> tuple[messages.OwnPrimaries, messages.TrackedPairs]:
        """Return what the checker and the VRRP process have last reported, for their successors."""
        return (
            messages.OwnPrimaries({}, self._sections.get("services", {})),
            messages.TrackedPairs(self._sections.get("instances", {})),
        )

    def keep(self, message: messages.OwnPrimaries | messages.TrackedPairs) -> None:
        """Replace the results of the process that has sent this message."""
        section = "services" if isinstance(message, messages.OwnPrimaries) else "instances"
        if message.pairs != self._sections.get(section, {}):
            self._sections[section] = dict(message.pairs)
            self._store()

    def retry(self) -> None:
        """Write the file if that has failed."""
        if self._file.write_error:
            self._store()

    def list_problems(self) -> Iterator[Finding]:
        """List why a promotion may have been forgotten, or would be."""
        yield from list_damage(self._file)
        if self._file.write_error:
            yield make_finding("state-not-saved", self._file.path, self._file.write_error)

    def _store(self) -> None:
        with contextlib.suppress(OSError):  # it is a problem, and is tried again
            self._file.write(self._sections if any(self._sections.values()) else None)


def _parse_sections(document: Any) -> dict[str, Mapping[str, bool]]:
    return {section: {name: bool(one) for name, one in pairs.items()} for section, pairs in document.items()}
