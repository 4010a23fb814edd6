# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the virtual routers use of their host."""

from __future__ import annotations

import time
from dataclasses import dataclass
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.engine.floating_units_io import find_permits

from ..ipc import memory_io
from ..link.netlink_io import Monitor, Netlink
from ..vrrp.listener_io import Listener
from ..vrrp.socket_io import AdvertSocket, Announcer
from ..vrrp.traffic_io import Traffic

if TYPE_CHECKING:
    from ..loop import Loop
    from ..memory import Memory
    from ..notify.scripts import Scripts


@dataclass(frozen=True)
class Host:
    """The parts that use the kernel, the network, the disk or the wall clock."""

    netlink: Netlink
    monitor: Monitor
    open_socket: type[AdvertSocket]
    announcer: Announcer
    listener: Listener
    reply_listener: Listener
    stranger_listener: Listener
    traffic: Traffic
    scripts: Scripts
    memory: Memory
    clock: Callable[[], float]
    """Returns seconds since the epoch."""
    permits: str = ""
    """The folder for the permits of the units of `run`."""

    @classmethod
    def open(cls, loop: Loop, scripts: Scripts, handover_path: str) -> Host:
        """Those of this host."""
        memory = memory_io.open_memory(handover_path, "vrrp")
        listeners = Listener(loop), Listener(loop, only_replies=True), Listener(loop, only_replies=True)
        permits = find_permits(handover_path)
        network = AdvertSocket, Announcer(), *listeners, Traffic(loop)
        return cls(Netlink(), Monitor(), *network, scripts, memory, time.time, permits)
