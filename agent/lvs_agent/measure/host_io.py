# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends probes, and reads what their judge needs from this host. It changes nothing, and every call may block."""

from __future__ import annotations

import itertools
import time
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe import rounds_io
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.paths_io import DirectTransport
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import NOT_MEASURED
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.wire_io import WireTransport
from ansible_collections.lvs.cluster.plugins.module_utils.health import host_io

from ..ipvs.connections import MAX_QUICK_LINES
from ..ipvs.netlink_io import Ipvs
from . import clients, failures
from .failures import AT_SERVER
from .messages import Result
from .plan import describe_pool, plan_probes

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import Measurement, Target
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Link

    from ..ipvs.connections import Connection
    from ..ipvs.table import ServiceKey, Table
    from .judge import Clients, Failure
    from .plan import Pool, Probe

LINKS_LIFETIME = 300.0
"""Seconds. Reading the addresses costs more than a round, so before that only a retry does it again."""


class Prober:
    """The probes of one file on this host."""

    def __init__(self, document: model.Document, *, with_pages: bool = False) -> None:
        self.plan = plan_probes(document, with_pages=with_pages)
        self._links: dict[str, Link] = {}
        self._links_expire_at = 0.0
        self._samples: dict[str, tuple[set[str], list[Connection]]] = {}

    def forget_addresses(self) -> None:
        """Read them before the next request, because VIPs have moved."""
        self._links_expire_at = 0.0

    def read_pools(self, names: Iterable[str]) -> dict[str, Pool]:
        """Return the pools of these probes."""
        probes = {name: self.plan.probes[name] for name in names}
        table = _read_table(_list_keys(probes.values()))
        return {
            name: describe_pool(probe, table.get(probe.key) if probe.key else None) for name, probe in probes.items()
        }

    def send(self, counts: Mapping[str, int]) -> dict[str, Result]:
        """Send up to so many requests for each probe through the master. Raises host_io.ProbeError."""
        targets: list[Target] = []
        for name, count in counts.items():
            target = self.plan.probes[name].target
            targets.append({**target, "count": min(count, target["count"])})
        return self._measure(targets, WireTransport)

    def find_failing_servers(self, servers: Mapping[str, Sequence[str]]) -> dict[str, Result]:
        """As a master, send one request to each of these DR servers; return the probes of which only some fail.

        If all fail while a backup's requests are served, this position cannot tell. Raises host_io.ProbeError.
        """
        targets: list[Target] = []
        for name, addresses in servers.items():
            target = self.plan.probes[name].target
            for address in addresses:
                targets.append({**target, "service": f"{name} {address}", "servers": [address], "count": 1})
        measured, failed = self._measure(targets, DirectTransport), {}
        for name, addresses in servers.items():
            results = {address: measured[f"{name} {address}"] for address in addresses}
            sent, served = sum(each.sent for each in results.values()), sum(each.served for each in results.values())
            for address, result in results.items():
                if served and result.served < result.sent:
                    failed[name] = result._replace(
                        sent=sent, served=served, detail=f"{result.detail}{AT_SERVER}{address}"
                    )
        return failed

    def _measure(self, targets: Sequence[Target], transport: type[WireTransport]) -> dict[str, Result]:
        rounds = itertools.count()

        def open_transport(batch: Sequence[Target], timeout: float) -> WireTransport:
            if next(rounds) or time.monotonic() >= self._links_expire_at:
                self._links, self._links_expire_at = host_io.read_links(), time.monotonic() + LINKS_LIFETIME
            return transport(self._links, self.plan.vips, batch, timeout)

        measurements = rounds_io.measure(targets, open_transport, rounds_io.Patience())
        return {measurement["service"]: make_result(measurement) for measurement in measurements}

    def examine(
        self, sender: str, failed: Mapping[str, Result], watched: Collection[str], known: Collection[str]
    ) -> tuple[dict[str, Failure], dict[str, Clients]]:
        """Explain the failed probes of a director, and say how the clients of the watched ones fare.

        known: those that have been failing since the last call. Other probes' clients may be from before the fault.
        """
        probes, pools = self.plan.probes, self.read_pools([*failed, *watched])
        sample = sample_connections(_list_keys(probes[name] for name in pools))
        covered, before = self._samples.get(sender, (set(), []))
        self._samples[sender] = (set(pools), sample)
        new = dict.fromkeys(covered.intersection(known), clients.list_new(before, sample))
        firewall = host_io.read_firewall() if failed else None
        explained, seen = {}, {}
        for name, result in failed.items():
            explained[name] = failures.explain_failure(probes[name], pools[name], result, firewall, new.get(name, ()))
        for name in watched:
            seen[name] = failures.judge_clients(probes[name], pools[name], new.get(name, ()), needs_all=True)
        return explained, seen


def make_result(measurement: Measurement) -> Result:
    """Return the part of a measurement that its judge needs."""
    if measurement["result"] == NOT_MEASURED:
        return Result(NOT_MEASURED, measurement["detail"])
    return Result(
        measurement["result"], measurement["detail"], measurement["source"], measurement["sent"], measurement["served"]
    )


def sample_connections(keys: Collection[ServiceKey]) -> list[Connection]:
    """Return the first entries of the connection table, or none if these services have none."""
    if not keys:
        return []
    try:
        with Ipvs() as ipvs:
            if not any(row.active or row.inactive for service in ipvs.stats(keys) for row in service.destinations):
                return []  # the kernel would walk through all buckets
    except (OSError, ValueError):
        return []
    return read_first_connections()


def read_first_connections() -> list[Connection]:
    """Return as many entries of the connection table as can be read quickly."""
    try:
        with Ipvs() as ipvs:
            return list(itertools.islice(ipvs.connections(), MAX_QUICK_LINES))
    except (OSError, ValueError):
        return []


def _list_keys(probes: Iterable[Probe]) -> set[ServiceKey]:
    return {probe.key for probe in probes if probe.key}


def _read_table(keys: Collection[ServiceKey]) -> Table:
    if not keys:
        return {}
    try:
        with Ipvs() as ipvs:
            return ipvs.dump(keys)
    except OSError:
        return {}
