# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The reasons for a real server's weight, which the agent shares with the collection's modules."""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.module_utils.server_reason import EXPLANATIONS, ServerReason

__all__ = ["EXPLANATIONS", "ServerReason"]
