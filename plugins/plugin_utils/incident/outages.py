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
    """Return the times in which a master reported that the requests to a VIP fail, in order."""
    periods: list[Unserved] = []
    open_by_host: dict[str, dict[str, Unserved]] = {}
    for event in index.events:
        open_periods = open_by_host.setdefault(event.host, {})
        at, target = round(event.at, 3), event.fields.get("target", "")
        if event.kind in ("not-served", "served-again") and target not in open_periods:
            open_periods[target] = {
                "target": target,
                "host": event.host,
                "begin": at if event.kind == "not-served" else None,  # None: it began before the log
                "end": None,
                "ended": "",
                "text": event.fields.get("text", ""),
            }
            periods.append(open_periods[target])
        for open_target in list(open_periods):
            if ending := _describe_end(open_target, event, index):
                open_periods.pop(open_target).update({"end": at, "ended": ending})
    return periods


def _describe_end(target: str, event: Event, index: EventIndex) -> str:
    """Say how an event of a master ends its report about a target, or return ''. Only a master judges requests."""
    if event.kind == "served-again" and event.fields.get("target") == target:
        return "served"
    if event.kind == "vrrp-state":
        move = holders.move(event, index.routers)
        vips = index.addresses.find(event.host, move.router, event.at).addresses
        has_target = any(_is_port_of(target, vip) for vip in vips)
        return "no longer master" if move.before == "MASTER" and has_target else ""
    return "engine ended" if event.kind in ("stopped", "start") else ""


def _is_port_of(target: str, vip: str) -> bool:
    """Return whether a target ends with `VIP:PORT` or `[VIP]:PORT`."""
    return re.search(rf"(?:^|[ \[]){re.escape(vip)}[:\]]\d*(?::\d+)?$", target) is not None


def find_outages(index: EventIndex) -> list[Outage]:
    """Return the times in which a director had a real server down, in order."""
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
                _mark_doubt((down[ended_key] for ended_key in ended), event)
                continue
            for ended_key in ended:
                down.pop(ended_key).update(
                    {"end": round(event.at, 3), "ended": _ENDS[event.kind], "perhaps_removed": None}
                )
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
    """Note on the outages of a server in several services that an event has removed it from one of them."""
    for outage in outages:
        outage["perhaps_removed"] = outage["perhaps_removed"] or round(event.at, 3)


def sum_by_server(outages: Iterable[Outage], until: float) -> list[OutageSum]:
    """For each director, how often and for how many seconds in total it had a server of a service down."""
    servers: dict[tuple[str, str, str], OutageSum] = {}
    for outage in outages:
        key = (outage["server"], outage["service"], outage["host"])
        before = servers.get(key)
        seconds = (until if outage["end"] is None else outage["end"]) - outage["begin"]
        servers[key] = {
            "server": outage["server"],
            "service": outage["service"],
            "host": outage["host"],
            "times": before["times"] + 1 if before else 1,
            "seconds": round(before["seconds"] + seconds if before else seconds, 3),
            "begin": (before or outage)["begin"],
            "end": outage["end"],
            "ended": outage["ended"],
            "perhaps_removed": outage["perhaps_removed"],
        }
    return list(servers.values())
