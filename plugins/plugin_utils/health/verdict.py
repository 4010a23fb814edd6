# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict on a cluster: a line for each address and service, and whether it serves; pure.

An error means that clients fail now. A fault that would matter only after a failover is a warning.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.health.director_checks import PREREQUISITES
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import ERROR, WARNING, Finding
from ansible_collections.lvs.cluster.plugins.module_utils.network import format_ports
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import holders, services
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Problem

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Survey

_HARMLESS_NOW = ("vrrp-blocked", "engine-stuck", "link-down", *PREREQUISITES)
"""Faults of a director whose effect on clients shows in the holders or in the table, if they have any."""


class Verdict(NamedTuple):
    """serves None: no director was examined. unchecked: the servers on which the clients' path is not known."""

    serves: bool | None
    lines: list[str]
    problems: list[Problem]
    unchecked: list[str]


def judge_cluster(survey: Survey, *, after_change: bool = False) -> Verdict:
    """The verdict on one cluster. after_change: an election may have ended between the reports of two directors."""
    title = "the cluster" if survey.name == "default" else f"the cluster {survey.name}"
    namespace = next((one["namespace"] for one in survey.expected.values() if one["namespace"]), "")
    if not survey.directors:
        reason = f"it runs in the network namespace {namespace}" if namespace else "no director was examined"
        return Verdict(None, [f"{title} was not checked: {reason}"], [], [])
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
    results = _judge_services(survey, {address: holding.holders for address, holding in holdings.items()})
    serving.update({name: receivers for name, (receivers, _result) in results.items()})
    lines += [result.text for _receivers, result in results.values()]
    problems += [problem for _receivers, result in results.values() for problem in result.problems]
    unchecked = list(dict.fromkeys(name for _receivers, result in results.values() for name in result.unchecked))
    problems += [*_list_director_problems(survey, serving), *_compare_revisions(survey), *_compare_files(survey)]
    problems += _compare_overrides(survey)
    problems = [problem for problem in dict.fromkeys(problems) if problem.finding.code not in survey.ignored]
    serves = not any(problem.finding.level == ERROR for problem in problems)
    lines += [f"not examined: {', '.join(survey.missing)}"] if survey.missing else []
    problems.sort(key=lambda problem: problem.finding.level != ERROR)
    return Verdict(serves, [f"{title} {'serves' if serves else 'DOES NOT SERVE'}", *lines], problems, unchecked)


def _judge_services(survey: Survey, held: Mapping[str, list[str]]) -> dict[str, tuple[list[str], services.Result]]:
    """The directors that get the clients of each service, and its result with the whole line."""
    paths, results = services.index_paths(survey), {}
    every = {one["name"]: one for host in survey.directors for one in survey.expected[host]["services"]}
    for name, service in every.items():
        receivers, unheld = services.find_receivers(survey, service, held)
        own = next(
            (one for host in receivers for one in survey.expected[host]["services"] if one["name"] == name), service
        )
        text, problems, unchecked = services.judge_service(survey, own, receivers, paths)
        methods = "+".join(sorted({server["method"] for server in own["servers"]})) or "no method"
        methods += ", snat" if own["snat"] else ""
        ports = format_ports(own["ports"])
        methods += f", {own['protocol']} {own['address']} ports {ports}" if ports else ""
        place = f" at {services.join_names(receivers)}" if receivers and service["address"] not in held else ""
        faults = [one for host in receivers for one in survey.list_findings(survey.directors[host]["findings"])]
        blocked = any(one.subject == name and one.level == ERROR for one in faults)
        line = f"{name} ({methods}){place}: {'BLOCKED on the director; ' if blocked else ''}{text}"
        results[name] = receivers, services.Result(line, [*unheld, *problems], unchecked)
    return results


def _compare_revisions(survey: Survey) -> Iterator[Problem]:
    """A director that missed a play serves by an older file after a failover."""
    revisions = {host: report["revision"] for host, report in survey.directors.items() if report["revision"]}
    if len(set(revisions.values())) > 1:
        listed = ", ".join(f"{host} {revision}" for host, revision in revisions.items())
        cause = f"the directors run different revisions: {listed}"
        yield Problem("", Finding(WARNING, "revisions-differ", cause, "run lvs.cluster.site for all directors"))


def _compare_overrides(survey: Survey) -> Iterator[Problem]:
    """Each agent stores its own drains and run-time weights, so one that was added or reinstalled has none."""
    stored = {host: report["overrides"] for host, report in survey.directors.items() if report["overrides"] is not None}
    every = {override for overrides in stored.values() for override in overrides}
    for host, overrides in stored.items():
        if missing := sorted(every.difference(overrides)):
            cause = f"it lacks what is set on another director: {services.join_names(missing)}"
            remedy = "run lvs.cluster.drain or lvs.cluster.weight for that server again, on all directors"
            yield Problem(host, Finding(WARNING, "overrides-differ", cause, remedy))


def _compare_files(survey: Survey) -> Iterator[Problem]:
    """Directors may not run the description, as after a rollback."""
    for host, report in survey.directors.items():
        if report["revision"] and host in survey.digests and report["digest"] != survey.digests[host]:
            cause = f"it runs revision {report['revision']}, whose file is not that of the description"
            remedy = "after a rollback, restore the description of that revision; otherwise run lvs.cluster.site"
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
            level = finding.level if is_affected and finding.code not in _HARMLESS_NOW else WARNING
            yield Problem(host, finding.name_subject()._replace(level=level, subject=""))
