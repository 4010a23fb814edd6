# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the states of virtual routers and checks from the agent's status and from keepalived's state; pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from ..check_name import name_check
from ..problems.catalogue import look_up
from ..problems.declaration import Source
from ..problems.finding import drop_covered, lower_to_warning, make_finding, parse_status_row
from ..service_key import ServerKey, ServiceKey
from ..text import printable
from .records import WARNING, Finding, name_service

if TYPE_CHECKING:
    from ..engine import keepalived_io
    from ..status_types import Status
    from .records import Instance, Router

_RESTORE = "restore the script's file; until then it counts as a success"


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


def list_stuck_parts(status: Status | None) -> Iterator[Finding]:
    """List the parts of a running agent that do not work. status None: the agent does not respond."""
    if status is None:
        yield make_finding("engine-stuck", "", "lvs-agent does not respond on its socket")
        return
    for name, process in status.get("processes", {}).items():
        if process.get("silent") or not process.get("ready"):
            yield make_finding("engine-stuck", name, f"lvs-agent's {name} process is not ready")
    checker, peers = status.get("checker"), status.get("peers")
    if checker and checker.get("kernel", "ok") != "ok":
        cause = f"lvs-agent cannot update the kernel's IPVS table: {checker['kernel']}"
        yield make_finding("engine-stuck", "", cause, look_up("no-ipvs").remedy)
    if not peers:
        return
    for address, share in peers.get("shares", {}).items():
        if share.get("broken"):
            cause = f"active_active does not work for {address}: {share['trouble']}"
            yield make_finding("engine-stuck", address, cause, look_up("share-failed").remedy)


def list_problems(status: Status) -> list[Finding]:
    """List the problems that the agent reports."""
    return [parse_status_row(row) for row in status.get("problems", ())]


def check_status(status: Status | None) -> list[Finding]:
    """Findings about a running agent itself. status None: it does not answer."""
    findings = [finding for finding in list_stuck_parts(status) if finding.subject in ("", "vrrp", "checker")]
    if status is None:
        return findings
    vrrp = status.get("vrrp")
    unchecked = [
        make_finding("tracked-unchecked", name, f"{name} tracks script {item['name']}, which {item['last']}", _RESTORE)
        for name, instance in (vrrp["instances"].items() if vrrp else ())
        for item in instance.get("tracked", ())
        if item["kind"] == "script" and item.get("unchecked") and item["state"] == "up"
    ]
    return [*findings, *unchecked, *drop_covered(list_problems(status), findings)]


def drop_confirmed(of_engine: Sequence[Finding], of_host: Sequence[Finding]) -> list[Finding]:
    """Return the engine's findings without those that the examination of the host has too, at the same level.

    The examination names every affected service, where the agent names a setting, so subjects are not compared.
    """
    confirmed = {(finding.code, finding.level) for finding in of_host}
    return [finding for finding in of_engine if (finding.code, finding.level) not in confirmed]


def adapt_to_verdict(of_engine: Sequence[Finding], status: Status | None) -> Iterator[Finding]:
    """List the engine's findings with the verdict's levels and names of services.

    A fault that the examination of the host looks for, and has not confirmed, is no proof that clients fail.
    """
    checker = status.get("checker") if status else None
    keys = {service["name"]: service.get("key") for service in checker["services"]} if checker else {}
    for finding in of_engine:
        declared = look_up(finding.code)
        if declared.not_in_verdict:
            continue
        is_outage = not declared.no_outage and Source.HOST not in declared.sources
        adapted = finding if is_outage else lower_to_warning(finding)
        if key := keys.get(finding.subject):
            name = name_service(ServiceKey.parse(key))
            adapted = adapted._replace(subject=name, cause=finding.cause.replace(finding.subject, name, 1))
        yield adapted


def reaches_routers(status: Status | None) -> bool:
    """Return False if the agent reports that no router gets the routes which it writes."""
    checker = status.get("checker") if status else None
    announced = checker.get("announced") if checker else None
    if not announced:
        return True
    sessions = announced["routers"].values()
    return announced.get("daemon", "ok") == "ok" and (not sessions or "Established" in sessions)


def check_first_results(status: Mapping[str, Any]) -> list[Finding]:
    """A finding if all servers of a service count as up only because their checks have not run yet."""
    names = []
    for service in (status.get("checker") or {}).get("services", ()):
        checks = [server["checks"] for server in service["servers"] if server["alive"]]
        if checks and all(any(not one["has_run"] and "ok" not in one for one in each) for each in checks):
            names.append(service["name"])
    if not names:
        return []
    more = f" and of {len(names) - 1} more" if names[1:] else ""
    cause = f"the checks of {names[0]}{more} have not run yet, and may still take every server out"
    return [Finding(WARNING, "checks-pending", cause, "run lvs.cluster.verify after delay_loop seconds (default 60)")]


def list_overrides(status: Mapping[str, Any]) -> list[str] | None:
    """The drains and run-time weights in words. None if the status has no checker."""
    checker = status.get("checker")
    if not checker:
        return None
    drains = [f"the drain of {printable(row['server'])}" for row in checker.get("drains") or ()]
    return drains + [f"weight {row['weight']} of {row['server']}" for row in checker.get("weights") or ()]


def check_scripts(routers: Sequence[Router], unusable: Mapping[str, str]) -> list[Finding]:
    """Findings about the scripts that keepalived has stopped tracking. unusable: their programs, by name."""
    remedy = "correct the path, or restore the file and reload keepalived; until then the script is not tracked"
    return [
        Finding(WARNING, "tracked-unchecked", f"{one['name']} tracks script {name}, but {path} cannot be run", remedy)
        for one in routers
        for name, path in unusable.items()
        if f"script {name}" in one["trackers"]
    ]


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
            reasons.setdefault(key.endpoint, "drained")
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
