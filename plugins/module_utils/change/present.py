# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the current file and engine of a director, and the version of the running agent."""

from __future__ import annotations

from typing import Any, Optional, Tuple

from ..director_files import file_io as configuration
from ..engine import commands
from ..engine import systemd_io as service


class Present:
    """The current state of the director, and the commands that would change it to the new one."""

    def __init__(self, run: Any, path: str, *, systemd: bool = True) -> None:
        self.before = configuration.content(path)
        self.private = self.before is not None and configuration.is_private(path)
        self.units = service.read_units(run) if systemd else {}
        self.engine: Optional[str] = next((name for name, unit in self.units.items() if unit.runs), None)
        answer = service.ask_agent("status") if self.engine == "agent" else None
        self.program = str(answer["status"].get("program", "")) if answer and answer.get("ok") else None
        self.stale, self.outdated = service.is_stale(answer), service.is_outdated(answer)

    def differs(self, digest: str) -> bool:
        """Whether the file differs from the one with this digest."""
        return self.before is None or configuration.digest(self.before) != digest

    def orders(self, engine: str, digest: str, *, restart: bool, check_mode: bool) -> Tuple[commands.Order, ...]:
        """The arguments for systemctl that apply the file with this digest."""
        units = dict(self.units)
        if check_mode and not units[engine].exists:
            # In a normal run, an earlier task would have installed the engine.
            units[engine] = commands.Unit("loaded", "inactive", "disabled")
        fresh = self.differs(digest) or self.stale
        return commands.orders(units, engine, fresh, restart or self.outdated)
