# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides from the hosts' reports whether a play may change anything; pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.health.director_checks import PREREQUISITES
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import ERROR, WARNING, Finding, Member
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import handover, services, vrids
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import STRANGER, Survey

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import (
        DirectorReport,
        ExpectedServer,
        Report,
        Service,
    )

_NOT_LISTENING = ("no-listener", "bound-elsewhere")
_WITHOUT_NFT = (
    "nft is missing and could not be installed, so a move of a VIP can reset connections; the short form therefore"
    " gives this cluster neither short timers nor a failback"
)


def check_privileges(reports: Mapping[str, Report]) -> list[Finding]:
    """Return an error for each host on which the play does not run as root."""
    remedy = "run the play with --become (and -K if sudo asks for a password), or set ansible_become: true"
    problems = []
    for host, report in reports.items():
        if not report["root"]:
            cause = f"root is needed, and the play runs as {report['user']}"
            problems.append(Finding(ERROR, "not-root", cause, remedy).on(host))
    return problems


def check_cluster(survey: Survey, engines: Mapping[str, str]) -> list[Finding]:
    """Return the errors that refuse the play, and warnings. engines: the one that it installs on each director."""
    problems = [*_check_prerequisites(survey, engines), *_check_new_addresses(survey), *_check_new_servers(survey)]
    problems += vrids.check_vrids(survey)
    for host in list_lacking_nft(survey, engines):
        if survey.directors[host]["nft"] == "unavailable" and not _needs_nft(survey.directors[host]):
            problems.append(Finding(WARNING, "nft-missing", _WITHOUT_NFT, "install the package nftables").on(host))
    for host, report in survey.directors.items():
        problems += [Finding(*row).on(host) for row in report.get("unsafe_scripts", ())]
        refusal = handover.plan_handover(survey, host, engines.get(host, "agent"), engines).refusal
        if refusal:
            problems.append(refusal.on(host))
    return [problem for problem in problems if problem.code not in survey.ignored]


def list_pending(survey: Survey) -> list[str]:
    """Return the directors with an unconfirmed change. That stops no play, because the play ends the change first."""
    pending = []
    for host, report in survey.directors.items():
        if any(Finding(*row).code == "change-pending" for row in report["findings"]):
            pending.append(host)
    return pending


def list_lacking_nft(survey: Survey, engines: Mapping[str, str]) -> list[str]:
    """Return the directors that lack nft, and would use it. keepalived does only for `snat` and `ports`."""
    lacking = [host for host, report in survey.directors.items() if report.get("nft", "present") != "present"]
    return [host for host in lacking if engines.get(host, "agent") == "agent" or _needs_nft(survey.directors[host])]


def list_lacking_conntrackd(survey: Survey) -> list[str]:
    """Return the directors for which the play has to install conntrackd."""
    return [host for host, report in survey.directors.items() if report.get("conntrackd") == "missing"]


def _needs_nft(report: DirectorReport) -> bool:
    """Return whether a director's file cannot work without the nft that it lacks."""
    return any(Finding(*row).code == "nft-missing" for row in report["findings"])


def list_silent(survey: Survey) -> list[str]:
    """Return the VIPs for which the directors have asked, and no host has responded."""
    asked = {address for report in survey.directors.values() for address in report["neighbours"]["answers"]}
    return [address for address in survey.list_routers() if address in asked and not survey.list_answers(address)]


def _check_prerequisites(survey: Survey, engines: Mapping[str, str]) -> Iterator[Finding]:
    """List the faults that no play repairs. One with which the agent runs already is only a warning.

    keepalived is not spared, because a missing interface fails its test of any file.
    """
    for host, report in survey.directors.items():
        keeps_agent = report["engine"] == engines.get(host, "agent") == "agent"
        for finding in survey.list_findings(report["findings"]):
            programs = {"nft-missing": report.get("nft"), "conntrackd-missing": report.get("conntrackd")}
            is_repaired = programs.get(finding.code) in ("missing", "present")  # the play installs it, or has
            if finding.code not in PREREQUISITES or is_repaired:
                continue
            if keeps_agent and _is_inherited(finding, report):
                yield finding._replace(level=WARNING).on(host)
            else:
                # The host does not know which findings the operator ignores already.
                option = f"-e lvs_ignore_findings={finding.code}"
                remedy = finding.remedy.replace(option, survey.format_ignoring(finding.code))
                yield finding._replace(level=ERROR, remedy=remedy).on(host)


def _is_inherited(finding: Finding, report: DirectorReport) -> bool:
    """Return whether the present file has this fault too."""
    if finding.code == "mark-in-use":
        return finding.subject in report.get("running", {})
    return finding.cause in report.get("inherited", ())


def _check_new_addresses(survey: Survey) -> Iterator[Finding]:
    """List the new VIPs that a stranger has. A conflict over an old one stops nothing: the play may repair it."""
    level = ERROR if _can_identify_strangers(survey) else WARNING
    remedy = (
        "choose a free address, or remove it from that host; to take it from that host on purpose, run the play with"
        f" {survey.format_ignoring('address-in-use')}"
    )
    for address, routers in survey.list_routers().items():
        reports = {host: report for host, report in survey.directors.items() if host in routers}
        if address.startswith("fe80:") or any(address in report["holds"] for report in reports.values()):
            continue
        new = [host for host, report in reports.items() if address not in report["configured"]]
        if not new:
            continue
        for owner in survey.list_owners(address, routers[new[0]]):
            if owner.kind == STRANGER:
                cause = f"the new VIP {address} is in use: {owner.name} answers for it"
                yield Finding(level, "address-in-use", cause, remedy).on(new[0])


def _can_identify_strangers(survey: Survey) -> bool:
    """Before the first play, a director that is not examined may hold the address with other software."""
    if any(report["configured"] for report in survey.directors.values()):
        return True
    # Its answer for one of its own addresses shows its MAC address.
    return all(any(map(survey.list_answers, survey.addresses[host])) for host in survey.missing)


def _check_new_servers(survey: Survey) -> Iterator[Finding]:
    """Warn of the servers that join a working service while their application does not run."""
    paths = services.index_paths(survey)
    remedy = (
        "start its application first. It gets clients until its check has failed, unless the service has"
        " `alpha: true`, or `check_first: true` and another server that works"
    )
    for host, report in survey.directors.items():
        for service, server in _list_joining(survey, host):
            member = Member.of(service, server)
            reason = report["reasons"].get(str(member), "")
            if member in paths:
                _name, path = paths[member]
                findings = survey.list_findings(path["findings"])
                is_closed = any(finding.code == "port-closed" for finding in findings)
                if is_closed or not services.is_checked_like_clients(service, server):
                    reason = ""  # the play may still open its firewall
                # A server reports no missing listener on a checked port, so there the director's attempt decides.
                reason = "; ".join(finding.cause for finding in findings if finding.code in _NOT_LISTENING) or reason
            if reason:
                cause = f"{member.service} gets the new server {member.endpoint}, which does not work ({reason})"
                yield Finding(WARNING, "dead-server", cause, remedy).on(host)


def _list_joining(survey: Survey, host: str) -> Iterator[tuple[Service, ExpectedServer]]:
    """List the servers that the change adds to a master's working services, and that get clients at once."""
    report = survey.directors[host]
    for service in survey.expected[host]["services"]:
        running = report.get("running", {}).get(service["name"])
        if not running or not running["is_local"] or not running["active"]:
            continue
        for server in service["servers"]:
            is_new = str(Member.of(service, server)) in report.get("new_servers", ())
            if is_new and server["starts_up"] and not server["backup"]:
                yield service, server
