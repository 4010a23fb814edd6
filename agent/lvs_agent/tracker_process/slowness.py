# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out more about the checks that time out: whether the application is slow, hangs, or gives late errors."""

from __future__ import annotations

from collections.abc import Collection, Hashable
from ipaddress import ip_address
from typing import TYPE_CHECKING

from ..checks.protocols.http import HttpCheck
from .ports_io import Responses

if TYPE_CHECKING:
    from ..plan.track_checks import NetworkCondition, TrackCheck

LATE_TIMEOUT = 65.0
"""Seconds. While a page times out, one more request waits so long for it. A proxy whose backends hang gives its error
only after a timeout of its own, often a minute, and would otherwise count as merely slow."""
_WEB_PORTS = (80, 443)
"""Clients often use one of them while the health page has the other, or a port of its own."""


class Slowness:
    """The conditions whose last attempt has timed out, by the tracker's keys."""

    def __init__(self) -> None:
        self.pages: set[Hashable] = set()
        """The HTTP conditions that need a second request with LATE_TIMEOUT."""
        self._responses: dict[Hashable, Responses] = {}

    def on_timeout(self, key: Hashable, plan: TrackCheck, condition: NetworkCondition) -> None:
        """Add an HTTP check of health to `pages`. For a check of a role, a late response would say nothing more."""
        if plan.is_of_health and isinstance(condition.check, HttpCheck):
            self.pages.add(key)

    def forget(self, key: Hashable) -> None:
        """Forget a condition, because an attempt has ended in time or it has left the file."""
        self.pages.discard(key)
        self._responses.pop(key, None)

    def has_responses(self, key: Hashable, plan: TrackCheck, condition: NetworkCondition, now: float) -> bool:
        """Return whether the application has responded to a client since the last call for this condition."""
        if key not in self._responses:
            web_ports = _WEB_PORTS if isinstance(condition.check, HttpCheck) else ()
            ports = {condition.port, plan.client_port, *web_ports} - {0}
            self._responses[key] = Responses({ip_address(vip).packed for vip in plan.vips}, ports)
        return self._responses[key].has_responded(now)

    def keep_only(self, keys: Collection[Hashable]) -> None:
        """Forget the conditions that have left the file."""
        for key in (self.pages | self._responses.keys()).difference(keys):
            self.forget(key)
