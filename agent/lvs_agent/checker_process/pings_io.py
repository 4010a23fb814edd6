# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores which hosts have answered an optional ping (checks/ping_io.py), also across a reboot."""

from __future__ import annotations

import logging
import os
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.state_file_io import StateFile

from ..checks.ping_io import OptionalPingTask

if TYPE_CHECKING:
    from ..checks.context_io import Context

log = logging.getLogger("checker")

SAVE_DELAY = 1.0
"""Seconds in which the first answers of many hosts gather for one write."""
RETRY_DELAY = 60.0


def open_file(folder: str, context: Context) -> StateFile[set[str]]:
    """Give the checks the stored hosts, and keep the file up to date."""
    file = StateFile(os.path.join(folder, "pings.json"), lambda document: set(map(str, document["answering"])))
    context.answering_hosts.update(file.read() or ())

    def save(now: float) -> None:
        pinged = (task.check.endpoint.address for task in context.tasks.values() if isinstance(task, OptionalPingTask))
        context.answering_hosts.intersection_update(pinged)
        try:
            file.write({"answering": sorted(context.answering_hosts)})
        except OSError:
            log.warning("%s; after a restart, a dead server may look like one that drops pings", file.write_error)
            context.loop.wake(file, now + RETRY_DELAY, save)

    context.on_first_answer = lambda: context.loop.wake(file, context.loop.now() + SAVE_DELAY, save)
    return file
