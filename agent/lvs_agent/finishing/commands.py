# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands of a move: those of ip(8) by which a former master keeps a VIP for its open TCP connections, and for
nothing else, and those of nft(8) by which the other hosts withhold resets and pass packets on.

A VIP on `lo`, as on a real server, would need other ARP sysctls for the whole host, and the host's own programs would
go on connecting to themselves. So the VIP gets no local route. Rules deliver only the TCP and ICMP packets that arrive
for it on its interface. IPv4 also needs the address, because the kernel sends from no other; IPv6 does not.

So `ip address` shows an IPv4 VIP on this host too. A local route can take the place of the address only in the table
`local`, and there it makes the host answer ARP for the VIP, name it in its own ARP requests, and never expire.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from ipaddress import ip_address
from socket import IPPROTO_ICMP, IPPROTO_ICMPV6, IPPROTO_TCP
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.network import RETAINED_LABEL

from ..system.nftables import keep_nat, remove_table, replace_table

if TYPE_CHECKING:
    from .messages import Flow, Listing

ROUTE_TABLE, RULE_PREFERENCE = 112112, 112
_ROUTE = f"local default dev lo table {ROUTE_TABLE}"
_PROTOCOLS = {4: (IPPROTO_TCP, IPPROTO_ICMP), 6: (IPPROTO_TCP, IPPROTO_ICMPV6)}
"""ICMP tells a connection of a smaller MTU."""
ALREADY_DONE = ("File exists", "No such process", "Command failed")
"""What ip prints when `retain` is repeated."""
_SPARE_LIFETIME = 10
"""Seconds after the deadline at which the kernel removes the address if no process has."""

QUIET_TABLE = "lvs_agent_moving"
NAT_TABLE = keep_nat("lvs_agent_finishing")
"""A former master has it while it finishes connections with NAT, because its agent may stop meanwhile."""
_FAMILIES = {4: ("ip", "ipv4_addr"), 16: ("ip6", "ipv6_addr")}
"""By the size of a packed address: nft's names of its protocol and of its type."""
_PASSED_TTL = 8
"""A passed packet gets this TTL, and only one with a higher TTL is passed. So none can circle between two hosts that
list the same connection. `fwd` itself lowers the TTL only in the latest kernels. Some is left to reach a container."""
_TOO_BIG = {
    4: "icmp type destination-unreachable icmp code frag-needed @th,160,96",
    16: "icmpv6 type packet-too-big @th,288,128",
}
"""Matches the error of a router with a smaller MTU, and selects the bits that `_quote` gives."""


class FloatingIp(NamedTuple):
    """A VIP with `finish_timeout`. address: packed. device: where a master has it, such as a macvlan on `interface`."""

    address: bytes
    instance: str
    interface: str
    device: str
    timeout: float
    advert_int: float = 1.0


def retain(seconds: Mapping[FloatingIp, int]) -> str:
    """Return the batch of ip(8) that keeps VIPs of one family on this host, each for its number of seconds.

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


def withhold_resets(addresses: Collection[bytes]) -> str:
    """Return the commands that drop the kernel's resets of unknown connections to these VIPs, and to no others.

    Such a reset has no ACK flag. Those of a closed port and of an application have it, and pass. The reset of a
    container has the VIP as its source only after NAT.
    """
    if not addresses:
        return remove_table("inet", QUIET_TABLE)
    content = [f"add chain inet {QUIET_TABLE} resets {{ type filter hook postrouting priority 300; }}"]
    for size, (family, _key_type) in _FAMILIES.items():
        vips = sorted(str(ip_address(address)) for address in addresses if len(address) == size)
        if vips:
            rule = f"{family} saddr {{ {', '.join(vips)} }} tcp flags & (rst | ack) == rst drop"
            content.append(f"add rule inet {QUIET_TABLE} resets {rule}")
    return replace_table("inet", QUIET_TABLE, content)


def pass_packets(peer: str, listings: Sequence[Listing], floating: Mapping[bytes, FloatingIp]) -> str:
    """Return the commands that forward the packets of these connections to a linked host, and no others.

    They leave from the hook `ingress`, so neither the firewall nor ip_forward has a say. The connections expire in the
    kernel, so they need no agent to end at the deadline.
    """
    name = "lvs_agent_pass_" + ip_address(peer).packed.hex()
    if not listings:
        return remove_table("netdev", name)
    # The kernel needs milliseconds for each chain, so the VIPs of one network share theirs.
    by_way: dict[tuple[str, str, bytes], list[Listing]] = {}
    for listing in listings:
        vip = floating[listing.address]
        by_way.setdefault((vip.device, vip.interface, listing.next_hop), []).append(listing)
    content: list[str] = []
    for number, ((device, interface, _next_hop), of_way) in enumerate(by_way.items()):
        content += _pass_listings(f"netdev {name}", f"way{number}", of_way, device, interface)
    return replace_table("netdev", name, content)


def _pass_listings(table: str, name: str, listings: Sequence[Listing], device: str, interface: str) -> list[str]:
    """Return the set, the chain and the rules for listings whose packets arrive on one device, and have one next hop.

    name: that of both the set and the chain. interface: where the packets leave.
    """
    next_hop = listings[0].next_hop
    family, key_type = _FAMILIES[len(next_hop)]
    flows = [(listing.address, flow) for listing in listings for flow in listing.flows]
    vips = {listing.address: str(ip_address(listing.address)) for listing in listings}
    seconds = max(listing.seconds for listing in listings)
    elements = (f"{ip_address(flow.client)} . {flow.client_port} . {vips[vip]} . {flow.port}" for vip, flow in flows)
    quotes = {_quote(vip, flow) for vip, flow in flows}

    # A switch floods a frame for an unknown MAC to all hosts, and each of them would send a copy.
    to_vip = f"add rule {table} {name} meta pkttype host {family} daddr {{ {', '.join(vips.values())} }}"
    key = f"{family} saddr . tcp sport . {family} daddr . tcp dport"
    ttl = "ip ttl" if family == "ip" else "ip6 hoplimit"
    limit_ttl = f"{ttl} > {_PASSED_TTL} {ttl} set {_PASSED_TTL}"
    forward = f'{limit_ttl} fwd {family} to {ip_address(next_hop)} device "{interface}"'
    flow_set = (
        f"type {key_type} . inet_service . {key_type} . inet_service; flags dynamic, timeout;"
        f" size {len(flows) + 1}; timeout {seconds}s; elements = {{ {', '.join(elements)} }};"
    )
    return [
        f"add set {table} {name} {{ {flow_set} }}",
        f'add chain {table} {name} {{ type filter hook ingress device "{device}" priority -500; }}',
        # A client that uses its port again begins a new connection, which belongs here.
        f"{to_vip} tcp flags & (syn | ack) == syn delete @{name} {{ {key} }}",
        f"{to_vip} tcp flags & (syn | ack) != syn {key} @{name} {forward}",
        f"{to_vip} {_TOO_BIG[len(next_hop)]} {{ {', '.join(quotes)} }} {forward}",
    ]


def _quote(vip: bytes, flow: Flow) -> str:
    """Return the addresses and ports of a response as an ICMP error quotes them. nft compares at most 16 bytes."""
    quoted = vip + flow.client + flow.port.to_bytes(2, "big") + flow.client_port.to_bytes(2, "big")
    return "0x" + quoted[-16:].hex()
