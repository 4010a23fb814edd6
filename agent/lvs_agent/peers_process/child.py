# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The peers process, from start to exit."""

from __future__ import annotations

import logging
import os
from collections.abc import Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Callable

from ..config.revision_io import read_revision
from ..ipc import memory_io, messages
from ..ipc.child_loop import follow_parent
from ..loop import Loop
from ..plan import peers as plan_peers
from . import planned_stop, status
from .directors import Directors, Host
from .dns_servers import StoredServers
from .moves import Moves
from .primaries import PrimaryExchange
from .probes import Probes

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..ipc.channel import Channel
    from ..ipc.direct_io import DirectLine

log = logging.getLogger("peers")

KEY_RETRY_INTERVAL = 1.0
REVISION_INTERVAL = 5.0
"""Seconds between two readings of the revision, which can change without a reload."""


def run(channel: Channel, document: model.Document, resume: Mapping[str, str], line: DirectLine) -> int:
    """Run the peers process until Stop, SIGTERM, or the parent's end. line: leads to the VRRP process."""
    loop = Loop()
    first = plan_peers.plan(document)
    directors = Directors(loop, channel.send, line, Host.open(loop, os.path.dirname(channel.handover_path)), first)
    directors.comparison.resume(resume)
    stored = StoredServers(loop, lambda quiet: directors.configure(replace(directors.cluster.plan, quiet=quiet)))
    # No child has the name of this memory, so it outlasts a stop.
    probes = Probes(
        loop, directors.cluster, directors.host.streams, memory_io.open_memory(channel.handover_path, "probes")
    )
    moves = Moves(loop, directors.cluster, directors.host.streams, channel.handover_path, directors.find_reports)
    primaries = PrimaryExchange(loop, directors.cluster, directors.host.streams, channel.send)
    stops: list[messages.Stop] = []
    releases: list[messages.Released] = []

    def on_stop(message: messages.Stop) -> None:
        stops.append(message)
        releases.clear()  # of a VRRP process that has ended earlier

    def on_states(message: messages.VrrpStates) -> None:
        directors.on_states(message.states)
        moves.on_states(message.states)
        probes.on_states(message.states)

    def on_standings(message: messages.Standings) -> None:
        directors.on_standings(message)
        moves.on_standings(message)

    def on_health(message: messages.ServiceHealth) -> None:
        directors.comparison.on_health(message.services, message.reach)
        probes.on_health(message.services)

    def configure(document: model.Document, plan: plan_peers.Plan) -> None:
        if plan.key_error and plan_peers.is_configured(document):  # else the link has just been removed from the file
            log.error("no link to other directors: %s", plan.key_error)
        directors.configure(plan)
        stored.configure(document)
        probes.configure(document)
        moves.configure(document)
        due = loop.now() + KEY_RETRY_INTERVAL if plan.key_error or plan_peers.has_key_file(document) else None
        loop.wake("key", due, lambda _now: retry(document))

    def retry(document: model.Document) -> None:
        """Read the key again while a director does not answer: its file may have been repaired."""
        cluster = directors.cluster
        is_linked = cluster.plan.key and len(cluster.find_answering(loop.now())) == len(cluster.peers)
        if not is_linked and plan_peers.read_key(document)[0] not in (b"", cluster.plan.key):
            configure(document, plan_peers.plan(document))
        else:
            loop.wake("key", loop.now() + KEY_RETRY_INTERVAL, lambda _now: retry(document))

    def follow_revision(sha256: str) -> None:
        directors.on_revision(read_revision(sha256))
        loop.wake("revision", loop.now() + REVISION_INTERVAL, lambda _now: follow_revision(sha256))

    follow_parent(
        channel,
        loop,
        lambda document: configure(document, plan_peers.plan(document)),
        lambda: {**status.report(directors), "probes": probes.report(), "moves": moves.report()},
        problems=lambda: (*status.list_problems(directors), *probes.list_problems()),
        handlers={
            messages.Stop: on_stop,
            messages.Request: lambda message: channel.send(moves.move_clients(message)),
            messages.Released: releases.append,
            messages.Journal: lambda message: stored.open(os.path.dirname(message.path)),
            messages.Impaired: lambda message: directors.sharing.on_impaired(message.reason),
            messages.LoadedFile: lambda message: follow_revision(message.sha256),
            messages.VrrpStates: on_states,
            messages.Settled: lambda message: directors.on_settled(settled=message.settled),
            messages.OwnLedger: lambda message: directors.on_ledger(message.ledger),
            messages.OwnPrimaries: primaries.on_own,
            messages.TrackedPrimaries: primaries.on_tracked,
            messages.ProposeDrain: directors.propose_drain,
            messages.DrainOpinion: directors.drain_polls.send_opinion,
            messages.ServiceHealth: on_health,
            messages.Standings: on_standings,
            messages.Relayed: directors.send_relay,
            messages.Examined: directors.comparison.on_examined,
            messages.Returning: lambda _message: directors.on_returning(),
            messages.TakingOver: lambda _message: directors.on_taking_over(),
            messages.PrepareStandby: directors.prepare_standby,
            messages.PrepareTakeover: directors.prepare_takeover,
            messages.MastershipRequests: lambda message: directors.on_requests(message.requests),
        },
    )
    configure(document, first)
    channel.send(messages.Ready())
    loop.run()
    probes.close()
    _end(directors, moves, channel.send, lambda: bool(releases), is_stop=bool(stops) and not stops[-1].keep)
    return 0


def _end(
    directors: Directors, moves: Moves, send: messages.Send, is_released: Callable[[], bool], *, is_stop: bool
) -> None:
    """Close the link. is_stop: the VIPs leave, and no process succeeds this one."""
    if is_stop:
        planned_stop.hand_over(directors, send, is_released)
        moves.hand_over(send)
        planned_stop.relay_last_adverts(directors, send, is_released)
        directors.announce_stop()
    send(messages.HandedOver())
    directors.close()
    moves.close(is_stop=is_stop)
