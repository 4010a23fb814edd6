# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads from an agent's status what only a running agent can know about a probe; pure."""

from __future__ import annotations

import enum
from typing import TYPE_CHECKING

from ..server_reason import read_weight_as_master
from ..service_key import ServiceKey
from .records import name_service

if TYPE_CHECKING:
    from ..status_types import Service, Status
    from .records import AgentView


class State(enum.Enum):
    """Of a probe of linked directors, the worst last. The values go over the link and into the status."""

    UNKNOWN = "not-measured"
    EXCUSED = "cannot-tell"
    SERVED = "served"
    SUSPECT = "retrying"
    FAILED = "failed"


def read_view(status: Status | None, *, is_outdated: bool = False) -> AgentView:
    """Return the view. is_outdated: the file has just changed, so what has passed before may not pass now."""
    view: AgentView = {"checks_pass": {}, "has_passed": {}, "clients_connect": [], "pages": []}
    if status is None:
        return view
    if checker := status.get("checker"):
        for service in checker["services"]:
            if "key" in service:
                view["checks_pass"][name_service(ServiceKey.parse(service["key"]))] = _summarize_checks(service)
    peers = status.get("peers")
    if not peers or "probes" not in peers:
        return view
    view["pages"] = peers["probes"].get("pages", [])
    for name, probe in peers["probes"]["targets"].items():
        if probe["state"] == State.EXCUSED.value:
            view["has_passed"][name] = False
            if probe.get("clients_connect"):
                view["clients_connect"].append(name)
        elif probe["state"] in (State.SERVED.value, State.FAILED.value) and not is_outdated:
            view["has_passed"][name] = True  # a failure has been judged with more facts than ours
    return view


def _summarize_checks(service: Service) -> bool | None:
    """Return whether the servers that get clients pass their checks, or None if not all have been checked."""
    results: set[bool | None] = set()
    for server in service["servers"]:
        if read_weight_as_master(server):
            results.update(check.get("ok") for check in server["checks"])
    if False in results:
        return False
    return True if results == {True} else None
