# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the working VIPs and services that a change takes away, before anything changes; pure.

A lost indentation or a mistyped address gives a valid configuration, in which every remaining service works. Only the
comparison with what runs shows the outage.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.change import acceptance
from ansible_collections.lvs.cluster.plugins.module_utils.text import format_count
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import progress
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.frontends import Frontend, list_retired_vips

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Cluster

PROTECT = "lvs_protect_services"


class Loss(NamedTuple):
    """A frontend that goes.

    connections: those that were open before the change.
    successors: the new frontends of its kind that have its address or its ports.
    untested: the frontend stays, but its clients move to these servers, which nothing tests.
    """

    frontend: Frontend
    connections: int = 0
    successors: Sequence[Frontend] = ()
    untested: Sequence[str] = ()

    def __str__(self) -> str:
        fate = f"replaced by {', '.join(map(str, self.successors))}" if self.successors else "removed"
        if self.untested:
            fate = f"moved to {', '.join(self.untested)}, which no check and no request tests"
        if self.frontend.is_vip:
            return f"{self.frontend}: {fate}"
        return f"{self.frontend}: {fate}, with {format_count(self.connections, 'open connection')}"


def list_losses(cluster: Cluster) -> list[Loss]:
    """Return what the turns of a cluster take away. Raises RefusalError."""
    directors, turns = cluster.directors, progress.plan_turns(cluster)
    targets = _find_targets(cluster)
    remaining = {frontend for frontends in targets.values() for frontend in frontends}
    working = {frontend for director in directors.values() for frontend in director.working}
    unheld = _list_unheld(cluster)
    retired = list_retired_vips(_list_running(cluster), working, remaining)
    retired -= {Frontend(address, address) for director in directors.values() for address in director.responding}
    new = remaining - working
    lost = {}
    for host in turns.keys() & targets.keys():
        director = directors[host]
        for frontend in director.working.keys() - retired:
            # Clients stay with a master that keeps the VIP, whatever the other directors offer.
            is_master = director.initial is not None and frontend.address in director.initial.holds
            keeps_clients = is_master and Frontend(frontend.address, frontend.address) in targets[host]
            if frontend.address in unheld:
                continue
            if not frontend.is_among(targets[host] if keeps_clients else remaining):
                lost[frontend] = Loss(frontend, _count_connections(cluster, frontend), _list_successors(frontend, new))
            elif frontend.name in director.untested:
                lost[frontend] = Loss(
                    frontend, _count_connections(cluster, frontend), untested=director.untested[frontend.name]
                )
    return [lost[frontend] for frontend in sorted(lost)]


def list_additions(cluster: Cluster) -> list[Frontend]:
    """Return what the turns of a cluster add, and a rollback would take away again. Raises RefusalError."""
    added: set[Frontend] = set()
    for host, frontends in _find_targets(cluster).items():
        running = cluster.directors[host].running_frontends or _list_running(cluster)
        added.update(frontend for frontend in frontends if not frontend.is_among(running))
    return sorted(added)


def _list_running(cluster: Cluster) -> set[Frontend]:
    return {frontend for director in cluster.directors.values() for frontend in director.running_frontends}


def _find_targets(cluster: Cluster) -> dict[str, frozenset[Frontend]]:
    """Return what each director that stays will offer."""
    targets = {host: director.frontends for host, director in cluster.directors.items() if not director.leaves}
    for host, step in progress.plan_turns(cluster).items():
        if step.restore:
            targets[host] = cluster.directors[host].stored_frontends.get(step.restore.id, frozenset())
    return targets


def _count_connections(cluster: Cluster, frontend: Frontend) -> int:
    """Return the open connections on the master. Backups have copies of these, or stale ones of their own."""
    directors = list(cluster.directors.values())
    masters = [one for one in directors if one.initial and frontend.address in one.initial.holds]
    return max(director.working.get(frontend, 0) for director in masters or directors)


def _list_unheld(cluster: Cluster) -> set[str]:
    """Return the VIPs that no director has. One that the play does not reach or does not start may have any."""
    vips: set[str] = set()
    held: set[str] = set()
    for director in cluster.directors.values():
        if director.initial is None or not director.is_guarded:
            return set()
        vips.update(address for router in director.initial.routers for address in router.addresses)
        held.update(director.initial.holds)
    return vips - held


def _list_successors(lost: Frontend, new: Collection[Frontend]) -> list[Frontend]:
    """Return the new frontends that look like a replacement: of the same kind, with the same address or ports."""
    similar = [frontend for frontend in sorted(new) if frontend.is_vip == lost.is_vip]
    return [frontend for frontend in similar if frontend.address == lost.address or frontend.ports == lost.ports]


def describe_unaccepted(losses: Sequence[Loss], accepted: Sequence[str], *, is_protected: bool) -> str:
    """Return the refusal or the warning for the losses that the operator has not named, or ''."""
    names = {loss.frontend: [loss.frontend.name, loss.frontend.exact_name, loss.frontend.address] for loss in losses}
    unnamed = [loss for loss in losses if not acceptance.is_accepted(names[loss.frontend], accepted)]
    if not unnamed:
        return ""
    lines = ["the change removes or replaces something that works now:", *(f"  {loss}" for loss in unnamed)]
    if not is_protected:
        return "\n".join([*lines, f"  help: `{PROTECT}: true` refuses such a change"])
    remedy = acceptance.format_remedy([loss.frontend.exact_name for loss in unnamed], accepted)
    return "\n".join([*lines, f"  help: {PROTECT} is set. Check the configuration and its indentation; {remedy}"])
