# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Computes what a returning director waits for before it takes over from a serving one. Pure.

It does not wait for a director without a peer link, which runs keepalived or nothing. Silence on the
link does not prove that a master is gone, so its connections are awaited for a while. If its adverts stop too, VRRP
takes over without a permission (hold.py).
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

FIRST_ANSWER_TIMEOUT = 3.0
"""Seconds to wait for another director's first answer."""
SILENT_MASTER_TIMEOUT = 10.0
"""Seconds to wait for a master whose host does not answer on the link. It may have lost its servers with the link."""
SILENCE = 3.0
"""Seconds without a message after which a director counts as gone."""


@dataclass(frozen=True)
class PeerState:
    """A director's state as it reports it. `services`: a digest of its virtual services; `settled`: every check has a
    result; `syncid`: the backup sync daemon's, -1 if none runs; `reached`: the number of ping nodes that it reaches.
    """

    master: bool = False
    returning: bool = False
    settled: bool = False
    services: str = ""
    syncid: int = -1
    reached: int = 0
    revision: str = ""
    """Of the cluster's description that its file was made from; '' if that is not known."""
    starting: bool = False
    """Its virtual routers have not begun, so it is still open whether it returns or serves."""
    stopped: bool = False
    """This is its last report before a planned stop, so its silence is no partition."""
    conntrack_request: int = 0
    conntrack_served: int = 0
    """As in conntrackd/copying.py."""
    conntrack_addresses: str = ""
    """With conntrack_sync, its addresses other than VIPs, with spaces between them."""


@dataclass(frozen=True)
class Peer:
    """The state of another director. `heard_at`: when its last message came; `has_sent_connections`: whether they have
    all arrived; `refused`: why it does not send them; `served_at`: when it last reported that it serves; `has_stalled`:
    during this return its host has accepted a connection that its agent did not answer.
    """

    state: PeerState = PeerState()
    heard_at: float = float("-inf")
    has_sent_connections: bool = False
    refused: str = ""
    served_at: float = float("-inf")
    has_stalled: bool = False
    returning_at: float = float("-inf")
    """When it last reported that it returns."""


def is_alive(peer: Peer, now: float) -> bool:
    """Whether a director answers."""
    return now - peer.heard_at < SILENCE


def takeover_blockers(
    here: PeerState,
    peers: Mapping[str, Peer],
    since: float,
    now: float,
    *,
    syncs: bool = False,
    pings: bool = False,
    awaits_silent: bool = False,
) -> tuple[str, ...]:
    """What this director still waits for; empty if it can take over. syncs: lvs_sync_daemon is configured here.
    pings: it is not decided yet whether another director reaches more ping nodes.
    awaits_silent: wait for a silent director that may be master.
    """
    blockers = []
    serving = any(is_alive(peer, now) and peer.state.master for peer in peers.values())
    for name, peer in peers.items():
        if not is_alive(peer, now):
            is_recent = now - max(since, peer.heard_at) < SILENT_MASTER_TIMEOUT
            may_serve = not serving and ((peer.state.master and is_recent) or peer.has_stalled)
            if now - since < FIRST_ANSWER_TIMEOUT or (awaits_silent and may_serve):
                blockers.append(f"a response from {name}")
        elif peer.heard_at < since and not peer.state.master:  # it may have taken over while this one was paused
            blockers.append(f"a response from {name}")
        elif peer.state.master:
            if peer.state.services != here.services:
                blockers.append(f"the same virtual services as {name} has")
            elif not peer.has_sent_connections and not peer.refused and here.syncid >= 0:
                blockers.append(f"the connections of {name}")
        elif not (serving or here.master) and _should_be_elected(peer, peers, since, now):
            blockers.append("the election of a MASTER")
    if serving and pings:
        blockers.append("the responses of the ping nodes")
    if serving and syncs and here.syncid < 0:
        blockers.insert(0, "the sync daemon of this host")
    if serving and not here.settled:
        blockers.insert(0, "the first results of all checks")
    return tuple(dict.fromkeys(blockers))


def _should_be_elected(backup: Peer, peers: Mapping[str, Peer], since: float, now: float) -> bool:
    """Whether a backup may have the connections of a failed master.

    One that has started together with this director has none. Waiting would let it win against a higher priority.
    """
    has_started_too = backup.returning_at >= since and all(peer.served_at < since for peer in peers.values())
    return not (backup.state.returning or has_started_too) and now - since < SILENT_MASTER_TIMEOUT


def may_have_missed_connections(before: PeerState, state: PeerState, *, interrupted: bool) -> bool:
    """Whether a director with this new state may have connections that did not reach this one.

    One that starts or returns has only copies, and a request would fetch back all that it has just been sent.
    """
    if before.starting and state.master:
        return True
    return interrupted and not (state.starting or state.returning)


def needs_connections(here: PeerState, peer: Peer, now: float) -> bool:
    """Whether to request the peer's connections now."""
    same = is_alive(peer, now) and peer.state.master and peer.state.services == here.services
    return same and here.syncid >= 0 and not peer.has_sent_connections and not peer.refused
