# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The peers process, from start to exit."""

from __future__ import annotations

import logging
from typing import TYPE_CHECKING, Any, Mapping

from ..loop import Loop
from ..parent.child_loop import follow_parent
from ..plan import peers as plan_peers
from . import status
from .directors import Directors

if TYPE_CHECKING:
    from ..parent.channel import Channel

log = logging.getLogger("peers")


def run(channel: Channel, document: Any, _carried: Mapping[str, str]) -> int:
    """Run the peers process until ("stop",), SIGTERM, or the parent's end."""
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
            "vrrp": directors.hear,
            "settled": lambda settled: directors.settled(settled=settled),
            "returning": directors.returning,
            "taking_over": directors.taking_over,
            "mastership_requests": directors.requested,
        },
    )
    configure(document)
    channel.send(("ready",))
    loop.run()
    directors.close()
    return 0
