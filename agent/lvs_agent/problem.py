# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the agent's processes need to report a problem. module_utils/problems declares the codes.

monitoring/problems.py makes the one list of problems that the screen, the JSON, the page and the metrics show.
"""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.module_utils.problems.declaration import WARNING
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import (
    CRITICAL,
    SEVERITIES,
    Finding,
    lower_to_warning,
    make_finding,
    parse_status_row,
)

__all__ = ["CRITICAL", "SEVERITIES", "WARNING", "Finding", "lower_to_warning", "make_finding", "parse_status_row"]


def Problem(code: str, severity: str, subject: str, text: str) -> Finding:  # noqa: N802
    """Deprecated: declare the code, and call `make_finding(code, subject, text)`."""
    return parse_status_row(
        {"code": code, "severity": CRITICAL if severity == CRITICAL else "warning", "subject": subject, "text": text}
    )
