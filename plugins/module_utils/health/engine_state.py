# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the states of virtual routers and checks from the agent's status and from keepalived's log; pure."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any

from ..text import printable
from .records import ERROR, WARNING, Finding, format_endpoint

if TYPE_CHECKING:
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
_RESTART = "systemctl restart lvs-agent; `journalctl -u lvs-agent` has the cause"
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


def check_status(status: Mapping[str, Any] | None) -> list[Finding]:
    """Findings about a running agent itself. status None: it does not answer."""
    if status is None:
        return [Finding(ERROR, "engine-stuck", "lvs-agent does not answer on its socket", _RESTART)]
    findings = [
        Finding(ERROR, "engine-stuck", f"the {name} process of lvs-agent does not work", _RESTART)
        for name, process in status.get("processes", {}).items()
        if name in ("vrrp", "checker") and (process.get("silent") or not process.get("ready"))
    ]
    kernel = (status.get("checker") or {}).get("kernel", "ok")
    if kernel != "ok":
        cause = f"lvs-agent cannot set the kernel's table: {kernel}"
        findings.append(Finding(ERROR, "engine-stuck", cause, "`journalctl -u lvs-agent` has the details"))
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
