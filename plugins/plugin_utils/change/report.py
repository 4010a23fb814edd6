# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Says in words what a change will do, why it has failed, and where each host stands; pure."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.change import acceptance
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import (
    admission,
    forecast,
    losses,
    progress,
    real_servers,
    removal,
    upgrade_steps,
    waiting,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Outcome, Stage
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.transaction import FORCE, RefusalError, choose_rollback

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Change, Cluster, Director

_FAILED_AT = {
    Stage.END_PENDING: "could not end the change of an earlier play",
    Stage.PREPARE: "could not be prepared",
    Stage.SHARE: "could not apply the drains and weights of its cluster",
    Stage.SETTLE: "could not finish or revert its pending change",
    Stage.REVERT: "could not be reverted",
    Stage.SETTLE_REVERTS: "could not finish or revert its pending change",
    Stage.REMOVE: "could not remove its old settings",
}


def format_order(change: Change) -> str:
    """Return the order of the turns, one line for each cluster that has any."""
    admitted, refusals = admission.decide(change)
    lines = []
    for name, cluster in admitted.items():
        turns = []
        for host, step in progress.plan_turns(cluster).items():
            revision = f" to revision {step.restore.id}" if step.restore else ""
            turns.append(f"{host}{revision}{' (held)' if step.hold else ''}")
        if turns and change.changes_directors:
            lines.append(_label(change, name) + (" and " if may_change_together(change) else ", then ").join(turns))
    lines += [f"{_label(change, name)}refused; the reason follows at the end" for name in refusals]
    return "\n".join(lines) or "no director needs a change"


def _label_first(change: Change, name: str, lines: Sequence[str]) -> list[str]:
    """Return the lines about a cluster, with its label before the first."""
    return [_label(change, name) + lines[0], *lines[1:]] if lines else []


def list_forecast(change: Change) -> list[str]:
    """Return what clients will notice, for each cluster whose directors get a turn."""
    lines = []
    for name, cluster in admission.decide(change, is_prepared=False).admitted.items():
        if change.changes_directors and progress.plan_turns(cluster):
            lines += _label_first(change, name, forecast.predict_change(cluster).format())
            if admission.describe_breakage(change, cluster) and change.is_check_mode:
                lines.append(f"  {forecast.STRICT} will stop the play, unless it has -e {forecast.ACCEPT}=true")
    return lines


def list_review(change: Change) -> list[str]:
    """Return for the summary what has come true of the forecast, or with --check the forecast itself."""
    if change.is_check_mode:
        return list_forecast(change)
    lines = []
    for name, cluster in admission.decide(change).admitted.items():
        has_lost_director = any(director.leaves and director.has_finished for director in cluster.directors.values())
        if progress.list_changed(cluster) or has_lost_director:
            lines += _label_first(change, name, forecast.review_change(cluster))
    return lines


def list_warnings(change: Change) -> list[str]:
    """Return, before the turns, what clusters without protection will lose, and the steps of an upgrade."""
    warnings = []
    for name, cluster in admission.decide(change).admitted.items():
        if text := admission.describe_losses(change, cluster):
            warnings.append(_label(change, name) + text)
        warnings += [_label(change, name) + step for step in upgrade_steps.list_steps(cluster)]
    return warnings


def may_change_together(change: Change) -> bool:
    """Return whether all turns can be taken at the same time, because none of their clusters serves anything yet."""
    clusters = admission.decide(change).admitted.values()
    return all(progress.serves_nothing(cluster) for cluster in clusters if progress.plan_turns(cluster))


def list_failed_clusters(change: Change) -> list[str]:
    """Return the names of the clusters that were refused, or that have rejected the change."""
    refusals = admission.decide(change).refusals
    if admission.ALL_CLUSTERS in refusals:
        return list(change.clusters)
    return [name for name, cluster in change.clusters.items() if name in refusals or cluster.list_rejections()]


def list_culprits(change: Change) -> list[str]:
    """Return the hosts that the failure of a play is about, in the order of its text."""
    hosts = [host for cluster in change.clusters.values() for host in cluster.list_rejections()]
    hosts += [host for host, stage, outcome in change.list_outcomes() if outcome.error and stage in _FAILED_AT]
    for name in list_failed_clusters(change):
        hosts += change.clusters[name].directors
    return hosts


def format_failure(change: Change) -> str:
    """Return why the play fails, the cause first. Empty if it does not."""
    lines = []
    for cluster in change.clusters.values():
        if cluster.list_rejections():
            lines += _describe_rejection(cluster)
    is_untouched = not any(outcome.is_changed for _host, _stage, outcome in change.list_outcomes())
    for name, refusal in admission.decide(change).refusals.items():
        lines.append(f"{_label(change, name)}{'Nothing' if is_untouched else 'No director'} was changed: {refusal}")
    lines += _describe_kept_servers(change)
    for host, stage, outcome in change.list_outcomes():
        reason = outcome.error or (outcome.rejection if stage is Stage.REVERT else "")
        is_known = outcome.is_lost and stage is not Stage.REVERT and any(f"{host}: lost" in line for line in lines)
        if reason and stage in _FAILED_AT and not is_known:
            lines.append(f"{host} {_FAILED_AT[stage]}: {reason}")
    return "\n".join([*lines, *change.errors])


def list_behaviour(change: Change) -> list[str]:
    """Return what each cluster does by itself, if this play has set it up for the first time, or would do so."""
    failed = list_failed_clusters(change)
    lines = []
    for name, cluster in change.clusters.items():
        if name not in failed and _is_first_play(cluster):
            lines += _label_first(change, name, cluster.behaviour)
    return lines


def _is_first_play(cluster: Cluster) -> bool:
    """Return whether a cluster had no revision before this play, and a director has got one."""
    directors = cluster.directors.values()
    entries = [entry for director in directors if director.initial for entry in director.initial.history]
    has_revisions = any(entry.runs for entry in entries)
    return not has_revisions and any(director.has_finished and not director.leaves for director in directors)


def list_notes(change: Change) -> list[str]:
    """Return what the play has taken away, and what it has left undone without failing."""
    notes = waiting.list_notes(change)
    for name, cluster in admission.decide(change).admitted.items():
        if change.changes_directors and not cluster.list_rejections():
            notes += [f"{_label(change, name)}{loss}" for loss in losses.list_losses(cluster)]
    for name, cluster in change.clusters.items():
        if cluster.refusal and not cluster.is_selected:
            notes.append(f"{_label(change, name)}its configuration has errors, so its real servers stay as they are")
    servers: dict[str, list[str]] = {}
    for host, plan in removal.plan_removals(change).items():
        for name, obstacle in plan.obstacles.items():
            cluster = change.clusters[name]
            if not change.servers[host].leaves and cluster.is_selected and not cluster.list_rejections():
                servers.setdefault(obstacle.reason, []).append(host)
    return notes + [f"old settings stay on {', '.join(hosts)}: {reason}" for reason, hosts in servers.items()]


def list_advice(change: Change) -> dict[str, str]:
    """Return, by cluster, the line to add to the verdict if the cluster does not serve."""
    advice = {}
    for name, cluster in change.clusters.items():
        if any(one.has_finished and one.initial and one.initial.engine for one in cluster.directors.values()):
            advice[name] = f"The change stays in force; {_describe_way_back(change, name)}."
    return advice


def _describe_way_back(change: Change, name: str) -> str:
    """Return the command that undoes the change of a cluster, with the options without which it could be refused."""
    cluster = change.clusters[name]
    try:
        choose_rollback({host: director.latest for host, director in cluster.directors.items()}, with_edits=False)
        added = losses.list_additions(cluster)
    except RefusalError:
        return "to undo it, restore the earlier configuration and run lvs.cluster.site"
    command = ["lvs.cluster.rollback"]
    if len(change.clusters) > 1:
        command.append(f"-e {admission.CLUSTERS}={name}")
    if cluster.is_protected and added:
        command.append(acceptance.format_option([frontend.exact_name for frontend in added], ()))
    return f"{' '.join(command)} undoes it"


def _label(change: Change, name: str) -> str:
    """Return the prefix that names a cluster in a message. The only cluster of an inventory needs none."""
    return f"cluster {name}: " if name and len(change.clusters) > 1 else ""


def _describe_rejection(cluster: Cluster) -> list[str]:
    """Say who has rejected the change and why, and then where each director and the real servers stand."""
    lines = [f"{host} rejected the change: {reason}" for host, reason in cluster.list_rejections().items()]
    lines += [f"{host}: {_describe_director(director)}" for host, director in cluster.directors.items()]
    is_restored = not isinstance(real_servers.find_final(cluster), real_servers.Obstacle)
    settings = "the settings that these revisions need" if is_restored else "the old and the new settings"
    return [*lines, f"real servers: have {settings}"]


def _describe_director(director: Director) -> str:
    """Say what a director runs after a rejection, and whether that is what it ran before."""
    now, before = director.latest, director.initial
    if before is None:
        return "not reached, and not changed"
    if not director.is_guarded and Stage.TURN in director.outcomes:
        return "keeps the files and settings that the play has written; without a service manager nothing reverts them"
    if now is None:
        return "lost contact; it reverts an unconfirmed change by itself"
    if director.outcomes.get(Stage.REVERT, Outcome()).standing:
        since = "reverted"
    else:
        since = "as before" if now.revision == before.revision else "CHANGED"
    text = f"revision {now.revision} ({since})" if now.engine else f"no engine ({since})"
    if now.holds:
        text += f", holds {', '.join(now.holds)}"
    if now.pending:
        text += ", a change is pending"
    return text


def _describe_kept_servers(change: Change) -> list[str]:
    """Say for which servers real_server_state=absent is refused, and why."""
    servers: dict[str, list[str]] = {}
    for host, plan in removal.plan_removals(change).items():
        if change.servers[host].leaves and plan.obstacles:
            reasons = "; ".join(obstacle.reason for obstacle in plan.obstacles.values())
            servers.setdefault(reasons, []).append(host)
    lines = [f"real_server_state=absent is refused for {', '.join(hosts)}: {text}" for text, hosts in servers.items()]
    if lines:
        lines.append(
            "  help: first take the server out of its services in the cluster configuration, keep it in the group of"
            " the real servers, and run lvs.cluster.site on all directors and that server, which also removes its"
            f" settings. {FORCE}=true accepts that clients fail"
        )
    return lines
