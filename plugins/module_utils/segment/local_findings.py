# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds faults on the network segment from what a single director sees; pure.

The agent checks these continuously: other hosts that have its addresses, and VRRP adverts of other hosts. findings.py
compares the views of all hosts, so it can also find the direction in which adverts are lost, the settings of a real
server, and the route of its answers.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from ..problems.finding import Finding, make_finding
from . import rules
from .frames import SHARED_MAC
from .rules import CLAIMS, list_devices

if TYPE_CHECKING:
    from .view import AdvertRow, SightingRow, View

MIN_HOLDER_SHARE = 2 / 3
"""The part of the observation during which a host must answer to count as a holder of an address. A host that answers
for less time is taking the address over or giving it up."""


@dataclass(frozen=True)
class Router:
    """One virtual router of the director's file. Its adverts contain `addresses`, but not `others`
    (virtual_ipaddress_excluded)."""

    vrid: int
    addresses: tuple[str, ...]
    others: tuple[str, ...] = ()
    is_unicast: bool = False

    @property
    def version(self) -> int:
        """The IP version of its addresses."""
        return ipaddress.ip_address(self.addresses[0]).version


@dataclass(frozen=True)
class Own:
    """What a director knows about the segment of one interface: the director's name, its virtual routers there, and by
    MAC address the real servers of its file and other hosts that its kernel knows.
    """

    name: str
    routers: tuple[Router, ...]
    servers: Mapping[str, str]
    others: Mapping[str, str] = field(default_factory=dict)


def judge(own: Own, view: View) -> list[Finding]:
    """All findings. An address that is moving between directors at this moment causes none."""
    findings: list[Finding] = []
    for router in own.routers:
        peers = _peers(router, view)
        for address in (*router.addresses, *router.others):
            findings += _answers(own, view, router, address, peers)
            findings += _leaks(own, view, address)
        findings += _split(own, view, router, peers)
        findings += _find_other_vrids(view, router)
        findings += _clash(own, view, router, peers)
    return list(dict.fromkeys(findings))


def _peers(router: Router, view: View) -> list[AdvertRow]:
    """The adverts of other directors for this virtual router, without those with priority 0."""
    rows = (row for row in view["adverts"] if row["vrid"] == router.vrid and not row["sent"] and row["priority"])
    return [row for row in rows if ipaddress.ip_address(row["source"]).version == router.version]


def _has(view: View, address: str) -> bool:
    return bool(list_devices(view, address))


def _sightings(view: View, address: str, *kinds: str) -> list[SightingRow]:
    """The frames of these kinds in which other hosts used the address."""
    return [row for row in rules.list_sightings(view, address, kinds) if row["mac"] != view["mac"]]


def _macs(rows: Iterable[SightingRow]) -> list[str]:
    return list(dict.fromkeys(row["mac"] for row in rows))


def _answers(own: Own, view: View, router: Router, address: str, peers: list[AdvertRow]) -> list[Finding]:
    masters = {row["mac"] for row in (*peers, *_list_other_vrids(view, router))}
    macs = _macs(_sightings(view, address, *CLAIMS))
    # A holder answers every request. Any other host got or gave up the address during the observation.
    steady = [
        row["mac"] for row in _sightings(view, address, "reply") if row["span"] >= view["seconds"] * MIN_HOLDER_SHARE
    ]
    findings = []
    for mac in macs:
        if mac in masters or (rules.is_proxy(view, mac) and mac not in own.servers):
            continue
        if rules.is_virtual(mac):
            if mac in steady and not peers and _is_virtual_rival(view, address, mac):
                cause, remedy = rules.explain_silent_rival(address, mac, is_unicast=router.is_unicast)
                findings.append(make_finding("split-brain", address, cause, remedy))
        elif mac in own.servers:
            findings.append(rules.report_answering_server(address, own.servers[mac], mac, [own.name]))
        elif mac in steady:
            findings.append(_report_holder(own, view, router, address, mac))
    if not macs and not peers and not _has(view, address) and view["asked"]:
        message = f"nobody answers for {address}, nobody sends adverts with VRID {router.vrid}, and {own.name} lacks it"
        findings.append(make_finding("no-holder", address, message))
    return findings


def _is_virtual_rival(view: View, address: str, mac: str) -> bool:
    """Whether the replies with a virtual MAC address come from a second master with use_vmac."""
    is_on_macvlan = any(device not in (view["interface"], "lo") for device in list_devices(view, address))
    gets_own_replies = rules.is_proxy(view, view["mac"])
    return is_on_macvlan and not gets_own_replies and not mac.startswith(SHARED_MAC)


def _report_holder(own: Own, view: View, router: Router, address: str, mac: str) -> Finding:
    """Report a host that has the address, and of which no advert arrives. It may send some, so it may be a master."""
    host = own.others.get(mac, "")
    holder = f"{host} ({mac})" if host else mac
    if _has(view, address):
        cause, remedy = rules.explain_silent_rival(address, holder, is_unicast=router.is_unicast)
    else:
        cause = (
            f"{holder} answers for {address}, but no advert arrives from it:"
            " it is a director that is cut off or whose engine"
            " is gone or frozen, or another host"
        )
        remedy = f"if that host is MASTER, let its adverts pass; otherwise run ip address del {address} there"
    if view["sysctl"].get("arp_ignore") == 0:
        remedy = rules.mention_second_card(view, address, remedy)
    return make_finding("unknown-holder", address, cause, remedy, host=host)


def _list_other_vrids(view: View, router: Router) -> list[AdvertRow]:
    """The adverts of other hosts that have a VIP of this master under another VRID."""
    rows = [row for row in view["adverts"] if row["vrid"] != router.vrid and not row["sent"] and row["priority"]]
    return [row for row in rows if row["count"] > 1 and _list_common_vips(view, router, row)]


def _list_common_vips(view: View, router: Router, row: AdvertRow) -> list[str]:
    # unrelated IPv6 clusters may well use the same link-local address
    routable = [address for address in router.addresses if not address.startswith("fe80:")]
    return [address for address in routable or router.addresses if address in row["addresses"] and _has(view, address)]


def _find_other_vrids(view: View, router: Router) -> list[Finding]:
    findings = []
    for row in _list_other_vrids(view, router):
        address = _list_common_vips(view, router, row)[0]
        cause, remedy = rules.explain_other_vrid(address, row["source"], row["vrid"], router.vrid)
        findings.append(make_finding("split-brain", address, cause, remedy, host=row["source"]))
    return findings


def _leaks(own: Own, view: View, address: str) -> list[Finding]:
    findings = []
    for mac in _macs(_sightings(view, address, "request")):
        server = own.servers.get(mac)
        if server is not None:
            findings.append(rules.report_vip_as_sender(address, server, mac, [own.name]))
    return findings


def _split(own: Own, view: View, router: Router, peers: list[AdvertRow]) -> list[Finding]:
    """Findings about a second master. Both must have sent at least two adverts, because one can belong to a
    takeover."""
    sent = sum(
        row["count"] for row in view["adverts"] if row["sent"] and row["vrid"] == router.vrid and row["priority"]
    )
    holds = any(_has(view, address) for address in router.addresses)
    findings = []
    for peer in peers:
        is_received = any(row["vrid"] == router.vrid and row["source"] == peer["source"] for row in view["heard"])
        if set(peer["addresses"]) != set(router.addresses):  # a virtual router of another cluster: see _clash
            continue
        if peer["count"] < 2 or (is_received and not (holds and sent > 1)):
            continue
        device = view["interface"]
        if not is_received:
            code = "split-brain" if holds and sent > 1 else "adverts-lost"
            message = f"adverts of {peer['source']} reach {device} but are not delivered to {own.name}"
            remedy = rules.advise_firewall(view, own.name, [peer["source"]])
            findings.append(make_finding(code, "", message, remedy, host=own.name))
            continue
        message, remedy = rules.explain_deaf_rival(own.name, peer["source"], router.vrid)
        findings.append(make_finding("split-brain", "", message, remedy, host=peer["source"]))
    return findings


def _clash(own: Own, view: View, router: Router, peers: list[AdvertRow]) -> list[Finding]:
    strangers = [peer for peer in peers if set(peer["addresses"]) != set(router.addresses)]
    return [rules.report_vrid_clash(stranger, own.name, router.addresses, view["adverts"]) for stranger in strangers]
