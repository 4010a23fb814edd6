# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Temporary packet filter rules for a switch, which protect new connections that are not known on this director yet.

Text for nft(8) and iptables-restore(8). Pure.

Without them this host would answer the next packet of such a connection with a TCP RST, and with NAT a server's answer
would reach the client with the server's own address. If these packets are dropped instead, both sides retransmit, and
by then the connection has been transferred.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from ..system import nftables

TABLE = "lvs_agent_return"
_CHAIN = "LVS-AGENT-RETURN"
LASTS = 10
"""Seconds after which nft removes the addresses by itself, even if this process has ended."""
ROUTED_MEMORY = 3600
"""Seconds after its client's last packet for which a routed connection is recognised."""


@dataclass(frozen=True)
class TakeoverFilter:
    """The virtual addresses, and the (address, port) of their servers with NAT."""

    addresses: tuple[str, ...] = ()
    servers: tuple[tuple[str, int], ...] = ()

    def nft(self) -> str:
        """The nft commands to set the rules, in one transaction."""
        lines = [
            f"add chain inet {TABLE} own {{ type filter hook output priority 0; policy accept; }}",
            f"add chain inet {TABLE} servers {{ type filter hook postrouting priority 0; policy accept; }}",
        ]
        for word, kind, wide in (("ip", "ipv4_addr", False), ("ip6", "ipv6_addr", True)):
            addresses = _family(self.addresses, wide=wide)
            servers = [f"{address} . {port}" for address, port in self.servers if (":" in address) is wide]
            if addresses:
                lines += [
                    f"add set inet {TABLE} {word}_own {{ type {kind}; timeout {LASTS}s; }}",
                    f"add element inet {TABLE} {word}_own {{ {', '.join(addresses)} }}",
                    f"add rule inet {TABLE} own {word} saddr @{word}_own tcp flags & rst == rst drop",
                ]
            if servers:
                lines += [
                    f"add set inet {TABLE} {word}_servers {{ type {kind} . inet_service; timeout {LASTS}s; }}",
                    f"add element inet {TABLE} {word}_servers {{ {', '.join(servers)} }}",
                    *exempt_routed(f"inet {TABLE}", word, kind, f"@{word}_servers"),
                    f"add rule inet {TABLE} servers {word} saddr . tcp sport @{word}_servers drop",
                ]
        return nftables.replace_table("inet", TABLE, lines)

    def iptables(self, *, wide: bool) -> str:
        """The input for iptables-restore, or with `wide` for ip6tables-restore; '' if there are no rules."""
        rules = [
            f"-A {_CHAIN} -p tcp --tcp-flags RST RST -s {address} -j DROP"
            for address in _family(self.addresses, wide=wide)
        ]
        rules += [
            f"-A {_CHAIN} -p tcp --sport {port} -s {address} -j DROP"
            for address, port in self.servers
            if (":" in address) is wide
        ]
        if not rules:
            return ""
        return "\n".join(["*mangle", f":{_CHAIN} - [0:0]", *rules, f"-I POSTROUTING -j {_CHAIN}", "COMMIT", ""])

    @staticmethod
    def nft_removal() -> str:
        """The nft commands to remove the rules, whether or not they exist."""
        return nftables.remove_table("inet", TABLE)

    @staticmethod
    def iptables_removal() -> str:
        """The iptables-restore input to remove the rules; it fails if they do not exist."""
        return "\n".join(["*mangle", f"-D POSTROUTING -j {_CHAIN}", f"-F {_CHAIN}", f"-X {_CHAIN}", "COMMIT", ""])


def exempt_routed(table: str, word: str, kind: str, servers: str) -> list[str]:
    """Return the nft commands that let the chain `servers` accept connections to a NAT server's own address.

    Their clients' packets pass the hook `forward`, which those of IPVS never do. word, kind: the family's names.
    """
    options = f"type {kind} . inet_service; size 262144; flags dynamic,timeout; timeout {ROUTED_MEMORY}s;"
    request = f"{word} daddr . tcp dport {servers} tcp flags & rst == 0"
    return [
        f"add chain {table} routed {{ type filter hook forward priority 0; policy accept; }}",
        f"add set {table} {word}_routed {{ {options} }}",
        f"add rule {table} routed {request} update @{word}_routed {{ {word} saddr . tcp sport }}",
        f"add rule {table} servers {word} daddr . tcp dport @{word}_routed accept",
    ]


def _family(addresses: Iterable[str], *, wide: bool) -> list[str]:
    return sorted({address for address in addresses if (":" in address) is wide})
