# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells a router whose adverts are discarded again and again from a single damaged packet. Pure."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING, NamedTuple

from ..vrrp.packet import AUTH_AH, Datagram, Discard
from ..vrrp.trailer import Mode
from .interface import text

if TYPE_CHECKING:
    from ..plan.vrrp import Instance

MIN_GAP, GAP_IN_ADVERTS = 10.0, 4
"""A series ends after so many seconds without a discard, and no earlier than after so many advert intervals."""
MIN_COUNT = 3
"""The discards in a series that make it a problem."""


class Series(NamedTuple):
    """Discards in close succession, described by the last. rival: that advert had one of our virtual addresses."""

    cause: Discard
    source: bytes
    destination: bytes
    rival: bool
    ends_at: float
    length: int

    def is_problem(self, now: float) -> bool:
        """Whether it is long enough, and goes on."""
        return self.length >= MIN_COUNT and now < self.ends_at


def record(before: Series | None, cause: Discard, datagram: Datagram, plan: Instance, now: float) -> Series | None:
    """The series after one more discard. Those that a working cluster has do not count: one with unicast may share its
    VRID with one with multicast.
    """
    if cause in (Discard.OWN, Discard.OWNER):
        return before
    if plan.peers and cause is Discard.DESTINATION and not is_from_peer(datagram, plan):
        return before
    length = before.length + 1 if before and now < before.ends_at else 1
    return Series(cause, datagram.source, datagram.destination, _is_rival(datagram, plan), find_end(plan, now), length)


def find_end(plan: Instance, now: float) -> float:
    """Return when a series ends unless another advert continues it."""
    return now + max(MIN_GAP, GAP_IN_ADVERTS * plan.settings.advert_int)


def is_multicast(address: bytes) -> bool:
    """Return whether a packed address is that of a group."""
    return address[0] >> 4 == 0xE if len(address) == 4 else address.startswith(b"\xff")


def is_from_peer(datagram: Datagram, plan: Instance) -> bool:
    """Return whether an advert with our VRID is from a director of this virtual router."""
    return (datagram.source in plan.peers and not is_multicast(datagram.destination)) or _is_rival(datagram, plan)


def is_from_stranger(datagram: Datagram, listed: Iterable[bytes], plan: Instance, last_source: bytes) -> bool:
    """Return whether a valid advert is from another cluster with our VRID, which must not take our VIPs away.

    A director has other addresses too while they are replaced on one after the other. It is then known as a peer, by
    its signature, or as the sender of the last advert that was accepted. listed: the advert's addresses.
    """
    is_signed = plan.auth_type == AUTH_AH or (plan.keys is not None and plan.keys.mode is Mode.ENFORCE)
    is_known = is_signed or datagram.source == last_source or datagram.source in plan.partners
    excluded = {vip.address for vip in plan.addresses}.difference(plan.advertised)
    return bool(plan.advertised) and not is_known and excluded.isdisjoint(listed) and not is_from_peer(datagram, plan)


def _is_rival(datagram: Datagram, plan: Instance) -> bool:
    # unrelated IPv6 clusters may well use the same link-local address
    routable = [address for address in plan.advertised if not address.startswith(b"\xfe\x80")]
    return any(address in datagram.payload for address in routable or plan.advertised)


def suggest_remedy(series: Series, plan: Instance, own: bytes) -> str:
    """Say which setting causes the discards. own: the source address of our adverts."""
    if series.cause is Discard.DESTINATION:
        destination = text(series.destination)
        if plan.peers and not is_multicast(series.destination):
            return f"they go to {destination}, and this instance uses {text(own)}: set unicast_src_ip on each director"
        return f"they go to {destination}: compare unicast_peer and the multicast groups there and here"
    if series.cause is Discard.SOURCE:
        return "that address is not a unicast_peer here: add it, or set unicast_src_ip there"
    if series.cause is Discard.ADDRESSES:
        return "give each cluster its own virtual_router_id, or make virtual_ipaddress the same in both files"
    if series.cause is Discard.TTL:
        return "look for a router between the directors, and compare unicast_ttl there with min_ttl and max_ttl here"
    return (
        "compare version, advert_int, authentication and unicast_peer there and here, or give another cluster another"
        " virtual_router_id"
    )
