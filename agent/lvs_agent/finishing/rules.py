# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The nft(8) commands of a host that may get a floating IP from a living one."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from ipaddress import ip_address
from typing import TYPE_CHECKING

from ..system.nftables import remove_table, replace_table

if TYPE_CHECKING:
    from .messages import Listing
    from .retention import FloatingIp

QUIET_TABLE = "lvs_agent_moving"
_FAMILIES = {4: ("ip", "ipv4_addr"), 16: ("ip6", "ipv6_addr")}


def withhold_resets(addresses: Collection[bytes]) -> str:
    """Return the commands that drop the kernel's resets of unknown connections to these VIPs, and to no others.

    Such a reset has no ACK flag. Those of a closed port and of an application have it, and pass.
    """
    if not addresses:
        return remove_table("inet", QUIET_TABLE)
    content = [f"add chain inet {QUIET_TABLE} output {{ type filter hook output priority -300; }}"]
    for size, (family, _key_type) in _FAMILIES.items():
        if listed := ", ".join(sorted(str(ip_address(address)) for address in addresses if len(address) == size)):
            rule = f"{family} saddr {{ {listed} }} tcp flags & (rst | ack) == rst drop"
            content.append(f"add rule inet {QUIET_TABLE} output {rule}")
    return replace_table("inet", QUIET_TABLE, content)


def pass_packets(peer: str, listings: Sequence[Listing], floating: Mapping[bytes, FloatingIp]) -> str:
    """Return the commands that forward the packets of these connections to a linked host, and no others.

    They leave from the hook `ingress`, so neither the firewall nor ip_forward has a say. `fwd` lowers the TTL, which
    ends any circle. The connections expire in the kernel, so they need no agent to end at the deadline.
    """
    name = "lvs_agent_pass_" + ip_address(peer).packed.hex()
    if not listings:
        return remove_table("netdev", name)
    content = (
        line
        for number, listing in enumerate(listings)
        for line in _pass_listing(f"netdev {name}", f"vip{number}", listing, floating[listing.address])
    )
    return replace_table("netdev", name, content)


def _pass_listing(table: str, name: str, listing: Listing, floating: FloatingIp) -> Iterator[str]:
    family, key_type = _FAMILIES[len(listing.address)]
    # A switch floods a frame for an unknown MAC to all hosts, and each of them would send a copy.
    to_vip = f"meta pkttype host {family} daddr {ip_address(listing.address)}"
    key = f"{family} saddr . tcp sport . tcp dport"
    elements = ", ".join(f"{ip_address(flow.client)} . {flow.client_port} . {flow.port}" for flow in listing.flows)
    yield (
        f"add set {table} {name} {{ type {key_type} . inet_service . inet_service; flags dynamic, timeout;"
        f" size {len(listing.flows) + 1}; timeout {listing.seconds}s; elements = {{ {elements} }}; }}"
    )
    yield f'add chain {table} {name} {{ type filter hook ingress device "{floating.device}" priority -500; }}'
    # A client that uses its port again begins a new connection, which belongs here.
    yield f"add rule {table} {name} {to_vip} tcp flags & (syn | ack) == syn delete @{name} {{ {key} }}"
    target = f'fwd {family} to {ip_address(listing.next_hop)} device "{floating.interface}"'
    yield f"add rule {table} {name} {to_vip} tcp flags & (syn | ack) != syn {key} @{name} {target}"
