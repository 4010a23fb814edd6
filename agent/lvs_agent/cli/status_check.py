# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The output of `lvs-agent status --check`, in the format of a Nagios plugin. Pure."""

from __future__ import annotations

from collections.abc import Sequence

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import CRITICAL, Finding
from ansible_collections.lvs.cluster.plugins.module_utils.text import printable

STATES = ("OK", "WARNING", "CRITICAL", "UNKNOWN")
"""The states of a plugin. The index is its exit status."""


def summarize(problems: Sequence[Finding]) -> tuple[int, str]:
    """Return the exit status and the output. problems: the critical ones first."""
    critical = sum(problem.severity == CRITICAL for problem in problems)
    state = "CRITICAL" if critical else "WARNING" if problems else "OK"
    # A bar would begin the performance data.
    lines = [printable(f"[{problem.code}] {problem.cause}").replace("|", "/") for problem in problems]
    summary = lines[0] if lines else "no problems"
    if len(lines) > 1:
        summary += f" (and {len(lines) - 1} more)"
    first = f"LVS {state} - {summary} | critical={critical} warning={len(problems) - critical}"
    return STATES.index(state), "\n".join([first, *lines[1:]])
