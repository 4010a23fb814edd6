# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A router that has another fault while it holds back: its return begins anew."""

from __future__ import annotations

import pytest

from lvs_agent.peers.hold import Event, Hold, State, View, step

VIEW = View(unheard=True, preempt_delay=0.0, wait=30.0)
WAYS = {
    State.HELD: (Event.RETURNED,),
    State.PERMITTED: (Event.RETURNED, Event.SWITCH),
}


def reach(state: State) -> Hold:
    hold = Hold()
    for event in WAYS[state]:
        hold = step(hold, event, VIEW, 100.0)[0]
    assert hold.state is state
    return hold


@pytest.mark.parametrize("state", WAYS, ids=lambda state: state.name)
def test_it_waits_for_a_new_permission_for_the_whole_of_peer_wait(state: State) -> None:
    hold, _effects = step(reach(state), Event.RETURNED, VIEW, 120.0)
    assert hold.state is State.HELD
    assert hold.wake_at == 150.0
