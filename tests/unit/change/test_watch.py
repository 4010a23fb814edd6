# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The life of a change in virtual time: when it is confirmed, when it is taken back, and what is said."""

from __future__ import annotations

import time
from dataclasses import dataclass, field, replace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.change import director_io
from ansible_collections.lvs.cluster.plugins.module_utils.change.judge import RETRY
from ansible_collections.lvs.cluster.plugins.module_utils.change.views import SELF, ExpectedState, View
from ansible_collections.lvs.cluster.plugins.module_utils.change.watch import (
    BACK,
    CONFIRMED,
    GOOD,
    WATCHING,
    ApplyError,
    Times,
    guard,
    guard_held,
)
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import make_finding
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServiceKey

WEB = ServiceKey.parse("TCP 192.0.2.80:80")
ALL, ONE = frozenset({"a:80", "b:80"}), frozenset({"a:80"})
GOOD_VIEW = View("agent", up={WEB: ALL})
WANTED = ExpectedState("agent", servers={WEB: ALL})
TIMES = Times(watch=10, confirm=5)
NEVER = 1e9


@dataclass
class Fake:
    """A director whose view is what `views` says from that second on, and that is confirmed at `confirms`."""

    views: dict[float, View] = field(default_factory=dict)
    confirms: float = 0.0
    refuses: str = ""
    wrong: tuple[str, ...] = ()
    cancels: float = NEVER
    released: float = -1.0
    is_kept: bool = False
    announced: float = -1.0
    time: float = 0.0
    delay: float = 0.0
    back: float = -1.0
    states: list[tuple[str, tuple[str, ...]]] = field(default_factory=list)

    def now(self) -> float:
        return self.time

    def observe(self, seconds: float) -> View:
        self.time += seconds + self.delay
        return next((view for since, view in reversed(self.views.items()) if since <= self.time), GOOD_VIEW)

    def apply(self) -> None:
        if self.refuses:
            raise ApplyError(self.refuses)

    def revert(self, reasons) -> list[str]:
        self.back = self.time
        return list(self.wrong)

    def confirmed(self) -> bool:
        return self.time >= self.confirms

    def cancelled(self) -> bool:
        return self.time >= self.cancels

    def release(self) -> None:
        self.released = self.time

    def keep(self) -> None:
        self.is_kept = True

    def announce(self) -> None:
        self.announced = self.time

    def publish_state(self, state: str, reasons: tuple[str, ...]) -> None:
        self.states.append((state, reasons))


EMPTY, FEWER = replace(GOOD_VIEW, up={}), replace(GOOD_VIEW, up={WEB: ONE})
NO_ENGINE = replace(GOOD_VIEW, engine="")


def problems(text: str) -> View:
    return replace(GOOD_VIEW, stuck=(make_finding("engine-stuck", text, text),))


GONE = (
    "the change was not confirmed within 5 s after the director had tested it, so the play was probably interrupted."
    " If the play is only slow, raise director_confirm_within"
)


@pytest.mark.parametrize(
    ("world", "state", "back", "reason"),
    [
        (Fake(), CONFIRMED, -1, ""),
        (Fake(confirms=13), CONFIRMED, -1, ""),
        (Fake(confirms=NEVER), BACK, 15, GONE),
        (Fake(cancels=2), BACK, 2, "a play has ordered to revert it"),
        (Fake(refuses="no such word"), BACK, 0, "no such word"),
        (Fake({3: EMPTY}), BACK, 3.5, f"{WEB} has no server any more; before the change it had a:80, b:80"),
        (Fake({3: FEWER}), BACK, 10, f"{WEB} lost b:80"),
        # The trial of new checks decides, although the engine still uses the servers, and prolongs the watch.
        (Fake({3: replace(GOOD_VIEW, failing={WEB: dict.fromkeys(ALL, "404")})}), BACK, 3.5, f"{WEB} has no server any more; before the change it had a:80, b:80 (a:80: 404)"),
        (Fake({0: replace(GOOD_VIEW, is_trying=True), 40: replace(GOOD_VIEW, failing={WEB: {"b:80": "404"}})}), BACK, 40, f"{WEB} lost b:80 (b:80: 404)"),
        (Fake({0: replace(GOOD_VIEW, is_trying=True), 40: GOOD_VIEW}), CONFIRMED, -1, ""),
        (Fake({3: FEWER, 8: GOOD_VIEW}), CONFIRMED, -1, ""),
        (Fake({3: NO_ENGINE, 3.5: GOOD_VIEW}), CONFIRMED, -1, ""),
        (Fake({3: NO_ENGINE}), BACK, 3.5, "the engine agent is not running"),
        # Something else each second: no complaint ever stands long enough, and there is an end to that too.
        (Fake({float(3 + n): problems(f"child {n % 2} is away") for n in range(60)}), BACK, 30, "child 1 is away, on and off"),
        # Ill when the watch ends: it is neither good nor lost before its patience is over.
        (Fake({9.5: replace(GOOD_VIEW, stuck=(make_finding("engine-stuck", "silent", "silent"),))}, confirms=9), BACK, 11.5, "silent"),
        # It gets worse while it waits for its confirmation.
        (Fake({12: EMPTY}, confirms=NEVER), BACK, 12.5, f"{WEB} has no server any more; before the change it had a:80, b:80"),
    ],
)  # fmt: skip
def test_a_change_ends(world: Fake, state: str, back: float, reason: str) -> None:
    assert guard(world, GOOD_VIEW, WANTED, TIMES) == state
    assert world.back == world.announced == back
    assert world.states[0] == (WATCHING, ())
    last_state, reasons = world.states[-1]
    if reason.startswith(str(WEB)):
        *reasons, remedy = reasons
        assert "lvs_accept_regressions" in remedy
    elif "engine" in reason or reason.endswith(("silent", "on and off")):
        *reasons, remedy = reasons
        assert remedy == RETRY
    assert (last_state, list(reasons)) == (state, [reason] if reason else [])


PLACE = "192.0.2.80 eth0"
SERVED, RIVALS, NOBODY = (
    replace(GOOD_VIEW, holders={PLACE: frozenset(who)}, instances={"V": "BACKUP"})
    for who in (["mac"], ["mac", SELF], [])
)
HELD = replace(SERVED, instances={"V": "FAULT"})
WITH_ADDRESS = replace(WANTED, addresses=("192.0.2.80",))


@pytest.mark.parametrize(
    ("world", "state", "back", "released", "reason"),
    [
        (Fake({0: HELD, 12.5: SERVED}, confirms=12), CONFIRMED, -1, 12, ""),
        (
            Fake({0: replace(HELD, instances={"V": "FAULT"}, faults={"V": "on eth0 (script)"})}),
            BACK,
            2,
            -1,
            "is in FAULT state",
        ),
        (Fake({0: replace(HELD, up={})}), BACK, 1, -1, "has no server any more"),
        # The controller is gone. The holder has the old adverts, or the new ones.
        (Fake({0: HELD, 15.5: SERVED}, confirms=NEVER), BACK, 15, -1, "was not confirmed"),
        (Fake({0: HELD, 19: RIVALS, 20: SERVED}, confirms=NEVER), CONFIRMED, 15, 19.5, ""),
        # The play is slow. The holder gets the new adverts just then, sees two holders too, and reverts.
        (Fake({0: HELD, 19: RIVALS, 20: SERVED, 31: RIVALS}, confirms=NEVER), BACK, 31.5, 19.5, "was not confirmed"),
        (Fake({0: HELD, 10.5: NOBODY}, confirms=NEVER), BACK, 14.5, -1, "nobody holds"),
        (Fake({0: HELD, 14: RIVALS}, confirms=12), CONFIRMED, -1, 12, "has two holders"),
    ],
)
def test_a_held_director_follows_the_holder(world: Fake, state: str, back: float, released: float, reason: str) -> None:
    assert guard_held(world, SERVED, WITH_ADDRESS, ("V",), TIMES) == state
    assert (world.back, world.released, world.is_kept) == (back, released, state == CONFIRMED)
    assert [reason in text for text in world.states[-1][1] if "run the play again" not in text] == (
        [True] if reason else []
    )


def test_the_holder_is_announced_after_a_moment_with_two() -> None:
    world = Fake({0: SERVED, 3: RIVALS, 4: SERVED})
    assert guard(world, SERVED, WITH_ADDRESS, TIMES) == CONFIRMED
    assert world.announced == 4


def test_good_is_said_once_and_before_the_confirmation() -> None:
    world = Fake(confirms=12)
    guard(world, GOOD_VIEW, WANTED, TIMES)
    assert [state for state, _reasons in world.states] == [WATCHING, GOOD, CONFIRMED]


def test_what_goes_wrong_when_taking_back_is_said_too() -> None:
    world = Fake(refuses="no such word", wrong=("no room left",))
    guard(world, GOOD_VIEW, WANTED, TIMES)
    assert world.states[-1] == (BACK, ("no such word", "while reverting: no room left"))


def test_a_guard_that_fails_takes_back() -> None:
    class Blind(Fake):
        def observe(self, seconds: float) -> View:
            raise RuntimeError("no eyes")

    world = Blind()
    assert guard(world, GOOD_VIEW, WANTED, TIMES) == BACK
    assert world.back == 0
    assert world.states[-1][1] == ("the guard failed: RuntimeError: no eyes",)


class Hangs(Fake):
    """A director that does not get beyond its first look."""

    def observe(self, seconds: float) -> View:
        director_io.alarm(0.05)
        time.sleep(5)
        return GOOD_VIEW


def test_a_guard_that_hangs_is_made_to_take_back_by_the_alarm():
    world = Hangs()
    try:
        assert guard(world, GOOD_VIEW, WANTED, TIMES) == BACK
    finally:
        director_io.alarm(0)
    assert world.back == 0
    assert world.states[-1] == (BACK, ("the guard failed: OverdueError: it exceeded its time limit",))


@pytest.mark.parametrize(("ends", "state"), [(8.0, CONFIRMED), (NEVER, BACK)])
def test_two_slow_observations_of_a_takeover_are_no_second_holder(ends, state):
    place, expected = "192.0.2.80 eth0", replace(WANTED, addresses=("192.0.2.80",))
    before, both, after = (replace(GOOD_VIEW, holders={place: frozenset(who)}) for who in (["m"], ["m", SELF], [SELF]))
    assert guard(Fake({0: before, 3: both, ends: after}, delay=2.0), before, expected, TIMES) == state
