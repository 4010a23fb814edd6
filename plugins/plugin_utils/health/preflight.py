# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides from the hosts' reports whether a play may change anything; pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.health.director_checks import PREREQUISITES
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import ERROR, WARNING, Finding
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import handover, vrids
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import STRANGER, Problem, Survey

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Report


def check_privileges(reports: Mapping[str, Report]) -> list[Problem]:
    """An error for each host on which the play does not run as root."""
    remedy = "run the play with --become (and -K if sudo asks for a password), or set ansible_become: true"
    return [
        Problem(host, Finding(ERROR, "not-root", f"root is needed, and the play runs as {report['user']}", remedy))
        for host, report in reports.items()
        if not report["root"]
    ]


def check_cluster(survey: Survey, engines: Mapping[str, str]) -> list[Problem]:
    """The faults that a play cannot repair. engines: the engine that the play installs on each director."""
    problems = [
        Problem(host, finding)
        for host, report in survey.directors.items()
        for finding in survey.list_findings(report["findings"])
        if finding.code in PREREQUISITES
    ]
    problems += _check_new_addresses(survey)
    problems += vrids.check_vrids(survey)
    for host in survey.directors:
        refusal = handover.plan_handover(survey, host, engines.get(host, "agent"), engines).refusal
        problems += [Problem(host, refusal)] if refusal else []
    return [problem for problem in problems if problem.finding.code not in survey.ignored]


def list_pending(survey: Survey) -> list[str]:
    """The directors with an unconfirmed change. That stops no play, because the play ends the change first."""
    codes = {host: [Finding(*row).code for row in report["findings"]] for host, report in survey.directors.items()}
    return [host for host in codes if "change-pending" in codes[host]]


def list_silent(survey: Survey) -> list[str]:
    """Return the VIPs for which the directors have asked, and no host has responded."""
    asked = {address for report in survey.directors.values() for address in report["neighbours"]["answers"]}
    return [address for address in survey.list_routers() if address in asked and not survey.list_answers(address)]


def _check_new_addresses(survey: Survey) -> Iterator[Problem]:
    """A conflict over an address that the cluster has already stops nothing: the play may be what repairs it."""
    # Before the first play, a director that is not examined may hold the address with other software.
    is_certain = not survey.missing or any(report["configured"] for report in survey.directors.values())
    is_certain = is_certain or all(any(map(survey.list_answers, survey.addresses[host])) for host in survey.missing)
    for address, routers in survey.list_routers().items():
        reports = {host: report for host, report in survey.directors.items() if host in routers}
        new = [host for host, report in reports.items() if address not in (*report["configured"], *report["holds"])]
        if not new or address.startswith("fe80:") or any(address in one["holds"] for one in reports.values()):
            continue
        for owner in survey.list_owners(address, routers[new[0]]):
            if owner.kind == STRANGER:
                cause = f"the new VIP {address} is in use: {owner.name} answers for it"
                remedy = (
                    "choose a free address, or remove it from that host; to take it from that host on purpose, run the"
                    " play with -e lvs_ignore_findings=address-in-use"
                )
                yield Problem(new[0], Finding(ERROR if is_certain else WARNING, "address-in-use", cause, remedy))
