# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a director that returns waits for."""

from __future__ import annotations

import pytest

from lvs_agent.peers.returning import (
    FIRST_ANSWER_TIMEOUT,
    SILENCE,
    Peer,
    PeerState,
    needs_connections,
    takeover_blockers,
)

HERE = PeerState(settled=True, services="s", syncid=7, returning=True)
SERVES = PeerState(master=True, settled=True, services="s", syncid=7)


@pytest.mark.parametrize(
    ("here", "peer", "now", "expected"),
    [
        # nobody there, or keepalived: looked for, then as if there was no link
        (HERE, Peer(), FIRST_ANSWER_TIMEOUT - 0.1, ("a response from d2",)),
        (HERE, Peer(), FIRST_ANSWER_TIMEOUT, ()),
        (HERE, Peer(SERVES, heard_at=1.0), 1.0 + SILENCE, ()),
        # one that serves
        (HERE, Peer(SERVES, 1.0), 1.0, ("the connections of d2",)),
        (HERE, Peer(SERVES, 1.0, has_sent_connections=True), 1.0, ()),
        (HERE, Peer(SERVES, 1.0, refused="no table"), 1.0, ()),
        (
            PeerState(services="s", syncid=7),
            Peer(SERVES, 1.0, has_sent_connections=True),
            1.0,
            ("the first results of all checks",),
        ),
        (
            PeerState(settled=True, services="x"),
            Peer(SERVES, 1.0, has_sent_connections=True),
            1.0,
            ("the same virtual services as d2 has",),
        ),
        (
            PeerState(settled=True, services="s"),
            Peer(SERVES, 1.0),
            1.0,
            (),
        ),  # no sync daemon here: nothing could arrive
        # nobody serves
        (HERE, Peer(PeerState(services="s"), 1.0), 1.0, ("the election of a MASTER",)),
        (HERE, Peer(PeerState(services="s", returning=True), 1.0), 1.0, ()),
        (PeerState(master=True), Peer(PeerState(services="s"), 1.0), 1.0, ()),
    ],
)
def test_waits(here: PeerState, peer: Peer, now: float, expected: tuple[str, ...]) -> None:
    assert takeover_blockers(here, {"d2": peer}, 0.0, now) == expected
    assert needs_connections(here, peer, now) is any("the connections" in each for each in expected) or not here.settled


def test_of_several_each_is_waited_for() -> None:
    peers = {"d2": Peer(SERVES, 1.0, has_sent_connections=True), "d3": Peer(SERVES, 1.0), "d4": Peer()}
    assert takeover_blockers(HERE, peers, 0.0, 1.0) == ("the connections of d3", "a response from d4")


def test_the_election_is_named_once() -> None:
    idle = Peer(PeerState(services="s"), 1.0)
    assert takeover_blockers(HERE, {"d2": idle, "d3": idle}, 0.0, 1.0) == ("the election of a MASTER",)


def test_an_idle_third_director_is_not_waited_for() -> None:
    peers = {"d3": Peer(PeerState(services="s"), 1.0), "d2": Peer(SERVES, 1.0, has_sent_connections=True)}
    assert takeover_blockers(HERE, peers, 0.0, 1.0) == ()


def test_a_sync_daemon_that_does_not_run_yet() -> None:
    here = PeerState(settled=True, services="s", syncid=-1)
    assert takeover_blockers(here, {"d2": Peer(SERVES, 1.0)}, 0.0, 1.0, syncs=True) == ("the sync daemon of this host",)


@pytest.mark.parametrize(
    ("peers", "expected"),
    [
        ({"d2": Peer(SERVES, 21.0)}, ("a response from d2",)),
        ({"d2": Peer(SERVES, 19.0)}, ()),
        ({"d2": Peer(SERVES, 21.0, has_sent_connections=True)}, ("a response from d2",)),
        ({"d2": Peer(has_stalled=True)}, ("a response from d2",)),
        ({"d2": Peer()}, ()),
        ({"d2": Peer(PeerState(), 1.0)}, ()),
        ({"d2": Peer(SERVES, 1.0), "d3": Peer(SERVES, 30.0, has_sent_connections=True)}, ()),
    ],
    ids=["master", "out of reach", "newest connections", "never answered", "no agent", "backup", "replaced master"],
)
def test_a_master_whose_link_pauses_is_still_awaited(peers: dict[str, Peer], expected: tuple[str, ...]) -> None:
    assert takeover_blockers(HERE, peers, 0.0, 30.0, awaits_silent=True) == expected
