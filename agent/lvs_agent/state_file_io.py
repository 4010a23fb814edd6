# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of stored state, whose rule the agent shares with the collection's modules."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ansible_collections.lvs.cluster.plugins.module_utils.state_file_io import StateFile, parse_rows

from .problem import Finding, make_finding

__all__ = ["StateFile", "list_damage", "parse_rows"]


def list_damage(*files: StateFile[Any] | None) -> Iterator[Finding]:
    """List a problem for each file that is or was damaged. None stands for one that is not open."""
    for file in files:
        if file is not None and (text := file.describe_damage()):
            yield make_finding("state-damaged", file.path, text)
