# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which addresses a director announces by the states of its pools, and how its routes get there."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from lvs_agent.checker_process import bird_io
from lvs_agent.plan.announced import LAST_RESORT, LOCAL_TABLE, PREFERRED, Entry, entries, metrics, steps
from lvs_agent.pool.state import ServerState, State

UP, DOWN, SORRY = State(quorum_up=True), State(), State(sorry_in=True)
FAILED = ServerState(frozenset({"check"}))
FAILS_OPEN = State({"r1": FAILED, "r2": FAILED}, quorum_up=True, held=("r1", "r2"))
AT_FLOOR = State({"r1": ServerState(), "r2": FAILED}, quorum_up=True, held=("r2",))
A, B = "192.0.2.80", "2001:db8::80"


def service(*addresses: str) -> SimpleNamespace:
    return SimpleNamespace(services=[SimpleNamespace(key=SimpleNamespace(address=each)) for each in addresses])


@pytest.mark.parametrize(
    ("services", "wanted"),
    [
        ([(service(A), UP)], {A: PREFERRED}),
        ([(service(A), DOWN)], {A: 0}),
        ([(service(A), UP), (service(A), DOWN)], {A: LAST_RESORT}),
        ([(service(A), SORRY)], {A: LAST_RESORT}),
        ([(service(A), FAILS_OPEN)], {A: LAST_RESORT}),
        ([(service(A), AT_FLOOR)], {A: PREFERRED}),
        ([(service(A, B), UP), (service(B), DOWN)], {A: PREFERRED, B: LAST_RESORT}),
        ([(service(""), UP)], {}),  # a firewall mark
    ],
)
def test_the_metric_follows_from_the_quorum(services, wanted) -> None:
    assert metrics(services) == wanted


def test_an_address_that_is_not_announced_is_still_served() -> None:
    assert entries(7, {A: PREFERRED, B: 0}) == {Entry(A, LOCAL_TABLE), Entry(B, LOCAL_TABLE), Entry(A, 7, PREFERRED)}


def test_packets_always_find_their_address() -> None:
    """The local route comes before the announcement and goes after it."""
    want = entries(7, {A: PREFERRED})
    assert steps((), want) == ((Entry(A, LOCAL_TABLE), Entry(A, 7, PREFERRED)), ())
    assert steps(want, ()) == ((), (Entry(A, 7, PREFERRED), Entry(A, LOCAL_TABLE)))


SHOWN = """\
1002-bfd1       BFD        ---        up     06:00:45.421
1006-
1002-router1    BGP        ---        up     06:00:45.421  Established
1006-  BGP state:          Established
     Neighbor address: 10.7.0.1
     Neighbor AS:      65000
   Channel ipv4
     State:          UP
1002-router2    BGP        ---        start  06:00:45.421  Idle
1006-  BGP state:          Idle
     Neighbor address: fd07::1
     Neighbor AS:      65000
0000
"""
"""From BIRD 2.0.12."""


def test_the_sessions_with_the_routers() -> None:
    assert bird_io.parse_sessions(SHOWN) == {"10.7.0.1": "Established", "fd07::1": "Idle"}
    assert bird_io.read_routing("/nowhere").sessions == {}


def test_only_the_difference_changes() -> None:
    before, after = entries(7, {A: PREFERRED, B: PREFERRED}), entries(7, {A: LAST_RESORT, B: PREFERRED})
    assert steps(before, after) == ((Entry(A, 7, LAST_RESORT),), (Entry(A, 7, PREFERRED),))
    assert steps(after, after) == ((), ())
