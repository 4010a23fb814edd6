# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The causes of FAULT, which the agent shares with the collection's modules."""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import (
    GROUP_FAULT,
    GROUP_PENDING,
    Cause,
    CauseKind,
    format_causes,
)

__all__ = ["GROUP_FAULT", "GROUP_PENDING", "Cause", "CauseKind", "format_causes"]
