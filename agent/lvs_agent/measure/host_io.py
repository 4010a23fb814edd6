# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends probes, and reads what their judge needs from this host. It changes nothing, and every call may block."""

from __future__ import annotations

import itertools
import time
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe import rounds_io, servers_io
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.facts import Clients
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import (
    NOT_MEASURED,
    SERVED,
    Symptom,
    read_symptom,
)
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.wire_io import WireTransport
from ansible_collections.lvs.cluster.plugins.module_utils.health import host_io
from ansible_collections.lvs.cluster.plugins.module_utils.health.guessed_port import find_other_port

from ..ipvs.connections import MAX_QUICK_LINES
from ..ipvs.netlink_io import Ipvs
from ..ipvs.table import Tunnel
from . import arrivals_io, clients, failures, streaks
from .messages import Result
from .plan import describe_pool, plan_probes
from .record import Answers, FailedRequests, Questions

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import Measurement, Target
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Link
    from ansible_collections.lvs.cluster.plugins.module_utils.health.ruleset import Table as FirewallTable

    from ..ipvs.connections import Connection
    from ..ipvs.table import Destination, ServiceKey, Table
    from .plan import Pool, Probe

LINKS_LIFETIME = 300.0
"""Seconds. Reading the addresses costs more than a round, so before that only a retry does it again."""


class Prober:
    """The probes of one file on this host."""

    def __init__(self, document: model.Document, *, awaits_checks: bool = True) -> None:
        """awaits_checks: a round goes on while a health check may be about to take a failing server out."""
        self.plan = plan_probes(document)
        for probe in self.plan.probes.values():
            probe.target["request"]["is_checked"] &= awaits_checks
        self._links: dict[str, Link] = {}
        self._links_expire_at = 0.0
        self._samples: dict[tuple[str, str], clients.Sample] = {}
        """The last look at the connections, by sender and probe."""
        self._streaks: dict[tuple[str, str], streaks.Streaks] = {}
        self._unserved: set[str] = set()
        """The probes whose last requests all got status 503."""

    def forget_addresses(self) -> None:
        """Forget the host's addresses and connections, because VIPs have moved."""
        self._samples, self._streaks = {}, {}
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
        rounds = itertools.count()

        def open_transport(batch: Sequence[Target], timeout: float) -> WireTransport:
            is_retry = next(rounds) > 0
            return WireTransport(self._read_links(is_urgent=is_retry), self.plan.vips, batch, timeout)

        measurements = rounds_io.measure(targets, open_transport, rounds_io.Patience(unserved=self._unserved))
        self._unserved.difference_update(counts)
        for measurement in measurements:
            if measurement.get("status") == 503 and not measurement["served"]:
                self._unserved.add(measurement["service"])
        return {measurement["service"]: make_result(measurement) for measurement in measurements}

    def examine(self, sender: str, questions: Questions) -> Answers:
        """As a master, ask the servers, and look at the firewall and the clients. Raises host_io.ProbeError."""
        began = time.monotonic() - questions.age
        probes, links = self.plan.probes, self._read_links()
        paths = [make_path(probes[name], server) for name, servers in questions.servers.items() for server in servers]
        at_servers = {
            measurement["service"]: measurement for measurement in servers_io.find_failing(paths, links, self.plan.vips)
        }
        pools = self.read_pools([*questions.failed, *questions.servers, *questions.watched])
        new = self._list_new_connections(sender, pools)
        age = time.monotonic() - began
        firewall = host_io.read_firewall() if questions.failed else None

        answers = Answers({}, {}, {})
        for name, pool in pools.items():
            probe = probes[name]
            stuck_server = self._find_stuck_server(sender, name, pool, new[name])
            since_fault = new[name] if name in questions.failing else []
            failure = None
            if result := questions.failed.get(name):
                failure = failures.describe_failure(probe, pool, result, links, firewall, since_fault, age)
            if name in at_servers and failure and failure.facts.has_connected:
                failure = failures.add_failing_server(failure, at_servers[name])
            elif name in at_servers and (failure is None or failure.facts.clients is not Clients.STUCK):
                failure = failures.describe_server_failure(probe, pool, at_servers[name], links, since_fault)
            if failure:
                answers.failures[name] = add_other_port(failure, probe, firewall)
            elif name in questions.watched:
                answers.clients[name] = failures.judge_clients(probe, pool, since_fault, needs_all=True)
            elif stuck_server:
                answers.stuck_servers[name] = stuck_server
        self._find_allow_lists(answers.failures, pools, {name: new[name] for name in questions.failing if name in new})
        return answers

    def _find_stuck_server(self, sender: str, name: str, pool: Pool, new: Sequence[Connection]) -> str:
        """Return the address of a server to which no client can connect, or ''. Each look extends the streaks."""
        probe, sample = self.plan.probes[name], self._samples.get((sender, name))
        if probe.target["protocol"] != "TCP" or sample is None:
            return ""
        of_port = clients.select_clients(new, probe.target["address"], probe.target["port"])
        before = self._streaks.get((sender, name), {})
        after = streaks.extend_streaks(before, sample.connections, of_port, pool.servers, is_sticky=probe.is_sticky)
        self._streaks[sender, name] = after
        in_one_round = clients.find_stuck_server(of_port, pool.servers, is_sticky=probe.is_sticky)
        return in_one_round or streaks.find_long_streak(after)

    def _find_allow_lists(
        self, failed: dict[str, FailedRequests], pools: Mapping[str, Pool], new: Mapping[str, list[Connection]]
    ) -> None:
        """Note in `failed` that clients are served, if a server that serves clients does not let the master connect.

        A probe may stick to a server without clients, and then cannot show that the servers keep only directors out.
        """
        paths, links = {}, self._read_links()
        for name, failure in failed.items():
            probe, facts = self.plan.probes[name], failure.facts
            if facts.clients is not Clients.UNKNOWN or facts.has_connected or facts.is_partial:
                continue
            of_port = clients.select_clients(new.get(name, ()), probe.target["address"], probe.target["port"])
            if probe.target["protocol"] != "TCP":
                continue
            for server in pools[name].servers:
                path = make_path(probe, server)
                if clients.judge_server(of_port, server) is Clients.SERVED and servers_io.may_ask(path, links):
                    paths[name] = path
        for name, measurement in zip(paths, servers_io.measure(list(paths.values()), links, self.plan.vips)):
            if not read_symptom(measurement).has_connected:
                failed[name] = failed[name]._replace(facts=failed[name].facts._replace(clients=Clients.SERVED))

    def _read_links(self, *, is_urgent: bool = False) -> dict[str, Link]:
        if is_urgent or time.monotonic() >= self._links_expire_at:
            self._links = host_io.read_links()
            self._links_expire_at = time.monotonic() + LINKS_LIFETIME
        return self._links

    def _list_new_connections(self, sender: str, names: Collection[str]) -> dict[str, list[Connection]]:
        """Return for each probe the connections to its port since the last look. The first look finds none."""
        table = sample_connections(_list_keys(self.plan.probes[name] for name in names))
        new = {}
        for name in names:
            target = self.plan.probes[name].target
            sample = clients.take_sample(table, target["address"], target["port"])
            new[name] = clients.list_new(self._samples.get((sender, name), sample), sample)
            self._samples[sender, name] = sample
        return new


def add_other_port(failure: FailedRequests, probe: Probe, firewall: Sequence[FirewallTable] | None) -> FailedRequests:
    """Return a failure at a guessed port, with the facts that show whether the guess was wrong.

    It may be wrong if the host has another port open on the VIP. It is right if most clients try the closed port.
    """
    if not probe.is_port_guessed:
        return failure
    vip, guessed_port = probe.target["address"], probe.target["port"]
    has_other_port = bool(find_other_port(vip, guessed_port, host_io.read_listeners("tcp"), firewall))
    facts = failure.facts._replace(may_serve_only_check=has_other_port)
    if has_other_port:
        flows = arrivals_io.list_arrivals(vip)
        refused = sum(flow.destination_port == guessed_port for flow in flows)
        if refused >= clients.MIN_STUCK and refused > len(flows) / 2:
            facts = facts._replace(clients=Clients.STUCK)
    return failure._replace(facts=facts)


def make_path(probe: Probe, server: Destination) -> servers_io.DataPath:
    """Return the way on which IPVS forwards a probe's clients to a server."""
    method = failures.name_method(server)
    return servers_io.DataPath(probe.target, server.address, server.port, method, server.tunnel_type is Tunnel.IPIP)


def make_result(measurement: Measurement) -> Result:
    """Return the part of a measurement that its judge needs."""
    if measurement["result"] == NOT_MEASURED:
        return Result(NOT_MEASURED, measurement["detail"])
    result, symptom = measurement["result"], read_symptom(measurement)
    if result == SERVED:
        symptom = Symptom(status=measurement.get("earlier_status", 0))
    return Result(
        result, measurement["detail"], measurement["source"], measurement["sent"], measurement["served"], symptom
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
