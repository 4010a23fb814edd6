# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which records of a DNS response name servers, and with which port, weight and pool. Pure.

SRV follows RFC 2782: the lowest priority serves, and all others are the backup pool. The weight 0 counts as 1, because
it means "no preference" there and "no clients" in IPVS. The order of the records has no effect.
"""

from __future__ import annotations

from collections.abc import Iterable
from ipaddress import IPv4Network, IPv6Network, ip_address
from typing import NamedTuple

DNS_PORT = 53
LOOKUP_TIMEOUT = 5.0
"""Seconds for one lookup, with those of all SRV targets."""


class Query(NamedTuple):
    """type: A, AAAA or SRV. version: the IP version of the targets. nameservers: none for those of resolv.conf."""

    name: str
    type: str
    version: int
    nameservers: tuple[tuple[str, int], ...] = ()


class Source(NamedTuple):
    """The settings of one dns_pool.

    port: that of the servers of A and AAAA records; 0 if the service has none.
    required_port: the only one that the servers can have, because DR and TUN change none; 0 for any.
    is_nat: only then can one address be several servers.
    reserved: the VIPs, which are never servers.
    """

    query: Query
    networks: tuple[IPv4Network | IPv6Network, ...]
    port: int = 0
    required_port: int = 0
    is_nat: bool = True
    reserved: frozenset[str] = frozenset()
    interval: float = 5.0
    max_servers: int = 256
    drain_timeout: float = 300.0
    hold_time: float | None = None
    """None for the default of absences.py."""

    def identify(self, address: str, port: int) -> tuple[str, int]:
        """Return what tells a server from the others."""
        return address, port if self.is_nat else 0

    def explain_refusal(self, address: str) -> str:
        """Return why no server may have this address, or ''."""
        parsed = ip_address(address)
        if not any(parsed in network for network in self.networks):
            return "is in none of the networks"
        if address in self.reserved:
            return "is a VIP"
        if parsed.is_multicast or parsed.is_unspecified:
            return "is not a host address"
        return ""


class Record(NamedTuple):
    """One address. The other fields are those of its SRV record, if it has one."""

    address: str
    priority: int = 0
    weight: int = 0
    port: int = 0
    target: str = ""


class FailedTarget(NamedTuple):
    """An SRV target whose addresses are unknown."""

    target: str
    priority: int
    reason: str


class Response(NamedTuple):
    """The result of a lookup. error: why the name itself has no records."""

    records: tuple[Record, ...] = ()
    failed: tuple[FailedTarget, ...] = ()
    error: str = ""


class Listing(NamedTuple):
    """A server as DNS lists it. weight: None without SRV. name: its SRV target."""

    address: str
    port: int
    weight: int | None = None
    backup: bool = False
    name: str = ""


class Selection(NamedTuple):
    """What a response says.

    servers: none if the response cannot be used.
    unknown_targets: SRV targets of which it says nothing, so that their servers stay as they are.
    error: why all or a part of it is missing.
    refusal: which records are not accepted, and why.
    """

    servers: tuple[Listing, ...] = ()
    unknown_targets: frozenset[str] = frozenset()
    error: str = ""
    refusal: str = ""


def select_servers(source: Source, response: Response) -> Selection:
    """Return the accepted servers. Of several records for one server, the one with the lowest priority counts."""
    if response.error:
        return Selection(error=response.error)
    accepted: dict[tuple[str, int], Record] = {}
    refusals = []
    for record in sorted(response.records, key=lambda record: (record.priority, -record.weight, record)):
        reason = source.explain_refusal(record.address) or _explain_port(source, record)
        if reason:
            refusals.append(f"{record.address} {reason}")
        else:
            accepted.setdefault(source.identify(record.address, record.port), record)
    refusal = _summarize(refusals)
    error = _summarize(f"{failed.target}: {failed.reason}" for failed in response.failed)
    if not accepted:
        return Selection(error=error or ("no record is accepted" if refusal else "no records"), refusal=refusal)
    # A failed target counts too, or its failure would promote the backup servers.
    best = min([*(record.priority for record in accepted.values()), *(failed.priority for failed in response.failed)])
    servers = []
    for record in accepted.values():
        if record.target:
            weight = max(1, record.weight)
            servers.append(Listing(record.address, record.port, weight, record.priority > best, record.target))
        else:
            servers.append(Listing(record.address, source.port))
    return Selection(tuple(servers), frozenset(failed.target for failed in response.failed), error, refusal)


def _explain_port(source: Source, record: Record) -> str:
    if record.target and not record.port:
        return "has the port 0"
    if record.target and source.required_port not in (0, record.port):
        return f"has the port {record.port}, and only NAT can change the port {source.required_port}"
    return ""


def _summarize(texts: Iterable[str]) -> str:
    ordered = sorted(set(texts))
    if len(ordered) > 1:
        return f"{ordered[0]} (and {len(ordered) - 1} more)"
    return "".join(ordered)
