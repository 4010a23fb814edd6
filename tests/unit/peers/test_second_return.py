# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A router that has another fault while it holds back or gives way: its return begins anew."""

from __future__ import annotations

from dataclasses import replace

import pytest

from lvs_agent.peers.hold import Effect, Event, Hold, State, View, step

FREE = View(free=True, standing_by=False, master=False, unheard=True, preempt_delay=0.0, wait=30.0, gives_way=False)
STANDING_BY = replace(FREE, free=False, standing_by=True)
WAYS = {
    State.HELD: (Event.RETURNED,),
    State.PERMITTED: (Event.RETURNED, Event.SWITCH),
    State.YIELDED: (Event.GIVE_WAY,),
}


def reach(state: State) -> Hold:
    hold = Hold()
    for number, event in enumerate(WAYS[state]):
        hold = step(hold, event, STANDING_BY if number else FREE, 100.0)[0]
    assert hold.state is state
    return hold


@pytest.mark.parametrize("view", [FREE, STANDING_BY], ids=["own priority", "lowest priority"])
@pytest.mark.parametrize("state", WAYS, ids=lambda state: state.name)
def test_it_waits_for_a_new_permission_for_the_whole_of_peer_wait(state: State, view: View) -> None:
    hold, effects = step(reach(state), Event.RETURNED, view, 120.0)
    assert (hold.state, hold.wake_at, effects) == (State.HELD, 150.0, (Effect.STAND_BY,))


@pytest.mark.parametrize("state", WAYS, ids=lambda state: state.name)
def test_the_priority_of_a_takeover_is_not_replaced(state: State) -> None:
    assert step(reach(state), Event.RETURNED, replace(FREE, free=False), 120.0)[1] == ()
