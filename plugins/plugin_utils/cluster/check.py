# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the descriptions of all clusters in an inventory, and derives the settings of each real server; pure."""

from __future__ import annotations

import functools
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.change import acceptance
from ansible_collections.lvs.cluster.plugins.module_utils.conf import ERROR, Finding
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.health import file_rules
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import (
    contradictions,
    director_needs,
    inventory_findings,
    real_server_findings,
    real_server_plan,
    render,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.keys import SWITCHES

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

Membership = dict[str, object]


class Outcome(NamedTuple):
    """The result of a check, with all findings as text.

    errors and cluster_warnings: those that concern the whole cluster. warnings: the warnings about each director's
    file, by host. documents and texts: the files of the directors without errors, by host.
    """

    errors: list[str]
    cluster_warnings: list[str]
    warnings: dict[str, list[str]]
    documents: dict[str, model.Document]
    texts: dict[str, str]

    def add(self, findings: Iterable[Finding]) -> None:
        """Format findings that concern the whole cluster."""
        for finding in findings:
            (self.errors if finding.level == ERROR else self.cluster_warnings).append(finding.render())


def check(rendered: Mapping[str, render.Rendering], engines: Mapping[str, str]) -> Outcome:
    """Check the files of the directors of one cluster, and compare them with each other."""
    out = Outcome([], [], {}, {}, {})
    common = _common(list(rendered.values()))
    out.errors.extend(common)
    for host, described in rendered.items():
        out.errors.extend(f"{host}: {error}" for error in described.errors if error not in common)
        if described.text is None:
            continue
        checked = director_needs.check(
            described.text,
            f"{host}:keepalived.conf",
            host.split(".", 1)[0],
            engines.get(host, "agent"),
            functools.partial(described.render_finding, host=host),
        )
        out.errors.extend(checked.errors)
        out.warnings[host] = [*described.notes, *checked.warnings]
        if checked.document is not None:
            out.documents[host], out.texts[host] = checked.document, described.text
            if engines.get(host) == "keepalived" and effective.global_defs(checked.document).announce_table is not None:
                message = "keepalived cannot announce addresses to routers"
                out.add([Finding(ERROR, "announced-engine", message, "director_engine: agent", path=host)])
    if out.documents and not out.errors:
        cluster_errors, cluster_warnings = render.between(rendered, out.documents)
        out.errors.extend(cluster_errors)
        out.cluster_warnings.extend(cluster_warnings)
    return out


def fold_warnings(outcome: Outcome) -> list[str]:
    """All warnings for display. One that several directors have is listed once, behind their names."""
    owned = [(host, text) for host, texts in outcome.warnings.items() for text in texts]
    owned += [
        (next((host for host in outcome.warnings if text.startswith(f"{host}:")), ""), text)
        for text in outcome.cluster_warnings
    ]
    groups: dict[tuple[bool, str], dict[str, str]] = {}
    for host, text in owned:
        groups.setdefault((bool(host), text.removeprefix(f"{host}:").lstrip()), {})[host] = text
    return [
        f"{', '.join(texts)}: {text}" if len(texts) > 1 else "".join(texts.values())
        for (_owned, text), texts in groups.items()
    ]


def _common(rendered: Sequence[render.Rendering]) -> list[str]:
    """The errors that all directors have. They come from the shared description and are reported only once."""
    first, *others = rendered or [render.Rendering(None, [], [])]
    return [error for error in first.errors if all(error in other.errors for other in others)]


def check_all(inventory: Inventory) -> Outcome:
    """Check all clusters of an inventory, and compare their descriptions with the inventory."""
    total = Outcome([], [], {}, {}, {})
    try:
        inventory.all_directors()
    except ValueError as error:
        total.errors.append(str(error))
    for directors in inventory.clusters().values():
        merge(total, check_cluster(directors, inventory))
    return total


def merge(total: Outcome, part: Outcome) -> None:
    """Add the result for one cluster to that for all."""
    total.errors.extend(part.errors)
    total.cluster_warnings.extend(part.cluster_warnings)
    total.warnings.update(part.warnings)
    total.documents.update(part.documents)
    total.texts.update(part.texts)


def check_cluster(directors: Sequence[str], inventory: Inventory, skipped: Collection[str] = ()) -> Outcome:
    """Check one cluster, and compare it with the inventory. skipped: directors whose description cannot be read."""
    rendered, engines, missing = {}, {}, []
    for host in directors:
        if host in skipped:
            continue
        description = inventory.description(host)
        if description is None:
            missing.append(f"{host}: neither lvs_cluster nor director_config is set for this director")
            continue
        name = inventory.name_description(host)
        rendered[host] = render.of_host(description, host, inventory, name)
        rendered[host].notes.extend(
            key.render() for key in inventory_findings.warn_of_stray_keys(host, name, description, inventory)
        )
        engines[host] = str(inventory.variables(host).get("director_engine", "agent"))
    out = check(rendered, engines)
    out.errors[:0] = missing
    out.add(inventory_findings.warn_of_unused_cluster(list(rendered), inventory))
    out.errors.extend(_local_nodes(directors, out.documents, inventory))
    out.add(contradictions.list_warnings(out.documents, inventory))
    for served in list(out.documents.values())[:1]:
        out.add(inventory_findings.errors(directors, served, inventory))
        out.add(inventory_findings.warnings(served, inventory))
        try:
            for host in directors:
                inventory.marks(host)
                inventory.opens_ports(host)
                if inventory.is_short(host):
                    for switch in SWITCHES:
                        inventory.is_on(host, switch)
                inventory.list_probe_hosts(host)
                if mistake := acceptance.find_error(inventory.variables(host).get(acceptance.VARIABLE) or []):
                    raise ValueError(mistake)
            out.add(real_server_findings.mark_errors(served, inventory.marks(directors[0])))
            out.add(real_server_findings.warnings(served, inventory, directors[0]))
        except ValueError as error:
            out.errors.append(str(error))
    return out


def memberships(host: str, inventory: Inventory) -> list[Membership]:
    """The real server settings of a host for each cluster, in the format of the module real_server.

    Raises ValueError if a description has errors, or if information is missing, such as the host's address.
    """
    inventory.all_directors()
    return _memberships(
        host, [(name, each, document(each, inventory)) for name, each in inventory.clusters().items()], inventory
    )


def all_memberships(
    documents: Mapping[str, model.Document], inventory: Inventory
) -> tuple[dict[str, list[Membership]], list[str]]:
    """The settings that the clusters with these documents need of each host, and errors about missing information.

    A host that leaves, or sets its VIPs itself, is listed too: the planner must know whether clients are sent to it.
    """
    clusters = [
        (name, hosts, next(documents[host] for host in hosts if host in documents))
        for name, hosts in inventory.clusters().items()
        if not documents.keys().isdisjoint(hosts)
    ]
    servers = inventory.groups.get(inventory.real_servers_group, ())
    by_host: dict[str, list[Membership]] = {}
    unknown: list[str] = []
    for host in dict.fromkeys([*servers, *inventory.every_director()]):
        try:
            by_host[host] = _memberships(host, clusters, inventory)
        except ValueError as error:  # a director without a known address is rarely also a real server
            if host in servers and inventory.is_derived(host):
                unknown.append(str(error))
    return by_host, unknown


def describe_unknown_address(host: str, inventory: Inventory) -> str:
    """Return the error for a real server without an address."""
    if inventory.read_found(host):
        return "\n  help: ".join(inventory.explain_missing_address(host))
    return f"the address of {host} is not known: set lvs_address (or ansible_host) in the inventory"


def _memberships(
    host: str, clusters: Iterable[tuple[str, list[str], model.Document]], inventory: Inventory
) -> list[Membership]:
    addresses = inventory.addresses(host)
    if not addresses:
        raise ValueError(describe_unknown_address(host, inventory))
    result: list[Membership] = []
    for name, directors, document in clusters:
        served = real_server_plan.without_dns_pools(document) if host in directors else document
        marks = inventory.marks(directors[0])
        for error in real_server_findings.errors(served, addresses, marks):
            raise ValueError(f"{host}: {error.render()}")
        services = real_server_plan.services(served, addresses, marks)
        director = host in directors
        if director:  # its answers need no route through a director
            services = [one for one in services if one["lvs_method"] != "NAT"]
        ports = real_server_plan.ports(served, addresses, marks) if inventory.opens_ports(directors[0]) else None
        if services or (ports and not director):  # with snat, open ports are all that a server may need
            result.append({"name": name, "services": services, **({"director": True} if director else {})})
            if ports is not None:
                result[-1]["open_ports"] = ports
            if redispatched := real_server_plan.list_redispatched(served, addresses, marks):
                result[-1]["redispatch"] = redispatched
    return result


def document(directors: Sequence[str], inventory: Inventory) -> model.Document:
    """The document of the first director that has a description. The check makes sure that the others serve the same.

    Raises ValueError if the description has errors, or if no director has one.
    """
    for host in directors:
        description = inventory.description(host)
        if description is None:
            continue
        described = render.of_host(description, host, inventory, "lvs_cluster")
        if described.text is None:
            raise ValueError("\n".join(described.errors))
        file, config_id = f"{host}:keepalived.conf", host.split(".", 1)[0]
        show = functools.partial(described.render_finding, host=host)
        checked = director_needs.check(described.text, file, config_id, "any", show)
        if checked.document is None:
            raise ValueError("\n".join(checked.errors))
        return checked.document
    raise ValueError(
        f"neither lvs_cluster nor director_config is set for {', '.join(directors)}: nothing was changed, as nothing"
        " describes what this cluster serves. Set it for the directors (group_vars beside the inventory or the playbook"
        " are read, others are not)"
    )


def _local_nodes(
    directors: Sequence[str], documents: Mapping[str, model.Document], inventory: Inventory
) -> Iterator[str]:
    """Errors about directors that are also real servers. As a backup, such a director must not forward again what the
    master has sent to it."""
    if len(directors) < 2:
        return
    for host, whole in documents.items():
        if real_server_plan.addresses_of(whole).isdisjoint(inventory.addresses(host)):
            continue
        document = real_server_plan.without_dns_pools(whole)
        if all(server.snat for server, _own in real_server_plan.uses_of(document, inventory.addresses(host))):
            continue  # the master sends to its own address, where no virtual service is
        methods = {one["lvs_method"] for one in real_server_plan.services(document, inventory.addresses(host))}
        for finding in file_rules.check_local_node(whole, methods, is_automatic=False):
            yield finding.on(host).render()
