# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The one list of problems, for the screen, the key `problems` of the status, and the metrics. Pure.

It has two sources: what a process reports itself (`follow_parent(problems=...)`), and what follows from the other keys
of the status. The second also serves for the status of an earlier agent, which has no such list.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING

from ..problem import SEVERITIES, Finding, make_finding, parse_status_row
from . import status_tracking
from .status_parts import read_instances
from .status_words import name_service

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Service, Status


def collect(status: Status, reported: Iterable[Finding] = ()) -> list[Finding]:
    """The problems that the processes have reported and those that follow from the status, the critical ones first."""
    problems: list[Finding] = []
    for source in (_of_parent, _of_vrrp, _of_link, _of_segment, _of_checker):
        try:
            problems.extend(source(status))
        except (LookupError, TypeError, AttributeError) as error:  # the rest of the status is still needed
            text = f"a part of the status cannot be evaluated ({error!r}); please report this as a bug"
            problems.append(make_finding("status-incomplete", "", text))
    return sorted(dict.fromkeys([*problems, *reported]), key=lambda problem: SEVERITIES.index(problem.severity))


def read(status: Status) -> list[Finding]:
    """The problems in the status of this or an earlier agent."""
    if "problems" not in status:
        return collect(status)
    return [parse_status_row(row) for row in status["problems"]]


def _of_parent(status: Status) -> Iterator[Finding]:
    refusal = status["config"]["last_refusal"]
    if refusal:
        text = f"the last reload was refused, the previous configuration still runs: {refusal[0].splitlines()[0]}"
        yield make_finding("reload-refused", "", text)
    for name, process in status["processes"].items():
        if process.get("silent") or not process["pid"]:
            yield make_finding("process-down", name, f"the {name} child does not answer")
        elif process["deaths"]:
            times = "once" if process["deaths"] == 1 else f"{process['deaths']} times"
            text = f"the {name} child died {times}; journalctl -u lvs-agent says why"
            yield make_finding("process-died", name, text)
    for name, watcher in (status.get("watchers") or {}).items():
        if watcher.get("trouble"):
            yield make_finding("monitoring-down", name, f"{name} at {watcher['where']}: {watcher['trouble']}")


def _of_vrrp(status: Status) -> Iterator[Finding]:
    for name, instance in read_instances(status).items():
        if instance.get("faults") and not instance.get("standby"):
            text = f"{name} is in FAULT: {status_tracking.describe_faults(instance)}"
            yield make_finding("vrrp-fault", name, text)
        yield from status_tracking.list_problems(name, instance)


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
        text = f"{', '.join(held)}: holds back, for {left:.0f} s at most; it waits for {', '.join(peers['waits_for'])}"
        yield make_finding("return-waits", "", text)
    for name, director in (peers.get("directors") or {}).items():
        if not director["answers"]:
            text = f"the director {name} does not answer: {director['trouble']}"
            yield make_finding("director-silent", name, text)
        elif not director["same_services"]:
            text = f"the director {name} has other virtual services: connections are not handed over"
            yield make_finding("director-differs", name, text)
        if director["answers"] and director.get("other_revision_seconds", 0) > 300:  # longer than a play takes
            text = f"the director {name} has another revision of the cluster, {director['revision']}: run site.yml"
            yield make_finding("revision-differs", name, text)
        for router in director.get("both_master", ()):
            text = f"the director {name} is MASTER of {router} too: adverts do not arrive"
            yield make_finding("two-masters", router, f"{text}; lvs-agent segment shows where")
    if peers.get("key", "ok") != "ok":
        yield make_finding("link-no-key", "", f"there is no link to the other directors: {peers['key']}")
    if peers.get("port", "ok") != "ok":
        yield make_finding("link-no-port", "", f"the port for the other directors cannot be opened: {peers['port']}")
    if peers.get("gives_way"):
        text = f"this director reaches {peers['reached']} of {peers['ping_nodes']} ping nodes, and gives way"
        yield make_finding("ping-nodes-lost", "", text)
    for address, share in (peers.get("shares") or {}).items():
        if share["trouble"]:
            yield make_finding("share-failed", address, f"{address}: {share['trouble']}")


def _of_segment(status: Status) -> Iterator[Finding]:
    segment = status.get("segment")
    if not segment:
        return
    for row in segment.get("findings", ()):
        yield make_finding("segment", row.get("code", ""), f"segment: {row['what']}; fix: {row['mend']}")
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
    announced = checker.get("announced")
    for router, state in (announced.get("routers", {}) if announced else {}).items():
        if state != "Established":
            text = f"the router {router} gets no routes: its BGP session is in state {state}"
            yield make_finding("bgp-session-down", router, f"{text}; birdc show protocols all")
    for service in checker.get("services", ()):
        yield from _of_service(service)


def _of_service(service: Service) -> Iterator[Finding]:
    name, title = service["name"], name_service(service)
    primaries = [server["alive"] for server in service["servers"] if not server.get("backup")]
    backups = [server["alive"] for server in service["servers"] if server.get("backup")]
    sorry = "; the sorry server serves" if service["sorry_server"] and service["sorry_server"]["in"] else ""
    if "backup_pool" in service and service["backup_pool"]["in"]:
        text = f"{title}: the backup servers serve; {sum(primaries)} of {len(primaries)} primary servers are up"
        yield make_finding("backup-pool-serves", name, text)
    elif primaries and not any(primaries):
        text = (
            "every primary server is down, and no backup server can serve" if any(backups) else "every server is down"
        )
        yield make_finding("all-servers-down", name, f"{title}: {text}{sorry}")
    elif not service["quorum_up"]:
        yield make_finding("no-quorum", name, f"{title}: no quorum{sorry}")
    elif backups and not any(backups):
        yield make_finding("backup-pool-down", name, f"{title}: every backup server is down")
    used = [server for server in service["servers"] if server["alive"] and server["weight"]]
    if used and all(any(check.get("ok") is False for check in server["checks"]) for server in used):
        text = f"{title}: every server that gets clients failed its last check, and stays in only until its retries end"
        yield make_finding("checks-failing", name, text)
