# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the times in which clients were not served, or a director had a real server down; pure."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import TYPE_CHECKING

from . import holders

if TYPE_CHECKING:
    from .event_index import EventIndex
    from .events import Event
    from .report_types import Outage, OutageSum, Unserved

_ENDS = {
    "server-up": "up",
    "server-removed": "removed",
    "service-removed": "removed",
    "stopped": "engine ended",
    "killed": "engine ended",
    "start": "engine ended",
}
"""By the kind of an event, how it ends an outage. An engine that starts does not log the servers that are up."""
_Open = dict[tuple[str, str], "Outage"]
"""The outages of a host that have not ended, by service and server."""


def find_unserved(index: EventIndex) -> list[Unserved]:
    """The times in which a master reported that the requests to a VIP fail, in order."""
    periods: list[Unserved] = []
    lasting: dict[tuple[str, str], Unserved] = {}
    for event in index.events:
        at, target = round(event.at, 3), event.fields.get("target", "")
        if event.kind in ("not-served", "served-again") and (event.host, target) not in lasting:
            lasting[event.host, target] = {
                "target": target,
                "host": event.host,
                "begin": at if event.kind == "not-served" else None,
                "end": None,
                "ended": "",
                "text": event.fields.get("text", ""),
            }
            periods.append(lasting[event.host, target])
        for key in [key for key in lasting if key[0] == event.host]:
            if ended := _describe_end(key[1], event, index):
                lasting.pop(key).update({"end": at, "ended": ended})
    return periods


def _describe_end(target: str, event: Event, index: EventIndex) -> str:
    """Say how an event of a master ends its report about a target, or return ''. Only a master judges requests."""
    if event.kind == "served-again" and event.fields.get("target") == target:
        return "served"
    if event.kind == "vrrp-state":
        move = holders.move(event, index.routers)
        vips = index.addresses.find(event.host, move.router, event.at).addresses
        has_target = any(re.search(rf"(?:^|[ \[]){re.escape(vip)}[:\]]\d*(?::\d+)?$", target) for vip in vips)
        return "no longer master" if move.before == "MASTER" and has_target else ""
    return "engine ended" if event.kind in ("stopped", "start") else ""


def find_outages(index: EventIndex) -> list[Outage]:
    """The outages in order."""
    outages: list[Outage] = []
    by_host: dict[str, _Open] = {}
    for event in index.events:
        down = by_host.setdefault(event.host, {})
        service, server = key = (event.fields.get("virtual_server", ""), event.fields.get("real_server", ""))
        if event.kind == "server-down" and key not in down:
            down[key] = {
                "service": service,
                "server": server,
                "host": event.host,
                "begin": round(event.at, 3),
                "end": None,
                "ended": "",
                "perhaps_removed": None,
            }
            outages.append(down[key])
        elif event.kind in _ENDS:
            ended = _find_ended(event, down)
            if event.kind == "server-removed" and len(ended) > 1:
                _mark_doubt((down[each] for each in ended), event)
                continue
            for each in ended:
                down.pop(each).update({"end": round(event.at, 3), "ended": _ENDS[event.kind], "perhaps_removed": None})
    return outages


def _find_ended(event: Event, down: _Open) -> list[tuple[str, str]]:
    """The outages that an event is about. keepalived does not name the service of a removed server."""
    service, server = event.fields.get("virtual_server", ""), event.fields.get("real_server", "")
    if event.kind == "server-up" or (service and server):
        return [(service, server)] if (service, server) in down else []
    if event.kind == "killed" and not event.fields["whole"]:
        return []
    return [key for key in down if service in ("", key[0]) and server in ("", key[1])]


def _mark_doubt(outages: Iterable[Outage], event: Event) -> None:
    for outage in outages:
        outage["perhaps_removed"] = outage["perhaps_removed"] or round(event.at, 3)


def sum_by_server(outages: Iterable[Outage], until: float) -> list[OutageSum]:
    """For each director, how often and for how many seconds in total it had a server of a service down."""
    servers: dict[tuple[str, str, str], OutageSum] = {}
    for one in outages:
        key = (one["server"], one["service"], one["host"])
        before = servers.get(key)
        seconds = (until if one["end"] is None else one["end"]) - one["begin"]
        servers[key] = {
            "server": one["server"],
            "service": one["service"],
            "host": one["host"],
            "times": before["times"] + 1 if before else 1,
            "seconds": round(before["seconds"] + seconds if before else seconds, 3),
            "begin": (before or one)["begin"],
            "end": one["end"],
            "ended": one["ended"],
            "perhaps_removed": one["perhaps_removed"],
        }
    return list(servers.values())
