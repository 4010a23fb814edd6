# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stages of a change, their order and their hosts; pure. Begin to read this directory here.

site, upgrade and rollback run playbooks/plays/change.yml, which lists the same stages as PLAYS and holds no decisions.
A play asks `plan_next` for its first stage that has work, runs it, and asks again. Each time:

1. results.py reads what the tasks have registered into one `Change`. records.py defines it, and the words used here.
2. The planner of a stage derives a request for each host from that (stage_requests.py). No request means no work.
3. playbook_values.py returns the requests to the play, with the texts of forecast.py, report.py and summary.py.

The planners share three decisions: which clusters may change (admission.py), in which order their directors do
(progress.py, transaction.py), and what real servers must have meanwhile (real_servers.py, removal.py).
Within the turn of one director, the action director_commit uses turn.py, guard.py and diffs.py.
"""

from __future__ import annotations

import enum
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Callable, NamedTuple

from ansible_collections.lvs.cluster.plugins.plugin_utils.change import (
    commits,
    examination,
    preparation,
    queries,
    removal,
    report,
    waiting,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Kind, Stage

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Change
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.stage_requests import Requests


class Play(enum.Enum):
    """The plays that have stages."""

    PREPARE = "prepare"
    ADD = "add"
    SUPPLY = "supply"
    ORDER = "order"
    TURNS = "turns"
    SETTLE = "settle"
    JUDGE = "judge"
    REVERTS = "reverts"
    FINISH = "finish"
    REMOVE = "remove"
    REFRESH = "refresh"
    REPORT = "report"


class Row(NamedTuple):
    """A stage of playbooks/plays/change.yml, and its planner. is_last: it ends its play."""

    stage: Stage
    plan: Callable[[Change], Requests]
    is_last: bool = False


def _choose_any_host(change: Change) -> Requests:
    """Plan a stage that runs on the controller, for which one host is enough."""
    hosts = change.reached_hosts or change.live_hosts
    return dict.fromkeys(hosts[:1])


def _plan_forecast(change: Change) -> Requests:
    """Show the forecast before the first change. Without a turn, the order of the directors says that there is none."""
    return _choose_any_host(change) if commits.has_turns(change) else {}


def _plan_report(change: Change) -> Requests:
    """Choose the host that shows the result. Ansible marks it as failed, so prefer one that has caused a failure."""
    reached = change.reached_hosts
    for host in report.list_culprits(change):
        if host in reached:
            return {host: None}
    return _choose_any_host(change)


def _plan_verdict(change: Change) -> Requests:
    return _plan_report(change) if examination.has_verdict(change) else {}


def _describe_before(plan_examination: Callable[[Change], Requests]) -> Callable[[Change], Requests]:
    """Return the planner of DESCRIBE. A rollback has no configuration, so it asks the directors what to expect."""

    def plan_description(change: Change) -> Requests:
        if change.kind is Kind.ROLLBACK and plan_examination(change):
            return _choose_any_host(change)
        return {}

    return plan_description


# A stage that settles directors stands twice: held directors and the others are settled one after the other.
PLAYS: Mapping[Play, Sequence[Row]] = {
    Play.PREPARE: (
        Row(Stage.END_PENDING, commits.plan_end_of_interrupted_change),
        Row(Stage.END_PENDING, commits.plan_end_of_interrupted_change),
        Row(Stage.RENEW, queries.plan_new_baseline),
        Row(Stage.ASK_DIRECTORS, queries.plan_query_of_skipped_directors),
        Row(Stage.ASK_SERVERS, queries.plan_query_of_skipped_servers),
        Row(Stage.FORECAST, _plan_forecast, is_last=True),
    ),
    Play.ADD: (Row(Stage.PREPARE, preparation.plan_new_settings, is_last=True),),
    Play.SUPPLY: (
        Row(Stage.UNPACK, preparation.plan_unpacking),
        Row(Stage.SHARE, preparation.plan_sharing),
    ),
    Play.ORDER: (Row(Stage.SHOW_ORDER, _choose_any_host, is_last=True),),
    Play.TURNS: (Row(Stage.TURN, commits.plan_turns, is_last=True),),
    Play.SETTLE: (
        Row(Stage.SETTLE, commits.plan_settling),
        Row(Stage.SETTLE, commits.plan_settling),
    ),
    Play.JUDGE: (
        Row(Stage.DESCRIBE, _describe_before(examination.plan_comparison)),
        Row(Stage.JUDGE, examination.plan_comparison),
        Row(Stage.REREAD, commits.plan_rereading, is_last=True),
    ),
    Play.REVERTS: (Row(Stage.REVERT, commits.plan_reverts, is_last=True),),
    Play.FINISH: (
        Row(Stage.SETTLE_REVERTS, commits.plan_settling_after_reverts),
        Row(Stage.SETTLE_REVERTS, commits.plan_settling_after_reverts),
        Row(Stage.ASK_USERS, queries.plan_query_before_removal),
        Row(Stage.WAIT, waiting.plan_wait),
    ),
    Play.REMOVE: (Row(Stage.REMOVE, removal.plan_requests, is_last=True),),
    Play.REFRESH: (
        Row(Stage.DESCRIBE, _describe_before(examination.plan_last_examination)),
        Row(Stage.EXAMINE, examination.plan_last_examination),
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
    if play is Play.JUDGE:
        return list(examination.plan_comparison(change))
    if play is Play.REFRESH:
        return list(examination.plan_last_examination(change))
    reached, directors = change.reached_hosts, change.directors
    return [host for host in reached if host in directors] or reached[:1]  # some host must ask those outside the play
