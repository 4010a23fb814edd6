# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The one list of problems, for the screen, the key `problems` of the status, and the metrics. Pure.

It has two sources: what a process reports itself (`follow_parent(problems=...)`), and what follows from the other keys
of the status.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import (
    CRITICAL,
    SEVERITIES,
    Finding,
    drop_covered,
    list_names,
    list_status_rows,
    make_finding,
    parse_status_row,
)
from ansible_collections.lvs.cluster.plugins.module_utils.status_types import READ_ONLY_TEXT, REPLICA_TEXT

from . import service_problems, status_tracking, two_masters
from .status_parts import read_instances, read_services
from .status_words import name_service

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import (
        Announced,
        Director,
        Peers,
        ProblemRow,
        Status,
    )


def collect(status: Status, reported: Iterable[Finding] = ()) -> list[Finding]:
    """The findings that the processes have reported and those that follow from the status, the critical ones first."""
    problems: list[Finding] = []
    for source in (_of_parent, _of_vrrp, two_masters.list_problems, _of_link, _of_segment, _of_checker):
        try:
            problems.extend(source(status))
        except (LookupError, TypeError, AttributeError) as error:  # the rest of the status is still needed
            text = f"a part of the status cannot be evaluated ({error!r})"
            problems.append(make_finding("status-incomplete", "", text))
    reported = _prefer_certificates([_complete(problem, status) for problem in reported], status)
    if any(problem.code == two_masters.CODE for problem in problems):
        problems = [problem for problem in problems if (problem.code, problem.subject) != ("segment", "split-brain")]
    problems = drop_covered(problems, [problem for problem in reported if problem.severity == CRITICAL])
    named = dict.fromkeys(problem.name_subject() for problem in (*problems, *reported))
    return sorted(named, key=lambda one: (SEVERITIES.index(one.severity), one.code != "certificate-expired"))


def list_rows(status: Status, reported: Iterable[Finding] = ()) -> list[ProblemRow]:
    """The key `problems` of the status: one row for each cause among these findings."""
    return list_status_rows(collect(status, reported), name_services(status))


def name_services(status: Status) -> dict[str, str]:
    """The name for people of each service, by its subject."""
    return {service["name"]: name_service(service) for service in read_services(status) if "name" in service}


def read(status: Status) -> list[Finding]:
    """The problems in a status, one for each cause."""
    return [parse_status_row(row) for row in (status["problems"] if "problems" in status else list_rows(status))]


def _prefer_certificates(reported: list[Finding], status: Status) -> list[Finding]:
    """Leave out the failed requests to a service whose certificates have expired. They have no other cause."""
    expired = {one.subject for one in reported if (one.code, one.severity) == ("certificate-expired", CRITICAL)}
    keys = {service.get("key") for service in read_services(status) if service["name"] in expired} if expired else ()
    return [one for one in reported if one.code != "not-served" or one.subject not in keys]


def _complete(problem: Finding, status: Status) -> Finding:
    """Add to a report of the VRRP process what the rest of the status knows of its cause."""
    if problem.code in status_tracking.CONSEQUENCES and (instance := read_instances(status).get(problem.subject)):
        return status_tracking.add_failures(problem, instance)
    return problem


def _of_parent(status: Status) -> Iterator[Finding]:
    refusal = status["config"]["last_refusal"]
    if refusal:
        text = f"the last reload was refused, the previous configuration still runs: {refusal[0].splitlines()[0]}"
        yield make_finding("reload-refused", "", text)
    for name, process in status["processes"].items():
        if process.get("silent") or not process["pid"]:
            yield make_finding("process-down", name, f"the {name} child does not respond")
            continue
        if not process.get("ready", True):
            yield make_finding("process-starting", name, f"the {name} process is starting")
        if process["deaths"]:
            times = "once" if process["deaths"] == 1 else f"{process['deaths']} times"
            yield make_finding("process-died", name, f"the {name} child died {times}")
    for name, watcher in (status.get("watchers") or {}).items():
        if watcher.get("trouble"):
            yield make_finding("monitoring-down", name, f"{name} at {watcher['where']}: {watcher['trouble']}")


def _of_vrrp(status: Status) -> Iterator[Finding]:
    yield from status_tracking.list_faults(read_instances(status))
    for name, instance in read_instances(status).items():
        is_searching = not instance.get("faults") and (
            instance["state"] == "INIT" or (instance["state"] == "BACKUP" and not instance["master"])
        )
        if is_searching and instance["state"] == "BACKUP" and instance.get("wants_master"):
            remedy = "if this lasts, give the same director the highest priority in all members of the group"
            yield make_finding("no-master-heard", name, f"{name} would be MASTER, but waits for its sync group", remedy)
        elif is_searching:
            yield make_finding("no-master-heard", name, f"{name} is {instance['state']} and has heard no master yet")
        yield from status_tracking.list_problems(name, instance)
    yield from _of_standbys(status)


def _of_standbys(status: Status) -> Iterator[Finding]:
    vrrp, instances = status.get("vrrp"), read_instances(status)
    requests = (vrrp.get("mastership") if vrrp else None) or {}
    names = [name for name, request in requests.items() if request["asked"] == "standby"]
    if not names:
        return
    text = f"this director is in standby for maintenance ({list_names(names)})"
    if any(instances[name]["state"] == "MASTER" for name in names if name in instances):
        text += ", and is MASTER until another one takes over"
    yield make_finding("in-standby", "", text)


def _of_link(status: Status) -> Iterator[Finding]:
    vrrp = status.get("vrrp")
    for name, reason in ((vrrp.get("fallback") if vrrp else None) or {}).items():
        yield make_finding("share-fallback", name, f"{name}: {reason}")
    peers = status.get("peers")
    if not peers:
        return
    held = vrrp.get("returning") if vrrp else None
    if held and peers.get("waits_for"):
        left = max(each["seconds_left"] for each in held.values())
        awaited = ", ".join(peers["waits_for"])
        text = f"{', '.join(held)}: delays its takeover for up to {left:.0f} s; it waits for {awaited}"
        yield make_finding("return-waits", "", text)
    for name, director in (peers.get("directors") or {}).items():
        if not director["answers"]:
            text = f"the director {name} does not respond: {director['trouble']}"
            yield make_finding("director-silent", name, text)
        elif not director["same_services"]:
            text = f"the director {name} has other virtual services: connections are not handed over"
            yield make_finding("director-differs", name, text)
        is_backup = director.get("state") in ("BACKUP", "FAULT") or _lacks_vips(director, peers)
        is_unable = is_backup and not director["can_take_over"]
        if is_unable and director["obstacle"] not in (REPLICA_TEXT, READ_ONLY_TEXT) and not director["returning"]:
            title = f"{director['host']} ({name})" if director["host"] else name
            yield make_finding("no-backup", name, f"the director {title} cannot take over: {director['obstacle']}")
        if director["answers"] and director.get("other_revision_seconds", 0) > 300:  # longer than a play takes
            text = f"the director {name} has another revision of the cluster, {director['revision']}"
            yield make_finding("revision-differs", name, text)
    if peers.get("key", "ok") != "ok":
        yield make_finding("link-no-key", "", f"there is no link to the other directors: {peers['key']}")
    if peers.get("port", "ok") != "ok":
        yield make_finding("link-no-port", "", f"the port for the other directors cannot be opened: {peers['port']}")
    if peers.get("gives_way"):
        text = f"this director reaches {peers['reached']} of {peers['ping_nodes']} ping nodes, and yields"
        yield make_finding("ping-nodes-lost", "", text)
    for address, share in (peers.get("shares") or {}).items():
        if share["trouble"]:
            yield make_finding("share-failed", address, f"{address}: {share['trouble']}")


def _lacks_vips(director: Director, peers: Peers) -> bool:
    """Return whether a master of some instances is this director's backup for others."""
    return director.get("state") == "MASTER" and not set(peers["here"]["master_of"]) <= set(director["master_of"])


def _of_segment(status: Status) -> Iterator[Finding]:
    segment = status.get("segment")
    if not segment:
        return
    for row in segment.get("findings", ()):
        yield make_finding("segment", row.get("code", ""), row["what"], row["mend"])
    if segment.get("failed"):
        yield make_finding("segment-watch-failed", "", f"the segment check failed: {segment['failed']}")


def _of_checker(status: Status) -> Iterator[Finding]:
    checker = status.get("checker")
    if not checker:
        return
    if checker["kernel"] != "ok":
        yield make_finding("no-ipvs", "", f"the kernel's IPVS table cannot be used: {checker['kernel']}")
    for text in checker.get("refused", ()):
        yield make_finding("kernel-refuses", "", f"the kernel refuses {text}")
    if "announced" in checker:
        yield from _of_announcements(checker["announced"])
    yield from service_problems.list_problems(checker.get("services", ()))


def _of_announcements(announced: Announced) -> Iterator[Finding]:
    if announced.get("daemon", "ok") != "ok":
        text = f"the routers get no routes from this director: {announced['daemon']}"
        yield make_finding("routing-daemon-down", "", text)
    for router, state in announced.get("routers", {}).items():
        if state != "Established":
            text = f"the router {router} gets no routes: its BGP session is in state {state}"
            yield make_finding("bgp-session-down", router, text)
    for address, state in announced.get("addresses", {}).items():
        if state == "withdrawn":
            reason = "until you run lvs-agent announce" if announced["withdrawn"] else "until its services can serve"
            text = f"{address} is withdrawn {reason}: clients fail unless another director advertises it"
            yield make_finding("not-announced", address, text)
        elif state != "announced":
            yield make_finding("announced-last-resort", address, f"{address} is advertised only as a last resort")
