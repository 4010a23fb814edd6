# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finishes a host's connections in a process that outlives the agent, so that a stop need not wait for them.

That process ends with the last connection, at the deadline, or when the next agent continues from its records.
"""

from __future__ import annotations

import functools
import logging
import os
import signal
import time
from typing import TYPE_CHECKING

from ..finishing.departure import Situation, Successor
from ..ipc import memory_io
from ..loop import Loop
from ..notify.forked import ForkedCall
from ..system.process_start_io import start_time
from ..system.title_io import rename
from ..worker_io import Worker
from .finishing import Finisher
from .moves_io import MovesKernel
from .passing import Passer

if TYPE_CHECKING:
    from ..memory import Memory

log = logging.getLogger("peers")

_DEPARTURES, _TABLES = "finishing", "passing"
"""No child has these names, so their memories outlast a stop."""
_START_TIMEOUT, _POLL_INTERVAL = 8.0, 0.01
_OWNER_INTERVAL = 0.2


def open_memories(handover_path: str) -> tuple[Memory, Memory]:
    """Return the memories of a Finisher and of a Passer."""
    return memory_io.open_memory(handover_path, _DEPARTURES), memory_io.open_memory(handover_path, _TABLES)


def start(handover_path: str, networks: frozenset[str]) -> None:
    """Fork the lingering process, and wait until it has written the records of the departures.

    Otherwise the unit's stop hook would find nobody who finishes the connections, and remove what they need.
    """
    try:
        pid = ForkedCall(functools.partial(_linger, handover_path, networks), -1).pid
    except OSError as error:
        log.error("no process can finish the open connections: %s", error.strerror)
        return
    deadline = time.monotonic() + _START_TIMEOUT
    while memory_io.find_writer(handover_path, _DEPARTURES) != pid and time.monotonic() < deadline:
        time.sleep(_POLL_INTERVAL)


def _linger(handover_path: str, networks: frozenset[str]) -> str:
    """Run a Finisher alone. After SIGTERM it resets the connections that remain."""
    rename("lvs-finishing")
    loop, terminations = Loop(), []
    loop.on_signal(signal.SIGTERM, lambda: terminations.append(signal.SIGTERM))
    worker = Worker(loop)
    departures, _tables = open_memories(handover_path)
    finisher = Finisher(loop, MovesKernel(), worker, departures)

    def is_replaced() -> bool:
        """Return whether the next agent has written the records."""
        return memory_io.find_writer(handover_path, _DEPARTURES) not in (0, os.getpid())

    def find_situation(_floating: object) -> Situation:
        if is_replaced():  # the next step would undo that agent's work, or overwrite its records
            os._exit(0)
        return Situation(Successor.ABLE)

    finisher.find_situation, finisher.networks = find_situation, networks
    finisher.survey()
    while finisher.is_busy and not terminations:
        loop.turn(_OWNER_INTERVAL)
        if is_replaced():
            return ""
    finisher.abandon()
    worker.close()
    return ""


def release(handover_path: str) -> None:
    """Remove what a killed agent has left, unless a process still finishes the connections."""
    writers = {memory_io.find_writer(handover_path, name) for name in (_DEPARTURES, _TABLES)} - {0}
    is_any_writer_alive = any(start_time(pid) for pid in writers)
    if not writers or is_any_writer_alive:
        return
    loop, kernel = Loop(), MovesKernel()
    worker = Worker(loop)
    departures, tables = open_memories(handover_path)
    Finisher(loop, kernel, worker, departures).abandon()
    Passer(loop, kernel, worker, tables).clear()
    worker.close()
