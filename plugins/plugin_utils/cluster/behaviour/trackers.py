# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Says what the checks, scripts and other trackers of a VIP do to it; pure.

The times come from the agent's own plans.
"""

from __future__ import annotations

import posixpath
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective, track_check
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules.weights import OWNER
from ansible_collections.lvs.cluster.plugins.module_utils.health.client_checks import describe_client_port
from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import bridge
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.behaviour.words import (
    awaits_response,
    format_seconds,
    join_names,
    name_check,
    name_page,
)

if TYPE_CHECKING:
    from lvs_agent.plan.track_checks import TrackCheck
    from lvs_agent.vrrp.track import Tracked


class Tracker(NamedTuple):
    """A tracked object. faults: how soon it notices each. requests: what it sends. gaps: what it misses."""

    line: Tracked
    label: str
    faults: tuple[str, ...]
    requests: tuple[str, ...] = ()
    primary_timeout: float | None = None
    """Only with one_primary."""
    gaps: tuple[str, ...] = ()


def list_trackers(document: model.Document) -> list[Tracker]:
    """Return what counts for the instances of a file that has only VIPs which move together."""
    lines = [line for one in document.vrrp_instances for line in bridge.tracking.list_tracked_objects(document, one)]
    for group in document.vrrp_sync_groups:
        lines = list(bridge.in_group(lines, weights=bool(group.sync_group_tracking_weight)))
        lines += bridge.tracking.list_tracked_objects(document, group)
    if any(effective.priority(instance) == OWNER for instance in document.vrrp_instances):
        lines = [replace(line, yields=False) for line in lines]
    checks = {block.name: block for block in track_check.list_tracked_checks(document)}
    plans = bridge.track_checks.plan(document)
    scripts = {block.name: block for block in document.vrrp_scripts}
    processes = {block.name: block.process[0] for block in document.vrrp_track_processes if block.process}
    trackers = []
    for line in dict.fromkeys(lines):
        if line.kind == "check" and line.name in checks:
            trackers.append(_describe_check(line, checks[line.name], plans[line.name]))
        elif line.kind == "script" and line.name in scripts:
            trackers.append(_describe_script(line, scripts[line.name]))
        elif line.kind not in ("check", "script"):  # a name without a block is not tracked
            name = processes.get(line.name, line.name) if line.kind == "process" else line.name
            trackers.append(Tracker(line, f"the {line.kind} {name}", ("A failure counts at once.",)))
    return trackers


def _describe_script(line: Tracked, block: model.VrrpScript) -> Tracker:
    interval, fall, patience = block.interval or 1.0, block.fall or 1, block.yield_after or 0.0
    failing, hanging = (
        max(fall * interval, patience),
        max(fall * max(interval, effective.script_timeout(block)), patience),
    )
    words = "yield_after" if patience >= failing else "interval, fall"
    hang = f", and a hang after {format_seconds(hanging)}" if hanging > failing else ""
    fault = f"A failure counts after {format_seconds(failing)}{hang}; a shorter one changes nothing [{words}]."
    program = f" ({posixpath.basename(block.script.argv[0])})" if block.script and block.script.argv else ""
    label = f"the script {block.name}{program} every {format_seconds(interval)}"
    primary_timeout = effective.primary_timeout(block) if block.one_primary else None
    return Tracker(line, label, (fault,), (), primary_timeout)


def _describe_check(line: Tracked, block: model.VrrpTrackCheck, plan: TrackCheck) -> Tracker:
    checks = [check for check in block.checks if isinstance(check, model.Check)]
    labels = [f"the unit {block.unit}"] if block.unit else []
    labels += [f"the quorum of {' '.join(block.quorum_of)}"] if block.quorum_of else []
    labels += map(name_check, checks)
    faults, requests = list(_list_faults(block, plan, checks)), []
    conditions = [one for one in plan.conditions if isinstance(one, bridge.track_checks.NetworkCondition)]
    pages = [one for one in conditions if isinstance(one, bridge.track_checks.PageCondition)]
    for check, condition in zip(checks, conditions):
        pause = max(plan.find_pause(condition), plan.find_interval(condition))
        requests.append(f"{name_check(check)} every {format_seconds(pause)}")
    client_port = describe_client_port(block)
    if pages and client_port:
        page, pause, fall = (
            name_page(client_port["check"]["name"]),
            plan.find_interval(pages[0]),
            plan.find_fall(pages[0]),
        )
        errors, hang = (fall + 1) * pause, fall * (pause + client_port["check"]["timeout"])
        labels.append(page)
        requests.append(f"{page} every {format_seconds(pause)}")
        faults.append(
            f"Errors of {page} count after {format_seconds(errors)}, a hang after {format_seconds(hang)} [probe]."
        )
    gaps = () if pages else _list_gaps(block, checks)
    return Tracker(line, join_names(labels), tuple(faults), tuple(requests), plan.primary_timeout, gaps)


def _list_gaps(block: model.VrrpTrackCheck, checks: Sequence[model.Check]) -> tuple[str, ...]:
    if (block.unit or checks) and not any(map(awaits_response, checks)):
        return ("This check misses an application that gives errors or hangs [path, type].",)
    if block.yield_on_failure and any(isinstance(check, model.HttpGet) for check in checks):
        return ("Errors or slowness of other pages never move the VIP [probe].",)
    return ()


def _list_faults(block: model.VrrpTrackCheck, plan: TrackCheck, checks: Sequence[model.Check]) -> Iterator[str]:
    exit_time = format_seconds(plan.fall * plan.interval)
    if block.quorum_of and not block.unit and not checks:
        yield f"A failure counts after {exit_time} [interval, fall]."
        return
    yield f"An exit of the application counts within {exit_time}, so a restart can move the VIP [interval, fall]."
    asking = [check for check in checks if awaits_response(check) and not isinstance(check, model.UpstreamCheck)]
    if not asking:
        return
    patience = plan.patience.failure
    pause = max(plan.interval, min(check.delay_loop or 0.0 for check in asking))
    timeout = min(getattr(check, "connect_timeout", None) or track_check.timeout(block) for check in asking)
    errors, hang = (format_seconds(max(plan.fall * each, patience)) for each in (pause, timeout))
    if block.one_primary:
        yield f"A reply that it is not the primary counts within {errors} [interval, fall]."
    else:
        words = "yield_after, timeout" if patience else "fall, timeout"
        yield f"Errors count after {errors}, and a hang after about {hang}; shorter ones change nothing [{words}]."


def describe(trackers: Sequence[Tracker], *, preempts: bool, word_of_kind: str) -> Iterator[str]:
    """Yield the sentences about all trackers. Those that act alike share theirs."""
    labels: dict[tuple[str, ...], list[str]] = {}
    for tracker in trackers:
        effects = _list_effects(tracker, preempts=preempts, word_of_kind=word_of_kind)
        labels.setdefault((*tracker.faults, *effects, *tracker.gaps), []).append(tracker.label)
    for sentences, names in labels.items():
        yield f"Each host checks {join_names(names)}."
        yield from (f"  {sentence}" for sentence in sentences)


def _list_effects(tracker: Tracker, *, preempts: bool, word_of_kind: str) -> Iterator[str]:
    line = tracker.line
    if line.reverse:
        yield "The result is reversed: a success counts as a failure, and a failure as a success [reverse]."
    if line.yields:
        yield "The VIP then moves to a host that passes."
        yield f"If all hosts fail, the VIP stays, unless only a backup still runs its application [{word_of_kind}]."
        if line.kind == "check":
            yield _describe_hold(preempts=preempts)
    elif line.weight:
        amount = f"{abs(line.weight)} times its number" if line.kind == "file" else abs(line.weight)
        move = "The host with the highest priority has the VIP" if preempts else "That moves nothing [nopreempt]"
        yield f"This only changes the host's priority by {amount} [weight]. {move}, also if all hosts fail."
    else:
        words = f"{word_of_kind}, but not for a database" if line.kind in ("check", "script") else "weight"
        yield f"The host then gives the VIP up. If all hosts fail, none has the VIP [{words}]."
    if tracker.primary_timeout is not None:
        wait = format_seconds(tracker.primary_timeout)
        yield f"A silent primary keeps the VIP for {wait}, unless a successor passes [primary_timeout]."
        yield "Only a database that is known to have the primary's data may follow it [one_primary, same_data]."


def _describe_hold(*, preempts: bool) -> str:
    if preempts:
        return "If the fault follows the VIP, as overload does, the VIP goes back and forth [nopreempt]."
    onset, limit = map(format_seconds, (bridge.hold.ONSET_TIME, bridge.hold.MAX_HOLD))
    return (
        f"If the new master begins to fail within {onset}, as under overload, the VIP stays there for up to {limit},"
        " unless its application exits, hangs or gives only errors."
    )
