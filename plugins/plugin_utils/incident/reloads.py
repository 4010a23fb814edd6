# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Classifies a reload: the engines log a revert like any reload, and a removed server like a failed one; pure."""

from __future__ import annotations

import bisect
from collections.abc import Sequence
from typing import TYPE_CHECKING

from .events import REVERTED

if TYPE_CHECKING:
    from .events import Event

RELOAD_TIME = 3.0
"""The time in seconds around the line about a reload in which its effects are logged."""
REVERT_TIME = 15.0
"""The longest time in seconds between the reload of a revert and the guard's record of it."""
CHECK_TIME = 5.0
"""The longest time in seconds from a failed check to the line about its server."""


def mark_reverts(events: Sequence[Event]) -> list[Event]:
    """The events of one host with one `change` event for each revert, in the place of its reload.

    The guard logs a revert when it begins, and saves the last one when it has ended.
    """
    marked: list[Event | None] = list(events)
    logged = [one.at for one in events if one.kind == "change" and one.text]
    for position, event in enumerate(events):
        if event.kind != "change" or event.fields["what"] != REVERTED:
            continue
        if not event.text and any(0 <= event.at - at <= 4 * REVERT_TIME for at in logged):
            marked[position] = None
            continue
        candidates = range(position + 1, len(events)) if event.text else range(position - 1, -1, -1)
        for other in candidates:
            if abs(events[other].at - event.at) > REVERT_TIME:
                break
            if events[other].kind == "reloaded":
                marked[position], marked[other] = None, event._replace(at=events[other].at)
                break
    return [event for event in marked if event is not None]


def mark_removals(events: Sequence[Event]) -> list[Event]:
    """The events of one host, with the kind `server-removed` for a server that a reload took out of the file."""
    reloads = [one.at for one in events if one.kind == "reloaded"]
    marked = list(events)
    failures: dict[str, float] = {}
    removed: dict[tuple[str, str], int] = {}
    for position, event in enumerate(events):
        server = event.fields.get("real_server", "")
        key = (event.fields.get("virtual_server", ""), server)
        if event.kind == "check":
            failures[server] = event.at
        elif event.kind == "server-down" and event.at - failures.get(server, float("-inf")) > CHECK_TIME:
            if _has_between(reloads, event.at - RELOAD_TIME, event.at + RELOAD_TIME):
                marked[position], removed[key] = event._replace(kind="server-removed"), position
        elif event.kind == "server-up" and key in removed:
            earlier = removed.pop(key)
            # It came back without another reload, so it stayed in the file and waited for a new check.
            if not _has_between(reloads, events[earlier].at + RELOAD_TIME, event.at + RELOAD_TIME):
                marked[earlier] = events[earlier]
    return marked


def _has_between(times: list[float], begin: float, end: float) -> bool:
    return bisect.bisect_left(times, begin) < bisect.bisect_right(times, end)
