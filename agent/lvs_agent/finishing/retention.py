# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ip(8) commands by which a former master keeps a VIP for its open TCP connections, and for nothing else.

A VIP on `lo`, as on a real server, would need other ARP sysctls for the whole host, and the host's own programs would
go on connecting to themselves. So the VIP gets no local route. Rules deliver only the TCP and ICMP packets that arrive
for it on its interface. IPv4 also needs the address, because the kernel sends from no other; IPv6 does not.

So `ip address` shows an IPv4 VIP on this host too. A local route can take the place of the address only in the table
`local`, and there it makes the host answer ARP for the VIP, name it in its own ARP requests, and never expire.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from ipaddress import ip_address
from socket import IPPROTO_ICMP, IPPROTO_ICMPV6, IPPROTO_TCP
from typing import NamedTuple

from ..network import RETAINED_LABEL

ROUTE_TABLE, RULE_PREFERENCE = 112112, 112
_ROUTE = f"local default dev lo table {ROUTE_TABLE}"
_PROTOCOLS = {4: (IPPROTO_TCP, IPPROTO_ICMP), 6: (IPPROTO_TCP, IPPROTO_ICMPV6)}
"""ICMP tells a connection of a smaller MTU."""
ALREADY_DONE = ("File exists", "No such process", "Command failed")
"""What ip prints when `retain` is repeated."""
_SPARE_LIFETIME = 10
"""Seconds after the deadline at which the kernel removes the address if no process has."""


class FloatingIp(NamedTuple):
    """A VIP with `finish_timeout`. address: packed. device: where a master has it, such as a macvlan on `interface`."""

    address: bytes
    instance: str
    interface: str
    device: str
    timeout: float
    advert_int: float = 1.0


def retain(seconds: Mapping[FloatingIp, int]) -> str:
    """Return the batch that keeps VIPs of one family, each for so long.

    For the moment between its last two commands, a VIP responds to ARP. The next process repeats the batch without
    undoing it first, because a host that forwards packets would meanwhile send them back to the new master.
    """
    commands = [f"route replace {_ROUTE}"]
    for floating, lifetime in seconds.items():
        vip = ip_address(floating.address)
        for protocol in _PROTOCOLS[vip.version]:
            packets = f"to {vip} iif {floating.interface} ipproto {protocol}"
            # When systemd-networkd starts, it deletes all rules but its own and those with this protocol.
            commands.append(f"rule add pref {RULE_PREFERENCE} {packets} table {ROUTE_TABLE} protocol kernel")
        if vip.version == 4:
            lifetimes = f"valid_lft {lifetime + _SPARE_LIFETIME} preferred_lft 0"
            commands.append(f"address replace {vip}/32 dev lo label {RETAINED_LABEL} scope host {lifetimes}")
            commands.append(f"route del local {vip} dev lo table local")
    return "".join(f"{command}\n" for command in commands)


def release(addresses: Iterable[bytes], *, are_last: bool) -> str:
    """Return the batch that undoes `retain`, of which each command may fail.

    addresses: of one family. are_last: no other VIP of that family is kept.
    """
    commands = []
    for vip in map(ip_address, addresses):
        commands += [f"rule del pref {RULE_PREFERENCE} to {vip} table {ROUTE_TABLE}"] * len(_PROTOCOLS[vip.version])
        if vip.version == 4:
            commands.append(f"address del {vip}/32 dev lo label {RETAINED_LABEL}")
    if are_last:
        commands.append(f"route del {_ROUTE}")
    return "".join(f"{command}\n" for command in commands)
