# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a virtual router knows of the master while only a vrrp_track_check keeps it in FAULT. Pure.

The state machine ignores adverts in FAULT, as keepalived does. But a failed check of a service does not impair the
reception, so the last advert still tells whether there is a master.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import Cause, CauseKind

if TYPE_CHECKING:
    from .events import AdvertReceived

MIN_SILENCE = 3.0
"""Seconds without an advert before the status calls a master gone, however short its interval is."""


class Overheard(NamedTuple):
    """The last advert, and when it arrived."""

    advert: AdvertReceived
    time: float

    @property
    def is_resignation(self) -> bool:
        """Whether the master gave up (RFC 9568 6.4.3), and no other one has been heard since."""
        return self.advert.priority == 0

    def has_master(self, now: float) -> bool:
        """Whether its sender still counts as the master."""
        return not self.is_resignation and now - self.time < max(3 * self.advert.interval, MIN_SILENCE)


def are_failed_checks(causes: Collection[Cause]) -> bool:
    """Whether there are faults, and each is a vrrp_track_check that is down."""
    return bool(causes) and all(cause.kind is CauseKind.CHECK and not cause.is_pending for cause in causes)
