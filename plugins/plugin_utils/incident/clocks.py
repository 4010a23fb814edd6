# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts the times of several hosts to the controller's clock; pure.

For log entries since a host's last start, the time since that start is used, so that changes of its clock have no
effect. Older entries only have the date of the host's clock, which is corrected by its current error.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from ...module_utils.incident.journal import Entry, Moment

STEP = 0.5
"""The smallest change of a clock in seconds that is reported."""
COMMAND = "date +lvs-time=%s.%N"
"""Prints the time with a label, because a login may print numbers too."""
_DATE = re.compile(r"lvs-time=(\d{1,11}(?:\.\d+)?)")


class Clock(NamedTuple):
    """offset: the time in seconds by which a host's clock is ahead of the controller's. uncertainty: its possible
    error."""

    offset: float
    uncertainty: float


def best(samples: Iterable[tuple[float, str, float]]) -> Clock:
    """The most exact of several measurements, which is the fastest one. Raises ValueError if none has a valid time.

    Each measurement is (controller's clock before, output of COMMAND on the host, controller's clock after).
    """
    candidates = []
    for before, remote, after in samples:
        dates = _DATE.findall(remote)
        if dates:
            part = 0.0 if "." in dates[-1] else 0.5  # whole seconds only
            offset = float(dates[-1]) + part - (before + after) / 2
            candidates.append(Clock(round(offset, 6), round((after - before) / 2 + part, 6)))
    if not candidates:
        raise ValueError("the host does not report the time: `date +%s.%N` printed none")
    return min(candidates, key=lambda clock: clock.uncertainty)


class Dates:
    """Converts the times in one host's log to the controller's clock."""

    def __init__(self, now: Moment, clock: Clock) -> None:
        self._boot, self._offset = now["boot"], clock.offset
        self._start = now["at"] - now["mono"] - clock.offset

    def __call__(self, entry: Moment) -> float:
        """The time of a log entry."""
        return self._start + entry["mono"] if entry["boot"] == self._boot else self.plain(entry["at"])

    def plain(self, at: float) -> float:
        """The time of something that only has a date by the host's clock."""
        return float(at) - self._offset


class Step(NamedTuple):
    """A change of a clock: the last entry before it, the first one after it, and the seconds forward."""

    before: Entry
    after: Entry
    seconds: float


def steps(entries: Iterable[Entry]) -> list[Step]:
    """Each change of the clock that the entries show."""
    result = []
    last: dict[str, Entry] = {}
    for entry in entries:
        before = last.get(entry["boot"], entry)
        forward = entry["at"] - entry["mono"] - (before["at"] - before["mono"])
        if abs(forward) > STEP:
            result.append(Step(before, entry, round(forward, 3)))
        last[entry["boot"]] = entry
    return result
