# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A director at one time, and the one list of its faults, for `lvs-agent doctor` and for plays; pure.

The list repeats that of `lvs-agent status`, and adds what the agent cannot know. keepalived keeps no such list, so its
faults are found here.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, NamedTuple

from ..problems.finding import Finding, make_finding
from . import director_checks, engine_state
from .server_checks import find_weight

if TYPE_CHECKING:
    from ..status_types import Status
    from .records import Instance, Requirements


class Snapshot(NamedTuple):
    """What director_io.take_snapshot has read."""

    facts: director_checks.Facts
    engine: str
    """`agent`, `keepalived`, or '' if neither runs."""
    status: Status | None
    """The agent's, if it responds."""
    instances: dict[str, Instance]
    table: Mapping[str, Mapping[str, int]]
    """The weights in the kernel, by service and server."""
    unusable_scripts: Mapping[str, str] = {}
    """The programs that keepalived cannot run, by the name of their vrrp_script."""
    of_unit: Sequence[Finding] = ()
    """The faults of the engine's unit."""


def list_findings(expected: Requirements, snapshot: Snapshot, more: Iterable[Finding] = ()) -> list[Finding]:
    """Return each fault of a director once. more: those that the reader has found with facts of its own."""
    of_host = [*director_checks.check_director(expected, snapshot.facts), *more, *snapshot.of_unit]
    of_engine: Iterable[Finding] = ()
    if snapshot.engine == "agent":
        of_engine = engine_state.list_problems(snapshot.status)
    elif snapshot.engine == "keepalived":
        of_engine = _check_keepalived(expected, snapshot)
    # Both may know of a lost setting. The agent names the setting and the examination each service, so the subjects
    # are not compared.
    confirmed = {(finding.code, finding.level) for finding in of_host}
    return [*(finding for finding in of_engine if (finding.code, finding.level) not in confirmed), *of_host]


def _check_keepalived(expected: Requirements, snapshot: Snapshot) -> Iterator[Finding]:
    for router in expected["routers"]:
        for name, path in snapshot.unusable_scripts.items():
            if f"script {name}" in router["trackers"]:
                cause = f"{router['name']} tracks script {name}, but {path} cannot be run, so it is not tracked"
                remedy = "correct the path, or restore the file and reload keepalived"
                yield make_finding("tracked-unchecked", router["name"], cause, remedy)
    for name, instance in snapshot.instances.items():
        if instance["state"] == "FAULT":
            reasons = ", ".join(instance["faults"]) or "see its log"
            yield make_finding("vrrp-fault", name, f"{name} is in FAULT: {reasons}")
    for service in expected["services"]:
        weights = (find_weight(snapshot.table, service, real) for real in service["servers"] if not real["sorry"])
        if not service["suspended"] and not any(weights):
            yield make_finding("no-server", service["name"], "no real server gets clients")
