# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notifies the service manager's watchdog, but only while the event loop of every child that serves responds."""

from __future__ import annotations

import logging
from typing import TYPE_CHECKING, Collection

from ..ipc.messages import Ping
from ..system import systemd_io

if TYPE_CHECKING:
    from ..loop import Loop
    from .child import Child

log = logging.getLogger("lvs-agent")


def start(loop: Loop, children: Collection[Child], period: float) -> None:
    """Ping the children and notify the watchdog now, and then every `period` seconds."""

    def due(now: float) -> None:
        served = [c for c in children if not c.kind.observes and c.channel is not None]
        channels = [c.channel for c in served if c.channel is not None and c.ready]
        if all(channel.alive for channel in channels):
            systemd_io.notify("WATCHDOG=1")
        else:
            late = [c.name for c in served if c.channel is not None and not c.channel.alive]
            log.error("no sign of life from: %s", ", ".join(late))
        for channel in channels:
            channel.alive = False
            channel.send(Ping())
        loop.wake("watchdog", now + period, due)

    due(loop.now())
