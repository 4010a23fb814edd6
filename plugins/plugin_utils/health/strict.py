# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds why `verify` fails with lvs_strict although a cluster serves; pure."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import list_names
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import drift, handover

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Survey

_UNSETTLED = ("in-standby", "file-edited", "not-reloaded", "reload-refused", "change-pending")
"""The problems of a director that somebody has begun to work on, and has not finished."""
_NO_BACKUP = "no-backup"


def list_objections(survey: Survey) -> list[str]:
    """Return a line for each reason. Each begins with the code by which lvs_ignore_findings turns it off."""
    findings = [finding for finding in drift.list_problems(survey) if finding.code not in survey.ignored]
    for host, report in survey.directors.items():
        of_host = survey.list_findings(report["findings"])
        findings += [finding.on(host) for finding in of_host if finding.code in _UNSETTLED]
    lines = [": ".join(filter(None, (finding.code, finding.host, finding.cause))) for finding in findings]
    if _NO_BACKUP not in survey.ignored:
        lines += [f"{_NO_BACKUP}: {text}" for text in _list_lacking_backups(survey)]
    return list(dict.fromkeys(lines))


def _list_lacking_backups(survey: Survey) -> Iterator[str]:
    """Describe the VIPs for which no other director could serve as well as their master."""
    routers = survey.list_routers()
    if not routers and sum(bool(report["engine"]) for report in survey.directors.values()) < 2:
        yield "fewer than two directors are known to run"
    vips_by_reason: dict[str, list[str]] = {}
    for vip, router_by_host in routers.items():
        examined = [host for host in router_by_host if host in survey.directors]
        holder = next((host for host in examined if vip in survey.directors[host]["holds"]), None)
        if holder is None:
            continue
        master = handover.Participant(holder, router_by_host[holder], survey.directors[holder])
        obstacles = {
            peer.host: _find_obstacle(survey, master, peer)
            for peer in handover.list_peers(survey, holder, router_by_host)
        }
        if all(obstacles.values()):
            reasons = [f"{host} {obstacle}" for host, obstacle in obstacles.items()]
            reasons += [f"{host} was not examined" for host in survey.missing]
            vips_by_reason.setdefault("; ".join(reasons) or "there is no other director", []).append(vip)
    for reason, vips_at_risk in vips_by_reason.items():
        yield f"no director could take over {list_names(vips_at_risk)}: {reason}"


def _find_obstacle(survey: Survey, master: handover.Participant, peer: handover.Participant) -> str:
    """Return why a peer could not take over from the master, as the end of a sentence, or ''."""
    if peer.report["engine"] and peer.router["name"] not in peer.report["instances"]:
        return f"does not run {peer.router['name']}"
    return handover.find_obstacle(survey, master, peer)
