# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict on each virtual service: how many servers are up, and whether the data path works on them; pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.health.engine_state import DRAINED
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import (
    ERROR,
    MASQUERADE,
    WARNING,
    Member,
    format_endpoint,
    list_addresses,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health.server_checks import find_weight
from ansible_collections.lvs.cluster.plugins.module_utils.network import is_within
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding
from ansible_collections.lvs.cluster.plugins.module_utils.text import printable
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import return_path

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import ExpectedServer, Path, Service
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Survey

MAX_NAMES = 6
Paths = dict[tuple[str, str], tuple[str, "Path"]]
"""The host and its report, by service and server."""


class Result(NamedTuple):
    """text: the service's line without its name. unchecked: servers whose data path is not known."""

    text: str
    problems: list[Finding]
    unchecked: list[str]


class Pool(NamedTuple):
    """The servers of a service as one director sees them.

    active: the pool that gets the clients, primary or backup.
    idle: the other pool.
    failures: why a server gets no clients, by its address and port.
    kept: those of `active` that fail their checks and accept connections, and that get clients all the same.
    """

    director: str
    active: list[ExpectedServer]
    idle: list[ExpectedServer]
    failures: dict[str, str]
    kept: list[ExpectedServer]

    def list_up(self, servers: list[ExpectedServer]) -> list[ExpectedServer]:
        """List those of `servers` that are neither down nor drained."""
        return [server for server in servers if _name_server(server) not in self.failures]


class JudgedPaths(NamedTuple):
    """The problems of some servers, and their names by the state of their data paths."""

    problems: list[Finding]
    good: list[str]
    broken: list[str]
    unchecked: list[str]

    def describe(self, *, requests_fail: bool) -> Iterator[str]:
        """Yield the parts of the service's line."""
        if self.broken:
            yield f"data path BROKEN on {join_names(self.broken)}"
        if self.good and requests_fail:
            yield f"no wrong setting found on {join_names(self.good)}"
        elif self.good:
            yield f"data path OK on {join_names(self.good)}"
        if self.unchecked:
            yield f"path not checked on {join_names(self.unchecked)}"


def index_paths(survey: Survey) -> Paths:
    """What the real servers of a cluster reported."""
    return {
        (path["service"], path["address"]): (host, path)
        for host, report in survey.reports.items()
        for path in report["paths"].get(survey.name, ())
    }


def join_names(names: Sequence[str]) -> str:
    """A list for one line of text."""
    more = f" and {len(names) - MAX_NAMES} more" if len(names) > MAX_NAMES else ""
    return ", ".join(names[:MAX_NAMES]) + more


def judge_service(
    survey: Survey, service: Service, serving: list[str], paths: Paths, *, requests_fail: bool = False
) -> Result:
    """The verdict on one service.

    serving: the directors that get its clients. Without any, the best table of a backup is shown.
    requests_fail: the probe has found an outage, so correct settings do not show that a path works.
    """
    pools = [_read_pool(survey, host, service, paths) for host in serving or survey.directors]
    choose = min if serving else max
    pool = choose(pools, key=lambda pool: len(pool.list_up(pool.active)))
    up = pool.list_up(pool.active)
    text = _count_servers(pool, has_clients=bool(serving))
    down = [server for server in pool.active if _name_server(server) in pool.failures]
    if not up and (serving or _runs_checks(survey, service)):
        latent = _list_latent_problems(survey, service, down, serving, paths)
        return Result(text, [_explain_outage(survey, service, pool, paths), *latent], [])
    used = _list_used_servers(survey, service, pools) if serving else up
    judged = _judge_paths(survey, service, used, serving, paths)
    problems = list(judged.problems)
    if serving:
        for seen in pools:
            problems += _list_dead_servers(survey, seen.director, service, seen.failures)
    problems += _list_latent_problems(survey, service, _exclude(down, used), serving, paths)
    # A server of the other pool has no clients yet, so its faults are warnings.
    idle = _judge_paths(survey, service, _exclude(pool.list_up(pool.idle), used), serving, paths)
    problems += [problem._replace(level=WARNING) for problem in idle.problems]
    parts = [text, *_describe_unused(service, pool, paths)]
    parts += judged.describe(requests_fail=requests_fail)
    return Result("; ".join(parts), problems, judged.unchecked)


def _read_pool(survey: Survey, director: str, service: Service, paths: Paths) -> Pool:
    active = _find_serving_pool(survey, director, service)
    idle = _exclude([server for server in service["servers"] if not server["sorry"]], active)
    failures, held = _list_failures(survey, director, service, paths), survey.directors[director].get("kept", {})
    kept = [
        one for one in active if one["address"] in held.get(service["name"], ()) and _name_server(one) not in failures
    ]
    return Pool(director, active, idle, failures, kept)


def _exclude(servers: list[ExpectedServer], others: list[ExpectedServer]) -> list[ExpectedServer]:
    names = set(map(_name_server, others))
    return [server for server in servers if _name_server(server) not in names]


def _runs_checks(survey: Survey, service: Service) -> bool:
    """Return whether a director checks the service's servers without being its master."""
    return not service["suspended"] and any(report["engine"] for report in survey.directors.values())


def _count_servers(pool: Pool, *, has_clients: bool) -> str:
    kind = "BACKUP servers" if any(server["backup"] for server in pool.active) else "servers"
    text = f"{len(pool.list_up(pool.active)) - len(pool.kept)} of {len(pool.active)} {kind} up"
    return text if has_clients else f"{text} at {pool.director}, which gets no clients"


def _name_failures(service: Service, pool: Pool, paths: Paths) -> list[tuple[str, str]]:
    """List each server without clients by its name, and the reason."""
    failed = [server for server in service["servers"] if _name_server(server) in pool.failures and not server["sorry"]]
    return [(_find_title(service, server, paths), pool.failures[_name_server(server)]) for server in failed]


def _find_title(service: Service, server: ExpectedServer, paths: Paths) -> str:
    """Return a server's name in the file, else that of the host that has reported on it, else its address."""
    endpoint = _name_server(server)
    return printable(server.get("label", "")) or paths.get((service["name"], endpoint), (endpoint,))[0]


def _describe_unused(service: Service, pool: Pool, paths: Paths) -> Iterator[str]:
    """Describe the idle pool, the servers that are down, and those that are drained."""
    if pool.idle:
        kind = "backup" if pool.idle[0]["backup"] else "primary"
        yield f"{len(pool.list_up(pool.idle))} of {len(pool.idle)} {kind} servers ready"
    failures = _name_failures(service, pool, paths)
    if down := [f"{name} ({reason})" for name, reason in failures if reason != DRAINED]:
        yield f"down: {join_names(down)}"
    if pool.kept:
        yield f"down, but kept in service: {join_names([_find_title(service, server, paths) for server in pool.kept])}"
    if drained := [name for name, reason in failures if reason == DRAINED]:
        yield f"drained: {join_names(drained)}"


def _explain_outage(survey: Survey, service: Service, pool: Pool, paths: Paths) -> Finding:
    """Say why a service has no server, and how to get one back. A server's own report knows more than a check."""
    name, report = service["name"], survey.directors[pool.director]
    down = [paths.get((name, server)) for server, reason in pool.failures.items() if reason != DRAINED]
    findings = [finding for known in down if known for finding in survey.list_findings(known[1]["findings"])]
    errors = [finding for finding in findings if finding.level == ERROR]
    for finding in survey.list_findings(report["findings"]):
        if finding.code in ("all-servers-down", "no-quorum") and finding.subject == name and not errors:
            return make_finding("no-server", name, finding.cause, finding.remedy, host=pool.director)

    drained = [server["address"] for server in service["servers"] if pool.failures.get(_name_server(server)) == DRAINED]
    remedies = []
    if drained:
        remedies.append(f"end the drain: run lvs.cluster.drain -e drain_server={drained[0]} -e drain_state=serving")
    if closed := [finding for finding in errors if finding.code == "port-closed"]:
        remedies.append(f"set lvs_open_ports: true; or on the real servers: {closed[0].remedy}")
    elif errors:
        remedies.append(errors[0].remedy)
    elif down or not drained:
        remedies.append("repair the real servers, or correct their check; the engine's journal has its results")
    has_sorry = any(server["sorry"] and find_weight(report["table"], service, server) for server in service["servers"])
    reasons = join_names([f"{title} ({reason})" for title, reason in _name_failures(service, pool, paths)])
    cause = f"{name}: {'only its sorry server' if has_sorry else 'no server'} serves: {reasons or 'none is listed'}"
    return make_finding("no-server", name, cause, "; or ".join(remedies), host=pool.director)


def _list_used_servers(survey: Survey, service: Service, pools: list[Pool]) -> list[ExpectedServer]:
    """List the servers that get clients from any of these directors, but for those that are certainly dead."""
    used = []
    for server in service["servers"]:
        for pool in pools:
            is_dead = _name_server(server) in pool.failures and is_checked_like_clients(service, server)
            if find_weight(survey.directors[pool.director]["table"], service, server) and not is_dead:
                used.append(server)
                break
    return used


def is_checked_like_clients(service: Service, server: ExpectedServer) -> bool:
    """Return whether directors connect to the port on which a server gets its clients."""
    return (service["protocol"], server["port"]) == ("TCP", server["check_port"])


def _list_dead_servers(survey: Survey, director: str, service: Service, down: Mapping[str, str]) -> Iterator[Finding]:
    """Servers that accept no connection and still get clients. Only on the clients' port is their failure certain."""
    for server in service["servers"]:
        name = _name_server(server)
        if name in down and find_weight(survey.directors[director]["table"], service, server):
            level = ERROR if is_checked_like_clients(service, server) else WARNING
            title = f"{printable(server.get('label', ''))} {name}".lstrip()
            cause = f"{service['name']} still sends clients to {title} ({down[name]})"
            yield make_finding("dead-server", service["name"], cause, host=director)._replace(level=level)


def _find_serving_pool(survey: Survey, director: str, service: Service) -> list[ExpectedServer]:
    """The backup servers if one of them gets clients from this director, else the primary ones."""
    table = survey.directors[director]["table"]
    is_backup = any(one["backup"] and find_weight(table, service, one) for one in service["servers"])
    return [one for one in service["servers"] if not one["sorry"] and one["backup"] == is_backup]


def _list_latent_problems(
    survey: Survey, service: Service, down: list[ExpectedServer], serving: list[str], paths: Paths
) -> list[Finding]:
    """Warnings about servers that are down, and that would lose their clients as soon as their checks pass."""
    problems = _judge_paths(survey, service, down, serving, paths).problems
    return [problem._replace(level=WARNING) for problem in problems if problem.code == "no-way-back"]


def _name_server(server: ExpectedServer) -> str:
    return format_endpoint(server["address"], server["port"])


def _list_failures(survey: Survey, director: str, service: Service, paths: Paths) -> dict[str, str]:
    """Why each server that is down gets no clients from this director. One of the idle pool needs no weight."""
    report, failures = survey.directors[director], {}
    pool = _find_serving_pool(survey, director, service)
    needs_weight = {_name_server(server) for server in pool}
    for server in service["servers"]:
        endpoint = _name_server(server)
        reason = report["reasons"].get(str(Member.of(service, server)), "")
        weight = find_weight(report["table"], service, server)
        if server["sorry"]:
            continue
        if not weight and str(Member.of(service, server)) in report["drained"]:
            failures[endpoint] = DRAINED
        elif reason or (endpoint in needs_weight and not weight):
            known = paths.get((service["name"], endpoint))
            findings = survey.list_findings(known[1]["findings"] if known else ())
            causes = [finding.cause for finding in findings if finding.level == ERROR]
            unexplained = "its weight is 0, or its check fails" if report["engine"] else f"{director} runs no engine"
            failures[endpoint] = next(iter(causes), reason or unexplained)
    return failures


def _judge_paths(
    survey: Survey, service: Service, servers: list[ExpectedServer], serving: list[str], paths: Paths
) -> JudgedPaths:
    judged = JudgedPaths([], [], [], [])
    for server in servers:
        title = _find_title(service, server, paths)
        findings: list[Finding] = []
        is_known = _is_checked_through_snat(service, server)
        if reported := paths.get((service["name"], _name_server(server))):
            host, path = reported
            way_back = return_path.check_server(survey, host, path, service, server, serving)
            is_known |= way_back is not None
            findings = survey.list_findings([*path["findings"], *(way_back or ())])
            for finding in findings:
                judged.problems.append(finding._replace(cause=f"{service['name']}: {finding.cause}").on(host))
        if any(finding.level == ERROR for finding in findings):
            judged.broken.append(title)
        elif is_known and not findings:
            judged.good.append(title)
        else:
            judged.unchecked.append(title)
    return judged


def _is_checked_through_snat(service: Service, server: ExpectedServer) -> bool:
    """With the director's own address as their source, clients take the path of a check of their port."""
    return service["snat"] == MASQUERADE and server["check_port"] != 0 and server["check_port"] == server["port"]


def find_receivers(
    survey: Survey, service: Service, holders: Mapping[str, list[str]]
) -> tuple[list[str], list[Finding]]:
    """Return the examined directors that get a service's clients, and a problem if none does and no VIP says so."""
    address, directors = service["address"], survey.directors
    if address in holders:
        return holders[address], []
    if not address and holders:  # a firewall mark may apply to any VIP
        return [host for host in directors if any(host in masters for masters in holders.values())], []
    if not address:
        return [host for host in directors if directors[host]["engine"]], []
    if any(expected["routed"] for expected in survey.expected.values()):
        receivers = [host for host in directors if is_within(address, directors[host]["announced"])]
        cause, remedy = f"no director announces {address} to the routers", "`lvs-agent status` says why"
    else:
        own = {host: [*list_addresses(survey.reports[host]["links"]), *directors[host]["local"]] for host in directors}
        receivers = [host for host in directors if is_within(address, own[host])]
        cause, remedy = f"no director has {address}", "add it to the virtual_ipaddress of a vrrp_instance"
    finding = Finding(WARNING if survey.missing else ERROR, "no-holder", cause, remedy)
    return receivers, [] if receivers else [finding]
