# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The problems of services and real servers, from the checker's status. Pure.

A cause names neither a service nor a port. So a host that has failed in five services is one problem.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.check_name import name_check
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import NO_CONNECTION, parse_kind, suggest_remedy
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import (
    CRITICAL,
    Finding,
    list_names,
    lower_to_warning,
    make_finding,
)
from ansible_collections.lvs.cluster.plugins.module_utils.server_reason import (
    ServerReason,
    read_reasons,
    read_weight_as_master,
)
from ansible_collections.lvs.cluster.plugins.module_utils.text import printable

from .server_states import find_impairment, is_unreachable

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import ServerStatus, Service

_MAX_RESULTS = 3
_EXPLAINED = {
    "all-servers-down": "server-down",
    "backup-pool-serves": "server-down",
    "checks-failing": "server-failing",
    "checks-pending": "server-unchecked",
}
"""The problems of a service that tell what is wrong with its servers, and the code that these would have."""


class _Result(NamedTuple):
    """What a failed check has seen, and what repairs that."""

    text: str = ""
    remedy: str = ""


class _Fault(NamedTuple):
    """What is wrong with a server. word: its state."""

    code: str
    word: str
    result: _Result = _Result()


def list_problems(services: Iterable[Service]) -> Iterator[Finding]:
    """List the problems of whole services, and then those of servers, with a finding for each service."""
    results = _Results()
    hit: dict[tuple[_Fault, str], list[str]] = {}
    for service in services:
        problems = list(_judge_service(service, results))
        yield from problems
        if any(problem.severity == CRITICAL for problem in problems):
            continue
        explained = {_EXPLAINED.get(problem.code) for problem in problems}
        for fault, name in _list_faults(service, results):
            if fault.code not in explained:
                hit.setdefault((fault, name), []).append(service["name"])

    alike: dict[tuple[_Fault, tuple[str, ...]], list[str]] = {}
    for (fault, name), subjects in hit.items():
        alike.setdefault((fault, tuple(subjects)), []).append(name)
    for ((code, word, result), in_services), names in alike.items():
        state = f"{list_names(names)} {'are' if names[1:] else 'is'} {word}"
        cause = f"{state}: {result.text}" if result.text else state
        yield from (make_finding(code, subject, cause, result.remedy) for subject in in_services)


class _Results:
    """Reads the results of failed checks. A host that takes no connections has the same one in all services."""

    def __init__(self) -> None:
        self._first_texts: dict[tuple[str, str], str] = {}

    def read(self, server: ServerStatus) -> _Result:
        """Return the result of the check that has taken a server out, or else of one that has just failed."""
        failed = [check for check in server["checks"] if check.get("ok") is False]
        if not failed:
            is_rising = any(check.get("successes") for check in server["checks"])
            return _Result(remedy="wait: its check passes again" if is_rising else "")
        check = min(failed, key=lambda check: check.get("up", True))
        kind, name = parse_kind(check.get("kind", "")), name_check(server, check)
        text = f"{name}: {check['text']}"
        if kind in NO_CONNECTION and name == check["check"]:
            text = self._first_texts.setdefault((_read_address(server), kind.value), check["text"])
        return _Result(printable(text), suggest_remedy(kind, check.get("status", 0)))

    def summarize(self, service: Service, servers: Iterable[ServerStatus]) -> _Result:
        """Return the results of these servers as the end of a cause, and the remedy for the commonest one."""
        names = _name_servers(service)
        seen_by: dict[_Result, list[str]] = {}
        for server in servers:
            if (result := self.read(server)).text:
                seen_by.setdefault(result, []).append(names[server["name"]])
        commonest = sorted(seen_by, key=lambda result: -len(seen_by[result]))[:_MAX_RESULTS]
        if not commonest:
            return _Result()
        text = "; ".join(f"{result.text} ({list_names(seen_by[result])})" for result in commonest)
        return _Result(f": {text}", commonest[0].remedy)


def _read_address(server: ServerStatus) -> str:
    return server["name"].partition("]")[0].lstrip("[")


def _name_servers(service: Service) -> dict[str, str]:
    """Name each server by its host, and with its port only if the service has that host more than once."""
    hosts = {server["name"]: server.get("label") or _read_address(server) for server in service["servers"]}
    uses = Counter(hosts.values())
    return {name: host if uses[host] == 1 else name for name, host in hosts.items()}


def _list_faults(service: Service, results: _Results) -> list[tuple[_Fault, str]]:
    """List what is wrong with the servers of a service, each with the name of the server."""
    faults = [
        (fault, server["name"]) for server in service["servers"] for fault in _judge_server(service, server, results)
    ]
    names = _name_servers(service) if faults else {}
    return [(fault, names[server]) for fault, server in faults]


def _judge_server(service: Service, server: ServerStatus, results: _Results) -> Iterator[_Fault]:
    reasons = read_reasons(server)
    impairment = find_impairment(service, server, reasons)
    if impairment and impairment.code == "server-drained":  # its application may well be stopped
        yield _Fault(impairment.code, "drained")
    elif impairment and not (impairment.code == "server-failing" and _has_failed_only_once(server)):
        yield _Fault(impairment.code, impairment.word, results.read(server))
    if server.get("flapping") and ServerReason.DRAINED not in reasons:
        yield _Fault("server-flapping", "flapping")


def _has_failed_only_once(server: ServerStatus) -> bool:
    """Return whether no retry has confirmed a failure yet. One lost packet needs nobody's attention."""
    return all(check.get("failures") == 1 and check["up"] for check in server["checks"] if check.get("ok") is False)


def _judge_service(service: Service, results: _Results) -> Iterator[Finding]:
    """List what is wrong with a service as a whole."""

    def report(code: str, state: str, servers: Iterable[ServerStatus] = (), effect: str = "") -> Finding:
        seen = results.summarize(service, servers)
        return make_finding(code, service["name"], f"{state}{seen.text}{effect}", seen.remedy)

    servers = service["servers"]
    up = [server for server in servers if server["alive"]]
    down = [server for server in servers if not server["alive"]]
    backups = [server for server in servers if server.get("backup")]
    weighted = list(filter(read_weight_as_master, servers))
    used = [server for server in weighted if server["alive"]]
    kept = [server for server in weighted if server.get("held")]
    sorry = "; the sorry server serves" if service["sorry_server"] and service["sorry_server"]["in"] else ""
    if used and "backup_pool" in service and service["backup_pool"]["in"]:
        yield report("backup-pool-serves", "the backup servers serve", down)
    elif kept and len(kept) == len(weighted):
        state = "every server that could get clients is down" if up else "every server is down"
        who = "the last primary keeps" if service.get("one_primary") else "it fails open, so servers that are down get"
        finding = report("all-servers-down", state, down, f"; {who} its clients")
        yield finding if any(map(is_unreachable, kept)) else lower_to_warning(finding)
    elif len(servers) > len(backups) and all(server.get("backup") for server in up):
        state = "no backup server can serve, and every primary server is down" if up else "every server is down"
        yield report("all-servers-down", state, down, sorry)
    elif not service["quorum_up"]:
        yield report("no-quorum", "no quorum", down, sorry)
    elif not used and any(ServerReason.DRAINED in read_reasons(server) for server in up):
        yield report("all-servers-drained", "every server that is up is drained, so new connections are refused")
    elif not used:
        yield report("no-server", "no server takes connections")
    elif backups and not any(server["alive"] for server in backups):
        yield report("backup-pool-down", "every backup server is down", backups)

    have_all_failed = used and all(any(check.get("ok") is False for check in server["checks"]) for server in used)
    if have_all_failed and (len(used) > 1 or not _has_failed_only_once(used[0])):
        yield report("checks-failing", "every server that gets clients failed its last check", used)
    elif up and not service.get("suspended") and all(map(_is_unchecked, up)):
        yield report("checks-pending", "the checks have not run yet, and may still take every server out")


def _is_unchecked(server: ServerStatus) -> bool:
    return any("ok" not in check and not check["has_run"] for check in server["checks"])
