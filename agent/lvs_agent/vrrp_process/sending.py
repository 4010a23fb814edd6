# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a virtual router does when the kernel refuses its adverts, as a firewall makes it do. Pure.

The other routers then elect a second master. This one goes to FAULT when it hears that master, and stays there as long
as it hears it and cannot send. While it hears none it serves: it may be the last router, or all may have that firewall.
"""

from __future__ import annotations

import os

from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import Cause, CauseKind

from .interface import text

SILENT_INTERVALS = 2.5
"""Advert intervals without an advert after which the other master counts as gone."""


class Sending:
    """`errors`: by destination, the errno of the last advert if it failed. `faults`: the cause of FAULT, if any."""

    def __init__(self) -> None:
        self.errors: dict[bytes, int] = {}
        self.faults: tuple[Cause, ...] = ()
        self._other = b""
        self._other_until = 0.0  # until when another master counts as serving; 0: none does
        self._is_heard = False  # whether its last advert as MASTER was sent
        self._has_diverted = False  # whether it announced its addresses unknown to a serving master

    def record(self, destination: bytes, error: int | None) -> None:
        """Record the result of sending an advert."""
        if error is not None:
            self.errors[destination], self._is_heard = error, False
        elif not self._is_heard:
            self.errors.pop(destination, None)
            self._is_heard = not self.errors
            if not self.is_blocked:
                self.faults, self._has_diverted = (), False

    def record_advert(self, destination: bytes, priority: int, interval: float, now: float) -> None:
        """Record the advert of another router, to which ours go by `destination`: its address, or the group."""
        self._other = destination
        self._other_until = now + SILENT_INTERVALS * interval if priority else now

    def expire(self, now: float) -> None:
        """End the fault if the other master is gone."""
        if self._other_until and now >= self._other_until:
            self._other_until = 0.0
            if self.faults:
                self.faults, self.errors = (), {}

    def may_announce(self, *, alone: bool) -> bool:
        """Whether to draw the neighbours' packets here; not from a master that cannot learn of this one.

        Members of a sync group (not `alone`) do: the other director may yield to the adverts of another member.
        """
        if self._other_until and alone and self.is_blocked:
            return False
        self._has_diverted |= bool(self._other_until) and not self._is_heard
        return True

    @property
    def is_blocked(self) -> bool:
        """Whether the last advert to the other master failed."""
        return self._other in self.errors

    def give_up(self) -> None:
        """Raise the fault if adverts do not reach the other master, unless the neighbours send here instead."""
        if self.is_blocked and not self._has_diverted:
            self.faults = (Cause(CauseKind.CANNOT_SEND, error=os.strerror(self.errors[self._other])),)

    def reset(self) -> None:
        """The router is not MASTER, or has new peers: old errors count only as the cause of its fault."""
        self._is_heard = self._has_diverted = False
        if not self.faults:
            self.errors = {}

    def problems(self) -> list[str]:
        """One sentence for each destination that a master cannot send to."""
        return [
            f"adverts to {text(destination)} cannot be sent: {os.strerror(error)}; check the firewall and the routes"
            for destination, error in self.errors.items()
        ]
