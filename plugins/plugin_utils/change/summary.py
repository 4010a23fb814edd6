# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Says at the end of --check what would change on each host, and after an uninstall what has changed; pure."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.plugin_utils.change import forecast, progress, report
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Kind, Outcome, Stage

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import (
        Change,
        Cluster,
        Director,
        ManagedServer,
    )

_CHANGED_PARTS = {
    "change": "the pending change of an interrupted play",
    "file": "configuration file",
    "scripts": "scripts",
    "kernel": "kernel settings",
    "firewall": "firewall rules",
    "announce": "announcements to the routers",
    "agent": "the engine's program",
    "service": "running engine",
    "peer_key": "key of the peer link",
}
_REMOVED_PARTS = {
    "engine": "engine stopped",
    "announce": "announcements ended",
    "history": "revisions deleted",
    "agent": "agent deleted",
    "file": "configuration file restored",
    "scripts": "scripts restored",
    "firewall": "firewall restored",
    "kernel": "kernel settings restored",
    "keepalived": "earlier keepalived service restored",
}
_UNCHANGED = "no change"


def summarize(change: Change) -> list[str]:
    """Return a heading, and a line for each group of hosts that fare alike, with the edits of their files below it."""
    edits = _list_edits(change)
    groups: dict[tuple[str, tuple[str, ...]], list[str]] = {}
    for host, texts in _describe_hosts(change).items():
        groups.setdefault(("; ".join(texts) or _UNCHANGED, edits.get(host, ())), []).append(host)
    if not groups:
        return []
    is_unchanged = list(groups) == [(_UNCHANGED, ())]
    if change.is_check_mode and is_unchanged:
        lines = ["Check mode: the play would change nothing."]
    elif change.is_check_mode:
        lines = ["Check mode: nothing was changed. The play would have this result:"]
    elif _is_uninstall(change):
        lines = ["Summary of the uninstall:"]
    elif is_unchanged:
        return ["No host needed a change."]
    elif len(report.list_failed_clusters(change)) == len(change.clusters):
        return []  # the failure says where each host stands
    else:
        lines = ["Summary of the change:"]
    for (text, own_edits), hosts in groups.items():
        lines += [f"{', '.join(hosts)}: {text}", *(f"  {edit}" for edit in own_edits)]
    return lines


def describe_drift(change: Change) -> str:
    """Return why --check fails with lvs_strict, or ''. A rollback does not compare with the configuration."""
    strict_clusters = [cluster for cluster in change.clusters.values() if cluster.is_strict and not cluster.is_excluded]
    if not change.is_check_mode or change.kind is Kind.ROLLBACK:
        return ""
    hosts = []
    for cluster in strict_clusters:
        hosts += [
            host for host, director in cluster.directors.items() if director.has_finished and _would_change(director)
        ]
    for host, server in change.servers.items():
        is_in_strict_cluster = any(cluster.settings.get(host) for cluster in strict_clusters)
        is_in_no_cluster = not any(cluster.settings.get(host) for cluster in change.clusters.values())
        must_match = is_in_strict_cluster or (bool(strict_clusters) and is_in_no_cluster)
        if must_match and any(outcome.is_changed for outcome in server.outcomes.values()):
            hosts.append(host)
    if not hosts:
        return ""
    return f"{forecast.STRICT}: these hosts differ from the configuration: {', '.join(dict.fromkeys(hosts))}"


def _would_change(director: Director) -> bool:
    return bool(director.parts) if director.leaves else bool(_describe_turn(director))


def _list_edits(change: Change) -> dict[str, tuple[str, ...]]:
    """Return the edits that have stayed, by director."""
    failed = report.list_failed_clusters(change)
    return {
        host: director.outcomes[Stage.TURN].edits
        for name, cluster in change.clusters.items()
        for host, director in cluster.directors.items()
        if name not in failed and director.has_finished
    }


def _is_uninstall(change: Change) -> bool:
    if change.kind is Kind.ROLLBACK:
        return False
    if any(director.leaves and director.is_selected for director in change.directors.values()):
        return True
    return any(server.leaves and server.is_selected for server in change.servers.values())


def _describe_hosts(change: Change) -> dict[str, list[str]]:
    """Return what happens to each host that the play is meant for. A host can be a director and a real server."""
    texts: dict[str, list[str]] = {}
    failed = report.list_failed_clusters(change)
    for name, cluster in change.clusters.items():
        if cluster.is_excluded or not change.changes_directors:
            continue
        for host, director in cluster.directors.items():
            if director.is_selected:
                texts[host] = _describe_director(cluster, host, has_cluster_failed=name in failed)
    for host, server in change.servers.items():
        if server.is_selected:
            texts.setdefault(host, []).extend(_describe_server(server))
    return texts


def _describe_director(cluster: Cluster, host: str, *, has_cluster_failed: bool) -> list[str]:
    director = cluster.directors[host]
    if director.leaves and director.has_finished:  # no revert brings it back
        removed = ", ".join(_REMOVED_PARTS[part] for part in director.parts)
        return [f"director removed ({removed})"] if removed else []
    if has_cluster_failed:
        return ["the change of its cluster fails, see above"]
    if director.initial is None:
        return ["director skipped, because it is unreachable or broken"]
    if not director.has_finished:
        return []
    if cluster.is_rollback:
        return [f"back to revision {progress.find_rollback_entries(cluster)[host].id}"]
    return _describe_turn(director)


def _describe_turn(director: Director) -> list[str]:
    if not director.revision:  # the inspection did not know its configuration, so only the turn has compared
        return ["new revision"] if director.outcomes[Stage.TURN].is_changed else []
    parts = [text for part, text in _CHANGED_PARTS.items() if part in director.parts]
    if "file" in director.parts and "service" in director.parts and not director.changes_engine:
        parts.remove(_CHANGED_PARTS["service"])  # it only loads the file
    if director.lacks_key and "peer_key" not in director.parts:
        parts.append(_CHANGED_PARTS["peer_key"])
    return [f"revision {director.revision} (changes: {', '.join(parts) or 'only the id'})"]


def _describe_server(server: ManagedServer) -> list[str]:
    if not server.is_examined:
        return ["real server skipped, because it is unreachable or broken"]
    added = server.outcomes.get(Stage.PREPARE, Outcome())
    removed = server.outcomes.get(Stage.REMOVE, Outcome())
    if added.error or removed.error:
        return ["real server fails, see above"]
    if server.leaves:
        return ["real server settings removed"] if removed.is_changed else []
    texts = []
    if added.is_changed:
        texts.append("new real server settings added" if added.joined else "real server settings changed")
    if removed.is_changed:
        texts.append("old real server settings removed")
    return texts
