# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether this director's checker is dead, so that its virtual routers yield to other directors. Pure."""

from __future__ import annotations

from typing import TYPE_CHECKING

from .handover import TABLE_TIMEOUT
from .respawn import IMMEDIATE_RESTARTS

if TYPE_CHECKING:
    from .child import Child

STABLE_UPTIME = 10.0
"""Seconds that a checker must run after repeated deaths before it counts as working."""


def diagnose_checker(child: Child, now: float) -> str:
    """Why the checker does not judge the real servers; empty if it does, or will in a moment.

    A single death moves no address: the table stays in the kernel, and the next checker continues from it.
    """
    if not child.needed:
        return ""
    age = now - child.started
    if child.record.row > IMMEDIATE_RESTARTS and not (child.ready and age >= STABLE_UPTIME):
        return "its checker dies again and again"
    if not child.ready and age >= TABLE_TIMEOUT:
        return "its checker does not start"
    return ""
