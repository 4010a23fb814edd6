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

from ansible_collections.lvs.cluster.plugins.module_utils.health.engine_state import STUCK
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import ERROR, Finding

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import DirectorReport, Instance, Router
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Survey

_BLOCKING = (*STUCK, "link-down", "port-closed", "forwarding-off", "mark-not-set", "answers-blocked")
_UNKNOWN: Instance = {"state": "", "priority": 0, "faults": [], "failed": []}


class Move(NamedTuple):
    """`lvs-agent COMMAND INSTANCE...` on a host. successor: the director that gets the addresses.

    rivals: each host and instance that could win the election against the old holder if a takeover is undone.
    """

    host: str
    command: str
    instances: list[str]
    successor: str
    rivals: tuple[tuple[str, str], ...] = ()


class Handover(NamedTuple):
    """moves: empty if nothing has to move, or if neither side runs the agent. refusal: why the engine must not stop."""

    moves: list[Move]
    refusal: Finding | None = None


class Order(NamedTuple):
    """The directors that hold no address, and those that hold some, each in the inventory's order."""

    backups: list[str]
    holders: list[str]


class Participant(NamedTuple):
    """A director that was examined, in one of its virtual routers."""

    host: str
    router: Router
    report: DirectorReport

    @property
    def instance(self) -> Instance:
        """The state of the virtual router there."""
        return self.report["instances"].get(self.router["name"], _UNKNOWN)


def order_directors(surveys: Iterable[Survey]) -> Order:
    """Divide the directors by whether they hold an address."""
    order = Order([], [])
    for survey in surveys:
        for host, report in survey.directors.items():
            is_master = any(instance["state"] == "MASTER" for instance in report["instances"].values())
            if report["holds"] or is_master:
                order.holders.append(host)
            else:
                order.backups.append(host)
    return order


def list_peers(survey: Survey, host: str, routers: Mapping[str, Router]) -> list[Participant]:
    """Return the other examined directors of a VIP, the highest priority first. routers: that VIP's, by director."""
    peers = []
    for name, router in routers.items():
        if name != host and name in survey.directors:
            peers.append(Participant(name, router, survey.directors[name]))
    return sorted(peers, key=lambda peer: peer.instance["priority"], reverse=True)


def plan_handover(survey: Survey, holder: str, engine: str, planned: Mapping[str, str] | None = None) -> Handover:
    """Return how the addresses leave `holder` before it changes to `engine`.

    planned: before a play, the engines that it will install. The play may still start or repair another director, so
    only FAULT and trackers count then, and a director without an engine is not judged.
    """
    report = survey.directors.get(holder)
    if report is None or report["engine"] in ("", engine):
        return Handover([])
    routers = survey.list_routers()
    moves = []
    for router in survey.expected[holder]["routers"]:
        held = [item["address"] for item in router["addresses"] if item["address"] in report["holds"]]
        if not held or router["shared"]:
            continue
        leaving = Participant(holder, router, report)
        peers = list_peers(survey, holder, routers[held[0]])
        if planned is None:
            obstacles = {peer.host: find_obstacle(survey, leaving, peer) for peer in peers}
        elif all(peer.report["engine"] for peer in peers):
            obstacles = {peer.host: _find_vrrp_obstacle(leaving, peer) for peer in peers}
        else:
            continue
        chosen = _choose_moves(leaving, peers, obstacles, planned or {})
        if chosen is None:
            return Handover([], _refuse(survey, held[0], engine, obstacles))
        moves += chosen
    return Handover(_merge_moves(moves))


def _choose_moves(
    leaving: Participant, peers: list[Participant], obstacles: Mapping[str, str], planned: Mapping[str, str]
) -> list[Move] | None:
    """Return the command, if any, that moves one virtual router. None if its clients would be worse off."""
    if not peers:
        return []
    for peer in peers:
        if not obstacles[peer.host] and planned.get(peer.host, peer.report["engine"]) == "agent":
            others = (other for other in peers if other is not peer and _is_rival(leaving, other))
            rivals = tuple((other.host, other.router["name"]) for other in others)
            return [Move(peer.host, "takeover", [peer.router["name"]], peer.host, rivals)]
    # keepalived cannot be told to take over, so the election decides.
    candidates = [peer.host for peer in peers if peer.report["engine"] and peer.instance["state"] != "FAULT"]
    if not candidates or obstacles[candidates[0]]:
        return None
    if leaving.report["engine"] == "agent":
        return [Move(leaving.host, "standby", [leaving.router["name"]], candidates[0])]
    return []


def _is_rival(holder: Participant, peer: Participant) -> bool:
    """With nopreempt, a backup can have a higher priority than the holder. Only the agent can be told to stand by."""
    is_candidate = peer.report["engine"] == "agent" and peer.instance["state"] == "BACKUP"
    return is_candidate and peer.instance["priority"] >= holder.instance["priority"]


def _merge_moves(moves: Iterable[Move]) -> list[Move]:
    """Make one command of those that differ only in their instances."""
    merged: dict[tuple[str, str, str], Move] = {}
    for move in moves:
        key = (move.host, move.command, move.successor)
        first = merged.get(key, move._replace(instances=[], rivals=()))
        merged[key] = move._replace(instances=first.instances + move.instances, rivals=first.rivals + move.rivals)
    return list(merged.values())


def find_obstacle(survey: Survey, holder: Participant, peer: Participant) -> str:
    """Return why the peer would serve worse than the holder does, or ''. A fault that both have is no reason."""
    if obstacle := _find_vrrp_obstacle(holder, peer):
        return obstacle
    shared = {(finding.code, finding.subject) for finding in survey.list_findings(holder.report["findings"])}
    for finding in survey.list_findings(peer.report["findings"]):
        if finding.code in _BLOCKING and (finding.code, finding.subject) not in shared:
            return f"has a fault: {finding.cause}"
    for service in survey.expected[peer.host]["services"]:
        if service["suspended"]:  # only the holder runs its checks
            continue
        if _has_server(holder, service["name"]) and not _has_server(peer, service["name"]):
            return f"has no server for {service['name']}"
    return ""


def _find_vrrp_obstacle(holder: Participant, peer: Participant) -> str:
    instance = peer.instance
    if not peer.report["engine"]:
        return "runs no engine"
    if instance["state"] in ("FAULT", "INIT"):
        return f"is in {instance['state']} ({', '.join(instance['faults']) or 'see its log'})"
    failed = [name for name in instance["failed"] if name not in holder.instance["failed"]]
    if failed:
        return f"fails its tracked {' and '.join(failed)}"
    return ""


def _has_server(director: Participant, service: str) -> bool:
    return any(director.report["table"].get(service, {}).values())


def _refuse(survey: Survey, address: str, engine: str, obstacles: Mapping[str, str]) -> Finding:
    reasons = "; ".join(f"{host} {obstacle}" for host, obstacle in obstacles.items() if obstacle)
    cause = f"the change to {engine} would move {address} to a director that cannot serve it: {reasons}"
    option = survey.format_ignoring("no-successor")
    remedy = f"make another director able to serve; to accept an interruption, run the play with {option}"
    return Finding(ERROR, "no-successor", cause, remedy)
