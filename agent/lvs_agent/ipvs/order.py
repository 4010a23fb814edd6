# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Computes the changes that put the destinations of a service into a given order. Pure.

sh and mh fill their tables in the order in which the destinations were added, and no request changes that order. So a
destination is removed and added again at once. The kernel takes it back from its trash with its connections, counters
and persistence templates (ip_vs_trash_get_dest in ip_vs_ctl.c). A packet that arrives in between is dropped; with
expire_nodest_conn it would end its connection.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from .diff import Change, Verb

if TYPE_CHECKING:
    from .table import Entry


def diff_order(current: Entry, desired: Entry) -> list[Change]:
    """Return the fewest moves to the end that give the desired order. Destinations of only one entry are not moved."""
    positions = {destination.key: position for position, destination in enumerate(current.destinations)}
    changes: list[Change] = []
    last = -1
    for destination in desired.destinations:
        position = positions.get(destination.key)
        if position is None:
            continue
        if changes or position < last:
            changes.append(Change(Verb.DEL_DEST, desired.service, destination))
            changes.append(Change(Verb.NEW_DEST, desired.service, destination))
        last = position
    return changes
