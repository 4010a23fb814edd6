# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps real servers and directors in step; pure.

No director gets a revision that sends clients to a managed server that is not prepared for them. No server loses a
setting that a director may still use. What the play does not know counts against a change, unless the cluster has
director_force.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.plugin_utils.change import progress
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Outcome, Stage

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import DirectorStanding
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import (
        Change,
        Cluster,
        ManagedServer,
        Membership,
        Settings,
    )

Need = tuple[tuple[str, str], ...]
"""One thing that a server must have for a client's request: a VIP with its forwarding method, or a NAT gateway."""


class Obstacle(NamedTuple):
    """Why the settings of a cluster stay on a server. is_unknown: asking its directors could remove the obstacle."""

    reason: str
    is_unknown: bool = False


def list_needs(memberships: Iterable[Membership]) -> set[Need]:
    """Return what a server must have for these memberships."""
    needs: set[Need] = set()
    for membership in memberships:
        for service in membership["services"]:
            options = tuple(sorted((key, str(value)) for key, value in service.items() if key != "virtual_ipaddress"))
            needs.update((*options, ("vip", address)) for address in service.get("virtual_ipaddress", ()))
            if service.get("gateway"):
                needs.add(options)
    return needs


def find_target(cluster: Cluster) -> Settings | None:
    """Return the settings of the revision that the turns lead to; None if they were not stored. Raises RefusalError."""
    if cluster.is_rollback:
        for entry in progress.find_rollback_entries(cluster).values():
            if entry.real_servers is not None:
                return entry.real_servers
        return None
    if all(director.leaves for director in cluster.directors.values()):
        return {}
    return cluster.settings


def list_doubtful(change: Change, cluster: Cluster) -> list[str]:
    """Return the servers that get new traffic from the turns, and that are not known to be prepared for it."""
    return [host for host in _list_unconfirmed(change, cluster) if host not in cluster.pooled]


def list_unpreparable(change: Change, cluster: Cluster) -> list[str]:
    """Return the doubtful servers that this play will not prepare: they are left out, dead, failed or leaving."""
    doubtful = list_doubtful(change, cluster)
    return [host for host in doubtful if not change.servers[host].is_changeable or change.servers[host].leaves]


def add_former_names(clusters: Iterable[str], memberships: Iterable[Membership]) -> list[str]:
    """Return the names of clusters, and those in their memberships: a stored revision may be older than a renaming."""
    stored_names = [membership["name"] for membership in memberships]
    return list(dict.fromkeys([*clusters, *stored_names]))


def select_stored(change: Change, cluster: Cluster) -> Settings:
    """Return the settings to store with the new revision. Later plays trust that the servers have them."""
    unconfirmed = _list_unconfirmed(change, cluster) if cluster.pooled else []
    return {host: memberships for host, memberships in cluster.settings.items() if host not in unconfirmed}


def _list_unconfirmed(change: Change, cluster: Cluster) -> list[str]:
    """Return the servers that need a setting which neither this play nor a confirmed revision has given them."""
    turns = progress.plan_turns(cluster)
    if cluster.force or not change.changes_directors or all(cluster.directors[host].leaves for host in turns):
        return []
    confirmed = _list_confirmed(cluster)
    if confirmed is None:
        return []
    doubtful = []
    for host, memberships in (find_target(cluster) or {}).items():
        server = change.servers.get(host)
        if server is None or _is_prepared(server, memberships):
            continue
        new_needs = list_needs(memberships)
        for settings in confirmed:
            new_needs -= list_needs(settings.get(host, ()))
        if new_needs:
            doubtful.append(host)
    return doubtful


def _list_confirmed(cluster: Cluster) -> list[Settings] | None:
    """The last settings that each director has stored. The servers still have them.

    None if the cluster runs a configuration that came without any, as one that other tools have set up.
    """
    confirmed = []
    has_engine = False
    for director in cluster.directors.values():
        standing = director.initial or director.outcomes.get(Stage.ASK_DIRECTORS, Outcome()).standing
        if standing is None:
            continue
        has_engine = has_engine or bool(standing.engine)
        for entry in standing.history:
            if not entry.runs:
                break
            if entry.real_servers is not None:
                confirmed.append(entry.real_servers)
                break
    return None if has_engine and not confirmed else confirmed


def _is_prepared(server: ManagedServer, memberships: Sequence[Membership]) -> bool:
    """Return whether this play has given a server these memberships, or has found that it has them."""
    names = {membership["name"] for membership in memberships}
    for stage in (Stage.PREPARE, Stage.ASK_SERVERS):
        outcome = server.outcomes.get(stage)
        if outcome and not outcome.error and not server.leaves and names.isdisjoint(outcome.unprepared):
            return True
    return False


def find_final(cluster: Cluster) -> Settings | Obstacle:
    """Return the settings that a cluster's directors need of real servers after the play, or why that is unknown."""
    missing = [host for host, director in cluster.directors.items() if director.latest is None]
    if missing:
        return Obstacle(f"the play has not reached {', '.join(missing)}", is_unknown=True)
    obstacle = _find_unknown_master(cluster)
    if obstacle:
        return obstacle
    if cluster.is_rollback or cluster.list_rejections():
        return _find_restored(cluster)
    behind = [host for host in progress.plan_turns(cluster) if not cluster.directors[host].has_finished]
    if behind:
        return Obstacle(f"the play has not changed {', '.join(behind)}")
    if any(director.latest and director.latest.hold for director in cluster.directors.values()):
        return Obstacle("a director is still held in FAULT for a joint change")
    return find_target(cluster) or {}


def _find_restored(cluster: Cluster) -> Settings | Obstacle:
    """Return the settings of the stored revision that the directors run after a revert or a rollback."""
    if not all(director.is_guarded for director in cluster.directors.values()):
        return Obstacle("a director has no service manager, so the play does not know what it runs")
    variants = []
    for director in cluster.directors.values():
        used = _find_used(director.latest) if director.latest else None
        if used is None:
            return Obstacle("a director runs a file that no play has confirmed")
        if used and used not in variants:
            variants.append(used)
    if len(variants) > 1:
        return Obstacle("the directors run different revisions")
    return variants[0] if variants else {}


def find_remaining_use(cluster: Cluster, host: str) -> Obstacle | None:
    """Return why a server that leaves may still get clients from a cluster that the play has not finished."""
    if cluster.force:
        return None
    standings = {name: _find_last_standing(cluster, name) for name in cluster.directors}
    users = []
    for name, standing in standings.items():
        if standing is None:
            continue
        used = _find_used(standing)
        if used is None:
            return Obstacle(f"{name} runs a file that no play has confirmed")
        if used and host not in used:  # it was not managed when the revision was made
            used = cluster.settings
        if used.get(host):
            users.append(name)
    if users:
        return describe_use(users)
    missing = [name for name, standing in standings.items() if standing is None]
    if missing:
        return Obstacle(f"{', '.join(missing)} cannot be asked, and may still send clients to it", is_unknown=True)
    return _find_unknown_master(cluster)


def describe_use(directors: Iterable[str]) -> Obstacle:
    """Return the obstacle for a server that these directors use."""
    return Obstacle(f"it is still a real server on {', '.join(directors)}")


def _find_last_standing(cluster: Cluster, host: str) -> DirectorStanding | None:
    director = cluster.directors[host]
    return director.latest or director.outcomes.get(Stage.ASK_USERS, Outcome()).standing


def _find_used(standing: DirectorStanding) -> Settings | None:
    """The settings that a director uses, or would use when its engine starts again. None if they are not known."""
    if standing.pending:
        return None
    if not standing.engine and not (standing.history and standing.history[0].runs):
        return {}
    revision = standing.revision if standing.engine else standing.stopped
    return next((entry.real_servers for entry in standing.history if entry.id == revision), None)


def _find_unknown_master(cluster: Cluster) -> Obstacle | None:
    """Return an obstacle if a VIP responds that no director has.

    Its master may be a director that the inventory lacks, which still runs an older revision.
    """
    configured: list[str] = []
    held = set(cluster.silent)
    for host, director in cluster.directors.items():
        last = _find_last_standing(cluster, host)
        first = director.initial or last
        if first is None or last is None:
            continue
        held.update(first.holds, last.holds)
        if first.engine and not director.leaves:
            configured += [address for router in first.routers for address in router.addresses]
    for address in configured:
        if address not in held:
            return Obstacle(f"no director of the inventory is master of {address}, so another host may be")
    return None
