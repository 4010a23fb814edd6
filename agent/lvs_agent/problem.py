# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A problem: something that is wrong on this director now. Every process may report some; monitoring/problems.py makes
the one list of them that the screen, the JSON and the metrics show.
"""

from __future__ import annotations

from typing import Literal, NamedTuple

Severity = Literal["critical", "warning"]
CRITICAL: Severity = "critical"
"""Clients are not served as configured, or this director could not serve them."""
WARNING: Severity = "warning"
"""Clients are served, but with less redundancy, by a fallback, or with something that needs attention."""
SEVERITIES = (CRITICAL, WARNING)


class Problem(NamedTuple):
    """One problem. It is reported for as long as it lasts."""

    code: str
    """Its kind, in lower case with hyphens. Programs and alert rules rely on it."""
    severity: Severity
    subject: str
    """The name of the instance, service, director, process or file that has it; empty for the whole agent."""
    text: str
    """One line that can be read alone: what is wrong and, where known, the remedy."""
