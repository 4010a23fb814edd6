# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict on a cluster: a line for each address and service, and whether it serves; pure.

An error means that clients fail now. A fault that would matter only after a failover is a warning. A failed
request is an error by itself. The rules give its likely cause, and find what requests from one source cannot.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.health.records import ERROR, WARNING, Finding
from ansible_collections.lvs.cluster.plugins.module_utils.network import format_ports
from ansible_collections.lvs.cluster.plugins.module_utils.problems.catalogue import look_up
from ansible_collections.lvs.cluster.plugins.module_utils.problems.declaration import Source
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import drop_covered
from ansible_collections.lvs.cluster.plugins.module_utils.text import printable
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import holders, measured, services
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Problem

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Service
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Survey


class ServiceHealth(NamedTuple):
    """A virtual service, or a port of a floating IP (service None).

    masters: the examined directors that get its clients.
    problems: all that concern it.
    """

    service: Service | None
    masters: list[str]
    evidence: measured.Evidence
    problems: list[Problem]


class Verdict(NamedTuple):
    """serves None: no director was examined. unchecked: the servers on which the data path is not known."""

    serves: bool | None
    lines: list[str]
    problems: list[Problem]
    unchecked: list[str]
    services: dict[str, ServiceHealth]


def judge_cluster(survey: Survey, *, after_change: bool = False, had_services: bool = False) -> Verdict:
    """The verdict on one cluster.

    after_change: an election may have ended between the reports of two directors.
    had_services: it had virtual services before the change, so its VIPs are no floating IPs.
    """
    title = "the cluster" if survey.name == "default" else f"the cluster {survey.name}"
    namespace = next((one["namespace"] for one in survey.expected.values() if one["namespace"]), "")
    if not survey.directors:
        reason = f"it runs in the network namespace {namespace}" if namespace else "no director was examined"
        return Verdict(None, [f"{title} was not checked: {reason}"], [], [], {})
    holdings = {
        address: holders.judge_address(survey, address, routers, after_change=after_change)
        for address, routers in survey.list_routers().items()
    }
    by_text: dict[str, list[str]] = {}
    for address, holding in holdings.items():
        by_text.setdefault(holding.text, []).append(address)
    lines = [f"{services.join_names(addresses)}: {text}" for text, addresses in by_text.items()]
    problems = [problem for holding in holdings.values() for problem in holding.problems]
    serving = {address: holding.holders for address, holding in holdings.items()}
    for address, routers in survey.list_routers().items():
        for host in holdings[address].holders:
            serving.setdefault(routers[host]["name"], []).append(host)
    held = {address: holding.holders for address, holding in holdings.items()}
    health, results = _judge_services(survey, held)
    serving.update({name: service.masters for name, service in health.items()})
    health.update(_judge_floating_ports(survey, held, health))
    director_problems = list(_list_director_problems(survey, serving))
    health = {
        name: _add_problems(survey, name, service, director_problems, holdings) for name, service in health.items()
    }
    lines += [result.text for result in results]
    lines += measured.summarize({name: service.evidence for name, service in health.items()})
    unchecked = list(dict.fromkeys(name for result in results for name in result.unchecked))
    problems += [problem for service in health.values() for problem in service.problems]
    problems += [*director_problems, *_compare_revisions(survey), *_compare_files(survey)]
    problems += measured.list_failed_probe_hosts(survey)
    problems += _compare_overrides(survey)
    problems = [problem for problem in dict.fromkeys(problems) if problem.finding.code not in survey.ignored]
    problems = _drop_repetitions(problems)
    serves = not any(problem.finding.level == ERROR for problem in problems)
    lines += [f"not examined: {', '.join(survey.missing)}"] if survey.missing else []
    problems.sort(key=lambda problem: problem.finding.level != ERROR)
    if serves and not health and not holdings:
        return Verdict(None, [f"{title} has no VIP and no service", *lines], problems, unchecked, health)
    state = "serves" if serves else "DOES NOT SERVE"
    if serves and not health and (had_services or not _tracks_own_service(survey)):
        state = "holds its VIPs, but no service is known on them"
    return Verdict(serves, [f"{title} {state}", *lines], problems, unchecked, health)


def _tracks_own_service(survey: Survey) -> bool:
    return any(router["trackers"] for expected in survey.expected.values() for router in expected["routers"])


def _judge_services(
    survey: Survey, held: Mapping[str, list[str]]
) -> tuple[dict[str, ServiceHealth], list[services.Result]]:
    """Return the health of each virtual service, and its result with the whole line."""
    paths = services.index_paths(survey)
    health = {}
    results = []
    by_host = {
        host: {service["name"]: service for service in survey.expected[host]["services"]} for host in survey.directors
    }
    for name, sample in {name: service for named in by_host.values() for name, service in named.items()}.items():
        masters, unheld = services.find_receivers(survey, sample, held)
        service = next((by_host[host][name] for host in masters if name in by_host[host]), sample)
        evidence = measured.weigh_evidence(survey, name, service, masters, paths)
        fails = bool(evidence.describe_failures())
        result = services.judge_service(survey, service, masters, paths, requests_fail=fails)
        line = f"{printable(service.get('label', ''))} {name} ({_describe_methods(service)})".lstrip()
        if masters and service["address"] not in held:
            line += f" at {services.join_names(masters)}"
        line += ": REQUESTS FAIL; " if fails else ": "
        if any(problem.finding.level == ERROR for problem in _list_own_findings(survey, masters, name)):
            line += "BLOCKED on the director; "
        health[name] = ServiceHealth(service, masters, evidence, [*unheld, *result.problems])
        results.append(result._replace(text=line + result.text))
    return health, results


def _describe_methods(service: Service) -> str:
    text = "+".join(sorted({server["method"] for server in service["servers"]})) or "no method"
    if service["snat"]:
        text += ", snat"
    if service["ports"]:
        text += f", {service['protocol']} {service['address']} ports {format_ports(service['ports'])}"
    return text


def _judge_floating_ports(
    survey: Survey, held: Mapping[str, list[str]], balanced: Collection[str]
) -> dict[str, ServiceHealth]:
    """Return the health of the ports in lvs_verify_ports. balanced: the names of the virtual services."""
    in_tables = {name for report in survey.directors.values() for name in report["table"]}
    health = {}
    for name, measurements in survey.measurements.items():
        masters = held.get(measurements[0][1]["address"])
        if masters is not None and name not in balanced and name not in in_tables:
            health[name] = ServiceHealth(None, masters, measured.weigh_evidence(survey, name, None, masters, {}), [])
    return health


def _list_own_findings(survey: Survey, masters: list[str], subject: str) -> list[Problem]:
    """Return what these directors report about a service or a VIP."""
    problems = []
    for host in masters:
        findings = survey.list_findings(survey.directors[host]["findings"])
        problems += [Problem(host, finding.name_subject()) for finding in findings if finding.subject == subject]
    return problems


def _add_problems(
    survey: Survey,
    name: str,
    health: ServiceHealth,
    director_problems: list[Problem],
    holdings: Mapping[str, holders.Holding],
) -> ServiceHealth:
    """Add to the problems of a service's servers those of its VIP, of its masters and of the probe."""
    address = health.service["address"] if health.service else survey.measurements[name][0][1]["address"]
    own = _list_own_findings(survey, health.masters, name if health.service else address)
    causes = {(host, finding.cause) for host, finding in own}
    problems = list(health.problems)
    problems += [problem for problem in director_problems if (problem.host, problem.finding.cause) in causes]
    of_address = holdings[address].problems if address in holdings else []
    if not health.masters:
        problems += of_address
    errors = [problem.finding for problem in (*problems, *of_address) if problem.finding.level == ERROR]
    is_explained = any(finding.code not in survey.ignored for finding in errors)
    problems += measured.list_problems(name, health.evidence, is_explained=is_explained)
    return health._replace(problems=[problem for problem in problems if problem.finding.code not in survey.ignored])


def _compare_revisions(survey: Survey) -> Iterator[Problem]:
    """A director that missed a play serves by an older file after a failover."""
    revisions = {host: report["revision"] for host, report in survey.directors.items() if report["revision"]}
    if len(set(revisions.values())) > 1:
        listed = ", ".join(f"{host} {revision}" for host, revision in revisions.items())
        cause = f"the directors run different revisions: {listed}"
        yield Problem("", Finding(WARNING, "revisions-differ", cause, "run lvs.cluster.site for all directors"))


def _compare_overrides(survey: Survey) -> Iterator[Problem]:
    """Without a peer link, an agent that was down lacks drains and run-time weights until a play brings them."""
    stored = {host: report["overrides"] for host, report in survey.directors.items() if report["overrides"] is not None}
    every = {override for overrides in stored.values() for override in overrides}
    for host, overrides in stored.items():
        if missing := sorted(every.difference(overrides)):
            cause = f"it lacks what is set on another director: {services.join_names(missing)}"
            remedy = (
                "run lvs.cluster.site for all directors, or lvs.cluster.drain or lvs.cluster.weight for that server"
            )
            yield Problem(host, Finding(WARNING, "overrides-differ", cause, remedy))


def _compare_files(survey: Survey) -> Iterator[Problem]:
    """Directors may not run the description, as after a rollback."""
    for host, report in survey.directors.items():
        if report["revision"] and host in survey.digests and report["digest"] != survey.digests[host]:
            cause = f"it runs revision {report['revision']}, whose file is not that of the cluster configuration"
            remedy = "after a rollback, restore the configuration of that revision; otherwise run lvs.cluster.site"
            yield Problem(host, Finding(WARNING, "not-applied", cause, remedy))


def _list_director_problems(survey: Survey, serving: Mapping[str, list[str]]) -> Iterator[Problem]:
    """serving: the directors that get the clients of each address, virtual router and service."""
    for host, report in survey.directors.items():
        is_active = any(host in each for each in serving.values())
        for finding in survey.list_findings(report["findings"]):
            is_affected = host in serving.get(finding.subject, ()) if finding.subject else is_active
            is_standby = not is_affected and finding.subject in serving
            if is_standby and finding.code in ("no-listener", "bound-elsewhere", "outside-network"):
                continue  # a service may start with the address, and the holder reports its network
            level = finding.level if is_affected and not look_up(finding.code).no_outage else WARNING
            yield Problem(host, finding.name_subject()._replace(level=level))


def _drop_repetitions(problems: list[Problem]) -> list[Problem]:
    """Drop an agent's warning where the verdict has the same fault for that host, or for the cluster, by itself."""
    by_subject: dict[str, list[Problem]] = {}
    for problem in problems:
        by_subject.setdefault(problem.finding.subject, []).append(problem)
    kept = []
    for problem in problems:
        host, finding = problem
        if finding.level == WARNING and finding.subject:
            others = [other.finding for other in by_subject[finding.subject] if other.host in ("", host)]
            listed = [other for other in others if other.code != finding.code or other.level == ERROR]
            if Source.AGENT in look_up(finding.code).sources and not drop_covered([finding], listed):
                continue
        kept.append(problem)
    return kept
