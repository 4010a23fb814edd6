# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plays one row on all engines at the same time and says whether they did the same.

A step is over when nothing changes any more and the agent shows what a keepalived shows. When they differ the slower one
gets time: a difference is what stays one, in two runs.
"""

from __future__ import annotations

import time
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import TYPE_CHECKING

from .engine import AGENT, ENGINES
from .place import PAUSE
from .stage import Stage

if TYPE_CHECKING:
    from .look import Snapshot
    from .row import Row

PATIENCE = 12.0
"""Seconds without a change in which engines that differ may still come to the same."""
SHORT = 4.0
"""The same where a difference is expected."""
LIMIT = 90.0


@dataclass(frozen=True)
class Played:
    """What was seen: engine -> one look a step."""

    row: str
    seen: dict[str, list[Snapshot]]
    logs: dict[str, str]
    """What each engine said."""

    def unlike(self, engine: str, other: str) -> list[tuple[int, str]]:
        """Step and aspect of every difference between the two."""
        return [
            (number, aspect)
            for number, (one, two) in enumerate(zip(self.seen[engine], self.seen[other]))
            for aspect in sorted({*one, *two})
            if one.get(aspect) != two.get(aspect)
        ]

    @property
    def reference(self) -> str:
        """The keepalived that the agent is nearest to."""
        return min((name for name in self.seen if name != AGENT), key=lambda name: len(self.unlike(AGENT, name)))

    def differences(self) -> list[tuple[int, str]]:
        """What the agent does that no keepalived here does."""
        return self.unlike(AGENT, self.reference) if AGENT in self.seen else []


def alike(snapshots: Mapping[str, Snapshot]) -> bool:
    """The agent, where it plays too, shows what one of the others does."""
    return AGENT not in snapshots or any(
        snapshot == snapshots[AGENT] for name, snapshot in snapshots.items() if name != AGENT
    )


def _settle(stages: dict[str, Stage], row: Row, pool: ThreadPoolExecutor) -> dict[str, Snapshot]:
    begin = changed = time.monotonic()
    pulses: dict[str, object] = {}
    looked = 0.0
    while True:
        time.sleep(0.25)
        now = time.monotonic()
        fresh = {name: stage.watch.pulse() for name, stage in stages.items()}
        if fresh != pulses:
            pulses, changed = fresh, now
        over = now - begin > LIMIT
        if not over and (now - changed < row.quiet or now - looked < max(1, 3 * PAUSE)):
            continue
        snapshots = dict(zip(stages, pool.map(Stage.snapshot, stages.values())))
        looked = time.monotonic()
        patience = SHORT if row.differs else PATIENCE
        if over or alike(snapshots) or now - changed > row.quiet + patience:
            return snapshots


def _once(row: Row, engines: tuple[str, ...]) -> Played:
    seen: dict[str, list[Snapshot]] = {name: [] for name in engines}
    with ThreadPoolExecutor(len(engines)) as pool:
        stages = dict(zip(engines, pool.map(lambda name: Stage(row, ENGINES[name]), engines)))
        try:
            for lines in row.play:
                list(pool.map(lambda stage, step=lines: stage.step(step), stages.values()))
                for name, snapshot in _settle(stages, row, pool).items():
                    seen[name].append(snapshot)
            return Played(row.name, seen, {name: stage.log() for name, stage in stages.items()})
        finally:
            for stage in stages.values():
                stage.close()


def play(row: Row, engines: tuple[str, ...], *, again: bool = True) -> Played:
    """What is seen of the row; what surprises is looked at again from the start."""
    played = _once(row, engines)
    return _once(row, engines) if again and verdict(row, played) else played


def verdict(row: Row, played: Played) -> str:
    """Nothing when it is as the row says; else what is wrong."""
    differences = played.differences()
    allowed = row.differs.aspects if row.differs else ()
    lines: list[str] = []
    for step, aspect in differences:
        if aspect not in allowed:
            lines.append(f"{row.play[step]!r}, {aspect}:")
            for name in (played.reference, AGENT):
                shown = played.seen[name][step].get(aspect, ["nothing"])
                lines.append(f"    {ENGINES[name].title}: " + "; ".join(shown))
    if row.differs and row.differs.always and not differences and AGENT in played.seen:
        lines.append(f"the agent does what keepalived does, yet the row says that it differs: {row.differs.why}")
    return "\n".join(lines)
