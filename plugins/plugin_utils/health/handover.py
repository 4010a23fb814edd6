# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides in which order directors get another engine, and which director takes their addresses meanwhile; pure.

An engine that stops gives its addresses to the best backup, whether that can serve or not. So a change of engine on a
holder needs a successor that is no worse than the holder.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.health.records import ERROR, Finding

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Instance, Router
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Survey

_BLOCKING = ("engine-stuck", "link-down", "port-closed", "forwarding-off", "mark-not-set", "answers-blocked")
_UNKNOWN: Instance = {"state": "", "priority": 0, "faults": [], "failed": []}


class Move(NamedTuple):
    """`lvs-agent COMMAND INSTANCE...` on a host. successor: the director that gets the addresses."""

    host: str
    command: str
    instances: list[str]
    successor: str


class Handover(NamedTuple):
    """moves: empty if nothing has to move, or if neither side runs the agent. refusal: why the engine must not stop."""

    moves: list[Move]
    refusal: Finding | None = None


def order_directors(surveys: Iterable[Survey]) -> tuple[list[str], list[str]]:
    """(the directors that hold no address, those that hold some), each in the inventory's order."""
    holds = {
        host: bool(report["holds"]) or any(one["state"] == "MASTER" for one in report["instances"].values())
        for survey in surveys
        for host, report in survey.directors.items()
    }
    return [host for host in holds if not holds[host]], [host for host in holds if holds[host]]


def plan_handover(survey: Survey, holder: str, engine: str, planned: Mapping[str, str] | None = None) -> Handover:
    """How the addresses leave `holder` before it changes to `engine`.

    planned: before a play, the engines that it will install. The play may still start or repair another director, so
    only FAULT and trackers count then, and a director without an engine is not judged.
    """
    report = survey.directors.get(holder)
    if report is None or report["engine"] in ("", engine):
        return Handover([])
    routers = survey.list_routers()
    moves: dict[tuple[str, str, str], list[str]] = {}
    for router in survey.expected[holder]["routers"]:
        address = next((item["address"] for item in router["addresses"] if item["address"] in report["holds"]), "")
        peers = {
            host: one for host, one in routers.get(address, {}).items() if host != holder and host in survey.directors
        }
        if planned is not None and not all(survey.directors[host]["engine"] for host in peers):
            continue
        if not peers or router["shared"]:
            continue
        obstacles = {host: find_obstacle(survey, (holder, router), (host, one), planned) for host, one in peers.items()}
        states = {host: find_instance(survey, host, one) for host, one in peers.items()}
        ranked = sorted(peers, key=lambda host: -states[host]["priority"])
        elected = [host for host in ranked if survey.directors[host]["engine"] and states[host]["state"] != "FAULT"]
        engines = {host: (planned or {}).get(host, survey.directors[host]["engine"]) for host in peers}
        taker = next((host for host in ranked if not obstacles[host] and engines[host] == "agent"), None)
        if taker is not None:
            moves.setdefault((taker, "takeover", taker), []).append(peers[taker]["name"])
        elif not elected or obstacles[elected[0]]:
            return Handover([], _refuse(address, engine, obstacles))
        elif report["engine"] == "agent":
            moves.setdefault((holder, "standby", elected[0]), []).append(router["name"])
    return Handover([Move(host, command, names, successor) for (host, command, successor), names in moves.items()])


def find_instance(survey: Survey, host: str, router: Router) -> Instance:
    """The state of a virtual router on a director that was examined."""
    return survey.directors[host]["instances"].get(router["name"], _UNKNOWN)


def find_obstacle(
    survey: Survey, holder: tuple[str, Router], peer: tuple[str, Router], planned: Mapping[str, str] | None
) -> str:
    """Why the peer would serve worse than the holder does, or ''."""
    ours, theirs = survey.directors[holder[0]], survey.directors[peer[0]]
    instance = find_instance(survey, *peer)
    if not theirs["engine"]:
        return "runs no engine"
    if instance["state"] in ("FAULT", "INIT"):
        return f"is in {instance['state']} ({', '.join(instance['faults']) or 'see its log'})"
    failed = [name for name in instance["failed"] if name not in find_instance(survey, *holder)["failed"]]
    if failed:
        return f"fails its tracked {' and '.join(failed)}"
    if planned is not None:
        return ""
    shared = {(one.code, one.subject) for one in survey.list_findings(ours["findings"])}
    for finding in survey.list_findings(theirs["findings"]):
        if finding.code in _BLOCKING and (finding.code, finding.subject) not in shared:
            return f"has a fault: {finding.cause}"
    for service in survey.expected[peer[0]]["services"]:
        weights = [report["table"].get(service["name"], {}).values() for report in (ours, theirs)]
        if any(weights[0]) and not any(weights[1]) and not service["suspended"]:
            return f"has no server for {service['name']}"
    return ""


def _refuse(address: str, engine: str, obstacles: Mapping[str, str]) -> Finding:
    reasons = "; ".join(f"{host} {obstacle}" for host, obstacle in obstacles.items() if obstacle)
    cause = f"the change to {engine} would move {address} to a director that cannot serve it: {reasons}"
    remedy = (
        "make another director able to serve; to accept an interruption, run the play with"
        " -e lvs_ignore_findings=no-successor"
    )
    return Finding(ERROR, "no-successor", cause, remedy)
