# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the states of virtual routers and checks from the agent's status and from keepalived's state; pure."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from ..check_name import name_check
from ..problems.finding import make_finding, split_status_rows
from ..service_key import ServerKey, ServiceKey
from ..text import printable
from .records import Finding, name_service

if TYPE_CHECKING:
    from ..engine import keepalived_io
    from ..status_types import Status
    from .records import Instance, Router

DRAINED = "drained"
"""The reason of a server that passes its checks, and gets no clients."""
STUCK = ("engine-stuck", "process-down", "process-starting", "no-ipvs")
"""The codes of an agent with a part that does not work."""


def parse_status(status: Mapping[str, Any], routers: Sequence[Router]) -> dict[str, Instance]:
    """The virtual routers in the agent's status."""
    vrrp = status.get("vrrp") or {}
    down = {name for name, tracker in vrrp.get("tracking", {}).items() if tracker["verdict"] == "down"}
    trackers = {router["name"]: router["trackers"] for router in routers}
    return {
        name: {
            "state": instance["state"],
            "priority": instance["effective_priority"],
            "faults": _explain_faults(instance),
            "failed": [tracker for tracker in trackers.get(name, ()) if tracker in down],
        }
        for name, instance in vrrp.get("instances", {}).items()
    }


def _explain_faults(instance: Mapping[str, Any]) -> list[str]:
    """The faults, with the last result of each tracked check: it tells a standby from a server that is down."""
    results = {f"check {one['name']}": one["last"] for one in instance.get("tracked", ()) if one["kind"] == "check"}
    return [f"{one}: {printable(results[one])}" if results.get(one) else one for one in instance["faults"]]


def list_problems(status: Status | None) -> list[Finding]:
    """List the problems of a running agent, one for each subject. status None: it does not respond."""
    if status is None:
        return [make_finding("engine-stuck", "", "lvs-agent does not respond on its socket")]
    return split_status_rows(status.get("problems", ()))


def _name_services(status: Status | None) -> dict[str, str]:
    """Return the name that reports have for each of the agent's services."""
    checker = status.get("checker") if status else None
    services = checker["services"] if checker else []
    return {row["name"]: name_service(ServiceKey.parse(row["key"])) for row in services if "key" in row}


def rename_services(findings: Iterable[Finding], status: Status | None) -> Iterator[Finding]:
    """List the findings with the names that reports have for the agent's services."""
    names = _name_services(status)
    for finding in findings:
        name = names.get(finding.subject, finding.subject)
        yield finding._replace(subject=name, cause=finding.cause.replace(finding.subject, name, 1))


def list_kept(status: Status | None) -> dict[str, list[str]]:
    """Return by service the addresses of the servers that are down, and get clients all the same."""
    checker, names = status.get("checker") if status else None, _name_services(status)
    return {
        names[row["name"]]: [ServerKey.parse(server["name"]).address for server in row["servers"] if server["held"]]
        for row in (checker["services"] if checker else ())
        if row["name"] in names
    }


def reaches_routers(status: Status | None) -> bool:
    """Return False if the agent reports that no router gets the routes which it writes."""
    checker = status.get("checker") if status else None
    announced = checker.get("announced") if checker else None
    if not announced:
        return True
    sessions = announced["routers"].values()
    return announced.get("daemon", "ok") == "ok" and (not sessions or "Established" in sessions)


def list_overrides(status: Mapping[str, Any]) -> list[str] | None:
    """The drains and run-time weights in words. None if the status has no checker."""
    checker = status.get("checker")
    if not checker:
        return None
    drains = [f"the drain of {printable(row['server'])}" for row in checker.get("drains") or ()]
    return drains + [f"weight {row['weight']} of {row['server']}" for row in checker.get("weights") or ()]


def explain_servers(status: Mapping[str, Any]) -> dict[str, str]:
    """Why the agent gives a server no clients, by its address and port. Servers without such a reason are left out."""
    checker, reasons = status.get("checker") or {}, {}
    drained = {row["server"] for row in checker.get("drains") or () if not row.get("deferred")}
    for server in (server for service in checker.get("services", ()) for server in service["servers"]):
        key = ServerKey.parse(server["name"])
        failed = [
            f"{name_check(server, check)}: {check.get('text', 'not run yet')}"
            for check in server["checks"]
            if not check["up"]
        ]
        if failed:
            reasons[key.endpoint] = printable(failed[0])
        elif drained & {key.address, key.endpoint}:
            reasons.setdefault(key.endpoint, DRAINED)
    return reasons


def convert_keepalived_state(reported: keepalived_io.State, routers: Sequence[Router]) -> dict[str, Instance]:
    """Return the virtual routers in keepalived's state."""
    is_up = {f"script {name}": is_good for name, is_good in reported.scripts.items()}
    is_up.update({f"process {name}": is_good for name, is_good in reported.processes.items()})
    instances: dict[str, Instance] = {}
    for router in routers:
        state = reported.instances.get(router["name"], "")
        failed = [tracker for tracker in router["trackers"] if not is_up.get(tracker, True)]
        instances[router["name"]] = {
            "state": state,
            "priority": reported.priorities.get(router["name"], router["priority"]),
            "faults": failed if state == "FAULT" else [],
            "failed": failed,
        }
    return instances
