# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A kind of cluster, and the files of its directors."""

from __future__ import annotations

from dataclasses import dataclass

from ..directors import files
from ..directors.files import R1, R2, R3, VIP, block, own

KEY, OTHER_KEY, MISSING_KEY = "k" * 40, "n" * 40, "file:/etc/keepalived/missing.key"
VRID = 51
POOLS = {80: (R1, R2), 443: (R3,)}
SERVERS = (R1, R2, R3)
PING_NODES = ("192.0.2.253", "192.0.2.254")
ROUTE_SOURCES = ("203.0.113.1", "203.0.113.2")
"""The virtual route needs one of these virtual addresses: the kernel removes it with the address."""
DELAY_LOOP, TIMEOUT = 3.0, 1.0
DETECTION_TIME = DELAY_LOOP + TIMEOUT + 1.0 + TIMEOUT
"""The longest time until the checks take an unreachable server out, with one retry after a second."""
_ACQUIRE = """acquire "/bin/true acquire"
verify "/bin/true verify"
acquire_timeout 1
verify_interval 3
acquire_attempts 2"""


@dataclass(frozen=True)
class Site:
    """The first fields are those of a Schedule. A reload changes the others on one director."""

    directors: int
    shared: bool = False
    preempt: bool = True
    pings: bool = False
    advert_int: float = 1.0
    linked: bool = True
    services: bool = False
    feature: str = ""
    key: str = KEY
    weight: int = 1
    vrid: int = VRID
    route_source: str = ROUTE_SOURCES[0]
    servers: tuple[str, ...] = SERVERS
    check: str = files.CHECK
    global_lines: str = ""
    instance_lines: str = ""


def find_priority(number):
    return 220 - 40 * number


def write_file(site, number):
    text = _write_globals(site, number)
    if site.feature == "floor":
        text += own(block("vrrp_track_check pool", f"quorum_of {VIP} 80"))
    return text + _write_instance(site, number) + "".join(_write_service(site, port) for port in POOLS)


def _write_globals(site, number):
    link = [f"peer 192.0.2.{other}" for other in range(1, site.directors + 1) if other != number]
    link.append(f"peer_key {site.key}")
    if site.pings:
        link += [f"ping_node {node}" for node in PING_NODES]
    if not site.services:
        link.append("peer_compare off")
    return files.global_defs([], "vrrp_version 3", site.global_lines, *map(own, link if site.linked else ()))


def _write_instance(site, number):
    lines = ["interface eth0", f"virtual_router_id {site.vrid}", f"priority {find_priority(number)}"]
    lines += [f"advert_int {site.advert_int}", block("virtual_ipaddress", f"{VIP}/24"), site.instance_lines]
    if not site.preempt:
        lines.append("nopreempt")
    if site.shared:
        lines.append(own(f"active_active {site.weight}"))
        lines.append(block("virtual_routes", "198.51.100.0/24 dev eth0"))
    else:
        lines.append(block("virtual_ipaddress_excluded", f"{site.route_source}/24"))
        lines.append(block("virtual_routes", "198.51.100.0/24 via 203.0.113.254 dev eth0"))
    if site.feature == "floor":
        lines.append(own(block("track_check", "pool")))
    if site.feature == "acquire":
        lines.append(own(_ACQUIRE))
    return block("vrrp_instance V", *lines)


def _write_service(site, port):
    servers = [block(f"real_server {each} {port}", site.check) for each in POOLS[port] if each in site.servers]
    lines = [
        "protocol TCP",
        "lvs_sched wrr",
        f"lvs_method {'DR' if site.shared else 'NAT'}",
        f"delay_loop {DELAY_LOOP}",
    ]
    if site.feature == "floor" and port == 80:
        lines.append(own("floor 1"))
    return block(f"virtual_server {VIP} {port}", *lines, *servers) if servers else ""
