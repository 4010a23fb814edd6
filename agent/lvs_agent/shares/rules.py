# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The nftables rules by which a director accepts its part of the clients of a shared address. Pure.

All directors answer ARP for the address with the same MAC address, which no frame ever has as its source. So no switch
learns where it is, and sends the frames to all ports. Each director drops the clients of the others before any
other part of the kernel sees them. For the addresses in `unshared`, a director that serves alone answers ARP with its
own MAC address.

If this process ends without removing the rules, `served` runs out and the director accepts nobody, because the others
take its clients then.
"""

from __future__ import annotations

import functools
import struct
from dataclasses import dataclass
from ipaddress import ip_address

from ..system import nftables
from . import lease
from .agreement import CELLS

LEASE = 2.5
"""Seconds for which the rules accept clients without being renewed: less than the silence after which the others take
them."""
_SEED = 0x4C5653
_ERRORS = "{ destination-unreachable, time-exceeded, parameter-problem }"


def shared_mac(vrid: int) -> bytes:
    """The MAC address that all directors of a virtual router give for its addresses: locally administered, unicast."""
    return bytes((0x02, 0x4C, 0x56, 0x53, 0x04, vrid))


@functools.lru_cache(maxsize=16)
def _encode_cells(table: str, cells: frozenset[int]) -> bytes:
    """A mark has the host's byte order."""
    return lease.replacement(lease.FAMILY, table, "cells", [struct.pack("=I", cell) for cell in sorted(cells)])


@dataclass(frozen=True)
class Rules:
    """The rules for one virtual router: its VRID, interface and IPv4 addresses as text."""

    vrid: int
    interface: str
    addresses: tuple[str, ...]

    @property
    def table(self) -> str:
        """The name of its tables, in the families netdev and arp: by the first address, which no other router has."""
        return f"lvs_agent_share_{ip_address(self.addresses[0]).packed.hex()}"

    @property
    def mac(self) -> str:
        """The shared MAC address as text."""
        return shared_mac(self.vrid).hex(":")

    def removal(self) -> str:
        """Commands to remove the tables, whether or not they exist."""
        return "\n".join(nftables.remove_table(family, self.table) for family in ("netdev", "arp"))

    def commands(self) -> str:
        """Commands to set the tables, which accept nobody yet. ICMP errors come from routers, so each director gets
        them: the one with the connection forwards them.
        """
        own, arp = f"netdev {self.table}", f"arp {self.table}"
        hook = f'type filter hook ingress device "{self.interface}" priority 0'
        answers = f'oifname "{self.interface}" arp saddr ip {{ {", ".join(self.addresses)} }}'
        chain = f"add rule {own} clients"
        clients = (
            f"add set {own} cells {{ type mark; }}",
            f"add set {own} served {{ type ipv4_addr; flags timeout; }}",
            f"add chain {own} clients {{ {hook}; policy accept; }}",
            f"{chain} ether daddr != {self.mac} accept",
            f"{chain} meta pkttype set host",
            f"{chain} ether type != ip accept",
            f"{chain} ip daddr != @served drop",
            f"{chain} icmp type {_ERRORS} accept",
            f"{chain} meta mark set jhash ip saddr mod {CELLS} seed {_SEED:#x}",
            f"{chain} meta mark @cells meta mark set 0 accept",
            f"{chain} drop",
        )
        replies = (
            f"add set {arp} unshared {{ type ipv4_addr; }}",
            f"add chain {arp} replies {{ type filter hook output priority 0; policy accept; }}",
            f"add rule {arp} replies {answers} arp saddr ip != @unshared arp saddr ether set {self.mac}",
        )
        tables = {"netdev": clients, "arp": replies}
        return "\n".join(nftables.replace_table(family, self.table, content) for family, content in tables.items())

    def count_rules(self) -> dict[int, int]:
        """By family: the number of rules that `commands` sets."""
        commands = self.commands()
        return {lease.FAMILY: commands.count("add rule netdev "), lease.ARP_FAMILY: commands.count("add rule arp ")}

    def accept(self, cells: frozenset[int]) -> bytes:
        """The netlink message to accept exactly the clients of these cells."""
        return _encode_cells(self.table, cells)

    def select_mac(self, *, own: bool) -> bytes:
        """The netlink message to answer ARP with the director's own MAC address, or with the shared one."""
        keys = [ip_address(address).packed for address in self.addresses if own]
        return lease.replacement(lease.ARP_FAMILY, self.table, "unshared", keys)

    def renew(self) -> bytes:
        """The netlink message to accept clients for another LEASE seconds."""
        return lease.renewal(self.table, "served", [ip_address(address).packed for address in self.addresses], LEASE)
