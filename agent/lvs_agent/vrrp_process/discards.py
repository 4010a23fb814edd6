# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells a router whose adverts are discarded again and again from a single damaged packet. Pure."""

from __future__ import annotations

from typing import NamedTuple

from ..vrrp.packet import Discard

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
    length: int = 1

    def is_problem(self, now: float) -> bool:
        """Whether it is long enough, and goes on."""
        return self.length >= MIN_COUNT and now < self.ends_at


def is_mistake(cause: Discard, *, unicast: bool) -> bool:
    """Whether a working cluster has no such discards. One with unicast may share its VRID with one with multicast."""
    return cause not in (Discard.OWN, Discard.OWNER) and not (unicast and cause is Discard.DESTINATION)


def record(
    before: Series | None, cause: Discard, source: bytes, *, rival: bool, advert_int: float, now: float
) -> Series:
    """The series after one more discard."""
    length = before.length + 1 if before is not None and now < before.ends_at else 1
    return Series(cause, source, rival, now + max(MIN_GAP, GAP_IN_ADVERTS * advert_int), length)
