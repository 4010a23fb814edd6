# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows each VIP through the turns of a play, as the election will move it; pure.

It assumes that nothing fails meanwhile: a tracked check keeps its result, and an operator's request stays in force.
"""

from __future__ import annotations

import enum
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import (
        DirectorReport,
        Requirements,
        Router,
        Service,
    )

_ORDINARY_PRIORITIES = range(4, 250)
"""The agent gives the others for a reason, such as a standby or a takeover, whatever the file says."""


@dataclass(frozen=True)
class Node:
    """A director at one moment. file: what it runs, or None. holds: the VIPs that it has before the play.

    report: from before the play. None if the play leaves it out, and assumes that it runs the cluster configuration.
    held: the instances that a joint change keeps in FAULT. is_restarted: it has got another agent.
    """

    file: Requirements | None
    engine: str = "agent"
    holds: Collection[str] = ()
    report: DirectorReport | None = None
    held: Collection[str] = ()
    is_standby: bool = False
    is_restarted: bool = False

    @property
    def routers(self) -> Sequence[Router]:
        """The virtual routers in its file."""
        return self.file["routers"] if self.file else ()

    @property
    def services(self) -> Sequence[Service]:
        """The virtual services in its file."""
        return self.file["services"] if self.file else ()

    def find_router(self, vip: str) -> Router | None:
        """Return the virtual router that has a VIP in its file."""
        return next((router for router in self.routers if vip in list_vips(router)), None)


class Cause(enum.Enum):
    """Why a master gives a VIP up."""

    ELECTION = "a standby, a stop, or a higher priority"
    FAULT = "a joint change holds it"
    ENGINE = "it changes its engine"
    REMOVAL = "its file loses the VIP"
    RESTART = "the virtual router gets another identity, and starts anew"
    REGROUPING = "keepalived gives it up for three advert intervals, because its sync group gets a new instance"


IN_PLACE = (Cause.RESTART, Cause.REGROUPING)
"""The causes after which the same director is master again."""


class Move(NamedTuple):
    """A VIP leaves a master. It stays there if the target is the source, and is gone if the target is ''.

    giver, taker: both directors at that moment.
    """

    source: str
    target: str
    cause: Cause
    giver: Node
    taker: Node | None


@dataclass
class Route:
    """What becomes of one VIP. master: the director that has it after the last move; '' if none does."""

    vip: str
    master: str
    moves: list[Move] = field(default_factory=list)

    @property
    def stations(self) -> list[str]:
        """The hosts that are its master, in order. '' stands for its removal."""
        others = [move.target for move in self.moves if move.target != move.source]
        return [self.moves[0].source if self.moves else self.master, *others]


Nodes = Mapping[str, Node]
Steps = Sequence[tuple[str, Node]]
"""The directors that change, in order, each with what it is afterwards."""


def list_vips(router: Router) -> list[str]:
    """Return the addresses of a virtual router."""
    return [item["address"] for item in router["addresses"]]


def follow(nodes: Nodes, steps: Steps) -> list[Route]:
    """Return the route of each VIP that has one master before the play."""
    routers = [router for node in nodes.values() for router in node.routers if not router["shared"]]
    vips = dict.fromkeys(vip for router in routers for vip in list_vips(router))
    # No client uses the link-local VIP that VRRP demands for IPv6.
    routes = (_Election(vip, nodes).run(steps) for vip in vips if not vip.startswith("fe80:"))
    return [route for route in routes if route.stations[0]]


class _Election:
    """The election for one VIP."""

    def __init__(self, vip: str, nodes: Nodes) -> None:
        """Begin with the director that has the VIP, or else with the best one that the play has not examined."""
        self._vip, self._initial_nodes, self._nodes = vip, nodes, dict(nodes)
        holders = [host for host, node in nodes.items() if vip in node.holds]
        unexamined = [host for host in self._list_candidates() if nodes[host].report is None]
        self._route = Route(vip, next(iter(holders or unexamined), ""))

    def run(self, steps: Steps) -> Route:
        """Apply the steps, then release the directors that a joint change has held, and return the route."""
        for host, after in steps:
            before, self._nodes[host] = self._nodes[host], after
            if host == self._route.master and (cause := self._find_cause(before, after)):
                self._give_up(host, before, cause)
            self._preempt()
        self._nodes = {host: replace(node, held=()) for host, node in self._nodes.items()}
        self._preempt()
        return self._route

    def _find_cause(self, before: Node, after: Node) -> Cause | None:
        """Return why the master gives the VIP up in its turn, or None if it keeps it."""
        old, new = before.find_router(self._vip), after.find_router(self._vip)
        if after.file is None or after.is_standby:
            return Cause.ELECTION
        if old is None or new is None:
            return Cause.REMOVAL
        if after.engine != before.engine:
            return Cause.ENGINE
        if new["name"] in after.held:
            return Cause.FAULT
        running = {router["name"] for router in before.routers}
        has_group_grown = old["name"] == new["name"] and not running.issuperset(new["keywords"]["group"])
        if after.engine == "keepalived" and has_group_grown:
            return Cause.REGROUPING
        return Cause.RESTART if _identify(old) != _identify(new) else None

    def _give_up(self, host: str, before: Node, cause: Cause) -> None:
        """Move the VIP from its master to the best other director. It stays if there is none, or only starts anew."""
        candidates = self._list_candidates()
        others = [other for other in candidates if other != host]
        if others and cause not in IN_PLACE:
            candidates = others
        self._move(candidates[0] if candidates else "", cause, before)

    def _preempt(self) -> None:
        """Move the VIP to the best director that outranks its master and may preempt."""
        master = self._route.master
        if not master:
            return
        for host in self._list_candidates():
            router = self._nodes[host].find_router(self._vip)
            if router and not router["keywords"]["nopreempt"] and self._rank(host) > self._rank(master):
                self._move(host, Cause.ELECTION, self._nodes[master])
                return

    def _move(self, target: str, cause: Cause, giver: Node) -> None:
        self._route.moves.append(Move(self._route.master, target, cause, giver, self._nodes.get(target)))
        self._route.master = target

    def _list_candidates(self) -> list[str]:
        """Return the directors that could be master, the best first."""
        return sorted((host for host in self._nodes if self._rank(host)), key=self._rank, reverse=True)

    def _rank(self, host: str) -> int:
        """Return the effective priority of a director, or 0 if it cannot be master."""
        node, initial = self._nodes[host], self._initial_nodes[host]
        router, old_router = node.find_router(self._vip), initial.find_router(self._vip)
        if router is None or router["name"] in node.held:
            return 0
        reported = initial.report["instances"].get(old_router["name"]) if initial.report and old_router else None
        if reported and reported["state"] == "FAULT":
            return 0
        if node.is_standby:
            return 1
        if not reported or not old_router or reported["priority"] in (0, old_router["priority"]):
            return router["priority"]
        if reported["priority"] not in _ORDINARY_PRIORITIES:
            return reported["priority"]
        tracker_weights = reported["priority"] - old_router["priority"]
        return max(1, router["priority"] + tracker_weights)


def _identify(router: Router) -> object:
    """Return what a reload cannot change in a running virtual router, as `identity` in the agent's plan/vrrp.py."""
    return router["interface"], router["family"], router["vrid"], router["own_device"]
