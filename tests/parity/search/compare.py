# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares what both engines show after a step. Pure."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from ..look import Snapshot
    from .case import Step

PASSING = frozenset({"states", "calls", "lost"})
"""The aspects that say what happened during a step. All others say how the host is left."""
NOTICE = re.compile(r"(?:told )?(.*) ([A-Z_]+)(?: \d+)?")


def parse_notices(lines: Sequence[str]) -> list[tuple[str, str]]:
    """Return subject and state of each line of the FIFO or call of a script. Adverts show the priority."""
    notices = []
    for line in lines:
        match = NOTICE.fullmatch(line.replace('"', ""))
        notices.append((match[1], match[2]) if match else (line, ""))
    return notices


@dataclass
class Comparison:
    """The steps so far, and what the engines show after the last."""

    steps: Sequence[Step]
    keepalived: Snapshot
    agent: Snapshot

    def list_differences(self) -> set[str]:
        """Return the aspects that differ."""
        aspects = {*self.keepalived, *self.agent}
        return {aspect for aspect in aspects if self.keepalived.get(aspect, []) != self.agent.get(aspect, [])}

    def describe(self) -> str:
        """Return the differences as text."""
        lines = []
        for aspect in sorted(self.list_differences()):
            sides = {"keepalived": self.keepalived.get(aspect, []), "lvs-agent": self.agent.get(aspect, [])}
            shared = set() if aspect in PASSING else set(sides["keepalived"]) & set(sides["lvs-agent"])
            for engine, shown in sides.items():
                lines.append(f"    {aspect}, {engine}: " + "; ".join(line for line in shown if line not in shared))
        return "\n".join(lines)

    def rewrite(self, pattern: str, replacement: str) -> None:
        """Replace text in the addresses and interfaces of both sides."""
        for snapshot in (self.keepalived, self.agent):
            for aspect in ("addresses", "links", "lost"):
                snapshot[aspect] = sorted(re.sub(pattern, replacement, line) for line in snapshot.get(aspect, []))

    def drop(self, aspects: Sequence[str], pattern: str = "") -> None:
        """Remove the lines that match from both sides."""
        for snapshot in (self.keepalived, self.agent):
            for aspect in aspects:
                snapshot[aspect] = [line for line in snapshot.get(aspect, []) if not re.search(pattern, line)]
