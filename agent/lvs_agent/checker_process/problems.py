# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The problems that only the checker knows; monitoring/problems.py finds the others in its status."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding
from ansible_collections.lvs.cluster.plugins.module_utils.text import format_count

from ..checks import certificates_io
from ..checks.upstream_io import list_lost_upstreams

if TYPE_CHECKING:
    from ..checks.context_io import Context
    from ..plan.checks import Service
    from ..pool.state import State


def list_certificate_problems(
    context: Context, services: Mapping[str, Service], states: Mapping[str, State]
) -> Iterator[Finding]:
    """states: of the pools. A server that has left the file is still checked, but needs no new certificate."""

    def name_server(service: str, server: str) -> str:
        block = services[service].real_servers[server]
        return block.snmp_name or block.address

    seen = {key: urls for key, urls in context.certificates.items() if key.server not in services[key.service].leaving}
    watched = {key.service for key in seen}
    working = {name for name in watched if not all(one.failed for one in states[name].server_states.values())}
    return certificates_io.list_problems(seen, working, name_server)


def list_problems(context: Context, checks: int) -> Iterator[Finding]:
    """checks: how many the file has."""
    for name in list_lost_upstreams(context):
        text = f"{name}: no resolver gets an answer from its upstream, so clients get only cached and local names"
        yield make_finding("upstream-lost", name, text)
    slots = context.slots
    if checks > slots.capacity:
        text = (
            f"the limit of {slots.open_files} open files lets {slots.capacity} of {checks} checks run at once, so dead"
            f" servers may be found late ({len(slots.waiting)} checks wait now)"
        )
        yield make_finding("open-files-limit", "", text)
    if context.failing:
        reason = next(iter(context.failing.values()), "")
        failing = format_count(len(context.failing), "check")
        text = f"{failing} cannot be made on this host, so the last results are kept: {reason}"
        yield make_finding("checks-not-made", "", text)
