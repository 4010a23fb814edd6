# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""ha_suspend: suspends the checks of virtual servers while none of their addresses is on this host.

As in keepalived the verdicts stay unchanged meanwhile. When the address appears, the checks run at once; keepalived
waits for the next delay_loop interval.
"""

from __future__ import annotations

import logging
from collections.abc import Mapping
from ipaddress import ip_address
from typing import TYPE_CHECKING, Callable

from ..link import state as link
from ..link.netlink_io import Monitor

if TYPE_CHECKING:
    from ..loop import Loop

log = logging.getLogger("checker")

_READ = 0x001  # EPOLLIN
Resume = Callable[[frozenset[str]], None]
"""Called with the names of virtual servers whose checks run again."""


class Presence:
    """The suspended virtual servers, by the host's addresses. Without ha_suspend in the file nothing is watched."""

    def __init__(self, loop: Loop, resume: Resume) -> None:
        self.resting: frozenset[str] = frozenset()
        self._loop, self._resume = loop, resume
        self._awaits: Mapping[str, frozenset[str]] = {}
        self._links: link.Links = {}
        self._monitor: Monitor | None = None

    def configure(self, awaits: Mapping[str, frozenset[str]]) -> None:
        """Set the addresses of each virtual server with ha_suspend."""
        self._awaits = awaits
        if awaits and self._monitor is None:
            self._monitor = Monitor()
            self._loop.watch(self._monitor.fileno(), _READ, lambda _events: self._hear())
            self._read_all()
        elif not awaits:
            self.close()
        self._judge()

    def close(self) -> None:
        """Stop watching the addresses."""
        if self._monitor is not None:
            self._loop.forget(self._monitor.fileno())
            self._monitor.close()
            self._monitor = None

    def _read_all(self) -> None:
        self._links = {}
        if self._monitor is not None:
            for message in self._monitor.dump():
                self._links = link.apply(self._links, message)

    def _hear(self) -> None:
        if self._monitor is None:
            return
        try:
            for message in self._monitor.messages():
                self._links = link.apply(self._links, message)
        except OverflowError:
            self._read_all()
        self._judge()

    def _judge(self) -> None:
        here = {held.address for each in self._links.values() for held in each.addresses}
        before, self.resting = (
            self.resting,
            frozenset(
                name
                for name, wanted in self._awaits.items()
                if not any(ip_address(text).packed in here for text in wanted)
            ),
        )
        for name in sorted(self.resting ^ before):
            log.info("%s: checks %s", name, "rest, its address is not here" if name in self.resting else "are made")
        back = before - self.resting
        if back:
            self._resume(back)
