# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides how drained servers keep their sticky clients while all other servers of weight 0 lose theirs. Pure.

IPVS has one switch for both: with expire_quiescent_template, a sticky client leaves any server of weight 0. So the
switch is off only while no client has to leave. Otherwise a drained server keeps a weight, and a limit of one
connection keeps new clients away. That is the second choice: a new client can get in whenever it has no connection.
"""

from __future__ import annotations

from collections.abc import Collection, Hashable, Iterable
from typing import NamedTuple


class Holder(NamedTuple):
    """A server that has sticky clients. may_keep: it works, and its drain lets them stay."""

    key: Hashable
    has_weight: bool
    may_keep: bool


class Method(NamedTuple):
    """expires: the value of the switch. limited: the servers that get a limit in place of the weight 0."""

    expires: bool = True
    limited: Collection[Hashable] = frozenset()


def choose_method(holders: Iterable[Holder], *, may_switch: bool) -> Method:
    """Return how the clients are kept. may_switch: the switch can be turned off, and affects only our services."""
    keeping, must_leave = set(), False
    for holder in holders:
        if holder.may_keep:
            keeping.add(holder.key)
        elif not holder.has_weight:
            must_leave = True
    if keeping and may_switch and not must_leave:
        return Method(expires=False)
    return Method(limited=keeping)
