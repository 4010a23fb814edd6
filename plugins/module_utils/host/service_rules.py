# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tables of nftables for the keywords `ports` and `snat`; pure.

A mark is set at the hook `input`, after routing and all filters and just before IPVS (priority 98). So the host's own
marks keep their effect, and no rule of prerouting can replace ours.

With net.ipv4.vs.conntrack=1, IPVS enters the real server into the tracking entry of a NAT connection and sends the
packet through postrouting, where the entry still has the virtual address as its original destination.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any, NamedTuple

from ..network import family_of
from . import nft_rules

PORTS_TABLE, SNAT_TABLE = "lvs_ports", "lvs_snat"
_HEADERS = {4: "ip", 6: "ip6"}


class Selection(NamedTuple):
    """The packets of a service: those to its addresses, or without addresses those with its mark.

    ports: `80` or `10000-20000`; empty for all. source: for snat, the new source address; empty for that of the
    interface.
    """

    family: int
    addresses: Sequence[str] = ()
    protocol: str = ""
    ports: Sequence[str] = ()
    mark: int = 0
    source: str = ""


def read_selections(rows: Iterable[Mapping[str, Any]] | None) -> list[Selection]:
    """The selections of a list in the option `needs`."""
    return [Selection(**row) for row in rows or ()]


def mark_ports(marked: Iterable[Selection]) -> nft_rules.Rules:
    """The table that sets the marks."""
    rules = [
        f"{_HEADERS[one.family]} daddr {_join(one.addresses)} {one.protocol} dport {_join(one.ports)}"
        f" meta mark set {one.mark}"
        for one in marked
    ]
    return nft_rules.table(PORTS_TABLE, "input priority 90", rules, sealed=True)


def translate_sources(translated: Sequence[Selection], exempt: Iterable[Selection]) -> nft_rules.Rules:
    """The table that replaces the clients' addresses. exempt: services that must keep them, on an address whose other
    ports are translated."""
    if not translated:
        return nft_rules.Rules({})
    # A backup director's own connections must not get an address that the master has.
    rules = ["fib saddr type local accept"] if any(one.source for one in translated) else []
    rules += [f"{match} accept" for one in exempt for match in _list_matches(one)]
    for one in sorted(translated, key=lambda one: bool(one.addresses) and not one.ports):
        action = f"snat {_HEADERS[family_of(one.source)]} to {one.source}" if one.source else "masquerade"
        rules += [f"{match} {action}" for match in _list_matches(one)]
    return nft_rules.table(SNAT_TABLE, "postrouting priority 99", rules, kind="nat", sealed=True)


def _list_matches(one: Selection) -> list[str]:
    """One match for each range: nft 1.0.6 lists a set of original ports in a form that it cannot load again."""
    if not one.addresses:
        return [f"meta nfproto ipv{one.family} meta mark {one.mark}"]
    header, addresses = _HEADERS[one.family], _join(one.addresses)
    # DR and TUN leave the destination as it is.
    match = f"{header} daddr != {addresses} ct original {header} daddr {addresses} meta l4proto {one.protocol}"
    return [f"{match} ct original proto-dst {port}" for port in one.ports] or [match]


def _join(values: Sequence[str]) -> str:
    return values[0] if len(values) == 1 else f"{{ {', '.join(values)} }}"
