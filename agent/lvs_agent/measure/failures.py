# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects the facts about failed requests from a director's firewall, table and clients. Pure."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.facts import (
    Clients,
    Facts,
    ReturnPath,
    ServerFacts,
)
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import (
    BAD_RESPONSE,
    NO_MASTER,
    SOURCE_PORTS,
    Symptom,
    format_detail,
    read_symptom,
)
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.remedies import OPEN_FIREWALL, choose_remedy
from ansible_collections.lvs.cluster.plugins.module_utils.health import admission, ruleset
from ansible_collections.lvs.cluster.plugins.module_utils.health.server_checks import is_neighbour

from ..ipvs.table import Forward
from . import clients
from .record import FailedRequests

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import Measurement
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Link

    from ..ipvs.connections import Connection
    from ..ipvs.table import Destination
    from .messages import Result
    from .plan import Pool, Probe

ENTRY_LIFETIME = 10.0
"""Seconds for which IPVS keeps the entry of a probe after its reset."""
_METHODS = {Forward.MASQ: "NAT", Forward.TUN: "TUN"}


def name_method(server: Destination) -> str:
    """Return NAT, TUN or DR."""
    return _METHODS.get(server.forward, "DR")


def describe_failure(
    probe: Probe,
    pool: Pool,
    result: Result,
    links: Mapping[str, Link],
    firewall: Sequence[ruleset.Table] | None,
    new: Sequence[Connection],
    age: float = 0.0,
) -> FailedRequests:
    """Describe requests through the master.

    firewall None: it cannot be read. new: the connections since the last look. age: of the requests at this look.
    """
    source = result.source.partition("/")[0]
    text = _format_failure(result.sent, result.served, source, result.detail)
    remedy = choose_remedy(result.outcome, result.symptom, set(map(name_method, pool.servers)))
    if result.outcome == NO_MASTER:
        # Clients prove nothing here: they are served until their router forgets the MAC address.
        is_elsewhere = probe.router is not None and probe.router["interface"] != probe.target["interface"]
        network = "a network that passes no ARP between the directors"
        facts = Facts(NO_MASTER, Symptom(), unseen_filter=network, may_be_disconnected=is_elsewhere)
        return FailedRequests(text, facts, remedy)
    # Requests without an entry were dropped before IPVS, unless it has expired. Then they may have gone to any server.
    may_have_expired = age >= ENTRY_LIFETIME and not _list_probed_servers(probe, new)
    facts = _make_facts(probe, result.outcome, result.symptom, result.detail, is_partial=bool(result.served))._replace(
        clients=judge_clients(probe, pool, new, needs_all=bool(result.served) or may_have_expired),
        servers=tuple(_describe_server(probe, server, links) for server in pool.servers),
    )
    if firewall is None:
        return FailedRequests(text, facts._replace(unseen_filter="the master's firewall, which cannot be read"), remedy)
    if result.served or result.outcome == BAD_RESPONSE:
        return FailedRequests(text, facts, remedy)
    packet = _make_packet(probe)
    if table := ruleset.find_dropping_table(firewall, "input", packet):
        is_closed = bool(ruleset.find_dropping_table(firewall, "input", packet._replace(iif="")))
        return FailedRequests(f"{text}; {table} drops them", facts._replace(is_port_closed=is_closed), OPEN_FIREWALL)
    if not admission.is_admitted(source, admission.describe_admission(firewall, packet)):
        facts = facts._replace(kept_out_by="the master")
    if probe.is_port_guessed and not facts.has_connected:
        text += "; if clients use another port, write it as client_port in the tracked check"
    return FailedRequests(text, facts, remedy)


def describe_server_failure(
    probe: Probe, pool: Pool, measurement: Measurement, links: Mapping[str, Link], new: Sequence[Connection]
) -> FailedRequests:
    """Describe the master's own request to one server. Neither its firewall nor NAT's return path plays a part."""
    source = measurement["source"].partition("/")[0]
    text = _format_failure(measurement["sent"], measurement["served"], source, format_detail(measurement))
    facts = _make_facts(
        probe,
        measurement["result"],
        read_symptom(measurement),
        measurement["detail"],
        is_partial=bool(measurement["served"]),
    )
    servers = tuple(server for server in pool.servers if server.address == measurement["server"])
    facts = facts._replace(clients=judge_clients(probe, pool._replace(servers=servers), new, needs_all=True))
    if not facts.is_partial:
        tunnels = [server for server in servers if server.forward is Forward.TUN]
        facts = facts._replace(servers=tuple(_describe_server(probe, server, links) for server in tunnels))
    methods = set(map(name_method, servers or pool.servers))
    return FailedRequests(text, facts, choose_remedy(facts.result, facts.symptom, methods, is_direct=True))


def add_failing_server(failure: FailedRequests, measurement: Measurement) -> FailedRequests:
    """Return the failure with a text that also says what the master's direct requests to the servers got."""
    other_failures = measurement["sent"] - measurement["served"] - 1
    more = f", and {other_failures} more failed" if other_failures else ""
    return failure._replace(text=f"{failure.text}; a request to each server got {format_detail(measurement)}{more}")


def judge_clients(probe: Probe, pool: Pool, new: Sequence[Connection], *, needs_all: bool) -> Clients:
    """Return how the new clients of a probe's port fare. needs_all: SERVED needs clients on every server."""
    if probe.target["protocol"] != "TCP":
        return Clients.UNKNOWN
    of_port = clients.select_clients(new, probe.target["address"], probe.target["port"])
    verdicts = {clients.judge_server(of_port, server) for server in pool.servers}
    if Clients.STUCK in verdicts:
        return Clients.STUCK
    if not needs_all:
        reached = _list_probed_servers(probe, new)
        if not reached:
            return Clients.SERVED if Clients.SERVED in verdicts else Clients.UNKNOWN
        # The failed requests may have gone to any one of these. The clients of the others say nothing about it.
        verdicts = {clients.judge_server(of_port, server) for server in pool.servers if server.address in reached}
    return Clients.SERVED if verdicts == {Clients.SERVED} else Clients.UNKNOWN


def _list_probed_servers(probe: Probe, connections: Sequence[Connection]) -> set[str]:
    """Return the addresses of the servers to which IPVS has sent this probe's own requests."""
    servers = set()
    for connection in connections:
        is_to_target = connection.virtual == probe.target["address"] and connection.virtual_port == probe.target["port"]
        if is_to_target and connection.client_port in SOURCE_PORTS:
            servers.add(connection.destination)
    return servers


def _format_failure(sent: int, served: int, source: str, detail: str) -> str:
    return f"{sent - served} of {sent} requests from {source} failed ({detail})"


def _make_facts(probe: Probe, result: str, symptom: Symptom, detail: str, *, is_partial: bool) -> Facts:
    unseen_filter = "the cloud's filters" if probe.is_in_cloud else ""
    facts = Facts(result, symptom, is_partial, detail, request=probe.request, unseen_filter=unseen_filter)
    return facts._replace(has_read_all_firewalls=probe.key is None)  # behind a floating IP, there is no other host


def _describe_server(probe: Probe, server: Destination, links: Mapping[str, Link]) -> ServerFacts:
    """Return how a server's responses may miss the probe. A director knows neither its routes nor its firewall."""
    if server.forward is Forward.MASQ and not probe.has_snat:
        return ServerFacts(ReturnPath.MAY_BYPASS_MASTER)
    if server.forward is Forward.TUN and not is_neighbour(server.address, links):
        return ServerFacts(ReturnPath.FROM_REMOTE_TUNNEL)
    return ServerFacts()


def _make_packet(probe: Probe) -> ruleset.Packet:
    target = probe.target
    ingress = "" if probe.router and probe.router["own_device"] else target["interface"]
    family = 6 if ":" in target["address"] else 4
    return ruleset.Packet(family, target["protocol"].lower(), target["address"], target["port"], iif=ingress)
