# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds where the directors of a cluster differ from each other or from the cluster configuration; pure."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import services

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Survey


def list_problems(survey: Survey) -> list[Finding]:
    """Return a warning for each difference."""
    return [*_compare_revisions(survey), *_compare_files(survey), *_compare_overrides(survey)]


def _compare_revisions(survey: Survey) -> Iterator[Finding]:
    """A director that missed a play serves by an older file after a failover."""
    revisions = {host: report["revision"] for host, report in survey.directors.items() if report["revision"]}
    if len(set(revisions.values())) > 1:
        listed = ", ".join(f"{host} {revision}" for host, revision in revisions.items())
        cause = f"the directors run different revisions: {listed}"
        yield make_finding("revisions-differ", "", cause)


def _compare_overrides(survey: Survey) -> Iterator[Finding]:
    """Without a peer link, an agent that was down lacks drains and run-time weights until a play brings them."""
    stored = {host: report["overrides"] for host, report in survey.directors.items() if report["overrides"] is not None}
    every = {override for overrides in stored.values() for override in overrides}
    for host, overrides in stored.items():
        if missing := sorted(every.difference(overrides)):
            cause = f"it lacks what is set on another director: {services.join_names(missing)}"
            yield make_finding("overrides-differ", "", cause, host=host)


def _compare_files(survey: Survey) -> Iterator[Finding]:
    """Directors may not run the description, as after a rollback."""
    for host, report in survey.directors.items():
        if report["revision"] and host in survey.digests and report["digest"] != survey.digests[host]:
            cause = f"it runs revision {report['revision']}, whose file is not that of the cluster configuration"
            yield make_finding("not-applied", "", cause, host=host)
