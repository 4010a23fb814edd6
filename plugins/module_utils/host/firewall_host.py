# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the firewall of this host, and makes the settings that open it."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, NamedTuple

from . import firewalls, nft_rules, openings
from .settings import Desired, Kind, Setting

if TYPE_CHECKING:
    from .firewalls import Run

_UFW_WITH_VRRP = (0, 36, 2)


class Firewall(NamedTuple):
    """backend: firewalld, ufw, nftables or none. chains: for nftables, the operator's chains that must be opened."""

    backend: str
    chains: tuple[nft_rules.BaseChain, ...] = ()


def detect(run: Run, backend: str) -> Firewall:
    """`auto` selects firewalld or ufw if one of them runs, else nftables if its ruleset drops by default, else none.

    Raises ValueError.
    """
    if backend == "firewalld" and firewalls.active(run) != backend:
        raise ValueError(
            "firewalld does not run on this host: start it, or set director_firewall or real_server_firewall to auto"
        )
    selected = (firewalls.active(run) or "nftables") if backend == "auto" else backend
    if selected != "nftables":
        return Firewall(selected)
    chains = tuple(
        chain
        for chain in nft_rules.base_chains(run(["nft", "list", "chains"], None)[1])
        if nft_rules.is_restrictive(run(["nft", "list", "chain", chain.family, chain.table, chain.name], None)[1])
    )
    return Firewall("nftables" if chains or backend == "nftables" else "none", chains)


def accept(
    run: Run, firewall: Firewall, owner: str, needed: Sequence[openings.Opening], devices: Mapping[str, str]
) -> nft_rules.Rules:
    """The settings that accept `needed`. devices: macvlans and tunnels, each with the interface below it."""
    if firewall.backend == "firewalld":
        zones = firewalls.zones(run, {*devices.values(), *(one.interface for one in needed)} - {"", *devices})
        inherited = {name: zones[below] for name, below in devices.items() if zones.get(below)}
        bindings = {Setting(Kind.ZONE_INTERFACE, f"zone={zone} {name}"): "present" for name, zone in inherited.items()}
        return nft_rules.Rules({**openings.firewalld(needed, {**zones, **inherited}), **bindings})
    if firewall.backend == "ufw":
        return nft_rules.Rules(openings.ufw(_for_this_ufw(run, needed)))
    rules = [(one.family, f"{openings.nft_match(one)} accept") for one in needed]
    return nft_rules.attach(owner, firewall.chains, "input", "last", rules)


def without_ipv6_path_filter(firewall: Firewall) -> Desired:
    """firewalld drops IPv6 that does not arrive on the link of the route back, as on a macvlan or a tunnel. It looks
    that route up without ports, so it also misses the rules for the answers of NAT."""
    return {Setting(Kind.FIREWALLD_OPTION, "IPv6_rpfilter"): "no"} if firewall.backend == "firewalld" else {}


def can_load(run: Run, table: nft_rules.Rules) -> bool:
    """Whether nft is installed and the kernel accepts this table. Nothing is loaded."""
    texts = [text for setting, text in table.desired.items() if setting.kind is Kind.FILE]
    return all(run(["nft", "-c", "-f", "-"], text)[0] == 0 for text in texts)


def interface_of(address: str, networks: Mapping[str, Sequence[str]]) -> str:
    """The link in whose network an address is; empty if there is none."""
    parsed = ipaddress.ip_address(address)
    near = (name for name, own in networks.items() for one in own if parsed in ipaddress.ip_interface(one).network)
    return next((name for name in near if name != "lo"), "")


def unsupported(firewall: Firewall, needed: Sequence[openings.Opening]) -> list[str]:
    """Warnings about the openings that this firewall cannot express."""
    ports = sorted({one.port for one in needed if one.protocol == "sctp"}) if firewall.backend == "ufw" else []
    return [f"ufw has no rules for SCTP: accept port {port} in /etc/ufw/before.rules" for port in ports]


def _for_this_ufw(run: Run, needed: Sequence[openings.Opening]) -> Sequence[openings.Opening]:
    """An older ufw (Ubuntu 22.04) cannot name VRRP, so it accepts all protocols of the other directors."""
    if not any(one.protocol == "vrrp" for one in needed):
        return needed
    version = re.match(r"ufw ([0-9]+(\.[0-9]+)*)", run(["ufw", "--version"], None)[1])
    if not version or tuple(map(int, version.group(1).split("."))) >= _UFW_WITH_VRRP:
        return needed
    return [one._replace(protocol="") if one.protocol == "vrrp" else one for one in needed]
