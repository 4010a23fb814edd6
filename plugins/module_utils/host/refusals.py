# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The nftables rules with which a restart of an application refuses no client; pure.

While the application is away, its host answers each SYN with a refusal. Neither IPVS nor a floating IP can repeat a
connection, but the client repeats a SYN that got no answer. So the rules drop the refusals, and a second later the
client reaches the restarted application or another server.

Clients must not hang on a port that stays closed. So only a port that has accepted a connection is silent, and only
for three seconds after its first refusal, or until it accepts the next one. In a crash loop, a client is refused
at its first SYN after four and a half seconds.

A firewall that sheds load sends the same refusals, and silence does not help its clients. It shows when a port has
accepted a connection, and then refuses a waiting client whose SYN has not passed the firewall. Such a port does not
fall silent again while it goes on refusing. A director cannot see what passes a server's firewall, so with NAT the
same holds for a program that keeps crashing.

Ports are told apart by their address: an application that listens for its health check and not on the VIP refuses its
clients at once.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

_FAMILIES = {"ip": "ipv4_addr", "ip6": "ipv6_addr"}
_REFUSAL = "tcp flags == rst | ack tcp sequence 0"
"""Only the reset that answers a SYN has this form (RFC 9293 3.10.7.1)."""
_ACCEPTANCE = "tcp flags & (syn | ack) == syn | ack"
_REQUEST = "tcp flags & (syn | ack) == syn"
_SILENT_FOR = "3s"
"""A client sends its third SYN just after this time, and its fourth may come four seconds later."""
_PATIENT_FOR = "4500ms"
"""Since Linux 6.5 a client sends a SYN each second, the sixth after five, which is also a usual connect timeout."""
_CLOSING_FOR = "100ms"
"""The time within which a SYN is answered. For so long after the first refusal, an accepted connection may be one that
was under way when the port closed."""
_REFUSING_FOR = "5s"
"""Refusals that are less far apart have the same cause. It exceeds the pauses between a client's first SYNs, so a
client that waits is remembered for as long."""
_OPEN_FOR = "7d"
"""How long a port without clients counts as open. The kernel frees deleted elements only in a set with a timeout."""


class Port(NamedTuple):
    """address: also a network. port: `80` or `10000-20000`; empty for all."""

    address: str
    port: str = ""


class Place(NamedTuple):
    """The hooks at which the answers to SYNs are seen, and at which refusals are dropped.

    admit: the hook behind the firewall of the application's host, if the rules are on that host.
    """

    observe: str
    withhold: str
    admit: str = ""


ON_SERVER = Place("postrouting priority 110", "postrouting priority 110", "input priority 2147483646")
"""On the host of the application: after NAT, where a container's answers have the VIP too."""
ON_DIRECTOR = Place("prerouting priority 0", "forward priority 0")
"""For NAT: before IPVS takes a refusal for the end of the connection. The director's own checks are not forwarded."""


def list_commands(table: str, ports: Iterable[Port], place: Place) -> tuple[str, ...]:
    """Return the commands that fill a table of the family inet; none without ports."""
    addresses: dict[tuple[str, str], set[str]] = {}
    for address, port in ports:
        addresses.setdefault(("ip6" if ":" in address else "ip", port), set()).add(address)
    if not addresses:
        return ()
    commands = _attach_chains(f"inet {table}", place)
    for family in sorted({family for family, _port in addresses}):
        commands += _follow_ports(f"inet {table}", family)
        client = f"{family} saddr . tcp sport"
        note_admitted = f"{_REQUEST} {client} @{family}_waiting update @{family}_admitted {{ {client} }}"
        if place.admit:  # a SYN for a container is forwarded, and so passes `observe` instead
            commands += [f"add rule inet {table} {chain} {note_admitted}" for chain in ("admit", "observe")]
    for (family, port), listed in sorted(addresses.items()):
        source = f"{family} saddr {{ {', '.join(sorted(listed))} }}" + (f" tcp sport {port}" if port else "")
        key = f"{family} saddr . tcp sport"
        note_open = f"{key} != @{family}_closing update @{family}_open {{ {key} }}"
        commands.append(f"add rule inet {table} observe {_ACCEPTANCE} {source} {note_open}")
    return tuple(commands)


def _attach_chains(table: str, place: Place) -> list[str]:
    """Return the commands that add the empty chains of a place, and a base chain for each hook that jumps to them.

    Every packet of the host passes these hooks, so only SYNs and resets take the jump.
    """
    hooks = {chain: hook for chain, hook in place._asdict().items() if hook}
    commands = [
        f"add chain {table} {hook.split()[0]} {{ type filter hook {hook}; policy accept; }}"
        for hook in dict.fromkeys(hooks.values())
    ]
    for chain, hook in hooks.items():
        commands.append(f"add chain {table} {chain}")
        commands.append(f"add rule {table} {hook.split()[0]} tcp flags & (syn | rst) != 0 jump {chain}")
    return commands


def _follow_ports(table: str, family: str) -> list[str]:
    """Return the sets of the ports' states and of the waiting clients, and the rules that keep them.

    The rules see the server's packets, so the port is their source, and the client their destination.
    """
    port, client = f"{family} saddr . tcp sport", f"{family} daddr . tcp dport"
    timeouts = {
        "open": _OPEN_FOR,  # ports that have accepted a connection
        "silent": _SILENT_FOR,  # ports whose refusals are dropped
        "closing": _CLOSING_FOR,  # ports that have only just fallen silent
        "refusing": _REFUSING_FOR,  # ports whose refusals are a firewall's
        "waiting": _REFUSING_FOR,  # clients whose refusal was dropped
        "patient": _PATIENT_FOR,  # clients that may be kept waiting
        "admitted": _CLOSING_FOR,  # waiting clients whose SYN has just passed the firewall
    }
    options = f"type {_FAMILIES[family]} . inet_service; size 65535; flags dynamic, timeout;"
    opened, silent, closing, refusing, waiting, patient, admitted = (f"@{family}_{state}" for state in timeouts)
    fall_silent = f"delete {opened} {{ {port} }} update {closing} {{ {port} }} update {silent} {{ {port} }}"
    go_on_refusing = f"update {refusing} {{ {port} }} return"
    is_from_firewall = f"{port} {opened} {client} {waiting} {client} != {admitted}"
    is_withheld = f'{_REFUSAL} oifname != "lo" {port} {silent}'
    return [
        *(f"add set {table} {family}_{state} {{ {options} timeout {time}; }}" for state, time in timeouts.items()),
        f"add rule {table} observe {_REFUSAL} {port} {refusing} {go_on_refusing}",
        f"add rule {table} observe {_REFUSAL} {is_from_firewall} {go_on_refusing}",
        f"add rule {table} observe {_REFUSAL} {port} {opened} {fall_silent}",
        f"add rule {table} observe {port} {silent} {_ACCEPTANCE} {port} != {closing} delete {silent} {{ {port} }}",
        f"add rule {table} withhold {is_withheld} {client} != {waiting} update {patient} {{ {client} }}",
        f"add rule {table} withhold {is_withheld} {client} {patient} update {waiting} {{ {client} }} counter drop",
    ]
