# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns the planner's decisions into the plain values that the playbooks use; pure."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import asdict
from typing import TYPE_CHECKING, Any

from ansible_collections.lvs.cluster.plugins.plugin_utils import scope
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import (
    admission,
    commits,
    examination,
    forecast,
    renewal,
    report,
    stages,
    summary,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Kind, Stage
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.results import Run
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.stage_requests import CommitRequest, Request
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import inventory

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Change

HostVariables = Mapping[str, Mapping[str, Any]]
Groups = Mapping[str, Sequence[str]]
NOBODY = ["ungrouped", "!ungrouped"]
"""A pattern without hosts. Ansible refuses an empty list."""
LOCK, EXAMINE, PROGRAMS, INSPECT = "lock", "examine", "programs", "inspect"
"""The plays before those that have stages."""


def _read_run(hostvars: HostVariables, groups: Groups) -> Run:
    return Run(scope.read_inventory(hostvars, groups), getattr(hostvars, "raw_get", None))


def list_hosts(hostvars: HostVariables | None, groups: Groups, play: str) -> list[str]:
    """Return the pattern for the hosts of a play. --syntax-check and --list-hosts have no hostvars."""
    if hostvars is None:
        usual = [name for name in (inventory.DIRECTORS, inventory.REAL_SERVERS) if name in groups]
        return (usual if play == EXAMINE else []) or NOBODY
    run = _read_run(hostvars, groups)
    if play == LOCK:
        return run.list_examined_directors() or NOBODY
    if play == EXAMINE:
        return run.list_examined_hosts() or NOBODY
    if play == PROGRAMS:
        return run.list_examined_hosts() if run.lacks_programs else NOBODY
    if play == INSPECT:
        return run.list_inspected_hosts() or NOBODY
    return stages.list_hosts(run.read_change(), stages.Play(play)) or NOBODY


def dump_plan(
    hostvars: HostVariables, groups: Groups, play: str, position: int = 0, hosts: Sequence[str] | None = None
) -> dict[str, Any]:
    """Return the next `stage` of a play and its `requests` by host. There are none if the play has no more work.

    position: that of the play's previous plan. hosts: those still in the play; a stage without any is passed over.
    """
    run = _read_run(hostvars, groups)
    change = run.read_change()
    plan = stages.plan_next(change, stages.Play(play), int(position), hosts)
    values: dict[str, Any] = {"play": play, "position": plan.position, "requests": {}, "serial": "1"}
    if plan.row is not None:
        values.update(
            stage=plan.row.stage.value,
            requests={host: _dump_request(change, request) for host, request in plan.requests.items()},
            **_dump_details(change, plan.row.stage),
        )
        if plan.row.stage is Stage.RENEW:
            values.update(wanted=run.describe_wanted(renewal.list_clusters(change)), examined=change.live_hosts)
        elif plan.row.stage is Stage.TURN and change.kind is Kind.ROLLBACK:
            values.update(wanted=run.describe_wanted(admission.decide(change).admitted))
    return dict(inventory.plain(values))


def _dump_request(change: Change, request: Request) -> dict[str, object]:
    """Return a request as the variable lvs_change_request. Its key `change` is that option of director_commit."""
    if request is None:
        return {}
    options = asdict(request)
    if not isinstance(request, CommitRequest):
        return options
    if change.kind is Kind.ROLLBACK:
        method = "restore"
    elif request.only_reloads and not request.leaves and not request.hands_over:
        method = "reload"
    else:
        method = "set_up"
    del options["only_reloads"], options["leaves"], options["hands_over"]
    return {"method": method, "leaves": request.leaves, "hands_over": request.hands_over, "change": options}


def _dump_ending(change: Change) -> dict[str, object]:
    notes = [*report.list_behaviour(change), *summary.summarize(change), *report.list_review(change)]
    return {
        "failure": "\n".join(filter(None, [report.format_failure(change), summary.describe_drift(change)])),
        "notes": notes + report.list_notes(change),
    }


def _dump_details(change: Change, stage: Stage) -> dict[str, object]:
    """Return the keys of lvs_plan that only this stage has: its texts, and whose reports it judges."""
    if stage is Stage.FORECAST:
        return {"forecast": report.list_forecast(change)}
    if stage is Stage.SHOW_ORDER:
        has_removal = any(server.leaves for server in change.servers.values())
        is_idle = not (commits.has_turns(change) or has_removal or report.list_failed_clusters(change))
        text = report.format_order(change) + (f"\n{forecast.NOTHING}" if is_idle else "")
        return {"text": text, "warnings": report.list_warnings(change)}
    if stage is Stage.TURN:
        return {"serial": "100%" if report.may_change_together(change) else "1"}
    if stage is Stage.JUDGE:
        return {
            "changed": examination.list_changed(change),
            "kept": examination.list_kept_reports(change),
            "untouched": {name: parts.dump() for name, parts in examination.find_untouched(change).items()},
        }
    if stage is Stage.REPORT:
        return {**_dump_ending(change), "hosts": []}
    if stage is Stage.VERDICT:
        servers = [host for host, server in change.servers.items() if server.is_examined]
        others = [host for host in (*servers, *change.probe_hosts) if host not in change.directors]
        return {
            **_dump_ending(change),
            "advice": report.list_advice(change),
            "hosts": list(dict.fromkeys([*examination.list_judged_directors(change), *others])),
            "has_changed": examination.has_changed(change),
            "reports": "lvs_health_probed" if examination.has_changed(change) else "lvs_health_first",
            "kept": examination.list_kept_reports(change),
        }
    return {}
