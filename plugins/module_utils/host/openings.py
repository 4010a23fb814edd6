# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Packets that a host's firewall must accept, in the syntax of firewalld, ufw and nftables; pure."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Mapping
from typing import NamedTuple

from .settings import Desired, Kind, Setting

_NUMBERS = {"ipip": "4", "ipv6": "41", "gre": "47"}
_UFW_PROTOCOLS = ("tcp", "udp", "vrrp", "ah", "gre")


class Opening(NamedTuple):
    """Packets to accept. An empty field matches all.

    protocol: tcp, udp, sctp, vrrp, ah, gre, ipip (protocol 4) or ipv6 (41). port: `80` or `10000-20000`. interface: the
    link on which they arrive; for firewalld it selects the zone. only_there: whether ufw and nftables refuse other
    links.
    """

    family: int
    protocol: str
    port: str = ""
    source: str = ""
    destination: str = ""
    interface: str = ""
    only_there: bool = False


def firewalld(openings: Iterable[Opening], zones: Mapping[str, str]) -> Desired:
    """Rich rules. zones: the zone of each interface. The default zone is used for the others."""
    desired: dict[Setting, str] = {}
    for one in openings:
        words = [f"zone={zones[one.interface]}"] if zones.get(one.interface) else []
        words += [f'rule family="ipv{one.family}"']
        words += [f'source address="{one.source}"'] if one.source else []
        words += [f'destination address="{one.destination}"'] if one.destination else []
        if one.port:
            words += [f'port port="{one.port}" protocol="{one.protocol}"']
        else:
            words += [f'protocol value="{_NUMBERS.get(one.protocol, one.protocol)}"']
        desired[Setting(Kind.RICH_RULE, " ".join([*words, "accept"]))] = "present"
    return desired


def ufw(openings: Iterable[Opening]) -> Desired:
    """Rules in the format of `ufw show added`.

    ufw cannot name IP in IP, so such a rule accepts all protocols between its two addresses. SCTP gets no rule.
    """
    desired: dict[Setting, str] = {}
    for one, source in ((each, text) for each in openings for text in _ufw_sources(each.source)):
        words = [f"in on {one.interface}"] if one.only_there else []
        words += [f"from {source}"] if source else []
        words += [f"to {ufw_address(one.destination)}"] if one.destination else ["to any"] if one.port else []
        words += [f"port {one.port.replace('-', ':')}"] if one.port else []
        words += [f"proto {one.protocol}"] if one.protocol in _UFW_PROTOCOLS else []
        if one.protocol != "sctp":
            desired[Setting(Kind.UFW_RULE, " ".join(words))] = "present"
    return desired


def ufw_address(text: str) -> str:
    """An address or network as ufw lists it. In another spelling a rule would not be found again."""
    network = ipaddress.ip_network(text, strict=False)
    return str(network.network_address if network.num_addresses == 1 else network)


def _ufw_sources(source: str) -> list[str]:
    """ufw lists a rule for all addresses of one family like one for both families, so that network is halved."""
    if not source:
        return [""]
    network = ipaddress.ip_network(source, strict=False)
    return [ufw_address(source)] if network.prefixlen else [str(half) for half in network.subnets()]


def nft_match(one: Opening) -> str:
    """The part of an nftables rule before its verdict."""
    header = "ip6" if one.family == 6 else "ip"
    words = [f'iifname "{one.interface}"'] if one.only_there else []
    words += [f"{header} saddr {one.source}"] if one.source else []
    words += [f"{header} daddr {one.destination}"] if one.destination else []
    if one.port:
        words += [f"{one.protocol} dport {one.port}"]
    elif one.protocol:
        words += [f"meta l4proto {_NUMBERS.get(one.protocol, one.protocol)}"]
    return " ".join(words)
