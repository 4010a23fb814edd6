# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a check without hosts needs besides the usual one: a summary, and the files for a review."""

from __future__ import annotations

import posixpath
from collections.abc import Collection, Iterator, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.atomic_io import replace_file
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import bird_io, output
from ansible_collections.lvs.cluster.plugins.module_utils.host import director
from ansible_collections.lvs.cluster.plugins.module_utils.host.settings import Kind
from ansible_collections.lvs.cluster.plugins.module_utils.network import family_of
from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONFIG_FILE
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets
from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import bridge
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.scripts import with_content
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import bird_config, check, derive, director_needs
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.networks import list_own_addresses
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import export, keys

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.health.records import Description
    from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory
    from ansible_collections.lvs.cluster.plugins.plugin_utils.scope import ScopedAction


def summarize(clusters: Mapping[str, Description], behaviour: Mapping[str, Sequence[str]]) -> list[str]:
    """Return a line for each cluster, virtual router and service, and what each cluster does by itself."""
    lines = []
    for name, cluster in clusters.items():
        lines.append(f"the cluster {name} is valid; directors: {', '.join(cluster['directors'])}")
        parts = []
        for expected in cluster["directors"].values():
            for router in expected["routers"]:
                addresses = ", ".join(item["address"] for item in router["addresses"])
                parts.append(f"{router['name']}: {addresses} on {router['interface']}")
            parts += [f"{service['name']}: servers: {len(service['servers'])}" for service in expected["services"]]
        lines += [*dict.fromkeys(parts), *behaviour.get(name, ())]
    return lines


def note_assumed_networks(known: Inventory, assumed: Collection[str]) -> list[str]:
    """Return a line if the networks of some directors are not known. assumed: the hosts without facts."""
    hosts = [host for host in known.every_director() if host in assumed and derive.needs_facts(host, known)]
    note = (
        f"interfaces and prefix lengths are assumed here, and a play reads them from {', '.join(hosts)}. For files that"
        " you install yourself, write `interface: NAME` and `vip: ADDRESS/LENGTH`"
    )
    return [note] if hosts else []


def note_assumed_addresses(assumed: Mapping[str, Sequence[str]]) -> list[str]:
    """Return a line if the addresses of some hosts are made up."""
    hosts = ", ".join(f"{host} ({' and '.join(addresses)})" for host, addresses in assumed.items())
    note = (
        f"these addresses are made up here, and a play reads them from the hosts: {hosts}. For files that you install"
        " yourself, write `lvs_address: ADDRESS` for each host"
    )
    return [note] if assumed else []


def _format_long_form(action: ScopedAction, known: Inventory, host: str) -> str:
    name, description = known.name_description(host), known.description(host)
    switches = {switch: known.is_on(host, switch) for switch in keys.SWITCHES}
    with_templates = export.restore_templates(action.scope.read_raw(host)[name], description)
    return export.format_variables({name: derive.expand(with_templates, host, known).config, **switches})


def list_files(action: ScopedAction, known: Inventory, outcome: check.Outcome) -> dict[str, str]:
    """Return the texts of a valid inventory by HOST/PATH. The secrets of keepalived.conf and BIRD are masked."""
    files = {}
    for host, document in outcome.documents.items():
        variables, needs = known.variables(host), director_needs.find_kernel_needs(document, host, known)
        modules = variables.get("director_kernel_modules", needs.modules)
        bits = str(variables.get("director_conn_tab_bits"))  # by default the director chooses by its memory
        sysctls = {**needs.sysctls, **(variables.get("director_sysctls") or {})}
        kernel = director.kernel(modules, sysctls, int(bits) if bits.isdecimal() and "ip_vs" in modules else 0)
        own = {setting.name: text for setting, text in kernel.items() if setting.kind is Kind.FILE}
        own[CONFIG_FILE] = output.masked(outcome.texts[host])
        if known.is_short(host):
            own["long-form.yml"] = _format_long_form(action, known, host)
        bird = bird_config.of_host(document, host, known)
        if bird:
            own[bird_io.PATHS[0]] = bird_io.hidden(bird)
        own.update(_list_conntrackd_files(document, known, host))
        for script in with_content(action, variables.get("director_scripts"), variables):
            own[str(script["dest"])] = str(script["content"])
        files.update({host + posixpath.normpath(f"/{path}"): text for path, text in own.items()})
    return files


def _list_conntrackd_files(document: model.Document, known: Inventory, host: str) -> Iterator[tuple[str, str]]:
    """Yield the path and text of conntrackd's file. The facts supply what the agent would read from the kernel."""
    settings = effective.global_defs(document)
    if not settings.conntrack_sync:
        return
    addresses = {name: list(list_own_addresses(known.read_facts(name))) for name in known.directors(host)}
    of_pair = {str(address.ip) for listed in addresses.values() for _interface, address in listed}
    vips = {item.address.partition("/")[0] for instance in document.vrrp_instances for item in instance.all_addresses}
    for peer in settings.peers:
        source = known.address(host, family_of(peer.address)) or keys.AUTO
        interface = next((name for name, address in addresses[host] if str(address.ip) == source), keys.AUTO)
        yield bridge.write_conntrackd_file(interface, source, peer.address, list(of_pair - vips))


def write_files(dest: str, files: Mapping[str, str], *, is_dry: bool) -> bool:
    """Return whether a file differs. Only the owner can read them, as a script may have a secret. Raises OSError."""
    changed = False
    for name, text in files.items():
        path = Path(dest, name)
        if path.is_file() and path.read_bytes() == octets(text):
            continue
        changed = True
        if not is_dry:
            path.parent.mkdir(parents=True, exist_ok=True)
            replace_file(str(path), octets(text), 0o600)
    return changed
