# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports damaged files of stored state. module_utils/state_file_io.py has the rule for them."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Any

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.state_file_io import StateFile


def list_damage(*files: StateFile[Any] | None) -> Iterator[Finding]:
    """List a problem for each file that is or was damaged. None stands for one that is not open."""
    for file in files:
        if file is not None and (text := file.describe_damage()):
            yield make_finding("state-damaged", file.path, text)
