# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Says what the checks, scripts and other trackers of a VIP do to it; pure.

Each sentence ends with the keywords that change it, in brackets. The times come from the agent's own plans, which
`bridge` imports. A tracker that yields gives the VIP only to a host that passes, and does not put its host into FAULT.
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
    describe_page_request,
    describe_request,
    format_seconds,
    join_names,
)

if TYPE_CHECKING:
    from lvs_agent.plan.track_checks import TrackCheck
    from lvs_agent.vrrp.track import Tracked


class Tracker(NamedTuple):
    """A tracked check, script, process, interface or file, with the phrases about it."""

    tracked: Tracked
    """Its kind, name and weight, as the agent has them."""
    label: str
    faults: tuple[str, ...]
    """Sentences on how soon it notices each fault."""
    requests: tuple[str, ...] = ()
    """What it sends, and how often."""
    primary_timeout: float | None = None
    """Only with one_primary."""
    gaps: tuple[str, ...] = ()
    """Sentences on the faults that it misses."""


def list_trackers(document: model.Document) -> list[Tracker]:
    """Return the trackers of a file whose instances all move together."""
    checks = {block.name: block for block in track_check.list_tracked_checks(document)}
    plans = bridge.track_checks.plan(document)
    scripts = {block.name: block for block in document.vrrp_scripts}
    programs = {block.name: block.process[0] for block in document.vrrp_track_processes if block.process}
    trackers = []
    for tracked in _list_tracked_objects(document):
        if tracked.kind == "check" and tracked.name in checks:
            trackers.append(_describe_check(tracked, checks[tracked.name], plans[tracked.name]))
        elif tracked.kind == "script" and tracked.name in scripts:
            trackers.append(_describe_script(tracked, scripts[tracked.name]))
        elif tracked.kind not in ("check", "script"):  # a check or script without a block is not tracked
            name = programs.get(tracked.name, tracked.name) if tracked.kind == "process" else tracked.name
            trackers.append(Tracker(tracked, f"the {tracked.kind} {name}", ("A failure counts at once.",)))
    return trackers


def _list_tracked_objects(document: model.Document) -> list[Tracked]:
    """Return what the instances and their sync group track, without duplicates."""
    objects: list[Tracked] = []
    for instance in document.vrrp_instances:
        objects += bridge.tracking.list_tracked_objects(document, instance)
    for group in document.vrrp_sync_groups:  # it decides whether the weights of its instances count
        objects = list(bridge.in_group(objects, weights=bool(group.sync_group_tracking_weight)))
        objects += bridge.tracking.list_tracked_objects(document, group)
    if any(effective.priority(instance) == OWNER for instance in document.vrrp_instances):
        objects = [replace(tracked, yields=False) for tracked in objects]  # the owner of an address cannot yield it
    return list(dict.fromkeys(objects))


def _describe_script(tracked: Tracked, block: model.VrrpScript) -> Tracker:
    """Return the tracker of a vrrp_script, with the times after which a failure and a hang count."""
    interval, fall, yield_after = block.interval or 1.0, block.fall or 1, block.yield_after or 0.0
    failure_time = max(fall * interval, yield_after)
    hang_time = max(fall * effective.script_timeout(block), failure_time)
    keywords = "yield_after" if yield_after >= failure_time else "interval, fall"
    hang = f", and a hang after {format_seconds(hang_time)}" if hang_time > failure_time else ""
    fault = f"A failure counts after {format_seconds(failure_time)}{hang}; a shorter one changes nothing [{keywords}]."
    program = f" ({posixpath.basename(block.script.argv[0])})" if block.script and block.script.argv else ""
    label = f"the script {block.name}{program} every {format_seconds(interval)}"
    primary_timeout = effective.primary_timeout(block) if block.one_primary else None
    return Tracker(tracked, label, (fault,), primary_timeout=primary_timeout)


def _describe_check(tracked: Tracked, block: model.VrrpTrackCheck, plan: TrackCheck) -> Tracker:
    """Return the tracker of a vrrp_track_check. Its plan has a condition for each check, and one for `probe`."""
    checks = [check for check in block.checks if isinstance(check, model.Check)]
    labels = [f"the unit {block.unit}"] if block.unit else []
    labels += [f"the quorum of {' '.join(block.quorum_of)}"] if block.quorum_of else []
    labels += map(describe_request, checks)
    faults = list(_list_faults(block, plan, checks))
    conditions = [item for item in plan.conditions if isinstance(item, bridge.track_checks.NetworkCondition)]
    requests = []
    for check, condition in zip(checks, conditions):
        interval = max(plan.find_pause(condition), plan.find_interval(condition))
        requests.append(f"{describe_request(check)} every {format_seconds(interval)}")
    probes = [condition for condition in conditions if isinstance(condition, bridge.track_checks.PageCondition)]
    client_port = describe_client_port(block)
    if probes and client_port:
        request = describe_page_request(client_port["check"]["name"])
        interval, fall = plan.find_interval(probes[0]), plan.find_fall(probes[0])
        error_time = format_seconds((fall + 1) * interval)
        hang_time = format_seconds(fall * (interval + client_port["check"]["timeout"]))
        labels.append(request)
        requests.append(f"{request} every {format_seconds(interval)}")
        faults.append(f"Errors of {request} count after {error_time}, a hang after {hang_time} [probe].")
    gaps = () if probes else _list_gaps(block, checks)
    return Tracker(tracked, join_names(labels), tuple(faults), tuple(requests), plan.primary_timeout, gaps)


def _list_gaps(block: model.VrrpTrackCheck, checks: Sequence[model.Check]) -> tuple[str, ...]:
    """Return a sentence on the faults that a vrrp_track_check without `probe` misses, if there are any."""
    if (block.unit or checks) and not any(map(awaits_response, checks)):
        return ("This check misses an application that gives errors or hangs [path, type].",)
    if block.yield_on_failure and any(isinstance(check, model.HttpGet) for check in checks):
        return ("Errors or slowness of other pages never move the VIP [probe].",)
    return ()


def _list_faults(block: model.VrrpTrackCheck, plan: TrackCheck, checks: Sequence[model.Check]) -> Iterator[str]:
    """Yield how soon a vrrp_track_check counts an application that exits, gives errors, or hangs."""
    exit_time = format_seconds(plan.fall * plan.interval)
    if block.quorum_of and not block.unit and not checks:
        yield f"A failure counts after {exit_time} [interval, fall]."
        return
    yield f"An exit of the application counts within {exit_time}, so a restart can move the VIP [interval, fall]."
    hang_checks = [check for check in checks if awaits_response(check) and not isinstance(check, model.UpstreamCheck)]
    if not hang_checks:
        return
    yield_after = plan.patience.failure
    interval = max(plan.interval, min(check.delay_loop or 0.0 for check in hang_checks))
    timeout = min(getattr(check, "connect_timeout", None) or track_check.timeout(block) for check in hang_checks)
    error_time = format_seconds(max(plan.fall * interval, yield_after))
    hang_time = format_seconds(max(plan.fall * timeout, yield_after))
    if block.one_primary:
        yield f"A reply that it is not the primary counts within {error_time} [interval, fall]."
    else:
        keywords = "yield_after, timeout" if yield_after else "fall, timeout"
        times = f"Errors count after {error_time}, and a hang after about {hang_time}"
        yield f"{times}; shorter ones change nothing [{keywords}]."


def describe_trackers(trackers: Sequence[Tracker], *, preempts: bool, fail_open_keyword: str) -> Iterator[str]:
    """Yield the sentences about all trackers. Trackers that act alike share theirs.

    fail_open_keyword: the name that the user's form of configuration has for yield_on_failure.
    """
    labels_by_sentences: dict[tuple[str, ...], list[str]] = {}
    for tracker in trackers:
        effects = _list_effects(tracker, preempts=preempts, fail_open_keyword=fail_open_keyword)
        labels_by_sentences.setdefault((*tracker.faults, *effects, *tracker.gaps), []).append(tracker.label)
    for sentences, labels in labels_by_sentences.items():
        yield f"Each host checks {join_names(labels)}."
        yield from (f"  {sentence}" for sentence in sentences)


def _list_effects(tracker: Tracker, *, preempts: bool, fail_open_keyword: str) -> Iterator[str]:
    """Yield what a tracker's failure does to the VIP: the host yields it, loses priority, or gives it up."""
    tracked = tracker.tracked
    if tracked.reverse:
        yield "The result is reversed: a success counts as a failure, and a failure as a success [reverse]."
    if tracked.yields:
        yield "The VIP then moves to a host that passes."
        exception = "unless only a backup still runs its application"
        yield f"If all hosts fail, the VIP stays, {exception} [{fail_open_keyword}]."
        if tracked.kind == "check":
            yield _describe_hold(preempts=preempts)
    elif tracked.weight:
        amount = f"{abs(tracked.weight)} times its number" if tracked.kind == "file" else abs(tracked.weight)
        move = "The host with the highest priority has the VIP" if preempts else "That moves nothing [nopreempt]"
        yield f"This only changes the host's priority by {amount} [weight]. {move}, also if all hosts fail."
    else:
        keywords = f"{fail_open_keyword}, but not for a database" if tracked.kind in ("check", "script") else "weight"
        yield f"The host then gives the VIP up. If all hosts fail, none has the VIP [{keywords}]."
    if tracker.primary_timeout is not None:
        wait = format_seconds(tracker.primary_timeout)
        yield f"A silent primary keeps the VIP for {wait}, unless a successor passes [primary_timeout]."
        yield "Only a database that is known to have the primary's data may follow it [one_primary, same_data]."


def _describe_hold(*, preempts: bool) -> str:
    """Return what happens if the new master fails too, because the fault has followed the VIP."""
    if preempts:
        return "If the fault follows the VIP, as overload does, the VIP goes back and forth [nopreempt]."
    onset, limit = map(format_seconds, (bridge.hold.ONSET_TIME, bridge.hold.MAX_HOLD))
    return (
        f"If the new master begins to fail within {onset}, as under overload, the VIP stays there for up to {limit},"
        " unless its application exits, hangs or gives only errors."
    )
