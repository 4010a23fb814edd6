# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a change: it is applied, watched, and then confirmed by the controller or reverted. No clock, no socket.

All access to the director goes through `World`, so that the tests can run with simulated time.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Dict, List, Protocol, Tuple

from .judge import FOREVER, Complaint, Expected, View, complaints

LOOK = 0.5
"""The length of one observation in seconds."""
WATCHING, GOOD, CONFIRMED, BACK = "watching", "good", "confirmed", "back"
LATE = 20.0
"""The additional time in seconds after the watch in which intermittent complaints must end."""
AFTER = 10.0
"""The time in seconds after which everything should be as before when a change was reverted."""


class ApplyError(Exception):
    """The change could not be applied, or only partly. The message says why."""


class World(Protocol):
    """The functions with which the guard observes and changes the director."""

    def now(self) -> float:
        """The monotonic time in seconds."""

    def look(self, seconds: float) -> View:
        """Observe the director for `seconds`, and return the result."""

    def apply(self) -> None:
        """Make the change. Raises ApplyError."""

    def take_back(self) -> List[str]:
        """Revert the change. Returns the errors."""

    def confirmed(self) -> bool:
        """Whether the controller has confirmed the change."""

    def publish_state(self, state: str, reasons: Tuple[str, ...]) -> None:
        """Publish the state of the change."""


@dataclass(frozen=True)
class Times:
    """watch: the shortest time to watch, in seconds. confirm: the time after that in which the confirmation must
    arrive."""

    watch: float
    confirm: float


class Regression(Exception):  # noqa: N818 - not an error of the program
    """The director serves worse than before, so the change has to be reverted. It has the reasons."""

    def __init__(self, *reasons: str) -> None:
        super().__init__("; ".join(reasons))
        self.reasons = reasons


def guard(world: World, before: View, expected: Expected, times: Times) -> str:
    """Apply the change, watch it and wait for the confirmation. Revert it if one of these fails.

    Returns the final state, CONFIRMED or BACK.
    """
    try:
        world.publish_state(WATCHING, ())
        try:
            world.apply()
        except ApplyError as error:
            raise Regression(str(error)) from error
        _watch(world, before, expected, times)
    except Regression as worse:
        reasons = worse.reasons
    except Exception as error:  # noqa: BLE001
        # An error of the guard itself. The change is no longer watched, so it must be reverted.
        reasons = (f"the guard failed: {type(error).__name__}: {error}",)
    else:
        world.publish_state(CONFIRMED, ())
        return CONFIRMED
    wrong = world.take_back()
    world.publish_state(BACK, (*reasons, *(f"taking it back: {text}" for text in wrong)))
    return BACK


def _watch(world: World, before: View, expected: Expected, times: Times) -> None:
    """Watch the change until it is confirmed. Raises Worse."""
    ends, good = world.now() + times.watch, 0.0
    since: Dict[str, float] = {}
    started = after = world.look(LOOK)
    while True:
        now = world.now()
        found = complaints(before, started, after, expected)
        since = _complaint_starts(since, found, now)
        _check_patience(found, since, now, over=now >= ends)
        if found and not good and now >= ends + LATE:
            raise Regression(*(f"{complaint.text}, on and off" for complaint in found))
        if not found and now >= ends and not good:
            good = now
            world.publish_state(GOOD, ())
        if good and world.confirmed():
            return
        if good and now >= good + times.confirm:
            raise Regression(f"the change was not confirmed within {times.confirm:g} s: whoever made it is gone")
        after = world.look(LOOK)


def _complaint_starts(since: Dict[str, float], found: Tuple[Complaint, ...], now: float) -> Dict[str, float]:
    """The time since which each current complaint has lasted."""
    return {complaint.code: since.get(complaint.code, now) for complaint in found}


def _check_patience(found: Tuple[Complaint, ...], since: Dict[str, float], now: float, *, over: bool) -> None:
    """Raises Worse with all complaints that have lasted longer than their patience."""
    lost = [
        complaint.text
        for complaint in found
        if (over if complaint.patience == FOREVER else now - since[complaint.code] >= complaint.patience)
    ]
    if lost:
        raise Regression(*lost)
