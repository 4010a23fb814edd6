# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the agent's processes need to report a problem. module_utils/problems declares the codes.

monitoring/problems.py makes the one list of problems that the screen, the JSON, the page and the metrics show.
"""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import (
    CRITICAL,
    SEVERITIES,
    Finding,
    drop_covered,
    list_names,
    lower_to_warning,
    make_finding,
    parse_status_row,
    split_status_rows,
)

__all__ = [
    "CRITICAL",
    "SEVERITIES",
    "Finding",
    "drop_covered",
    "list_names",
    "lower_to_warning",
    "make_finding",
    "parse_status_row",
    "split_status_rows",
]
