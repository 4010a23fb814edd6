# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict on each virtual service: how many servers are up, and whether the clients' path works on them; pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.health.records import (
    ERROR,
    MASQUERADE,
    WARNING,
    Finding,
    format_endpoint,
    list_addresses,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health.server_checks import find_weight, is_within
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Problem

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Path, Server, Service
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Survey

MAX_NAMES = 6
Paths = dict[tuple[str, str], tuple[str, "Path"]]
"""The host and its report, by service and server."""


class Result(NamedTuple):
    """text: the service's line without its name. unchecked: servers whose clients' path is not known."""

    text: str
    problems: list[Problem]
    unchecked: list[str]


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


def judge_service(survey: Survey, service: Service, serving: list[str], paths: Paths) -> Result:
    """The verdict on one service.

    serving: the directors that get its clients. Without any, the best table of a backup is shown.
    """
    failures = {host: _list_failures(survey, host, service, paths) for host in serving or survey.directors}
    pools = {host: _find_serving_pool(survey, host, service) for host in failures}
    left_up = {host: [one for one in pools[host] if _name_server(one) not in failures[host]] for host in failures}
    director = (min if serving else max)(left_up, key=lambda host: len(left_up[host]))
    servers, down, up = pools[director], failures[director], left_up[director]
    is_backup = any(server["backup"] for server in servers)
    text = f"{len(up)} of {len(servers)} {'BACKUP ' * is_backup}servers up"
    text += "" if serving else f" at {director}, which gets no clients"
    idle = [server for server in service["servers"] if not server["sorry"] and server["backup"] != is_backup]
    waiting = [server for server in idle if _name_server(server) not in down]
    names = {endpoint: paths.get((service["name"], endpoint), (endpoint,))[0] for endpoint in down}
    reasons = join_names([f"{names[endpoint]} ({reason})" for endpoint, reason in down.items()])
    runs_checks = not service["suspended"] and any(report["engine"] for report in survey.directors.values())
    latent = _list_latent_problems(
        survey, service, [one for one in servers if _name_server(one) in down], serving, paths
    )
    if not up and (serving or runs_checks):
        table = survey.directors[director]["table"]
        has_sorry = any(one["sorry"] and find_weight(table, service, one) for one in service["servers"])
        left = "only its sorry server" if has_sorry else "no server"
        cause = f"{service['name']} has {left}: {reasons or 'none is listed'}"
        remedy = _suggest_repair(survey, [paths[key][1] for one in down if (key := (service["name"], one)) in paths])
        return Result(text, [Problem(director, Finding(ERROR, "no-server", cause, remedy)), *latent], [])
    problems, results = _judge_paths(survey, service, up, serving, paths)
    problems += [one for host in serving for one in _list_dead_servers(survey, host, service, failures[host])]
    # A server of the other pool has no clients yet, so its faults are warnings.
    faults, _results = _judge_paths(survey, service, waiting, serving, paths)
    latent += [Problem(host, one._replace(level=WARNING)) for host, one in faults]
    parts = [
        text,
        f"{len(waiting)} of {len(idle)} {'primary' if is_backup else 'backup'} servers ready" if idle else "",
        f"down: {reasons}" if down else "",
        *(f"{words} {join_names(each)}" for words, each in results if each),
    ]
    return Result("; ".join(filter(None, parts)), problems + latent, results[-1][1])


def _list_dead_servers(survey: Survey, director: str, service: Service, down: Mapping[str, str]) -> Iterator[Problem]:
    """Servers that accept no connection and still get clients. Only on the clients' port is their failure certain."""
    for server in service["servers"]:
        name = _name_server(server)
        if name in down and find_weight(survey.directors[director]["table"], service, server):
            level = ERROR if (service["protocol"], server["port"]) == ("TCP", server["check_port"]) else WARNING
            cause = f"{service['name']} still sends clients to {name} ({down[name]})"
            remedy = "start or drain that server; with a shorter delay_loop its check takes it out sooner"
            yield Problem(director, Finding(level, "dead-server", cause, remedy))


def _suggest_repair(survey: Survey, reports: Sequence[Path]) -> str:
    """The remedy for a service without servers, from what these have reported."""
    for finding in (one for report in reports for one in survey.list_findings(report["findings"])):
        if finding.code == "port-closed":
            return f"set lvs_open_ports: true; or on the real servers: {finding.remedy}"
    return "start the service on the real servers and let directors and clients reach its port, or correct its check"


def _find_serving_pool(survey: Survey, director: str, service: Service) -> list[Server]:
    """The backup servers if one of them gets clients from this director, else the primary ones."""
    table = survey.directors[director]["table"]
    is_backup = any(one["backup"] and find_weight(table, service, one) for one in service["servers"])
    return [one for one in service["servers"] if not one["sorry"] and one["backup"] == is_backup]


def _list_latent_problems(
    survey: Survey, service: Service, down: list[Server], serving: list[str], paths: Paths
) -> list[Problem]:
    """Warnings about NAT servers that are down, and that would lose their clients as soon as their checks pass."""
    problems, _results = _judge_paths(survey, service, down, serving, paths)
    return [Problem(host, one._replace(level=WARNING)) for host, one in problems if one.code == "no-way-back"]


def _name_server(server: Server) -> str:
    return format_endpoint(server["address"], server["port"])


def _list_failures(survey: Survey, director: str, service: Service, paths: Paths) -> dict[str, str]:
    """Why each server that is down gets no clients from this director. One of the idle pool needs no weight."""
    report, failures = survey.directors[director], {}
    pool = _find_serving_pool(survey, director, service)
    needs_weight = {_name_server(server) for server in pool}
    for server in service["servers"]:
        endpoint = _name_server(server)
        reason = report["reasons"].get(f"{service['name']} {endpoint}", "")
        lacks_weight = endpoint in needs_weight and not find_weight(report["table"], service, server)
        if not server["sorry"] and (reason or lacks_weight):
            known = paths.get((service["name"], endpoint))
            findings = survey.list_findings(known[1]["findings"] if known else ())
            causes = [finding.cause for finding in findings if finding.level == ERROR]
            unexplained = "drained, weight 0, or its check fails" if report["engine"] else f"{director} runs no engine"
            failures[endpoint] = next(iter(causes), reason or unexplained)
    return failures


def _judge_paths(
    survey: Survey, service: Service, up: list[Server], serving: list[str], paths: Paths
) -> tuple[list[Problem], list[tuple[str, list[str]]]]:
    """(the problems of the servers that get clients, their names by the result)."""
    problems: list[Problem] = []
    good: list[str] = []
    broken: list[str] = []
    unchecked: list[str] = []
    for server in up:
        host, path = paths.get((service["name"], _name_server(server)), (_name_server(server), None))
        findings = survey.list_findings(path["findings"]) if path else []
        is_known = path is not None and (server["method"] == "NAT" or bool(service["address"]))
        if service["snat"]:  # with the director's own address, clients take the path of a check of their port
            is_checked = server["check_port"] != 0 and server["check_port"] == server["port"]
            is_known = service["snat"] == MASQUERADE and (is_known or is_checked)
            is_known = is_known or (path is not None and _is_near(survey, host, service["snat"]))
        elif path and server["method"] == "NAT" and host not in serving:
            way_back = _check_way_back(survey, host, path, server, serving)
            is_known, findings = way_back is not None, findings + survey.list_findings(way_back or ())
        problems += [Problem(host, one._replace(cause=f"{service['name']}: {one.cause}")) for one in findings]
        is_broken = any(one.level == ERROR for one in findings)
        (broken if is_broken else good if is_known and not findings else unchecked).append(host)
    results = [("clients' path BROKEN on", broken), ("clients' path OK on", good), ("path not checked on", unchecked)]
    return problems, results


def _is_near(survey: Survey, host: str, source: str) -> bool:
    """Whether a real server has the address of `snat_address` in one of its networks."""
    networks = [address for link in survey.reports[host]["links"].values() for address in link["addresses"]]
    return source != MASQUERADE and is_within(source, networks)


def _check_way_back(survey: Survey, host: str, path: Path, server: Server, serving: list[str]) -> list[Finding] | None:
    """Findings if a NAT server's answers do not pass the director. None if that cannot be decided."""
    gateway = path["gateway"]
    links = [survey.reports[director]["links"] for director in serving]
    addresses = {address for each in links for address in list_addresses(each)}
    is_own = gateway in list_addresses(survey.reports[host]["links"])
    if (gateway in addresses and not is_own) or any(survey.directors[one]["masquerades"] for one in serving):
        return []
    networks = [address for each in links for link in each.values() for address in link["addresses"]]
    if not serving or (not is_own and (addresses & set(path["routes"]) or not is_within(server["address"], networks))):
        return None  # it has a route for some clients, or a router between them may lead to the director
    way = f"go to {gateway}{', an address of its own,' if is_own else ''}" if gateway else "have no gateway"
    cause = f"its answers {way} and do not pass {' or '.join(serving)}, as NAT needs"
    remedy = (
        f"the directors need a virtual address without services in the network of {server['address']} as the gateway,"
        f" and this host needs {server['address']} in its lvs_address; then run lvs.cluster.site"
    )
    return [Finding(ERROR, "no-way-back", cause, remedy)]


def find_receivers(
    survey: Survey, service: Service, holders: Mapping[str, list[str]]
) -> tuple[list[str], list[Problem]]:
    """(the examined directors that get the service's clients, a problem if there is none and no address says so)."""
    address, directors = service["address"], survey.directors
    if address in holders:
        return holders[address], []
    if not address:
        holding = [host for host in directors if any(host in each for each in holders.values())]
        return (holding if holders else [host for host in directors if directors[host]["engine"]]), []
    if any(expected["routed"] for expected in survey.expected.values()):
        receivers = [host for host in directors if is_within(address, directors[host]["announced"])]
        cause, remedy = f"no director announces {address} to the routers", "`lvs-agent status` says why"
    else:
        own = {host: [*list_addresses(survey.reports[host]["links"]), *directors[host]["local"]] for host in directors}
        receivers = [host for host in directors if is_within(address, own[host])]
        cause, remedy = f"no director has {address}", "add it to the virtual_ipaddress of a vrrp_instance"
    finding = Finding(WARNING if survey.missing else ERROR, "no-holder", cause, remedy)
    return receivers, [] if receivers else [Problem("", finding)]
