# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides in which order directors are maintained, and whether one may leave its cluster or return to it; pure."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.health.records import ERROR, Finding
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import handover, verdict

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Router
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Survey

_STANDBY = "in-standby"
_HANDICAPS = (
    "last-resort",
    "serves-less",
    "no-ipvs",
    "connections-missing",
    "director-differs",
    "link-no-key",
    "link-no-port",
)
"""The agent's problems with which a director would lose clients or their connections."""
_NOT_READY = (_STANDBY, "return-waits")


class Turn(NamedTuple):
    """The maintenance of one director.

    order: the examined directors of its cluster, the first to be maintained first.
    refusal: why it must not leave now, with the remedy, or ''.
    handicaps: how it would serve worse than the directors that serve in its place.
    """

    order: list[str]
    refusal: str
    handicaps: list[str]


def plan_turns(survey: Survey) -> dict[str, Turn]:
    """Return the turn of each examined director.

    One in standby is first, because it is no successor. Masters are last, so that their VIPs move only once.
    """
    holders = handover.order_directors([survey])[1]
    order = sorted(survey.directors, key=lambda host: (not _is_standing_by(survey, host), host in holders))
    errors = [problem for problem in verdict.judge_cluster(survey).problems if problem.finding.level == ERROR]
    outage = f"the cluster does not serve: {errors[0].render()}" if errors else ""
    return {
        host: Turn(order, _find_refusal(survey, host) or outage, list(dict.fromkeys(_list_handicaps(survey, host))))
        for host in order
    }


def _is_standing_by(survey: Survey, host: str) -> bool:
    return any(Finding(*row).code == _STANDBY for row in survey.directors[host]["findings"])


def _list_peers(survey: Survey, host: str) -> Iterator[tuple[str, Router, dict[str, Router]]]:
    """List each VIP of a director with its virtual router, and that of each other examined director."""
    for address, routers in survey.list_routers().items():
        if host in routers:
            peers = {name: router for name, router in routers.items() if name != host and name in survey.directors}
            yield address, routers[host], peers


def _find_refusal(survey: Survey, host: str) -> str:
    if survey.directors[host]["engine"] != "agent":
        return f"{host} does not run lvs-agent, so it has no standby\n  help: run lvs.cluster.site with that engine"
    if survey.expected[host]["routed"]:
        return f"{host} advertises its VIPs by BGP, which a standby does not end\n  help: use `lvs-agent withdraw`"
    for address, router, peers in _list_peers(survey, host):
        is_elsewhere = any(address in survey.directors[name]["holds"] for name in peers)
        if is_elsewhere and not router["shared"] and address not in survey.directors[host]["holds"]:
            continue
        obstacles = {name: _find_obstacle(survey, (host, router), (name, peer)) for name, peer in peers.items()}
        successors = _list_successors(survey, peers)
        if not successors or any(obstacles[name] for name in successors):
            reasons = [f"{name} {obstacle}" for name, obstacle in obstacles.items() if obstacle]
            reasons += [f"{name} could not be examined" for name in survey.missing]
            return (
                f"{host} is the last director that can serve {address}: {'; '.join(reasons) or 'there is no other'}\n"
                "  help: make another director able to serve, and run the playbook again"
            )
    return ""


def _list_successors(survey: Survey, peers: dict[str, Router]) -> list[str]:
    """Return the directors that would get the clients, whether they can serve them or not."""
    states = {name: handover.find_instance(survey, name, router) for name, router in peers.items()}
    running = [name for name in peers if states[name]["state"] in ("MASTER", "BACKUP")]
    highest = max((states[name]["priority"] for name in running), default=0)
    sharing = [name for name in running if peers[name]["shared"] and not _is_standing_by(survey, name)]
    return sharing or [name for name in running if states[name]["priority"] == highest]


def _find_obstacle(survey: Survey, leaving: tuple[str, Router], peer: tuple[str, Router]) -> str:
    for finding in survey.list_findings(survey.directors[peer[0]]["findings"]):
        if finding.code in (*_NOT_READY, *_HANDICAPS):
            return f"reports {finding.code} ({finding.cause})"
    return handover.find_obstacle(survey, leaving, peer, None)


def _list_handicaps(survey: Survey, host: str) -> Iterator[str]:
    for finding in survey.list_findings(survey.directors[host]["findings"]):
        if finding.code in _HANDICAPS:
            yield f"reports {finding.code}"
    for address, router, peers in _list_peers(survey, host):
        for name, peer in peers.items():
            if address in survey.directors[name]["holds"]:
                yield from filter(None, [handover.find_obstacle(survey, (name, peer), (host, router), None)])
