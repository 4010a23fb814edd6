# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kinds of failure, which the agent shares with the collection's modules."""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import (
    NO_CONNECTION,
    FailureKind,
    classify_errno,
    suggest_remedy,
)

__all__ = ["NO_CONNECTION", "FailureKind", "classify_errno", "suggest_remedy"]
