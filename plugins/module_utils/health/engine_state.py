# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the states of virtual routers and checks from the agent's status and from keepalived's log; pure."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from ..problems.catalogue import look_up
from ..problems.finding import make_finding, parse_status_row
from ..text import printable
from .records import WARNING, Finding, format_endpoint

if TYPE_CHECKING:
    from ..status_types import Status
    from .records import Instance, Router

_STATE = re.compile(r"\((\S+)\):? Entering (MASTER|BACKUP|FAULT) STATE")
_SCRIPT = re.compile(r"VRRP_Script\((\S+)\) (?:considered )?(succeeded|successful|failed|unsuccessful|timed.out)")
_PROCESS = re.compile(r"Quorum (gained|lost) for tracked process (\S+)")
_PRIORITY = re.compile(r"\((\S+)\):? Changing effective priority from \d+ to (\d+)")
_JUDGED_ELSEWHERE = (
    *("all-servers-down", "kernel-refuses", "no-ipvs", "process-down", "tracked-failing", "vrrp-fault"),
    *("mark-not-set", "snat-missing", "forwarding-off", "answers-blocked", "conntrack"),
)
"""The agent's own problems that have a finding of their own."""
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
        yield make_finding("engine-stuck", "", "lvs-agent does not answer on its socket")
        return
    for name, process in status.get("processes", {}).items():
        if process.get("silent") or not process.get("ready"):
            yield make_finding("engine-stuck", name, f"lvs-agent's {name} process is not ready")
    checker, peers = status.get("checker"), status.get("peers")
    if checker and checker.get("kernel", "ok") != "ok":
        cause = f"lvs-agent cannot set the kernel's table: {checker['kernel']}"
        yield make_finding("engine-stuck", "", cause, look_up("no-ipvs").remedy)
    for address, share in peers.get("shares", {}).items() if peers else ():
        if share.get("broken"):
            cause = f"active_active does not work for {address}: {share['trouble']}"
            yield make_finding("engine-stuck", address, cause, look_up("share-failed").remedy)


def list_problems(status: Status) -> list[Finding]:
    """List the problems that the agent reports."""
    return [parse_status_row(row) for row in status.get("problems", ())]


def check_status(status: Any) -> list[Finding]:
    """Findings about a running agent itself. status None: it does not answer."""
    findings = [finding for finding in list_stuck_parts(status) if finding.subject in ("", "vrrp", "checker")]
    if status is None:
        return findings
    findings += [
        Finding(WARNING, "tracked-unchecked", f"{name} tracks script {one['name']}, which {one['last']}", _RESTORE)
        for name, instance in (status.get("vrrp") or {}).get("instances", {}).items()
        for one in instance.get("tracked", ())
        if one["kind"] == "script" and one.get("unchecked") and one["state"] == "up"
    ]
    # Whether clients fail is decided by the holders and the table, which are observed and not taken from the agent.
    return findings + [
        Finding(WARNING, problem["code"], problem["text"], "`lvs-agent status` has the details")
        for problem in status.get("problems", ())
        if problem["code"] not in _JUDGED_ELSEWHERE
    ]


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
    drained = {row["server"] for row in checker.get("drains") or ()}
    for server in (server for service in checker.get("services", ()) for server in service["servers"]):
        bracketed, _protocol, port = server["name"].rsplit(":", 2)
        address = bracketed.strip("[]")
        endpoint = format_endpoint(address, int(port))
        failed = [f"{one['check']}: {one.get('text', 'not run yet')}" for one in server["checks"] if not one["up"]]
        if failed:
            reasons[endpoint] = printable(failed[0])
        elif drained & {address, endpoint}:
            reasons.setdefault(endpoint, "drained")
    return reasons


def parse_log(text: str, routers: Sequence[Router]) -> dict[str, Instance]:
    """The virtual routers by the last lines that keepalived logged about them. It offers no state without writing a
    file."""
    states, priorities = dict(_STATE.findall(text)), dict(_PRIORITY.findall(text))
    is_up = {f"script {name}": word.startswith("succe") for name, word in _SCRIPT.findall(text)}
    is_up.update({f"process {name}": word == "gained" for word, name in _PROCESS.findall(text)})
    instances: dict[str, Instance] = {}
    for router in routers:
        state = states.get(router["name"], "")
        failed = [tracker for tracker in router["trackers"] if not is_up.get(tracker, True)]
        instances[router["name"]] = {
            "state": state,
            "priority": int(priorities.get(router["name"], router["priority"])),
            "faults": failed if state == "FAULT" else [],
            "failed": failed,
        }
    return instances
