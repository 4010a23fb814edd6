# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The paths that the agent shares with the collection's modules."""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.module_utils.paths import (
    AGENT_STATE,
    CONFIG_FILE,
    CONTROL_SOCKET,
    PID_FILE,
    REVISION_FILE,
    SEARCH_PATH,
    SYSTEM_SEARCH_PATH,
)

__all__ = [
    "AGENT_STATE",
    "CONFIG_FILE",
    "CONTROL_SOCKET",
    "PID_FILE",
    "REVISION_FILE",
    "SEARCH_PATH",
    "SYSTEM_SEARCH_PATH",
]
