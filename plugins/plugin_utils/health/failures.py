# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects from the hosts' reports the facts about failed requests, for client_probe/judge.py; pure."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.facts import (
    Facts,
    History,
    ReturnPath,
    ServerFacts,
    add_agent_view,
    describe_floating_request,
    describe_request,
)
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import (
    BAD_RESPONSE,
    NO_MASTER,
    read_symptom,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health.admission import is_admitted, is_allow_list
from ansible_collections.lvs.cluster.plugins.module_utils.health.director_checks import EXPIRE_QUIESCENT
from ansible_collections.lvs.cluster.plugins.module_utils.health.engine_state import DRAINED
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import (
    Finding,
    Member,
    format_endpoint,
    list_addresses,
    list_floating_ports,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health.server_checks import find_weight, is_neighbour
from ansible_collections.lvs.cluster.plugins.module_utils.network import is_within
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServiceKey
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.services import is_checked_like_clients
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.targets import reaches_every_server

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import Measurement
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import ExpectedServer, Path, Service
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.services import Paths
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Survey


def collect_facts(
    survey: Survey, sender: str, measurement: Measurement, service: Service | None, masters: Sequence[str], paths: Paths
) -> Facts:
    """Return the facts about a measurement with failed requests. service None: a port of a floating IP."""
    is_client = sender not in survey.expected
    facts = Facts(
        measurement["result"],
        read_symptom(measurement),
        is_partial=bool(measurement["served"]),
        detail=measurement["detail"],
        is_from_client=is_client,
    )
    for master in masters:
        admission = survey.directors[master].get("admissions", {}).get(measurement["service"], {})
        if _is_kept_out(measurement["source"], admission, is_client=is_client):
            facts = facts._replace(kept_out_by=master)
    if service is None:
        return _add_floating_port(facts, survey, measurement, masters)
    if measurement["result"] == NO_MASTER:
        return facts

    facts = facts._replace(request=describe_request(service, measurement["port"]))
    if masters and (view := survey.directors[masters[0]].get("agent_view")):
        probe = ServiceKey.for_endpoint(service["protocol"] or "TCP", measurement["address"], measurement["port"])
        facts = add_agent_view(facts, view, service["name"], str(probe))

    is_direct = "server" in measurement
    servers = []
    has_read_all = bool(masters)
    for server in _list_reached_servers(survey, measurement, service, masters):
        host, path = paths.get((service["name"], format_endpoint(server["address"], server["port"])), ("", None))
        has_read_all &= path is not None
        if service["snat"]:
            continue  # the server cannot tell the probe from a client
        if path and _is_kept_out(measurement["source"], path.get("admission", {}), is_client=is_client):
            servers.append(ServerFacts(kept_out_by=host))
        elif is_direct or host in masters:
            servers.append(ServerFacts())
        elif server["method"] == "NAT":
            servers.append(
                ServerFacts(_follow_nat_response(survey, measurement["source"], server, masters, host, path))
            )
        elif server["method"] == "TUN" and not is_client and _is_remote(survey, server):
            servers.append(ServerFacts(ReturnPath.FROM_REMOTE_TUNNEL))
        else:
            servers.append(ServerFacts())

    may_stick = any(_may_bind_to_failing_server(survey, master, measurement, service, paths) for master in masters)
    return facts._replace(
        servers=tuple(servers),
        reaches_every_server=not is_direct and reaches_every_server(service),
        has_read_all_firewalls=has_read_all,
        may_stick_to_idle_server=may_stick and not is_direct,
    )


def _add_floating_port(facts: Facts, survey: Survey, measurement: Measurement, masters: Sequence[str]) -> Facts:
    """A port or a page that the master's agent has seen served is no guess any more."""
    address, port = measurement["address"], measurement["port"]
    for master in masters:
        report = survey.directors[master]
        findings = {(finding.code, finding.subject) for finding in (Finding(*row) for row in report["findings"])}
        if ("client-port-unknown", format_endpoint(address, port)) in findings:
            facts = facts._replace(may_serve_only_check=True)
        for vip, own in list_floating_ports(survey.expected[master], ()):
            if (vip, own["port"]) == (address, port):
                facts = facts._replace(request=describe_floating_request(own["check"]))
        view, name = report.get("agent_view"), measurement["service"]
        if view and view["has_passed"].get(name) and (not facts.request.guesses_page or name in view["pages"]):
            facts = facts._replace(history=History.PASSED)
    return facts


def _is_kept_out(source: str, admission: Mapping[str, bool], *, is_client: bool) -> bool:
    """Return whether a firewall admits only other sources. A rule against a probe host's network hits clients."""
    return not is_admitted(source, admission) and (is_allow_list(admission) or not is_client)


def _may_bind_to_failing_server(
    survey: Survey, master: str, measurement: Measurement, service: Service, paths: Paths
) -> bool:
    """Return whether a master may keep the probe on a server that fails, and that gets no new clients."""
    report = survey.directors[master]
    weights = report["table"].get(service["name"], {})
    if not service["is_persistent"] or not any(weights.values()) or report["sysctls"].get(EXPIRE_QUIESCENT) == "1":
        return False
    idle = {endpoint for endpoint, weight in weights.items() if not weight}
    if measurement["result"] == BAD_RESPONSE:
        return bool(idle)
    for server in service["servers"]:
        endpoint = format_endpoint(server["address"], server["port"])
        _host, path = paths.get((service["name"], endpoint), ("", None))
        passes_check = report["reasons"].get(str(Member.of(service, server)), DRAINED) == DRAINED
        if passes_check and is_checked_like_clients(service, server) and path and not path["findings"]:
            idle.discard(endpoint)
    return bool(idle)


def _list_reached_servers(
    survey: Survey, measurement: Measurement, service: Service, masters: Sequence[str]
) -> list[ExpectedServer]:
    """List the servers to which the failed requests can have gone."""
    if "server" in measurement:
        return [server for server in service["servers"] if server["address"] == measurement["server"]]
    tables = [survey.directors[master]["table"] for master in masters]
    if not tables:
        return service["servers"]
    return [server for server in service["servers"] if any(find_weight(table, service, server) for table in tables)]


def _is_remote(survey: Survey, server: ExpectedServer) -> bool:
    return not any(is_neighbour(server["address"], survey.reports[host]["links"]) for host in survey.directors)


def _follow_nat_response(
    survey: Survey, source: str, server: ExpectedServer, masters: Sequence[str], host: str, path: Path | None
) -> ReturnPath:
    """Return the way of a NAT server's response to the probe. host, path: the server's report, if it has made one."""
    if path is None:
        return ReturnPath.MAY_BYPASS_MASTER if is_within(server["address"], [source]) else ReturnPath.LIKE_CLIENTS
    gateways = {address for master in masters for address in list_addresses(survey.reports[master]["links"])}
    routes_only_some_clients = path["gateway"] not in gateways and not gateways.isdisjoint(path["routes"])
    if routes_only_some_clients or is_neighbour(source.partition("/")[0], survey.reports[host]["links"]):
        return ReturnPath.BYPASSES_MASTER
    return ReturnPath.LIKE_CLIENTS
