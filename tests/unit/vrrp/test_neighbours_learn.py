# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""After two masters the one that is left announces its addresses, and a reload sets again what the kernel drops."""

from __future__ import annotations

from dataclasses import replace

import pytest

from lvs_agent.vrrp import machine
from lvs_agent.vrrp.events import (
    AdvertReceived,
    Announce,
    ConfigChanged,
    RemoveAddresses,
    SendAdvert,
    SetAddresses,
    Startup,
    TimerExpired,
)
from lvs_agent.vrrp.router import Router, Settings, State, create

SETTINGS = Settings("a", 3, 51, 100, 1.0, b"\n\0\0\1", ("address", "route"), garp_master_delay=0.0)
OTHER = b"\n\0\0\2"


def master(*heard: int) -> Router:
    """MASTER from the time 10 on, after adverts with these priorities."""
    router, _ = machine.step(create(SETTINGS), Startup(), 0.0)
    for priority in heard:
        router, _ = machine.step(router, AdvertReceived(priority, 1.0, OTHER), 1.0)
    router, _ = machine.step(router, TimerExpired(), 10.0)
    assert router.state is State.MASTER
    return router


@pytest.mark.parametrize(("heard", "tells"), [((150,), True), ((), False), ((150, 0), False), ((150, 50), False)])
def test_only_a_master_that_lost_the_other_tells_it_when_it_yields(heard: tuple[int, ...], tells: bool) -> None:
    router, effects = machine.step(master(*heard), AdvertReceived(150, 1.0, OTHER), 10.5)
    assert router.state is State.BACKUP
    assert (SendAdvert(100) in effects) is tells


@pytest.mark.parametrize(("late", "announces"), [(0.0, False), (1.9, False), (2.0, True)])
def test_a_late_master_announces_if_another_may_have_taken_over(late: float, announces: bool) -> None:
    _, effects = machine.step(master(), TimerExpired(), 11.0 + late)
    assert (Announce(SETTINGS.addresses, 5) in effects) is announces


def test_a_reload_that_removes_an_address_sets_the_rest_again() -> None:
    _, effects = machine.step(master(), ConfigChanged(replace(SETTINGS, addresses=("new", "route")), 100), 10.5)
    assert effects[1:] == (RemoveAddresses(("address",)), SetAddresses(("new", "route")), Announce(("new",), 5))
