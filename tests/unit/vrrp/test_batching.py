# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Masters that share wake-ups keep their interval, and with many of them no gap is longer than it."""

from __future__ import annotations

import pytest

from lvs_agent.vrrp import batching, machine
from lvs_agent.vrrp.events import Announce, Resume, SendAdvert, Startup, TimerExpired
from lvs_agent.vrrp.router import Settings, create, wake_at

SETTINGS = Settings("V", 3, 1, 100, 1.0, bytes(4), ("a",), garp_master_delay=2.99)
STARTS = [1000 + number / 200.5 for number in range(200)]


def times(start, routers, kind=SendAdvert):
    """When a master that begins at `start` has effects of this kind."""
    (router, _effects), now, times = machine.step(create(SETTINGS), Resume(), start), start, [start]
    for _wake in range(8):
        now, ahead = batching.next_wake(router, now, routers)
        router, effects = machine.step(router, TimerExpired(), max(now, ahead))
        times += [now for effect in effects if isinstance(effect, kind)]
    return times


@pytest.mark.parametrize(("routers", "least", "most"), [(1, 1, 1.008), (200, 0.875, 1)])
def test_only_the_first_interval_differs(routers, least, most):
    for start in STARTS:
        sent = times(start, routers)
        first, *others = (later - earlier for earlier, later in zip(sent, sent[1:]))
        assert least <= first <= most
        assert set(others) == {1.0}


def test_many_routers_share_eight_moments():
    assert len({times(start, 200)[-1] % 1 for start in STARTS}) == 8


def test_the_second_announcement_is_still_sent_once():
    for start in STARTS:
        assert times(start, 200, Announce)[1:] == [pytest.approx(start + 2.99, abs=0.125)]


def test_a_backup_never_takes_over_early():
    router, _effects = machine.step(create(SETTINGS), Startup(), 1000.3)
    when, ahead = batching.next_wake(router, 1000.3, 200)
    assert ahead < when == wake_at(router, 1000.3)
