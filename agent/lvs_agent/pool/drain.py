# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""How far the drain of a real server has got. Pure."""

from __future__ import annotations

import enum


class DrainState(enum.Enum):
    """What a drain does to a server in the kernel's table."""

    NONE = "the server is not drained"
    DRAINING = "it has weight 0, and keeps its connections"
    CUT_OFF = "its deadline has passed, so it is removed"
