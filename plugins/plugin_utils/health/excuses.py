# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the reasons for which the probe's requests can fail while clients are served; pure."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import (
    BAD_RESPONSE,
    NO_MASTER,
    NOT_MEASURED,
    SERVED,
    TIMEOUT,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health.admission import is_admitted, is_allow_list
from ansible_collections.lvs.cluster.plugins.module_utils.health.director_checks import EXPIRE_QUIESCENT
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Member, format_endpoint, list_addresses
from ansible_collections.lvs.cluster.plugins.module_utils.health.server_checks import find_weight, is_within
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.services import DRAINED, is_checked_like_clients

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import Measurement
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Server, Service
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.services import Paths
    from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Survey

_BYPASS = "gets the responses of NAT servers directly, not through the master"


class Excuse(NamedTuple):
    """Why a measurement does not count.

    text: follows the name of the sending host.
    may_hide_outage: nothing else shows that clients are served, so a change must not bring this about unasked.
    """

    text: str
    may_hide_outage: bool = False


def find_excuse(
    survey: Survey, sender: str, measurement: Measurement, service: Service | None, masters: Sequence[str], paths: Paths
) -> Excuse | None:
    """Return why a measurement tells nothing about clients, or None. service None: a port of a floating IP."""
    if measurement["result"] == NOT_MEASURED:
        return Excuse(measurement["detail"])
    if measurement["result"] in (SERVED, NO_MASTER):
        return None
    if service and any(_may_bind_to_failing_server(survey, host, measurement, service, paths) for host in masters):
        return Excuse("may be bound by persistence to a server with weight 0", may_hide_outage=True)
    if measurement["result"] == BAD_RESPONSE:
        return None
    is_client = sender not in survey.expected
    for master in masters:
        admission = survey.directors[master].get("admissions", {}).get(measurement["service"], {})
        if not measurement["served"] and _is_kept_out(measurement["source"], admission, is_client=is_client):
            return _name_firewall(master)
    if service is None or service["snat"]:
        return None
    excuse = _ask_servers(survey, measurement, service, masters, paths, is_client=is_client)
    if excuse and is_client:
        return excuse._replace(may_hide_outage=True)  # a probe host stands for the clients
    return excuse


def _is_kept_out(source: str, admission: Mapping[str, bool], *, is_client: bool) -> bool:
    """Return whether a firewall admits only other sources. A rule against a probe host's network hits clients."""
    return not is_admitted(source, admission) and (is_allow_list(admission) or not is_client)


def _name_firewall(host: str) -> Excuse:
    return Excuse(f"is not among the sources that the firewall of {host} admits", may_hide_outage=True)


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


def _ask_servers(
    survey: Survey, measurement: Measurement, service: Service, masters: Sequence[str], paths: Paths, *, is_client: bool
) -> Excuse | None:
    """Return an excuse if the servers that cannot respond to the probe account for its failures."""
    tables = [survey.directors[master]["table"] for master in masters]
    excuses = []
    for server in service["servers"]:
        if not tables or any(find_weight(table, service, server) for table in tables):
            excuses.append(_ask_server(survey, measurement, server, masters, paths, is_client=is_client))
    reaches_every_server = bool(service["weights"])
    should_be_served_in_part = not all(excuses)
    if reaches_every_server and should_be_served_in_part != bool(measurement["served"]):
        return None
    return next(filter(None, excuses), None)


def _ask_server(
    survey: Survey, measurement: Measurement, server: Server, masters: Sequence[str], paths: Paths, *, is_client: bool
) -> Excuse | None:
    source = measurement["source"]
    host, path = paths.get((measurement["service"], format_endpoint(server["address"], server["port"])), ("", None))
    if path and _is_kept_out(source, path.get("admission", {}), is_client=is_client):
        return _name_firewall(host)
    if server["method"] != "NAT" or measurement["result"] != TIMEOUT or host in masters:
        return None
    if path is None:
        return Excuse(_BYPASS, may_hide_outage=True) if is_within(server["address"], [source]) else None
    networks = [address for link in survey.reports[host]["links"].values() for address in link["addresses"]]
    gateways = {address for master in masters for address in list_addresses(survey.reports[master]["links"])}
    routes_some_clients = path["gateway"] not in gateways and bool(gateways.intersection(path["routes"]))
    return Excuse(_BYPASS) if routes_some_clients or is_within(source.partition("/")[0], networks) else None
