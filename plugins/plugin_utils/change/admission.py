# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which clusters a play changes, and why it refuses the others; pure."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.quoting import format_name, is_nested
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import forecast, losses, progress, real_servers
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Kind, Outcome, Stage
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.transaction import (
    FORCE,
    RefusalError,
    RepeatedRollbackError,
)

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import (
        Change,
        Cluster,
        Director,
        ManagedServer,
    )

CLUSTERS = "lvs_clusters"
"""The variable that names the clusters to change."""
ALL_CLUSTERS = ""
"""Stands for a cluster's name in a refusal of the whole play."""


class Decision(NamedTuple):
    """The clusters that may change, and the reason for each that may not, by name.

    A cluster that the play is not meant for has no refusal.
    """

    admitted: dict[str, Cluster]
    refusals: dict[str, str]


def parse_names(value: object) -> list[str]:
    """Return the names in the variable CLUSTERS, which is a list, or a text with commas."""
    items = value if isinstance(value, list) else [value] if value and is_nested(value) else str(value or "").split(",")
    names = (format_name(item) if is_nested(item) else str(item).strip() for item in items)
    return list(filter(None, names))


def decide(change: Change, *, is_prepared: bool = True) -> Decision:
    """Decide which clusters the play changes.

    is_prepared: the play has prepared the real servers that it can. Before that, only the others refuse a cluster.
    """
    candidates, refusals = decide_without_servers(change)
    admitted = {}
    for name, cluster in candidates.items():
        unprepared = real_servers.list_unpreparable(change, cluster)
        if is_prepared and not unprepared:
            unprepared = real_servers.list_doubtful(change, cluster)
        if unprepared:
            refusals[name] = _describe_unprepared(change, unprepared)
        else:
            admitted[name] = cluster
    return Decision(admitted, refusals)


def decide_without_servers(change: Change) -> Decision:
    """Decide which clusters could change if their real servers were prepared."""
    admitted, refusals = {}, {}
    for name, cluster in change.clusters.items():
        if cluster.is_excluded:
            continue
        refusal = _find_refusal(change, cluster)
        if not refusal:
            admitted[name] = cluster
        elif cluster.is_selected:
            refusals[name] = refusal
    if change.kind is Kind.ROLLBACK:
        return _select_rollback(change, Decision(admitted, refusals))
    return Decision(admitted, refusals)


def describe_losses(change: Change, cluster: Cluster) -> str:
    """Say which working VIPs and services the play takes from a cluster unasked, or return ''."""
    if not change.changes_directors:
        return ""
    lost = losses.describe_unaccepted(losses.list_losses(cluster), cluster.accepted, is_protected=cluster.is_protected)
    return "\n".join(filter(None, [lost, _describe_interruption(cluster)]))


def _find_refusal(change: Change, cluster: Cluster) -> str:
    """Return why the directors of a cluster may not change, or ''."""
    if refusal := progress.describe_old_agents(cluster) or cluster.refusal:
        return refusal
    try:
        progress.plan_turns(cluster)
    except RefusalError as error:
        return str(error)
    # A short interruption is no reason to refuse the rollback that ends an outage.
    if cluster.is_rollback and any(director.was_failing for director in cluster.directors.values()):
        cluster = replace(cluster, force=True, accepts_forecast=True)
    lost = describe_losses(change, cluster) if cluster.is_protected else ""
    broken = "" if change.is_check_mode else describe_breakage(change, cluster)
    return "\n".join(filter(None, [lost, broken]))


def describe_breakage(change: Change, cluster: Cluster) -> str:
    """Say which connections the play would break although lvs_strict forbids that, or return ''."""
    if not cluster.is_strict or cluster.accepts_forecast or not change.changes_directors:
        return ""
    return forecast.predict_change(cluster).format_refusal()


def _suggest_two_plays(director: Director) -> str:
    """The short form chooses advert_int by the engine, so the user may have changed nothing but that."""
    engine = director.initial.engine if director.initial else ""
    first = f"run lvs.cluster.site with -e director_engine={engine}"
    if "advert_int" in director.joint_keywords:
        first = f"write `advert_int: 1` beside `vip`, or keep the value that your file has, and {first}"
    return f"{first}; then change the engine in a play of its own"


def _describe_interruption(cluster: Cluster) -> str:
    """Say that clients will fail if the holder of a joint change also changes its engine, or return ''.

    The holder keeps its VIPs, but an engine that stops empties the IPVS table.
    """
    if cluster.force:
        return ""
    steps = progress.plan_turns(cluster)
    for host in {step.hold.holder for step in steps.values() if step.hold}:
        director, entry = cluster.directors[host], steps[host].restore
        remedy = _suggest_two_plays(director)
        if entry and director.initial:
            changes_engine = entry.engine not in ("", director.initial.engine)
            director = replace(director, target=entry.routers, changes_engine=changes_engine)
            remedy = "go back in two plays, the engine with lvs.cluster.upgrade and the rest with lvs.cluster.site"
        if director.changes_engine:
            words = ", ".join(director.joint_keywords)
            return (
                f"clients fail while {host} changes its engine: no other can take over, because {words} changes too\n"
                f"  help: {remedy}; {FORCE}=true accepts the interruption"
            )
    return ""


def _select_rollback(change: Change, decision: Decision) -> Decision:
    """Narrow a rollback to the cluster that the operator means, and refuse it if that could be any of several."""
    with_turns = {name: cluster for name, cluster in decision.admitted.items() if progress.plan_turns(cluster)}
    selected = [name for name, cluster in change.clusters.items() if cluster.is_selected]
    if change.names_clusters or len(selected) < 2:
        return Decision(with_turns, decision.refusals)
    meant = [name for name in selected if _may_have_earlier_revision(change.clusters[name])]
    if not meant:
        return Decision({}, decision.refusals)
    if len(meant) == 1:  # that the others have nothing to go back to is no error
        return Decision(with_turns, {name: text for name, text in decision.refusals.items() if name in meant})
    refusal = (
        f"the clusters {', '.join(meant)} could each be meant. Name the one to roll back, for example"
        f" -e {CLUSTERS}={meant[0]}, or several with commas"
    )
    return Decision({}, {ALL_CLUSTERS: refusal})


def _may_have_earlier_revision(cluster: Cluster) -> bool:
    try:
        progress.find_rollback_entries(cluster)
    except RefusalError as error:
        return isinstance(error, RepeatedRollbackError)  # or the repetition would hit another cluster
    return True  # also if no director was reached


def _describe_unprepared(change: Change, hosts: list[str]) -> str:
    by_reason: dict[str, list[str]] = {}
    for host in hosts:
        by_reason.setdefault(_explain_unprepared(change.servers[host]), []).append(host)
    servers = "; ".join(f"{', '.join(names)} ({reason})" for reason, names in by_reason.items())
    remedy = (
        "take them out of the cluster configuration for now (those of a dns_pool: out of DNS and the inventory),"
        " or run lvs.cluster.site when it can prepare them"
    )
    if change.kind is Kind.ROLLBACK:
        remedy = "run the rollback when it can prepare them, or restore the earlier configuration without them"
    return (
        f"the directors would send clients to real servers that are not prepared for them: {servers}\n"
        f"  help: {remedy}; {FORCE}=true accepts that these clients fail"
    )


def _explain_unprepared(server: ManagedServer) -> str:
    if server.leaves:
        return "real_server_state is absent"
    if server.is_dead or server.outcomes.get(Stage.ASK_SERVERS, Outcome()).error:
        return "unreachable or broken"
    return "failed" if server.is_selected else "left out of this play"
