# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The problems that only the checker knows; monitoring/problems.py finds the others in its status."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from ..checks.upstream_io import list_lost_upstreams
from ..problem import Finding, make_finding
from ..text import format_count

if TYPE_CHECKING:
    from ..checks.context_io import Context


def list_problems(context: Context, checks: int) -> Iterator[Finding]:
    """checks: how many the file has."""
    for name in list_lost_upstreams(context):
        text = f"{name}: no resolver gets an answer from its upstream, so clients get only cached and local names"
        yield make_finding("upstream-lost", name, text)
    slots = context.slots
    if checks > slots.capacity:
        text = (
            f"the limit of {slots.open_files} open files lets {slots.capacity} of {checks} checks run at once, so dead"
            f" servers may be found late ({len(slots.waiting)} checks wait now); raise LimitNOFILE or ulimit -n"
        )
        yield make_finding("open-files-limit", "", text)
    if context.failing:
        reason = next(iter(context.failing.values()), "")
        failing = format_count(len(context.failing), "check")
        text = f"{failing} cannot be made on this host, so the last results are kept: {reason}"
        yield make_finding("checks-not-made", "", text)
