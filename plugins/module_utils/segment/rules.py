# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules and remedies that need only one host's view of the segment; pure.

findings.py applies them to the views of all hosts, local_findings.py to that of one director, and the agent's VRRP
process to what a master sees by itself.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import TYPE_CHECKING, NamedTuple

from ..problems.finding import Finding, make_finding
from .frames import SHARED_MAC, VIRTUAL_MAC

if TYPE_CHECKING:
    from .view import Sender, SightingRow, View

CLAIMS = ("reply", "announce")
"""The kinds of frames with which a host says that it has an address."""
REAL_SERVER_ARP = "sysctl -w net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2"


class Explanation(NamedTuple):
    """Why there are two masters, and how to repair it."""

    cause: str
    remedy: str


def is_virtual(mac: str) -> bool:
    """Whether this is the MAC address of a virtual router, or one that several directors share."""
    return mac[:14] in VIRTUAL_MAC or mac[:14] == SHARED_MAC


def list_devices(view: View, address: str) -> list[str]:
    """The interfaces on which the host has the address."""
    return [device for own, device in view["addresses"] if own == address]


def list_sightings(view: View, address: str, kinds: Sequence[str]) -> list[SightingRow]:
    """The frames of these kinds in which the address was used."""
    return [row for row in view["sightings"] if row["address"] == address and row["how"] in kinds]


def is_proxy(view: View, mac: str) -> bool:
    """Whether this MAC address replies for addresses that it does not have."""
    return mac in view["proxies"]


def report_answering_server(
    address: str, server: str, mac: str, observers: Iterable[str], view: View | None = None
) -> Finding:
    """Report a real server that answers for a VIP. view: the server's own, if there is one."""
    message = f"real server {server} ({mac}) answers for {address}, as seen from {in_words(observers)}"
    devices = list_devices(view, address) if view else []
    if ":" in address:
        return make_finding("answers-for-vip", address, message, _put_on_lo(address, devices), host=server)
    if view:
        place = devices[0] if devices else "none of its interfaces"
        message += f"; it has the address on {place} and arp_ignore is {view['sysctl'].get('arp_ignore')}"
    remedy = REAL_SERVER_ARP
    if devices and devices[0] != "lo" and not devices[0].startswith("tunl"):
        remedy = f"{_put_on_lo(address, devices)}; {remedy}"
    return make_finding("answers-for-vip", address, message, remedy, host=server)


def _put_on_lo(address: str, devices: Sequence[str]) -> str:
    length = 128 if ":" in address else 32
    commands = [f"ip address del {address} dev {device}" for device in devices if device != "lo"]
    return "; ".join([*commands, f"ip address replace {address}/{length} dev lo"])


def report_vip_as_sender(
    address: str, server: str, mac: str, observers: Iterable[str], view: View | None = None
) -> Finding:
    """Report a real server that sends ARP requests from a VIP. view: the server's own, if there is one."""
    message = f"real server {server} ({mac}) uses {address} as the sender address of its ARP requests"
    message += f", as seen from {in_words(observers)}"
    if view:
        message += f"; arp_announce is {view['sysctl'].get('arp_announce')}"
    return make_finding("vip-as-sender", address, message, host=server)


def report_vrid_clash(stranger: Sender, director: str, addresses: Iterable[str], senders: Iterable[Sender]) -> Finding:
    """Report another router with the VRID that a director uses for `addresses`. senders: all on the segment."""
    used = {sender["vrid"] for sender in senders}
    free = [str(vrid) for vrid in range(1, 256) if vrid not in used][:3]
    message = (
        f"VRID {stranger['vrid']} is also used by {stranger['source']} ({stranger['mac']}), version"
        f" {stranger['version']}, priority {stranger['priority']}, for {in_words(stranger['addresses'])};"
        f" {director} uses it for {in_words(addresses)}"
    )
    remedy = (
        "make virtual_ipaddress the same in one cluster, or give one of two clusters another virtual_router_id;"
        f" free here: {', '.join(free)}"
    )
    return make_finding("vrid-clash", "", message, remedy, host=director)


def explain_other_vrid(address: str, rival: str, vrid: int, own_vrid: int) -> Explanation:
    """Explain a rival that advertises a VIP under another VRID."""
    return Explanation(
        f"split brain: {rival} is master of {address} too, with VRID {vrid} instead of {own_vrid}",
        "give both the same virtual_router_id, or give another cluster another VIP",
    )


def explain_deaf_rival(director: str, rival: str, vrid: int) -> Explanation:
    """Explain a rival whose adverts the director receives."""
    return Explanation(
        f"split brain: {director} and {rival} are both master of VRID {vrid}, although the adverts of {rival} arrive:"
        " adverts are lost one way, or the files differ",
        f"let IP protocol 112 reach {rival}, and look for IGMP snooping on the way; compare version, advert_int,"
        " authentication and unicast_peer of both files",
    )


def explain_silent_rival(address: str, rival: str, *, is_unicast: bool) -> Explanation:
    """Explain a host that answers for the VIP of a master, and of which no advert reaches the master's interface."""
    if is_unicast:
        repair = "let IP protocol 112 pass between the directors, and compare unicast_peer in both files"
    else:
        repair = (
            "let IP protocol 112 and multicast pass between the directors (IGMP or MLD snooping), or use unicast_peer"
        )
    return Explanation(
        f"{rival} answers for {address}, which this director has too, but no advert arrives from it: probably"
        " a split brain; otherwise it is a director whose engine is gone, a real server or another host",
        f"if that host is MASTER too, {repair}; otherwise stop it from answering for the VIP",
    )


def advise_firewall(view: View, director: str, sources: Sequence[str]) -> str:
    """The remedy for adverts that reach the interface of a director, but not its sockets."""
    remedy = f"let IP protocol 112 from {', '.join(sources)} into the firewall of {director}"
    return mention_second_card(view, sources[0], remedy)


def mention_second_card(view: View, source: str, remedy: str) -> str:
    """Add the cause for which a host with several cards misses adverts, or responds on the wrong card."""
    cards = {device for address, device in view["addresses"] if device != "lo" and ":" not in address}
    if ":" in source or len(cards) < 2:
        return remedy
    return f"{remedy}; or, with two cards in one network, set arp_ignore=1, arp_announce=2 and rp_filter=2"


def in_words(words: Iterable[str]) -> str:
    """The words as a list in a sentence: "a, b and c"."""
    rows = list(words)
    return " and ".join([", ".join(rows[:-1]), rows[-1]]) if len(rows) > 1 else "".join(rows) or "none"
