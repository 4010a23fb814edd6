# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judges the measurements of the client probe: which of them count, and what they say of each service; pure.

A served request always counts. A failed one does unless client_probe/judge.py finds an excuse.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.judge import Excuse, find_excuse
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import (
    BAD_RESPONSE,
    NOT_MEASURED,
    SERVED,
    format_detail,
    read_symptom,
)
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.remedies import choose_remedy
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import format_endpoint
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.failures import collect_facts
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.services import join_names
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.targets import explain_absence

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import Measurement
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Service
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.services import Paths
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Survey

NONE_SERVED, SOME_SERVED, ALL_SERVED = range(3)


class Evidence(NamedTuple):
    """What requests have shown of one service.

    counted: the measurements that count, each with the host that made it.
    reason: why there are none.
    grades: NONE_SERVED, SOME_SERVED or ALL_SERVED for each host that sent requests, to compare it with itself after a
        change. Failures with an excuse are included, unless the rules can tell instead. Of a request for a page that
        nobody has named, only the connection is graded.
    remedy: how to get certainty, if `reason` is only a guess.
    """

    counted: list[tuple[str, Measurement]]
    reason: str
    grades: dict[str, int]
    remedy: str = ""
    declared_grade: int | None = None
    """Like `grade`, but without the failures of a page that nobody has named."""
    methods: frozenset[str] | None = None
    """The forwarding methods of the real servers, if they are known. A floating IP has none."""

    @property
    def grade(self) -> int | None:
        """NONE_SERVED, SOME_SERVED or ALL_SERVED. None if the service was not measured."""
        return _grade([measurement for _host, measurement in self.counted]) if self.counted else None

    def describe_failures(self) -> str:
        """Say which requests failed and how, or return ''."""
        parts = []
        for host, measurement in self.counted:
            if measurement["result"] != SERVED:
                endpoint = format_endpoint(measurement["address"], measurement["port"])
                target = "" if measurement["service"].endswith(endpoint) else f" to {endpoint}"
                failed = f"{measurement['sent'] - measurement['served']} of {measurement['sent']}"
                kind = "handshakes" if measurement.get("is_handshake") else "requests"
                parts.append(f"{failed} {kind} from {host}{target} failed ({format_detail(measurement)})")
        return join_names(parts)


def weigh_evidence(
    survey: Survey, name: str, service: Service | None, masters: Sequence[str], paths: Paths
) -> Evidence:
    """Return the evidence about a service, or about a port of a floating IP (service None).

    Probe hosts decide if one of them can tell, because they are where the clients are. Otherwise directors do.
    """
    counted = []
    at_servers = []
    excused: list[tuple[str, Excuse]] = []
    graded_by_host: dict[str, list[Measurement]] = {}
    grade_limit = ALL_SERVED
    for host, measurement in survey.measurements.get(name, ()):
        excuse, graded = None, measurement
        if measurement["result"] == NOT_MEASURED:
            excuse = Excuse(measurement["detail"], may_hide_outage=False)
        elif measurement["result"] != SERVED:
            facts = collect_facts(survey, host, measurement, service, masters, paths)
            excuse = find_excuse(facts)
            if facts.fails_only_guessed_page:
                graded = {**measurement, "result": SERVED, "served": measurement["sent"]}
        if excuse:
            excused.append((host, excuse))
        elif "server" in measurement:
            at_servers.append((host, measurement))
            # A failing server counts against every sender, wherever the scheduler has led that sender's own requests.
            grade_limit = min(grade_limit, _grade([graded]))
        else:
            counted.append((host, measurement))
        if "server" not in measurement and (excuse is None or excuse.may_hide_outage):
            graded_by_host.setdefault(host, []).append(graded)

    grades = {host: min(grade_limit, _grade(measurements)) for host, measurements in graded_by_host.items()}
    if "probe-failed" in survey.ignored:
        grades = {}
    if counted or at_servers:
        of_probe_hosts = [(host, measurement) for host, measurement in counted if host not in survey.expected]
        counted = of_probe_hosts or counted
        of_counted_hosts = [graded for host, _measurement in counted for graded in graded_by_host[host]]
        declared_grade = min(grade_limit, _grade(of_counted_hosts))
        methods = _collect_methods(service)
        return Evidence(counted + at_servers, "", grades, declared_grade=declared_grade, methods=methods)
    remedy = next((excuse.remedy for _host, excuse in excused if excuse.remedy), "")
    return Evidence([], _explain_lack_of_evidence(survey, service, excused), grades, remedy)


def _collect_methods(service: Service | None) -> frozenset[str] | None:
    """Return the forwarding methods of a service: none for a floating IP, and None if the file names no server."""
    if service is None:
        return frozenset()
    return frozenset(server["method"] for server in service["servers"]) or None


def _explain_lack_of_evidence(survey: Survey, service: Service | None, excused: Sequence[tuple[str, Excuse]]) -> str:
    if not survey.is_probed:
        return "the probe is off"
    if service and not excused:
        return explain_absence(service)
    return join_names(list(dict.fromkeys(f"{host} {excuse.text}" for host, excuse in excused)))


def list_problems(name: str, evidence: Evidence, *, is_explained: bool, repeats_check: bool = True) -> list[Finding]:
    """Return the findings of the probe about one service. is_explained: a rule has a finding about it."""
    if failures := evidence.describe_failures():
        failing = {host for host, measurement in evidence.counted if measurement["result"] != SERVED}
        served = [host for host, grade in evidence.grades.items() if grade == ALL_SERVED and host not in failing]
        if served and evidence.grade == evidence.declared_grade:
            failures += f"; those from {join_names(served)} were served"
        remedy = _choose_remedy(evidence, is_explained=is_explained)
        return [make_finding("probe-failed", "", f"{name}: {failures}", remedy)]
    if evidence.remedy:
        cause = f"{name}: requests failed, but {evidence.reason}"
        return [make_finding("probe-inconclusive", "", cause, evidence.remedy)]
    for host, measurement in evidence.counted:
        if measurement["detail"] and repeats_check:
            cause = f"{name}: the check's request from {host} through the VIP got {measurement['detail']}"
            return [make_finding("probe-differs", "", cause)]
    return []


def _choose_remedy(evidence: Evidence, *, is_explained: bool) -> str:
    """Return the remedy for the most telling failure: a bad response, or else a failed request to a single server."""
    failed = (measurement for _host, measurement in evidence.counted if measurement["result"] != SERVED)
    worst = max(failed, key=lambda measurement: (measurement["result"] == BAD_RESPONSE, "server" in measurement))
    symptom = read_symptom(worst)
    if is_explained and symptom.kind is not FailureKind.EXPIRED:
        return "the other findings give the likely cause"
    if evidence.methods is None and not symptom.has_connected:
        return ""
    remedy = choose_remedy(worst["result"], symptom, evidence.methods or (), is_direct="server" in worst)
    if symptom.has_connected or "server" in worst:
        return remedy
    return f"{remedy}; if only the probe's source is blocked, name a host among the clients in lvs_probe_hosts"


def list_failed_probe_hosts(survey: Survey) -> list[Finding]:
    """Return a warning for each probe host on which the probe did not run."""
    return [
        make_finding("probe-host-failed", "", f"it sent no request: {error}").on(host)
        for host, error in survey.probe_errors.items()
    ]


def summarize(evidence: Mapping[str, Evidence]) -> list[str]:
    """Return the verdict's lines about what was measured from where, and what is only inferred."""
    if not evidence:
        return ["not measured, only inferred: there is no virtual service, and no request went to lvs_verify_ports"]
    counted = [row for service in evidence.values() for row in service.counted]
    lines = []
    if counted:
        hosts = join_names(list(dict.fromkeys(host for host, _measurement in counted)))
        lines.append(f"measured from {hosts}: {_count_results([measurement for _host, measurement in counted])}")
    by_reason: dict[str, list[str]] = {}
    for name, service in evidence.items():
        if not service.counted:
            by_reason.setdefault(service.reason, []).append(name)
    for reason, names in by_reason.items():
        lines.append(f"not measured, only inferred: {join_names(names)} ({reason})")
    return lines


def _count_results(measurements: Sequence[Measurement]) -> str:
    """Count requests and handshakes apart: the kernel completes a handshake for a frozen server too."""
    requests = [measurement for measurement in measurements if not measurement.get("is_handshake")]
    handshakes = [measurement for measurement in measurements if measurement.get("is_handshake")]
    parts = []
    if requests:
        parts.append(f"{_format_share(requests)} requests served")
    if handshakes:
        names = join_names(list(dict.fromkeys(measurement["service"] for measurement in handshakes)))
        parts.append(f"{_format_share(handshakes)} handshakes completed, but no response tested, for {names}")
    return "; ".join(parts)


def _format_share(measurements: Sequence[Measurement]) -> str:
    return f"{sum(one['served'] for one in measurements)} of {sum(one['sent'] for one in measurements)}"


def _grade(measurements: Sequence[Measurement]) -> int:
    if all(measurement["result"] == SERVED for measurement in measurements):
        return ALL_SERVED
    return SOME_SERVED if any(measurement["served"] for measurement in measurements) else NONE_SERVED
