# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the checker uses of its host."""

from __future__ import annotations

import random
import time
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Callable

from ..dns_pool.helper_io import Lookups
from ..ipc import memory_io
from ..ipvs.netlink_io import Ipvs, load_module
from .host_settings_io import find_lost_rules
from .local_node import Kernel
from .local_node_io import KERNEL

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..memory import Memory
    from ..notify.scripts import Scripts
    from ..plan.checks import Service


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
    resets: Memory
    """The records of resets_io.py."""
    clock: Callable[[], float]
    """Returns seconds since the epoch."""
    random: Callable[[], float]
    """Returns a number from 0 to 1."""
    find_lost_rules: Callable[[model.Document, Iterable[Service]], frozenset[str]] = lambda *_plan: frozenset()
    """Returns the services whose clients need rules that the kernel has lost."""
    local_node: Kernel = field(default_factory=Kernel)

    @classmethod
    def open(cls, scripts: Scripts, handover_path: str) -> Host:
        """Those of this host."""
        memory = memory_io.open_memory(handover_path, "checker")
        history = memory_io.open_memory(handover_path, f"checker{memory_io.HISTORY_SUFFIX}")
        resets = memory_io.open_memory(handover_path, f"checker{memory_io.RESETS_SUFFIX}")
        return cls(
            load_module,
            Ipvs,
            Lookups,
            scripts,
            memory,
            history,
            resets,
            time.time,
            random.random,
            find_lost_rules,
            KERNEL,
        )
