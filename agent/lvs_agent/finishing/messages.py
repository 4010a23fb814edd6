# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The messages between the former and the new master of a floating IP. peers_process/wire.py carries them."""

from __future__ import annotations

import struct
from collections.abc import Iterable, Iterator, Sequence
from ipaddress import ip_address
from typing import Any, NamedTuple

import voluptuous as vol

MAX_LISTED = 100_000
"""The most connections of one VIP that a host lists. Any others break."""
_PER_MESSAGE = 1500
"""Of IPv6, these fill a message of the link."""
_PORTS = struct.Struct("!HH")
_MAX_SECONDS = 86400


class Claims(NamedTuple):
    """The packed VIPs that may have connections on the sender which it has not listed yet. Sent every second."""

    addresses: frozenset[bytes]
    can_pass: bool = True


class Flow(NamedTuple):
    """A TCP connection to a VIP. client: packed."""

    client: bytes
    client_port: int
    port: int


class Listing(NamedTuple):
    """The connections of one VIP that the sender finishes.

    next_hop: the sender's own address in the VIP's network. seconds: until its deadline.
    """

    address: bytes
    next_hop: bytes
    seconds: int
    flows: tuple[Flow, ...]


class ListingPart(NamedTuple):
    """A piece of the sender's listings. A part with None ends them, and they then replace all earlier listings."""

    listing: Listing | None


def split(listings: Iterable[Listing]) -> Iterator[ListingPart]:
    """Yield the listings in parts that fit into a message, and then the part that ends them."""
    for listing in listings:
        flows = listing.flows[:MAX_LISTED]
        for start in range(0, len(flows), _PER_MESSAGE):
            yield ListingPart(listing._replace(flows=flows[start : start + _PER_MESSAGE]))
    yield ListingPart(None)


def join(parts: Sequence[Listing]) -> list[Listing]:
    """Undo `split`: return one listing for each VIP, with the flows of all its parts."""
    flows: dict[bytes, list[Flow]] = {}
    for part in parts:
        flows.setdefault(part.address, []).extend(part.flows)
    latest = {part.address: part for part in parts}
    return [part._replace(flows=tuple(flows[address][:MAX_LISTED])) for address, part in latest.items()]


def _pack_address(text: str) -> bytes:
    return ip_address(text).packed


def _load_claims(fields: dict[str, Any]) -> Claims:
    return Claims(frozenset(fields["addresses"]), fields["passes"])


def _load_listing(fields: dict[str, Any]) -> ListingPart:
    """Read a part of a listing. Its flows are in hex: for each the client's packed address and both ports."""
    size, rows = len(fields["address"]), bytes.fromhex(fields["flows"])
    if len(fields["via"]) != size or len(rows) % (size + _PORTS.size):
        raise vol.Invalid("expected addresses of one family")
    flows = tuple(Flow(*row) for row in struct.iter_unpack(f"!{size}sHH", rows))
    return ListingPart(Listing(fields["address"], fields["via"], fields["seconds"], flows))


_ADDRESS = vol.All(str, _pack_address)
_CLAIMS = vol.Schema({"addresses": [_ADDRESS], "passes": bool}, required=True, extra=vol.REMOVE_EXTRA)
_LISTING = vol.Schema(
    {"address": _ADDRESS, "via": _ADDRESS, "seconds": vol.All(int, vol.Range(1, _MAX_SECONDS)), "flows": str},
    required=True,
    extra=vol.REMOVE_EXTRA,
)
SCHEMA: dict[object, object] = {
    "claims": vol.All(_CLAIMS, _load_claims),
    "finishes": vol.Any(vol.All(None, lambda _none: ListingPart(None)), vol.All(_LISTING, _load_listing)),
}
"""Each value becomes its message."""


def dump(message: Claims | ListingPart) -> dict[str, object]:
    """Return the fields of a message."""
    if isinstance(message, Claims):
        addresses = sorted(str(ip_address(address)) for address in message.addresses)
        return {"claims": {"addresses": addresses, "passes": message.can_pass}}
    listing = message.listing
    if listing is None:
        return {"finishes": None}
    rows = b"".join(flow.client + _PORTS.pack(flow.client_port, flow.port) for flow in listing.flows)
    address, via = str(ip_address(listing.address)), str(ip_address(listing.next_hop))
    return {"finishes": {"address": address, "via": via, "seconds": listing.seconds, "flows": rows.hex()}}
