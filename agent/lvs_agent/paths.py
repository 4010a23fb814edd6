# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The paths that the agent shares with the collection's modules, or between its processes."""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.module_utils.paths import (
    AGENT_STATE,
    CONFIG_FILE,
    CONTROL_SOCKET,
    PID_FILE,
    REVISION_FILE,
    SEARCH_PATH,
    STICKY_MARKER,
    SYSTEM_SEARCH_PATH,
)

__all__ = [
    "AGENT_STATE",
    "CONFIG_FILE",
    "CONTROL_SOCKET",
    "OTHER_AGENTS",
    "PID_FILE",
    "REVISION_FILE",
    "RUN",
    "SEARCH_PATH",
    "STICKY_MARKER",
    "SYSTEM_SEARCH_PATH",
]

RUN = "/run/keepalived"
"""The directory of the pid files with `use_pid_dir`, an instance or a network namespace."""
OTHER_AGENTS = "agents"
"""The directory in AGENT_STATE that has one for each agent but the main one (parent/directories_io.py)."""
