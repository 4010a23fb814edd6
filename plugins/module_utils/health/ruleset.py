# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Predicts what a host's firewall does with a packet, without sending one; pure.

A condition is true, false, or not known: the client's address, a named set and a rate limit are not known. The result
is the set of everything that can happen, and a packet counts as dropped only if no way leads to its acceptance. So the
prediction can miss a closed port, but does not report an open one.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable
from typing import NamedTuple

ACCEPT, DROP, RETURN, JUMP, GOTO = "accept", "drop", "return", "jump", "goto"
NOTRACK, DNAT, SNAT, MARK = "notrack", "dnat", "snat", "mark"
UNKNOWN = "unknown"
MARK_BITS = "mark_bits"
"""The field of a comparison of the mark under a mask. Its values are the expected bits and the mask."""
_MAX_DEPTH = 32
_PROTOCOLS = {
    "6": "tcp",
    "17": "udp",
    "132": "sctp",
    "112": "vrrp",
    "51": "ah",
    "41": "ipv6",
    "47": "gre",
    **dict.fromkeys(("4", "ipencap", "ipv4"), "ipip"),
}
MISSING = "missing"


class Match(NamedTuple):
    """A condition. field: one of Packet, or UNKNOWN. values: alternatives; ranges are written `low-high`."""

    field: str
    values: tuple[str, ...] = ()
    negated: bool = False


class Rule(NamedTuple):
    """target: the chain of a jump, or the value of a mark ('' if it is computed)."""

    matches: tuple[Match, ...]
    action: str
    target: str = ""


class Table(NamedTuple):
    """families: the IP versions that it sees. hooks: (hook, chain, policy) of its base chains.
    program: the iptables command that changes it, '' for nftables."""

    name: str
    families: tuple[int, ...]
    hooks: list[tuple[str, str, str]]
    chains: dict[str, list[Rule]]
    program: str = ""


class Packet(NamedTuple):
    """A packet from the network. An empty field is not known. states: the possible states of connection tracking.
    vaddr, vport: its destination before NAT. mark: -1 for none. way_back: MISSING if the route to its source does
    not use the interface on which it arrives.
    saddr: an address, or a network that stands for its addresses and counts as outside of all named sets."""

    family: int
    protocol: str
    daddr: str = ""
    dport: int = 0
    sport: int = 0
    iif: str = ""
    states: tuple[str, ...] = ("new",)
    vaddr: str = ""
    vport: int = 0
    mark: int = 0
    way_back: str = ""
    saddr: str = ""
    oif: str = ""


def find_dropping_table(tables: Iterable[Table], hook: str, packet: Packet) -> str:
    """The name of a table that certainly drops the packet at this hook, or ''."""
    found = find_dropping_chain(tables, hook, packet)
    return found[0].name if found else ""


def find_dropping_chain(tables: Iterable[Table], hook: str, packet: Packet) -> tuple[Table, str] | None:
    """Return a table and its base chain that certainly drop the packet at this hook or in prerouting."""
    tables = list(tables)
    earlier = predict(tables, "prerouting", packet)
    if DNAT in earlier and hook != "forward":  # the packet may never reach this host's input
        return None
    if NOTRACK in earlier:
        packet = packet._replace(states=(*packet.states, "untracked"))
    for table in tables:
        for stage in ("prerouting", hook):
            for chain, outcomes in _walk_hook(table, stage, packet).items():
                if ACCEPT not in outcomes:
                    return table, chain
    return None


def predict(tables: Iterable[Table], hook: str, packet: Packet) -> set[str]:
    """All actions that the packet can meet at this hook."""
    return {action for table in tables for outcomes in _walk_hook(table, hook, packet).values() for action in outcomes}


def can_set_mark(tables: Iterable[Table], family: int, mark: int) -> bool:
    """Whether any rule sets bits of this mark and no others, or a mark that it computes."""
    rules = (rule for table in tables if family in table.families for chain in table.chains.values() for rule in chain)
    values = (int(rule.target, 0) if rule.target else mark for rule in rules if rule.action == MARK)
    return any(value and value | mark == mark for value in values)


def _walk_hook(table: Table, hook: str, packet: Packet) -> dict[str, set[str]]:
    bases = [(chain, policy) for name, chain, policy in table.hooks if name == hook and packet.family in table.families]
    cache: dict[str, set[str]] = {}
    return {
        chain: {policy if action == RETURN else action for action in _walk(table, chain, packet, cache, 0)}
        for chain, policy in bases
    }


def _walk(table: Table, chain: str, packet: Packet, cache: dict[str, set[str]], depth: int) -> set[str]:
    if chain in cache:
        return cache[chain]
    if chain not in table.chains or depth > _MAX_DEPTH:
        return {ACCEPT}
    outcomes = cache[chain] = set()
    for rule in table.chains[chain]:
        results = [_evaluate(match, packet) for match in rule.matches]
        if False in results:
            continue
        ends = rule.action in (ACCEPT, DROP, RETURN, GOTO)
        if rule.action in (JUMP, GOTO):
            inner = _walk(table, rule.target, packet, cache, depth + 1)
            outcomes |= inner if rule.action == GOTO else inner - {RETURN}
            ends = ends or RETURN not in inner
        else:
            outcomes.add(rule.action)
        if ends and None not in results:
            return outcomes
    outcomes.add(RETURN)
    return outcomes


def _evaluate(match: Match, packet: Packet) -> bool | None:
    try:
        result = _compare(match.field, match.values, packet)
    except ValueError:
        return None
    return result if result is None else result != match.negated


def _compare(field: str, values: tuple[str, ...], packet: Packet) -> bool | None:
    if field == "states":
        results = {state in values for state in packet.states}
        return results.pop() if len(results) == 1 else None
    if field in ("iif", "oif") and not getattr(packet, field):
        return False if values == ("lo",) else None
    own = getattr(packet, field, None)
    return any(_has_value(field, value, str(own)) for value in values) if own else None


def _has_value(field: str, value: str, own: str) -> bool:
    if field in ("dport", "sport", "vport"):
        low, _dash, high = value.partition("-")
        return int(low) <= int(own) <= int(high or low)
    if field == "saddr" and "/" in own:
        return _contains_network(value, own)
    if field in ("saddr", "daddr", "vaddr"):
        network = ipaddress.ip_network(value, strict=False)
        return ipaddress.ip_address(own) in network
    if field in ("iif", "oif") and value.endswith(("*", "+")):
        return own.startswith(value[:-1])
    return own == (_PROTOCOLS.get(value, value) if field == "protocol" else value)


def _contains_network(value: str, own: str) -> bool:
    try:
        outer, inner = ipaddress.ip_network(value, strict=False), ipaddress.ip_network(own)
    except ValueError:  # a named set or a range
        return False
    return inner[0] in outer and inner[-1] in outer
