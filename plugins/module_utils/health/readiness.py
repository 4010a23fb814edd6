# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a director in maintenance still waits for, by its agent's status; pure."""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from ..status_types import Status

HANDOVER_TIME = 4.0
"""Seconds after a switch in which the sync daemon sends its last connections. A fetch over the link can take longer."""


def is_standing_by(status: Status) -> bool:
    """Return whether an operator's standby holds for any virtual router."""
    vrrp = status.get("vrrp")
    return bool(vrrp and any(request["asked"] == "standby" for request in vrrp["mastership"].values()))


def list_requests(status: Status, routers: Collection[str]) -> list[str]:
    """Return `standby` or `takeover` for each of these virtual routers for which that holds. No routers: all."""
    vrrp = status.get("vrrp")
    requests = vrrp["mastership"] if vrrp else {}
    return [request["asked"] for name, request in requests.items() if not routers or name in routers]


def select(status: Status | None, routers: Collection[str]) -> Status | None:
    """Return the status with only these virtual routers. No routers: all."""
    vrrp = status.get("vrrp") if status else None
    if not status or not vrrp or not routers:
        return status
    instances = {name: instance for name, instance in vrrp["instances"].items() if name in routers}
    return {**status, "vrrp": {**vrrp, "instances": instances}}


def list_answering(status: Status) -> list[str]:
    """Return the other directors that respond on the peer link."""
    peers = status.get("peers")
    return [name for name, director in peers["directors"].items() if director["answers"]] if peers else []


def list_mastered(status: Status | None) -> list[str]:
    """Return the virtual routers of which the director is master."""
    vrrp = status.get("vrrp") if status else None
    return [name for name, instance in vrrp["instances"].items() if instance["state"] == "MASTER"] if vrrp else []


def list_faulty(status: Status | None) -> list[str]:
    """Return the virtual routers that are in FAULT."""
    vrrp = status.get("vrrp") if status else None
    return [name for name, instance in vrrp["instances"].items() if instance["state"] == "FAULT"] if vrrp else []


def list_duties(status: Status | None) -> list[str]:
    """Return what clients still need of a director in standby. status None: the agent does not respond."""
    vrrp = status.get("vrrp") if status else None
    if not status or not vrrp:
        return ["the agent does not respond"]
    duties = []
    for name, instance in vrrp["instances"].items():
        if instance["state"] == "MASTER":
            duties.append(f"it is MASTER of {name}")
        elif instance["reason"] == "standby" and instance["since_seconds"] < HANDOVER_TIME:
            duties.append(f"it hands over the connections of {name}")
    peers = status.get("peers")
    if not peers:
        return duties
    for name in peers["handing_over_to"]:
        duties.append(f"{name} fetches its connections")
    for address, share in peers["shares"].items():
        if share["share"] or not share["agreed"]:
            duties.append(f"it has clients of {address}")
    return duties


def list_known_duties(status: Status | None) -> list[str]:
    """Return the duties of a director whose agent the operator may have stopped. It has none then."""
    return list_duties(status) if status and status.get("vrrp") else []


def is_backup(status: Status | None) -> bool:
    """Return whether the director takes part in VRRP, and neither that nor a router brings it any client."""
    vrrp, checker = (status.get("vrrp"), status.get("checker")) if status else (None, None)
    is_routed = bool(checker and "announced" in checker)
    return bool(vrrp and vrrp["instances"]) and not is_routed and not list_duties(status)


def list_waits(status: Status | None, linked: Collection[str] = ()) -> list[str]:
    """Return what a director lacks to take clients. linked: the directors that must respond on the peer link."""
    vrrp = status.get("vrrp") if status else None
    if not status or not vrrp:
        return ["a response of the agent"]
    waits = [f"the {name} process" for name, process in status["processes"].items() if not process.get("ready")]
    for name, instance in vrrp["instances"].items():
        if instance["state"] == "INIT" or (instance["state"] == "BACKUP" and not instance["master"]):
            waits.append(f"the election for {name}")
    checker, peers = status.get("checker"), status.get("peers")
    if checker:
        for service in checker["services"]:
            checks = [check for server in service["servers"] for check in server["checks"]]
            if not service.get("suspended") and any(not check["has_run"] and "ok" not in check for check in checks):
                waits.append(f"the first checks of {service['name']}")
    answering = list_answering(status)
    waits += [f"a response of {name} on the peer link" for name in linked if name not in answering]
    if vrrp["returning"]:
        waits += (peers["waits_for"] if peers else []) or ["the end of its failback"]
    if peers:
        for address, share in peers["shares"].items():
            if not share["agreed"]:
                waits.append(f"the directors' agreement on how to share the clients of {address}")
    return waits
