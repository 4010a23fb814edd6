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
        self.suspended: frozenset[str] = frozenset()
        self._loop, self._resume = loop, resume
        self._addresses: Mapping[str, frozenset[str]] = {}
        self._links: link.Links = {}
        self._monitor: Monitor | None = None

    def configure(self, addresses: Mapping[str, frozenset[str]]) -> None:
        """Set the addresses of each virtual server with ha_suspend."""
        self._addresses = addresses
        if addresses and self._monitor is None:
            self._monitor = Monitor()
            self._loop.watch(self._monitor.fileno(), _READ, lambda _events: self._on_messages())
            self._read_all()
        elif not addresses:
            self.close()
        self._update_suspended()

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

    def _on_messages(self) -> None:
        if self._monitor is None:
            return
        try:
            for message in self._monitor.messages():
                self._links = link.apply(self._links, message)
        except OverflowError:
            self._read_all()
        self._update_suspended()

    def _update_suspended(self) -> None:
        local_addresses = {address.address for each in self._links.values() for address in each.addresses}
        before, self.suspended = (
            self.suspended,
            frozenset(
                name
                for name, addresses in self._addresses.items()
                if not any(ip_address(text).packed in local_addresses for text in addresses)
            ),
        )
        for name in sorted(self.suspended ^ before):
            log.info(
                "%s: checks %s",
                name,
                "are suspended, because its VIP is not on this host" if name in self.suspended else "are resumed",
            )
        resumed = before - self.suspended
        if resumed:
            self._resume(resumed)
