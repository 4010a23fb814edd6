# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds faults on the network segment by comparing the views of its hosts. Pure.

A view is the result of observe.observe on one host. The views also show which host has which MAC address. Each finding
names what was seen (a frame, an address or a count), the host, and how to fix it.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ..network import family_of
from ..problems.finding import Finding, make_finding
from . import rules
from .frames import SHARED_MAC
from .rules import CLAIMS, in_words, list_devices
from .view import Sender, View

DIRECTOR, REAL_SERVER = "director", "real_server"
VRRP, ACTIVE_ACTIVE, ANNOUNCE = "vrrp", "active_active", "announce"
"""The modes in which an address is served: by one director, by all on one segment, or by all behind routers."""


@dataclass(frozen=True)
class Cluster:
    """The expected state of the segment.

    `roles`: director or real_server, by host. `gateways`: the gateways that each real server behind NAT may use for its
    answers, by host. `allowed`: the MAC addresses of other devices that may answer for a virtual address, such as
    routers with proxy ARP.
    """

    addresses: tuple[str, ...]
    roles: Mapping[str, str]
    gateways: Mapping[str, tuple[str, ...]]
    allowed: tuple[str, ...] = ()


def judge(cluster: Cluster, views: Mapping[str, View]) -> list[Finding]:
    """All findings. For each address, the most serious ones come first."""
    findings: list[Finding] = []
    for address in cluster.addresses:
        findings += answers(cluster, views, address)
        findings += leaks(cluster, views, address)
        findings += holders(cluster, views, address)
    findings += unheard(cluster, views)
    findings += clashes(cluster, views)
    findings += routes(cluster, views)
    return list(dict.fromkeys(findings))


def _hosts(views: Mapping[str, View]) -> dict[str, str]:
    return {str(view["mac"]).lower(): host for host, view in views.items()}


def _observers_by_mac(views: Mapping[str, View], address: str, kinds: Sequence[str]) -> dict[str, list[str]]:
    """The MAC addresses that used the address in frames of these kinds, each with the hosts that saw it."""
    observers: dict[str, list[str]] = {}
    for observer, view in views.items():
        for row in rules.list_sightings(view, address, kinds):
            if observer not in observers.get(row["mac"], []):
                observers.setdefault(row["mac"], []).append(observer)
    return observers


def answers(cluster: Cluster, views: Mapping[str, View], address: str) -> list[Finding]:
    """Findings about hosts that answer for the address but are no directors."""
    findings = []
    hosts = _hosts(views)
    for mac, observers in _observers_by_mac(views, address, CLAIMS).items():
        host = hosts.get(mac, "")
        if cluster.roles.get(host) == REAL_SERVER:
            findings.append(rules.report_answering_server(address, host, mac, observers, views[host]))
            continue
        is_allowed = mac in cluster.allowed or any(rules.is_proxy(view, mac) for view in views.values())
        if not host and not rules.is_virtual(mac) and not is_allowed:
            origin = f"as seen from {in_words(observers)}"
            message = f"{mac} answers for {address}, {origin}, and no known host has that MAC address"
            remedy = "find the port of that MAC address in the switch; if it is meant to answer, list it in `allowed`"
            findings.append(make_finding("unknown-holder", address, message, remedy))
    return findings


def leaks(cluster: Cluster, views: Mapping[str, View], address: str) -> list[Finding]:
    """Findings about real servers that send ARP requests with the address as sender. Other hosts store that in their
    caches."""
    findings = []
    hosts = _hosts(views)
    for mac, observers in _observers_by_mac(views, address, ("request",)).items():
        host = hosts.get(mac, "")
        if cluster.roles.get(host) == REAL_SERVER:
            findings.append(rules.report_vip_as_sender(address, host, mac, observers, views[host]))
    return findings


def _directors(cluster: Cluster, views: Mapping[str, View]) -> list[str]:
    return [host for host, role in cluster.roles.items() if role == DIRECTOR and host in views]


def holds(view: View, address: str) -> bool:
    """Whether a host has the address on an interface, or announces it to routers."""
    return address in view.get("announced", ()) or bool(list_devices(view, address))


def mode(cluster: Cluster, views: Mapping[str, View], address: str) -> str:
    """How the directors serve the address: VRRP, ACTIVE_ACTIVE or ANNOUNCE."""
    directors = [views[host] for host in _directors(cluster, views)]
    if any(address in view.get("routed", ()) for view in directors):
        return ANNOUNCE
    # A director that answers with another MAC address does not share: the shared one is then a stranger's.
    answering = set(_observers_by_mac(views, address, CLAIMS)) - set(cluster.allowed)
    return ACTIVE_ACTIVE if answering and all(mac[:14] == SHARED_MAC for mac in answering) else VRRP


def holders(cluster: Cluster, views: Mapping[str, View], address: str) -> list[Finding]:
    """Findings about an address that no director or more than one director has. The adverts show the reason."""
    directors, served = _directors(cluster, views), mode(cluster, views, address)
    # The director's own addresses count, not its answers, because the address may have moved during the observation.
    holding = [host for host in directors if list_devices(views[host], address)]
    answering = _observers_by_mac(views, address, CLAIMS)
    if served == ACTIVE_ACTIVE:
        return []  # all directors are meant to have it
    if len(holding) > 1:
        return [_split(views, address, holding)]
    if served == ANNOUNCE:
        if any(holds(views[host], address) for host in directors):
            return []
        message = f"no director of {in_words(directors)} announces {address} to the routers"
        remedy = "look at lvs-agent status: the directors are withdrawn, or no virtual server has its quorum"
        return [make_finding("no-holder", address, message, remedy)]
    has_probed = any(view["asked"] for view in views.values())
    if not holding and has_probed and not answering:
        message = f"no host answers for {address}, and no director of {in_words(directors)} has it"
        return [make_finding("no-holder", address, message)]
    return []


def _split(views: Mapping[str, View], address: str, holding: Sequence[str]) -> Finding:
    sends = {host: _count_sent_adverts(views[host], address) for host in holding}
    silent = [host for host in holding if not sum(sends[host].values())]
    lost = [(x, y) for x in holding for y in holding if x != y and sends[x] and not _count_received(views[y], sends[x])]
    summary = f"{in_words(holding)} have {address} at the same time"
    if silent and len(silent) < len(holding):
        host = silent[0]
        device = list_devices(views[host], address)[0]
        message = (
            f"{summary}; {host} sends no adverts: the address was left there by a daemon that is gone, frozen or muted"
        )
        return make_finding("vip-left-behind", address, message, f"ip address del {address} dev {device}", host=host)
    if silent:
        message = f"{summary}, and none of them sends adverts"
        return make_finding(
            "vip-left-behind",
            address,
            message,
            "keep the address on one host, and remove it from the others",
            host=silent[0],
        )
    if lost:
        ways = [f"{x} sent {sum(sends[x].values())} adverts and {y} heard none of them" for x, y in lost]
        kind = "one way" if len(lost) == 1 else "both ways"
        message = f"{summary}: split brain, adverts are lost {kind}: {'; '.join(ways)}"
        return make_finding(
            "split-brain", address, message, _advice_for_lost_adverts(views, lost[0][0], lost[0][1]), host=lost[0][1]
        )
    message = f"{summary} although they hear each other: " + "; ".join(
        _sent_adverts_text(host, views[host]) for host in holding
    )
    remedy = "compare virtual_router_id, version, advert_int, authentication and the addresses of both files"
    return make_finding("split-brain", address, message, remedy, host=holding[0])


def _advice_for_lost_adverts(views: Mapping[str, View], sender: str, receiver: str) -> str:
    sources = sorted({row["source"] for row in views[sender]["adverts"] if row["sent"]})
    device = views[receiver]["interface"]
    if any(not row["sent"] and row["source"] in sources for row in views[receiver]["adverts"]):
        return f"the adverts reach {device} of {receiver}: {rules.advise_firewall(views[receiver], receiver, sources)}"
    return (
        f"the adverts do not reach {device} of {receiver}: look for IGMP snooping, a filter or a broken port on the way"
        f" from {sender}"
    )


def _count_sent_adverts(view: View, address: str) -> dict[str, int]:
    """The number of adverts that the host sent, by source address and VRID.

    Only adverts with the address count, or all of them if none has it.
    """
    own = [row for row in view["adverts"] if row["sent"] and row["priority"]]
    matching = [row for row in own if address in row["addresses"]] or own
    return {f"{row['source']} {row['vrid']}": row["count"] for row in matching}


def _count_received(view: View, sent: Mapping[str, int]) -> int:
    return sum(row["count"] for row in view["heard"] if f"{row['source']} {row['vrid']}" in sent)


def _sent_adverts_text(host: str, view: View) -> str:
    rows = [
        f"VRID {row['vrid']} version {row['version']} priority {row['priority']} interval {row['interval']:g} s"
        for row in view["adverts"]
        if row["sent"]
    ]
    return f"{host} sends {' and '.join(rows)}"


def unheard(cluster: Cluster, views: Mapping[str, View]) -> list[Finding]:
    """Findings about directors that do not receive the adverts of another one, even if that has caused no fault yet."""
    findings = []
    directors = _directors(cluster, views)
    for sender in directors:
        sent = {
            f"{row['source']} {row['vrid']}": row["count"]
            for row in views[sender]["adverts"]
            # Fewer adverts can be missed simply because the two observations did not start at the same moment.
            if row["sent"] and row["priority"] and row["count"] >= 3
        }
        for receiver in directors:
            if receiver != sender and sent and not _count_received(views[receiver], sent):
                count = sum(sent.values())
                message = f"{sender} sent {count} adverts and {receiver} heard none of them: lost on the way"
                findings.append(
                    make_finding(
                        "adverts-lost", "", message, _advice_for_lost_adverts(views, sender, receiver), host=receiver
                    )
                )
    return findings


class Speaker(Sender):
    """A sender of adverts. observers: the hosts that received or sent them. host: its name, "" if it is not known."""

    observers: list[str]
    host: str


def speakers(views: Mapping[str, View]) -> list[Speaker]:
    """All senders of adverts on the segment."""
    hosts = {own: host for host, view in views.items() for own, _device in view["addresses"]}
    rows: dict[tuple[int, int, str], Speaker] = {}
    for observer, view in views.items():
        for row in view["adverts"]:
            key = (row["vrid"], row["version"], row["source"])
            if key not in rows:
                rows[key] = {
                    "vrid": row["vrid"],
                    "version": row["version"],
                    "source": row["source"],
                    "mac": row["mac"],
                    "priority": row["priority"],
                    "interval": row["interval"],
                    "addresses": row["addresses"],
                    "count": row["count"],
                    "observers": [],
                    "host": hosts.get(row["source"], ""),
                }
            rows[key]["observers"].append(observer)
            rows[key]["count"] = max(rows[key]["count"], row["count"])
    return [rows[key] for key in sorted(rows)]


def clashes(cluster: Cluster, views: Mapping[str, View]) -> list[Finding]:
    """Findings about a VRID of this cluster that another cluster uses too, or that two directors use for different
    addresses."""
    findings = []
    senders = speakers(views)
    # After a takeover, two directors have sent adverts. The one with more adverts counts as the master.
    own_routers = {
        (row["vrid"], family_of(row["source"])): row
        for row in sorted(senders, key=lambda row: int(row["count"]))
        if cluster.roles.get(row["host"]) == DIRECTOR
    }
    for row in senders:
        own_router = own_routers.get((row["vrid"], family_of(row["source"])))
        if own_router is None or row is own_router:
            continue
        if cluster.roles.get(row["host"]) != DIRECTOR:
            findings.append(rules.report_vrid_clash(row, own_router["host"], own_router["addresses"], senders))
        elif set(row["addresses"]) != set(own_router["addresses"]):
            message = (
                f"VRID {row['vrid']}: {own_router['host']} says {in_words(own_router['addresses'])},"
                f" {row['host']} says {in_words(row['addresses'])}"
            )
            remedy = "make virtual_ipaddress the same in both files, or virtual_router_id different"
            findings.append(make_finding("vrid-clash", "", message, remedy, host=row["host"]))
    return findings


def routes(cluster: Cluster, views: Mapping[str, View]) -> list[Finding]:
    """Findings about real servers behind NAT that do not send their answers through the directors."""
    findings = []
    for host, allowed in cluster.gateways.items():
        if host not in views or not allowed:
            continue
        way = views[host]["route"]
        if way is None:  # the route was not checked
            continue
        if way.get("via", "") not in allowed:
            gateway = f"through {way['via']}" if way.get("via") else "directly" if way else "nowhere"
            message = (
                f"real server {host} sends its responses {gateway}, not through {in_words(allowed)}:"
                " their source address is not translated back to the VIP"
            )
            findings.append(
                make_finding("route-back", "", message, f"ip route replace default via {allowed[0]}", host=host)
            )
    return findings
