# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is counted, and its files: one for each kernel, method, fault and contender, with all rounds."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from pathlib import Path

NOTICEABLE = 0.5
"""Seconds. Shorter waits are not shown, and smaller differences do not count."""
MAX_STALL = 0.3
"""Seconds. With advert_int 0.2, a stall of 0.4 s can cause a failover."""
MAX_BUSY = 0.95
"""Above this share of its time, a guest delays the checks."""


@dataclass
class Cell:
    """What the clients of one workload saw."""

    total: int = 0
    lost: int = 0
    wait: float = 0.0
    """The longest wait for a response that came; for flows and writes, the longest time without a success."""
    hung: float = 0.0
    """The longest wait on an open connection that was then lost."""
    moves: int = 0
    """How often a sticky client or a flow changed its server."""
    misdirected: int = 0
    """Writes that reached a server which was not the primary. They also count as lost."""

    def __add__(self, other: Cell) -> Cell:
        return Cell(
            self.total + other.total,
            self.lost + other.lost,
            max(self.wait, other.wait),
            max(self.hung, other.hung),
            self.moves + other.moves,
            self.misdirected + other.misdirected,
        )

    def is_worse(self, other: Cell) -> bool:
        """Losses decide first, because a wait or a move can be the price of not losing."""
        if self.misdirected * other.total > other.misdirected * self.total:
            return True
        difference = self.lost * other.total - other.lost * self.total
        if difference and self.lost != other.lost:
            return difference > 0
        waits_longer = max(self.wait, self.hung) > max(other.wait, other.hung) + NOTICEABLE
        return waits_longer or self.moves > other.moves


@dataclass
class Round:
    """One contender in one trial."""

    cells: dict[str, Cell]
    problems: list[str] | None
    """The codes that `status` gave on either director after the fault began; None without the agent."""
    stall: float
    """The most seconds by which the clients' own timer was late."""
    busy: float
    """The share of the time in which the guest was not idle."""
    earlier_problems: Sequence[str] = ()
    """The codes before the fault. `problems` has one of them only if it came for another subject."""


class Key(NamedTuple):
    kernel: str
    method: str
    fault: str
    contender: str


Results = dict[Key, list[Round]]


def add_rounds(rounds: list[Round]) -> dict[str, Cell]:
    cells: dict[str, Cell] = {}
    for one in rounds:
        for workload, cell in one.cells.items():
            cells[workload] = cells.get(workload, Cell()) + cell
    return cells


def save(folder: Path, key: Key, rounds: list[Round]) -> None:
    fields = {"key": key._asdict(), "rounds": [asdict(one) for one in rounds]}
    (folder / f"{'_'.join(key)}.json").write_text(json.dumps(fields, indent=1))


def load(folder: Path) -> Results:
    results = {}
    for path in sorted(folder.glob("*.json")):
        fields = json.loads(path.read_text())
        for one in fields["rounds"]:
            one["cells"] = {workload: Cell(**cell) for workload, cell in one["cells"].items()}
        results[Key(**fields["key"])] = [Round(**one) for one in fields["rounds"]]
    return results
