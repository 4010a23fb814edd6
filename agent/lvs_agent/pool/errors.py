# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Says when the clients of a server that gives errors have to leave it: `bad_response_timeout`. Pure.

A failed server of weight 0 keeps its connections, and a client that reuses its connection would get errors for ever.
But a server that fails its health page before a deploy looks the same, so each one first gets time to finish.
Silence may be a false alarm, and a server that refuses connections may be finishing, so neither counts as an error.
"""

from __future__ import annotations

from collections.abc import Mapping
from types import MappingProxyType
from typing import NamedTuple


class Errors(NamedTuple):
    """The servers of a pool that have given an error, and have been down beside a working server ever since."""

    since: Mapping[str, float] = MappingProxyType({})
    overdue: frozenset[str] = frozenset()
    """Their time is over. They remain so if they fall silent between their errors."""


def follow_errors(before: Errors, down: Mapping[str, bool], timeout: float, now: float) -> Errors:
    """Return since when each server gives errors, and which have done so for `timeout` seconds.

    down: for each failed server whose clients another server could take, whether its last response was an error.
    """
    since, overdue = {}, set()
    for name, gives_error in down.items():
        if gives_error or name in before.since:
            since[name] = before.since.get(name, now)
            if name in before.overdue or (gives_error and now >= since[name] + timeout):
                overdue.add(name)
    return Errors(since, frozenset(overdue))
