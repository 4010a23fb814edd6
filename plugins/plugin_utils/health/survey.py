# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The reports of the hosts of one cluster beside what its directors expect, and who owns a MAC address; pure."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.habits import as_list
from ansible_collections.lvs.cluster.plugins.module_utils.health import dns_servers, expectations
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Finding, list_addresses
from ansible_collections.lvs.cluster.plugins.module_utils.health.server_checks import is_hidden
from ansible_collections.lvs.cluster.plugins.module_utils.problems.catalogue import look_up
from ansible_collections.lvs.cluster.plugins.module_utils.segment import frames
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import derive, director_scripts
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import plain
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.reading import has_nested_key
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.service_types import find_type

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import Measurement
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import (
        Description,
        DirectorReport,
        Report,
        Requirements,
        Router,
        Service,
    )
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

DIRECTOR, ROUTER, SERVER, STRANGER = "director", "router", "server", "stranger"


class Owner(NamedTuple):
    """Who answers for a virtual address. kind: a DIRECTOR of the cluster, an unnamed member of its virtual ROUTER, a
    real SERVER that should keep silent, or a STRANGER. name: the host, or its MAC address."""

    kind: str
    name: str


def describe_clusters(
    documents: Mapping[str, model.Document], inventory: Inventory, digests: Mapping[str, str] | None = None
) -> dict[str, Description]:
    """The description of each cluster by its name. digests: those of the directors' files."""
    clusters: dict[str, Description] = {
        name: {
            "directors": {host: expectations.derive(documents[host]) for host in hosts},
            "addresses": {host: inventory.addresses(host) for host in hosts},
            "digests": {host: digests[host] for host in hosts} if digests else {},
        }
        for name, hosts in inventory.clusters().items()
        if all(host in documents for host in hosts)
    }
    for cluster in clusters.values():
        for director, expected in cluster["directors"].items():
            if expected["root_scripts"] and cluster["digests"].get(director):
                installed = plain(inventory.variables(director).get("director_scripts"))
                expected["root_scripts"] = director_scripts.skip_protected(expected["root_scripts"], installed)
        # A skipped director has no digest, and its configuration may be unreadable.
        host = next((host for host, digest in cluster["digests"].items() if digest), None)
        if host is not None and inventory.is_short(host):
            description = inventory.description(host)
            cluster["derived_vrids"] = derive.expand(description, host, inventory).derived_vrids
            cluster["written"] = _list_written(description, cluster["directors"].values())
    return clusters


def _list_written(description: Any, files: Iterable[Requirements]) -> dict[str, list[str]]:
    """Return, by VIP and by service, the keywords of DEFAULTS that the user has written in a short form.

    They are looked for in the items that describe that VIP or service, or in all items if none clearly does.
    """
    top_level = dict(description)

    def pop_items(*keys: str) -> list[Any]:
        return [item for key in keys for item in as_list(top_level.pop(key, []))]

    vip_items = pop_items("vip", "gateway", "vrrp_instance", "vrrp_instances")
    service_items = pop_items("services", "virtual_server", "virtual_servers")
    places: dict[str, object] = {}
    for file in files:
        vips = {item["address"] for router in file["routers"] for item in router["addresses"]}
        for vip in vips - places.keys():
            matching = [item for item in vip_items if _names_address(item, vip)]
            places[vip] = [top_level, matching or vip_items]
        for service in file["services"]:
            if service["name"] not in places:
                matching = [item for item in service_items if _is_item_of(item, service)]
                places[service["name"]] = matching or service_items
    return {
        name: [word for word in expectations.DEFAULTS if has_nested_key(place, word)] for name, place in places.items()
    }


def _names_address(value: object, address: str) -> bool:
    """Return whether an address occurs anywhere in a value of the configuration."""
    return address in re.findall(r"[\w.:]+", str(value))


def _is_item_of(item: object, service: Service) -> bool:
    """Return whether an item of `services` has this service's port, and its VIP unless it names none."""
    if not isinstance(item, dict):
        return False
    service_type, addresses = find_type(item), item.get("vip") or item.get("address")
    ports = as_list(item.get("port", service_type.port if service_type else None))
    return str(service["port"]) in map(str, ports) and (not addresses or _names_address(addresses, service["address"]))


class Survey:
    """One cluster. directors: the reports of those that were examined. missing: the others.

    measurements: those of the client probe by service, each with the host that made it.
    probe_errors: why a probe host has none.
    """

    def __init__(
        self, name: str, description: Description, reports: Mapping[str, Report], ignored: Collection[str] = ()
    ) -> None:
        self.name, self.reports = name, reports
        self.ignored = [*ignored, *(look_up(code).name for code in ignored)]
        self.expected, self.addresses = description["directors"], description["addresses"]
        self.digests = description.get("digests", {})
        self.is_short = "derived_vrids" in description
        self.derived_vrids = description.get("derived_vrids", [])
        examined = {host: reports[host]["director"] for host in self.expected if host in reports}
        self.directors: dict[str, DirectorReport] = {host: report for host, report in examined.items() if report}
        for report in self.directors.values():
            from_dns = report.get("dns_servers", {})
            self.expected = {host: dns_servers.add_servers(own, from_dns) for host, own in self.expected.items()}
        self.missing = [host for host in self.expected if host not in self.directors]
        self.measurements: dict[str, list[tuple[str, Measurement]]] = {}
        self.probe_errors: dict[str, str] = {}
        self.is_probed = False

    def add_measurements(self, host: str, measurements: Iterable[Measurement], error: str = "") -> None:
        """Take the results of a host's client probe, as far as they are about this cluster."""
        self.is_probed |= host in self.expected
        if error:
            self.probe_errors[host] = error
        for measurement in measurements:
            if measurement["cluster"] == self.name:
                self.measurements.setdefault(measurement["service"], []).append((host, measurement))

    def list_findings(self, findings: Iterable[Sequence[str]]) -> list[Finding]:
        """The findings of a report, without those that the operator ignores."""
        return [finding for finding in (Finding(*row) for row in findings) if finding.code not in self.ignored]

    def format_ignoring(self, *codes: str) -> str:
        """Return the option that ignores these findings too. It replaces the variable, so it repeats its value."""
        return f"-e lvs_ignore_findings={','.join(dict.fromkeys([*self.ignored, *codes]))}"

    def list_routers(self) -> dict[str, dict[str, Router]]:
        """The virtual router of each address on each director. Its name may differ between them."""
        routers: dict[str, dict[str, Router]] = {}
        for host, expected in self.expected.items():
            for router in expected["routers"]:
                for item in router["addresses"]:
                    routers.setdefault(item["address"], {})[host] = router
        return routers

    def list_answers(self, address: str) -> list[str]:
        """The MAC addresses that answered any director for this address."""
        answers = (report["neighbours"]["answers"].get(address, ()) for report in self.directors.values())
        return list(dict.fromkeys(mac for macs in answers for mac in macs))

    def list_owners(self, address: str, router: Router) -> list[Owner]:
        """The hosts that answer for a virtual address. A proxy, which also answers for the directors, is none."""
        known = {link["mac"] for report in self.reports.values() for link in report["links"].values()}
        proxies = {mac for host in self.directors for own in self.addresses[host] for mac in self.list_answers(own)}
        macs = [mac for mac in self.list_answers(address) if mac in known or mac not in proxies]
        return list(dict.fromkeys(self._identify(mac, address, router) for mac in macs))

    def _identify(self, mac: str, address: str, router: Router) -> Owner:
        hosts = []
        for host, report in self.reports.items():
            if any(link["mac"] == mac for link in report["links"].values()):
                hosts.append(host)
        is_virtual = mac[:14] in frames.VIRTUAL_MAC and int(mac[15:], 16) == router["vrid"]
        is_shared = mac.startswith(frames.SHARED_MAC) or len(self.expected.keys() & hosts) > 1
        if is_virtual or is_shared:
            return Owner(ROUTER, mac)
        # A director that was not examined still responds for its own addresses.
        hosts += [host for host in self.missing if any(mac in self.list_answers(own) for own in self.addresses[host])]
        if hosts and hosts[0] in self.expected:
            return Owner(DIRECTOR, hosts[0])
        if hosts:
            links = self.reports[hosts[0]]["links"]
            return Owner(SERVER if is_hidden(links[list_addresses(links).get(address, "lo")]) else STRANGER, hosts[0])
        return Owner(ROUTER if self._sends_adverts(mac, router) else STRANGER, mac)

    def _sends_adverts(self, mac: str, router: Router) -> bool:
        """Return whether adverts from a MAC address have this router's VRID, or a director's address."""
        for report in self.directors.values():
            for sender, source, vrid in report["neighbours"]["adverts"]:
                is_from_director = any(source in own for own in self.addresses.values())
                if sender == mac and (vrid == router["vrid"] or is_from_director):
                    return True
        return False
