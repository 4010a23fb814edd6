# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stages of a change in their order, and what each host is asked to do in each; pure.

site, upgrade and rollback run the same plays, and these hold no decisions. A play asks `plan_next` for its first stage
that has work, runs it, and asks again.

Long because it has the planner of every stage.
"""

from __future__ import annotations

import enum
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Callable, NamedTuple

from ansible_collections.lvs.cluster.plugins.plugin_utils.change import (
    admission,
    progress,
    real_servers,
    removal,
    renewal,
    report,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Kind, Outcome, Stage
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.stage_requests import (
    AskRequest,
    CommitRequest,
    Requests,
    ServerRequest,
    SettleRequest,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.witnesses import drop_accepted

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.progress import Step
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Change, Cluster, Membership

HOLD_PER_TURN = 150.0
"""The time in seconds that a hold lasts for each director that is changed after the held one."""


class Play(enum.Enum):
    """The plays that have stages."""

    PREPARE = "prepare"
    ORDER = "order"
    TURNS = "turns"
    SETTLE = "settle"
    JUDGE = "judge"
    REVERTS = "reverts"
    FINISH = "finish"
    REPORT = "report"


def _list_played(change: Change) -> list[str]:
    """The hosts that the preflight has reached."""
    hosts = [host for host, director in change.directors.items() if director.inspected]
    hosts += [host for host, server in change.servers.items() if server.is_examined]
    return list(dict.fromkeys([*hosts, *change.probe_hosts]))


def _settle(list_hosts: Callable[[Cluster], list[str]]) -> Callable[[Change], Requests]:
    def plan(change: Change) -> Requests:
        return {
            host: SettleRequest(progress.may_release(cluster, host))
            for cluster in change.clusters.values()
            for host in list_hosts(cluster)
        }

    return plan


def _plan_pending(change: Change) -> Requests:
    requests = {}
    for cluster in change.clusters.values():
        for host in progress.list_pending(cluster):
            wanted = cluster.directors[host].revision if progress.may_finish(cluster) else ""
            requests[host] = SettleRequest(progress.may_release(cluster, host), wanted)
    return requests


def _list_askable(cluster: Cluster) -> dict[str, list[Membership]]:
    """The directors that the play has left out. Those that it has found dead are not tried again."""
    return {
        host: []
        for host, director in cluster.directors.items()
        if director.inspected is None and (not director.is_selected or cluster.refusal or cluster.is_excluded)
    }


def _ask(change: Change, hosts: Mapping[str, Sequence[Membership]]) -> Requests:
    """One host of the play asks for all."""
    return {host: AskRequest(hosts) for host in _list_played(change)[:1] if hosts}


def _plan_renewal(change: Change) -> Requests:
    return _ask(change, dict.fromkeys(renewal.list_senders(change), ()))


def _list_questions(change: Change, cluster: Cluster) -> list[str]:
    """The doubtful servers that the play will not prepare."""
    doubtful = real_servers.list_doubtful(change, cluster)
    return [host for host in doubtful if not change.servers[host].is_changeable or change.servers[host].leaves]


def _plan_director_questions(change: Change) -> Requests:
    hosts: dict[str, list[Membership]] = {}
    for cluster in admission.list_plannable(change)[0].values():
        if _list_questions(change, cluster):
            hosts.update(_list_askable(cluster))
    return _ask(change, hosts)


def _plan_server_questions(change: Change) -> Requests:
    hosts: dict[str, list[Membership]] = {}
    for cluster in admission.list_plannable(change)[0].values():
        target = real_servers.find_target(cluster) or {}
        for host in _list_questions(change, cluster):
            server = change.servers[host]
            if not server.is_selected and not server.is_dead and not server.leaves:
                hosts.setdefault(host, []).extend(target[host])
    return _ask(change, hosts)


def _plan_preparation(change: Change) -> Requests:
    admitted = admission.list_admitted(change, is_prepared=False)[0]
    targets = {name: real_servers.find_target(cluster) for name, cluster in admitted.items()}
    known = {name: target for name, target in targets.items() if target is not None}
    requests = {}
    for host, server in change.servers.items():
        if not server.is_changeable or Stage.PREPARE in server.outcomes:
            continue
        memberships = [membership for target in known.values() for membership in target.get(host, ())]
        if len(known) == len(change.clusters) or server.leaves or server.has_own_addresses:
            requests[host] = ServerRequest(memberships, None)
        elif known:
            only = dict.fromkeys([*known, *(membership["name"] for membership in memberships)])
            requests[host] = ServerRequest(memberships, list(only))
    return requests


def _plan_unpacking(change: Change) -> Requests:
    directors = change.directors
    return {host: None for host in _plan_turns(change) if directors[host].lacks_version}


def _may_have_missed_commands(cluster: Cluster) -> bool:
    """Whether the agents differ in their drains or weights. Those that --limit leaves out count only for a new one."""
    known = {one.overrides for one in cluster.directors.values() if one.wants_agent or one.overrides is not None}
    has_left_out = any(not director.is_selected for director in cluster.directors.values())
    return len(known) > 1 or (None in known and has_left_out)


def _plan_sharing(change: Change) -> Requests:
    """Before the turns, so that an agent starts with the drains and weights of its cluster."""
    requests = {}
    for cluster in admission.list_admitted(change)[0].values():
        if change.changes_directors and _may_have_missed_commands(cluster):
            sources = [host for host, one in cluster.directors.items() if one.inspected or not one.is_selected]
            for host, director in cluster.directors.items():
                if director.wants_agent:
                    requests[host] = AskRequest({source: () for source in sources if source != host})
    return requests


def _join(plans: Sequence[Mapping[str, Step]]) -> dict[str, Step]:
    """The steps of all clusters. Joint changes come last, as their holds end only after the last turn."""
    ordered = sorted(plans, key=lambda plan: any(step.hold for step in plan.values()))
    steps = [(host, step) for plan in ordered for host, step in plan.items()]
    return {
        host: replace(step, hold=step.hold and replace(step.hold, seconds=HOLD_PER_TURN * (len(steps) - number - 1)))
        for number, (host, step) in enumerate(steps)
    }


def _plan_turns(change: Change) -> Requests:
    if not change.changes_directors:
        return {}
    clusters = admission.list_admitted(change)[0].values()
    steps = _join([progress.plan_turns(cluster) for cluster in clusters])
    requests = {}
    for cluster in clusters:
        if cluster.list_rejections():
            continue
        is_joint = any(steps[host].hold for host in cluster.directors if host in steps)
        for host in cluster.directors.keys() & steps.keys():
            requests[host] = _request_turn(change, cluster, host, steps[host], is_joint=is_joint)
    return {host: requests[host] for host in steps if host in requests}


def _request_turn(change: Change, cluster: Cluster, host: str, step: Step, *, is_joint: bool) -> CommitRequest:
    director = cluster.directors[host]
    witnesses = drop_accepted(director.witnesses, cluster.accepted, is_protected=cluster.is_protected)
    if step.hold or change.is_check_mode:
        witnesses = {}
    if step.restore:
        return CommitRequest(step.restore.id, step.hold, witnesses=witnesses)
    unpacked = director.outcomes.get(Stage.UNPACK)
    return CommitRequest(
        director.revision,
        step.hold,
        real_servers=real_servers.select_stored(change, cluster),
        has_version=bool(unpacked and not unpacked.error),
        lacks_key=director.lacks_key,
        leaves=director.leaves,
        only_reloads=director.only_reloads and not director.lacks_key,
        witnesses=witnesses,
        hands_over=change.kind is Kind.UPGRADE and not is_joint and not director.leaves and director.is_holder,
    )


def _plan_reverts(change: Change) -> Requests:
    steps = _join([progress.plan_reverts(cluster) for cluster in change.clusters.values()])
    for cluster in change.clusters.values():
        reverts = [director.outcomes.get(Stage.REVERT, Outcome()) for director in cluster.directors.values()]
        if any(outcome.error or outcome.rejection for outcome in reverts):
            steps = {host: step for host, step in steps.items() if host not in cluster.directors}
    return {
        host: CommitRequest(step.restore.id, step.hold, step.discard) for host, step in steps.items() if step.restore
    }


def list_changed(change: Change) -> list[str]:
    """Return the directors whose change is judged by its effect on clients."""
    if change.is_check_mode:
        return []
    return [host for cluster in change.clusters.values() for host in progress.list_changed(cluster)]


def list_kept_reports(change: Change) -> list[str]:
    """Return the real servers that have not changed since the preflight, and so are not examined again."""
    if change.kind is not Kind.SITE:
        return []
    hosts = []
    for host, server in change.servers.items():
        prepared = server.outcomes.get(Stage.PREPARE)
        is_unchanged = prepared is not None and not prepared.is_changed and Stage.REMOVE not in server.outcomes
        if is_unchanged and server.is_examined and host not in change.directors and host not in change.probe_hosts:
            hosts.append(host)
    return hosts


def _examine_all(change: Change) -> Requests:
    kept = set(list_kept_reports(change))
    return {host: None for host in _list_played(change) if host not in kept}


def _is_judged(change: Change) -> bool:
    return bool(list_changed(change))


def _plan_user_questions(change: Change) -> Requests:
    hosts: dict[str, list[Membership]] = {}
    for host, plan in removal.plan_removals(change).items():
        for name, obstacle in plan.obstacles.items():
            if change.servers[host].leaves and obstacle.is_unknown:
                hosts.update(_list_askable(change.clusters[name]))
    return _ask(change, hosts)


def _plan_removal(change: Change) -> Requests:
    removals = removal.plan_removals(change)
    return {host: ServerRequest(plan.memberships, plan.only) for host, plan in removals.items() if plan.has_work}


def has_changed(change: Change) -> bool:
    """Return whether hosts may differ from what the preflight has seen, or from the cluster configuration."""
    admitted = admission.list_admitted(change)[0].values()
    if any(director.needs_change for cluster in admitted for director in cluster.directors.values()):
        return True
    outcomes = change.list_outcomes()
    return any(outcome.is_changed or stage in (Stage.END_PENDING, Stage.TURN) for _host, stage, outcome in outcomes)


def list_judged_directors(change: Change) -> list[str]:
    """Return the directors of the clusters that get a verdict, also the dead ones."""
    failed = report.list_failed_clusters(change)
    hosts = []
    for name, cluster in change.clusters.items():
        if name not in failed and cluster.is_selected:
            hosts += [host for host, one in cluster.directors.items() if one.is_selected and not one.leaves]
    return hosts


def _has_verdict(change: Change) -> bool:
    is_tagged = change.changes_directors or change.changes_servers
    return is_tagged and not change.is_check_mode and bool(list_judged_directors(change))


def _has_outdated_reports(change: Change) -> bool:
    if not _has_verdict(change) or not has_changed(change):
        return False
    has_removed = any(Stage.REMOVE in server.outcomes for server in change.servers.values())
    return has_removed or not _is_judged(change)


def _plan_for_first(change: Change) -> Requests:
    """One host is enough for a stage that runs on the controller."""
    return dict.fromkeys(_list_played(change)[:1] or change.live_hosts[:1])


def _plan_report(change: Change) -> Requests:
    """Ansible marks the host of this stage as failed, so it is the one that has caused a failure."""
    culprits = [host for host in report.list_culprits(change) if host in _list_played(change)]
    return dict.fromkeys(culprits[:1]) or _plan_for_first(change)


def _plan_verdict(change: Change) -> Requests:
    return _plan_report(change) if _has_verdict(change) else {}


class Row(NamedTuple):
    """A stage of playbooks/plays/change.yml, and its planner. is_last: it ends its play."""

    stage: Stage
    plan: Callable[[Change], Requests]
    is_last: bool = False


def _examine(stage: Stage, is_needed: Callable[[Change], bool]) -> list[Row]:
    """A stage that renews the hosts' reports. A rollback first reads from the directors what to expect."""

    def plan_description(change: Change) -> Requests:
        return _plan_for_first(change) if change.kind is Kind.ROLLBACK and is_needed(change) else {}

    def plan_examination(change: Change) -> Requests:
        return _examine_all(change) if is_needed(change) else {}

    return [Row(Stage.DESCRIBE, plan_description), Row(stage, plan_examination)]


# A stage that settles directors stands twice: held directors and the others are settled one after the other.
PLAYS: Mapping[Play, Sequence[Row]] = {
    Play.PREPARE: (
        *[Row(Stage.END_PENDING, _plan_pending)] * 2,
        Row(Stage.RENEW, _plan_renewal),
        Row(Stage.ASK_DIRECTORS, _plan_director_questions),
        Row(Stage.ASK_SERVERS, _plan_server_questions),
        Row(Stage.PREPARE, _plan_preparation),
        Row(Stage.UNPACK, _plan_unpacking),
        Row(Stage.SHARE, _plan_sharing),
    ),
    Play.ORDER: (Row(Stage.SHOW_ORDER, _plan_for_first, is_last=True),),
    Play.TURNS: (Row(Stage.TURN, _plan_turns, is_last=True),),
    Play.SETTLE: [Row(Stage.SETTLE, _settle(progress.list_unsettled))] * 2,
    Play.JUDGE: (
        *_examine(Stage.JUDGE, _is_judged),
        Row(Stage.REREAD, _settle(progress.list_regressed), is_last=True),
    ),
    Play.REVERTS: (Row(Stage.REVERT, _plan_reverts, is_last=True),),
    Play.FINISH: (
        *[Row(Stage.SETTLE_REVERTS, _settle(progress.list_unsettled_after_reverts))] * 2,
        Row(Stage.ASK_USERS, _plan_user_questions),
        Row(Stage.REMOVE, _plan_removal),
        *_examine(Stage.EXAMINE, _has_outdated_reports),
    ),
    Play.REPORT: (
        Row(Stage.VERDICT, _plan_verdict, is_last=True),
        Row(Stage.REPORT, _plan_report, is_last=True),
    ),
}


@dataclass(frozen=True)
class Plan:
    """The next stage of a play. Without a row, the play has no more work.

    position: where the search for the stage after it starts.
    """

    row: Row | None = None
    requests: Requests = field(default_factory=dict)
    position: int = 0


def plan_next(change: Change, play: Play, position: int = 0, hosts: Collection[str] | None = None) -> Plan:
    """Return the first stage from this position that has work. Each stage runs once, so every play ends.

    hosts: those that are still in the play. A stage without any of them is passed over: nobody would plan the next.
    """
    for number, row in enumerate(PLAYS[play][position:], position + 1):
        requests = row.plan(change)
        if any(hosts is None or host in hosts for host in requests):
            return Plan(row, requests, number)
    return Plan()


def list_hosts(change: Change, play: Play) -> list[str]:
    """Return the hosts of a play, in order: all that one of its stages may need."""
    plan = plan_next(change, play)
    if plan.row is None or plan.row.is_last:
        return list(plan.requests)
    played = _list_played(change)
    directors = change.directors
    if play is Play.PREPARE:
        return [host for host in played if host in directors or _may_need_settings(change, host) or host == played[0]]
    if play is Play.SETTLE:
        return [host for host in played if host in directors]
    if play is Play.JUDGE:
        return list(_examine_all(change))
    return played


def _may_need_settings(change: Change, host: str) -> bool:
    return host in change.servers and Stage.PREPARE not in change.servers[host].outcomes
