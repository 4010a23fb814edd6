# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which discarded adverts are a problem."""

from __future__ import annotations

import pytest

from lvs_agent.vrrp.packet import Discard
from lvs_agent.vrrp_process import discards


@pytest.mark.parametrize(
    ("times", "advert_int", "now", "expected"),
    [
        ((0, 1), 1, 1, False),
        ((0, 1, 2), 1, 11, True),
        ((0, 1, 2), 1, 12, False),
        ((0, 20, 40), 1, 40, False),
        ((0, 20, 40), 20, 60, True),
    ],
)
def test_only_a_series_that_goes_on(times: tuple[int, ...], advert_int: int, now: int, expected: bool) -> None:
    series = None
    for time in times:
        series = discards.record(series, Discard.AUTH_DATA, bytes(4), rival=True, advert_int=advert_int, now=time)
    assert series.is_problem(now) is expected


@pytest.mark.parametrize(
    ("cause", "unicast", "expected"),
    [
        (Discard.INTERVAL, False, True),
        (Discard.OWN, False, False),
        (Discard.OWNER, False, False),
        (Discard.DESTINATION, False, True),
        (Discard.DESTINATION, True, False),
    ],
)
def test_working_clusters_discard_some(cause: Discard, unicast: bool, expected: bool) -> None:
    assert discards.is_mistake(cause, unicast=unicast) is expected
