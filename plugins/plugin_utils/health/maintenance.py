# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides in which order directors are maintained, and whether one may leave its cluster or return to it; pure."""

from __future__ import annotations

import shlex
from collections.abc import Collection, Iterator, Mapping
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.health.records import ERROR, Finding
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import handover, measured, verdict
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.handover import Participant

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Survey

_STANDBY = "in-standby"
_SYMPTOMS = ("dead-server", "no-server", "probe-failed", "not-served")
"""The errors that one fault of a server may give in turn, or on different directors."""
_LOSING_CONNECTIONS = ("connections-missing", "director-differs", "link-no-key", "link-no-port")
_HANDICAPS = ("last-resort", "serves-less", "no-ipvs", *_LOSING_CONNECTIONS)
"""The agent's problems with which a director would lose clients or their connections."""
_NOT_READY = (_STANDBY, "return-waits")


class Turn(NamedTuple):
    """The maintenance of one director.

    order: the examined directors of its cluster, the first to be maintained first.
    refusal: why it must not leave now, with the remedy, or ''.
    handicaps: how it would serve worse than the directors that serve in its place.
    faults: the errors of the cluster, in words that stay the same when another director becomes master. The playbook
        stops only for one that a step has added.
    outages: those of the faults that belong to a service.
    """

    order: list[str]
    refusal: str
    handicaps: list[str]
    faults: list[str]
    outages: list[str]


def list_order(survey: Survey) -> list[str]:
    """Return the examined directors in the order of their turns.

    One in standby is first, because it is no successor. Masters are last, so that their VIPs move only once.
    """
    holders = handover.order_directors([survey]).holders
    return sorted(survey.directors, key=lambda host: (not _is_standing_by(survey, host), host in holders))


def plan_turns(survey: Survey) -> dict[str, Turn]:
    """Return the turn of each examined director."""
    order = list_order(survey)
    judged = verdict.judge_cluster(survey, after_change=True)
    outages = _list_outages(judged)
    faults = [*outages, *_list_other_errors(judged)]
    turns = {}
    for host in order:
        refusal = _find_refusal(survey, host)
        if outages and not refusal:
            refusal = _find_failing_master(survey, host)
        turns[host] = Turn(order, refusal, _list_handicaps(survey, host), faults, outages)
    return turns


def _list_outages(judged: verdict.Verdict) -> list[str]:
    """Return how each service fails. One that fails all clients also fails some, so a recovery adds nothing."""
    outages = []
    for name, health in judged.services.items():
        codes = {problem.code for problem in health.problems if problem.level == ERROR}
        if not codes:
            continue
        outages.append(f"{name} fails some clients")
        is_unserved = "probe-failed" in codes and health.evidence.grade == measured.NONE_SERVED
        if is_unserved or "no-server" in codes:
            outages.append(f"{name} fails all clients")
        outages += [f"{code}: {name}" for code in sorted(codes.difference(_SYMPTOMS))]
    return outages


def _list_other_errors(judged: verdict.Verdict) -> list[str]:
    of_services = {problem for health in judged.services.values() for problem in health.problems}
    errors = []
    for problem in judged.problems:
        if problem.level == ERROR and problem not in of_services:
            errors.append(f"{problem.code}: {problem.subject or problem.cause}")
    return errors


def _is_standing_by(survey: Survey, host: str) -> bool:
    return any(Finding(*row).code == _STANDBY for row in survey.directors[host]["findings"])


def _list_vips(survey: Survey, host: str) -> Iterator[tuple[str, Participant, list[Participant]]]:
    """List each VIP of a director with that director, and with the other examined ones."""
    for address, routers in survey.list_routers().items():
        if host in routers:
            own = Participant(host, routers[host], survey.directors[host])
            yield address, own, handover.list_peers(survey, host, routers)


def _find_refusal(survey: Survey, host: str) -> str:
    if survey.directors[host]["engine"] != "agent":
        return f"{host} does not run lvs-agent, so it has no standby\n  help: run lvs.cluster.site with that engine"
    if survey.expected[host]["routed"]:
        return f"{host} advertises its VIPs by BGP, which a standby does not end\n  help: use `lvs-agent withdraw`"
    for address, leaving, peers in _list_vips(survey, host):
        has_clients = leaving.router["shared"] or address in leaving.report["holds"]
        is_elsewhere = any(address in peer.report["holds"] for peer in peers)
        if not has_clients and (is_elsewhere or leaving.instance["state"] == "FAULT"):
            continue
        obstacles = {peer.host: _find_obstacle(survey, leaving, peer) for peer in peers}
        successors = _list_successors(survey, peers)
        if not successors or any(obstacles[name] for name in successors):
            return _describe_last_director(survey, host, address, obstacles)
    return ""


def _find_failing_master(survey: Survey, host: str) -> str:
    """Return the refusal for a backup that could end an outage, because its master serves worse; or ''."""
    for address, backup, peers in _list_vips(survey, host):
        for peer in peers:
            if address not in peer.report["holds"] or handover.find_obstacle(survey, peer, backup):
                continue
            if obstacle := handover.find_obstacle(survey, backup, peer):
                command = shlex.join(["lvs-agent", "takeover", backup.router["name"]])
                return (
                    f"the cluster does not serve, and {host} could: {peer.host} {obstacle}\n"
                    f"  help: repair {peer.host}, or run `{command}` on {host}; then run the playbook again"
                )
    return ""


def _describe_last_director(survey: Survey, host: str, address: str, obstacles: Mapping[str, str]) -> str:
    reasons = [f"{name} {obstacle}" for name, obstacle in obstacles.items() if obstacle]
    reasons += [f"{name} could not be examined" for name in survey.missing]
    remedy = "make another director able to serve, and run the playbook again"
    codes = [finding.code for name in obstacles for finding in _select_findings(survey, name, _LOSING_CONNECTIONS)]
    if codes:
        remedy += f"; {survey.format_ignoring(*codes)} accepts that open connections break"
    cause = "; ".join(reasons) or "there is no other director"
    return f"{host} is the last director that can serve {address}: {cause}\n  help: {remedy}"


def _list_successors(survey: Survey, peers: list[Participant]) -> list[str]:
    """Return the directors that would get the clients, whether they can serve them or not."""
    running = [peer for peer in peers if peer.instance["state"] in ("MASTER", "BACKUP")]
    sharing = [peer.host for peer in running if peer.router["shared"] and not _is_standing_by(survey, peer.host)]
    if sharing:
        return sharing
    highest = max((peer.instance["priority"] for peer in running), default=0)
    return [peer.host for peer in running if peer.instance["priority"] == highest]


def _select_findings(survey: Survey, host: str, codes: Collection[str]) -> list[Finding]:
    return [finding for finding in survey.list_findings(survey.directors[host]["findings"]) if finding.code in codes]


def _find_obstacle(survey: Survey, leaving: Participant, peer: Participant) -> str:
    codes = {*_NOT_READY, *_HANDICAPS}
    if _select_findings(survey, leaving.host, ["no-ipvs"]):
        codes.remove("no-ipvs")
    findings = _select_findings(survey, peer.host, codes)
    if findings:
        return f"reports {findings[0].code} ({findings[0].cause})"
    return handover.find_obstacle(survey, leaving, peer)


def _list_handicaps(survey: Survey, host: str) -> list[str]:
    handicaps = [f"reports {finding.code}" for finding in _select_findings(survey, host, _HANDICAPS)]
    for address, returning, peers in _list_vips(survey, host):
        for peer in peers:
            if address not in peer.report["holds"]:
                continue
            if obstacle := handover.find_obstacle(survey, peer, returning):
                handicaps.append(obstacle)
    return list(dict.fromkeys(handicaps))
