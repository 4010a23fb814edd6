# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Packet filter rules for a director that may get another master's clients without notice. Text for nft(8) and
iptables-restore(8). Pure.

They catch the same packets as takeover_filter.py, but can stay for any time: each connection is
affected only for a few seconds, in which the link can bring it. After that its client gets the reset. Refusals of new
connections pass at once, and so do connections to a server's own address: with iptables only new ones.
"""

from __future__ import annotations

from dataclasses import dataclass

from ..system import nftables
from .takeover_filter import exempt_routed

TABLE = "lvs_agent_partition"
_CHAIN, _DELAY_CHAIN = "LVS-AGENT-PARTITION", "LVS-AGENT-DELAY"
DELAY = 5
"""Seconds for which a silent master may only be paused. Each one more also delays the resets after a real crash."""
BRIEF_DELAY = 1
"""Seconds in which a master learns that it has had a rival."""
MEMORY = 300
"""Seconds after its last packet for which a connection is not delayed again."""
_RECENT_SIZE = 100
"""The addresses in a list of xt_recent, by default."""
_FAMILIES = (("ip", "ipv4_addr", False), ("ip6", "ipv6_addr", True))


@dataclass(frozen=True)
class PartitionFilter:
    """The virtual addresses, and the (address, port) of their servers with NAT."""

    addresses: tuple[str, ...] = ()
    servers: tuple[tuple[str, int], ...] = ()
    delay: int = DELAY

    def nft(self) -> str:
        """The nft commands to set the rules. When a set is full, packets pass."""
        table = f"inet {TABLE}"
        # before the filter of a switch, or the two delays would add up
        lines = [f"add chain {table} own {{ type filter hook output priority -1; policy accept; }}"]
        if self.servers:  # even an empty chain would cost each forwarded packet
            lines.append(f"add chain {table} servers {{ type filter hook postrouting priority -1; policy accept; }}")
        for word, kind, wide in _FAMILIES:
            flow, delay = f"{word} daddr . tcp dport", f"{word}_delay"
            for name, seconds in (("young", self.delay), ("seen", MEMORY)):
                options = f"type {kind} . inet_service; size 262144; flags dynamic,timeout; timeout {seconds}s;"
                lines.append(f"add set {table} {word}_{name} {{ {options} }}")
            remember = f"update @{word}_seen {{ {flow} }}"
            lines += [
                f"add chain {table} {delay}",
                f"add rule {table} {delay} tcp flags & syn == syn {remember} accept",
                f"add rule {table} {delay} {flow} @{word}_young drop",
                f"add rule {table} {delay} {flow} @{word}_seen {remember} accept",
                f"add rule {table} {delay} {remember} add @{word}_young {{ {flow} }} drop",
            ]
            addresses = ", ".join(address for address in self.addresses if (":" in address) is wide)
            servers = ", ".join(f"{address} . {port}" for address, port in self.servers if (":" in address) is wide)
            if addresses:
                resets = f"{word} saddr {{ {addresses} }} tcp flags & (rst | ack) == rst"
                lines.append(f"add rule {table} own {resets} jump {delay}")
            if servers:
                lines += exempt_routed(table, word, kind, f"{{ {servers} }}")
                lines.append(f"add rule {table} servers {word} saddr . tcp sport {{ {servers} }} jump {delay}")
        return nftables.replace_table("inet", TABLE, lines)

    def name_list(self, kind: str, *, wide: bool) -> str:
        """The name of a list of xt_recent, which exists for as long as the rules of iptables use it."""
        return f"lvs_agent_{kind}{self.delay}{'_ip6' if wide else ''}"

    def iptables(self, *, wide: bool) -> str:
        """The input for iptables-restore, or with `wide` for ip6tables-restore; '' if there are no rules. These count
        by the client's address. They delay no more clients than xt_recent remembers: a forgotten one would be delayed
        again at each retransmission, for ever.
        """
        own = (address for address in self.addresses if (":" in address) is wide)
        matches = [f"-s {address} --tcp-flags RST,ACK RST" for address in own]
        matches += [f"-s {address} --sport {port}" for address, port in self.servers if (":" in address) is wide]
        if not matches:
            return ""
        young, seen = (f"-m recent --rdest --name {self.name_list(kind, wide=wide)}" for kind in ("young", "seen"))
        has_room = f"-m limit --limit {_RECENT_SIZE * 60 // MEMORY}/minute --limit-burst {_RECENT_SIZE}"
        delays = (
            f"-p tcp --tcp-flags SYN SYN {seen} --set -j RETURN",
            f"{young} --rcheck --seconds {self.delay} -j DROP",
            f"{seen} --update --seconds {MEMORY} -j RETURN",
            f"{has_room} {seen} --set {young} --set -j DROP",
        )
        rules = [f"-A {_DELAY_CHAIN} {rule}" for rule in delays]
        rules += [f"-A {_CHAIN} -p tcp {match} -j {_DELAY_CHAIN}" for match in matches]
        chains = (f":{_CHAIN} - [0:0]", f":{_DELAY_CHAIN} - [0:0]")
        return "\n".join(["*mangle", *chains, *rules, f"-I POSTROUTING -j {_CHAIN}", "COMMIT", ""])

    @staticmethod
    def nft_removal() -> str:
        """The nft commands to remove the rules, whether or not they exist."""
        return nftables.remove_table("inet", TABLE)

    @staticmethod
    def iptables_removal() -> str:
        """The iptables-restore input to remove the rules; it fails if they do not exist."""
        chains = (f"-{action} {chain}" for action in "FX" for chain in (_CHAIN, _DELAY_CHAIN))
        return "\n".join(["*mangle", f"-D POSTROUTING -j {_CHAIN}", *chains, "COMMIT", ""])
