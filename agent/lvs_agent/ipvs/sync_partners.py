# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The nft(8) rules that keep the sync daemon's packets among the directors. Pure."""

from __future__ import annotations

from collections.abc import Sequence
from ipaddress import ip_address
from typing import NamedTuple

from ..system.nftables import Table

NO_SENDING = Table("lvs_agent_sync_to", (), family="netdev")
NO_RECEIVING = Table("lvs_agent_sync_from", ())
"""The two tables without their rules."""


class SyncPath(NamedTuple):
    """Where the daemons send and receive. namespace: that of the IPVS table. partners: their addresses on the link."""

    interface: str
    group: str
    port: int
    namespace: str | None
    partners: tuple[str, ...]

    @property
    def protocol(self) -> str:
        """The group's IP version, as nft names it."""
        return "ip6" if ":" in self.group else "ip"

    @property
    def group_mac(self) -> str:
        """The group's own MAC address (RFC 1112, section 6.4; RFC 2464, section 7)."""
        number = int(ip_address(self.group))
        prefix, mask = (0x3333_0000_0000, 0xFFFF_FFFF) if self.protocol == "ip6" else (0x0100_5E00_0000, 0x7F_FFFF)
        return (prefix | (number & mask)).to_bytes(6, "big").hex(":")


def send_to_each(path: SyncPath, macs: Sequence[str]) -> Table:
    """Return the table that turns each multicast frame of the daemon into one frame for each MAC address.

    The last one gets the original, because the kernel logs an error for each packet of the daemon that is dropped.
    """
    chain, device = f"netdev {NO_SENDING.name} send", f'"{path.interface}"'
    is_sync = f"ether daddr {path.group_mac} {path.protocol} daddr {path.group} meta l4proto udp"
    readdress = f" dup to {device} ".join(f"ether daddr set {mac}" for mac in macs)
    content = (
        f"add chain {chain} {{ type filter hook egress device {device} priority 0; }}",
        f"add rule {chain} {is_sync} {readdress}",
    )
    return NO_SENDING._replace(content=content, namespace=path.namespace)


def receive_only_from(path: SyncPath, macs: Sequence[str]) -> Table:
    """Return the table that drops the packets for the daemon unless they come from a partner or from this host.

    A partner's daemon may send from another address than its link, so its MAC address counts too.
    """
    table, protocol = f"inet {NO_RECEIVING.name}", path.protocol
    # On an interface without an IPv4 address, this host's own packets have no source. But no other host sends TTL 0.
    allowed = ["ip ttl 0" if protocol == "ip" else "fib saddr . iif type local"]
    is_ipv6 = protocol == "ip6"
    allowed += [f"{protocol} saddr {partner}" for partner in path.partners if (":" in partner) == is_ipv6]
    allowed += [f"ether saddr {mac}" for mac in macs]
    content = (
        f"add chain {table} senders",
        *(f"add rule {table} senders {sender} accept" for sender in allowed),
        f"add rule {table} senders drop",
        f"add chain {table} receive {{ type filter hook input priority 0; }}",
        f"add rule {table} receive {protocol} daddr {path.group} udp dport {path.port} goto senders",
    )
    return NO_RECEIVING._replace(content=content, namespace=path.namespace)
