# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The nft(8) rules that give packets a VIP as their source: `reply_from_vip` and `send_from_vip`. Pure.

They are the same on every host, and ask the kernel for each packet whether the VIP is here. So a takeover has nothing
to set, and the rules of a killed agent cannot make a host send from an address that it has lost.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from functools import partial

_FAMILIES = {"ip": "ipv4_addr", "ip6": "ipv6_addr"}
_LINK_LOCAL = {"ip": "169.254.0.0/16", "ip6": "fe80::/10"}
MAX_CLIENTS = 262144
"""How many UDP clients of all VIPs are remembered. Further ones get their replies as without these rules."""
_CLIENT_TIMEOUT, _DNS_TIMEOUT, _REPLY_TIMEOUT = "120s", "10s", "2s"
"""The first is conntrack's. A DNS client takes a new port for each query, and would fill the set."""
_SAMPLE = "udp sport & 0xff limit rate 5/second burst 5 packets"
"""Which requests to the host's own address are noted if their client has not asked a VIP.

A deleted element stays in its hash chain until the kernel collects it, once a second. So a busy flow must not add and
delete one for each packet. With an allowance for each of 256 classes of ports, it does not use up that of the others.
"""


def reply_from(table: str, vips: Collection[str]) -> tuple[str, ...]:
    """Return the content of the table by which UDP clients get their replies from the VIP that they have asked.

    A socket that is bound to all addresses replies from the host's own one, unless its program uses IP_PKTINFO, and
    the client discards that. A redirect to the own address would cure it too, but needs conntrack, and changes what the
    firewall and the program see. So the clients of each VIP are noted, and only the replies to them are changed.
    """
    commands = [
        f"add chain inet {table} requests {{ type filter hook input priority 300; }}",
        f"add rule inet {table} requests meta l4proto != udp accept",
        f"add chain inet {table} replies {{ type route hook output priority -350; }}",
        f"add rule inet {table} replies meta l4proto != udp accept",
        f"add set inet {table} sampled {{ type inet_service; flags dynamic; size 512; }}",
    ]
    for family in _FAMILIES:
        if of_family := _select(family, vips):
            commands += _reply_in_family(f"inet {table}", family, of_family, MAX_CLIENTS // len(vips))
    return tuple(commands)


def _reply_in_family(table: str, family: str, vips: Sequence[str], size: int) -> Iterator[str]:
    """Every UDP packet of the host passes here. So only a reply that has to change tries one VIP after the other."""
    request, reply = f"{family} saddr . udp sport . udp dport", f"{family} daddr . udp dport . udp sport"
    options = f"type {_FAMILIES[family]} . inet_service . inet_service; flags dynamic, timeout;"
    every, direct, forget = _format_set(vips), f"{family}_direct", f"{family}_forget"
    names = {vip: f"{family}_{number}" for number, vip in enumerate(vips)}
    known = f"{family}_known" if len(vips) > 1 else names[vips[0]]
    yield f"add chain {table} {forget}"
    for name, room in {**dict.fromkeys(names.values(), size), known: size * len(vips)}.items():
        yield f"add set {table} {name} {{ {options} size {room}; timeout {_CLIENT_TIMEOUT}; }}"
        yield f"add rule {table} {forget} delete @{name} {{ {request} }}"
    # One socket may ask the host's own address and then a VIP without waiting. The first reply is then left alone.
    yield f"add set {table} {direct} {{ {options} size {size}; timeout {_REPLY_TIMEOUT}; }}"
    yield f"add rule {table} replies {family} saddr {every} accept"
    yield f"add rule {table} replies {reply} @{direct} delete @{direct} {{ {reply} }} accept"
    yield f"add rule {table} replies {reply} != @{known} accept"
    for vip, name in names.items():
        note = partial(_note_client, dict.fromkeys((known, name)))
        yield f"add chain {table} {name}"
        yield f"add rule {table} {name} {request} != @{name} {request} @{known} jump {forget}"
        yield f"add rule {table} {name} udp dport != 53 {note(request)}"
        yield f"add rule {table} {name} udp dport 53 {note(f'{request} timeout {_DNS_TIMEOUT}')}"
        # The keepalives of a former master would keep the client from connecting to the new one.
        yield f"add rule {table} replies {reply} @{name} {family} saddr set {vip} fib saddr type != local drop"
        yield f"add rule {table} replies {family} saddr {vip} udp sport != 53 {note(reply)} accept"
    chains = _format_set([f"{vip} : goto {name}" for vip, name in names.items()])
    # A reply to this host's own request would count as a request, and after a move block that port.
    yield f"add rule {table} requests iif lo {family} saddr {every} accept"
    yield f"add rule {table} requests {family} daddr vmap {chains}"
    yield f"add chain {table} {family}_own"
    yield f"add rule {table} {family}_own update @{direct} {{ {request} }}"
    yield f"add rule {table} {family}_own goto {forget}"
    yield f"add rule {table} requests {request} @{known} goto {family}_own"
    yield f"add rule {table} requests add @sampled {{ {_SAMPLE} }} update @{direct} {{ {request} }}"


def _note_client(sets: Collection[str], element: str) -> str:
    return " ".join(f"update @{name} {{ {element} }}" for name in sets)


def send_from(table: str, devices: Mapping[str, Collection[str]], exempt: Collection[str]) -> tuple[str, ...]:
    """Return the content of the table by which this host's programs connect from the first VIP that it has.

    devices: by VIP, the interfaces by which such connections leave. exempt: addresses and networks that go on seeing
    the host's own address.
    """
    rule = f"add rule inet {table} send"
    commands = [
        f"add chain inet {table} send {{ type nat hook postrouting priority 90; }}",
        f"{rule} meta l4proto != {{ tcp, udp, sctp, icmp, ipv6-icmp }} accept",
        f"{rule} fib saddr type != local accept",
        f"{rule} fib daddr type != unicast accept",
        # An open connection looks new to conntrack if it is older than these rules, like the ssh session of a play.
        f"{rule} tcp flags & (syn | ack) != syn accept",
        f"{rule} udp sport {{ 68, 546 }} accept",  # DHCP renews the lease of the own address
    ]
    for family in _FAMILIES:
        if not (vips := _select(family, devices)):
            continue
        commands.append(f"{rule} {family} saddr {_format_set(vips)} accept")
        commands += [f"{rule} {family} daddr {one} accept" for one in (_LINK_LOCAL[family], *_select(family, exempt))]
        for vip in vips:
            leaves = "oifname " + _format_set([f'"{device}"' for device in sorted(devices[vip])])
            # `fib` can ask only about an address of the packet, so the packet has the VIP for that moment.
            commands.append(f"{rule} {leaves} {family} saddr set {vip} fib saddr type local snat {family} to {vip}")
            commands.append(f"{rule} {family} saddr {vip} {family} saddr set ct original {family} saddr")
    return tuple(commands)


def _select(family: str, addresses: Collection[str]) -> list[str]:
    return [address for address in addresses if (":" in address) == (family == "ip6")]


def _format_set(elements: Sequence[str]) -> str:
    return f"{{ {', '.join(elements)} }}"
