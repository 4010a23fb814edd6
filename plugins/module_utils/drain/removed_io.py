# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waits on a director for the servers that have left its file, and that its agent lets finish. It changes nothing."""

from __future__ import annotations

import math
import time
from typing import TYPE_CHECKING

from ..engine.systemd_io import ask_agent, extract_status

if TYPE_CHECKING:
    from ..status_types import RemovedServer

POLL_INTERVAL = 1.0
MARGIN = 3
"""Seconds after a server's time is over, by which the agent has reported that."""


def wait_for_removed(seconds: float) -> dict[str, object]:
    """Wait until no removed server has clients. Return these servers, and the seconds that they may still need."""
    deadline = time.monotonic() + seconds
    servers: list[RemovedServer] = []
    while True:
        status = extract_status(ask_agent("status"))
        checker = status.get("checker") if status else None
        if checker:  # an agent that restarts gives no answer, and then goes on with the same servers
            servers = checker.get("removed", [])
        left = [server["seconds_left"] for server in servers if not server["cut_by"]]
        if (checker and not left) or time.monotonic() >= deadline:
            return {"removed": servers, "seconds_left": math.ceil(max(left)) + MARGIN if left else 0}
        time.sleep(POLL_INTERVAL)
