# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether to yield to a director that reaches more ping nodes (heartbeat's ipfail). Pure.

Each line of the file is one node, which is reached if any of its addresses answers. A director yields when another has
reached more nodes for STEADY seconds, and stops yielding when it has reached as many for as long. If all lose the same
gateway nothing changes. Directors that do not answer over the link are ignored.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, replace

STEADY = 3.0
"""Seconds that a difference must last, because the directors do not check at the same time."""


@dataclass(frozen=True)
class Reach:
    """Whether this director yields, and since when the comparison has indicated the opposite."""

    gives_way: bool = False
    since: float | None = None


def judge(before: Reach, ours: int, others: Iterable[int], now: float) -> Reach:
    """The state after a comparison. ours, others: the nodes reached here, and by each director that could take over."""
    fewer = ours < max(others, default=ours)
    if fewer is before.gives_way:
        return replace(before, since=None)
    if before.since is None:
        return replace(before, since=now)
    return Reach(gives_way=fewer) if now - before.since >= STEADY else before
