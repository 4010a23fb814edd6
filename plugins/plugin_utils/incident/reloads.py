# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Classifies a reload: the engines log a revert like any reload, and a removed server like a failed one, and a
virtual router that comes or goes like their own start or stop; pure."""

from __future__ import annotations

import bisect
import math
import re
from collections.abc import Sequence
from typing import TYPE_CHECKING

from .events import REVERTED

if TYPE_CHECKING:
    from .events import Event

RELOAD_TIME = 3.0
"""The time in seconds around the line about a reload in which its effects are logged."""
REVERT_TIME = 15.0
"""The longest time in seconds between the reload of a revert and the guard's record of it."""
RESTORE_TIME = 60.0
"""The longest time in seconds from the line that announces a revert to its reload."""
ROUTER_TIME = 15.0
"""The longest time in seconds between the line about a reload, a start or a stop, and what it does to a router."""
ADDED, REMOVED = "a reload added it to the file", "a reload removed it from the file"
INSTALLED = "the first play added it to the file"
ADDITIONS = (ADDED, INSTALLED)
INSTALL_TIME = 180.0
"""The longest time in seconds from the start of a first engine until its revision is confirmed."""
_RENEWED = "a reload started it anew"
ENGINE_START = re.compile(r"Starting Keepalived|lvs-agent \S+, Python ")


def mark_routers(events: Sequence[Event]) -> list[Event]:
    """Return the events of one host, with the true reason for each router that a reload has started or stopped.

    The engines log `startup` and `shutdown` for these, as when they start or stop themselves.
    """
    reload_times = [event.at for event in events if event.kind == "reloaded"]
    ends = ("stopped", "killed", "child-died")
    engine_times = [event.at for event in events if event.kind in ends or ENGINE_START.match(event.text)]
    marked = list(events)
    stop_positions: dict[str, int] = {}
    for position, event in enumerate(events):
        if event.kind != "vrrp-state" or not _is_near(reload_times, event.at) or _is_near(engine_times, event.at):
            continue
        name, reason = event.fields.get("vrrp_instance", ""), event.fields.get("reason", "")
        if reason == "shutdown":
            marked[position] = _set_reason(event, REMOVED)
            stop_positions[name] = position
        elif event.fields.get("from") == "INIT":
            cause = ADDED
            stop_position = stop_positions.pop(name, None)
            if stop_position is not None and event.at - events[stop_position].at <= RELOAD_TIME:
                cause = _RENEWED
                marked[stop_position] = _set_reason(events[stop_position], _RENEWED)
            is_faulty = event.fields.get("to") == "FAULT"
            marked[position] = _set_reason(event, f"{reason}, when {cause}" if is_faulty else cause)
    return marked


def mark_installation(events: Sequence[Event]) -> list[Event]:
    """Return the events of a host without earlier states, with the true reason for the routers of its first play.

    These are the routers that first start shortly before the guard confirms a revision.
    """
    confirmed_at = next((event.at for event in events if event.kind == "revision"), -math.inf)
    marked, logged_instances = list(events), set()
    for position, event in enumerate(events):
        name = event.fields.get("vrrp_instance")
        if event.kind == "vrrp-state" and name not in logged_instances:
            logged_instances.add(name)
            is_start = event.fields.get("from") == "INIT" and event.fields.get("reason") == "startup"
            if is_start and 0 <= confirmed_at - event.at <= INSTALL_TIME:
                marked[position] = _set_reason(event, INSTALLED)
    return marked


def _is_near(times: Sequence[float], at: float) -> bool:
    """Return whether any of these sorted times is within ROUTER_TIME of `at`."""
    return bisect.bisect_left(times, at - ROUTER_TIME) < bisect.bisect_right(times, at + ROUTER_TIME)


def _set_reason(event: Event, reason: str) -> Event:
    return event._replace(fields={**event.fields, "reason": reason})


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
            if abs(events[other].at - event.at) > (RESTORE_TIME if event.text else REVERT_TIME):
                break
            if event.text and _begins_anew(events[other]):
                break
            if events[other].kind == "reloaded":
                fields = {**event.fields, "reload": events[other]}
                marked[position], marked[other] = None, event._replace(at=events[other].at, fields=fields)
                break
    return [event for event in marked if event is not None]


def _begins_anew(event: Event) -> bool:
    """Whether a later reload cannot be that of an earlier revert: the engine has started, or another revert began."""
    if event.kind == "change":
        return bool(event.text)
    return ENGINE_START.match(event.text) is not None


def merge_removals(events: Sequence[Event]) -> list[Event]:
    """The events without the lines `is down` and `has no quorum` that follow the line about a removal."""
    merged: list[Event] = []
    removals: dict[tuple[str, str], int] = {}
    for event in events:
        service, server = event.fields.get("virtual_server", ""), event.fields.get("real_server", "")
        if event.kind in ("server-removed", "service-removed"):
            removals[service, server] = len(merged)
        elif event.kind in ("server-up", "quorum-up"):  # it is in the file again
            removals.pop((service, server), None)
        elif event.kind in ("server-down", "quorum-down"):
            keys = [key for key in ((service, server), (service, ""), ("", server)) if key in removals]
            key = next((key for key in keys if event.at - merged[removals[key]].at <= RELOAD_TIME), None)
            if key is not None:
                if not key[0]:  # keepalived names the service only in this line
                    position = removals.pop(key)
                    merged[position] = merged[position]._replace(fields=event.fields)
                continue
        merged.append(event)
    return merged
