# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a change: it is applied, watched, and then confirmed by the controller or reverted. No clock, no socket.

All access to the director goes through `World`, so that the tests can run with simulated time.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Protocol

from ..problems.declaration import FOREVER
from .guard_states import BACK, CONFIRMED, GOOD, WATCHING
from .judge import ABANDONED, RIVALS, complaints, find_patience, suggest_remedies
from .views import SELF, ExpectedState, View

if TYPE_CHECKING:
    from ..problems.finding import Finding

Sightings = dict[tuple[str, str], list[float]]
"""The times at which a complaint was observed, by its code and subject."""

OBSERVATION_TIME = 0.5
"""The length of one observation in seconds."""
GRACE_TIME = 20.0
"""The additional time in seconds after the watch in which intermittent complaints must end."""
HOLDER_REVERT_TIME = 20.0
"""The time in seconds in which the holder of a joint change reverts it after it has seen a second holder."""
MIN_OBSERVATIONS = 4
"""A complaint is not judged by one or two observations because they took long, as they do on a busy host."""
CANCELLED = "a play has ordered to revert it"
UNCONFIRMED = "the change was not confirmed within"


class ApplyError(Exception):
    """The change could not be applied, or only partly. The message says why."""


class World(Protocol):
    """The functions with which the guard observes and changes the director."""

    def now(self) -> float:
        """The monotonic time in seconds."""

    def observe(self, seconds: float) -> View:
        """Observe the director for `seconds`, and return the result."""

    def apply(self) -> None:
        """Make the change. Raises ApplyError."""

    def revert(self, reasons: tuple[str, ...]) -> list[str]:
        """Revert the change. Returns the errors."""

    def confirmed(self) -> bool:
        """Whether the controller has confirmed the change."""

    def cancelled(self) -> bool:
        """Whether a play has ordered to revert the change."""

    def release(self) -> None:
        """Install the change without its hold. Raises ApplyError."""

    def keep(self) -> None:
        """Save a released change as confirmed. Raises ApplyError."""

    def announce(self) -> None:
        """Make sure that the clients know who holds the addresses that this director has or had."""

    def publish_state(self, state: str, reasons: tuple[str, ...]) -> None:
        """Publish the state of the change."""


@dataclass(frozen=True)
class Times:
    """watch: the shortest time to watch, in seconds. confirm: the time after that in which the confirmation must
    arrive."""

    watch: float
    confirm: float


class Regression(Exception):  # noqa: N818 - not an error of the program
    """The director serves worse than before, so the change has to be reverted. It has the reasons.

    was_good: the change had passed its watch, and only lacked the confirmation.
    """

    def __init__(self, *reasons: str, was_good: bool = False) -> None:
        super().__init__("; ".join(reasons))
        self.reasons, self.was_good = reasons, was_good


def guard(world: World, before: View, expected: ExpectedState, times: Times) -> str:
    """Apply the change, watch it and wait for the confirmation. Revert it if one of these fails.

    Returns the final state, CONFIRMED or BACK.
    """
    reasons, _was_good = _try(world, before, expected, times)
    if reasons:
        return _end(world, BACK, (*reasons, *_revert(world, reasons)))
    world.publish_state(CONFIRMED, ())
    return CONFIRMED


def guard_held(world: World, before: View, expected: ExpectedState, held: tuple[str, ...], times: Times) -> str:
    """Like `guard`, for a director that is held while the holder of the addresses gets a joint change.

    The confirmation releases it. Without one it returns to the old revision, unless it has to follow the holder.
    CONFIRMED has reasons if the release made things worse; the director then keeps the revision, because only a play
    can revert the holder too.
    """
    reasons, was_good = _try(world, before, replace(expected, held=held), times)
    election = replace(times, watch=3 * expected.advert_int + 2.0)
    try:
        if reasons:
            errors = _revert(world, reasons)
            may_follow = was_good and not errors
            if not may_follow or not _is_second_holder(world, before, expected, election.watch + 2.0):
                return _end(world, BACK, (*reasons, *errors))
        world.release()
        # The holder has seen two holders as well, and reverts if its own change is not confirmed yet.
        if reasons and _is_second_holder(world, before, expected, election.watch + HOLDER_REVERT_TIME):
            return _end(world, BACK, (*reasons, *_revert(world, reasons)))
        world.keep()
        # Adverts are not compared: this director may have seen those of the old routers only.
        _watch(world, before, replace(expected, routers=()), election, confirms=False)
    except (ApplyError, Regression) as error:
        return _end(world, CONFIRMED, getattr(error, "reasons", (str(error),)))
    if reasons:
        return _end(world, CONFIRMED, ())
    world.publish_state(CONFIRMED, ())
    return CONFIRMED


def _try(world: World, before: View, expected: ExpectedState, times: Times) -> tuple[tuple[str, ...], bool]:
    """Apply and watch the change. Returns the reasons to revert it, and whether it had passed the watch."""
    try:
        world.publish_state(WATCHING, ())
        world.apply()
        _watch(world, before, expected, times, confirms=True)
    except ApplyError as error:
        return (str(error),), False
    except Regression as worse:
        return worse.reasons, worse.was_good
    except Exception as error:  # noqa: BLE001
        # An error of the guard itself. The change is no longer watched, so it must be reverted.
        return (f"the guard failed: {type(error).__name__}: {error}",), False
    return (), True


def _revert(world: World, reasons: tuple[str, ...]) -> tuple[str, ...]:
    return tuple(f"while reverting: {text}" for text in world.revert(reasons))


def _end(world: World, state: str, reasons: tuple[str, ...]) -> str:
    """End a change in which there may have been two holders."""
    try:
        world.announce()
    finally:
        world.publish_state(state, reasons)
    return state


def _is_second_holder(world: World, before: View, expected: ExpectedState, seconds: float) -> bool:
    """Whether this director and another one answer for an address in two observations in a row, within this time."""
    ends, count = world.now() + seconds, 0
    while count < 2 and world.now() < ends:
        view = world.observe(OBSERVATION_TIME)
        places = [found.subject for found in complaints(before, view, view, expected) if found.code == RIVALS]
        is_rival = any(SELF in view.holders[place] for place in places)
        count = count + 1 if is_rival else 0
    return count >= 2


def _watch(world: World, before: View, expected: ExpectedState, times: Times, *, confirms: bool) -> None:
    """Watch the change until it is confirmed, or until it is good if it needs no confirmation. Raises Regression."""
    ends, good, had_rivals = world.now() + times.watch, 0.0, False
    since: Sightings = {}
    started = after = world.observe(OBSERVATION_TIME)
    while True:
        now = world.now()
        current = complaints(before, started, after, expected)
        if good and expected.held:
            # The holder is being changed now, and has a guard of its own. This director steps in if it is gone.
            current = tuple(complaint for complaint in current if complaint.code == ABANDONED)
        has_rivals = any(complaint.code == RIVALS for complaint in current)
        if had_rivals and not has_rivals:
            world.announce()
        since, had_rivals = _record_complaints(since, current, now), has_rivals
        if after.is_trying:
            ends = max(ends, now + OBSERVATION_TIME)
        if overdue := _list_overdue(current, since, expected, now, over=now >= ends):
            raise Regression(*overdue, *suggest_remedies(before, after, expected))
        if current and not good and now >= ends + GRACE_TIME:
            texts = [f"{complaint.text}, on and off" for complaint in current]
            raise Regression(*texts, *suggest_remedies(before, after, expected))
        if not current and now >= ends and not good:
            if not confirms:
                return
            good = now
            world.publish_state(GOOD, ())
        if good and world.confirmed():
            return
        if confirms and world.cancelled():
            raise Regression(CANCELLED, was_good=bool(good))
        if good and now >= good + times.confirm:
            text = (
                f"{UNCONFIRMED} {times.confirm:g} s after the director had tested it,"
                " so the play was probably interrupted"
            )
            raise Regression(f"{text}. If the play is only slow, raise director_confirm_within", was_good=True)
        after = world.observe(OBSERVATION_TIME)


def _record_complaints(since: Sightings, current: tuple[Finding, ...], now: float) -> Sightings:
    """The times of the first observations in which each current complaint has lasted."""
    keys = [(complaint.code, complaint.subject) for complaint in current]
    return {key: [*since.get(key, ()), now][:MIN_OBSERVATIONS] for key in keys}


def _list_overdue(
    current: tuple[Finding, ...], since: Sightings, expected: ExpectedState, now: float, *, over: bool
) -> list[str]:
    """List the texts of all complaints that have lasted longer than their patience."""
    overdue = []
    for complaint in current:
        patience = find_patience(complaint, expected)
        if over if patience == FOREVER else _has_lasted(since[complaint.code, complaint.subject], now, patience):
            overdue.append(complaint.text)
    return overdue


def _has_lasted(times: list[float], now: float, patience: float) -> bool:
    return now - times[0] >= patience and len(times) >= min(MIN_OBSERVATIONS, patience / OBSERVATION_TIME)
