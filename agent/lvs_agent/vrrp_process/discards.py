# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells a router whose adverts are discarded again and again from a single damaged packet. Pure."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from ..vrrp.packet import Datagram, Discard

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
    if cause in (Discard.OWN, Discard.OWNER) or (plan.peers and cause is Discard.DESTINATION):
        return before
    rival = any(address in datagram.payload for address in plan.advertised)
    ends_at = now + max(MIN_GAP, GAP_IN_ADVERTS * plan.settings.advert_int)
    return Series(cause, datagram.source, rival, ends_at, before.length + 1 if before and now < before.ends_at else 1)
