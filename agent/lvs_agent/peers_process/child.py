# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The peers process, from start to exit."""

from __future__ import annotations

import logging
from typing import TYPE_CHECKING, Any, Mapping

from ..ipc import messages
from ..ipc.child_loop import follow_parent
from ..loop import Loop
from ..plan import peers as plan_peers
from . import status
from .directors import Directors

if TYPE_CHECKING:
    from ..ipc.channel import Channel

log = logging.getLogger("peers")


def run(channel: Channel, document: Any, _carried: Mapping[str, str]) -> int:
    """Run the peers process until Stop, SIGTERM, or the parent's end."""
    loop = Loop()
    directors = Directors(loop, channel.send)

    def configure(document: Any) -> None:
        try:
            directors.configure(plan_peers.plan(document))
        except ValueError as error:
            log.error("no link to other directors: %s", error)

    follow_parent(
        channel,
        loop,
        configure,
        lambda: status.report(directors),
        handlers={
            messages.VrrpStates: lambda message: directors.hear(message.states),
            messages.Settled: lambda message: directors.settled(settled=message.settled),
            messages.Returning: lambda _message: directors.returning(),
            messages.TakingOver: lambda _message: directors.taking_over(),
            messages.MastershipRequests: lambda message: directors.requested(message.requests),
        },
    )
    configure(document)
    channel.send(messages.Ready())
    loop.run()
    directors.close()
    return 0
