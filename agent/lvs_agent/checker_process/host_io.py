# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the checker uses of its host."""

from __future__ import annotations

import random
import time
from dataclasses import dataclass
from typing import TYPE_CHECKING, Callable

from ..dns_pool.helper_io import Lookups
from ..ipc import memory_io
from ..ipvs.netlink_io import Ipvs, load_module

if TYPE_CHECKING:
    from ..memory import Memory
    from ..notify.scripts import Scripts


@dataclass(frozen=True)
class Host:
    """The parts that use the kernel, the network, the disk or the wall clock. Checks open their own sockets."""

    load_module: Callable[[], object]
    open_ipvs: Callable[[], Ipvs]
    open_lookups: type[Lookups]
    scripts: Scripts
    memory: Memory
    """The records of pools."""
    history: Memory
    """The records of history.py."""
    clock: Callable[[], float]
    """Returns seconds since the epoch."""
    random: Callable[[], float]
    """Returns a number from 0 to 1."""

    @classmethod
    def open(cls, scripts: Scripts, handover_path: str) -> Host:
        """Those of this host."""
        memory = memory_io.open_memory(handover_path, "checker")
        history = memory_io.open_memory(handover_path, f"checker{memory_io.HISTORY_SUFFIX}")
        return cls(load_module, Ipvs, Lookups, scripts, memory, history, time.time, random.random)
