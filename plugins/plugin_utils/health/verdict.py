# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict on a cluster: a line for each address and service, and whether it serves; pure.

An error means that clients fail now. A fault that would matter only after a failover is a warning. A failed
request without an excuse is an error. The rules give its likely cause, and find what requests from one source cannot.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.health.records import ERROR, WARNING
from ansible_collections.lvs.cluster.plugins.module_utils.network import format_ports
from ansible_collections.lvs.cluster.plugins.module_utils.problems.catalogue import look_up
from ansible_collections.lvs.cluster.plugins.module_utils.problems.declaration import Source
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, drop_covered, merge_causes
from ansible_collections.lvs.cluster.plugins.module_utils.text import printable
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import drift, holders, measured, services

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
    problems: list[Finding]


class Verdict(NamedTuple):
    """serves None: no director was examined. unchecked: the servers on which the data path is not known."""

    serves: bool | None
    lines: list[str]
    problems: list[Finding]
    unchecked: list[str]
    services: dict[str, ServiceHealth]
    extent: str = ""
    """The line that says how many services serve, if only some do."""

    def render_problems(self) -> list[str]:
        """Format each cause once, with all services and hosts that it hits."""
        return [problem.render() for problem in merge_causes(self.problems)]

    def summarise_failure(self) -> list[str]:
        """Return the lines with the first problem and the extent in the headline. Some programs show only that."""
        headline = f"{self.lines[0]}: {self.render_problems()[0].splitlines()[0]}"
        if self.extent:
            headline += f" ({self.extent})"
        return [headline, *(line for line in self.lines[1:] if line != self.extent)]


def judge_cluster(survey: Survey, *, after_change: bool = False, had_services: bool = False) -> Verdict:
    """The verdict on one cluster.

    after_change: an election may have ended between the reports of two directors.
    had_services: it had virtual services before the change, so its VIPs are no floating IPs.
    """
    title = "the cluster" if survey.name == "default" else f"the cluster {survey.name}"
    if not survey.directors:
        return Verdict(None, [f"{title} was not checked: {_explain_lack_of_reports(survey)}"], [], [], {})

    holdings = {}
    for address, routers in survey.list_routers().items():
        holdings[address] = holders.judge_address(survey, address, routers, after_change=after_change)
    held = {address: holding.holders for address, holding in holdings.items()}
    health, results = _judge_services(survey, held)
    director_problems = list(_list_director_problems(survey, _index_masters(survey, held, health)))
    health.update(_judge_floating_ports(survey, held, health))
    if after_change:
        director_problems = [problem for problem in director_problems if not _is_outdated(problem, health)]
    for name, service in health.items():
        health[name] = _add_problems(survey, name, service, director_problems, holdings)

    problems = _merge_problems(survey, holdings, health, director_problems)
    lines = _format_lines(survey, holdings, health, results)
    unchecked = list(dict.fromkeys(name for result in results for name in result.unchecked))
    if _select_errors(problems):
        extent = _describe_extent(health, problems)
        if extent:
            lines.insert(0, extent)
        return Verdict(False, [f"{title} DOES NOT SERVE", *lines], problems, unchecked, health, extent)
    if not health and not holdings:
        return Verdict(None, [f"{title} has no VIP and no service", *lines], problems, unchecked, health)
    state = "serves"
    if not health and (had_services or not _tracks_own_service(survey)):
        state = "holds its VIPs, but no service is known on them"
    elif not any(one.service or one.evidence.counted for one in health.values()):
        state = "holds its VIPs, but no request has shown that it serves"
    return Verdict(True, [f"{title} {state}", *lines], problems, unchecked, health)


def _is_outdated(problem: Finding, health: Mapping[str, ServiceHealth]) -> bool:
    """An agent reports a failed probe until its next round. A play that has just repaired the service knows better."""
    service = health.get(problem.subject)
    if problem.code != "not-served" or service is None:
        return False
    return {service.evidence.grade, *service.evidence.grades.values()} == {measured.ALL_SERVED}


def _explain_lack_of_reports(survey: Survey) -> str:
    for expected in survey.expected.values():
        if expected["namespace"]:
            return f"it runs in the network namespace {expected['namespace']}"
    return "no director was examined"


def _index_masters(
    survey: Survey, held: Mapping[str, list[str]], health: Mapping[str, ServiceHealth]
) -> dict[str, list[str]]:
    """Return the directors that get the clients of each address, virtual router and service."""
    masters = dict(held)
    for address, routers in survey.list_routers().items():
        for host in held[address]:
            masters.setdefault(routers[host]["name"], []).append(host)
    for name, service in health.items():
        masters[name] = service.masters
    return masters


def _merge_problems(
    survey: Survey,
    holdings: Mapping[str, holders.Holding],
    health: Mapping[str, ServiceHealth],
    director_problems: list[Finding],
) -> list[Finding]:
    """Return each problem of the cluster once, the errors first."""
    problems = []
    for holding in holdings.values():
        problems += holding.problems
    for service in health.values():
        problems += service.problems
    problems += director_problems
    problems += drift.list_problems(survey)
    problems += measured.list_failed_probe_hosts(survey)
    problems = [problem for problem in dict.fromkeys(problems) if problem.code not in survey.ignored]
    return sorted(_drop_repetitions(problems), key=lambda problem: problem.level != ERROR)


def _format_lines(
    survey: Survey,
    holdings: Mapping[str, holders.Holding],
    health: Mapping[str, ServiceHealth],
    results: list[services.Result],
) -> list[str]:
    """Return the lines below the headline. Addresses with the same master and backups share one."""
    by_text: dict[str, list[str]] = {}
    for address, holding in holdings.items():
        by_text.setdefault(holding.text, []).append(address)
    lines = [f"{services.join_names(addresses)}: {text}" for text, addresses in by_text.items()]
    lines += [result.text for result in results]
    lines += measured.summarize({name: service.evidence for name, service in health.items()})
    if survey.missing:
        lines.append(f"not examined: {', '.join(survey.missing)}")
    return lines


def _describe_extent(health: Mapping[str, ServiceHealth], problems: list[Finding]) -> str:
    """Say how many services serve in spite of the errors, or return '' if that is true of none or of all."""
    general_errors = _select_errors(problems)
    for service in health.values():
        general_errors.difference_update(service.problems)
    count = 0
    for service in health.values():
        if _select_errors(service.problems):
            continue
        # An error of a whole host or VIP may hit any service, so then only requests can clear one.
        if not general_errors or service.evidence.grade == measured.ALL_SERVED:
            count += 1
    if count in (0, len(health)):
        return ""
    return f"{count} of its {len(health)} services {'does' if count == 1 else 'do'} serve"


def _select_errors(problems: list[Finding]) -> set[Finding]:
    return {problem for problem in problems if problem.level == ERROR}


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
    of_any_director: dict[str, Service] = {}
    for own in by_host.values():
        of_any_director.update(own)
    for name, sample in of_any_director.items():
        masters, unheld = services.find_receivers(survey, sample, held)
        service = next((by_host[host][name] for host in masters if name in by_host[host]), sample)
        evidence = measured.weigh_evidence(survey, name, service, masters, paths)
        fails = bool(evidence.describe_failures())
        result = services.judge_service(survey, service, masters, paths, requests_fail=fails)
        line = f"{printable(service.get('label', ''))} {name} ({_describe_methods(service)})".lstrip()
        if masters and service["address"] not in held:
            line += f" at {services.join_names(masters)}"
        line += ": REQUESTS FAIL; " if fails else ": "
        if _is_blocked(survey, masters, name):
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


def _is_blocked(survey: Survey, masters: list[str], service: str) -> bool:
    """Return whether one of these directors reports a fault of its own that fails the clients of a service."""
    findings = (finding for host in masters for finding in survey.list_findings(survey.directors[host]["findings"]))
    return any(finding.subject == service and _proves_outage(finding) for finding in findings)


def _proves_outage(finding: Finding) -> bool:
    return finding.level == ERROR and look_up(finding.code).fails_clients


def _add_problems(
    survey: Survey,
    name: str,
    health: ServiceHealth,
    director_problems: list[Finding],
    holdings: Mapping[str, holders.Holding],
) -> ServiceHealth:
    """Add to the problems of a service's servers those of its VIP, of its masters and of the probe."""
    address = health.service["address"] if health.service else survey.measurements[name][0][1]["address"]
    subject = name if health.service else address
    problems = [*health.problems]
    problems += [one for one in director_problems if one.host in health.masters and one.subject == subject]
    of_address = holdings[address].problems if address in holdings else []
    if not health.masters:
        problems += of_address
    errors = [problem for problem in (*problems, *of_address) if problem.level == ERROR]
    is_explained = any(finding.code not in survey.ignored for finding in errors)
    repeats_check = health.service is not None
    problems += measured.list_problems(name, health.evidence, is_explained=is_explained, repeats_check=repeats_check)
    # The findings of the probe and of real servers name their service only in the cause.
    problems = [one._replace(subject=name) if one.cause.startswith(f"{name}: ") else one for one in problems]
    return health._replace(problems=[problem for problem in problems if problem.code not in survey.ignored])


def _list_director_problems(survey: Survey, serving: Mapping[str, list[str]]) -> Iterator[Finding]:
    """serving: the directors that get the clients of each address, virtual router and service."""
    for host, report in survey.directors.items():
        is_active = any(host in each for each in serving.values())
        for finding in survey.list_findings(report["findings"]):
            if look_up(finding.code).not_in_verdict:
                continue
            is_affected = host in serving.get(finding.subject, ()) if finding.subject else is_active
            is_standby = not is_affected and finding.subject in serving
            if is_standby and finding.code in ("no-listener", "bound-elsewhere", "outside-network"):
                continue  # a service may start with the address, and the holder reports its network
            level = ERROR if is_affected and _proves_outage(finding) else WARNING
            yield finding.name_subject()._replace(level=level).on(host)


def _drop_repetitions(problems: list[Finding]) -> list[Finding]:
    """Drop an agent's warning where the verdict has the same fault by itself.

    That is one of that host or of the whole cluster, or the error of a master that sees the same cause.
    """
    by_subject: dict[str, list[Finding]] = {}
    for problem in problems:
        by_subject.setdefault(problem.subject, []).append(problem)
    kept = []
    for finding in problems:
        if finding.level == WARNING and finding.subject and Source.AGENT in look_up(finding.code).sources:
            others = [one for one in by_subject[finding.subject] if one.code != finding.code or one.level == ERROR]
            listed = [one for one in others if one.host in ("", finding.host) or one.cause == finding.cause]
            if not drop_covered([finding], listed):
                continue
        kept.append(finding)
    return kept
