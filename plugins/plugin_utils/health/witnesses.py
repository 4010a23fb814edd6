# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the requests that run while a master's change is watched, and judges them; pure.

A master cannot reach its own DR services, so another host, the witness, sends the requests. A failure reverts the
change without a look at the hosts. So a service is watched only on paths on which the witness has been served; the
comparison after the change judges the others.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, TypedDict

from ansible_collections.lvs.cluster.plugins.module_utils.change import acceptance
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import NOT_MEASURED, SERVED, make_request
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Member
from ansible_collections.lvs.cluster.plugins.module_utils.network import is_within
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import measured, regressions, services
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.targets import reaches_every_server

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import Measurement, Target
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Service
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Survey
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.verdict import Verdict

_LASTING_FAULTS = ("no-listener", "bound-elsewhere", "udp-wildcard")
"""The findings of the preflight about a real server that no play repairs."""


class Watched(TypedDict):
    """A service whose requests must pass. It travels between plays as JSON.

    earlier: its name before the change.
    may_lose_some: a server is down, and may get clients until its check has failed.
    hints: what the play knew beforehand that would explain a failure.
    """

    earlier: str
    may_lose_some: bool
    hints: list[str]


Witnesses = dict[str, dict[str, Watched]]
"""The services that each witness watches, by their names."""


def plan_witnesses(
    survey: Survey, verdict: Verdict, baseline: Mapping[str, regressions.Before], warnings: Sequence[str] = ()
) -> dict[str, Witnesses]:
    """Return the witnesses of each master. The survey is from before the change, of the configuration to come."""
    plans: dict[str, Witnesses] = {}
    paths = services.index_paths(survey)
    for name, health in verdict.services.items():
        service = health.service
        earlier = _find_predecessor(name, service, verdict, baseline)
        witness = _choose_witness(survey, name, earlier, baseline[earlier]) if earlier else ""
        if not witness or (service and _may_bypass_master(survey, service, earlier, witness)):
            continue
        failing = {Member.parse(key).service for report in survey.directors.values() for key in report["reasons"]}
        if name in failing and service and not reaches_every_server(service):
            continue  # all requests of one source may go to the server that is down
        hints = [*select_warnings(service, warnings), *_list_lasting_faults(survey, name, paths)]
        for master in baseline[earlier]["masters"]:
            watched = plans.setdefault(master, {}).setdefault(witness, {})
            watched[name] = {"earlier": earlier, "may_lose_some": name in failing, "hints": hints}
    return plans


def _find_predecessor(
    name: str, service: Service | None, verdict: Verdict, baseline: Mapping[str, regressions.Before]
) -> str:
    """Of several masters, those that change later lack a new service, so it cannot be watched."""
    if name in baseline and (service is None or baseline[name]["is_running"]):
        return name
    for earlier, before in baseline.items():
        has_address = service is not None and bool(service["address"]) and service["address"] == before["address"]
        if earlier not in verdict.services and has_address and len(before["masters"]) == 1:
            return earlier
    return ""


def _choose_witness(survey: Survey, name: str, earlier: str, before: regressions.Before) -> str:
    """Prefer a probe host, because it is where the clients are. It sends nothing to a service that is replaced."""
    served = [host for host, grade in before["grades"].items() if grade == measured.ALL_SERVED]
    if served and earlier != name:
        served += [host for host, one in survey.measurements.get(name, ()) if _has_passed_master(one)]
    return min(served, key=lambda host: host in survey.expected, default="")


def _has_passed_master(measurement: Measurement) -> bool:
    return measurement["result"] != NOT_MEASURED and "server" not in measurement


def _may_bypass_master(survey: Survey, service: Service, earlier: str, witness: str) -> bool:
    """Return whether a NAT server of the new configuration may respond to the witness past the master."""
    is_client = witness not in survey.expected
    if service["snat"] or (is_client and earlier == service["name"]):
        return False
    sources = [
        measurement["source"]
        for host, measurement in survey.measurements.get(earlier, ())
        if host == witness and measurement["source"]
    ]
    present_methods: dict[str, str] = {}
    for report in survey.directors.values():
        if earlier in report["running"]:
            present_methods.update(report["running"][earlier]["methods"])
    servers = list(service["servers"])
    if "dns_pool" in service:
        servers.append(service["dns_pool"]["server"])
    for server in servers:
        is_new = present_methods.get(server["address"]) != server["method"]
        if server["method"] == "NAT" and (is_new or not sources or is_within(server["address"], sources)):
            return True
    return False


def select_warnings(service: Service | None, warnings: Iterable[str]) -> list[str]:
    """Return the warnings about the configuration that name a real server of this service."""
    addresses = {server["address"] for server in service["servers"]} if service else set()
    return [warning for warning in warnings if addresses.intersection(re.split(r"[,:]?\s", warning))]


def _list_lasting_faults(survey: Survey, name: str, paths: services.Paths) -> list[str]:
    faults = []
    for (service, _server), (host, path) in paths.items():
        if service == name:
            findings = survey.list_findings(path["findings"])
            faults += [finding.on(host).render() for finding in findings if finding.code in _LASTING_FAULTS]
    return faults


def drop_accepted(witnesses: Witnesses, accepted: Collection[str], *, is_protected: bool = False) -> Witnesses:
    """Return the plan without the services that lvs_accept_regressions names."""
    kept: Witnesses = {}
    for witness, watched in witnesses.items():
        for name, service in watched.items():
            names = acceptance.name_replacement(name, service["earlier"], is_protected=is_protected)
            if not acceptance.is_accepted(names, accepted):
                kept.setdefault(witness, {})[name] = service
    return kept


def select_targets(targets: Iterable[Target], watched: Collection[str]) -> list[Target]:
    """Return a witness's targets. It does not wait for a check to take a bad server out: clients fail meanwhile.

    A page that nobody has named must revert nothing, so a handshake takes its place.
    """
    selected: list[Target] = []
    for target in targets:
        if target["service"] in watched:
            request = make_request() if target["request"].get("is_guess") else target["request"].copy()
            request["is_checked"] = False
            selected.append({**target, "request": request})
    return selected


def describe_failures(
    witness: str, watched: Mapping[str, Watched], measurements: Iterable[Measurement]
) -> dict[str, str]:
    """Return the reason to revert for each service that has failed."""
    failures = {}
    for measurement in measurements:
        name = measurement["service"]
        service = watched[name]
        if measurement["result"] in (SERVED, NOT_MEASURED) or (service["may_lose_some"] and measurement["served"]):
            continue
        evidence = measured.Evidence([(witness, measurement)], "", {})
        problems = measured.list_problems(name, evidence, is_explained=bool(service["hints"]))
        lines = [regressions.format_headline(name, service["earlier"]), *(problem.render() for problem in problems)]
        failures[name] = "\n".join([*lines, *service["hints"]])
    return failures
