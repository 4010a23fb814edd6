# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the services of a cluster before and after a change, to decide whether it is reverted; pure.

Only what worked counts, so a site that is down can always be repaired. A service may be removed, unless a failing one
takes its place. A failure that the change cannot have caused does not count, nor does that of a page which nobody has
named. Each sender of requests is compared with itself.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import TYPE_CHECKING, NamedTuple, TypedDict

from ansible_collections.lvs.cluster.plugins.module_utils import network
from ansible_collections.lvs.cluster.plugins.module_utils.change import acceptance
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import TIMEOUT
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import ERROR, Member
from ansible_collections.lvs.cluster.plugins.module_utils.health.server_checks import find_weight
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServiceKey
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import measured

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.change.untouched import Untouched
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import RunningService, Service
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Survey
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.verdict import ServiceHealth, Verdict

_DEAD_SERVER = "master dead-server"


class Before(TypedDict):
    """A service before a change. It travels between plays as JSON.

    masters: the directors that got its clients.
    is_running: they have it in their tables. Otherwise only the configuration that is to come has it.
    servers: the addresses of the real servers in the masters' tables.
    active: those among them that got clients.
    has_server: one of these was no sorry server.
    grade, grades: `declared_grade` and `grades` of measured.Evidence.
    errors: `HOST CODE` for each error of the rules. HOST is `master` for whichever director gets the clients.
    """

    address: str
    port: int
    masters: list[str]
    is_running: bool
    servers: list[str]
    active: list[str]
    has_server: bool
    grade: int | None
    grades: dict[str, int]
    errors: list[str]


class Regression(NamedTuple):
    """names: the service, and the one that it replaces. directors: the changed ones that get or got its clients."""

    names: list[str]
    directors: list[str]
    text: str


def record_baseline(survey: Survey, verdict: Verdict) -> dict[str, Before]:
    """Return the services that the directors run now. The survey may be of the configuration that is to come."""
    baseline: dict[str, Before] = {}
    for name, health in verdict.services.items():
        if health.masters or health.evidence.counted:
            baseline[name] = _record_service(survey, name, health)
    for host, report in survey.directors.items():
        for name, running in report.get("running", {}).items():
            if running["is_local"] and name not in verdict.services:
                before = baseline.setdefault(name, _record_removed(survey, name, running))
                before["masters"].append(host)
    return baseline


def list_failing_masters(baseline: Mapping[str, Before]) -> list[str]:
    """Return the directors whose clients are not served."""
    masters = []
    for before in baseline.values():
        if before["errors"] or not _worked(before, ()):
            masters += before["masters"]
    return list(dict.fromkeys(masters))


def list_unrelated(survey: Survey, baseline: Mapping[str, Before], verdict: Verdict, untouched: Untouched) -> list[str]:
    """Return the services whose failures, if they have any, the change cannot have caused."""
    unrelated = []
    for name, health in verdict.services.items():
        before = baseline.get(name)
        if before is None or health.service is None or before["masters"] != health.masters:
            continue
        key = ServiceKey.parse(name)
        if key in untouched.services:
            unrelated.append(name)
            continue
        died = _list_died(survey, health.service, before)
        if not died or not died.issubset(untouched.servers.get(key, ())):
            continue
        # A dead server explains some failed requests, but so would a new server or a new setting.
        lowest_grade = measured.SOME_SERVED if key in untouched.pools else measured.ALL_SERVED
        explains_requests = all(grade >= lowest_grade for grade in health.evidence.grades.values())
        if explains_requests and set(_list_rule_errors(health)) <= {_DEAD_SERVER}:
            unrelated.append(name)
    return unrelated


def _list_died(survey: Survey, service: Service, before: Before) -> set[str]:
    """Return the servers that are down at a master, and that got clients before the change or get them now."""
    died = set()
    for host in before["masters"]:
        report = survey.directors[host]
        for server in service["servers"]:
            member = Member.of(service, server)
            is_used = server["address"] in before["active"] or find_weight(report["table"], service, server)
            if is_used and str(member) in report["reasons"]:
                died.add(network.format_endpoint(server["address"], server["port"]))
    return died


def find_regressions(
    baseline: Mapping[str, Before], verdict: Verdict, changed: Collection[str], unrelated: Collection[str] = ()
) -> list[Regression]:
    """Return the services that the change has broken.

    changed: the directors that got the change.
    unrelated: the result of `list_unrelated`.
    """
    regressions = []
    for name, health in verdict.services.items():
        earlier = _find_better_predecessor(baseline, verdict, name)
        if not earlier or name in unrelated:
            continue
        directors = [host for host in health.masters if host in changed]
        if not directors:  # the change may have moved the VIP to another director, or to none
            directors = [host for host in baseline[earlier]["masters"] if host in changed]
        if directors:
            lines = [format_headline(name, earlier), *_describe_failure(baseline[earlier], health)]
            regressions.append(Regression([name, earlier], directors, "\n".join(lines)))
    return regressions


def _describe_failure(before: Before, health: ServiceHealth) -> list[str]:
    errors = [problem.render() for problem in health.problems if problem.level == ERROR]
    if errors:
        return errors
    lines = [f"requests from {', '.join(_list_worse_hosts(before, health))} are no longer served"]
    if health.evidence.reason:
        lines.append(health.evidence.reason)
    return lines


def format_headline(name: str, earlier: str) -> str:
    """Say that a service has stopped working. earlier: its name before the change."""
    if earlier == name:
        return f"{name} worked before the change, and fails now"
    return f"{earlier} worked, and {name}, which replaces it, fails"


def format_rejections(
    regressions: list[Regression], accepted: Collection[str], *, is_protected: bool = False
) -> dict[str, str]:
    """Return why each director rejects the change. accepted: lvs_accept_regressions."""
    rejected = []
    for regression in regressions:
        names = acceptance.name_replacement(*regression.names, is_protected=is_protected)
        if not acceptance.is_accepted(names, accepted):
            rejected.append(regression)
    remedy = acceptance.format_remedy([regression.names[0] for regression in rejected], accepted)
    texts: dict[str, list[str]] = {}
    for regression in rejected:
        for host in regression.directors:
            texts.setdefault(host, []).append(regression.text)
    return {host: "\n".join([*lines, remedy]) for host, lines in texts.items()}


def _record_service(survey: Survey, name: str, health: ServiceHealth) -> Before:
    address, port = _locate(name, health.service)
    reports = [survey.directors[host] for host in health.masters or survey.directors]
    before: Before = {
        "address": address,
        "port": port,
        "masters": health.masters,
        "is_running": all(name in report.get("running", {}) for report in reports),
        "servers": [],
        "active": [],
        "has_server": health.service is None,
        "grade": health.evidence.declared_grade,
        "grades": health.evidence.grades,
        "errors": _list_rule_errors(health),
    }
    for host in health.masters:
        report = survey.directors[host]
        running = report.get("running", {}).get(name)
        if running is None or health.service is None:
            continue
        _add_table(before, running, health.service, health.evidence)
    return before


def _add_table(before: Before, running: RunningService, service: Service, evidence: measured.Evidence) -> None:
    """Add to the record what one master's table has. service: as it will be after the change."""
    methods = {server["address"]: server["method"] for server in service["servers"]}
    regular = {server["address"] for server in service["servers"] if not server["sorry"]}
    only_sorry = methods.keys() - regular
    before["servers"] += running["methods"]
    before["active"] += running["active"]
    if not only_sorry.issuperset(running["active"]):
        before["has_server"] = True
    # The rules have judged the new configuration. Where the table differs, their errors do not affect clients yet.
    changes_method = any(methods.get(address, method) != method for address, method in running["methods"].items())
    if changes_method:
        before["errors"] = []
        if evidence.declared_grade == measured.NONE_SERVED:  # the judge did not know the path that they took
            before["grade"] = None
    elif evidence.declared_grade == measured.ALL_SERVED or not regular.issuperset(running["active"]):
        before["errors"] = [error for error in before["errors"] if error != "master no-server"]


def _record_removed(survey: Survey, name: str, running: RunningService) -> Before:
    evidence = measured.weigh_evidence(survey, name, None, [], {})
    grade = evidence.grade
    has_timed_out = any(measurement["result"] == TIMEOUT for _host, measurement in evidence.counted)
    if has_timed_out and "NAT" in running["methods"].values():
        grade = None  # no real server has reported whether its responses to the probe pass the master
    return {
        "address": running["address"],
        "port": running["port"],
        "masters": [],
        "is_running": True,
        "servers": list(running["methods"]),
        "active": running["active"],
        "has_server": bool(running["active"]),
        "grade": grade,
        "grades": evidence.grades,
        "errors": [],
    }


def _locate(name: str, service: Service | None) -> tuple[str, int]:
    if service:
        return service["address"], service["port"]
    key = ServiceKey.parse(name)
    return key.address, key.port


def _list_rule_errors(health: ServiceHealth) -> list[str]:
    errors = []
    for finding in health.problems:
        if finding.level == ERROR and finding.code != "probe-failed":
            errors.append(f"{'master' if finding.host in health.masters else finding.host} {finding.code}")
    return errors


def _worked(before: Before, errors: Collection[str]) -> bool:
    """Return whether a service was healthy. errors: those after the change; one that it had already shows otherwise."""
    is_served = before["grade"] in (None, measured.ALL_SERVED)
    return before["has_server"] and is_served and not set(before["errors"]).intersection(errors)


def _find_better_predecessor(baseline: Mapping[str, Before], verdict: Verdict, name: str) -> str:
    """Return the name under which a service was better before the change, or ''."""
    health = verdict.services[name]
    if name in baseline and _has_regressed(baseline[name], health):
        return name
    if name in baseline and baseline[name]["is_running"]:
        return ""
    for earlier, before in baseline.items():
        is_replaced = earlier not in verdict.services and _replaces(name, health.service, before)
        if is_replaced and _has_regressed(before, health):
            return earlier
    return ""


def _has_regressed(before: Before, health: ServiceHealth) -> bool:
    """Return whether a service is worse than before the change, by the requests or else by the rules."""
    if health.evidence.declared_grade != measured.ALL_SERVED and _list_worse_hosts(before, health):
        return True
    errors = _list_rule_errors(health)
    if before["grade"] == measured.SOME_SERVED and not health.evidence.grades:
        # Requests cannot tell any more whether the rest is served. A dead server may be the earlier fault.
        return bool(set(errors) - {*before["errors"], _DEAD_SERVER})
    if not _worked(before, errors):
        return False
    return bool(errors) or _fails_former_master(before, health)


def _fails_former_master(before: Before, health: ServiceHealth) -> bool:
    """Return whether the VIP has moved, and the director that served all requests is now not served itself.

    A master sends nothing to its own VIP, so in a pair no sender can be compared with itself after a move.
    """
    grades = health.evidence.grades
    has_common_sender = any(host in grades for host in before["grades"])
    if before["grade"] != measured.ALL_SERVED or has_common_sender:
        return False
    has_failed = health.evidence.declared_grade not in (None, measured.ALL_SERVED)
    return has_failed and any(grades[host] != measured.ALL_SERVED for host in before["masters"] if host in grades)


def _list_worse_hosts(before: Before, health: ServiceHealth) -> list[str]:
    return [host for host, grade in health.evidence.grades.items() if grade < before["grades"].get(host, grade)]


def _replaces(name: str, service: Service | None, removed: Before) -> bool:
    """Return whether a new service has the VIP or a real server of one that is gone."""
    address, _port = _locate(name, service)
    servers = {server["address"] for server in service["servers"]} if service else set()
    return (bool(address) and address == removed["address"]) or bool(servers.intersection(removed["servers"]))
