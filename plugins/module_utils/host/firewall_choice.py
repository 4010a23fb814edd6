# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the rules of a director for the firewall and the SELinux policy of this host."""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

from ..network import family_of
from . import container_io, director, firewall, firewall_host, forwarded, linux_io, nft_rules, selinux, service_rules
from .ipvs_table_io import read_table_text
from .openings import Opening

if TYPE_CHECKING:
    from .settings import Desired

OWNER = "director firewall"
_NAME = "director"  # in the names of chains, of the script and of its unit


class Choice(NamedTuple):
    """backend: the firewall, or none. unknown: the interfaces on which no other director has a known address."""

    backend: str
    desired: Desired | None
    unknown: list[str]
    warnings: Sequence[str] = ()


def choose(run: linux_io.Run, needs: Mapping[str, Any], backend: str, *, is_container: bool = False) -> Choice:
    """The rules for `needs`, the option of the module director_firewall. For `backend` see firewall_host.detect.

    Raises ValueError and linux_io.HostError.
    """
    if is_container:
        return _choose_in_container(run, needs, container_io.choose_firewall(backend))
    director.check_tunnel_types(needs.get("tunnel_types") or (), os.uname().release)
    policy = selinux.settings(run, needs.get("engine") or "agent", needs.get("check_ports") or ())
    forbidden = selinux.list_warnings(run, needs.get("systemctl_scripts") or ())
    host = firewall_host.detect(run, backend)
    required = _require_tables(run, host, needs)
    if host.backend == "none":
        kept = nft_rules.persist(_NAME, required, units=True, systemd=linux_io.has_systemd())
        return Choice("none", {**kept, **policy} or None, [], forbidden)
    networks, systemd = linux_io.networks(run), linux_io.has_systemd()
    passages, unknown = firewall.passages(needs, networks)
    limited = firewall.nftables(passages, systemd=systemd) if backend == "nftables" else {}
    needed = [*firewall.openings(firewall.passages(needs, networks, widen=True)[0]), *_other_openings(needs, networks)]
    devices = {str(one["name"]): str(one["interface"]) for one in needs.get("devices") or ()}
    parts = [firewall_host.accept(run, host, _NAME, needed, devices)]
    if any(one.get("family") == 6 for one in needs.get("devices") or ()):
        parts.append(nft_rules.Rules(firewall_host.without_ipv6_path_filter(host)))
    forwarding, warnings = _forwarding(run, host, needs)
    desired = nft_rules.persist(_NAME, [*parts, *forwarding, *required], units=True, systemd=systemd)
    warnings = [*warnings, *firewall_host.unsupported(host, needed), *forbidden]
    return Choice(host.backend, {**limited, **desired, **policy}, unknown, warnings)


def _choose_in_container(run: linux_io.Run, needs: Mapping[str, Any], backend: str) -> Choice:
    if not container_io.can_change_network() or run(["nft", "list", "tables"], None)[0]:
        return Choice("none", None, [], ["left out in this container: the firewall's rules"])
    try:
        chosen = choose(run, needs, backend)
    except ValueError as error:  # this kernel is not the director's
        return Choice("none", None, [], [f"left out in this container: {error}"])
    return chosen._replace(desired=container_io.select_possible(chosen.desired or {}) or None)


def _require_tables(run: linux_io.Run, host: firewall_host.Firewall, needs: Mapping[str, Any]) -> list[nft_rules.Rules]:
    """What `ports` and `snat` need with any firewall and with none. Raises ValueError if it cannot be loaded."""
    marked, translated, exempt = (service_rules.read_selections(needs.get(key)) for key in ("ports", "snat", "no_snat"))
    tables = {"ports": service_rules.mark_ports(marked), "snat": service_rules.translate_sources(translated, exempt)}
    for keyword, table in tables.items():
        if not firewall_host.can_load(run, table):
            raise ValueError(
                f"{keyword}: nft is missing, or this kernel refuses the rule: install the package nftables and the"
                " modules of the running kernel"
            )
    parts = list(tables.values())
    if translated:
        parts.append(nft_rules.Rules(forwarded.keep_tracking_entries()))
    if translated and host.backend == "none":  # DR and TUN would fill the table of connection tracking
        parts.append(
            forwarded.build_notrack_rules(*(forwarded.read_endpoints(needs.get(key)) for key in ("direct", "nat")))
        )
    return parts


def _other_openings(needs: Mapping[str, Any], networks: Mapping[str, Sequence[str]]) -> list[Opening]:
    """BFD, BGP, the link from other networks, and with `open_ports` the services."""
    interfaces = needs.get("interfaces") or [name for name in networks if name != "lo"]
    neighbors = forwarded.read_endpoints(needs.get("neighbors"))
    link = needs.get("link") or {}
    routed = [peer for peer in link.get("peers") or () if not firewall_host.interface_of(peer, networks)]
    openings = []
    for address, protocol, port in [*neighbors, *((peer, "tcp", str(link["port"])) for peer in routed)]:
        near = firewall_host.interface_of(address, networks)
        links = [near] if near else [name for name in networks if name != "lo"]
        openings += [Opening(family_of(address), protocol, port, address, interface=name) for name in links]
    for address, protocol, port in forwarded.read_endpoints(needs.get("open_ports")):
        openings += [Opening(family_of(address), protocol, port, "", address, name) for name in interfaces]
    return openings


def _forwarding(
    run: linux_io.Run, host: firewall_host.Firewall, needs: Mapping[str, Any]
) -> tuple[list[nft_rules.Rules], list[str]]:
    """The settings of forwarded.py for this firewall, and warnings about services that it still blocks."""
    direct, nat, servers, checked = (
        forwarded.read_endpoints(needs.get(key)) for key in ("direct", "nat", "nat_servers", "data_path")
    )
    if needs.get("draining"):
        servers += forwarded.list_removed(read_table_text(), needs["draining"], servers)
    if host.backend == "nftables":
        first = [*forwarded.nft_invalid([*direct, *nat]), *forwarded.nft_answers(checked)]
        return [
            nft_rules.attach(_NAME, host.chains, "input", "first", first),
            nft_rules.attach(_NAME, host.chains, "forward", "first", forwarded.nft_answers(servers)),
        ], []
    parts = [nft_rules.Rules(forwarded.ufw_answers(servers))] if host.backend == "ufw" else []
    table = forwarded.build_notrack_rules(direct, nat)
    if not firewall_host.can_load(run, table):
        lost = (
            "packets that close connections, and the responses of NAT"
            if nat and host.backend == "firewalld"
            else "packets that close connections"
        )
        return parts, [f"nft is missing or fails, so {host.backend} drops the {lost}: install the package nftables"]
    parts += [table, nft_rules.Rules(forwarded.keep_tracking_entries() if nat or checked else {})]
    mixed = [one for one in nat if one in direct and host.backend == "firewalld"]
    return parts, [
        f"{one.address} {one.port}: this service has NAT servers beside DR or TUN servers, and firewalld drops the"
        " answers of the NAT servers: use one kind of method for a service"
        for one in mixed
    ]
