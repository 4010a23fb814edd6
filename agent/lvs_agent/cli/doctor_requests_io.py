# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `lvs-agent doctor` measures: as a backup through the master, else each server's path and the counters."""

from __future__ import annotations

import os
import time
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe import judge, servers_io
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.facts import Clients, add_agent_view
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import HALF_OPEN, HANDSHAKE
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.health import agent_view, host_io
from ansible_collections.lvs.cluster.plugins.module_utils.health.client_checks import describe_client_port
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import (
    ERROR,
    format_endpoint,
    list_addresses,
    name_service,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health.server_checks import is_hidden
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import (
    Finding,
    lower_to_warning,
    make_finding,
)

from ..ipvs.netlink_io import Ipvs
from ..ipvs.table import Forward
from ..measure import clients, failures
from ..measure.host_io import Prober, add_other_port, make_path, make_result, sample_connections
from ..measure.plan import Pool

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Status

    from ..ipvs.connections import Connection
    from ..ipvs.stats import Counters
    from ..ipvs.table import Destination, ServiceKey
    from ..measure.messages import Result
    from ..measure.plan import Probe
    from ..measure.record import FailedRequests

COUNTER_TIME = 4.5
"""Seconds between two readings of the counters, which the kernel updates every two."""
MAX_NAMES = 4
NOTE = "note"
"""The level of a finding that does not affect the exit status."""
_INFERRED = "not measured, only inferred"


def add_measurements(
    document: model.Document, status: Status | None, known: list[Finding]
) -> tuple[list[Finding], list[str]]:
    """Return all findings, errors first, and lines on what was measured. Raises host_io.ProbeError."""
    if not document.virtual_servers and not any(map(describe_client_port, document.vrrp_track_checks)):
        return known, [f"{_INFERRED}: there is no virtual service"]
    if document.virtual_servers and not os.path.exists(
        "/proc/thread-self/net/ip_vs"
    ):  # a request to IPVS would load its module
        return known, [f"{_INFERRED}: the kernel has no IPVS table"]
    survey = _Survey(document, status)
    try:
        survey.probe_master()
        survey.probe_servers()
        if document.virtual_servers:
            survey.compare_counters()
            survey.find_one_way_udp()
    except OSError as error:
        survey.note(_INFERRED, "the remaining services", str(error))
    listed = {(finding.code, finding.subject) for finding in known}
    findings = known + [finding for finding in survey.findings if (finding.code, finding.subject) not in listed]
    return sorted(findings, key=lambda finding: finding.level != ERROR), survey.summarize()


class _Survey:
    def __init__(self, document: model.Document, status: Status | None) -> None:
        self._view = agent_view.read_view(status)
        self.findings: list[Finding] = []
        self._notes: dict[tuple[str, str], list[str]] = {}
        self._document, self._links = document, host_io.read_links()
        self._own = list_addresses(self._links)
        prober = Prober(document)
        self._plan = prober.plan
        self._pools = prober.read_pools(name for name, probe in self._plan.probes.items() if probe.target["port"])
        self._sample = sample_connections(self._plan.keys)
        for name, reason in self._plan.omitted.items():
            self.note(_INFERRED, name, reason)

    def note(self, heading: str, name: str, remark: str) -> None:
        self._notes.setdefault((heading, remark), []).append(name)

    def summarize(self) -> list[str]:
        lines = []
        for (heading, remark), names in sorted(self._notes.items()):
            more = f" and {len(names) - MAX_NAMES} more" if names[MAX_NAMES:] else ""
            lines.append(f"{heading}: {', '.join(names[:MAX_NAMES])}{more} ({remark})")
        return lines

    def probe_master(self) -> None:
        """Our own table and firewall stand for the master's."""
        counts = {}
        for name, pool in self._pools.items():
            target = self._plan.probes[name].target
            if self._is_held(target["address"]):
                continue
            if effective.global_defs(self._document).peer_probe is False:
                self.note(_INFERRED, name, "peer_probe is off")
            elif pool.obstacle:
                self.note(_INFERRED, name, pool.obstacle)
            else:
                counts[name] = target["count"]
        if not counts:
            return
        prober = Prober(self._document)
        results = prober.send(counts)
        has_failed = any(result.served < result.sent for result in results.values())
        firewall, new = (host_io.read_firewall(), self._list_new()) if has_failed else (None, [])
        for name, result in results.items():
            probe = prober.plan.probes[name]
            if not self._note_result("measured through the master", name, probe, result):
                failure = failures.describe_failure(probe, self._pools[name], result, self._links, firewall, new)
                self._note_failure("not-served", name, probe, add_other_port(failure, probe, firewall))

    def probe_servers(self) -> None:
        paths: dict[str, tuple[Probe, Destination]] = {}
        for name, pool in self._pools.items():
            probe = self._plan.probes[name]
            if not self._is_held(probe.target["address"]):
                continue
            if not pool.servers:
                self.note(_INFERRED, name, pool.obstacle or "only a host without the VIP can test it")
            for server in pool.servers:
                path = f"{name} -> {format_endpoint(*server.key)}"
                if obstacle := servers_io.find_obstacle(make_path(probe, server), self._links):
                    self.note(_INFERRED, path, obstacle)
                else:
                    paths[path] = (probe, server)
        vips = self._plan.vips | {key.address for key in self._plan.keys}
        measurements = servers_io.measure([make_path(*path) for path in paths.values()], self._links, vips)
        new = [] if all(measurement["served"] for measurement in measurements) else self._list_new()
        responding = {measurement["service"] for measurement in measurements if measurement["served"]}
        for (path, (probe, server)), measurement in zip(paths.items(), measurements):
            if not self._note_result("measured from here to the server", path, probe, make_result(measurement)):
                failure = failures.describe_server_failure(probe, Pool((server,)), measurement, self._links, new)
                facts = failure.facts._replace(is_partial=measurement["service"] in responding)
                self._note_failure("path-failed", path, probe, failure._replace(facts=facts))
        if paths:
            self.note(_INFERRED, "the way from clients to this director and back", "that needs another host")

    def compare_counters(self) -> None:
        """Find servers whose responses do not reach real clients. A SYN flood alone gets responses with NAT."""
        before, suspects = self._read_counters("TCP", "FWM"), []
        services = {key for key, _server in before}
        own = {key: clients.select_clients(self._sample, key.address, key.port) for key in services}
        for (key, server), counters in before.items():
            stuck = [connection for connection in own[key] if connection.state == clients.STUCK_STATE]
            if clients.judge_server(stuck, server) is Clients.STUCK:
                suspects.append((key, server))
            elif counters.inpkts and clients.judge_server(own[key], server) is Clients.SERVED:
                self.note(
                    "measured by the kernel", f"{key} -> {format_endpoint(*server.key)}", "clients have connected"
                )
        if not suspects:
            return
        time.sleep(COUNTER_TIME)
        after, new = self._read_counters("TCP", "FWM"), self._list_new()
        for key, server in suspects:
            first, last = before[key, server], after.get((key, server), before[key, server])
            path = f"{key} -> {format_endpoint(*server.key)}"
            seen = clients.judge_server(clients.select_clients(new, key.address, key.port), server)
            is_one_way = last.outpkts == first.outpkts and (seen is Clients.STUCK or not last.outpkts)
            if server.forward is Forward.MASQ and last.inpkts and is_one_way:
                packets = last.inpkts - first.inpkts if last.outpkts else last.inpkts
                cause = _describe_one_way(path, packets)
                self.findings.append(make_finding("no-way-back", path, cause))
            elif seen is Clients.STUCK and all(finding.subject != path for finding in self.findings):
                cause = f"{path}: most handshakes of clients do not complete: responses are lost, or it is a SYN flood"
                self.findings.append(lower_to_warning(make_finding("path-failed", path, cause)))

    def find_one_way_udp(self) -> None:
        """Find NAT servers that have never replied through this director. It is a note: syslog looks the same."""
        for (key, server), counters in self._read_counters("UDP").items():
            if server.forward is Forward.MASQ and counters.inpkts and not counters.outpkts:
                path = f"{key} -> {format_endpoint(*server.key)}"
                cause = f"{_describe_one_way(path, counters.inpkts)}; that is a fault if its clients expect replies"
                self.findings.append(make_finding("no-way-back", path, cause)._replace(level=NOTE))

    def _read_counters(self, *kinds: str) -> dict[tuple[ServiceKey, Destination], Counters]:
        keys = {key for key in self._plan.keys if key.kind in kinds and self._is_held(key.address)}
        with Ipvs() as ipvs:
            services = ipvs.stats(keys)
        counters = {}
        for service in services:
            for row in service.destinations:
                if row.destination.weight and not self._is_local(row.destination):
                    counters[service.service.key, row.destination] = row.counters
        return counters

    def _note_result(self, heading: str, name: str, probe: Probe, result: Result) -> bool:
        """Return False, and note nothing, if a request has failed."""
        if not result.sent:
            self.note(_INFERRED, name, f"this director {result.detail}")
        elif result.served < result.sent:
            return False
        elif probe.target["request"]["kind"] in (HALF_OPEN, HANDSHAKE):
            self.note(heading, name, "handshakes completed, but no response tested")
        else:
            self.note(heading, name, "requests served")
        return True

    def _note_failure(self, code: str, name: str, probe: Probe, failure: FailedRequests) -> None:
        service = name_service(probe.key) if probe.key else ""
        excuse = judge.find_excuse(add_agent_view(failure.facts, self._view, service, probe.target["service"]))
        if excuse is None:
            self.findings.append(make_finding(code, name, f"{name}: {failure.text}", failure.remedy))
            return
        reason = f"requests failed, but this director {excuse.text}"
        self.note(_INFERRED, name, reason)
        if excuse.remedy:
            self.findings.append(make_finding("probe-inconclusive", name, reason, excuse.remedy)._replace(level=NOTE))

    def _is_held(self, address: str) -> bool:
        """Return whether no other director gets the clients instead. A real server has its VIPs on lo."""
        if address not in self._plan.vips:
            return True
        return address in self._own and not is_hidden(self._links[self._own[address]])

    def _is_local(self, server: Destination) -> bool:
        return server.address in self._own or server.address.startswith("127.")

    def _list_new(self) -> list[Connection]:
        return clients.list_new(
            clients.take_sample(self._sample), clients.take_sample(sample_connections(self._plan.keys))
        )


def _describe_one_way(path: str, packets: int) -> str:
    return f"{path}: the kernel has counted {packets} packets to this NAT server, and none back"
