# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides what the directors of one cluster do next, from their results so far; pure.

No function here sees a second cluster, so no cluster can hold up or revert another.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.engine.versions import describe_too_old
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import transaction
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Stage
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.transaction import RefusalError, Turn

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import Entry, Hold
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Cluster, Director


@dataclass(frozen=True)
class Step:
    """A turn or a revert.

    restore: the stored revision to go to, if it is not that of the cluster configuration.
    discard: forget the present revision.
    """

    hold: Hold | None = None
    restore: Entry | None = None
    discard: bool = False


def describe_old_agents(cluster: Cluster) -> str:
    """Return why the versions of its agents forbid any change of a cluster, or ''."""
    reasons = []
    for host, director in cluster.directors.items():
        if director.inspected and (reason := describe_too_old(director.inspected.agent_version)):
            reasons.append(f"{host}: {reason}")
    return "\n".join(reasons)


def list_pending(cluster: Cluster) -> list[str]:
    """Return the directors that end an earlier play's change next. Held ones come last: they follow their holder."""
    if describe_old_agents(cluster):
        return []
    held, others = [], []
    for host, director in cluster.directors.items():
        standing = director.initial
        if not standing or not standing.pending or Stage.END_PENDING in director.outcomes:
            continue
        if standing.hold:
            held.append(host)
        else:
            others.append(host)
    return others or held


def may_release(cluster: Cluster, host: str) -> bool:
    """Return whether this director's pending change is to be finished. Otherwise it is reverted."""
    standings = {name: director.latest for name, director in cluster.directors.items()}
    standing = standings[host]
    return standing is not None and transaction.may_release(standing, standings)


def may_finish(cluster: Cluster) -> bool:
    """Return whether directors keep a pending revision that the play wants anyway: a revert could end their service.

    A joint change is not finished in this way, because only a play can tell whether the held directors still wait.
    """
    directors = cluster.directors.values()
    if any(director.has_failed_unconfirmed for director in directors):
        return False  # its guard may have missed what only requests show
    return not any(director.leaves or (director.initial and director.initial.hold) for director in directors)


def serves_nothing(cluster: Cluster) -> bool:
    """Return whether all directors are new, so that none has to wait for another."""
    return all(director.is_idle and director.initial and not director.leaves for director in cluster.directors.values())


def plan_turns(cluster: Cluster) -> dict[str, Step]:
    """Return the directors that get a change, in order. Raises RefusalError."""
    if cluster.is_rollback:
        return _plan_rollback(cluster)
    _check_new_behind_routers(cluster.directors)
    standings, targets, masters = {}, {}, []
    leaving_backups, leaving_masters = [], []
    is_joint = False
    for host, director in cluster.directors.items():
        if director.leaves:
            if director.is_holder:
                leaving_masters.append(Turn(host))
            elif director.initial:
                leaving_backups.append(Turn(host))
            continue
        standings[host] = director.initial
        if director.is_master:
            masters.append(host)
        if director.initial and director.needs_change:
            targets[host] = director.target
            is_joint = is_joint or bool(director.joint_keywords)
    switching = [host for host, director in cluster.directors.items() if director.changes_engine]
    reloading = [host for host, director in cluster.directors.items() if director.only_reloads]
    turns = transaction.plan_turns(
        standings, targets, masters, force=cluster.force, switching=switching, reloading=reloading
    )
    # A master that leaves goes before a joint change, which it would not understand, and otherwise last.
    rest = (*leaving_masters, *turns) if is_joint else (*turns, *leaving_masters)
    return {turn.host: Step(turn.hold) for turn in (*leaving_backups, *rest)}


def find_rollback_entries(cluster: Cluster) -> dict[str, Entry]:
    """Return the revision that a rollback goes to, as each director has stored it. Raises RefusalError."""
    standings = {host: director.initial for host, director in cluster.directors.items() if director.initial}
    if not standings:
        return {}
    # `rollback --limit HOST` is the way back to a file that was edited on that host.
    selected = [host for host, director in cluster.directors.items() if director.is_selected]
    is_limited_to_one = len(selected) == 1 and len(cluster.directors) > 1
    revision = transaction.choose_rollback(standings, cluster.named_revision, with_edits=is_limited_to_one)
    entries = {}
    for host, standing in standings.items():
        for entry in standing.history:
            if entry.id == revision:
                entries[host] = entry
    return entries


def _plan_rollback(cluster: Cluster) -> dict[str, Step]:
    """Return the steps of the directors that do not run the revision of the rollback, or have an edited file."""
    standings = {host: director.initial for host, director in cluster.directors.items()}
    entries = {}
    for host, entry in find_rollback_entries(cluster).items():
        standing = standings[host]
        if standing and (standing.revision != entry.id or standing.edit):
            entries[host] = entry
    failing = [host for host, director in cluster.directors.items() if director.was_failing]
    return _order_restores(standings, entries, failing, force=cluster.force, discard=False)


def list_changed(cluster: Cluster) -> list[str]:
    """Return the directors whose change is judged by its effect on clients: they have a revision to return to."""
    has_served = any(director.initial and director.initial.engine for director in cluster.directors.values())
    if not has_served or cluster.list_rejections(with_regressions=False):
        return []
    return [host for host, director in cluster.directors.items() if director.has_finished and not director.leaves]


def list_unsettled(cluster: Cluster) -> list[str]:
    """Return the directors to settle next after the turns: after a rejection, a hold, or a split brain."""
    directors = cluster.directors.values()
    has_failed = any(director.turn_rejection for director in directors)
    has_any_finished = any(director.has_finished for director in directors)
    if has_failed or _has_hold(cluster, Stage.TURN) or (has_any_finished and _had_split_brain(cluster)):
        return _list_next_wave(cluster, Stage.SETTLE, after=Stage.TURN, held_first=not has_failed)
    return []


def _had_split_brain(cluster: Cluster) -> bool:
    """Return whether two directors had the same VIP before the turns."""
    addresses: list[str] = []
    for director in cluster.directors.values():
        if director.initial:
            addresses += director.initial.holds
    return len(set(addresses)) < len(addresses)


def list_regressed(cluster: Cluster) -> list[str]:
    """Return the directors whose standing is read again, because the change has cut clients off."""
    if any(director.regression for director in cluster.directors.values()):
        return _list_next_wave(cluster, Stage.REREAD, after=Stage.SETTLE, held_first=False)
    return []


def list_unsettled_after_reverts(cluster: Cluster) -> list[str]:
    """Return the directors to settle next after the reverts."""
    has_reverts = any(Stage.REVERT in director.outcomes for director in cluster.directors.values())
    if has_reverts or _has_hold(cluster, Stage.REVERT):
        return _list_next_wave(cluster, Stage.SETTLE_REVERTS, after=Stage.REVERT, held_first=False)
    return []


def _has_hold(cluster: Cluster, stage: Stage) -> bool:
    """Return whether any director was held at the end of a stage."""
    standings = (director.find_standing(stage) for director in cluster.directors.values())
    return any(standing and standing.hold for standing in standings)


def _list_next_wave(cluster: Cluster, stage: Stage, after: Stage, *, held_first: bool) -> list[str]:
    """Return either the held directors or the others, whichever group is next to run a stage.

    after: the stage at whose end a director counts as held.
    held_first: true after a success, to release them at once. After a rejection they must follow their holder.
    """
    held, others = [], []
    for host, director in cluster.directors.items():
        standing = director.find_standing(after)
        if not standing or stage in director.outcomes:
            continue
        if standing.hold:
            held.append(host)
        else:
            others.append(host)
    if held_first:
        return held or others
    return others or held


def plan_reverts(cluster: Cluster) -> dict[str, Step]:
    """Return the directors that go back to their previous revision after a rejection, in order."""
    rejections = cluster.list_rejections()
    if not rejections:
        return {}
    directors = cluster.directors
    before = {host: director.initial for host, director in directors.items()}
    now = {host: director.find_standing(Stage.REREAD) for host, director in directors.items()}
    # A director whose turn has failed may have confirmed the revision first, for example before BIRD was set up.
    changed = [host for host, director in directors.items() if Stage.TURN in director.outcomes]
    entries = transaction.find_reverts(before, now, changed, next(iter(rejections)))
    failing = [host for host, director in directors.items() if director.regression]
    return _order_restores(now, entries, failing, force=True, discard=not cluster.is_rollback)


def _order_restores(
    standings: transaction.Standings,
    entries: Mapping[str, Entry],
    failing: Sequence[str],
    *,
    force: bool,
    discard: bool,
) -> dict[str, Step]:
    """Return the steps that take directors to stored revisions, in a safe order.

    entries: the revision for each. failing: those whose clients fail. discard: they forget their present revision.
    """
    targets = {host: entry.routers for host, entry in entries.items()}
    engines = {host: standing.engine for host, standing in standings.items() if standing}
    switching = [host for host, entry in entries.items() if entry.engine not in ("", engines.get(host))]
    turns = transaction.plan_turns(standings, targets, (), force=force, failing=failing, switching=switching)
    return {turn.host: Step(turn.hold, entries[turn.host], discard) for turn in turns}


def _check_new_behind_routers(directors: Mapping[str, Director]) -> None:
    """Raise RefusalError if a director joins a cluster behind routers while the files of the others change.

    It takes over connections that it has not seen, and finds their real servers by the list of all real servers.
    """
    new, changing = [], []
    for host, director in directors.items():
        if not director.initial or director.leaves:
            continue
        if director.initial.engine and director.has_new_file:
            changing.append(host)
        if not director.initial.engine and director.is_behind_routers:
            new.append(host)
    if new and changing:
        raise RefusalError(
            f"{new[0]} is a new director, and the configuration of {', '.join(changing)} changes too. If real servers"
            " are among the changes, connections break. Run the play for the present directors first"
            f" (--limit '!{new[0]}'), and again without the limit some minutes later."
        )
