# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judges the measurements of the client probe: which of them count, and what they say of each service; pure.

A served request always counts. A failed one does not if its source could not have been served on a healthy cluster.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import (
    NOT_MEASURED,
    REFUSED,
    SERVED,
    TIMEOUT,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health.admission import is_admitted
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import format_endpoint, list_addresses
from ansible_collections.lvs.cluster.plugins.module_utils.health.server_checks import is_within
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import make_finding
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.services import join_names
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Problem
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.targets import explain_absence

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import Measurement
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Server, Service
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.services import Paths
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Survey

NONE_SERVED, SOME_SERVED, ALL_SERVED = range(3)


class Evidence(NamedTuple):
    """What requests have shown of one service.

    counted: the measurements that count, each with the host that made it.
    reason: why there are none.
    """

    counted: list[tuple[str, Measurement]]
    reason: str = ""

    @property
    def grade(self) -> int | None:
        """NONE_SERVED, SOME_SERVED or ALL_SERVED. None if the service was not measured."""
        if not self.counted:
            return None
        if not self.describe_failures():
            return ALL_SERVED
        return SOME_SERVED if any(measurement["served"] for _host, measurement in self.counted) else NONE_SERVED

    def describe_failures(self) -> str:
        """Say which requests failed and how, or return ''."""
        parts = []
        for host, measurement in self.counted:
            if measurement["result"] != SERVED:
                endpoint = format_endpoint(measurement["address"], measurement["port"])
                target = "" if measurement["service"].endswith(endpoint) else f" to {endpoint}"
                failed = f"{measurement['sent'] - measurement['served']} of {measurement['sent']}"
                parts.append(f"{failed} requests from {host}{target} failed ({measurement['detail']})")
        return join_names(parts)


def weigh_evidence(
    survey: Survey, name: str, service: Service | None, masters: Sequence[str], paths: Paths
) -> Evidence:
    """Return the evidence about a service, or about a port of a floating IP (service None).

    Probe hosts decide if one of them can tell, because they are where the clients are. Otherwise directors do.
    """
    counted = []
    reasons = []
    for host, measurement in survey.measurements.get(name, ()):
        excuse = _find_excuse(survey, measurement, service, masters, paths)
        if excuse:
            reasons.append(f"{host} {excuse}")
        else:
            counted.append((host, measurement))
    if counted:
        return Evidence([row for row in counted if row[0] not in survey.expected] or counted)
    if not survey.is_probed:
        return Evidence([], "the probe is off")
    if not reasons and service:
        return Evidence([], explain_absence(service))
    return Evidence([], join_names(list(dict.fromkeys(reasons))))


def list_problems(name: str, evidence: Evidence, *, is_explained: bool) -> list[Problem]:
    """Return the findings of the probe about one service. is_explained: a rule has a finding about it."""
    if failures := evidence.describe_failures():
        remedy = "the other findings give the likely cause" if is_explained else ""
        return [Problem("", make_finding("probe-failed", "", f"{name}: {failures}", remedy))]
    for host, measurement in evidence.counted:
        if measurement["detail"]:
            cause = f"{name}: the check's request from {host} through the VIP got {measurement['detail']}"
            return [Problem("", make_finding("probe-differs", "", cause))]
    return []


def list_failed_probe_hosts(survey: Survey) -> list[Problem]:
    """Return a warning for each probe host on which the probe did not run."""
    return [
        Problem(host, make_finding("probe-host-failed", "", f"it sent no request: {error}"))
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
        served = sum(measurement["served"] for _host, measurement in counted)
        sent = sum(measurement["sent"] for _host, measurement in counted)
        lines.append(f"measured from {hosts}: {served} of {sent} requests served")
    by_reason: dict[str, list[str]] = {}
    for name, service in evidence.items():
        if not service.counted:
            by_reason.setdefault(service.reason, []).append(name)
    for reason, names in by_reason.items():
        lines.append(f"not measured, only inferred: {join_names(names)} ({reason})")
    return lines


def _find_excuse(
    survey: Survey, measurement: Measurement, service: Service | None, masters: Sequence[str], paths: Paths
) -> str:
    """Say why a measurement tells nothing about clients, in words that follow its host's name, or return ''."""
    if measurement["result"] == NOT_MEASURED:
        return measurement["detail"]
    if measurement["result"] not in (TIMEOUT, REFUSED):
        return ""
    name, source = measurement["service"], measurement["source"]
    servers = service["servers"] if service else []
    admissions = {host: survey.directors[host].get("admissions", {}).get(name, {}) for host in masters}
    for server in servers:
        host, path = paths.get((name, format_endpoint(server["address"], server["port"])), ("", None))
        if path and service and not service["snat"]:
            admissions.setdefault(host, path.get("admission", {}))
    for host, admission in admissions.items():
        if not is_admitted(source, admission):
            return f"is not among the sources that the firewall of {host} admits"
    if measurement["result"] == TIMEOUT and service and not service["snat"]:
        for server in servers:
            if server["method"] == "NAT" and _bypasses_master(survey, measurement, server, masters, paths):
                return "gets the responses of NAT servers directly, not through the master"
    return ""


def _bypasses_master(
    survey: Survey, measurement: Measurement, server: Server, masters: Sequence[str], paths: Paths
) -> bool:
    """Return whether a NAT server's responses to the probe take another path than those to clients, by design."""
    host, path = paths.get((measurement["service"], format_endpoint(server["address"], server["port"])), ("", None))
    if path is None:
        return is_within(server["address"], [measurement["source"]])
    if host in masters:
        return False
    networks = [address for link in survey.reports[host]["links"].values() for address in link["addresses"]]
    if is_within(measurement["source"].partition("/")[0], networks):
        return True
    gateways = {address for master in masters for address in list_addresses(survey.reports[master]["links"])}
    return path["gateway"] not in gateways and bool(gateways.intersection(path["routes"]))  # routes to some clients
