# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The function for running the system's programs, which the agent shares with the collection's modules."""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.module_utils.programs_io import NOT_STARTED, TIMED_OUT, run_program

__all__ = ["NOT_STARTED", "TIMED_OUT", "run_program"]
